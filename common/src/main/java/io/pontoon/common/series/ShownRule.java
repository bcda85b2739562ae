package io.pontoon.common.series;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A compaction rule as a server's replies show it.
 *
 * @param latest the result of its open bucket, or null if it has none. NaN matches any value,
 *     because Redis has no defined result for a bucket without numbers.
 */
@NullMarked
public record ShownRule(
    String destination, Aggregation type, Buckets buckets, @Nullable Sample latest) {
  /**
   * The tolerance for comparing results, because sums and averages may round differently on other
   * processors.
   */
  private static final double TOLERANCE = 1e-12;

  /** Empty for an aggregation or a duration that Pontoon does not have. */
  public static Optional<ShownRule> of(
      String destination, String aggregation, Buckets buckets, @Nullable Sample latest) {
    return Aggregation.named(aggregation)
        .filter(_ -> buckets.duration() > 0)
        .map(type -> new ShownRule(destination, type, buckets, latest));
  }

  public boolean isAlike(ShownRule other) {
    return destination.equals(other.destination)
        && type == other.type
        && buckets.equals(other.buckets)
        && shows(other.latest);
  }

  /** Whether {@code result} matches the open bucket's result that the server has shown. */
  public boolean shows(@Nullable Sample result) {
    if (latest == null || result == null) {
      return latest == null && result == null;
    }
    double tolerance = isStateShown() ? 0 : TOLERANCE * Math.abs(latest.value());
    return latest.time() == result.time()
        && !(Math.abs(latest.value() - result.value()) > tolerance);
  }

  /** Whether the open bucket's state can be restored from its shown result alone. */
  boolean isStateShown() {
    return switch (type) {
      case MIN, MAX, SUM, COUNT, COUNTNAN, COUNTALL, FIRST, LAST -> true;
      case AVG, RANGE, STD_P, STD_S, VAR_P, VAR_S, TWA -> false;
    };
  }
}
