package io.pontoon.node.command.vector;

import io.pontoon.node.store.memory.KeyHash;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Encodes what is known about a filter's value in a long, and applies operators to such summaries.
 * A number is its bits. Other values are NaNs with a tag: a string has a hash, and an array a Bloom
 * filter. An operator returns {@link #UNKNOWN} unless the summaries prove its result.
 */
@NullMarked
final class ValueSummary {
  private static final int PAYLOAD_BITS = 48;
  private static final long PAYLOAD = (1L << PAYLOAD_BITS) - 1;

  static final long UNKNOWN = 0xfff9L << PAYLOAD_BITS;

  /** The summary of a field that the attributes lack, or whose value is damaged or an object. */
  static final long MISSING = 0xfffaL << PAYLOAD_BITS;

  private static final long NULL = 0xfffbL << PAYLOAD_BITS;
  private static final long STRING = 0xfffcL << PAYLOAD_BITS;
  private static final long STRINGS = 0xfffdL << PAYLOAD_BITS;
  private static final long NUMBERS = 0xfffeL << PAYLOAD_BITS;

  /** No value has this summary. */
  static final long NONE = 0xffffL << PAYLOAD_BITS;

  private static final long FALSE = of(0);
  private static final long TRUE = of(1);

  private ValueSummary() {}

  private static long of(double number) {
    return Double.doubleToLongBits(number);
  }

  /**
   * Summarizes a value in the form that {@link FilterOperator} takes, or null for a missing one.
   */
  static long of(@Nullable Object value) {
    return switch (value) {
      case null -> MISSING;
      case Double number -> of(number.doubleValue());
      case String text -> STRING | (KeyHash.mix(text.hashCode()) & PAYLOAD);
      case List<?> values -> ofArray(values);
      default -> NULL;
    };
  }

  /**
   * Summarizes an array. An array that mixes strings and numbers has no useful summary, because
   * filters compare a string with a number by its numeric value.
   */
  private static long ofArray(List<?> values) {
    long tag = values.isEmpty() ? STRINGS : arrayTag(of(values.getFirst()));
    long bits = 0;
    for (Object value : values) {
      long member = of(value);
      if (tag == UNKNOWN || arrayTag(member) != tag) {
        return UNKNOWN;
      }
      bits |= bloomBits(member);
    }
    return tag | bits;
  }

  /**
   * The sorted summaries of a constant array's members. Searching them gives fewer false positives
   * than the array's Bloom filter.
   */
  static long[] members(List<?> values) {
    return values.stream().mapToLong(value -> normalized(of(value))).sorted().toArray();
  }

  private static long arrayTag(long member) {
    return isNumber(member) ? NUMBERS : tag(member) == STRING ? STRINGS : UNKNOWN;
  }

  private static long bloomBits(long member) {
    long hash = KeyHash.mix(normalized(member) + 1);
    return (1L << ((hash >>> Integer.SIZE) % PAYLOAD_BITS))
        | (1L << ((hash & Integer.MAX_VALUE) % PAYLOAD_BITS));
  }

  /** Gives 0.0 and -0.0 the same summary, because they compare as equal. */
  private static long normalized(long summary) {
    return summary == Long.MIN_VALUE ? 0 : summary;
  }

  private static long tag(long summary) {
    return summary & ~PAYLOAD;
  }

  private static boolean isNumber(long summary) {
    return summary >>> PAYLOAD_BITS < UNKNOWN >>> PAYLOAD_BITS;
  }

  static boolean isFalse(long summary) {
    return normalized(summary) == FALSE;
  }

  static boolean isTrue(long summary) {
    return isNumber(summary) && !isFalse(summary);
  }

  /**
   * Applies an operator. {@code members} are those of the right operand if it is a constant array,
   * and otherwise null.
   */
  static long apply(FilterOperator operator, long left, long right, long @Nullable [] members) {
    if (isNumber(left) && isNumber(right)) {
      return of(operator.apply(Double.longBitsToDouble(left), Double.longBitsToDouble(right)));
    }
    return switch (operator) {
      case AND -> isFalse(left) || isFalse(right) ? FALSE : UNKNOWN;
      case OR -> isTrue(left) || isTrue(right) ? TRUE : UNKNOWN;
      case EQUAL -> equality(left, right, TRUE, FALSE);
      case UNEQUAL -> equality(left, right, FALSE, TRUE);
      case IN -> mayContain(right, members, left) ? UNKNOWN : FALSE;
      default -> UNKNOWN;
    };
  }

  private static long equality(long left, long right, long ifEqual, long ifUnequal) {
    if ((left == NULL || right == NULL) && left != UNKNOWN && right != UNKNOWN) {
      return left == right ? ifEqual : ifUnequal;
    }
    return tag(left) == STRING && tag(right) == STRING && left != right ? ifUnequal : UNKNOWN;
  }

  private static boolean mayContain(long array, long @Nullable [] members, long sought) {
    if (array == UNKNOWN || tag(array) != arrayTag(sought)) {
      return true;
    }
    return members == null
        ? (bloomBits(sought) & ~array) == 0
        : Arrays.binarySearch(members, normalized(sought)) >= 0;
  }
}
