package io.pontoon.node.lane.archive;

import io.pontoon.common.protocol.archive.LogRange;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.Replica;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The operations that the archive's classes need from their lane. All calls are made on the lane's
 * thread.
 */
@NullMarked
public interface ArchiveLane {
  LaneReplicas replicas();

  /** Updates a replica's time, and schedules it for the next cycle. */
  void prepare(Replica replica);

  /** Runs the work after a delay, followed by a cycle. */
  void later(long nanos, Runnable work);

  /**
   * Reads committed entries on the disk thread. The list is empty if the WAL lacks the first entry
   * of the range.
   */
  void readLog(LogRange range, int bytes, Consumer<List<Entry>> then);

  long monotonicNanos();
}
