package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.syntax.Numerals;

/** Types, truth, equality and conversions of Lua values, without metamethods. */
public final class Values {
  /** No results. */
  public static final Object[] NONE = {};

  private Values() {}

  /** Several results. */
  public static Object[] of(Object... values) {
    return values;
  }

  /** The first of the results of a call; nil when there is none. */
  public static Object first(Object results) {
    if (results instanceof Object[] values) {
      return values.length == 0 ? null : values[0];
    }
    return results;
  }

  /** The results of a call as an array. */
  public static Object[] all(Object results) {
    return results instanceof Object[] values ? values : new Object[] {results};
  }

  public static Object[] prepend(Meter meter, Object first, Object[] rest) {
    meter.allocateSlots(rest.length + 1);
    Object[] values = new Object[rest.length + 1];
    values[0] = first;
    System.arraycopy(rest, 0, values, 1, rest.length);
    return values;
  }

  public static String type(Object value) {
    return switch (value) {
      case null -> "nil";
      case String _ -> "string";
      case Double _ -> "number";
      case Boolean _ -> "boolean";
      default -> ((LuaObject) value).type();
    };
  }

  public static boolean isTrue(Object value) {
    return value instanceof Boolean truth ? truth : value != null;
  }

  /** Whether it is a string, or a number, which converts to one. */
  public static boolean isText(Object value) {
    return value instanceof String || value instanceof Double;
  }

  /** Lua's {@code rawequal}. */
  public static boolean same(Meter meter, Object left, Object right) {
    if (left instanceof String a && right instanceof String b && a.length() == b.length()) {
      meter.chargeCopy(a.length());
    }
    return same(left, right);
  }

  static boolean same(Object left, Object right) {
    if (left instanceof String text) {
      return text.equals(right);
    }
    if (left instanceof Double a) {
      return right instanceof Double b && a.doubleValue() == b.doubleValue();
    }
    return left instanceof Boolean truth ? truth.equals(right) : left == right;
  }

  /** Orders strings by their bytes. */
  public static int compare(Meter meter, String left, String right) {
    meter.chargeCopy(Math.min(left.length(), right.length()));
    return left.compareTo(right);
  }

  /** A number, or the one that a string spells; otherwise null. */
  public static Double toNumber(Meter meter, Object value) {
    if (value instanceof String text) {
      meter.charge(text.length());
      return Numerals.parse(text);
    }
    return value instanceof Double number ? number : null;
  }

  /** A string, or a number as text; otherwise null. */
  public static String toText(Meter meter, Object value) {
    if (value instanceof Double number) {
      String text = NumberText.general(meter, number, NumberText.LUA_DIGITS);
      meter.allocateString(text.length());
      return text;
    }
    return value instanceof String text ? text : null;
  }

  /** Lua's {@code tostring} of a value without a metamethod. */
  public static String describe(Meter meter, Object value) {
    if (isText(value)) {
      return toText(meter, value);
    }
    String text = value == null ? "nil" : value.toString();
    meter.allocateString(text.length());
    return text;
  }

  /** C's cast on x86-64, which scripts can observe: what does not fit becomes the smallest long. */
  public static long toLong(double number) {
    return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  /** C's cast to an unsigned long on x86-64. */
  public static long toUnsignedLong(double number) {
    return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
  }

  /** C's {@code pow}, which differs from Java's for a base of 1 or -1. */
  public static double power(double base, double exponent) {
    return base == 1 || base == -1 && Double.isInfinite(exponent)
        ? 1
        : StrictMath.pow(base, exponent);
  }

  /** The number nearest to an unsigned long. */
  public static double ofUnsigned(long value) {
    return value >= 0 ? value : (value >>> 1 | value & 1) * 2.0;
  }

  /** The bits of a number; every NaN has those of {@code 0/0} on x86-64. */
  public static long doubleBits(double number) {
    return Double.doubleToLongBits(number) | (Double.isNaN(number) ? Long.MIN_VALUE : 0);
  }

  /** As {@link #doubleBits}, in single precision. */
  public static int floatBits(double number) {
    return Float.floatToIntBits((float) number) | (Double.isNaN(number) ? Integer.MIN_VALUE : 0);
  }
}
