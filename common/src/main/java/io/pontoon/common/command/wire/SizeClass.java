package io.pontoon.common.command.wire;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * One bucket of {@code INFO keysizes}. The internal command {@code key_sizes} takes a cursor, and
 * returns the next cursor and then pairs of a {@link #code} and a count.
 *
 * @param bits the number of binary digits of the sizes in the bucket
 */
@NullMarked
public record SizeClass(int database, Kind kind, int bits) {
  /** The types that Redis counts, in its order and with its names. */
  public enum Kind {
    STRINGS_SIZES,
    LISTS_ITEMS,
    SETS_ITEMS,
    ZSETS_ITEMS,
    HASHES_ITEMS
  }

  public static SizeClass of(int database, Kind kind, long size) {
    return new SizeClass(database, kind, Long.SIZE - Long.numberOfLeadingZeros(size));
  }

  public static SizeClass decode(int code) {
    return new SizeClass(code >> 16, Kind.values()[(code >> 8) & 0xff], code & 0xff);
  }

  /**
   * The number that identifies this bucket. Codes ascend in the order in which INFO lists the
   * buckets.
   */
  @SuppressWarnings("EnumOrdinal") // New constants go to the end.
  public int code() {
    return (database << 16) | (kind.ordinal() << 8) | bits;
  }

  public String field() {
    return "db" + database + "_distrib_" + kind.name().toLowerCase(Locale.ROOT);
  }

  /** The smallest size in the bucket, such as 512 or 4K. */
  public String label() {
    int power = bits - 1;
    return bits == 0 ? "0" : (1 << (power % 10)) + List.of("", "K", "M", "G", "T").get(power / 10);
  }
}
