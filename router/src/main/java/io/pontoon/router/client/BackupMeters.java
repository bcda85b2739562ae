package io.pontoon.router.client;

import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import java.util.concurrent.atomic.AtomicLong;

/** How the backups through a router have ended. Any thread. */
final class BackupMeters {
  private final Clock clock;
  private final AtomicLong failures = new AtomicLong();
  private volatile long savedAt;

  BackupMeters(Metrics metrics, Clock clock) {
    this.clock = clock;
    metrics.gauge(MetricName.BACKUP_SUCCESS, () -> savedAt / 1_000);
    metrics.reading(MetricName.BACKUP_FAILURES, "", failures::get);
  }

  void saved() {
    savedAt = clock.wallMillis();
  }

  void failed() {
    failures.incrementAndGet();
  }
}
