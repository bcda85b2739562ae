package io.pontoon.node.replica;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.Status;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.wal.WalBatch;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when a replica's part of the WAL is truncated after a snapshot. Truncation waits for
 * followers that still need the entries, so that a short outage needs no snapshot and a follower
 * that has received one can continue from it. It waits for the archiver too. Owned by the replica's
 * lane.
 */
@NullMarked
public final class LogRetention {
  /**
   * The log is kept for an absent follower until replaying it would cost as much as this many
   * snapshots.
   */
  private static final double ABSENT_COST_MAX = 4;

  /**
   * A follower keeps its log for this long after another member was absent, because the follower
   * may become the leader and then needs the log for that member's catch-up.
   */
  private static final long FOLLOWER_NANOS = 60_000_000_000L;

  private static final int PENDING_MAX = 16;

  /** A state that has shrunk by less than this is not worth a snapshot. */
  private static final long SHRUNK_BYTES = 64 << 10;

  /**
   * The most bytes of uncommitted entries that are copied to the end of the WAL to free an old
   * segment. The copy must be atomic, so this is well below the WAL's limit for an atomic write.
   */
  private static final long REWRITTEN_BYTES_MAX = WalBatch.ATOMIC_BYTES_MAX / 2;

  /**
   * A snapshot up to which the log has not been truncated yet, and the replay cost of that part of
   * the log.
   */
  private record Pending(SnapshotId id, double cost) {}

  /** The kind of member that still needs the entries before the oldest pending snapshot. */
  private enum Holder {
    NOBODY,
    ABSENT,
    CATCHING_UP
  }

  /** Why the WAL asks for its oldest segment. */
  public enum Pressure {
    /**
     * A small snapshot would free a large part of the log. Entries that followers need are kept.
     */
    WORTHWHILE,
    /** The WAL exceeds its limit. Entries are kept only for a follower that is catching up. */
    BOUND,
    /** The WAL is far above its limit, or disk space is low. */
    URGENT
  }

  /** The state of the archiver, which counts as a follower. */
  public enum Archiver {
    NONE,
    /** The archiver is treated like a follower that is catching up. */
    KEEPING_UP,
    /** The archiver's entries are kept only while the WAL is within its limit. */
    BEHIND
  }

  private final Replica replica;
  private final ReplicaHost host;
  private final RaftCore raft;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private long truncated;

  /**
   * The index of the last entry that the archiver no longer needs from this replica, because it has
   * stored the entry or can no longer get it here.
   */
  private long archived;

  /** The term of the entry at {@link #archived}; 0 if it is not known. */
  private long archivedTerm;

  private long unarchivedBytes;

  /** The applied index when uncommitted entries were last copied to the end of the WAL. */
  private long rewrittenAfter = -1;

  /** The term of the applied entries from {@link #termSince} on. */
  private long term;

  private long termSince = Long.MAX_VALUE;

  /** Whether the log was truncated although an absent member needed it. */
  private boolean abandoned;

  /** The largest size of the state since a follower with a full disk began to lag. */
  private long bytesWhileFull;

  /** Whether the state has shrunk since then, so that no entries are kept for that follower. */
  private boolean skipsFull;

  private boolean disturbed;
  private long disturbedAt;

  LogRetention(Replica replica, ReplicaHost host, RaftCore raft, SnapshotId restored) {
    this.replica = replica;
    this.host = host;
    this.raft = raft;
    restart(restored);
  }

  /** Resets the state when the log on disk restarts after this snapshot. */
  void restart(SnapshotId id) {
    pending.clear();
    truncated = id.index();
    archived = id.index();
    archivedTerm = id.term();
    termSince = Long.MAX_VALUE;
    term = 0;
    unarchivedBytes = 0;
    raft.storedAfter(id.index(), id.term());
  }

  /** Counts an applied entry of this size. */
  void logged(int bytes) {
    unarchivedBytes += bytes;
    if (term != replica.appliedTerm()) {
      term = replica.appliedTerm();
      termSince = replica.appliedIndex();
    }
  }

  /** Records that the archive has this group's entries up to {@code stored}. */
  public void archived(long stored) {
    long index = Math.min(stored, replica.appliedIndex());
    if (index > archived) {
      archivedTerm = index >= termSince && term == replica.appliedTerm() ? term : 0;
      long left = replica.appliedIndex() - index;
      unarchivedBytes = (long) ((double) unarchivedBytes * left / (left + index - archived));
      archived = index;
    }
  }

  /** Whether the log on disk has released this entry, or is about to. */
  public boolean isReleased(long index) {
    return index <= truncated;
  }

  /** The size of the entries that are kept for the archive, estimated from their mean size. */
  public long unarchivedBytes() {
    return replica.group() == GroupInfo.META ? 0 : unarchivedBytes;
  }

  /** The state of the archiver if it needs an entry up to this index; otherwise {@code NONE}. */
  private Archiver archiverBefore(long index) {
    return archived >= index || replica.group() == GroupInfo.META ? Archiver.NONE : host.archiver();
  }

