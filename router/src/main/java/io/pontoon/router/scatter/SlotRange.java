package io.pontoon.router.scatter;

import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.group.RouteTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A range of adjacent slots that one group owns. It may begin in the middle of its first slot. */
@NullMarked
record SlotRange(int group, ScanRange range) {
  /**
   * Splits the positions from {@code from} up to {@code endSlot}, exclusive, wherever the owner
   * changes. Returns the first {@code most} ranges that belong to one of {@code groups}.
   */
  static List<SlotRange> of(RouteTable table, int[] groups, int from, int endSlot, int most) {
    List<SlotRange> ranges = new ArrayList<>();
    int position = from;
    int slot = from >>> ScanRange.HASH_BITS;
    while (slot < endSlot && ranges.size() < most) {
      int group = table.groupOf(slot);
      do {
        slot++;
      } while (slot < endSlot && table.groupOf(slot) == group);
      if (Arrays.binarySearch(groups, group) >= 0) {
        ranges.add(new SlotRange(group, new ScanRange(position, slot, table.slotsEpoch())));
      }
      position = slot << ScanRange.HASH_BITS;
    }
    return ranges;
  }

  /** The arguments of the SCAN of this range. */
  Args args(List<byte[]> options) {
    List<byte[]> words = new ArrayList<>(1 + options.size());
    words.add(range.text().getBytes(StandardCharsets.US_ASCII));
    words.addAll(options);
    return Args.of(words);
  }
}
