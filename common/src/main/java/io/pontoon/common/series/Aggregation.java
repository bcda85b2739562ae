package io.pontoon.common.series;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The functions that reduce several samples to one value. Their ordinals are stored. */
@NullMarked
public enum Aggregation {
  MIN,
  MAX,
  SUM,
  AVG,
  COUNT,
  FIRST,
  LAST,
  RANGE,
  STD_P,
  STD_S,
  VAR_P,
  VAR_S,
  TWA,
  COUNTNAN,
  COUNTALL;

  private static final List<Aggregation> ALL = List.of(values());

  /** The name in commands, in upper case. */
  public String title() {
    return name().replace('_', '.');
  }

  public String word() {
    return title().toLowerCase(Locale.ROOT);
  }

  /** The number in Redis's dumps. */
  int code() {
    return ALL.indexOf(this) + 1;
  }

  static Aggregation ofCode(long code) {
    SeriesDump.require(code >= 1 && code <= ALL.size());
    return ALL.get((int) code - 1);
  }

  static Optional<Aggregation> named(String name) {
    return ALL.stream().filter(each -> each.title().equalsIgnoreCase(name)).findFirst();
  }

  /** Whether the aggregation includes a sample with this value. */
  boolean takes(double value) {
    return this == COUNTALL || Double.isNaN(value) == (this == COUNTNAN);
  }

  public boolean isCount() {
    return this == COUNT || this == COUNTNAN || this == COUNTALL;
  }
}
