package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Draws the commands of a round from the command table. {@link CommandSampler} derives their
 * arguments; this class chooses the keys, and the values whose effect would depend on a clock.
 */
@NullMarked
final class CommandSource {
  /**
   * The data commands, without the two {@code CLUSTER} subcommands that groups execute, which only
   * describe slots.
   */
  static final List<CommandSpec> ROWS =
      CommandSampler.dataRows(CommandTable.standard()).stream()
          .filter(row -> !row.group().equals("cluster"))
          .toList();

  /** The commands that create a value from another value. */
  private static final List<CommandSpec> COPYING_ROWS =
      ROWS.stream()
          .filter(row -> row.name().matches("rename|brpoplpush|.*(move|store|merge)"))
          .toList();

  /** The command groups that apply to keys of any type. */
  private static final Set<String> UNTYPED = Set.of("generic", "server");

  /**
   * The data type of each type-specific command, with repetitions, so that a type with more
   * commands is picked more often.
   */
  private static final List<String> TYPES =
      ROWS.stream().map(CommandSpec::group).filter(group -> !UNTYPED.contains(group)).toList();

  /** The share of the rounds that copy large values among the keys of one or two slots. */
  private static final double LARGE_ROUNDS = 0.35;

  /**
   * The types whose first pages are freed in ordinary use, because elements are removed from the
   * front.
   */
  private static final List<String> QUEUES = List.of("list", "list", "stream");

  private static final int KEYS_MAX = 6;

  /**
   * The number of keys in a large round that begin with values, which are copied to the other keys.
   */
  private static final int SOURCES = 3;

  private static final String NEVER_IDLE = "1000000000000000";

  /** The document {"a": 1}. */
  private static final String BSON_DOCUMENT = "\14\0\0\0\20a\0\1\0\0\0\0";

  /** What a round may do besides commands on its own keys. */
  enum Scope {
    KEYS,
    /** The round may also list, flush and swap its two databases. */
    DATABASES,
    /** The round may also use {@code FLUSHALL}. */
    EVERYTHING
  }

  private final SimRandom random;
  private final CommandSampler sampler;
  private final Lifetimes lifetimes = new Lifetimes();
  private final InitialValues initial = new InitialValues();
  private final boolean clocksJump;
  private final Map<String, List<CommandSpec>> rowsOfType = new TreeMap<>();
  private final List<CommandSpec> untypedRows = new ArrayList<>();
  private final List<CommandSpec> databaseRows = new ArrayList<>();
  private final List<CommandSpec> sortRows = new ArrayList<>();
  private RoundKeys keys = new RoundKeys("", List.of(), List.of(), List.of());
  private Scope scope = Scope.KEYS;
  private boolean sorts;
  private boolean growsSortedKeys;
  private double largeShare = LARGE_ROUNDS;
  private boolean isLarge;

  /** The share of COPY among the commands of a large round. */
  private double copyShare;

  private boolean expires;
  private boolean hasShortLifetime;
  private int clusterVersion = ClusterVersion.CURRENT;
  private int rounds;
  private int serial;

  /**
   * {@code clocksJump} is true if the wall clock may jump so far that a stream forgets its
   * idempotent producers.
   */
  CommandSource(SimRandom random, boolean clocksJump) {
    this.random = random;
    this.clocksJump = clocksJump;
    this.sampler =
        new CommandSampler(new SplittableRandom(random.nextLong()), "", () -> Lifetimes.NOW);
    sampler.prefer(this::choose);
    for (CommandSpec row : ROWS) {
      List<CommandSpec> rows =
          UNTYPED.contains(row.group())
              ? (row.hasKeys() ? untypedRows : databaseRows)
              : rowsOfType.computeIfAbsent(row.group(), _ -> new ArrayList<>());
      rows.addAll(Collections.nCopies(weight(row), row));
      if (row.across() == Across.PATTERNS) {
        sortRows.add(row);
      }
    }
  }

  /**
   * How often a command is drawn. Writes, multi-key commands and blocking commands get more weight,
   * because they cause most conflicts.
   */
  private static int weight(CommandSpec row) {
    return (row.isWrite() ? 2 : 1)
        * (row.across() != Across.NONE || row.route() == CommandSpec.Route.SPLIT_KEYS ? 2 : 1)
        * (row.has(CommandSpec.Flag.BLOCKING) ? 2 : 1);
  }

