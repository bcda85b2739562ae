package io.pontoon.common.search.row;

import io.pontoon.common.search.ByteStrings;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Conversions and the order of values. */
@NullMarked
public final class Values {
  public static final Value NULL = new Value.Null();

  /** A total order: null, numbers, strings, arrays. Only equal values compare as equal. */
  public static final Comparator<Value> ORDER = Values::compare;

  private Values() {}

  /** The value of a Double or a byte string. */
  public static @Nullable Value from(@Nullable Object loaded) {
    if (loaded == null) {
      return null;
    }
    return loaded instanceof Double number ? Value.of(number) : Value.of(loaded.toString());
  }

  /** A number, or the number that a string spells; empty for other values. */
  public static OptionalDouble number(@Nullable Value value) {
    Value plain = value == null ? NULL : value.plain();
    if (plain instanceof Value.Numeric(double number)) {
      return OptionalDouble.of(number);
    }
    double parsed =
        plain instanceof Value.Text(String text) ? ByteStrings.number(text) : Double.NaN;
    return Double.isNaN(parsed) ? OptionalDouble.empty() : OptionalDouble.of(parsed);
  }

  /** A string, or a number as replies print it; empty for other values. */
  public static String text(Value value) {
    return switch (value.plain()) {
      case Value.Text(String text) -> text;
      case Value.Numeric(double number) ->
          number == Math.rint(number) && Math.abs(number) < 0x1p63
              ? Long.toString((long) number)
              : ByteStrings.shortNumber(number);
      default -> "";
    };
  }

  public static boolean isTrue(Value value) {
    return switch (value.plain()) {
      case Value.Numeric(double number) -> number != 0;
      case Value.Text(String text) -> !text.isEmpty();
      case Value.Array(List<Value> items) -> !items.isEmpty();
      default -> false;
    };
  }

  public static boolean isNull(@Nullable Value value) {
    return value == null || value.plain() instanceof Value.Null;
  }

  /**
   * The items of an array. Any other value gives a list of just that value, and a missing one an
   * empty list.
   */
  public static List<Value> items(@Nullable Value value) {
    if (value == null) {
      return List.of();
    }
    return value instanceof Value.Array(List<Value> items) ? items : List.of(value);
  }

  /** An estimate of the heap that a value occupies. */
  public static long bytes(@Nullable Value value) {
    return switch (value) {
      case null -> 0;
      case Value.Text(String text) -> 72 + text.length();
      case Value.Matches(Value first, String json) -> 80 + bytes(first) + json.length();
      case Value.Array(List<Value> items) -> {
        long sum = 64;
        for (Value item : items) {
          sum += 8 + bytes(item);
        }
        yield sum;
      }
      default -> 24;
    };
  }

  private static int compare(Value left, Value right) {
    Value a = left.plain();
    Value b = right.plain();
    int order = Integer.compare(kind(a), kind(b));
    if (a instanceof Value.Numeric(double x) && b instanceof Value.Numeric(double y)) {
      order = x == y ? 0 : Double.compare(x, y);
    } else if (a instanceof Value.Text(String x) && b instanceof Value.Text(String y)) {
      order = x.compareTo(y);
    } else if (a instanceof Value.Array(List<Value> x) && b instanceof Value.Array(List<Value> y)) {
      for (int i = 0; order == 0 && i < Math.min(x.size(), y.size()); i++) {
        order = compare(x.get(i), y.get(i));
      }
      order = order == 0 ? Integer.compare(x.size(), y.size()) : order;
    }
    return order == 0 ? json(left).compareTo(json(right)) : order;
  }

  private static String json(Value value) {
    return value instanceof Value.Matches matches ? matches.json() : "";
  }

  private static int kind(Value plain) {
    return switch (plain) {
      case Value.Numeric _ -> 1;
      case Value.Text _ -> 2;
      case Value.Array _ -> 3;
      default -> 0;
    };
  }
}
