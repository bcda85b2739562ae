package io.pontoon.tests.sim.oracle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CommandClient.Pace;
import io.pontoon.tests.sim.oracle.CommandCounts.Count;
import io.pontoon.tests.sim.oracle.CommandSource.Scope;
import io.pontoon.tests.sim.oracle.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Clients that send every data command in short rounds, each of which the oracle checks. */
@NullMarked
public final class CommandWork {
  /** Keys whose slots and prefixes the injected faults should target. */
  public static final List<String> KEYS = RoundKeys.TAGS;

  private static final long MILLI = 1_000_000;
  private static final long STEP = 100 * MILLI;
  private static final long ENDS_WITHIN = 60_000 * MILLI;

  /**
   * The mean time between rounds when the simulation also has other clients. The pause limits the
   * run time that the rounds add. After an outage, rounds run more often until they have caught up.
   */
  private static final long ROUND_NANOS = 800 * MILLI;

  private static final int FIRST_CLIENT = 12_000;
  private static final int CLIENTS = 4;
  private static final int LAST_ROUNDS = 2;

  private final SimWorld world;
  private final SimRandom random;
  private final boolean isAlone;
  private final List<CommandClient> clients;
  private final CommandSource commands;
  private final Scripts scripts;
  private final Databases databases;
  private final Excuses excuses;
  private final CommandCounts counts = new CommandCounts();

  private @Nullable Round round;
  private @Nullable SimFailure failure;
  private long nextRoundAt;

  /** The cluster versions that nodes and routers have had during the round. */
  private final SortedSet<Integer> versions = new TreeSet<>();

  /**
   * The Redis version that the cluster last announced. It is remembered because all nodes may be
   * down when a round ends.
   */
  private RedisVersion announced = RedisVersion.V8_8;

  private int preparing;
  private boolean isRunning;
  private boolean isStopped;

