package io.pontoon.common.command.wire;

import io.pontoon.common.ring.Slots;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of the keyspace that a router asks one group to scan; it is sent instead of SCAN's
 * cursor. A position is a slot followed by the first {@link #HASH_BITS} bits of a key's hash, so it
 * means the same in every group and on every replica. The group replies with the position that it
 * has reached, and stops at the first slot that it does not serve.
 *
 * @param from the first position
 * @param endSlot the slot after the last one
 * @param epoch the slots epoch of the map that chose the group
 */
@NullMarked
public record ScanRange(int from, int endSlot, long epoch) {
  public static final int HASH_BITS = 16;

  /** The scan position after all keys of all slots. */
  public static final int END = Slots.COUNT << HASH_BITS;

  private static final Pattern TEXT = Pattern.compile("([0-9]{1,10}):([0-9]{1,5}):([0-9]{1,18})");

  /** Reads what {@link #text} wrote; null for anything else, such as a plain cursor. */
  public static @Nullable ScanRange parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long from = Long.parseLong(parts.group(1));
    int endSlot = Integer.parseInt(parts.group(2));
    return endSlot <= Slots.COUNT && from >>> HASH_BITS < endSlot
        ? new ScanRange((int) from, endSlot, Long.parseLong(parts.group(3)))
        : null;
  }

  public String text() {
    return from + ":" + endSlot + ":" + epoch;
  }

  public int firstSlot() {
    return from >>> HASH_BITS;
  }

  /** The end of the range as a scan position, exclusive. */
  public int end() {
    return endSlot << HASH_BITS;
  }
}
