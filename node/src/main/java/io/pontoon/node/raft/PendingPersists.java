package io.pontoon.node.raft;

/**
 * The writes under way to the disk, and what each makes durable. A reply that promises something is
 * sent when the write it depends on is durable (thesis 10.2.1), so this only tracks how far the
 * replica's own log counts and whether the hard state is durable.
 */
final class PendingPersists {
  private static final long NOTHING = -1;

  /**
   * For each write under way, by number: the last entry it makes durable, lowered when the log is
   * truncated meanwhile.
   */
  private long[] lasts = new long[16];

  private long begun;
  private long persisted;

  private boolean hardStateChanged;
  private long hardStateNumber;

  void changeHardState() {
    hardStateChanged = true;
  }

  boolean hardStateChanged() {
    return hardStateChanged;
  }

  /** Whether the current term and vote would survive a crash. */
  boolean hardStateDurable() {
    return !hardStateChanged && hardStateNumber <= persisted;
  }

  boolean isIdle() {
    return persisted == begun;
  }

  /** Begins a write that brings the log up to {@code last}; returns its number. */
  long begin(long last) {
    begun++;
    if (begun - persisted > lasts.length) {
      grow();
    }
    lasts[at(begun)] = last;
    if (hardStateChanged) {
      hardStateChanged = false;
      hardStateNumber = begun;
    }
    return begun;
  }

  /** Writes up to this number are durable. */
  void persisted(long number, RaftLog log) {
    assert number <= begun : "only a write that was handed out can be durable";
    long last = NOTHING;
    while (persisted < number) {
      persisted++;
      last = Math.max(last, lasts[at(persisted)]);
    }
    if (last != NOTHING) {
      log.durableTo(last);
    }
  }

  /**
   * The log now ends at {@code last}: writes under way count only up to there, since later writes
   * replace what follows.
   */
  void truncated(long last) {
    for (long i = persisted + 1; i <= begun; i++) {
      lasts[at(i)] = Math.min(lasts[at(i)], last);
    }
  }

  /** A snapshot replaces the whole log: writes under way count for nothing. */
  void restarted() {
    truncated(NOTHING);
  }

  private void grow() {
    long[] larger = new long[lasts.length * 2];
    for (long i = persisted + 1; i < begun; i++) {
      larger[(int) i & larger.length - 1] = lasts[at(i)];
    }
    lasts = larger;
  }

  private int at(long number) {
    return (int) number & lasts.length - 1;
  }
}
