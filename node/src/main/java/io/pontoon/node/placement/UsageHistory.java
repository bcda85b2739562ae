package io.pontoon.node.placement;

import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.topology.Pins;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Sums the routers' reports of slots that are used together, in windows of two seconds. A set is
 * hot when it has been used often enough in three windows in a row.
 *
 * <p>Not replicated: a new controller starts without history and treats every pinned slot as just
 * used. Times are monotonic milliseconds.
 */
@NullMarked
public final class UsageHistory {
  static final long WINDOW_MILLIS = 2_000;

  /**
   * Uses in one window, at all routers together. Low, because a worker that takes one job at a time
   * is slow for as long as its keys span groups.
   */
  static final int HOT_COUNT = 10;

  static final int HOT_WINDOWS = 3;

  /** How long slots that an operator has unpinned are not pinned automatically. */
  static final long SUPPRESSED_MILLIS = 3_600_000;

  private static final int SETS_MAX = 8_192;

  private static final class Counts {
    long current;
    long previous;
    int hotWindows;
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

  /** Ends the current window if it is due; returns whether it was. */
  public boolean endWindow(Pins pins, long now) {
    if (now - windowStart < WINDOW_MILLIS) {
      return false;
    }
    windowStart = now;
    sets.values().removeIf(counts -> counts.current < HOT_COUNT);
    for (Counts counts : sets.values()) {
      counts.hotWindows = Math.min(HOT_WINDOWS, counts.hotWindows + 1);
      counts.previous = counts.current;
      counts.current = 0;
    }
    lastUsed.keySet().removeIf(slot -> pins.anchorOf(slot) == Pins.NO_ANCHOR);
    pins.slots().forEach(slot -> lastUsed.putIfAbsent(slot, now));
    suppressedUntil.values().removeIf(until -> now >= until);
    return true;
  }

  /** Keeps sets with any of these slots from being hot for an hour. */
  public void suppress(List<Integer> slots, long now) {
    slots.forEach(slot -> suppressedUntil.put(slot, now + SUPPRESSED_MILLIS));
  }

  /** The hot sets with their counts in the last window, the busiest first. */
  List<SlotUsage> hotSets() {
    List<SlotUsage> hot = new ArrayList<>();
    sets.forEach(
        (slots, counts) -> {
          if (counts.hotWindows == HOT_WINDOWS
              && slots.stream().noneMatch(suppressedUntil::containsKey)) {
            hot.add(new SlotUsage(slots, (int) Math.min(counts.previous, Integer.MAX_VALUE)));
          }
        });
    hot.sort(Comparator.comparingInt(SlotUsage::count).reversed());
    return hot;
  }

  /** How often sets within these slots were used in the last window. */
  long countWithin(Set<Integer> slots) {
    return sets.entrySet().stream()
        .filter(each -> slots.containsAll(each.getKey()))
        .mapToLong(each -> each.getValue().previous)
        .sum();
  }

  /** How long a pinned slot has not been used with another of its pin, as of the last window. */
  long idleMillis(int slot) {
    return Math.max(0, windowStart - lastUsed.getOrDefault(slot, windowStart));
  }
}
