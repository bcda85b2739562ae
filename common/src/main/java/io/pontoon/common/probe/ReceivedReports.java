package io.pontoon.common.probe;

import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The newest report of each other process. Pure. */
@NullMarked
final class ReceivedReports {
  /** Longer than the gap between two probes on a link that drops every large one. */
  private static final long VALID_NANOS = 4_000_000_000L;

  /**
   * A relayed copy replaces a direct one only if it is newer by this much, since it has travelled.
   */
  private static final long RELAY_NANOS = 500_000_000;

  private static final int REPORTS_MAX = 4_096;
  private static final long MILLI = 1_000_000;

  private record Reporter(Hello.Role role, long id) {}

  private record Received(LinkReport report, boolean isDirect, long madeAt) {}

  private final TreeMap<Reporter, Received> reports =
      new TreeMap<>(Comparator.comparing(Reporter::role).thenComparingLong(Reporter::id));

  /** Adds a report, and returns whether its faults differ from those that were known. */
  boolean add(LinkReport report, boolean isDirect, long now) {
    Reporter reporter = new Reporter(report.role(), report.id());
    Received known = reports.get(reporter);
    long madeAt = now - Math.max(0, report.ageMillis()) * MILLI;
    if (known == null
        ? reports.size() >= REPORTS_MAX
        : !isDirect && madeAt - known.madeAt <= (known.isDirect ? RELAY_NANOS : 0)) {
      return false;
    }
    reports.put(reporter, new Received(report, isDirect, madeAt));
    return !unusable(report).equals(known == null ? List.of() : unusable(known.report));
  }

  private static List<Integer> unusable(LinkReport report) {
    return report.links().stream()
        .filter(link -> !link.state().isUsable())
        .map(LinkReport.Link::node)
        .toList();
  }

  List<LinkReport> all(long now) {
    reports.values().removeIf(each -> now - each.madeAt > VALID_NANOS);
    return reports.values().stream().map(Received::report).toList();
  }

  /** The faults that came from their reporters. Only those are relayed, so none can circulate. */
  List<LinkReport> relayable(long now) {
    return reports.values().stream()
        .filter(each -> each.isDirect && each.report.hasFault())
        .map(each -> each.report.faults().aged((int) ((now - each.madeAt) / MILLI)))
        .toList();
  }

  boolean hasServedRouter() {
    return reports.values().stream()
        .anyMatch(each -> each.report.isOfRouter() && !each.report.stranded());
  }

  long lagNanos(int node) {
    Received known = reports.get(new Reporter(Hello.Role.NODE, node));
    return known == null ? 0 : known.report.lagMicros() * 1_000L;
  }
}
