package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.node.store.index.ValueType;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What the oracle has compared and skipped, and how often each data command has succeeded. */
@NullMarked
public final class CommandCounts {
  private static final int RAREST_SHOWN = 5;

  /**
   * The maximum percentage of rounds on which the search for a serial order may give up. It is low
   * because incorrect histories are the most likely to exhaust the search.
   */
  private static final double UNDECIDED_PERCENT_MAX = 2;

  /** The maximum percentage of rounds that may be skipped, for all reasons together. */
  private static final double SKIPPED_PERCENT_MAX = 3;

  /** With fewer rounds, a single world with many faults could exceed that percentage. */
  private static final long ROUNDS_FOR_BOUND = 1_000;

  /** The command groups whose router-executed commands neither read nor write stored data. */
  private static final Set<String> WITHOUT_DATA =
      Set.of("cluster", "connection", "pubsub", "scripting", "server", "transactions");

  /**
   * The data commands that routers execute. The reference store cannot check them, so separate
   * scripted sequences (episodes) send them.
   */
  public static final List<CommandSpec> ROUTER_ROWS =
      CommandTable.standard().rows().stream()
          .filter(row -> row.route() == CommandSpec.Route.ROUTER)
          .filter(row -> !row.isInternal() && !row.hasSubcommands())
          .filter(row -> !WITHOUT_DATA.contains(row.group()) && !row.has(Trait.WAITS))
          .filter(row -> !row.name().endsWith("|help"))
          .toList();

  /** The types that can be stored in pages, which is all except strings. */
  static final List<ValueType> PAGED_TYPES =
      Stream.of(ValueType.values())
          .filter(type -> type.isKey() && type != ValueType.STRING)
          .toList();

  /**
   * The counters. Those named {@code ROUNDS_SKIPPED} count the rounds that were not checked. All
   * others count only what happened in checked rounds.
   */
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
    NIL_EXECS_AFTER_A_CHANGED_KEY,
    NIL_EXECS_WITH_ANOTHER_POSSIBLE_CAUSE,
    WRITES_WITH_AN_UNKNOWN_OUTCOME,
    PIPELINED_PAIRS_IN_ORDER,
    PIPELINED_PAIRS_EXEMPT_FROM_ORDER
  }

  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private final Map<String, Long> successes = new TreeMap<>();

  private final Map<ValueType, Long> pagedCopies = new EnumMap<>(ValueType.class);

  /** Counts a copy of a paged value. */
  public void copied(ValueType type) {
    pagedCopies.merge(type, 1L, Long::sum);
  }

  public void add(Count count) {
    counts.merge(count, 1L, Long::sum);
  }

  public void succeeded(CommandSpec row) {
    successes.merge(row.name(), 1L, Long::sum);
  }

  public void addAll(CommandCounts other) {
    other.counts.forEach((count, value) -> counts.merge(count, value, Long::sum));
    other.successes.forEach((name, value) -> successes.merge(name, value, Long::sum));
    other.pagedCopies.forEach((type, value) -> pagedCopies.merge(type, value, Long::sum));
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

  private double percentOfRounds(long rounds) {
    return 100.0 * rounds / Math.max(1, get(Count.ROUNDS_CHECKED) + skippedRounds());
  }

  /**
   * Whether the search for a serial order has given up on so many rounds that the simulation must
   * fail.
   */
  public boolean hasTooManyUndecided() {
    return percentOfRounds(get(Count.ROUNDS_SKIPPED_FOR_TOO_MANY_ORDERS)) > UNDECIDED_PERCENT_MAX;
  }

  /** Whether so many rounds were skipped, for whatever reason, that the simulation must fail. */
  public boolean hasTooManySkipped() {
    return get(Count.ROUNDS_CHECKED) + skippedRounds() >= ROUNDS_FOR_BOUND
        && percentOfRounds(skippedRounds()) > SKIPPED_PERCENT_MAX;
  }

  /** The types of which no paged value was copied. */
  public List<String> uncopied() {
    return PAGED_TYPES.stream()
        .filter(type -> !pagedCopies.containsKey(type))
        .map(type -> "a copy of a paged " + words(type))
        .toList();
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private long successesOf(String name) {
    return successes.getOrDefault(name, 0L);
  }

  private static List<String> names() {
    return Stream.concat(CommandSource.ROWS.stream(), ROUTER_ROWS.stream())
        .map(CommandSpec::name)
        .toList();
  }

  /** The data commands that never had a reply other than an error. */
  public List<String> missing() {
    return names().stream().filter(name -> successesOf(name) == 0).toList();
  }

  public void print(PrintWriter out) {
    for (Count count : Count.values()) {
      out.printf("%8d %s%n", get(count), words(count));
    }
    out.printf(
        Locale.ROOT,
        "%7.2f%% of the rounds were skipped, of %.0f%% allowed, and %.2f%% for too many orders, of"
            + " %.0f%% allowed%n",
        percentOfRounds(skippedRounds()),
        SKIPPED_PERCENT_MAX,
        percentOfRounds(get(Count.ROUNDS_SKIPPED_FOR_TOO_MANY_ORDERS)),
        UNDECIDED_PERCENT_MAX);
    out.printf(
        "%8d paged values were copied: %s%n",
        pagedCopies.values().stream().mapToLong(Long::longValue).sum(),
        PAGED_TYPES.stream()
            .map(type -> words(type) + " " + pagedCopies.getOrDefault(type, 0L))
            .collect(Collectors.joining(", ")));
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
