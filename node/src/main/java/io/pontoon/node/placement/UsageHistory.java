package io.pontoon.node.placement;

import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.Pins;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Sums the routers' reports of slots that are used together. A set is hot when it is used often,
 * and steady when it is used rarely but its slots are used with few others, as in a quiet queue.
 *
 * <p>Not replicated: a new controller starts without history and treats every pinned slot as just
 * used. Times are monotonic milliseconds.
 */
@NullMarked
public final class UsageHistory {
  static final long WINDOW_MILLIS = 200;

  /** The time in which the weight of a use decays by a factor of e. */
  private static final double DECAY_MILLIS = 2_000;

  /**
   * The recent uses, over all routers, that make a set hot: about five per second. The threshold is
   * low, because a worker that takes one job at a time is slow while its keys span groups.
   */
  static final int HOT_COUNT = 10;

  /**
   * A set of slots must be reported in this many time windows before it is pinned, so that one
   * burst pins nothing.
   */
  static final int HOT_WINDOWS = 3;

  static final int STEADY_WINDOWS = 6;

  /** A set is forgotten after this long without a use. */
  static final long FORGOTTEN_MILLIS = 60_000;

  /**
   * If a slot occurs in more sets than this, those sets do not count as steady. The slot is assumed
   * to be combined with random other slots, like a bank account in transfers.
   */
  private static final int STEADY_SETS_OF_SLOT = 16;

  /** How long slots that an operator has unpinned are not pinned automatically. */
  static final long SUPPRESSED_MILLIS = 3_600_000;

  private static final int SETS_MAX = 8_192;

  private static final class Counts {
    long current;
    double recent;
    int windows;
    long usedAt;

    boolean isHot() {
      return windows >= HOT_WINDOWS && recent >= HOT_COUNT;
    }
  }

  private final Map<List<Integer>, Counts> sets = new LinkedHashMap<>();
  private final Map<Integer, Long> lastUsed = new TreeMap<>();
  private final Map<Integer, Long> suppressedUntil = new TreeMap<>();
  private long windowStart;

  public UsageHistory(long now) {
    windowStart = now;
  }

  /** Adds one set of a router's report. */
  public void add(SlotUsage usage, Pins pins, long now) {
    if (pins.holdsTogether(usage.slots())) {
      usage.slots().forEach(slot -> lastUsed.put(slot, now));
    }
    if (sets.size() < SETS_MAX || sets.containsKey(usage.slots())) {
      sets.computeIfAbsent(usage.slots(), none -> new Counts()).current += usage.count();
    }
  }

  /** Ends the current window if it is due, and returns whether it did. */
  public boolean endWindow(Pins pins, long now) {
    if (now - windowStart < WINDOW_MILLIS) {
      return false;
    }
    double decay = StrictMath.exp((double) (windowStart - now) / DECAY_MILLIS);
    windowStart = now;
    for (Counts counts : sets.values()) {
      counts.recent = counts.recent * decay + (double) counts.current;
      if (counts.current > 0) {
        counts.windows = Math.min(STEADY_WINDOWS, counts.windows + 1);
        counts.usedAt = now;
      }
      counts.current = 0;
    }
    boolean isFull = sets.size() >= SETS_MAX;
    sets.values()
        .removeIf(
            each -> now - each.usedAt > FORGOTTEN_MILLIS || (isFull && each.recent < HOT_COUNT));
    lastUsed.keySet().removeIf(slot -> pins.anchorOf(slot) == Pins.NO_ANCHOR);
    pins.slots().forEach(slot -> lastUsed.putIfAbsent(slot, now));
    suppressedUntil.values().removeIf(until -> now >= until);
    return true;
  }

  /** Keeps the sets that contain any of these slots from being pinned automatically for an hour. */
  public void suppress(List<Integer> slots, long now) {
    slots.forEach(slot -> suppressedUntil.put(slot, now + SUPPRESSED_MILLIS));
  }

  /** The hot sets with their recent uses, the busiest first. */
  List<SlotUsage> hotSets() {
    return select((_, counts) -> counts.isHot());
  }

  /** The steady sets that are not hot, busiest first. */
  List<SlotUsage> steadySets() {
    int[] setsOfSlot = new int[Slots.COUNT];
    sets.keySet().forEach(slots -> slots.forEach(slot -> setsOfSlot[slot]++));
    return select((slots, counts) ->
        counts.windows == STEADY_WINDOWS
            && !counts.isHot()
            && slots.stream().allMatch(slot -> setsOfSlot[slot] <= STEADY_SETS_OF_SLOT));
  }

  boolean isEmpty() {
    return sets.isEmpty();
  }

  private List<SlotUsage> select(BiPredicate<List<Integer>, Counts> wanted) {
    List<SlotUsage> found = new ArrayList<>();
    sets.forEach((slots, counts) -> {
      if (wanted.test(slots, counts) && slots.stream().noneMatch(suppressedUntil::containsKey)) {
        found.add(new SlotUsage(slots, Math.max(1, (int) counts.recent)));
      }
    });
    found.sort(Comparator.comparingInt(SlotUsage::count).reversed());
    return found;
  }

  /** The total recent uses of the slot sets that consist only of these slots. */
  long countWithin(Set<Integer> slots) {
    return sets.entrySet().stream()
        .filter(each -> slots.containsAll(each.getKey()))
        .mapToLong(each -> (long) each.getValue().recent)
        .sum();
  }

  /**
   * How long a pinned slot has not been used together with another slot of its pin, as of the last
   * window.
   */
  long idleMillis(int slot) {
    return Math.max(0, windowStart - lastUsed.getOrDefault(slot, windowStart));
  }
}
