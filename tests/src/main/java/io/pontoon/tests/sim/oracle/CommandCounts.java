package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.CommandSpec;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What the oracle has compared and skipped, and how often each data command has succeeded. */
@NullMarked
public final class CommandCounts {
  private static final int RAREST_SHOWN = 5;

  /** All but the skipped rounds count only within rounds that were checked. */
  public enum Count {
    ROUNDS_CHECKED,
    ROUNDS_CHECKED_WITH_THEIR_FINAL_STATE,
    ROUNDS_SKIPPED_FOR_A_POSSIBLE_PUT_BACK,
    ROUNDS_SKIPPED_FOR_AN_UNKNOWN_RANDOM_PICK,
    ROUNDS_SKIPPED_FOR_A_PARTLY_FAILED_XREADGROUP,
    ROUNDS_SKIPPED_FOR_AN_UNKNOWN_SCRIPT_AT_MAXMEMORY,
    ROUNDS_SKIPPED_FOR_A_REFUSED_SELECT_OR_MULTI,
    ROUNDS_SKIPPED_FOR_TOO_MANY_ORDERS,
    ROUNDS_SKIPPED_FOR_TWO_CLUSTER_VERSIONS,
    ROUNDS_SKIPPED_FOR_A_LIMIT_OF_AN_OLDER_VERSION,
    REPLIES_COMPARED,
    REPLIES_NOT_COMPARED,
    OPERATIONS_REFUSED,
    WRITES_WITH_AN_UNKNOWN_OUTCOME,
    PIPELINED_PAIRS_IN_ORDER,
    PIPELINED_PAIRS_EXEMPT_FROM_ORDER;

    String words() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private final Map<String, Long> successes = new TreeMap<>();

  void add(Count count) {
    counts.merge(count, 1L, Long::sum);
  }

  public void succeeded(CommandSpec row) {
    successes.merge(row.name(), 1L, Long::sum);
  }

  public void addAll(CommandCounts other) {
    other.counts.forEach((count, value) -> counts.merge(count, value, Long::sum));
    other.successes.forEach((name, value) -> successes.merge(name, value, Long::sum));
  }

  public long get(Count count) {
    return counts.getOrDefault(count, 0L);
  }

  public long skippedRounds() {
    return counts.entrySet().stream()
        .filter(entry -> entry.getKey().name().startsWith("ROUNDS_SKIPPED"))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private long successesOf(String name) {
    return successes.getOrDefault(name, 0L);
  }

  private static List<String> names() {
    return CommandSource.ROWS.stream().map(CommandSpec::name).toList();
  }

  /** The data commands that never had a reply other than an error. */
  public List<String> missing() {
    return names().stream().filter(name -> successesOf(name) == 0).toList();
  }

  public void print(PrintWriter out) {
    for (Count count : Count.values()) {
      out.printf("%8d %s%n", get(count), count.words());
    }
    String rarest =
        names().stream()
            .sorted(Comparator.comparingLong(this::successesOf))
            .limit(RAREST_SHOWN)
            .map(name -> name + " " + successesOf(name))
            .collect(Collectors.joining(", "));
    out.printf(
        "%8d of %d data commands succeeded; the rarest: %s%n",
        names().size() - missing().size(), names().size(), rarest);
  }
}
