package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The VSIM clause of FT.HYBRID, which it translates to a KNN or VECTOR_RANGE query. */
@NullMarked
final class HybridVector {
  private static final String OF_PARAMETERS = " (Error parsing vector similarity parameters)";

  private final String field;
  private final String parameter;
  private final Map<String, String> attributes = new LinkedHashMap<>();
  private final boolean isRange;

  /** The number of neighbors, or the radius. */
  private double limit = 10;

  private String filter = "*";
  private @Nullable String alias;

  /** Reads the words after VSIM. */
  HybridVector(Words words) {
    field = prefixed(words, "@", "Missing @ prefix for vector field name");
    parameter =
        prefixed(words, "$", "Invalid vector argument, expected a parameter name starting with $");
    isRange = words.accept("RANGE");
    if (isRange) {
      readMethod(words, "RANGE", List.of("RADIUS", "EPSILON"));
    } else if (words.accept("KNN")) {
      readMethod(words, "KNN", List.of("K", "EF_RUNTIME", "SHARD_K_RATIO"));
    }
    if (words.accept("FILTER")) {
      readFilter(words);
    }
    while (words.accept("YIELD_SCORE_AS")) {
      if (alias != null) {
        throw new SearchException("Duplicate YIELD_SCORE_AS argument");
      }
      alias = value(words, "YIELD_SCORE_AS");
    }
  }

  String filter() {
    return filter;
  }

  @Nullable String alias() {
    return alias;
  }

  /** The query, which yields the distance under the given name. */
  String query(int window, String distance) {
    StringBuilder options = new StringBuilder("=>{$YIELD_DISTANCE_AS: " + distance);
    attributes.forEach(
        (name, value) -> options.append("; $").append(name).append(": ").append(value));
    options.append('}');
    if (isRange) {
      String range = field + ":[VECTOR_RANGE " + plain(limit) + " " + parameter + "]" + options;
      return hasFilter() ? "(" + filter + ") " + range : range;
    }
    String k = plain(Math.min(limit, window));
    return "(" + filter + ")=>[KNN " + k + " " + field + " " + parameter + "]" + options;
  }

  private boolean hasFilter() {
    return !filter.strip().equals("*");
  }

  /**
   * Reads the method's parameters. The first of {@code names} is required, and the others are
   * optional.
   */
  private void readMethod(Words words, String method, List<String> names) {
    if (!isCount(words.peek(0))) {
      throw new SearchException(
          words.hasNext()
              ? "Invalid argument count: expected an unsigned integer"
              : "Missing argument count");
    }
    int count = Integer.parseInt(words.next());
    if (count == 0 || count % 2 != 0) {
      throw new SearchException(
          "Invalid argument count: "
              + count
              + " (must be a positive even number for key/value pairs)");
    }
    for (int i = 0; i < count; i += 2) {
      if (!words.hasNext()) {
        throw new SearchException("Expected arguments " + count + ", but " + i + " were provided");
      }
      String word = words.next();
      String name = word.toUpperCase(Locale.ROOT);
      if (!names.contains(name)) {
        throw HybridParser.unknown(word, method);
      }
      if (attributes.put(name, number(name, value(words, name))) != null) {
        throw new SearchException("Duplicate " + name + " argument");
      }
    }
    String required = attributes.remove(names.getFirst());
    if (required == null) {
      throw new SearchException("Missing required argument " + names.getFirst());
    }
    limit = Double.parseDouble(required);
  }

  private void readFilter(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("Missing argument count for FILTER");
    }
    if (!isCount(words.peek())) {
      filter = words.next();
      return;
    }
    Words list = HybridParser.counted(words, "FILTER");
    filter = list.next("FILTER");
    Set<String> seen = new TreeSet<>();
    boolean isExact = false;
    while (list.hasNext()) {
      String name = HybridParser.once(seen, list.next());
      switch (name) {
        case "BATCH_SIZE" -> attributes.put(name, number(name, value(list, name)));
        case "POLICY" -> {
          isExact = list.accept("ADHOC");
          if (!isExact && !list.accept("BATCHES")) {
            throw new SearchException("POLICY: Invalid value for argument; use ADHOC or BATCHES");
          }
          attributes.put("HYBRID_POLICY", isExact ? "ADHOC_BF" : "BATCHES");
        }
        default -> throw HybridParser.unknown(name);
      }
    }
    if (!seen.isEmpty() && (isRange || !hasFilter())) {
      throw new SearchException(
          "SEARCH_HYBRID_ATTR_NON_HYBRID hybrid query attributes were sent for a non-hybrid query"
              + OF_PARAMETERS);
    }
    if (isExact && seen.contains("BATCH_SIZE")) {
      throw new SearchException(
          "SEARCH_ADHOC_BATCH_SIZE_IRRELEVANT 'batch size' is irrelevant for the selected policy"
              + OF_PARAMETERS);
    }
  }

  private static String number(String name, String word) {
    double number = ByteStrings.number(word);
    boolean isValid =
        switch (name) {
          case "RADIUS" -> number >= 0;
          case "EPSILON" -> number > 0;
          case "SHARD_K_RATIO" -> number > 0 && number <= 1;
          default -> number >= 1 && number % 1 == 0;
        };
    if (!isValid) {
      throw new SearchException(
          name.equals("SHARD_K_RATIO")
              ? "Invalid shard k ratio value: Shard k ratio must be greater than 0 and at most 1"
              : "Invalid " + name + " value");
    }
    return plain(number);
  }

  private static String plain(double number) {
    return BigDecimal.valueOf(Math.min(number, Double.MAX_VALUE))
        .stripTrailingZeros()
        .toPlainString();
  }

  private static boolean isCount(String word) {
    return word.matches("[0-9]{1,9}");
  }

  private static String value(Words words, String name) {
    if (!words.hasNext()) {
      throw new SearchException("Missing argument value for " + name);
    }
    return words.next();
  }

  /**
   * Reads a name that must have this prefix, and escapes it, because it becomes a part of a query.
   */
  private static String prefixed(Words words, String prefix, String error) {
    if (!words.peek(0).startsWith(prefix)) {
      throw new SearchException(error);
    }
    return prefix + words.next().substring(1).replaceAll("[\\p{Punct}\\s&&[^_]]", "\\\\$0");
  }
}
