package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when a learner becomes a voter if it lacks few entries, but each takes a round trip. */
@Tag("integration")
final class LearnerPromotionTest extends Scenario {
  private static final int GROUP = 2;
  private static final int ENTRIES = 100;

  private SimNode leader;
  private SimNode target;
  private int learner;
  private long backlogEnd;

  @Test
  void aLearnerVotesOnlyOnceItHasTheBacklog() {
    addLearnerWithBacklog();
    replicateUntilPromoted(20 * MILLI);
    assertTrue(match() >= backlogEnd, "promoted at " + match() + " of " + backlogEnd);
    check("CONSISTENCY ALL EXISTS " + key(GROUP), ":0");
  }

  @Test
  void aLearnerThatKeepsLaggingDoesNotBlockTheChange() {
    addLearnerWithBacklog();
    long begun = world.time();
    replicateUntilPromoted(200 * MILLI);
    assertTrue(match() < backlogEnd, "the learner has caught up");
    assertTrue(world.time() - begun >= 10 * SECOND, "the leader did not wait");
  }

  private void addLearnerWithBacklog() {
    NodeConfig defaults = NodeConfig.defaults();
    start(
        1,
        config ->
            config
                .with(NodeConfig.CLUSTER_REPLICAS, 1)
                .with(NodeConfig.RAFT_INFLIGHT_MAX, 1)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 10)
                .with(NodeConfig.RAFT_ELECTION_TIMEOUT, 500)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, defaults.get(NodeConfig.RAFT_LOG_BYTES_MAX))
                .with(NodeConfig.WAL_BYTES_MAX, defaults.get(NodeConfig.WAL_BYTES_MAX))
                .with(
                    NodeConfig.SNAPSHOT_AFTER_BYTES,
                    defaults.get(NodeConfig.SNAPSHOT_AFTER_BYTES)));
    leader = leader(GROUP);
    target = world.nodes().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    String write = "SET " + key(GROUP) + " " + "x".repeat(2_000);
    for (int i = 0; i < ENTRIES; i++) {
      check(write, "+OK");
    }
    backlogEnd = group().lastIndex();
    pass(SECOND);
    world.nemesis().request(new MapChange.Grow(GROUP, target.id()));
    await("a learner", () -> group().config().learners().length == 1);
    learner = group().config().learners()[0];
  }

  /** Lets the leader's messages reach the learner only once in each interval. */
  private void replicateUntilPromoted(long intervalNanos) {
    long deadline = world.time() + 30 * SECOND;
    while (!group().config().isVoter(learner)) {
      assertTrue(world.time() < deadline, "no promotion");
      delay(leader, target, intervalNanos);
      pass(intervalNanos);
    }
  }

  private long match() {
    return group().tail().matchOf(learner);
  }

  private Replica group() {
    return leader.core().lanes().of(GROUP).replicas().find(GROUP);
  }
}
