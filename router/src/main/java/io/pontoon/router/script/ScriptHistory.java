package io.pontoon.router.script;

import io.pontoon.common.command.wire.ScriptRefusal;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One loop's record of how groups have handled one script or function: which have its source, and
 * how often they have refused to run it.
 */
@NullMarked
final class ScriptHistory {
  /**
   * Once refusals have added up to this many penalty points (strikes), the script is not sent to
   * groups for {@link #AVOIDED_NANOS}.
   */
  private static final int STRIKES_AVOIDED = 8;

  private static final int STRIKES_MAX = 2 * STRIKES_AVOIDED;

  /**
   * The strikes that a script gets for exceeding its execution budget. Such an attempt wastes
   * milliseconds on every replica, while other refusals are cheap.
   */
  private static final int STRIKES_OVER_BUDGET = 3;

  private static final long AVOIDED_NANOS = 1_000_000_000;

  /** The groups that probably have the source. */
  private final BitSet stored = new BitSet(0);

  private boolean hasFinished;
  private boolean hasExceededBudget;

  /** Whether a group's last refusal said that it can run the script in slices. */
  private boolean isLong;

  /** Refusals add strikes, and each success removes one. */
  private int strikes;

  private long refusedAt;

  /** Of its last distant run in the router; null if that has read none of its declared keys. */
  private @Nullable RecentReplies replies;

  @Nullable RecentReplies replies(String keyspace) {
    return replies != null && replies.isOf(keyspace) ? replies : null;
  }

  void replies(@Nullable RecentReplies ofLastRun) {
    replies = ofLastRun;
  }

  void finished() {
    hasFinished = true;
    strikes = Math.max(0, strikes - 1);
  }

  /** Records a refusal. Locks and denials are ignored, since they do not predict the next call. */
  void refused(ScriptRefusal refusal, long now) {
    isLong = refusal == ScriptRefusal.TOO_LONG;
    boolean isOverBudget = isLong || refusal == ScriptRefusal.OVER_BUDGET;
    if (isOverBudget || refusal == ScriptRefusal.NOT_LOCAL) {
      hasExceededBudget |= isOverBudget;
      strikes = Math.min(STRIKES_MAX, strikes + (isOverBudget ? STRIKES_OVER_BUDGET : 1));
      refusedAt = now;
    }
  }

  boolean isAvoided(long now) {
    return strikes >= STRIKES_AVOIDED && now - refusedAt < AVOIDED_NANOS;
  }

  boolean isLong() {
    return isLong;
  }

  /**
   * Whether the script has needed slices and has never finished within one log entry, so that
   * trying a single entry first would probably be wasted.
   */
  boolean isAlwaysLong() {
    return isLong && !hasFinished;
  }

  boolean hasFinished() {
    return hasFinished;
  }

  boolean hasExceededBudget() {
    return hasExceededBudget;
  }

  void stored(int group, boolean isStored) {
    stored.set(group, isStored);
  }

  boolean isStored(int group) {
    return stored.get(group);
  }
}
