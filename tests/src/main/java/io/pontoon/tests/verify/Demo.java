package io.pontoon.tests.verify;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.MemberRow;
import io.pontoon.ops.client.Replication;
import io.pontoon.ops.client.RouterClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The steps of {@code pontoon demo}. The cluster, the faults, the clients and the checker are those
 * of {@code pontoon verify}; the faults follow a fixed script, and each waits for its effect.
 */
@NullMarked
final class Demo {
  private static final int WATCH_SECONDS = 3;
  private static final int STEP_SECONDS_MAX = 90;
  private static final long POLL_NANOS = 100_000_000;
  private static final List<String> PROCESSES = List.of("node1", "node2", "node3", "router1");
  private static final Pattern LEADER = Pattern.compile("^STATE:3 .* LEADER:(node[0-9]+) ");

  /**
   * The demo's plan. It uses the router's usual deadline, which outlasts a failover, so clients see
   * a pause and no error.
   */
  private static final Plan PLAN =
      new Plan(
          /* seconds= */ 60,
          /* kinds= */ Set.of(),
          /* nodes= */ 3,
          /* routers= */ 1,
          /* groups= */ 3,
          /* clients= */ 32,
          /* rate= */ 1_000,
          /* seed= */ 0,
          /* namespaces= */ false,
          Map.of("router.deadline", RouterConfig.DEADLINE.defaultText(), "lanes", "1"));

  private final Path dir;
  private final Watchdog watchdog;
  private final PrintWriter out;
  private final DemoOutput output;
  private final List<String> objections = new ArrayList<>();

  Demo(Path dir, Watchdog watchdog, PrintWriter out) {
    this.dir = dir;
    this.watchdog = watchdog;
    this.out = out;
    this.output = new DemoOutput(out);
  }

  /** Returns whether every check has passed. The caller's watchdog stops the processes. */
  boolean run() throws IOException, StartupException {
    step(1, "Starting three nodes and a router, each a process of its own");
    say("Each of three groups holds a third of the keys, and has a replica on every node.");
    say("Their files are in " + dir + ". Ctrl-C stops and deletes everything.");
    World world = World.start(PLAN, dir, watchdog, null);
    world.tend();
    say(
        "Ready. Any Redis client can connect: redis-cli -p "
            + world.routers().getFirst().getPort());
    Path file = dir.resolve("history.jsonl");
    long writes;
    try (HistoryWriter history = new HistoryWriter(file)) {
      Keys keys = Keys.ofAppends(PLAN.groups(), Proof.groupOf(PLAN));
      Clients clients = new Clients(world::routers, PLAN.answerMillis(), history, keys);
      step(2, "Writing and reading from " + PLAN.clients() + " clients");
      say("Each write appends a unique number to a key, and two nodes sync it before its reply.");
      say(
          "The clients send about %d writes and as many reads per second, and never repeat one."
              .formatted(PLAN.rate() / 2));
      clients.start(PLAN.clients(), PLAN.rate(), new SplittableRandom());
      try (var _ = new DemoProgress(history, output)) {
        watch(world);
        killLeader(world);
        cutOffLeader(world);
        addNode(world);
      } finally {
        clients.stop();
      }
      step(6, "Reading every key, and checking every reply that a client got");
      int unread = clients.readAll(STEP_SECONDS_MAX);
      if (unread > 0) {
        objections.add(unread + " keys could not be read at the end");
      }
      writes = history.acknowledgedWrites();
    }
    world.tend();
    objections.addAll(world.remarks());
    return conclude(new Report(Judge.judge(file), objections, List.of()), writes, out);
  }

  private void killLeader(World world) throws StartupException {
    String leader = await(world, "an election", () -> leader(world));
    step(3, "Killing " + leader + ", the leader of group 1, with SIGKILL");
    say("The other replicas elect a new leader, and the router sends it the pending commands.");
    world.begin(new Fault.Kill(List.of(leader)));
    awaitSuccessor(world, leader);
    say("Restarting " + leader + ". It reads its log, and fetches the writes that it has missed.");
    heal(world, leader);
  }