  /** {@code isAlone} is true if the world has no other clients, whose keys must not be flushed. */
  public CommandWork(SimWorld world, boolean isAlone) {
    this.world = world;
    this.random = world.chance().stream("commands");
    this.isAlone = isAlone;
    this.clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> new CommandClient(world, FIRST_CLIENT + i))
            .toList();
    this.commands = new CommandSource(random, world.plan().has(FaultKind.CLOCK_JUMP));
    commands.growSortedKeys(world.plan().hasSmallPieces());
    this.scripts = new Scripts(random);
    this.databases = new Databases(random, isAlone);
    this.excuses = new Excuses(world);
  }

  public CommandCounts counts() {
    return counts;
  }

  /** Makes all rounds copy large values among the keys of a few slots. */
  public void concentrateOnPages() {
    commands.concentrateOnPages();
    // Check after every entry, since the next copy often replaces a damaged value before any read.
    world.watch().checkEveryEntry();
  }

  /** Runs rounds until the faults end. */
  public void start() {
    if (isStopped || failure != null || world.nemesis().isHealed()) {
      return;
    }
    Scope whole = isAlone && random.chance(0.1) ? Scope.EVERYTHING : Scope.DATABASES;
    nextRoundAt += isAlone ? 0 : random.around(ROUND_NANOS);
    prepare(
        random.chance(0.12) && world.mayLockAllKeys() ? whole : Scope.KEYS,
        () -> world.at(nextRoundAt, this::start));
  }

  /**
   * Waits for the last round, and throws the first failure. Failures are held back until now so
   * that the more specific checkers can report the same bug first.
   */
  public void check() {
    isStopped = true;
    long deadline = world.time() + ENDS_WITHIN;
    while (isRunning) {
      if (world.time() > deadline) {
        throw new SimFailure(
            "no answer",
            "a generated command has no reply long after the last fault: "
                + (round == null ? List.of() : round.operations()));
      }
      world.until(world.time() + STEP);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Runs rounds with {@code FLUSHALL}, once no other client needs its keys, and disconnects. */
  public void finish() {
    check();
    for (int i = 0; i < LAST_ROUNDS; i++) {
      prepare(Scope.EVERYTHING, () -> {});
      check();
    }
    clients.forEach(CommandClient::hangUp);
  }

  /** Connects the clients, and has them select the round's database. */
  private void prepare(Scope scope, Runnable then) {
    List<Integer> two = databases.draw(scope != Scope.KEYS, world.now());
    if (two.isEmpty()) {
      world.after(STEP, then);
      return;
    }
    isRunning = true;
    versions.clear();
    noteVersions();
    commands.clusterVersion(versions.isEmpty() ? ClusterVersion.FLOOR : versions.first());
    RoundKeys keys = commands.beginRound(scope, two);
    List<CommandClient> ready = new ArrayList<>();
    preparing = clients.size();
    for (CommandClient client : clients) {
      if (random.chance(0.03)) {
        client.hangUp();
      }
      client.connect();
      Operation select = Operation.of(Call.of(0, "select", Integer.toString(keys.home())));
      Runnable selected =
          () -> {
            if (!client.takeMisled() && succeeded(select)) {
              ready.add(client);
            }
            if (--preparing == 0) {
              clear(scope, keys, ready, then);
            }
          };
      client.send(List.of(select), Pace.AT_ONCE, _ -> {}, selected);
    }
  }

  /**
   * Deletes old keys and loads the Lua functions. A round that lists, flushes or swaps databases
   * needs them empty.
   */
  private void clear(Scope scope, RoundKeys keys, List<CommandClient> ready, Runnable then) {
    if (ready.isEmpty()) {
      abandon(then);
      return;
    }
    List<Operation> chores = new ArrayList<>();
    Operation load = Operation.of(Call.of(0, "function", "load", "REPLACE", Scripts.LIBRARY));
    if (!scripts.hasLibrary()) {
      chores.add(load);
    }
    Operation flush = inBoth(keys, List.of("flushdb"));
    if (scope != Scope.KEYS) {
      chores.add(flush);
    }
    Runnable cleared =
        () -> {
          if (succeeded(load)) {
            scripts.libraryLoaded();
          }
          if (scope == Scope.KEYS || succeeded(flush)) {
            run(scope, keys, ready, then);
            return;
          } else if (flush.outcome() == Outcome.UNKNOWN) {
            databases.quarantine(keys.databases(), world.now());
          }
          abandon(then);
        };
    ready.getFirst().send(chores, Pace.AT_ONCE, _ -> {}, cleared);
  }

  private void abandon(Runnable then) {
    isRunning = false;
    world.after(STEP, then);
  }

  private static boolean succeeded(Operation operation) {
    Reply reply = operation.reply;
    return reply != null && !reply.isError();
  }

  /**
   * Builds a transaction that runs a command in both databases of a round, starting in the first.
   */
  private static Operation inBoth(RoundKeys keys, List<String> words) {
    List<Part> parts = new ArrayList<>();
    for (int database : keys.databases()) {
      parts.add(Part.of(Call.of(database, words)));
      parts.add(Part.of(Call.of(database, "select", Integer.toString(keys.other(database)))));
    }
    return Operation.transaction(parts);
  }

  private void run(Scope scope, RoundKeys keys, List<CommandClient> ready, Runnable then) {
    OperationSource source = new OperationSource(random, commands, scripts, keys);
    round = new Round(world, random, source, ready);
    Round started = round;
    versions.clear();
    noteVersions(started);
    started.start(() -> {
      judge(keys, started);
      checkStructures(keys);
      if (scope != Scope.KEYS && started.hasUnknownWrite()) {
        quarantine(keys, started);
      }
      delete(keys, ready.getFirst(), then);
    });
  }

  /**
   * Records the cluster versions in use, repeatedly until the round ends. One reading is not
   * enough, because a node may restart with an old cluster map that has a lower version.
   */
  private void noteVersions(Round during) {
    if (isRunning && during.equals(round)) {
      noteVersions();
      world.after(STEP, () -> noteVersions(during));
    }
  }

  private void noteVersions() {
    ClusterMap map = world.newestMap();
    announced = map == null ? announced : RedisVersion.of(map.settings());
    world.nodes().stream()
        .filter(node -> node.core() != null && node.core().isInMap())
        .forEach(node -> versions.add(node.core().map().effectiveVersion()));
    world.routers().stream()
        .filter(router -> router.core() != null)
        .flatMap(router -> router.core().clientGateway().loops().stream())
        .map(loop -> loop.clusterClient().table())
        .filter(Objects::nonNull)
        .forEach(routes -> versions.add(routes.map().effectiveVersion()));
  }

  private void judge(RoundKeys keys, Round ended) {
    noteVersions();
    if (ended.operations().isEmpty()) {
      return; // all clients had lost their connections
    }
    boolean isMisled = !clients.stream().filter(CommandClient::takeMisled).toList().isEmpty();
    if (world.plan().hasMemoryPressure()
        && ended.operations().stream().anyMatch(CommandWork::isUnknownScript)) {
      counts.add(Count.ROUNDS_SKIPPED_FOR_AN_UNKNOWN_SCRIPT_AT_MAXMEMORY);
    } else if (versions.size() != 1) {
      counts.add(Count.ROUNDS_SKIPPED_FOR_TWO_CLUSTER_VERSIONS);
    } else if (!isMisled) {
      try {
        requireService(ended);
        askOracle(keys, ended.operations());
      } catch (SimFailure failed) {
        world.say(failed::getMessage);
        failure = failed;
      }
    } else {
      counts.add(Count.ROUNDS_SKIPPED_FOR_A_REFUSED_SELECT_OR_MULTI);
    }
  }

  /**
   * Checks the stores' structure before the round's keys are deleted, because two values can share
   * pages without a wrong reply.
   */
  private void checkStructures(RoundKeys keys) {
    ClusterMap map = world.newestMap();
    if (commands.isLarge() && map != null) {
      world
          .watch()
          .checkStructures(
              keys.names().stream()
                  .map(key -> map.slots().of(map.slotOf(key.getBytes(ISO_8859_1))))
                  .collect(Collectors.toSet()));
    }
  }

  private void askOracle(RoundKeys keys, List<Operation> operations) {
    operations.forEach(excuses::mark);
    Oracle oracle =
        new Oracle(keys, operations, this::isDisrupted, world.evictions()::hasInAnyDatabase);
    oracle.check(counts, versions.first(), announced);
    ClusterMap map = world.newestMap();
    if (map != null) {
      ToIntFunction<String> slots = key -> map.slotOf(key.getBytes(ISO_8859_1));
      ToIntFunction<String> groups = key -> map.slots().of(slots.applyAsInt(key));
      oracle.rarePaths().count(counts, world.coverage(), slots, groups);
    }
  }

  /**
   * Whether the operation has a script, writes, and has an unknown outcome. At {@code maxmemory},
   * the effect of such an operation cannot be replayed: the script may have caught an OOM error and
   * continued.
   */
  private static boolean isUnknownScript(Operation operation) {
    return operation.outcome() == Outcome.UNKNOWN
        && operation.writes()
        && operation.parts.stream().anyMatch(part -> part.kind() != Part.Kind.COMMAND);
  }

  private void requireService(Round ended) {
    for (Operation operation : ended.operations()) {
      Reply reply = operation.reply;
      if (world.plan().isFaultless()
          && reply != null
          && (reply.isIndeterminate() || Operation.isRefusal(reply))
          && !reply.text().startsWith("NOSCRIPT")) {
        throw new SimFailure("an error without a fault", operation.toString());
      }
    }
  }

  /**
   * Whether a fault allows the operation to be reordered with others of its connection. That never
   * happens with a single group.
   */
  private boolean isDisrupted(Operation operation) {
    boolean hasOneGroup =
        world.plan().groups() == 2
            && !world.plan().has(FaultKind.GROUPS)
            && !world.plan().has(FaultKind.AUTO_SHARDS);
    return !hasOneGroup && world.disruptions().overlap(operation.sentAt, operation.endedAt);
  }

  private void quarantine(RoundKeys keys, Round ended) {
    databases.quarantine(keys.databases(), world.now());
    if (ended.operations().stream()
        .filter(operation -> operation.outcome() == Outcome.UNKNOWN)
        .flatMap(operation -> operation.calls.stream())
        .anyMatch(call -> call.is("flushall"))) {
      databases.quarantineAll(world.now());
    }
  }

  /** Deletes the round's keys. Keys that remain after a fault do no harm. */
  private void delete(RoundKeys keys, CommandClient client, Runnable then) {
    List<String> words = Stream.concat(Stream.of("del"), keys.names().stream()).toList();
    Runnable deleted =
        () -> {
          isRunning = false;
          then.run();
        };
    client.send(List.of(inBoth(keys, words)), Pace.AT_ONCE, _ -> {}, deleted);
  }
}
