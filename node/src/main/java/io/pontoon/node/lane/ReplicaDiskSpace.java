package io.pontoon.node.lane;

import io.pontoon.common.env.Clock;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.capacity.PeerDiskSpace;
import io.pontoon.node.replica.LogSpace;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.wal.Wal;

/** The space on this node's disk and on the others', as replicas need to know it. Thread-safe. */
public final class ReplicaDiskSpace implements LogSpace {
  private final DiskSpace disk;
  private final Wal wal;
  private final Clock clock;
  private final NodeHeartbeat heartbeat;

  public ReplicaDiskSpace(DiskSpace disk, Wal wal, Clock clock, NodeHeartbeat heartbeat) {
    this.heartbeat = heartbeat;
    this.disk = disk;
    this.wal = wal;
    this.clock = clock;
  }

  /** Whether there is space for a snapshot of a state of so many bytes. */
  boolean takesSnapshot(long bytes) {
    return disk.takesSnapshot(bytes);
  }

  @Override
  public boolean takesCommands(Replica replica, long bytes) {
    return disk.takesCommands(bytes, wal.submittedBytes())
        && (disk.peers().allHaveEnough()
            || votersShort(replica, PeerDiskSpace.SHORT) * 2 < replica.config().voterCount());
  }

  @Override
  public Status refusal(Replica replica) {
    boolean hopeless =
        disk.isHopeless()
            || votersShort(replica, PeerDiskSpace.HOPELESS) * 2 >= replica.config().voterCount();
    return hopeless ? Status.DISK_FULL : Status.BUSY;
  }

  @Override
  public boolean takesEntries(long bytes) {
    return !wal.isStalled() && disk.takesEntries(bytes, wal.submittedBytes());
  }

  @Override
  public boolean takesRewrite(long bytes) {
    return !wal.isStalled() && disk.takesRewrite(bytes, wal.submittedBytes());
  }

  /**
   * How many voters are on other nodes whose disks are in this state, or a worse one. If there is
   * one, unreachable voters count too, because they cannot make up for it.
   */
  private int votersShort(Replica replica, byte state) {
    int found = 0;
    int unreachable = 0;
    for (int voter : replica.config().voters()) {
      int node = replica.info().nodeOf(voter);
      if (disk.peers().of(node) >= state) {
        found++;
      } else if (!heartbeat.view().isHeard(node)) {
        unreachable++;
      }
    }
    return found == 0 ? 0 : found + unreachable;
  }

  /** Another node reports the state of its disk. Any thread. */
  public void told(int node, byte state) {
    disk.peers().told(node, state, clock.monotonicNanos());
  }
}
