package io.pontoon.common.search.reducer;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reads the arguments of REDUCE. */
@NullMarked
public final class Reducers {
  private static final int SAMPLE_MAX = 1000;

  private final String name;
  private final Words arguments;
  private final ToIntFunction<String> columns;

  private Reducers(String name, List<String> arguments, ToIntFunction<String> columns) {
    this.name = name;
    this.arguments = new Words(arguments);
    this.columns = columns;
  }

  /**
   * Returns a factory of the reducer's accumulators. {@code columns} gives a property's column, or
   * throws.
   */
  public static Supplier<Accumulator> parse(
      String name, List<String> arguments, ToIntFunction<String> columns) {
    Reducers parser = new Reducers(name, arguments, columns);
    Supplier<Accumulator> reducer = parser.reducer();
    if (parser.arguments.hasNext()) {
      throw new SearchException(
          "Unknown argument `"
              + SearchException.excerpt(parser.arguments.peek())
              + "` at position "
              + parser.arguments.position()
              + " for "
              + name);
    }
    return reducer;
  }

  /** The name of a reducer's result without AS. */
  public static String defaultAlias(String name, List<String> arguments) {
    String joined = arguments.stream().map(Reducers::bare).collect(Collectors.joining(","));
    return ByteStrings.lowerCase("__generated_alias" + name + joined);
  }

  private Supplier<Accumulator> reducer() {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "COUNT" -> {
        if (arguments.hasNext()) {
          throw new SearchException("Count accepts 0 values only");
        }
        yield Count::new;
      }
      case "SUM" -> ofColumn(column -> new Moments(column, Moments.Kind.SUM));
      case "AVG" -> ofColumn(column -> new Moments(column, Moments.Kind.AVERAGE));
      case "STDDEV" -> ofColumn(column -> new Moments(column, Moments.Kind.DEVIATION));
      case "MIN" -> ofColumn(column -> new Extreme(column, false));
      case "MAX" -> ofColumn(column -> new Extreme(column, true));
      case "COUNT_DISTINCT" -> ofColumn(column -> new DistinctValues(column, false));
      case "TOLIST" -> ofColumn(column -> new DistinctValues(column, true));
      case "COUNT_DISTINCTISH" -> ofColumn(DistinctEstimate::new);
      case "QUANTILE" -> quantile();
      case "FIRST_VALUE" -> firstValue();
      case "RANDOM_SAMPLE" -> sample();
      default -> throw new SearchException("No such reducer: " + SearchException.excerpt(name));
    };
  }

  private Supplier<Accumulator> ofColumn(IntFunction<Accumulator> state) {
    int column = column();
    return () -> state.apply(column);
  }

  private Supplier<Accumulator> quantile() {
    int column = column();
    double fraction = arguments.nextDouble(name);
    if (fraction < 0 || fraction > 1) {
      throw new SearchException("Percentage must be between 0.0 and 1.0");
    }
    if (arguments.hasNext()) {
      // The resolution tunes Redis's estimate. Quantiles are exact here, so it is only validated.
      arguments.nextInt("<resolution>", 1, SAMPLE_MAX);
    }
    return () -> new Quantile(column, fraction);
  }

  private Supplier<Accumulator> firstValue() {
    int column = column();
    int by = arguments.accept("BY") ? column() : FirstValue.UNORDERED;
    boolean descending =
        by != FirstValue.UNORDERED && !arguments.accept("ASC") && arguments.accept("DESC");
    return () -> new FirstValue(column, by, descending);
  }

  private Supplier<Accumulator> sample() {
    int column = column();
    int size = arguments.nextInt("<sample size>", 0, Integer.MAX_VALUE);
    if (size > SAMPLE_MAX) {
      throw new SearchException("Sample size too large");
    }
    return () -> new Sample(column, size);
  }

  private int column() {
    if (!arguments.hasNext()) {
      throw new SearchException("Missing arguments for " + name);
    }
    return columns.applyAsInt(bare(arguments.next()));
  }

  private static String bare(String property) {
    return property.startsWith("@") ? property.substring(1) : property;
  }
}
