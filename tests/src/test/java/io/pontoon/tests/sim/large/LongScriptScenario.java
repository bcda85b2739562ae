package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.Scenario;
import org.jspecify.annotations.NullMarked;

/** A scenario whose log limits are large enough for the entries of long scripts. */
@NullMarked
abstract class LongScriptScenario extends Scenario {
  final void begin(long seed, int groups) {
    start(
        seed,
        groups,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 16L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 4L << 20));
  }

  static String eval(String script, String keysAndArguments) {
    return "EVAL " + script.replace(' ', '\t') + " " + keysAndArguments;
  }

  /** Whether a replica of the group has changes that are not committed. */
  final boolean isOpen(int group) {
    return world.watch().replicasOf(group).stream().anyMatch(each -> !each.machine().maySnapshot());
  }

  final void awaitOpen(int group) {
    long deadline = world.time() + 10 * SECOND;
    while (!isOpen(group)) {
      assertTrue(world.time() < deadline, "group " + group + " runs no long script");
      pass(MILLI / 10);
    }
  }

  final void replicasAreAlike() {
    pass(2 * SECOND);
    world.watch().checkEqual();
  }
}
