package io.pontoon.node.lane;

import static io.pontoon.node.lane.capacity.PeerDiskSpace.EXHAUSTED;
import static io.pontoon.node.lane.capacity.PeerDiskSpace.HOPELESS;
import static io.pontoon.node.lane.capacity.PeerDiskSpace.SHORT;

import io.pontoon.common.env.Clock;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.capacity.GrowthClaims;
import io.pontoon.node.raft.Message;
import io.pontoon.node.replica.LogSpace;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.wal.Wal;

/** The space on this node's disk and on the others', as replicas need to know it. Thread-safe. */
public final class ReplicaDiskSpace implements LogSpace {
  private final DiskSpace disk;
  private final Wal wal;
  private final Clock clock;
  private final NodeHeartbeat heartbeat;
  private final GrowthClaims growth;

  public ReplicaDiskSpace(
      DiskSpace disk, Wal wal, Clock clock, NodeHeartbeat heartbeat, GrowthClaims growth) {
    this.growth = growth;
    this.heartbeat = heartbeat;
    this.disk = disk;
    this.wal = wal;
    this.clock = clock;
  }

  /** This node's own disk. */
  DiskSpace own() {
    return disk;
  }

  @Override
  public boolean admits(Replica replica, DiskEffect effect, long bytes) {
    long submitted = wal.submittedBytes();
    return switch (effect) {
      case ADDS -> disk.takesCommands(bytes, submitted) && !lacksMajority(replica, SHORT);
      case MOVES, MIXED ->
          !wal.isStalled()
              && disk.takesMoves(bytes, submitted)
              && !lacksMajority(replica, EXHAUSTED);
      case FREES -> !wal.isStalled() && disk.takesDeletions(bytes, submitted);
    };
  }

  @Override
  public Status refusal(Replica replica, DiskEffect effect, long bytes) {
    boolean isFinal =
        effect == DiskEffect.ADDS
            ? disk.isHopeless() || disk.isTooLarge(bytes) || lacksMajority(replica, HOPELESS)
            : (disk.isHopeless() && !disk.isFreeing())
                || disk.isTooLarge(bytes)
                || (effect != DiskEffect.FREES && lacksMajority(replica, EXHAUSTED));
    return isFinal ? Status.DISK_FULL : Status.BUSY;
  }

  /** The claims of this node and its peers. */
  public GrowthClaims growth() {
    return growth;
  }

  @Override
  public GrowthRoom room(Replica replica) {
    return growth.room(replica.info());
  }

  @Override
  public Claim claim(Replica replica, long bytes) {
    return growth.claim(replica.info(), bytes);
  }

  /**
   * A short disk keeps its reserve for the entries that free space. But if the group depends on
   * short disks, its leader has stopped proposing others, and those that it did propose are in the
   * way of every deletion. Entries that were committed without this replica may be far more than
   * its disk holds, so it borrows only a part of the reserve for them.
   */
  @Override
  public boolean accepts(Replica replica, Message.Append append) {
    long submitted = wal.submittedBytes();
    if (wal.isStalled() || !disk.takesDeletions(append.bytes(), submitted)) {
      return false;
    } else if (disk.takesCommands(0, submitted)) {
      return true;
    }
    boolean isCommitted = append.previousIndex() + append.entries().size() <= append.commit();
    if (!isCommitted && lacksMajority(replica, disk.state() == EXHAUSTED ? EXHAUSTED : SHORT)) {
      return true;
    }
    return switch (EntryDiskEffect.of(append.entries(), replica.machine())) {
      case FREES -> true;
      case MOVES, MIXED ->
          disk.takesMoves(append.bytes(), submitted) || borrows(replica, append.bytes());
      case ADDS -> borrows(replica, append.bytes());
    };
  }

  private boolean borrows(Replica replica, long bytes) {
    return lacksMajority(replica, SHORT) && disk.lend(bytes, hasUnreachableVoter(replica));
  }

  private boolean hasUnreachableVoter(Replica replica) {
    for (int voter : replica.config().voters()) {
      if (voter != replica.replica() && !heartbeat.view().isHeard(replica.info().nodeOf(voter))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Claims the space for a leader's snapshot; null if there is none. As with entries, more data
   * than the replica has now may take the reserve only if the group depends on short disks.
   */
  DiskSpace.Claim claimReceived(Replica replica, long bytes) {
    long growth = bytes - replica.snapshots().expectedBytes();
    if (!disk.takesSnapshot(bytes)) {
      return null;
    }
    boolean fits =
        growth <= 0
            || disk.hasSpare(growth)
            || replica.group() == GroupInfo.META
            || (replica.config().isVoter(replica.replica()) && borrows(replica, growth));
    return fits ? disk.claim(bytes) : null;
  }

  @Override
  public boolean takesRewrite(long bytes, boolean usesReserve) {
    long submitted = wal.submittedBytes();
    return !wal.isStalled()
        && (usesReserve
            ? disk.takesDeletions(bytes, submitted)
            : disk.takesCommands(bytes, submitted));
  }

  @Override
  public boolean isFull(int node) {
    return disk.peers().of(node) >= HOPELESS;
  }

  /**
   * Whether the voters whose disks are better than this state are no majority. If one is not
   * better, unreachable voters count too, because they cannot make up for it.
   */
  private boolean lacksMajority(Replica replica, byte state) {
    if (disk.peers().allHaveEnough() && disk.state() < state) {
      return false;
    }
    int found = 0;
    int unreachable = 0;
    for (int voter : replica.config().voters()) {
      boolean isOwn = voter == replica.replica();
      int node = replica.info().nodeOf(voter);
      if ((isOwn ? disk.state() : disk.peers().of(node)) >= state) {
        found++;
      } else if (!isOwn && !heartbeat.view().isHeard(node)) {
        unreachable++;
      }
    }
    return found > 0 && (found + unreachable) * 2 >= replica.config().voterCount();
  }

  /** Another node reports the state of its disk. Any thread. */
  public void told(int node, byte state) {
    disk.peers().told(node, state, clock.monotonicNanos());
  }
}
