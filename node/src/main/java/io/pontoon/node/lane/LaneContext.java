package io.pontoon.node.lane;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Clock;
import io.pontoon.node.lane.capacity.BufferBudget;
import io.pontoon.node.lane.capacity.MemoryLimit;
import io.pontoon.node.lane.capacity.NodeFitness;
import io.pontoon.node.lane.capacity.SnapshotMemory;
import io.pontoon.node.lane.replicas.LaneMeters;
import io.pontoon.node.lane.replicas.ProgressBoard;
import io.pontoon.node.lane.wire.LeaderBroadcast;
import io.pontoon.node.lane.wire.NodeMessageHandler;
import io.pontoon.node.lane.wire.PeerLinks;
import io.pontoon.node.lane.wire.SnapshotRateLimiter;
import io.pontoon.node.lane.wire.TransferLimit;
import io.pontoon.node.replica.search.SearchUsage;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.wal.Wal;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** What a node provides to its lanes. */
public record LaneContext(
    Clock clock,
    Wal wal,
    SnapshotStore snapshots,
    Executor disk,
    SnapshotRateLimiter share,
    ReplicaDiskSpace diskSpace,
    TransferLimit transfers,
    PeerLinks links,
    NodeHeartbeat heartbeat,
    ByteBufAllocator allocator,
    LeaderBroadcast leaderBroadcast,
    MemoryLimit memory,
    BufferBudget buffers,
    SearchUsage search,
    SnapshotMemory snapshotMemory,
    NodeFitness fitness,
    ProgressBoard progress,
    ReplicaOpener opener,
    NodeMessageHandler nodeMessageHandler,
    LaneMeters meters,
    Consumer<Exception> fatal) {
  public LaneContext {
    disk = guarded(disk, fatal);
  }

  /**
   * Without this, an exception other than a disk's would go unnoticed, and whoever waits for the
   * task would wait for ever.
   */
  private static Executor guarded(Executor disk, Consumer<Exception> fatal) {
    return work ->
        disk.execute(() -> {
          try {
            work.run();
          } catch (RuntimeException | AssertionError | ColdReadError | InternalError broken) {
            fatal.accept(new IllegalStateException("a file operation failed: " + broken, broken));
          }
        });
  }
}
