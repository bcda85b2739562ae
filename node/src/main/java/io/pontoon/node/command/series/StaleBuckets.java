package io.pontoon.node.command.series;

import io.pontoon.common.series.Rule;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.series.Compaction.Surroundings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The buckets of one rule that the late samples of a command have changed. Each is computed once,
 * in the surroundings of its last change, which gives the same bits as computing it every time.
 */
@NullMarked
final class StaleBuckets {
  private static final class Bucket {
    /**
     * The surroundings at the bucket's last change; null while all of its late samples were
     * rejected.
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

  /** The bucket of the series' last change, whose surroundings are therefore still the same. */
  private long current = Rule.NONE;

  StaleBuckets(Compaction compaction, Rule rule) {
    this.compaction = compaction;
    this.rule = rule;
  }

  /** Counts the work for a late sample, which may refuse it. Call it before the series changes. */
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
   * Computes the stale buckets if this append closes the open one, which must reach the destination
   * after the earlier changes.
   */
  void beforeAppend(long time) {
    current = Rule.NONE;
    if (!buckets.isEmpty() && rule.buckets.start(time) > rule.open) {
      compute();
    }
  }

  void compute() {
    buckets.forEach(
        (start, bucket) -> {
          if (bucket.surroundings != null) {
            compaction.changed(rule, start, bucket.surroundings);
          }
        });
    buckets.clear();
    current = Rule.NONE;
  }
}
