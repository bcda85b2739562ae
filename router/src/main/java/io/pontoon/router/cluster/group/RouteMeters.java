package io.pontoon.router.cluster.group;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import java.util.function.IntConsumer;

/**
 * Counters of one loop's links; written by the loop's thread only.
 *
 * @param forwarded commands
 * @param settled forwarded commands that were replied to or failed
 * @param retries batches
 * @param indeterminate commands
 * @param metrics where the counters of single groups are registered
 */
public record RouteMeters(
    SingleWriterCounter forwarded,
    SingleWriterCounter settled,
    SingleWriterCounter retries,
    SingleWriterCounter indeterminate,
    Metrics metrics) {
  /** Groups with higher ids share one series. */
  private static final int GROUPS_SHOWN = 256;

  public static RouteMeters of(Metrics metrics) {
    return new RouteMeters(
        metrics.counter(MetricName.FORWARDED),
        metrics.counter(MetricName.SETTLED),
        metrics.counter(MetricName.RETRIES),
        metrics.counter(MetricName.INDETERMINATE),
        metrics);
  }

  /** Counts commands that leave for this group, as its own and as {@link #forwarded}. */
  IntConsumer forwardedTo(int group) {
    SingleWriterCounter own =
        metrics.counter(
            MetricName.GROUP_COMMANDS, group > GROUPS_SHOWN ? "other" : Integer.toString(group));
    return commands -> {
      forwarded.add(commands);
      own.add(commands);
    };
  }

  /**
   * Registers the gauge of commands in flight, over all loops. Reads {@code settled} first, so that
   * it is never negative.
   */
  public static void inFlight(Metrics metrics) {
    metrics.gauge(
        MetricName.INFLIGHT,
        () -> {
          long settled = metrics.count(MetricName.SETTLED, "");
          return metrics.count(MetricName.FORWARDED, "") - settled;
        });
  }
}
