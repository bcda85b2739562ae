package io.pontoon.router.locality;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.Pins;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The distinct slots of one command or script, ascending. Reusable; adding allocates nothing. */
@NullMarked
final class SlotSet {
  private final int[] slots = new int[Pins.PIN_SLOTS_MAX];
  private final KeyCursor keys = new KeyCursor();
  private int size;
  private int latest;
  private boolean overflow;

  void clear() {
    size = 0;
    overflow = false;
  }

  /** Adds the slots of a command's keys. */
  void addKeys(CommandSpec spec, Args args, PrefixRules rules) {
    for (keys.reset(spec, args); !overflow && keys.next(); ) {
      add(keys.slot(rules));
    }
    keys.forget();
  }

  void add(int slot) {
    latest = slot;
    int at = -Arrays.binarySearch(slots, 0, size, slot) - 1;
    if (at >= 0 && size == slots.length) {
      overflow = true;
    } else if (at >= 0) {
      System.arraycopy(slots, at, slots, at + 1, size++ - at);
      slots[at] = slot;
    }
  }

  /** Whether slots were added that the set has no room for. */
  boolean hasOverflowed() {
    return overflow;
  }

  /** The slot that was added last; negative if there is none. */
  int latest() {
    return size == 0 ? -1 : latest;
  }

  int size() {
    return size;
  }

  /** Whether the set has more than one slot, and few enough slots for one pin. */
  boolean isPinnable() {
    return size > 1 && !overflow;
  }

  /**
   * Whether the slots are in several groups. If more slots were added than one pin can hold, only
   * the slots that were added first are checked.
   */
  boolean spansGroups(RouteTable routes) {
    for (int i = 1; i < size; i++) {
      if (routes.groupOf(slots[i]) != routes.groupOf(slots[0])) {
        return true;
      }
    }
    return false;
  }

  boolean isPinned(Pins pins) {
    int anchor = pins.anchorOf(slots[0]);
    for (int i = 1; i < size && anchor != Pins.NO_ANCHOR; i++) {
      if (pins.anchorOf(slots[i]) != anchor) {
        return false;
      }
    }
    return anchor != Pins.NO_ANCHOR;
  }

  /** A 64-bit hash that identifies the set. */
  long fingerprint() {
    long hash = size;
    for (int i = 0; i < size; i++) {
      hash = (hash ^ slots[i]) * 0x9e3779b97f4a7c15L;
      hash ^= hash >>> 29;
    }
    return hash;
  }

  List<Integer> toList() {
    return Arrays.stream(slots, 0, size).boxed().toList();
  }
}
