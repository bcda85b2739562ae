package io.pontoon.node.lane.replicas;

import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.node.lane.capacity.SnapshotSpace;
import java.util.List;

/**
 * The state of a lane: made by the lane about once a second, read by any thread.
 *
 * @param madeAt when the report was begun, monotonic nanoseconds
 * @param awake groups that do not hibernate
 * @param led groups whose replica here leads
 * @param logBytes Raft log in memory
 * @param dataBytes memory of keys and values
 * @param outboxBytes queued for other nodes, not yet accepted by the operating system
 * @param heldBytes memory held for snapshots under way
 * @param degraded led groups of which a voter is away
 * @param critical those of them that stop when one more voter goes
 * @param lagMillis age of the oldest entry that a voter lacks though it answers
 * @param shrunk the groups whose next snapshot would be much smaller than the one on disk
 * @param replicas every replica of the lane
 */
public record LaneReport(
    long madeAt,
    int groups,
    int awake,
    int led,
    long logBytes,
    long keys,
    long dataBytes,
    long sessions,
    long outboxBytes,
    long heldBytes,
    int degraded,
    int critical,
    long lagMillis,
    SnapshotSpace snapshotSpace,
    List<Integer> shrunk,
    List<ReplicaStatus> replicas) {
  public static final LaneReport NOTHING =
      new LaneReport(
          0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, SnapshotSpace.NONE, List.of(), List.of());
}
