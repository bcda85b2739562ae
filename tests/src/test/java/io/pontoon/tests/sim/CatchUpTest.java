package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.node.replica.Replica;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node returns while its only data group takes far more writes than leaders keep in memory. */
@Tag("integration")
final class CatchUpTest extends Scenario {
  private static final int GROUP = 1;
  private static final int VALUE_BYTES = 12_000;
  private static final int KEYS = 25;

  private List<String> keys;
  private int written;

  private void startWithData(long logBytesMax) {
    start(
        1,
        1,
        config ->
            config
                .with(NodeConfig.WAL_SEGMENT_BYTES, 64L << 10)
                .with(NodeConfig.WAL_BYTES_MAX, logBytesMax)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 16L << 10)
                .with(NodeConfig.RAFT_INFLIGHT_MAX, 16)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 16L << 10)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 10));
    keys = IntStream.range(0, KEYS).mapToObj(i -> key(GROUP)).toList();
    write(3 * KEYS);
  }

  private SimNode killFollower() {
    SimNode leader = leader(GROUP);
    SimNode victim = world.nodes().stream().filter(node -> !node.equals(leader)).findFirst().get();
    victim.downFor(3_600 * SECOND);
    victim.die(SimProcess.End.KILLED);
    return victim;
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      String value = Integer.toString(written % 10).repeat(VALUE_BYTES);
      check("SET " + keys.get(written++ % KEYS) + " " + value, "+OK");
    }
  }

  private static Replica replica(SimNode node) {
    return node.core() == null ? null : node.core().lanes().of(GROUP).replicas().find(GROUP);
  }

  private static long count(SimNode node, MetricName name) {
    return node.core().metrics().count(name, "");
  }

  private void catchUpUnderLoad(SimNode victim) {
    victim.start();
    long deadline = world.time() + 60 * SECOND;
    long goal;
    do {
      assertTrue(world.time() < deadline, "the node does not catch up");
      goal = replica(leader(GROUP)).appliedIndex();
      write(5);
    } while (replica(victim) == null || replica(victim).appliedIndex() < goal);
    pass(SECOND);
    world.watch().checkEqual();
  }

  @Test
  void anOutageNeedsNoSnapshotAlthoughTheLeaderTookSome() {
    startWithData(0);
    SimNode victim = killFollower();
    long snapshots = count(leader(GROUP), MetricName.SNAPSHOTS);
    write(3 * KEYS);
    assertTrue(count(leader(GROUP), MetricName.SNAPSHOTS) >= snapshots + 2);

    catchUpUnderLoad(victim);

    assertEquals(0, count(victim, MetricName.SNAPSHOTS_INSTALLED));
  }

  @Test
  void theIdleMetaGroupDoesNotKeepTheLog() {
    startWithData(0);
    pass(60 * SECOND); // followers keep their whole logs for the first minute
    write(8 * KEYS);

    await("a truncated log", () -> leader(GROUP).core().wal().status().oldestSegment() > 1);
  }

  @Test
  void aLongOutageNeedsOneSnapshot() {
    startWithData(0);
    SimNode victim = killFollower();
    write(12 * KEYS);

    catchUpUnderLoad(victim);

    assertEquals(1, count(victim, MetricName.SNAPSHOTS_INSTALLED));
  }

  @Test
  void theLogIsNotKeptForAnAbsentNodeBeyondItsBound() {
    long bound = 256 << 10;
    startWithData(bound);
    SimNode victim = killFollower();
    write(3 * KEYS);
    pass(SECOND);
    assertTrue(leader(GROUP).core().wal().status().bytes() <= bound);

    catchUpUnderLoad(victim);

    assertEquals(1, count(victim, MetricName.SNAPSHOTS_INSTALLED));
  }

  @Test
  void aWipedNodeNeedsOneSnapshot() {
    startWithData(0);
    SimNode victim = killFollower();
    victim.wipe();

    catchUpUnderLoad(victim);

    assertTrue(count(victim, MetricName.SNAPSHOTS_INSTALLED) <= 2, "one for each of two groups");
  }
}
