package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the time that commands of variable cost take without interruption. A log entry is bounded
 * by the counted work of its writes, which all replicas agree on, and a batch of plain reads by the
 * clock. Each batch executes at least one such command. Owned by the replica's lane.
 */
@NullMarked
final class ApplyBudget {
  /** The work limit of one entry, a few tens of milliseconds. */
  private static final long ENTRY_STEPS = 2_000_000;

  /**
   * The work of an entry after which even pipelines with reserved keys are deferred. It applies
   * only to entries of cluster version 8.
   */
  private static final long STALL_STEPS = 32 * ENTRY_STEPS;

  private static final long READS_NANOS = 10_000_000;

  /**
   * How long a lane may be silent before it warns its peers: a third of the default election
   * timeout.
   */
  private static final long SILENT_NANOS = 100_000_000;

  /**
   * How long the lane may be silent during one command before it first warns its peers of a pause.
   * The time is short, because the rest of the command may report no progress and so allow no later
   * warning.
   */
  private static final long RUNNING_NANOS = 20_000_000;

  /**
   * Before uninterruptible work of at least this many steps, the lane warns its peers that it will
   * pause.
   */
  private static final long ANNOUNCED_STEPS = 5 * ENTRY_STEPS;

  /**
   * A normally quick command, such as LPOP, counts as slow if its counted work exceeds its size in
   * bytes by this many steps.
   */
  private static final long QUICK_STEPS = 20_000;

  private LongSupplier clock = () -> 0;
  private long steps;
  private boolean isLogged;
  private boolean hasExecuted;
  private boolean isInReservedRun;
  private long readsSince;

  /**
   * Whether a normally quick write was slow in this entry. If so, quick commands may be deferred
   * too, and not only those of variable cost.
   */
  private boolean defersAll;

  /** Whether an entry or a batch of reads is being executed. */
  private boolean isActive;

  private boolean hasAnnounced;

  /** When the cycle began, or the lane last told its peers that it is busy. */
  private long heardAt;

  /** Sets the monotonic clock, in nanoseconds. */
  void clock(LongSupplier monotonic) {
    clock = monotonic;
  }

  void beginCycle(long nanos) {
    heardAt = nanos;
    hasAnnounced = false;
  }

  void beginEntry() {
    steps = 0;
    defersAll = false;
    isActive = true;
  }

  /** Called after an entry or a batch of reads. */
  void end() {
    isActive = false;
  }

  /** {@code logged} is true if every replica executes the batch. */
  void beginBatch(boolean logged) {
    isLogged = logged;
    isActive = true;
    hasExecuted = false;
    isInReservedRun = false;
  }

  /**
   * Tracks whether the next command belongs to a run of pipelined commands with reserved keys. The
   * first command of such a run has {@code NO_WAIT} as its only flag.
   */
  void noteRun(int runFlags) {
    isInReservedRun = isLogged && isReserved(runFlags, isInReservedRun);
  }

  static boolean isReserved(int runFlags, boolean followsReserved) {
    return runFlags == CommandCodec.NO_WAIT
        || (followsReserved && (runFlags & CommandCodec.NO_WAIT) != 0);
  }

  boolean isInReservedRun() {
    return isInReservedRun;
  }

  /** Whether the budget is used up for this command, so that it should wait for a later batch. */
  boolean isSpent(CommandSpec spec) {
    return hasExecuted
        && (CommandCost.isVariable(spec) || (isLogged && defersAll && !isInReservedRun))
        && (isLogged ? steps > ENTRY_STEPS : clock.getAsLong() - readsSince > READS_NANOS);
  }

  /** Whether the entry has exceeded {@link #STALL_STEPS}. */
  boolean hasStalled() {
    return steps > STALL_STEPS;
  }

  /**
   * Called before a command. Returns whether the lane has been silent for so long that it must warn
   * its peers of a pause.
   */
  boolean beginCommand(CommandSpec spec) {
    if (!CommandCost.isVariable(spec)) {
      return false;
    }
    long now = clock.getAsLong();
    readsSince = hasExecuted ? readsSince : now;
    hasExecuted = true;
    boolean isSilent = now - heardAt > SILENT_NANOS;
    heardAt = isSilent ? now : heardAt;
    return isSilent;
  }

  /**
   * Called when a running command reports {@code more} steps of work. Returns whether the lane must
   * warn its peers of a pause.
   */
  boolean progress(long more) {
    if (!isActive) {
      return false;
    }
    long now = clock.getAsLong();
    boolean isSilent =
        more >= ANNOUNCED_STEPS || now - heardAt > (hasAnnounced ? SILENT_NANOS : RUNNING_NANOS);
    heardAt = isSilent ? now : heardAt;
    hasAnnounced |= isSilent;
    return isSilent;
  }

  /**
   * Adds {@code more} steps of work, done by a write whose size is {@code bytes}. If {@code
   * countsAll} is set, a normally quick command can count as slow too. It is set from {@code
   * ClusterVersion.COUNTED_WORK} on.
   */
  void spend(CommandSpec spec, int bytes, long more, boolean countsAll) {
    steps += more;
    if (more > QUICK_STEPS + bytes && countsAll && !CommandCost.isVariable(spec)) {
      defersAll = true;
      hasExecuted = true;
    }
  }
}