  /** Sets whether a sorted key may be so large that a router with small pieces sorts it itself. */
  void growSortedKeys(boolean grows) {
    growsSortedKeys = grows;
  }

  /** Makes all later rounds copy large, paged values. */
  void concentrateOnPages() {
    largeShare = 1;
  }

  /**
   * Sets the cluster version. Older versions keep their known bugs for log replay, so the rounds
   * avoid those cases.
   */
  void clusterVersion(int version) {
    clusterVersion = version;
  }

  /** Chooses the keys of the next round: two to six, of one or two types. */
  RoundKeys beginRound(Scope of, List<Integer> databases) {
    scope = of;
    isLarge = clusterVersion >= ClusterVersion.DISTINCT_SEEDS && random.chance(largeShare);
    copyShare = random.pick(List.of(0.2, 0.5, 0.9));
    sorts = !isLarge && random.chance(0.14);
    // Keys may expire only in rounds without commands on whole databases, because DBSIZE counts an
    // expired key until it is swept.
    expires =
        scope == Scope.KEYS
            && random.chance(0.25)
            && clusterVersion >= ClusterVersion.LAST_MILLISECOND;
    // A SORT pattern reads any key with this prefix, so no other workload may use it.
    String prefix = "r" + ++rounds + "/";
    keys = isLarge ? keysOfFewSlots(prefix, databases) : keysOfAnySlots(prefix, databases);
    return keys;
  }

  /**
   * Picks keys of one or two slots. Page IDs are unique only within a slot, so only values of the
   * same slot can wrongly share pages.
   */
  private RoundKeys keysOfFewSlots(String prefix, List<Integer> databases) {
    String first = random.pick(RoundKeys.TAGS);
    String second = random.chance(0.2) ? first : random.pick(RoundKeys.TAGS);
    String type = random.pick(random.chance(0.45) ? QUEUES : LargeValues.TYPES);
    String other = random.chance(0.8) ? type : random.pick(LargeValues.TYPES);
    List<String> tags = new ArrayList<>();
    List<String> types = new ArrayList<>();
    for (int i = 0; i < KEYS_MAX; i++) {
      tags.add((i % 3 == 2 ? second : first) + i);
      types.add(i % 2 == 0 ? type : other);
    }
    return new RoundKeys(prefix, tags, types, databases);
  }

  private RoundKeys keysOfAnySlots(String prefix, List<Integer> databases) {
    List<String> kinds = new ArrayList<>();
    if (sorts) {
      kinds.addAll(List.of(random.pick(List.of("list", "list", "set", "sorted-set")), "string"));
    } else {
      kinds.add(random.chance(0.15) ? "list" : random.pick(TYPES));
      kinds.add(random.chance(0.5) ? kinds.getFirst() : random.pick(TYPES));
    }
    List<String> free = new ArrayList<>(RoundKeys.TAGS);
    List<String> tags = new ArrayList<>();
    List<String> types = new ArrayList<>();
    for (int i = (int) random.between(2, KEYS_MAX); i > 0; i--) {
      tags.add(free.remove(random.below(free.size())));
      types.add(sorts && types.size() == 3 ? "hash" : kinds.get(types.size() % 2));
    }
    String sharedTag = random.chance(0.1) ? random.pick(RoundKeys.TAGS) : "";
    return new RoundKeys(sharedTag + prefix, tags, types, databases);
  }

  /** Whether this round copies large values. */
  boolean isLarge() {
    return isLarge;
  }

  /**
   * Whether the round may use scripts. Before cluster version 10, scripts of one batch can give two
   * large values the same pages.
   */
  boolean allowsScripts() {
    return !isLarge || clusterVersion >= ClusterVersion.UNIQUE_PAGE_IDS;
  }

