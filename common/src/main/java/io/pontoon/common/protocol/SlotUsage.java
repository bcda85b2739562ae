package io.pontoon.common.protocol;

import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.Pins;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * How often a router has seen one set of slots used together since its last report. Reports travel
 * as the words of an {@link AdminRequest}: {@link #REPORT}, then for each set its count, its size
 * and its slots.
 *
 * @param slots distinct and ascending
 * @param count commands, plus the clients that are blocked on these slots
 */
@NullMarked
public record SlotUsage(List<Integer> slots, int count) {
  /** The first words of a report. */
  public static final List<String> REPORT = List.of("LOCALITY", "REPORT");

  public SlotUsage {
    slots = List.copyOf(new TreeSet<>(slots));
    if (count < 1
        || slots.size() < 2
        || slots.size() > Pins.PIN_SLOTS_MAX
        || slots.getFirst() < 0
        || slots.getLast() >= Slots.COUNT) {
      throw new IllegalArgumentException("invalid usage: " + count + " times slots " + slots);
    }
  }

  /** Encodes these slot sets as one or more reports, each a list of words. */
  public static List<List<String>> toReports(List<SlotUsage> usages) {
    List<List<String>> reports = new ArrayList<>();
    for (SlotUsage usage : usages) {
      if (reports.isEmpty()
          || reports.getLast().size() + 2 + usage.slots.size() > AdminRequest.WORDS_MAX) {
        reports.add(new ArrayList<>(REPORT));
      }
      List<String> words = reports.getLast();
      words.add(Integer.toString(usage.count));
      words.add(Integer.toString(usage.slots.size()));
      usage.slots.forEach(slot -> words.add(slot.toString()));
    }
    return reports;
  }

  /** Whether these are the words of a report. */
  public static boolean isReport(List<String> words) {
    return words.size() >= REPORT.size() && words.subList(0, REPORT.size()).equals(REPORT);
  }

  /**
   * The sets in a report.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static List<SlotUsage> fromReport(List<String> words) {
    List<Integer> numbers = words.stream().skip(REPORT.size()).map(Integer::valueOf).toList();
    List<SlotUsage> usages = new ArrayList<>();
    for (int at = 0; at < numbers.size(); ) {
      int size = at + 1 < numbers.size() ? numbers.get(at + 1) : -1;
      if (size < 0 || size > numbers.size() - at - 2) {
        throw new IllegalArgumentException("truncated usage report");
      }
      usages.add(new SlotUsage(numbers.subList(at + 2, at + 2 + size), numbers.get(at)));
      at += 2 + size;
    }
    return usages;
  }
}
