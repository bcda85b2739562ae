package io.pontoon.node.raft;

import io.pontoon.node.raft.quorum.Quorum;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the followers to which a busy leader sends entries immediately. Just enough voters for a
 * majority are <em>prompt</em>. Each other voter gets entries at most once per interval of {@link
 * RaftConfig#batchNanos}, which saves it a sync and two messages for most entries. For Raft, this
 * is the same as a slow network.
 *
 * <p>The first entry of an interval goes to all voters, so an idle group delays nothing, and the
 * replies show which follower is faster. Intervals are aligned to the clock, so that the batches of
 * all groups of a node share frames and syncs.
 */
@NullMarked
final class FollowerBatching {
  /**
   * The most bytes that are held back for a follower, because a larger batch would save nothing
   * more.
   */
  private static final long BATCH_BYTES_MAX = 256 << 10;

  /**
   * The number of consecutive wins after which a follower with delayed batches is switched to
   * immediate sends. A follower wins when it acknowledges entries before the slowest follower with
   * immediate sends does.
   */
  static final int WINS_TO_SWAP = 16;

  /** How long batching is suspended after a client has had to wait for a batched follower. */
  private static final long SUSPEND_NANOS = 1_000_000_000;

  private final long intervalNanos;
  private final int bytesMax;
  private final RaftLog log;
  private final ProgressTracker tracker;
  private boolean active;
  private boolean suspended;
  private long suspendedUntil;
  private long interval;
  private boolean delays;

  FollowerBatching(RaftConfig config, RaftLog log, ProgressTracker tracker) {
    this.intervalNanos = config.batchNanos();
    // A delayed batch must still be in the in-memory log when it is sent.
    this.bytesMax = (int) Math.min(BATCH_BYTES_MAX, config.logBytesMax() / 8);
    this.log = log;
    this.tracker = tracker;
  }

  /** Begins a flush to all followers. */
  void begin(long now) {
    delays = false;
    suspended = suspended && now - suspendedUntil < 0;
    active = intervalNanos > 0 && !suspended && tracker.votesInSimpleMajority() && choosePrompt();
    if (active) {
      interval = Math.floorDiv(now, intervalNanos);
    }
  }

  /**
   * Chooses the followers that get entries immediately: it keeps those that are still replicating,
   * and adds others as needed. Returns whether they form a majority with the leader.
   */
  private boolean choosePrompt() {
    int missing = Quorum.majority(tracker.config().voterCount()) - 1;
    for (Progress follower : tracker.all()) {
      follower.prompt = follower.prompt && missing > 0 && isReplicatingVoter(follower);
      missing -= follower.prompt ? 1 : 0;
    }
    for (Progress follower : tracker.all()) {
      if (missing > 0 && !follower.prompt && isReplicatingVoter(follower)) {
        follower.prompt = true;
        missing--;
      }
    }
    return missing == 0;
  }

  private static boolean isReplicatingVoter(Progress follower) {
    return follower.voter && follower.state == Progress.State.REPLICATE;
  }

  /** Whether the entries that this follower lacks wait for the next interval. */
  boolean delays(Progress follower) {
    if (!active || follower.prompt || !follower.voter || follower.next > log.last()) {
      return false;
    }
    if (follower.batchInterval != interval
        || follower.owed
        || follower.inflight.isFull()
        || exceedsBatch(follower)) {
      follower.batchInterval = interval;
      return false;
    }
    delays = true;
    return true;
  }

  private boolean exceedsBatch(Progress follower) {
    long bytes = 0;
    for (long index = follower.next; index <= log.last() && bytes <= bytesMax; index++) {
      bytes += log.cost(index, index);
    }
    return bytes > bytesMax;
  }

  /**
   * Called when a follower has acknowledged entries beyond {@code before}. A follower with delayed
   * batches may then swap roles with the slowest follower that gets immediate sends. They swap if
   * that slowest follower is consistently slower, or has not even reached {@code before}.
   */
  void acknowledged(Progress follower, long before) {
    if (!active || follower.prompt || !isReplicatingVoter(follower)) {
      return;
    }
    Progress slowest = slowestPrompt();
    if (slowest == null || slowest.match >= follower.match) {
      follower.wins = 0;
    } else if (slowest.match < before || ++follower.wins >= WINS_TO_SWAP) {
      follower.wins = 0;
      follower.prompt = true;
      slowest.prompt = false;
    }
  }

  private @Nullable Progress slowestPrompt() {
    Progress slowest = null;
    for (Progress follower : tracker.all()) {
      if (follower.prompt && (slowest == null || follower.match < slowest.match)) {
        slowest = follower;
      }
    }
    return slowest;
  }

  /** Suspends batching for a while. Returns whether any entries are currently delayed. */
  boolean suspend(long now) {
    suspended = true;
    suspendedUntil = now + SUSPEND_NANOS;
    return delays;
  }

  /** Whether the last flush has delayed entries. */
  boolean hasDelayed() {
    return delays;
  }

  /** When the delayed entries are due. */
  long due() {
    return (interval + 1) * intervalNanos;
  }
}
