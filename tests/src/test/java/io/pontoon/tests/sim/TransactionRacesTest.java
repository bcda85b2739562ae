package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions and scripts stay atomic when a WATCH fails, a slot moves, or time passes. */
@Tag("integration")
final class TransactionRacesTest extends Scenario {
  private String first;
  private String second;

  /**
   * Starts a cluster with one node for each group, so that each group can be delayed separately.
   */
  @BeforeEach
  void start() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    first = key(1);
    second = key(2);
    ask(router(1), "DEL " + first + "; DEL " + second, ":0");
    judge();
  }

  private String awaited(Supplier<String> reply) {
    await("a reply", () -> reply.get() != null);
    return reply.get();
  }

  @Test
  void aWatchThatIsAppliedLateLosesNoUpdate() {
    SimClient watcher = client();
    delay(router(1), leader(1), 6 * SECOND);
    String watched = awaited(ask(watcher, router(1), "WATCH " + first, null, false));
    assertTrue(watched.startsWith("-"), watched);
    check("SET " + first + " other", "+OK");
    pass(2 * SECOND);

    ask(watcher, router(1), "MULTI; SET " + first + " mine; EXEC", "[]", false);
    judge();
    check("GET " + first, "$other");
    ask(
        watcher,
        router(1),
        "WATCH " + first + "; MULTI; SET " + first + " mine; EXEC",
        "[+OK]",
        true);
    judge();
  }

  /**
   * The slot moves when its source group has committed the SWAPDB, but its destination has only
   * prepared it.
   */
  @Test
  void aSlotThatMovesDuringSwapdbIsSwappedOnce() {
    check("SELECT 5; SET " + first + " five", "+OK");
    delay(leader(2), router(1), 300 * MILLI);
    ask(router(1), "SWAPDB 5 6", "+OK");
    pass(200 * MILLI);
    delay(router(1), leader(2), 1_500 * MILLI);
    pass(200 * MILLI);
    move(first);
    judge();
    await("the move", () -> groupOf(first) == 2);

    check("SELECT 6; GET " + first, "$five");
    check("SELECT 5; DBSIZE", ":0");
  }
}
