package io.pontoon.tests.sim.work;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.check.History;
import io.pontoon.tests.check.queue.Publications.Subscription;
import io.pontoon.tests.check.serial.OrderExemption;
import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.work.PipelineClient.Role;
import io.pontoon.tests.together.BrokenPromise;
import io.pontoon.tests.together.Channel;
import io.pontoon.tests.together.PipelineHistory;
import io.pontoon.tests.together.PipelineHistory.Connection;
import io.pontoon.tests.together.Pipelines;
import io.pontoon.tests.together.Races;
import io.pontoon.tests.together.Races.Feature;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Clients that pipeline plain commands, scripts and transactions over all groups, and clients that
 * try to see those out of order. In a world without faults none of them may get an error.
 */
@NullMarked
final class PipelineWork {
  private static final long MILLI = 1_000_000;
  private static final long STEP = 100 * MILLI;
  private static final long DRAINS_WITHIN = 30_000 * MILLI;
  private static final long DELIVERS_WITHIN = 5_000 * MILLI;
  private static final long QUIET_MAX = 2_000 * MILLI;
  private static final int FIRST_CLIENT = 4_000;
  private static final int FINAL_READS_AT_ONCE = 200;

  private static final List<Role> ROLES =
      List.of(
          Role.WRITER,
          Role.WRITER,
          Role.WRITER,
          Role.WRITER,
          Role.OBSERVER,
          Role.OBSERVER,
          Role.POPPER,
          Role.POPPER,
          Role.SUBSCRIBER,
          Role.SUBSCRIBER);

  private final SimWorld world;
  private final boolean faultless;
  private final PipelineHistory history;
  private final Pipelines pipelines;
  private final List<PipelineClient> clients = new ArrayList<>();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final SimRandom random;
  private final Channel channel;
  private int connections;

  /**
   * Clients pause until this time, so that their routers' sessions expire before the next
   * pipelines.
   */
  private long quietUntil;

  /**
   * The generator of the current phase, in which all clients use one feature; null while they send
   * the full mix of commands.
   */
  private @Nullable Races races;

  /** The feature that every phase uses; null if each phase picks its own. */
  private @Nullable Feature only;

  PipelineWork(SimWorld world) {
    this.world = world;
    this.faultless = world.plan().isFaultless();
    this.history =
        new PipelineHistory(
            History.ofOneThread(world::now), faultless, world.plan().hasMemoryPressure());
    this.random = world.chance().stream("races");
    this.channel = random.chance(0.35) ? Channel.SHARD : Channel.PLAIN;
    this.pipelines = new Pipelines(history, this::groupOf, channel);
    for (Role role : ROLES) {
      clients.add(new PipelineClient(world, this, FIRST_CLIENT + clients.size(), role));
    }
  }

  /** The key's group according to any running node's map, or 0 if no node is running. */
  private int groupOf(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
    return world.nodes().stream()
        .filter(node -> node.core() != null && node.core().isInMap())
        .map(node -> node.core().map())
        .mapToInt(map -> map.slots().of(map.slotOf(bytes)))
        .findFirst()
        .orElse(0);
  }

  Pipelines pipelines() {
    return pipelines;
  }

  PipelineHistory history() {
    return history;
  }

  void start() {
    clients.forEach(PipelineClient::start);
    if (world.plan().has(FaultKind.LAG)) {
      nextPhase();
    }
    if (world.plan().has(FaultKind.LAG) && world.plan().has(FaultKind.SLOTS)) {
      moveChannel();
    }
  }

  /**
   * Begins the next phase of the workload. Phases exist only in simulations with the lag fault,
   * because races need the long delays that it causes.
   */
  private void nextPhase() {
    if (!world.nemesis().isHealed()) {
      Feature feature = only != null ? only : random.pick(List.of(Feature.values()));
      races =
          only != null || random.chance(0.75)
              ? new Races(pipelines, history, feature, clients.getFirst())
              : null;
      world.say(() -> "pipelines use " + (races == null ? "the full mix" : feature));
      // A node's session expiry is up to twice the configured one.
      long expiry = 2 * MILLI * world.plan().nodeConfig().get(NodeConfig.SESSION_EXPIRY);
      long quiet = expiry <= QUIET_MAX && random.chance(0.25) ? expiry : 0;
      quietUntil = world.now() + quiet;
      world.after(quiet + random.between(500, 1_500) * MILLI, this::nextPhase);
    }
  }

  /** In a phase that tests messages, moves the channel between the groups of the clients' keys. */
  private void moveChannel() {
    if (world.nemesis().isHealed()) {
      return;
    }
    world.after(random.around(STEP), this::moveChannel);
    ClusterMap map = world.newestMap();
    if (map != null && races != null && races.feature() == Feature.MESSAGES) {
      int slot = map.slotOf(channel.home().getBytes(StandardCharsets.US_ASCII));
      int to = groupOf(random.pick(races.tags()));
      if (to != 0 && to != map.slots().of(slot)) {
        world.nemesis().request(new MapChange.Depart(slot, map.slots().of(slot), to));
      }
    }
  }

