package io.pontoon.node.command.series;

import io.pontoon.common.series.Rule;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.series.Compaction.Surroundings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The buckets of one compaction rule that a command's out-of-order samples have changed. Each
 * bucket is recomputed only once, with the {@link Surroundings} that it had at its last change.
 * This gives exactly the same result as recomputing it after every sample.
 */
@NullMarked
final class StaleBuckets {
  private static final class Bucket {
    /**
     * The bucket's neighboring samples and the retention limit, as they were at the bucket's last
     * change. Null if the bucket has not changed, because every sample for it was rejected.
     */
    @Nullable Surroundings surroundings;
  }

  private final Compaction compaction;
  private final Rule rule;

  /**
   * The stale buckets by start time. The command has already been charged for computing each of
   * them.
   */
  private final Map<Long, Bucket> buckets = new LinkedHashMap<>();

  /**
   * The start of the bucket that the previous sample changed, or {@link Rule#NONE} if that sample
   * was appended. Further samples in the same bucket leave its {@link Surroundings} unchanged, so
   * those are not read again.
   */
  private long current = Rule.NONE;

  StaleBuckets(Compaction compaction, Rule rule) {
    this.compaction = compaction;
    this.rule = rule;
  }

  /**
   * Charges the command for recomputing the bucket of an out-of-order sample, and throws if that
   * exceeds the work limit. Call it before the series changes.
   */
  void beforeLate(Execution x, long time) {
    long start = rule.buckets.start(time);
    if (start != current && !buckets.containsKey(start)) {
      compaction.afford(x, rule, time);
      buckets.put(start, new Bucket());
    }
  }

  void afterLate(long time) {
    long start = rule.buckets.start(time);
    if (start != current) {
      current = start;
      buckets.computeIfAbsent(start, _ -> new Bucket()).surroundings =
          compaction.surroundings(rule, time);
      rule.open = start == compaction.openBucket(rule) ? start : rule.open;
    }
  }

  /**
   * Called before a sample is appended. If the sample closes the rule's open bucket, the stale
   * buckets are recomputed first, so that the destination series gets the changes in order.
   */
  void beforeAppend(long time) {
    current = Rule.NONE;
    if (!buckets.isEmpty() && rule.buckets.start(time) > rule.open) {
      compute();
    }
  }

  void compute() {
    buckets.forEach((start, bucket) -> {
      if (bucket.surroundings != null) {
        compaction.changed(rule, start, bucket.surroundings);
      }
    });
    buckets.clear();
    current = Rule.NONE;
  }
}
