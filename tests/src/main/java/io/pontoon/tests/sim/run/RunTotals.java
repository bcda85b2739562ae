package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.oracle.CommandCounts;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The sums over the worlds of one {@code pontoon simulate}, and its verdict. */
@NullMarked
final class RunTotals {
  private final Map<String, Integer> failuresByKind = new TreeMap<>();
  private final Map<RareEvent, Long> rareEvents = new EnumMap<>(RareEvent.class);
  private final CommandCounts commandCounts = new CommandCounts();
  private long worlds;
  private long simulatedNanos;
  private long commands;
  private long faults;

  void add(Simulation.Outcome outcome) {
    worlds++;
    simulatedNanos += outcome.simulatedNanos();
    commands += outcome.commands();
    faults += outcome.struck();
    commandCounts.addAll(outcome.commandCounts());
    outcome.rareEvents().forEach((event, count) -> rareEvents.merge(event, count, Long::sum));
    if (outcome.failed()) {
      failuresByKind.merge(outcome.cause().kind(), 1, Integer::sum);
    }
  }

  long worlds() {
    return worlds;
  }

  double simulatedMinutes() {
    return simulatedNanos / 60e9;
  }

  String progress(long planned, double seconds) {
    return String.format(
        Locale.ROOT,
        "%d of %d seeds, %.2f simulated hours, %d commands, %d faults, %.2f s a seed",
        worlds,
        planned,
        simulatedNanos / 3.6e12,
        commands,
        faults,
        seconds / Math.max(1, worlds));
  }

  /**
   * Prints the rare events and the failures. Returns whether the run has passed.
   *
   * @param needsAllEvents whether a rare event or data command that never happened fails the run
   */
  boolean report(PrintWriter out, boolean needsAllEvents) {
    for (RareEvent event : RareEvent.values()) {
      out.printf("%8d %s%n", rareEvents.getOrDefault(event, 0L), event.words());
    }
    commandCounts.print(out);
    Stream<String> missedEvents =
        Stream.of(RareEvent.values())
            .filter(event -> !rareEvents.containsKey(event))
            .map(RareEvent::words);
    List<String> missed =
        needsAllEvents
            ? Stream.of(missedEvents.toList(), commandCounts.missing(), commandCounts.uncopied())
                .flatMap(List::stream)
                .toList()
            : List.of();
    int failures = failuresByKind.values().stream().mapToInt(count -> count).sum();
    out.println(failures == 0 ? "every promise held" : failures + " worlds failed");
    failuresByKind.forEach((kind, count) -> out.printf("%6d %s%n", count, kind));
    if (!missed.isEmpty()) {
      out.println(
          "no world reached: "
              + String.join(", ", missed)
              + "; the workloads or faults no longer test these cases");
    }
    if (commandCounts.hasTooManyUndecided()) {
      out.println(
          "the oracle found no answer for too many rounds, which may hide wrong histories;"
              + " strengthen its search or shorten the rounds");
    }
    if (commandCounts.hasTooManySkipped()) {
      out.println("the oracle skipped too many rounds; make it replay the most frequent reason");
    }
    out.flush();
    return failures == 0
        && missed.isEmpty()
        && !commandCounts.hasTooManyUndecided()
        && !commandCounts.hasTooManySkipped();
  }

  /** Prints what the oracle has compared and skipped, for a run that a failure has ended. */
  void reportOracle(PrintWriter out) {
    commandCounts.print(out);
  }
}