  void concentrateOn(Feature feature) {
    only = feature;
  }

  @Nullable Races races() {
    return races;
  }

  /** For how many nanoseconds a client must pause before its next pipeline. */
  long pause() {
    return Math.max(quietUntil - world.now(), world.bursts().pause(world.now()));
  }

  Channel channel() {
    return channel;
  }

  void stop() {
    clients.forEach(PipelineClient::stop);
  }

  Connection newConnection(String client, boolean quorum) {
    connections++;
    return new Connection(
        connections,
        "connection " + connections + " (" + client + (quorum ? ", QUORUM)" : ")"),
        quorum);
  }

  void pipelineBegan() {
    clients.forEach(PipelineClient::pipelineBegan);
  }

  void add(Subscription subscription) {
    subscriptions.add(subscription);
  }

  /** Called when a client gets an error or loses its connection. */
  void failed(String what) {
    if (faultless) {
      world.fail("an error without a fault", "at %.6f s %s", world.now() / 1e9, what);
    }
  }

  /** Reads all keys and checks the history, once the world has healed. */
  void check() {
    drain(world.time() + DRAINS_WITHIN);
    world.until(world.time() + DELIVERS_WITHIN);
    readAll();
    clients.forEach(client -> client.endSubscription(true));
    clients.forEach(PipelineClient::hangUp);
    world.coverage().add(RareEvent.PIPELINE_READS_EXPIRED_KEY, history.expiredReads());
    world.coverage().add(RareEvent.PIPELINE_SORTS_WITH_PATTERNS, history.patternSorts());
    world.coverage().add(RareEvent.PIPELINE_FEEDS_BLOCKING_MOVE, history.wokenMoves());
    try {
      history.check(world.plan().pipelines(), exemption(), subscriptions);
    } catch (BrokenPromise broken) {
      throw SeveralKeysWork.failure(broken);
    }
  }

  /**
   * Tells which operations a fault allows to be reordered. With a single group there are none,
   * because all keys are then in one partition.
   */
  private OrderExemption exemption() {
    Predicate<Transaction> disrupted =
        transaction -> world.disruptions().overlap(transaction.invoked(), transaction.returned());
    Set<FaultKind> kinds =
        world.plan().faults().stream().map(Fault::kind).collect(Collectors.toSet());
    boolean groupsStay =
        !kinds.contains(FaultKind.GROUPS) && !kinds.contains(FaultKind.AUTO_SHARDS);
    UnaryOperator<String> partitionOf;
    if (groupsStay && world.plan().groups() == 2) {
      partitionOf = key -> "the only group";
    } else if (groupsStay && !kinds.contains(FaultKind.SLOTS) && !kinds.contains(FaultKind.RULES)) {
      partitionOf = key -> key.startsWith("{") ? "group " + groupOf(key) : key;
    } else {
      partitionOf = key -> key.startsWith("{") ? key.substring(0, key.indexOf('}')) : key;
    }
    return new OrderExemption(disrupted, partitionOf);
  }

  private void drain(long deadline) {
    do {
      if (world.time() > deadline) {
        throw new SimFailure("no answer", "a pipeline has no reply long after the last fault");
      }
      world.until(world.time() + STEP);
    } while (!clients.stream().allMatch(PipelineClient::isIdle));
  }

  private void readAll() {
    Set<String> done = new HashSet<>();
    int all = pipelines.finalReads(new Connection(0, "", false)).size();
    long deadline = world.time() + DRAINS_WITHIN;
    while (done.size() < all) {
      clients.getFirst().read(connection -> finalReads(connection, done));
      drain(deadline);
    }
  }

  private List<PendingCommand> finalReads(Connection by, Set<String> done) {
    List<PendingCommand> reads =
        SeveralKeysWork.pending(
            pipelines.finalReads(by).stream()
                .filter(read -> !done.contains(read.toString()))
                .limit(FINAL_READS_AT_ONCE)
                .toList());
    return reads.stream().<PendingCommand>map(read -> new FinalRead(read, done)).toList();
  }

  /** Wraps a final read, and adds the read's text to {@code done} when it has succeeded. */
  private static final class FinalRead extends PendingCommand {
    private final PendingCommand read;
    private final Set<String> done;

    FinalRead(PendingCommand read, Set<String> done) {
      super(read.words());
      this.read = read;
      this.done = done;
    }

    @Override
    public void sent() {
      read.sent();
    }

    @Override
    public void replied(Reply reply) {
      read.replied(reply);
      if (!reply.isError()) {
        done.add(toString());
      }
    }

    @Override
    public void lost() {
      read.lost();
    }
  }
}
