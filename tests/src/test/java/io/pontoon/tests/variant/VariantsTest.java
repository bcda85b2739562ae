package io.pontoon.tests.variant;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.DistantScenarios;
import io.pontoon.tests.sim.NodeScenarios;
import io.pontoon.tests.sim.TransactionScenarios;
import io.pontoon.tests.sim.run.LevelledSimulation;
import io.pontoon.tests.sim.run.Simulation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.slf4j.LoggerFactory;

/**
 * Each variant is caught within the number of seeds that it states, and for its reason. They take
 * turns: a build runs one in so many, which ones the seed of its tests says; all run with {@code
 * -Dvariants.turns=1}, which {@code -Plong} sets. One alone runs with {@code -Dvariant='part of its
 * name'}; with {@code -Dvariants.report=true} what was seen is written down in {@code
 * tests/target/variants.md}.
 */
@Tag("integration")
class VariantsTest {
  private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(VariantsTest.class);
  private static final int AT_ONCE = 2;
  private static final String ONLY = System.getProperty("variant", "");
  private static final boolean WRITE = Boolean.getBoolean("variants.report");
  private static final int TURNS =
      WRITE || !ONLY.isEmpty() ? 1 : Integer.getInteger("variants.turns", 40);

  /** The scenarios test the product and are cheap, so their turn comes more often. */
  private static final int SCENARIO_TURNS = 12;

  /** Enough to tell how many seeds one takes, which is what bounds are set by. */
  private static final int CATCHES = Integer.getInteger("variants.catches", WRITE ? 8 : 1);

  private static final String CORE = "The core of one group";
  private static final String MEMBERSHIP = "A group's change of who belongs to it";
  private static final String CLUSTER = "The whole cluster";
  private static final String SLOTS = "The whole cluster while slots move";

  private static final String RULES = "The whole cluster while the prefix rules change";
  private static final String SCANS = "Scans while placement changes";
  private static final String TRANSACTIONS = "Transactions, and clients that wait";
  private static final String OVER_GROUPS = "Transactions over several groups";
  private static final String COMMANDS = "Every data command, against one keyspace";
  private static final String PAGES = "Values that get each other's pages";
  private static final String MESSAGES = "Messages, keyspace events and client-side caching";
  private static final String SCRIPTS = "Scripts";
  private static final String RUNS = "The order of pipelines";
  private static final String RACES = "Pipelines that race on a few keys";
  private static final String ARCHIVE = "The cuts of an archive";
  private static final String SEARCH = "Search, and documents in transactions";
  private static final String SCENARIOS = "Transactions over several groups, in scenarios";
  private static final String NODES = "The life of a node, in scenarios";
  private static final String LINKS = "Availability when a zone or a link fails";
  private static final String TIERING = "Cold values on disk";
  private static final String READS = "The whole cluster when clients choose how strong reads are";

  /** In the order of the page. */
  private static final List<String> TABLES =
      List.of(
          CORE,
          MEMBERSHIP,
          CLUSTER,
          SLOTS,
          RULES,
          SCANS,
          TRANSACTIONS,
          READS,
          OVER_GROUPS,
          COMMANDS,
          PAGES,
          MESSAGES,
          SCRIPTS,
          RUNS,
          RACES,
          ARCHIVE,
          SEARCH,
          SCENARIOS,
          NODES,
          LINKS,
          TIERING);

  private static final SortedMap<String, List<Hunt.Result>> RESULTS =
      new TreeMap<>(Comparator.comparing(TABLES::indexOf));

  private static Level level;

  /** Simulated machines stop and complain all the time. */
  @BeforeAll
  static void quiet() {
    level = nodes().getLevel();
    nodes().setLevel(Level.OFF);
  }

  private static Logger nodes() {
    return (Logger) LoggerFactory.getLogger("io.pontoon.node");
  }

