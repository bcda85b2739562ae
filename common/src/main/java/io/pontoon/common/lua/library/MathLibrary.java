package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Values;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/**
 * {@code math} (Lua 5.1 manual, 5.6), by {@link StrictMath}, so that all processors agree to the
 * last bit.
 */
final class MathLibrary {
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;
  private static final int STEPS_PER_FUNCTION = 16;

  static final LuaTable TABLE =
      new Library("math")
          .value("pi", Math.PI)
          .value("huge", Double.POSITIVE_INFINITY)
          .function("abs", args -> Math.abs(args.number(1)))
          .function("ceil", args -> Math.ceil(args.number(1)))
          .function("floor", args -> Math.floor(args.number(1)))
          .function("sqrt", args -> Math.sqrt(args.number(1)))
          .function("acos", unary(StrictMath::acos))
          .function("asin", unary(StrictMath::asin))
          .function("atan", unary(StrictMath::atan))
          .function("cos", unary(StrictMath::cos))
          .function("cosh", unary(StrictMath::cosh))
          .function("exp", unary(StrictMath::exp))
          .function("log", unary(StrictMath::log))
          .function("log10", unary(StrictMath::log10))
          .function("sin", unary(StrictMath::sin))
          .function("sinh", unary(StrictMath::sinh))
          .function("tan", unary(StrictMath::tan))
          .function("tanh", unary(StrictMath::tanh))
          .function("atan2", binary(StrictMath::atan2))
          .function("pow", binary(Values::power))
          .function("fmod", binary((x, y) -> x % y))
          .alias("mod", "fmod")
          .function("deg", args -> args.number(1) / RADIANS_PER_DEGREE)
          .function("rad", args -> args.number(1) * RADIANS_PER_DEGREE)
          .function("frexp", args -> mantissaAndExponent(args.number(1)))
          .function("ldexp", binary((x, exponent) -> Math.scalb(x, (int) Values.toLong(exponent))))
          .function("modf", args -> wholeAndFraction(args.number(1)))
          .function("max", args -> extreme(args, true))
          .function("min", args -> extreme(args, false))
          .function("random", MathLibrary::random)
          .function("randomseed", MathLibrary::seed)
          .build();

  private MathLibrary() {}

  private static Builtin.Body unary(DoubleUnaryOperator function) {
    return args -> {
      args.meter().charge(STEPS_PER_FUNCTION);
      return function.applyAsDouble(args.number(1));
    };
  }

  /** Of two wrong arguments Redis blames the second. */
  private static Builtin.Body binary(DoubleBinaryOperator function) {
    return args -> {
      args.meter().charge(STEPS_PER_FUNCTION);
      double second = args.number(2);
      return function.applyAsDouble(args.number(1), second);
    };
  }

  private static Object mantissaAndExponent(double number) {
    if (number == 0 || !Double.isFinite(number)) {
      return Values.of(number, 0.0);
    }
    int shift = Math.abs(number) < Double.MIN_NORMAL ? Double.PRECISION : 0;
    int exponent = Math.getExponent(Math.scalb(number, shift)) - shift + 1;
    return Values.of(Math.scalb(number, -exponent), (double) exponent);
  }

  private static Object wholeAndFraction(double number) {
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    return Values.of(whole, Math.copySign(Double.isInfinite(number) ? 0 : number - whole, number));
  }

  private static Object extreme(Arguments args, boolean largest) {
    double best = args.number(1);
    for (int i = 2; i <= args.count(); i++) {
      double other = args.number(i);
      if (largest ? other > best : other < best) {
        best = other;
      }
    }
    return best;
  }

  private static Object random(Arguments args) {
    double fraction = Rand48.of(args.machine()).next();
    if (args.count() == 0) {
      return fraction;
    }
    if (args.count() > 2) {
      throw LuaError.ofLibrary("wrong number of arguments");
    }
    int low = args.count() == 1 ? 1 : args.integer(1);
    int high = args.integer(args.count());
    args.check(low <= high, args.count(), "interval is empty");
    return Math.floor(fraction * (high - low + 1)) + low;
  }

  private static Object seed(Arguments args) {
    Rand48.of(args.machine()).seed(args.integer(1));
    return Values.NONE;
  }
}
