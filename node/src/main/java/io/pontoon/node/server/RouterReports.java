package io.pontoon.node.server;

import io.pontoon.common.protocol.RouterVitals;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The latest report of each router that sends its vitals to this node. Thread-safe. */
@NullMarked
final class RouterReports {
  private static final int ROUTERS_MAX = 1_024;
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3 * RouterVitals.REPORT_SECONDS);

  private record Report(RouterVitals vitals, long receivedAt) {}

  private final Map<Long, Report> reports = new ConcurrentSkipListMap<>();

  /** The time of the last backup, kept here so that it outlives the router that took it. */
  private final AtomicLong lastBackup = new AtomicLong();

  void add(RouterVitals vitals, long now) {
    lastBackup.accumulateAndGet(vitals.lastBackup(), Math::max);
    if (vitals.isQuiet()) {
      reports.remove(vitals.id());
    } else if (reports.containsKey(vitals.id()) || recent(now).size() < ROUTERS_MAX) {
      reports.put(vitals.id(), new Report(vitals, now));
    }
  }

  List<RouterVitals> recent(long now) {
    reports.values().removeIf(report -> now - report.receivedAt > VALID_NANOS);
    return reports.values().stream().map(Report::vitals).toList();
  }

  long lastBackup() {
    return lastBackup.get();
  }
}
