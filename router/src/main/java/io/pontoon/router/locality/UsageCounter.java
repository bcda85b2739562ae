package io.pontoon.router.locality;

import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.topology.Pins;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the slot sets that repeat, in bounded memory. A set gets a counter only when its
 * fingerprint has been seen before, so random keys allocate nothing and displace nothing.
 */
@NullMarked
final class UsageCounter {
  private static final int FINGERPRINTS = 1 << 14;
  static final int SETS_MAX = 1_024;

  private static final class Counter {
    final List<Integer> slots;
    final boolean pinned;
    int count;

    /**
     * Whether the slot set has been seen at least three times. Sets of random keys practically
     * never are.
     */
    boolean recurs;

    Counter(List<Integer> slots, boolean pinned) {
      this.slots = slots;
      this.pinned = pinned;
    }
  }

  /**
   * A table of recently seen fingerprints. It stores the upper half of each fingerprint, at an
   * index given by its lower bits. An entry's lowest bit is set once its fingerprint has been seen
   * twice.
   */
  private final int[] seen = new int[FINGERPRINTS];

  private final Map<Long, Counter> used = new LinkedHashMap<>();

  /** The slot sets on which clients are blocked. Their number is bounded by that of the clients. */
  private final Map<Long, Counter> blocked = new LinkedHashMap<>();

  /**
   * Counts one use of a slot set. A pinned set is counted from its first use, because a single use
   * keeps the pin from expiring.
   */
  void add(SlotSet set, Pins pins) {
    long fingerprint = set.fingerprint();
    int index = (int) fingerprint & (FINGERPRINTS - 1);
    int check = (int) (fingerprint >>> 32) & ~1;
    boolean repeats = (seen[index] & ~1) == check;
    boolean recurs = seen[index] == (check | 1);
    seen[index] = repeats ? check | 1 : check;
    Counter counter = used.get(fingerprint);
    if (counter == null && used.size() < SETS_MAX && (repeats || set.isPinned(pins))) {
      counter = new Counter(set.toList(), set.isPinned(pins));
      used.put(fingerprint, counter);
    }
    if (counter != null) {
      counter.count++;
      counter.recurs |= recurs;
    }
  }

  /** Counts a blocked client as one use in every period, until the returned action is run. */
  Runnable addBlocked(SlotSet set) {
    long fingerprint = set.fingerprint();
    Counter counter =
        blocked.computeIfAbsent(fingerprint, none -> new Counter(set.toList(), false));
    counter.count++;
    return () -> {
      if (--counter.count == 0) {
        blocked.remove(fingerprint);
      }
    };
  }

  /** Ends a period; returns the sets that recur or are pinned, busiest first. */
  List<SlotUsage> endPeriod() {
    blocked.forEach((fingerprint, waiting) ->
        used.computeIfAbsent(fingerprint, none -> new Counter(waiting.slots, false)).count +=
            waiting.count);
    List<SlotUsage> usages =
        used.values().stream()
            .filter(counter -> counter.count > (counter.pinned || counter.recurs ? 0 : 1))
            .map(counter -> new SlotUsage(counter.slots, counter.count))
            .sorted(Comparator.comparingInt(SlotUsage::count).reversed())
            .toList();
    // The busiest sets keep their counters for the next period. Otherwise many rare sets could take
    // all counters first.
    List<Map.Entry<Long, Counter>> busiest =
        used.entrySet().stream()
            .filter(each -> each.getValue().count > 1)
            .sorted(Comparator.comparingInt(each -> -each.getValue().count))
            .limit(SETS_MAX / 2)
            .map(each ->
                Map.entry(
                    each.getKey(), new Counter(each.getValue().slots, each.getValue().pinned)))
            .toList();
    used.clear();
    busiest.forEach(each -> used.put(each.getKey(), each.getValue()));
    return usages;
  }
}