  /**
   * Returns the commands that give most keys a value. The other keys stay missing, so that blocking
   * commands wait.
   */
  List<Call> setup() {
    // Two values are most likely to get the same page ID if both have lost their first pages.
    double trimmedShare = random.pick(List.of(0.0, 0.7, 1.0, 1.0));
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < keys.tags().size(); i++) {
      String type = keys.types().get(i);
      String key = keys.names().get(i);
      String tag = random.pick(keys.tags());
      if (isLarge && (i < SOURCES || random.chance(0.3))) {
        calls.addAll(LargeValues.of(type, keys.home(), key, tag, random.chance(trimmedShare)));
      } else if (sorts && i == 0 && growsSortedKeys && random.chance(0.7)) {
        calls.addAll(LargeValues.of(type, keys.home(), key, tag, false));
      } else if (!isLarge && (i == 0 || random.chance(type.equals("list") ? 0.4 : 0.8))) {
        calls.addAll(InitialValues.of(type, keys.home(), key, tag));
      }
    }
    List<String> series = keys.namesOf("timeseries");
    if (series.size() > 1 && random.chance(isLarge ? 0.3 : 0.8)) {
      calls.add(
          Call.of(
              keys.home(),
              "ts.createrule",
              series.getFirst(),
              series.getLast(),
              "AGGREGATION",
              "sum",
              "10"));
    }
    calls.removeIf(call -> call.row().clusterVersion() > clusterVersion);
    return calls;
  }

  /**
   * Whether the command has the same reply in cluster version 8 as in the current version. The
   * reference store gives only current replies.
   */
  private static boolean isAsInVersion8(List<String> words) {
    boolean isUnbalanced =
        words.getFirst().equalsIgnoreCase("XREAD")
            && (words.size() - words.indexOf("STREAMS")) % 2 == 0;
    return !isUnbalanced && !words.contains("WITHCOORD") && !words.contains("ENTRIESREAD");
  }

  Call next(int database) {
    if (isLarge && random.chance(copyShare)) {
      // Copies in both directions would soon make all values equal, which hides shared pages.
      int source = random.below(SOURCES);
      int destination = SOURCES + random.below(KEYS_MAX - SOURCES);
      List<String> names = keys.names();
      return Call.of(database, "copy", names.get(source), names.get(destination), "REPLACE");
    }
    CommandSpec row = nextRow();
    while (isLeftOut(row)) {
      row = nextRow();
    }
    while (true) {
      hasShortLifetime = false;
      List<String> words = sampler.next(row);
      if (words.contains("BYPOLYGON")) { // the table requires a centre, which BYPOLYGON forbids
        int centre = Math.max(words.indexOf("FROMMEMBER"), words.indexOf("FROMLONLAT"));
        words.subList(centre, words.indexOf("BYPOLYGON")).clear();
      }
      if (words.contains("BSON")) {
        words.set(3, BSON_DOCUMENT);
      }
      if (row.accepts(words.size() - 1)
          && isPredictable(words)
          && !(isLarge && words.contains("BYLEX"))
          && !takesSampleTimeFromClock(row, words)
          && (clusterVersion >= ClusterVersion.REDIS_8 || isAsInVersion8(words))
          && (!sorts || !sortRows.contains(row) || hasPattern(words))) {
        return Call.of(database, words);
      }
    }
  }

  private CommandSpec nextRow() {
    if (scope != Scope.KEYS && random.chance(0.25)) {
      CommandSpec row = random.pick(databaseRows);
      return row.name().equals("flushall") && scope != Scope.EVERYTHING ? nextRow() : row;
    } else if (sorts && random.chance(0.3)) {
      return random.pick(sortRows);
    } else if (expires && random.chance(0.15)) {
      return CommandTable.standard().find("pexpire");
    } else if (isLarge && random.chance(0.4)) {
      String type = random.pick(keys.types());
      return random.pick(
          COPYING_ROWS.stream()
              .filter(row -> row.group().equals(type) || UNTYPED.contains(row.group()))
              .toList());
    }
    CommandSpec row =
        random.pick(
            random.chance(0.2)
                ? untypedRows
                : rowsOfType.getOrDefault(random.pick(keys.types()), untypedRows));
    return row.clusterVersion() <= clusterVersion ? row : nextRow();
  }

  /**
   * Whether the round omits this command, because a range by name is undefined in a large sorted
   * set with mixed scores.
   */
  private boolean isLeftOut(CommandSpec row) {
    return (isLarge && row.name().matches("z.*lex.*"))
        || (clusterVersion < ClusterVersion.VALIDATED_NILS
            && row.name().matches("object\\|(idletime|freq)|geopos"));
  }

  private static boolean takesSampleTimeFromClock(CommandSpec row, List<String> words) {
    return row.group().equals("timeseries")
        && (words.contains("*") || (row.name().endsWith("crby") && !words.contains("TIMESTAMP")));
  }

  private static boolean hasPattern(List<String> words) {
    return words.contains("BY") || words.contains("GET");
  }

  /**
   * Whether the command's effect is deterministic. Three cases are not. GT or LT with a short TTL
   * depends on the clock. A SORT may store tied members in a set's undefined order. A top-k sketch
   * with the default decay changes at random.
   */
  private boolean isPredictable(List<String> words) {
    return !(hasShortLifetime && (words.contains("GT") || words.contains("LT")))
        && !(words.getFirst().equals("topk.reserve") && words.size() == 3)
        && !words.containsAll(List.of("BY", "ALPHA", "STORE"));
  }

  String anyKey() {
    return random.pick(keys.names());
  }

  private @Nullable String choose(CommandSpec row, Argument argument) {
    if (argument.type().equals("key")) {
      List<String> fitting =
          keys.namesOf(sortRows.contains(row) ? keys.types().getFirst() : row.group());
      return fitting.isEmpty() || random.chance(0.05) ? anyKey() : random.pick(fitting);
    } else if (argument.type().equals("unix-time")) {
      boolean isPast = scope == Scope.KEYS && random.chance(0.15);
      long time = isPast ? Lifetimes.pastUnixMillis() : Lifetimes.NOW + lifetimes.nextLongMillis();
      return Long.toString(argument.name().endsWith("milliseconds") ? time : time / 1_000);
    } else if (row.group().equals("stream")) {
      return ofStream(row, argument);
    }
    return switch (argument.name()) {
      case "seconds" -> Long.toString(lifetimes.nextLongMillis() / 1_000);
      case "milliseconds" -> millisToLive(row);
      case "ttl" -> random.chance(0.5) ? "0" : Long.toString(lifetimes.nextLongMillis());
      case "timeout" -> random.pick(List.of("0.005", "0.05", "0.2"));
      case "db", "destination-db", "index1", "index2" -> random.pick(keys.databases()).toString();
      case "serialized-value" -> initial.dump(random, isLarge);
      case "data" -> initial.filterChunk(row.group());
      case "decay" -> random.pick(List.of("1", "1e-12")); // decay always or never
      case "pattern" -> sortRows.contains(row) ? sortPattern() : null;
      case "member", "member1", "member2" -> member();
      case "element" -> element();
      case "value" -> value(row, argument);
      case "field" -> random.chance(0.7) ? random.pick(List.of("a", "b", "c")) : null;
      default -> null;
    };
  }

  private @Nullable String element() {
    if (isLarge && random.chance(0.5)) {
      return LargeValues.text("e" + ++serial);
    }
    return random.chance(sorts ? 0.7 : 0.3) ? member() : null;
  }

  private @Nullable String value(CommandSpec row, Argument argument) {
    if (row.name().equals("json.strappend")) {
      return "\"y\"";
    } else if (argument.type().equals("double")) {
      return random.pick(List.of("2", "1.5", "-1"));
    }
    return sorts && row.group().equals("string") ? Integer.toString(random.below(100)) : null;
  }

  /**
   * Picks a TTL. Only keys get short TTLs, because the oracle does not model the expiry of hash
   * fields.
   */
  private String millisToLive(CommandSpec row) {
    hasShortLifetime = expires && !row.group().equals("hash") && random.chance(0.8);
    return Long.toString(hasShortLifetime ? random.magnitude(1, 100) : lifetimes.nextLongMillis());
  }

  private String sortPattern() {
    String all = keys.prefix() + "*";
    return random.pick(List.of(all, all, all, all + "->a", "#", "nosort"));
  }

  /**
   * Picks a member. Members are short to keep sorted sets small, because lexical ranges are
   * undefined in a large sorted set with mixed scores.
   */
  private String member() {
    if (random.chance(sorts ? 0.7 : 0.2)) {
      return random.pick(keys.tags());
    }
    return random.chance(0.2) ? "e" + ++serial : random.pick(List.of("a", "b", "c", "1", "7"));
  }

  private @Nullable String ofStream(CommandSpec row, Argument argument) {
    boolean reads = row.has(CommandSpec.Flag.BLOCKING);
    return switch (argument.name()) {
      // Keep XREADGROUP from claiming entries: their order would depend on their delivery times.
      case "min-idle-time" -> reads || random.chance(0.2) ? NEVER_IDLE : "0";
      case "idmp-duration" -> "86400";
      case "pid" -> clocksJump ? "p" + ++serial : "p";
      case "iid" -> random.pick(List.of("i", "j"));
      case "consumer", "consumername" -> random.pick(List.of("a", "b"));
      case "id" -> {
        if (row.name().equals("xadd")) {
          yield 3 + ++serial + "-1";
        }
        yield reads && row.isWrite() && random.chance(0.7) ? ">" : null;
      }
      default -> null;
    };
  }
}
