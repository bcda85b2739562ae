package io.pontoon.common.command;

import io.pontoon.common.resp.Strtod;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An element that SORT puts in order, in a group or in a router.
 *
 * @param text what it is compared by; null when BY leads to nothing
 * @param weight the number in that text; 0 with ALPHA
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // Only the comparators below compare elements.
public record SortElement(byte[] value, byte @Nullable [] text, double weight) {
  public static final String NOT_A_NUMBER = "ERR One or more scores can't be converted into double";

  public static SortElement of(byte[] value, byte @Nullable [] text, boolean isAlpha) {
    double weight = isAlpha || text == null ? 0 : Strtod.parseString(text, 0, text.length, false);
    return new SortElement(value, text, weight);
  }

  /**
   * With STORE subnormal numbers pass, unlike in Redis: logs that hold such a command must replay
   * to the same list.
   */
  public boolean hasWeight(boolean isStored) {
    return !Double.isNaN(weight) && (isStored || !Strtod.isSubnormal(weight));
  }

  public static Comparator<SortElement> order(boolean isAlpha, boolean isDescending) {
    Comparator<SortElement> order =
        isAlpha ? SortElement::compareTexts : SortElement::compareWeights;
    return isDescending ? order.reversed() : order;
  }

  private static int compareTexts(SortElement one, SortElement other) {
    if (one.text == null || other.text == null) {
      return Boolean.compare(one.text != null, other.text != null);
    }
    return Arrays.compareUnsigned(one.text, other.text);
  }

  /** 0 and -0 are the same. */
  private static int compareWeights(SortElement one, SortElement other) {
    return one.weight < other.weight
        ? -1
        : one.weight > other.weight ? 1 : Arrays.compareUnsigned(one.value, other.value);
  }
}
