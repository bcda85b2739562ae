package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.replica.Replica;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots bound the work that a restart repeats. */
@Tag("integration")
@NullMarked
final class ReplayBoundTest extends Scenario {
  private static final String BUSY_SCRIPT =
      "EVAL for\ti=1,1500000\tdo\tend\treturn\tredis.call('incr',KEYS[1]) 1 counter";

  /** A follower applies the leader's effects instead of Lua, but its log has only the scripts. */
  @Test
  void aFollowerTakesASnapshotAfterSlowScriptsThatItHasNotRun() {
    start(1, 1, config -> config.with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20));
    check(BUSY_SCRIPT, ":1");
    long first = world.watch().replicasOf(1).getFirst().appliedIndex();
    for (int calls = 2; calls <= 40; calls++) {
      check(BUSY_SCRIPT, ":" + calls);
    }
    pass(SECOND);

    for (Replica replica : world.watch().replicasOf(1)) {
      assertTrue(replica.leads() || replica.snapshots().newest().index() > first);
    }
  }
}
