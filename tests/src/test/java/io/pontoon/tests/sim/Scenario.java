package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.RuleChange.Phase;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.NetworkQuality;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.work.WorldClients;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/**
 * A simulated cluster of three nodes, two groups and two routers in which nothing happens but what
 * a test says.
 */
public abstract class Scenario {
  public static final long MILLI = 1_000_000;
  public static final long SECOND = 1_000 * MILLI;

  public SimWorld world;
  public SimRandom chance;
  public UnaryOperator<RouterConfig> routerSettings = config -> config;
  public int nodeCount = 3;
  int routerCount = 2;

  private final List<Asked> asked = new ArrayList<>();
  private int names;
  private Work workload;

  public final void start(long seed) {
    start(seed, config -> config);
  }

  public final void start(long seed, UnaryOperator<NodeConfig> settings) {
    start(seed, 2, settings);
  }

  public final void start(long seed, int shards, UnaryOperator<NodeConfig> settings) {
    Plan plan =
        Plan.draw(
            seed,
            new Settings(
                nodeCount, routerCount, 1, shards + 1, SECOND, EnumSet.noneOf(FaultKind.class)));
    // A scenario's large commands would outlast its waits in the smallest pieces that a seed draws.
    long pieceBytes = RouterConfig.defaults().get(RouterConfig.PIECE_BYTES);
    RouterConfig patient =
        routerSettings.apply(
            plan.routerConfig()
                .with(RouterConfig.DEADLINE, 5_000)
                .with(RouterConfig.PIECE_BYTES, pieceBytes));
    plan = plan.inAHurry(plan.latency(), plan.thinkNanos(), plan.lookers(), patient);
    boot(
        plan.with(
            settings.apply(
                plan.nodeConfig()
                    .with(NodeConfig.SESSION_EXPIRY, 3_600_000)
                    .with(NodeConfig.MEMORY_BUFFERS_MAX, 256L << 20)
                    .with(PlacementConfig.PINS, PlacementConfig.PinMode.MANUAL))));
    pass(3 * SECOND);
    world.nemesis().calm(); // a slot stays where it is sent
  }

  /** Creates the plan's world and starts its nodes and routers. */
  final void boot(Plan plan) {
    boot(plan, () -> {});
  }

  /** The same, with something to do before the processes start. */
  final void boot(Plan plan, Runnable prepare) {
    world = new SimWorld(plan, new Trace(false));
    prepare.run();
    workload = new WorldClients(world).workload();
    chance = world.chance().stream("rounds");
    world.nodes().forEach(SimNode::start);
    world.routers().forEach(SimRouter::start);
  }

  @AfterEach
  final void close() {
    if (world != null) {
      world.close();
    }
  }

  public final SimRouter router(int number) {
    return world.routers().get(number - 1);
  }

  public final SimNode leader(int group) {
    await("a leader", () -> world.watch().leaderOf(group) != null);
    return world.watch().leaderOf(group);
  }

  /**
   * What one says to the other from now on arrives in order, but not before so much time has
   * passed.
   */
  public final void delay(SimProcess from, SimProcess to, long nanos) {
    ends(from, to).forEach(end -> end.lastArrival = world.time() + nanos);
  }

  /** Adds this latency to all commands from one process to the other. */
  public final void lag(SimProcess from, SimProcess to, long nanos) {
    world.network().networkQuality().slowLink =
        new NetworkQuality.SlowLink(from.index(), to.index(), nanos);
  }

  /** Their connections break, and there are no new ones until the network is healed. */
  public final void separate(SimProcess one, SimProcess other) {
    world.network().cut(one, other);
    world.network().cut(other, one);
    ends(one, other).forEach(world.network()::reset);
  }

  private static List<SimConnection.End> ends(SimProcess from, SimProcess to) {
    return from.processRun().ends().stream()
        .filter(end -> end.other().processRun.process() == to)
        .toList();
  }

  public static int slotOf(String key) {
    return Slots.plain(key.getBytes(StandardCharsets.US_ASCII));
  }

  public final int groupOf(String key) {
    return world.watch().map().slots().of(slotOf(key));
  }

  /** A new one in this group. */
  public final String key(int group) {
    String key;
    do {
      key = "key" + ++names;
    } while (groupOf(key) != group);
    return key;
  }

  public final void move(String key) {
    world.nemesis().request(new MapChange.Depart(slotOf(key), 1, 2));
  }

  /** Multiplies the time that each task of the process takes. */
  public final void slow(SimProcess process, int factor) {
    process.processRun().slowness(factor);
  }

