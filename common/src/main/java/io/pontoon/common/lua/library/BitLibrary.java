package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.LuaTable;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/** {@code bit}, as LuaBitOp 1.0.2: operations on signed integers of 32 bits. */
final class BitLibrary {
  /** Adding this leaves a number, rounded to an integer, in the low bits of the mantissa. */
  private static final double ROUNDING_BIAS = 0x1.8p52;

  private static final int HEX_DIGITS = 8;

  static final LuaTable TABLE =
      new Library("bit")
          .function("tobit", args -> (double) bits(args, 1))
          .function("bnot", args -> (double) ~bits(args, 1))
          .function("bswap", args -> (double) Integer.reverseBytes(bits(args, 1)))
          .function("band", fold((x, y) -> x & y))
          .function("bor", fold((x, y) -> x | y))
          .function("bxor", fold((x, y) -> x ^ y))
          .function("lshift", shift((x, n) -> x << n))
          .function("rshift", shift((x, n) -> x >>> n))
          .function("arshift", shift((x, n) -> x >> n))
          .function("rol", shift(Integer::rotateLeft))
          .function("ror", shift(Integer::rotateRight))
          .function("tohex", BitLibrary::toHex)
          .build();

  private BitLibrary() {}

  private static int bits(Arguments args, int number) {
    return (int) Double.doubleToLongBits(args.number(number) + ROUNDING_BIAS);
  }

  private static Builtin.Body fold(IntBinaryOperator operator) {
    return args -> {
      int result = bits(args, 1);
      for (int i = args.count(); i > 1; i--) {
        result = operator.applyAsInt(result, bits(args, i));
      }
      return (double) result;
    };
  }

  private static Builtin.Body shift(IntBinaryOperator operator) {
    return args -> (double) operator.applyAsInt(bits(args, 1), bits(args, 2));
  }

  /** A negative number of digits asks for upper case. */
  private static Object toHex(Arguments args) {
    int value = bits(args, 1);
    long digits = args.count() < 2 ? HEX_DIGITS : bits(args, 2);
    args.meter().allocateString(HEX_DIGITS);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return format.toHexDigits(value, (int) Math.min(Math.abs(digits), HEX_DIGITS));
  }
}
