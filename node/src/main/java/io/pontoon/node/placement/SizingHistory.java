package io.pontoon.node.placement;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/** Turns the {@link Sizing} of successive plans into their {@link Sizing.Past}. Times are ms. */
@NullMarked
public final class SizingHistory {
  /** After this long, a split that did not help no longer prevents another. */
  private static final long SPLIT_MILLIS = 3_600_000;

  private record Surplus(int groups, long at) {}

  private final long mergeAfterMillis;

  /**
   * A queue for computing the minimum surplus over a sliding time window. It holds only the
   * surpluses that may still become that minimum. They ascend in both time and value.
   */
  private final ArrayDeque<Surplus> minima = new ArrayDeque<>();

  private boolean isQuiet;
  private long quietSince;
  private Sizing.Split split = Sizing.Split.NONE;
  private long splitMillis;

  public SizingHistory(long mergeAfterMillis) {
    this.mergeAfterMillis = mergeAfterMillis;
  }

  public void add(Sizing sizing, long now) {
    quietSince = isQuiet ? quietSince : now;
    isQuiet = sizing.isQuiet();
    if (!sizing.split().equals(split)) {
      split = sizing.split();
      splitMillis = now;
    }
    if (sizing.surplus() == Sizing.UNKNOWN) {
      return;
    }
    // Nothing is known of the time before the first plan, so it counts as having no surplus.
    int groups = minima.isEmpty() ? 0 : sizing.surplus();
    while (!minima.isEmpty() && minima.getLast().groups >= groups) {
      minima.removeLast();
    }
    minima.add(new Surplus(groups, now));
    while (now - minima.getFirst().at > mergeAfterMillis) {
      minima.removeFirst();
    }
  }

  public Sizing.Past past(long now) {
    return new Sizing.Past(
        isQuiet ? now - quietSince : 0,
        minima.isEmpty() ? 0 : minima.getFirst().groups,
        now - splitMillis < SPLIT_MILLIS ? split : Sizing.Split.NONE);
  }

  /** Forgets the failed splits, because a split may help on the new set of nodes. */
  public void nodesChanged() {
    split = Sizing.Split.NONE;
  }

  public void clear() {
    minima.clear();
    isQuiet = false;
    split = Sizing.Split.NONE;
  }
}
