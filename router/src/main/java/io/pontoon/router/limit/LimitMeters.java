package io.pontoon.router.limit;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import java.util.Locale;

/** How often each limit has held on one loop. Written by that loop's thread. */
final class LimitMeters {
  final SingleWriterCounter shed;
  final SingleWriterCounter yields;

  private final SingleWriterCounter[][] reached =
      new SingleWriterCounter[Scope.values().length][Limit.values().length];

  LimitMeters(Metrics metrics) {
    this.shed = metrics.counter(MetricName.COMMANDS_SHED);
    this.yields = metrics.counter(MetricName.PIPELINE_YIELDS);
    for (Scope scope : Scope.values()) {
      for (Limit limit : Limit.values()) {
        String labels = (scope + "," + limit).toLowerCase(Locale.ROOT);
        reached[scope.ordinal()][limit.ordinal()] =
            metrics.counter(MetricName.LIMITS_REACHED, labels);
      }
    }
  }

  void reached(Scope scope, Limit limit) {
    reached[scope.ordinal()][limit.ordinal()].increment();
  }
}
