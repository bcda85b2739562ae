package io.pontoon.common.probe;

import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

  /** A process is silent if its probe is this late: enough for TCP to resend a packet twice. */
  private static final long SILENT_NANOS = 900_000_000;

  /**
   * A process that returns from a silence had only stalled. For this long it is not lost by another
   * silence, because a transaction that causes such stalls would be aborted at every attempt.
   */
  private static final long TRUSTED_NANOS = 60_000_000_000L;

  /**
   * A silence is remembered this long after the last report has expired, because the process's
   * connections can stay open. It is not kept longer, since a process may just have no more need to
   * probe this node.
   */
  private static final long REMEMBERED_NANOS = 10_000_000_000L;

  private static final int REPORTS_MAX = 4_096;
  private static final long MILLI = 1_000_000;

  /** A node or a router. */
  record Reporter(Hello.Role role, long id) implements Comparable<Reporter> {
    @Override
    public int compareTo(Reporter other) {
      return role == other.role ? Long.compare(id, other.id) : role.compareTo(other.role);
    }
  }

  private record Received(LinkReport report, boolean isDirect, long madeAt) {}

  /** When each trusted process has returned from the silence for which it was lost. */
  private final TreeMap<Reporter, Long> returnedAt = new TreeMap<>();

  /** The processes that {@link #lost} has found silent, and when it has last done so. */
  private final TreeMap<Reporter, Long> silentAt = new TreeMap<>();

  private final TreeMap<Reporter, Received> reports = new TreeMap<>();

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
    if (isDirect && silentAt.remove(reporter) != null) {
      returnedAt.putIfAbsent(reporter, now);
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

  /**
   * The processes that cannot use the node, by their own reports or because their probes have
   * stopped. The node has been able to answer probes since {@code listeningSince}.
   */
  Set<Reporter> lost(int node, long listeningSince, long now) {
    returnedAt.values().removeIf(at -> now - at > TRUSTED_NANOS);
    silentAt.values().removeIf(at -> now - at > TRUSTED_NANOS);
    Set<Reporter> lost = new TreeSet<>();
    reports.forEach((reporter, each) -> {
      long silence = Math.min(now - each.madeAt, now - listeningSince);
      if (!each.report.to(node).state().isUsable()) {
        lost.add(reporter);
      } else if (each.isDirect && silence > ProbedLink.interval(each.report) + SILENT_NANOS) {
        silentAt.put(reporter, now);
        if (!returnedAt.containsKey(reporter)) {
          lost.add(reporter);
        }
      }
    });
    return lost;
  }

  /**
   * The processes that {@link #lost} has found silent and that have not returned, trusted or not.
   */
  Set<Reporter> silent(long now) {
    Set<Reporter> silent = new TreeSet<>(silentAt.keySet());
    silent.removeIf(reporter -> now - silentAt.getOrDefault(reporter, now) > REMEMBERED_NANOS);
    return silent;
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