  /** Registers a durable snapshot. For {@code cost}, see {@link ReplayCost#relative}. */
  void add(SnapshotId id, double cost) {
    double merged = pending.size() == PENDING_MAX ? pending.removeLast().cost() : 0;
    pending.add(new Pending(id, merged + cost));
    tick();
  }

  void tick() {
    observeMembers();
    observeFullFollowers();
    while (!pending.isEmpty()) {
      long end = pending.element().id().index();
      Holder holder = holder(end);
      if (holder == Holder.CATCHING_UP
          || (holder == Holder.ABSENT && isWorthKeeping())
          || archiverBefore(end) != Archiver.NONE) {
        return;
      }
      truncate(holder, pending.remove().id());
    }
  }

  /**
   * Releases this group's entries up to {@code index}, which are in the WAL's oldest segment. If no
   * snapshot covers them, one is taken first.
   */
  public void release(long index, Pressure pressure) {
    if (index > replica.appliedIndex() && (raft.isHalted() || mayRewrite(pressure))) {
      rewrittenAfter = replica.appliedIndex();
      raft.rewriteUncommitted(); // no snapshot can cover uncommitted entries
    }
    while (truncated < index && !pending.isEmpty()) {
      long end = pending.element().id().index();
      Holder holder = holder(end);
      Archiver archiver = archiverBefore(end);
      if (pressure == Pressure.WORTHWHILE
          || (holder == Holder.CATCHING_UP && pressure == Pressure.BOUND)) {
        return;
      }
      if (archiver != Archiver.NONE && archived >= index && archivedTerm != 0) {
        // Truncating as far as the snapshot would also drop entries that the archive lacks.
        truncate(holder, new SnapshotId(replica.group(), archived, archivedTerm));
      } else if (archiver == Archiver.KEEPING_UP && pressure == Pressure.BOUND) {
        return;
      } else {
        truncate(holder, pending.remove().id());
      }
    }
    if (truncated < index) {
      replica.snapshots().wantCovering(index, pressure != Pressure.WORTHWHILE);
    }
  }

  private boolean mayRewrite(Pressure pressure) {
    long bytes = raft.uncommittedBytes();
    return pressure != Pressure.WORTHWHILE
        && bytes <= REWRITTEN_BYTES_MAX
        // When disk space is low, rewrite only once per applied index. Otherwise groups that cannot
        // commit would rewrite forever: each rewrite fills segments and triggers more.
        && host.logSpace().takesRewrite(bytes, rewrittenAfter != replica.appliedIndex());
  }

  private void truncate(Holder holder, SnapshotId id) {
    abandoned |= holder == Holder.ABSENT;
    if (id.index() > truncated) {
      truncated = id.index();
      raft.storedAfter(id.index(), id.term());
      archived(id.index());
      host.truncateLog(id);
    }
  }

  private boolean isWorthKeeping() {
    return !abandoned && pending.stream().mapToDouble(Pending::cost).sum() <= ABSENT_COST_MAX;
  }

  private void observeMembers() {
    GroupConfig config = raft.config();
    boolean complete = config.size() == config.voterCount();
    for (int i = 0; complete && i < config.size(); i++) {
      complete = raft.isHeard(config.member(i));
    }
    if (complete) {
      abandoned = false;
      disturbed &= replica.now() - disturbedAt < FOLLOWER_NANOS;
    } else {
      disturbed = true;
      disturbedAt = replica.now();
    }
  }

  /** Without a snapshot, a full follower would never get past the entries that it has refused. */
  private void observeFullFollowers() {
    if (!raft.leads() || !hasLaggingFullFollower()) {
      bytesWhileFull = 0;
      skipsFull = false;
      return;
    }
    long bytes = replica.machine().storedBytes();
    if (bytes < bytesWhileFull - bytesWhileFull / 4 - SHRUNK_BYTES) {
      bytesWhileFull = 0;
      skipsFull = true;
      replica.snapshots().want();
    }
    bytesWhileFull = Math.max(bytesWhileFull, bytes);
  }

  private boolean hasLaggingFullFollower() {
    GroupConfig config = raft.config();
    boolean isAnyFull = false;
    for (int i = 0; i < config.size(); i++) {
      isAnyFull |= isFull(config.member(i));
    }
    return isAnyFull
        && raft.status().followers().stream()
            .anyMatch(each -> isFull(each.replica()) && each.match() < replica.appliedIndex());
  }

  private boolean isFull(int member) {
    return host.logSpace().isFull(replica.info().nodeOf(member));
  }

  private Holder holder(long index) {
    if (!raft.leads()) {
      return disturbed ? Holder.ABSENT : Holder.NOBODY;
    }
    Holder holder = Holder.NOBODY;
    for (Status.Follower follower : raft.status().followers()) {
      if (follower.match() < index && !(skipsFull && isFull(follower.replica()))) {
        // A full disk takes no entries that add data, but it takes a snapshot once they are
        // deleted.
        if (follower.answering()
            && raft.isHeard(follower.replica())
            && !isFull(follower.replica())) {
          return Holder.CATCHING_UP;
        }
        holder = Holder.ABSENT;
      }
    }
    return holder;
  }
}
