package io.pontoon.router.request;

import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import java.util.concurrent.atomic.AtomicLong;

/** How the backups through a router have ended. Any thread. */
public final class BackupMeters {
  private final Clock clock;
  private final AtomicLong failures = new AtomicLong();
  private volatile long savedAt;

  public BackupMeters(Metrics metrics, Clock clock) {
    this.clock = clock;
    metrics.gauge(MetricName.BACKUP_SUCCESS, () -> savedAt / 1_000);
    metrics.reading(MetricName.BACKUP_FAILURES, "", failures::get);
  }

  public void saved() {
    savedAt = clock.wallMillis();
  }

  public void failed() {
    failures.incrementAndGet();
  }
}
