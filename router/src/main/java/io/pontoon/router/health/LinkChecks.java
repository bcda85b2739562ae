package io.pontoon.router.health;

import static io.pontoon.router.health.Finding.Severity.CRITICAL;
import static io.pontoon.router.health.Finding.Severity.WARNING;

import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.State;
import io.pontoon.common.protocol.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the faulty links between live processes, and the process that they have in common. It uses
 * only reports that nodes relay, so that a router at a faulty link judges like every other.
 */
@NullMarked
final class LinkChecks {
  /** A faulty link. Its ends are in alphabetical order, since both may report it. */
  private record Fault(String one, String other, State state, int roundTripMillis) {
    boolean touches(String end) {
      return one.equals(end) || other.equals(end);
    }
  }

  private final Set<Integer> faultyNodes = new TreeSet<>();
  private final Set<Integer> alive = new TreeSet<>();
  private final List<Fault> faults;
  private boolean anyStranded;

  LinkChecks(HealthFacts facts) {
    List<LinkReport> reports =
        facts.nodes().flatMap(node -> node.vitals().links().faults().stream()).toList();
    for (NodeStatus node : facts.cluster().answers()) {
      alive.add(node.node());
      alive.addAll(node.vitals().links().heard());
    }
    reports.stream()
        .flatMap(report -> report.links().stream())
        .filter(link -> link.state() == State.DROPS_LARGE)
        .forEach(link -> alive.add(link.node()));
    Map<List<String>, Fault> worst = new TreeMap<>(Comparator.comparing(List::toString));
    for (LinkReport report : reports) {
      String reporter =
          report.isOfRouter() ? facts.routerName(report.id()) : facts.nodeName((int) report.id());
      for (LinkReport.Link link : report.links()) {
        if (alive.contains(link.node())) {
          faultyNodes.add(link.node());
          anyStranded |= report.stranded();
          List<String> ends = Stream.of(reporter, facts.nodeName(link.node())).sorted().toList();
          Fault fault =
              new Fault(ends.get(0), ends.get(1), link.state(), link.roundTripMicros() / 1_000);
          worst.merge(ends, fault, (a, b) -> a.state.compareTo(b.state) >= 0 ? a : b);
        }
      }
    }
    this.faults = new ArrayList<>(worst.values());
  }

  /** Whether the node is running, and a faulty link explains why it may not answer this router. */
  boolean isBehindFaultyLink(int node) {
    return faultyNodes.contains(node);
  }

  void check(Findings findings) {
    if (faults.isEmpty()) {
      return;
    }
    findings.add(
        Problem.LINK_FAULTY,
        anyStranded ? CRITICAL : WARNING,
        describe() + (anyStranded ? ", so a router cannot serve all keys; " : "; ") + remedy());
  }

  private String describe() {
    String common = commonEnd();
    if (common.isEmpty()) {
      return Phrases.list(
          faults.stream()
              .map(each ->
                  "the link between %s and %s %s".formatted(each.one, each.other, symptom(each)))
              .toList());
    }
    Fault worst = faults.stream().max(Comparator.comparing(Fault::state)).orElseThrow();
    if (faults.stream().allMatch(each -> each.state == worst.state)) {
      return "the network of " + common + " " + symptom(worst);
    }
    return "the network of %s is faulty, and its link with %s %s"
        .formatted(common, worst.one.equals(common) ? worst.other : worst.one, symptom(worst));
  }

  private String remedy() {
    return faults.stream().anyMatch(each -> each.state == State.DROPS_LARGE)
        ? "check the MTU on that path"
        : "check the routes, firewalls and MTU on that path";
  }

  /** The process at one end of all faulty links; empty unless there are several links. */
  private String commonEnd() {
    Fault first = faults.getFirst();
    return Stream.of(first.one, first.other)
        .filter(end -> faults.size() > 1 && faults.stream().allMatch(each -> each.touches(end)))
        .findFirst()
        .orElse("");
  }

  private static String symptom(Fault fault) {
    return switch (fault.state) {
      case UNREACHABLE -> "is down";
      case DROPS_LARGE -> "drops large packets";
      case UNSTABLE -> "fails repeatedly";
      case SLOW, GOOD -> "has become slow, with round trips of " + fault.roundTripMillis + " ms";
    };
  }
}
