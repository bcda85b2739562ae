package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.common.config.NodeConfig;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator changes a setting one node at a time, so the nodes differ for a while. */
@Tag("integration")
final class RollingSettingsTest extends Scenario {
  private static final long SEED = 1;

  @Test
  void aFollowerWithAShorterSessionExpiryKeepsEveryWrite() {
    start(SEED, 1, config -> config);
    check("SET orders 0", "+OK");
    restart(follower(), config -> config.with(NodeConfig.SESSION_EXPIRY, 2_000));
    for (int orders = 1; orders <= 3; orders++) {
      check("INCR orders", ":" + orders);
      check("SET lock 1 EX 3", "+OK"); // its expiry adds a log entry during the pause
      pass(5 * SECOND);
    }
    world.watch().checkEqual();
  }

  @Test
  void aNodeWithASmallerRecordLimitReadsItsLogAndFollowsItsLeader() {
    start(SEED, 1, config -> config.with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20));
    check("SET before " + "v".repeat(40_000), "+OK");
    pass(SECOND);
    restart(follower(), config -> config.with(NodeConfig.WAL_MAX_RECORD_BYTES, 16L << 10));
    check("SET after " + "v".repeat(40_000), "+OK");
    pass(SECOND);
    world.watch().checkEqual();
    world.watch().replicasOf(1).forEach(replica -> assertEquals(2, replica.machine().keys()));
  }

  @Test
  void aLeaderWithALongerElectionTimeoutServesNoStaleRead() {
    start(
        SEED,
        1,
        config ->
            config
                .with(NodeConfig.RAFT_ELECTION_TIMEOUT, 4_000)
                .with(NodeConfig.RAFT_HIBERNATE_AFTER, 0));
    pass(6 * SECOND);
    SimNode old = leader(1);
    for (SimNode node : world.nodes()) {
      if (!node.equals(old)) {
        restart(node, config -> config.with(NodeConfig.RAFT_ELECTION_TIMEOUT, 150));
      }
    }
    call("FAILOVER 1 TO " + old.name());
    await("the old leader", () -> old.equals(world.watch().leaderOf(1)));
    Supplier<String> first = ask(router(1), "SET k old", null);
    await("the first write", () -> first.get() != null);

    for (SimNode node : world.nodes()) {
      separate(node, node.equals(old) ? router(2) : router(1));
      if (!node.equals(old)) {
        separate(node, old);
      }
    }
    check("SET k new", "+OK");
    Supplier<String> read = ask(router(1), "GET k", null);
    await("the read", () -> read.get() != null);
    assertNotEquals("$old", read.get());
  }

  private SimNode follower() {
    return world.nodes().stream().filter(node -> !node.equals(leader(1))).findFirst().orElseThrow();
  }

  private void restart(SimNode node, UnaryOperator<NodeConfig> change) {
    node.restartWith(change);
    pass(3 * SECOND);
  }
}
