package io.pontoon.node.placement;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Those slots from {@code first} to {@code last} that one group owns.
 *
 * @param share their part of the group's work or size, from 0 to 1
 */
@NullMarked
record SlotRange(int first, int last, double share) {
  /**
   * The ranges that {@linkplain LoadReport.Group quantiles} describe, in slot order. A slot that
   * fills several quantiles is a range by itself. Work without a slot is in no range.
   */
  static List<SlotRange> of(List<Integer> quantiles) {
    List<SlotRange> ranges = new ArrayList<>();
    int previous = LoadReport.NO_SLOT;
    int at = 0;
    while (at < quantiles.size()) {
      int slot = quantiles.get(at);
      int count = quantiles.lastIndexOf(slot) - at + 1;
      if (slot > previous) {
        double share = (double) count / quantiles.size();
        ranges.add(new SlotRange(count > 1 ? slot : previous + 1, slot, share));
        previous = slot;
      }
      at += count;
    }
    return ranges;
  }
}