  @TestFactory
  Stream<DynamicTest> ofTheRaftCoreAreCaught() {
    return hunts(CORE, RaftVariants.SIMULATION, RaftVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofMembershipAreCaught() {
    return hunts(MEMBERSHIP, RaftVariants.SIMULATION, MembershipVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofTheWholeClusterAreCaught() {
    return hunts(CLUSTER, ClusterVariants.SIMULATION, ClusterVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofSlotsOnTheirWayAreCaught() {
    return hunts(SLOTS, ClusterVariants.SIMULATION, SlotVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofLinksAreCaught() {
    return hunts(LINKS, LinkVariants.SIMULATION, LinkVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofRuleChangesAreCaught() {
    return hunts(RULES, RuleVariants.SIMULATION, RuleVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofScansAreCaught() {
    return hunts(SCANS, ScanVariants.SIMULATION, ScanVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofTransactionsAreCaught() {
    return Stream.concat(
        hunts(TRANSACTIONS, ClusterVariants.SIMULATION, TransactionVariants.ALL),
        hunts(TRANSACTIONS, RunVariants.SCENARIOS, PopVariants.IN_SCENARIOS));
  }

  @TestFactory
  Stream<DynamicTest> ofReadsAtLevelsAreCaught() {
    return hunts(READS, ReadVariants.SIMULATION, ReadVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofScriptsAreCaught() {
    return Stream.concat(
        hunts(SCRIPTS, ScriptVariants.SIMULATION, ScriptVariants.ALL),
        hunts(SCRIPTS, RunVariants.SCENARIOS, ScriptVariants.IN_SCENARIOS));
  }

  @TestFactory
  Stream<DynamicTest> ofRunsAreCaught() {
    return Stream.concat(
        hunts(RUNS, RunVariants.SIMULATION, RunVariants.ALL),
        hunts(RUNS, RunVariants.SCENARIOS, RunVariants.IN_SCENARIOS));
  }

  @TestFactory
  Stream<DynamicTest> ofRacesAreCaught() {
    return hunts(RACES, RaceVariants.SIMULATION, RaceVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofArchiveCutsAreCaught() {
    return hunts(ARCHIVE, ArchiveVariants.SIMULATION, ArchiveVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofSearchAreCaught() {
    return hunts(SEARCH, SearchVariants.SIMULATION, SearchVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofTransactionsOverGroupsAreCaught() {
    return hunts(OVER_GROUPS, TransactionVariants.SIMULATION, TransactionVariants.OVER_GROUPS);
  }

  @TestFactory
  Stream<DynamicTest> ofCommandsAreCaught() {
    return hunts(COMMANDS, CommandVariants.SIMULATION, CommandVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofPageIdsAreCaught() {
    return hunts(PAGES, PageVariants.SIMULATION, PageVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofMessagesAreCaught() {
    return hunts(MESSAGES, MessageVariants.SIMULATION, MessageVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> inScenariosAreCaught() {
    return hunts(SCENARIOS, TransactionVariants.SCENARIOS, TransactionVariants.IN_SCENARIOS);
  }

  @TestFactory
  Stream<DynamicTest> ofNodesAreCaught() {
    return hunts(NODES, NodeVariants.SCENARIOS, NodeVariants.ALL);
  }

  @TestFactory
  Stream<DynamicTest> ofTieringAreCaught() {
    return Stream.concat(
        hunts(TIERING, ClusterVariants.SIMULATION, TierVariants.IN_WORLDS),
        hunts(TIERING, TierVariants.SCENARIOS, TierVariants.IN_SCENARIOS));
  }

  /** These are regression tests, so all of them run in every build. */
  @TestFactory
  Stream<DynamicTest> theClusterPassesTheNodeScenarios() {
    return NodeVariants.ALL.stream()
        .map(Variant::faults)
        .map(name -> DynamicTest.dynamicTest(name, () -> passNodeScenario(name)));
  }

  private static void passNodeScenario(String name) {
    for (int seed = 1; seed <= Integer.getInteger("sim.worlds", 1); seed++) {
      assertNull(NodeScenarios.run(seed, name, 0), name);
    }
  }

  /** {@code -Dsim.worlds} plays each in more worlds. */
  @Test
  void theClusterBearsTheScenarios() {
    for (Variant variant :
        inTurn(TransactionVariants.IN_SCENARIOS, Math.min(TURNS, SCENARIO_TURNS))) {
      for (int seed = 1; seed <= Integer.getInteger("sim.worlds", 1); seed++) {
        assertNull(TransactionScenarios.run(seed, variant.faults(), 0), variant.faults());
      }
    }
  }

  /** One in {@link #TURNS}. */
  private static List<Variant> inTurn(List<Variant> variants) {
    return inTurn(variants, TURNS);
  }

  /** Each table has an offset of its own, or the short ones would all run in the same builds. */
  private static List<Variant> inTurn(List<Variant> variants, int turns) {
    long offset =
        Long.getLong("variants.turn", TestSeed.VALUE) + variants.getFirst().name().hashCode();
    return IntStream.range(0, variants.size())
        .filter(i -> Math.floorMod(offset + i, turns) == 0)
        .mapToObj(variants::get)
        .filter(variant -> variant.name().contains(ONLY))
        .toList();
  }

  /** All start at once, as many as there are threads at a time, and are told in their order. */
  private static Stream<DynamicTest> hunts(
      String title, String simulation, List<Variant> variants) {
    ExecutorService threads =
        Executors.newFixedThreadPool(AT_ONCE, Thread.ofPlatform().daemon().factory());
    List<DynamicTest> tests = new ArrayList<>();
    for (Variant variant : inTurn(variants)) {
      Callable<Hunt.Result> hunt = () -> Hunt.hunt(simulation, variant, CATCHES);
      Future<Hunt.Result> result = threads.submit(hunt);
      tests.add(DynamicTest.dynamicTest(variant.name(), () -> judge(title, result)));
    }
    threads.shutdown();
    return tests.stream();
  }

  private static void judge(String title, Future<Hunt.Result> future) throws InterruptedException {
    Hunt.Result result;
    try {
      result = future.get();
    } catch (ExecutionException broken) {
      throw new AssertionError(broken.getCause().getMessage(), broken.getCause());
    }
    RESULTS.computeIfAbsent(title, first -> new ArrayList<>()).add(result);
    assertTrue(
        result.caught(),
        () ->
            "not caught for its reason in "
                + result.variant().seeds()
                + " seeds; seen: "
                + result.seen());
    assertTrue(
        !WRITE || result.isBoundWide(),
        () -> "takes " + result.mean() + " seeds, too many for " + result.variant().seeds());
  }

  @AfterAll
  static void table() {
    nodes().setLevel(level);
    LOG.info(
        "broken variants, and the seed that caught each:\n{}",
        RESULTS.values().stream()
            .flatMap(List::stream)
            .map(Hunt.Result::told)
            .collect(Collectors.joining("\n")));
    if (ONLY.isEmpty() && WRITE) {
      VariantsPage.write(TABLES, RESULTS);
    }
  }

  /** A changed test would otherwise be noticed only when its variant has its turn. */
  @Test
  void theTestsThatTheyNameCanBeRun() {
    assertAll(
        Stream.of(PopVariants.IN_SCENARIOS, ScriptVariants.IN_SCENARIOS, RunVariants.IN_SCENARIOS)
            .flatMap(List::stream)
            .map(variant -> () -> DistantScenarios.find(variant.faults())));
  }

  /** Also of those whose turn it is not. */
  @Test
  void whatTheyReplaceIsThere() {
    assertAll(
        Stream.of(
                RaftVariants.ALL,
                MembershipVariants.ALL,
                ClusterVariants.ALL,
                SlotVariants.ALL,
                RuleVariants.ALL,
                ScanVariants.ALL,
                TransactionVariants.ALL,
                TransactionVariants.OVER_GROUPS,
                TransactionVariants.IN_SCENARIOS,
                CommandVariants.ALL,
                PageVariants.ALL,
                ReadVariants.ALL,
                MessageVariants.ALL,
                ScriptVariants.ALL,
                ScriptVariants.IN_SCENARIOS,
                RunVariants.ALL,
                RunVariants.IN_SCENARIOS,
                PopVariants.IN_SCENARIOS,
                RaceVariants.ALL,
                ArchiveVariants.ALL,
                SearchVariants.ALL,
                NodeVariants.ALL,
                LinkVariants.ALL,
                TierVariants.IN_WORLDS,
                TierVariants.IN_SCENARIOS)
            .flatMap(List::stream)
            .<Executable>map(variant -> () -> Build.edited(variant)));
  }

  /** So that what is caught is the change and not the way in which it is compiled and loaded. */
  @Test
  void whatIsNotBrokenIsNotCaught() throws ReflectiveOperationException {
    assertNull(Hunt.hunt(RaftVariants.SIMULATION, RaftVariants.ALL.getFirst().unbroken(20)).seen());
  }

  @Tag("long")
  @Test
  void aClusterThatIsNotBrokenIsNotCaught() throws ReflectiveOperationException {
    assertNull(
        Hunt.hunt(ClusterVariants.SIMULATION, ClusterVariants.ALL.getFirst().unbroken(4)).seen());
  }

  /** The faults that a variant is put under are none that the code as it is could not bear. */
  @Test
  void theClusterBearsTheFaultsThatCatchTheVariants() {
    Stream.of(ClusterVariants.ALL, SlotVariants.ALL, TransactionVariants.ALL)
        .flatMap(variants -> inTurn(variants).stream())
        .parallel()
        .forEach(variant ->
            assertNull(Simulation.run(1, variant.faults(), variant.seconds()), variant.name()));
    inTurn(ReadVariants.ALL).stream()
        .parallel()
        .forEach(variant -> {
          for (long seed = 1; seed <= 3; seed++) {
            assertNull(
                LevelledSimulation.run(seed, variant.faults(), variant.seconds()),
                variant.name() + ", seed " + seed);
          }
        });
  }

  @Test
  void aVariantThatDoesNotApplyIsAnError() {
    Variant first = RaftVariants.ALL.getFirst();
    String find = first.edits().getFirst().find();
    for (Variant broken :
        List.of(
            Variant.of("gone", first.source(), find + " and more", "", 1, ""),
            Variant.of("twice", first.source(), "ballot", "", 1, ""),
            Variant.of("no source", "node/Nothing.java", "x", "", 1, ""),
            Variant.of("no Java", first.source(), find, "} {", 1, ""),
            Variant.of(
                "not used",
                "node/src/main/java/io/pontoon/node/wal/Fsync.java",
                "enum Fsync",
                "enum Fsync",
                1,
                ""))) {
      assertThrows(
          IllegalStateException.class,
          () -> Hunt.hunt(RaftVariants.SIMULATION, broken),
          broken.name());
    }
  }
}
