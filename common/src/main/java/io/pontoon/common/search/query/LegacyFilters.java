package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The options FILTER and GEOFILTER of FT.SEARCH, which are more lenient in dialect 1 of Redis 8.
 */
@NullMarked
final class LegacyFilters {
  private final IndexDefinition definition;
  private final QueryOptions options;

  /**
   * The error to report if the query's dialect is 2 or higher. The error is not thrown immediately,
   * because the option DIALECT may follow the filter.
   */
  private @Nullable String objection;

  LegacyFilters(IndexDefinition definition, QueryOptions options) {
    this.definition = definition;
    this.options = options;
  }

  /** Reads one filter, if the next word begins one. */
  boolean accept(Words words) {
    if (words.accept("FILTER")) {
      options.filter(range(words));
    } else if (words.accept("GEOFILTER")) {
      options.filter(circle(words));
    } else {
      return false;
    }
    return true;
  }

  /** Validates the filters. Call it after the last option. */
  void check() {
    if (objection != null && options.dialect() > 1) {
      throw new SearchException(objection);
    }
  }

  private Operator range(Words words) {
    if (repliesAsRedis8() && words.remaining() < 3) {
      throw new SearchException("FILTER requires 3 arguments");
    }
    Field field = field(words.next("FILTER"), FieldType.NUMERIC);
    boolean minOpen = words.peek(0).startsWith("(");
    double min = bound(words, "lower");
    boolean maxOpen = words.peek(0).startsWith("(");
    double max = bound(words, "upper");
    return field == null
        ? Operator.Logic.NOTHING
        : new Operator.Range(field, min, minOpen, max, maxOpen);
  }

  private Operator circle(Words words) {
    if (repliesAsRedis8() && words.remaining() < 5) {
      throw new SearchException("GEOFILTER requires 5 arguments");
    }
    Field field = field(words.next("GEOFILTER"), FieldType.GEO);
    double longitude = acceptEmpty(words) ? 0 : words.nextDouble("<lon>");
    double latitude = acceptEmpty(words) ? 0 : words.nextDouble("<lat>");
    double radius = acceptEmpty(words) ? 0 : words.nextDouble("<radius>");
    String unit = words.next("GEOFILTER");
    if (repliesAsRedis8() && !unit.matches("(?i)m|km|mi|ft")) {
      throw new SearchException(
          "Unknown distance unit " + SearchException.excerpt(unit) + ": use m, km, mi or ft");
    }
    return field == null
        ? Operator.Logic.NOTHING
        : FieldParser.circle(field, longitude, latitude, radius, unit);
  }

  private @Nullable Field field(String name, FieldType type) {
    Field field = definition.field(name);
    if (field != null && field.type() == type) {
      return field;
    }
    SearchException.refuse(
        !repliesAsRedis8(),
        "Unknown Field '" + SearchException.excerpt(name) + "': expected a " + type + " field");
    objection =
        field == null
            ? "Unknown Field '" + SearchException.excerpt(name) + "'"
            : "Field is not a " + type.name().toLowerCase(Locale.ROOT) + " field, field: " + name;
    return null;
  }

  private double bound(Words words, String which) {
    String word = acceptEmpty(words) ? "0" : words.next("FILTER");
    double value = ByteStrings.number(word.startsWith("(") ? word.substring(1) : word);
    if (Double.isNaN(value)) {
      throw new SearchException("Bad " + which + " range: " + SearchException.excerpt(word));
    }
    return value;
  }

  private boolean repliesAsRedis8() {
    return options.settings().repliesAsRedis8();
  }

  private boolean acceptEmpty(Words words) {
    boolean isEmpty = repliesAsRedis8() && words.accept("");
    objection = isEmpty ? "Numeric/Geo filter value/s cannot be empty" : objection;
    return isEmpty;
  }
}
