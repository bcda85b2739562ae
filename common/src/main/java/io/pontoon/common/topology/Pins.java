package io.pontoon.common.topology;

import io.pontoon.common.codec.WhenAbsent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Sets of slots that are kept in one group because commands use them together. Immutable.
 *
 * <p>A pin names no group. It has an anchor: a position on the ring, which also identifies it. Its
 * slots belong to the group that the ring assigns to the anchor, so a pin stays together and has a
 * valid group whatever groups are added, removed or reweighted.
 *
 * @param entries one for each pinned slot, in slot order
 */
@NullMarked
public record Pins(List<Entry> entries) {
  /** No slot is pinned. */
  @WhenAbsent public static final Pins NONE = new Pins(List.of());

  /** The most slots that a cluster pins. */
  public static final int SLOTS_MAX = 256;

  /** The most slots in one pin. */
  public static final int PIN_SLOTS_MAX = 64;

  /** Returned for a slot that is not pinned. */
  public static final int NO_ANCHOR = -1;

  /** A pinned slot and the anchor of its pin. */
  public record Entry(int slot, int anchor) {
    public Entry {
      if (slot < 0 || slot >= SlotOwners.SLOTS || anchor < 0 || anchor >= SlotOwners.SLOTS) {
        throw new IllegalArgumentException("slot " + slot + " pinned to " + anchor);
      }
    }
  }

  public Pins {
    entries = entries.stream().sorted(Comparator.comparingInt(Entry::slot)).toList();
  }

  /** The anchor of the slot's pin, or {@link #NO_ANCHOR}. */
  public int anchorOf(int slot) {
    int low = 0;
    int high = entries.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Entry entry = entries.get(middle);
      if (entry.slot == slot) {
        return entry.anchor;
      } else if (entry.slot < slot) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return NO_ANCHOR;
  }

  /** All pinned slots, ascending. */
  public List<Integer> slots() {
    return entries.stream().map(Entry::slot).toList();
  }

  /** The slots of each pin, ascending, by anchor. */
  public SortedMap<Integer, List<Integer>> byAnchor() {
    SortedMap<Integer, List<Integer>> pins = new TreeMap<>();
    for (Entry entry : entries) {
      pins.computeIfAbsent(entry.anchor, none -> new ArrayList<>()).add(entry.slot);
    }
    return pins;
  }

  /** Whether all of these slots are in the same pin. */
  public boolean holdsTogether(List<Integer> slots) {
    int anchor = anchorOf(slots.getFirst());
    return anchor != NO_ANCHOR && slots.stream().allMatch(slot -> anchorOf(slot) == anchor);
  }

  /** These slots and all slots that are pinned with any of them. */
  public SortedSet<Integer> closure(Collection<Integer> slots) {
    Set<Integer> anchors = new TreeSet<>();
    slots.forEach(slot -> anchors.add(anchorOf(slot)));
    SortedSet<Integer> all = new TreeSet<>(slots);
    entries.stream()
        .filter(each -> anchors.contains(each.anchor))
        .forEach(each -> all.add(each.slot));
    return all;
  }

  /** Pins the {@link #closure} of these slots to an anchor, so that pins merge and never split. */
  public Pins with(int anchor, Collection<Integer> slots) {
    SortedSet<Integer> merged = closure(slots);
    List<Entry> changed = new ArrayList<>(entries);
    changed.removeIf(each -> merged.contains(each.slot));
    merged.forEach(slot -> changed.add(new Entry(slot, anchor)));
    return new Pins(changed);
  }

  /** Releases these slots, and any slot that would be alone in its pin. */
  public Pins without(Collection<Integer> slots) {
    List<Entry> left = new ArrayList<>(entries);
    left.removeIf(each -> slots.contains(each.slot));
    new Pins(left)
        .byAnchor()
        .forEach((anchor, its) -> left.removeIf(each -> each.anchor == anchor && its.size() == 1));
    return new Pins(left);
  }

  /** Whether the pins respect {@link #SLOTS_MAX} and {@link #PIN_SLOTS_MAX}. */
  public boolean isWithinLimits() {
    return entries.size() <= SLOTS_MAX
        && byAnchor().values().stream().allMatch(slots -> slots.size() <= PIN_SLOTS_MAX);
  }
}
