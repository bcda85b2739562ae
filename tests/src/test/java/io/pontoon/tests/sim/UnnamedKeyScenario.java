package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.base.SimFailure;

/** A sort reads a key that it does not name, while that key is locked and while it is reserved. */
public final class UnnamedKeyScenario extends Scenario {
  private String job;
  private String sort;

  /** Returns null if the sort has waited both times, or else the failure. */
  public static String run(long seed) {
    UnnamedKeyScenario scenario = new UnnamedKeyScenario();
    try {
      scenario.prepare(seed);
      scenario.readReserved();
      scenario.readLocked();
      return null;
    } catch (SimFailure failure) {
      return failure.getMessage();
    } finally {
      scenario.world.close();
    }
  }

  /**
   * Starts a cluster with one node for each group, so that each group can be delayed separately.
   */
  private void prepare(long seed) {
    start(seed, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    String tag = "{" + key(1) + "}";
    job = tag + "job:1";
    sort = "SORT_RO " + tag + "ids GET " + tag + "job:*";
    check("RPUSH " + tag + "ids 1", ":1");
    for (SimRouter router : world.routers()) {
      ask(router, "SET " + job + " old; SET " + key(2) + " v", "+OK");
    }
    judge();
  }

  /**
   * Sorts while a pipeline's write is visible in group 2, and its batch for group 1 is still in
   * flight.
   */
  private void readReserved() {
    String later = key(2);
    delay(leader(1), router(1), 50 * MILLI);
    ask(router(1), "SET " + job + " reserved; INCR " + later, ":1");
    pass(25 * MILLI);
    delay(router(1), leader(1), 400 * MILLI);
    await("the later write", () -> call("GET " + later).equals("$1"));

    check(sort, "[$reserved]");
    judge();
  }

  /**
   * Sorts while a transaction's client has its reply, and the commit is still in flight to group 1.
   */
  private void readLocked() {
    delay(leader(2), router(1), 300 * MILLI);
    ask(router(1), "MSET " + job + " locked " + key(2) + " v", "+OK");
    pass(200 * MILLI);
    delay(router(1), leader(1), 1_500 * MILLI);
    judge();

    check(sort, "[$locked]");
  }
}