  private void cutOffLeader(World world) throws StartupException {
    String leader = await(world, "an election", () -> leader(world));
    step(4, "Cutting " + leader + ", which now leads group 1, off the network");
    say("It keeps running, but cannot acknowledge a write without a majority.");
    List<Fault.Cut> cuts = new ArrayList<>();
    for (String other : PROCESSES) {
      if (!other.equals(leader)) {
        cuts.addAll(List.of(new Fault.Cut(leader, other), new Fault.Cut(other, leader)));
      }
    }
    world.begin(new Fault.Partition(leader, cuts));
    awaitSuccessor(world, leader);
    say("Reconnecting " + leader + ".");
    heal(world, leader);
  }

  private void addNode(World world) throws IOException, StartupException {
    step(5, "Adding a fourth node");
    say("The cluster moves replicas to it while the clients keep writing.");
    String node = world.addNode();
    await(
        world,
        "the move of a replica to " + node,
        () ->
            Optional.ofNullable(MemberRow.read(ask(world, "NODES")).get(node))
                .filter(row -> row.isAlive() && row.groups() > 0));
    awaitCaughtUp(world, node);
    watch(world);
  }

  private void awaitSuccessor(World world, String former) throws StartupException {
    String next =
        await(world, "an election", () -> leader(world).filter(name -> !name.equals(former)));
    if (world.awaitAnswers(Proof.oneKeyOfEach(PLAN), STEP_SECONDS_MAX) < 0) {
      throw late("a write without " + former);
    }
    say(next + " has taken over, and every group accepts writes.");
    watch(world);
  }

  private void heal(World world, String node) throws StartupException {
    world.heal();
    awaitCaughtUp(world, node);
  }

  /**
   * Waits until every replica answers, and then until each has all entries that its leader had at
   * that moment.
   */
  private void awaitCaughtUp(World world, String node) throws StartupException {
    Supplier<Optional<Replication>> whole =
        () ->
            Optional.of(Replication.read(ask(world, "INFO", "raft"))).filter(Replication::isWhole);
    Map<String, Long> ends = await(world, "reaching " + node, whole).ends();
    await(world, "updating " + node, () -> whole.get().filter(now -> now.hasReached(ends)));
    say(node + " has caught up.");
  }

  private static Optional<String> leader(World world) {
    return LEADER
        .matcher(String.join("", ask(world, "RAFT", "RAFT_STATUS", "1")))
        .results()
        .map(match -> match.group(1))
        .findFirst();
  }

  private static List<String> ask(World world, String... command) {
    return new RouterClient(world.routers(), Access.OPEN).ask(command).lines();
  }

  private <T> T await(World world, String what, Supplier<Optional<T>> poll)
      throws StartupException {
    long start = Clock.system().monotonicNanos();
    while (secondsSince(start) < STEP_SECONDS_MAX) {
      world.tend();
      Optional<T> result = poll.get();
      if (result.isPresent()) {
        return result.get();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw late(what);
  }

  private static StartupException late(String what) {
    return new StartupException(what + " took more than " + STEP_SECONDS_MAX + " s");
  }

  /** Lets the clients work for a while, so that the user can read along. */
  private static void watch(World world) throws StartupException {
    long start = Clock.system().monotonicNanos();
    while (secondsSince(start) < WATCH_SECONDS) {
      world.tend();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static long secondsSince(long start) {
    return (Clock.system().monotonicNanos() - start) / 1_000_000_000;
  }

  /** Prints the verdict, and returns whether it is good. */
  static boolean conclude(Report report, long writes, PrintWriter out) {
    if (!report.isRight() || writes == 0) {
      report.print(out);
      out.printf(
          Locale.ROOT, "%nFAILED: the %,d acknowledged writes were not confirmed.%n", writes);
      out.flush();
      return false;
    }
    Findings findings = report.findings();
    out.printf(
        Locale.ROOT,
        """
            Of %,d commands, %,d were refused, and %,d got no definite reply.
            The slowest reply took %.1f s. No read was stale.

        OK: each of the %,d acknowledged writes took effect exactly once.
        Next, 'pontoon dev' starts a cluster for your own application.
        """,
        findings.operations(),
        findings.refused(),
        findings.indeterminate(),
        findings.availability().longest() / 1e9,
        writes);
    out.flush();
    return true;
  }

  private void step(int number, String title) {
    output.line("\n[" + number + "/6] " + title);
  }

  private void say(String line) {
    output.line("    " + line);
  }
}
