package io.pontoon.node.command.array;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.encoding.Numbers;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Parses and compares the unsigned indexes of arrays. */
@NullMarked
final class Indexes {
  private static final String INVALID = "ERR invalid array index";

  /**
   * Matches the lenient integer syntax that Redis accepts through C's strtoull: leading white
   * space, a sign and leading zeros.
   */
  private static final Pattern LENIENT =
      Pattern.compile("\\s*+([-+]?)(?=[0-9])0*+([0-9]{0,20}+)(?:\\x00|\\z)");

  private Indexes() {}

  static long parse(Args args, int i) {
    long index = parseCursor(args, i);
    Rejection.unless(index != SparseArray.END, INVALID);
    return index;
  }

  /**
   * Checks that every {@code step}th argument after the key is a valid index, so that a command
   * fails before its first change.
   */
  static void checkAll(Args args, int step) {
    for (int i = 1; i < args.count(); i += step) {
      parse(args, i);
    }
  }

  /** Parses a cursor, which is an index or {@link SparseArray#END}. */
  static long parseCursor(Args args, int i) {
    long index = Numbers.parse(args.array(), args.offset(i), args.length(i));
    if (index >= 0) {
      return index;
    }
    Matcher parts = LENIENT.matcher(args.text(i));
    Rejection.unless(
        !Numbers.isNumber(args.array(), args.offset(i), args.length(i)) && parts.lookingAt(),
        INVALID);
    BigInteger magnitude = new BigInteger("0" + parts.group(2));
    Rejection.unless(magnitude.bitLength() <= Long.SIZE, INVALID);
    return parts.group(1).equals("-") ? -magnitude.longValue() : magnitude.longValue();
  }

  static boolean isBelow(long one, long other) {
    return Long.compareUnsigned(one, other) < 0;
  }

  static long min(long one, long other) {
    return isBelow(one, other) ? one : other;
  }

  static long max(long one, long other) {
    return isBelow(one, other) ? other : one;
  }

  static long distance(long one, long other) {
    return max(one, other) - min(one, other);
  }
}
