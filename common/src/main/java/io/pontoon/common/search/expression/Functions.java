package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** The table of functions. */
@NullMarked
final class Functions {
  private record Definition(int argumentsMin, int argumentsMax, Function<Call, Value> body) {}

  /** The fixed cost of a function call, expressed as a number of bytes for {@link Row#handle}. */
  private static final int CALL_BYTES = 128;

  private static final int MATCHED_TERMS_MAX = 100;

  private static final Map<String, Definition> TABLE =
      Map.ofEntries(
          numeric("abs", Math::abs),
          numeric("ceil", Math::ceil),
          numeric("floor", Math::floor),
          numeric("sqrt", Math::sqrt),
          numeric("exp", StrictMath::exp),
          numeric("log", StrictMath::log),
          numeric("log2", Functions::log2),
          define("upper", 1, 1, call -> StringFunctions.changeCase(call, 'a', 'A')),
          define("lower", 1, 1, call -> StringFunctions.changeCase(call, 'A', 'a')),
          define("strlen", 1, 1, call -> Value.of(call.text(0).length())),
          define("startswith", 2, 2, call -> Value.of(call.text(0).startsWith(call.text(1)))),
          define("contains", 2, 2, StringFunctions::contains),
          define("substr", 3, 3, StringFunctions::substring),
          define("format", 1, 1024, StringFunctions::format),
          define("split", 1, 3, StringFunctions::split),
          define("to_str", 1, 1, call -> Value.of(Values.text(call.get(0)))),
          define("to_number", 1, 1, StringFunctions::toNumber),
          define("timefmt", 1, 2, TimeFormatter::format),
          define("parsetime", 2, 2, TimeParser::parse),
          time("minute", time -> seconds(time.truncatedTo(ChronoUnit.MINUTES))),
          time("hour", time -> seconds(time.truncatedTo(ChronoUnit.HOURS))),
          time("day", time -> seconds(time.truncatedTo(ChronoUnit.DAYS))),
          time("month", time -> seconds(time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1))),
          time("dayofweek", time -> time.getDayOfWeek().getValue() % 7),
          time("dayofmonth", LocalDateTime::getDayOfMonth),
          time("dayofyear", time -> time.getDayOfYear() - 1),
          time("monthofyear", time -> time.getMonthValue() - 1),
          time("year", LocalDateTime::getYear),
          define("geodistance", 2, 4, GeoDistance::between));

  private Functions() {}

  /** Compiles a call. Only {@code matched_terms} asks for the column of the matched terms. */
  static Expression call(String name, List<Expression> arguments, IntSupplier matchedTerms) {
    String function = name.toLowerCase(Locale.ROOT);
    return switch (function) {
      case "exists" -> exists(counted(name, arguments, 1, 1).getFirst());
      case "ismissing" -> {
        // Redis OM Spring sends this function of the query syntax in FILTER.
        Expression exists = exists(counted(name, arguments, 1, 1).getFirst());
        yield row -> Value.of(!Values.isTrue(exists.evaluate(row)));
      }
      case "case" -> choice(counted(name, arguments, 3, 3));
      case "matched_terms" -> matchedTerms(counted(name, arguments, 0, 1), matchedTerms.getAsInt());
      default -> {
        Definition definition = TABLE.get(function);
        if (definition == null) {
          throw new SearchException(
              "Unknown function name '" + SearchException.excerpt(name) + "'");
        }
        counted(name, arguments, definition.argumentsMin(), definition.argumentsMax());
        yield row -> definition.body().apply(evaluated(function, arguments, row));
      }
    };
  }

  private static Call evaluated(String function, List<Expression> arguments, Row row) {
    List<Value> values = new ArrayList<>(arguments.size());
    for (Expression argument : arguments) {
      Value value = argument.evaluate(row).plain();
      row.handle(CALL_BYTES + Values.bytes(value));
      values.add(value);
    }
    return new Call(function, values, row);
  }

  private static Expression exists(Expression argument) {
    if (argument instanceof Expression.Property property) {
      return row -> Value.of(!Values.isNull(row.get(property.column())));
    }
    return row -> Value.of(!Values.isNull(argument.evaluate(row)));
  }

  private static Expression choice(List<Expression> arguments) {
    return row ->
        arguments.get(Values.isTrue(arguments.get(0).evaluate(row)) ? 1 : 2).evaluate(row);
  }

  private static Expression matchedTerms(List<Expression> arguments, int column) {
    return row -> {
      Call call = evaluated("matched_terms", arguments, row);
      int asked = call.count() == 0 ? 0 : (int) call.number(0);
      int max = asked >= 1 && asked <= MATCHED_TERMS_MAX ? asked : MATCHED_TERMS_MAX;
      List<Value> terms = Values.items(row.get(column));
      return terms.isEmpty()
          ? Values.NULL
          : new Value.Array(terms.subList(0, Math.min(max, terms.size())));
    };
  }

  private static List<Expression> counted(String name, List<Expression> given, int min, int max) {
    if (given.size() < min || given.size() > max) {
      String expected = min == max ? String.valueOf(min) : "between " + min + " and " + max;
      throw new SearchException(
          "Function '" + name + "' expects " + expected + " arguments, but got " + given.size());
    }
    return given;
  }

  private static Map.Entry<String, Definition> define(
      String name, int min, int max, Function<Call, Value> body) {
    return Map.entry(name, new Definition(min, max, body));
  }

  private static Map.Entry<String, Definition> numeric(String name, DoubleUnaryOperator body) {
    return define(name, 1, 1, call -> Value.of(body.applyAsDouble(call.number(0))));
  }

  private static Map.Entry<String, Definition> time(
      String name, ToLongFunction<LocalDateTime> body) {
    return define(
        name,
        1,
        1,
        call -> {
          double seconds = call.number(0);
          LocalDateTime time = seconds < 0 ? null : TimeFormatter.utc(seconds);
          return time == null ? Values.NULL : Value.of((double) body.applyAsLong(time));
        });
  }

  private static long seconds(LocalDateTime time) {
    return time.toEpochSecond(ZoneOffset.UTC);
  }

  /**
   * The base-2 logarithm. The exponent is split off first, so that powers of two give exact
   * integers.
   */
  private static double log2(double x) {
    int exponent = x >= 2 || x <= 0.5 ? Math.getExponent(x) : 0;
    return exponent + StrictMath.log(Math.scalb(x, -exponent)) / StrictMath.log(2);
  }
}