  public final void pass(long nanos) {
    world.until(world.time() + nanos);
  }

  public final void await(String what, BooleanSupplier condition) {
    await(what, 10 * SECOND, condition);
  }

  public final void await(String what, long nanos, BooleanSupplier condition) {
    long deadline = world.time() + nanos;
    while (!condition.getAsBoolean()) {
      assertTrue(world.time() < deadline, "world " + world.plan().seed() + " lacks " + what);
      pass(10 * MILLI);
    }
  }

  /** Runs in small steps until a node's map shows this phase of a rule change. */
  final void awaitPhase(Phase phase) {
    long deadline = world.time() + 10 * SECOND;
    while (world.nodes().stream()
        .noneMatch(
            node -> node.core() != null && node.core().map().rules().change().phase() == phase)) {
      assertTrue(world.time() < deadline, "no phase " + phase);
      pass(MILLI / 10);
    }
  }

  /** A new client says this at one of the routers; {@code expected}: null when it is not judged. */
  public final void ask(String line, String expected) {
    ask(world.router(chance), line, expected);
  }

  /**
   * Commands with "; " between them are a pipeline, of which the last reply counts. Returns that
   * reply, which is null until it has come.
   */
  public final Supplier<String> ask(SimRouter router, String line, String expected) {
    return ask(client(), router, line, expected, true);
  }

  /** {@code leaves}: whether the client hangs up afterwards. */
  public final Supplier<String> ask(
      SimClient client, SimRouter router, String line, String expected, boolean leaves) {
    List<Asked> commands =
        Stream.of(line.split("; ")).map(each -> new Asked(each, expected)).toList();
    client.askAt(router, List.copyOf(commands), leaves ? client::hangUp : () -> {});
    if (expected != null) {
      asked.add(commands.getLast());
    }
    return () -> commands.getLast().reply;
  }

  /** Sends a command on the client's connection, behind those in flight. */
  final void send(SimClient client, String line) {
    client.send(List.of(new Asked(line, null)));
  }

  /** Sends a pipeline behind the commands in flight, and returns each of its replies. */
  public final List<Supplier<String>> send(SimClient client, SimRouter router, String line) {
    List<Asked> commands = Stream.of(line.split("; ")).map(each -> new Asked(each, null)).toList();
    if (client.socket() == null) {
      client.connect(router);
    }
    client.send(List.copyOf(commands));
    return commands.stream().<Supplier<String>>map(each -> () -> each.reply).toList();
  }

  public final SimClient client() {
    SimClient client = new SimClient(world, 100 + ++names, workload, 0, SECOND);
    client.rest();
    return client;
  }

  /** Asks the second router, which scenarios leave alive, and waits for the reply. */
  public final String call(String line) {
    Supplier<String> reply = ask(router(2), line, null);
    await("a reply to " + line, () -> reply.get() != null);
    return reply.get();
  }

  /** Sends one command whose words may contain spaces, and waits for the reply. */
  final String callWords(SimRouter router, String... words) {
    Asked command = new Asked(words, null);
    SimClient client = client();
    client.askAt(router, List.of(command), client::hangUp);
    await("a reply to " + words[0], () -> command.reply != null);
    return command.reply;
  }

  public final void check(String line, String expected) {
    assertEquals(expected, call(line), "world " + world.plan().seed() + ": " + line);
  }

  public final void judge() {
    for (Asked each : asked) {
      await("a reply to " + each, () -> each.reply != null);
      assertEquals(each.expected, each.reply, "world " + world.plan().seed() + ": " + each);
    }
    asked.clear();
  }

  private static final class Asked extends PendingCommand {
    private final String expected;
    private String reply;

    Asked(String line, String expected) {
      this(line.split(" "), expected);
    }

    Asked(String[] words, String expected) {
      super(words);
      this.expected = expected;
    }

    @Override
    public void sent() {
      // only its reply is judged
    }

    @Override
    public void replied(Reply heard) {
      reply = heard.toString();
    }

    @Override
    public void lost() {
      reply = "a lost connection";
    }
  }

  public final void offsetRouterClocks(long nanos) {
    world.routers().forEach(router -> router.wallOffset(nanos));
  }

  public final void offsetNodeClocks(long nanos) {
    world.nodes().forEach(node -> node.wallOffset(nanos));
  }

  public final long unixMillis() {
    return (SimWorld.EPOCH_NANOS + world.time()) / MILLI;
  }
}
