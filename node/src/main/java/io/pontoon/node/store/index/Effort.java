package io.pontoon.node.store.index;

import java.util.Comparator;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the steps of work on one keyspace that {@link Traffic} does not count, such as comparisons
 * and pattern matching. It also reports the progress of all work to the lane. During a long
 * command, the lane uses those reports to tell other nodes that it is busy and has not failed.
 * Owned by the keyspace's lane.
 */
@NullMarked
public final class Effort {
  /** The steps between two progress reports, about a millisecond of work. */
  private static final long REPORTED_STEPS = 200_000;

  private static final int STEPS_OF_COMPARISON = 10;

  private LongConsumer listener = steps -> {};
  private LongConsumer announcer = steps -> {};
  private long spent;
  private long unreported;

  public Effort() {}

  /**
   * Sets the listener for progress reports. It gets the number of steps since its last call, some
   * of which may not have been executed yet.
   */
  public void onProgress(LongConsumer next) {
    listener = next;
  }

  public void onAnnouncement(LongConsumer next) {
    announcer = next;
  }

  /**
   * Warns the lane that work outside any command is about to take {@code steps} without
   * interruption.
   */
  public void announce(long steps) {
    announcer.accept(steps);
  }

  /**
   * The running total of the counted steps. The total itself differs between replicas. So, as with
   * {@link Traffic}, a decision may depend only on how much the total grows during one command.
   */
  public long spent() {
    return spent;
  }

  /**
   * Counts steps of work, and reports them as progress. Two replicas that give the same reply to a
   * command must also count the same number of steps for it.
   */
  public void spend(long steps) {
    spent += steps;
    report(steps);
  }

  /** Wraps a comparator to report each comparison, so that a long sort shows progress. */
  public <T> Comparator<T> reporting(Comparator<T> order) {
    return (one, other) -> {
      report(STEPS_OF_COMPARISON);
      return order.compare(one, other);
    };
  }

  /**
   * Reports steps as progress without counting them. Use it for steps that are counted elsewhere,
   * or that may differ between replicas.
   */
  public void report(long steps) {
    unreported += steps;
    if (unreported >= REPORTED_STEPS) {
      long all = unreported;
      unreported = 0;
      listener.accept(all);
    }
  }

  /** Discards what was counted since {@link #spent()} returned this value. */
  public void forgetSince(long earlier) {
    spent = earlier;
  }
}
