package io.pontoon.router.script;

import io.pontoon.common.command.wire.ScriptRefusal;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/** How groups have dealt with one script or function, as one loop has seen it. */
@NullMarked
final class ScriptHistory {
  /** With so many strikes a script is kept from groups for {@link #AVOIDED_NANOS}. */
  private static final int STRIKES_AVOIDED = 8;

  private static final int STRIKES_MAX = 2 * STRIKES_AVOIDED;

  /** An exceeded budget wastes milliseconds on every replica; other refusals come early. */
  private static final int STRIKES_OVER_BUDGET = 3;

  private static final long AVOIDED_NANOS = 1_000_000_000;

  /** The groups that probably have the source. */
  private final BitSet stored = new BitSet(0);

  private boolean hasFinished;
  private boolean hasExceededBudget;

  /** Whether a group has last said that it can run it in slices. */
  private boolean isLong;

  /** Refusals add to it, and each success takes one away. */
  private int strikes;

  private long refusedAt;

  void finished() {
    hasFinished = true;
    strikes = Math.max(0, strikes - 1);
  }

  /** A lock or a denial says nothing about the next call. */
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

  /** Whether trying it in one log entry first would probably be wasted. */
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
