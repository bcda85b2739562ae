package io.pontoon.tests.sim.work;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.Load;
import io.pontoon.node.placement.PlacementLimits;
import io.pontoon.node.placement.Planner;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.check.Operation.Action;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.together.BrokenPromise;
import io.pontoon.tests.together.SeveralKeys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What must hold once nothing goes wrong any more: all answer again, all agree, nothing is lost.
 */
final class Aftermath {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /**
   * Elections, reconnecting and what routers wait between two attempts, with room for the longest
   * timeouts that a plan draws.
   */
  private static final long ANSWERS_WITHIN = 15 * SECOND;

  /**
   * A follower may wait ten seconds for a snapshot's lost piece, more than once; and places change.
   */
  private static final long AGREES_WITHIN = 120 * SECOND;

  /** Once all groups answer, nothing holds back a key any longer. */
  private static final long UNLOCKED_WITHIN = 5 * SECOND;

  private static final long STEP = 100 * MILLI;

  private final SimWorld world;
  private final List<SimClient> clients;
  private final Journal journal;
  private final Workload workload;

  Aftermath(SimWorld world, List<SimClient> clients, Journal journal, Workload workload) {
    this.journal = journal;
    this.workload = workload;
    this.world = world;
    this.clients = clients;
  }

  /** Each group carries out a write for somebody at each router. */
  void groupsAnswer() {
    long deadline = world.time() + ANSWERS_WITHIN;
    while (clients.stream().anyMatch(client -> !client.isIdle())) {
      goOn(deadline, "a client's last commands have no answer");
    }
    List<Probe> probes = new ArrayList<>();
    for (int i = 0; i < world.routers().size(); i++) {
      Probe probe = new Probe(clients.get(i % clients.size()), world.routers().get(i));
      probes.add(probe);
      probe.ask();
    }
    for (Probe probe : probes) {
      while (!probe.isDone()) {
        goOn(deadline, "a group does not answer");
      }
    }
    while (world.plan().hasMemoryPressure()
        && world.nodes().stream().anyMatch(Aftermath::hasLimit)) {
      goOn(deadline, "maxmemory cannot be lifted");
    }
  }

  private static boolean hasLimit(SimNode node) {
    return node.core() != null
        && node.core().isInMap()
        && node.core().map().settings().number("maxmemory") > 0;
  }

  private void goOn(long deadline, String otherwise) {
    if (world.time() > deadline) {
      throw new SimFailure(
          "no answer", otherwise + " though all has been well for long" + leaderless());
    }
    world.until(world.time() + STEP);
  }

  private String leaderless() {
    StringBuilder told = new StringBuilder();
    for (GroupInfo group : world.watch().map().groups()) {
      if (world.watch().leaderOf(group.id()) == null) {
        told.append("\n  ").append(group).append("\n  ");
        told.append(told(world.watch().replicasOf(group.id())));
      }
    }
    return told.toString();
  }

  /** Counts at a key of each group until all have answered. */
  private final class Probe {
    private final SimClient client;
    private final SimRouter router;
    private final TreeSet<Integer> answered = new TreeSet<>();
    private boolean done;

    Probe(SimClient client, SimRouter router) {
      this.client = client;
      this.router = router;
    }

    void ask() {
      List<PendingCommand> commands = new ArrayList<>();
      for (int group : missing()) {
        commands.add(count(group));
      }
      client.askAt(router, commands, this::again);
    }

    private PendingCommand count(int group) {
      PendingCommand pendingCommand =
          journal.one(client.number(), world.keyOf(group), Action.INCR, null);
      pendingCommand.whenAnswered(() -> answered.add(group));
      return pendingCommand;
    }

    private void again() {
      done = missing().isEmpty();
      if (!done) {
        world.after(STEP, this::ask);
      }
    }

    /** The groups that hold slots, but for those that have answered. */
    private List<Integer> missing() {
      ClusterMap map = world.watch().map();
      return map.groups().stream()
          .map(GroupInfo::id)
          .filter(group -> !answered.contains(group) && map.slots().count(group) > 0)
          .toList();
    }

    /** Groups that get their first slot later are not asked. */
    boolean isDone() {
      return done;
    }
  }

  /**
   * Every key that was worked on with others can be written, and all of them are whole. What still
   * happens while they are read may look like a fault: then they are read once more.
   */
  void judge(SeveralKeysWork severalKeys) {
    try {
      ends(severalKeys).judge();
    } catch (BrokenPromise once) {
      world.until(world.time() + UNLOCKED_WITHIN);
      try {
        ends(severalKeys).judge();
      } catch (BrokenPromise twice) {
        throw SeveralKeysWork.failure(twice);
      }
    }
  }

  private SeveralKeys.Ends ends(SeveralKeysWork severalKeys) {
    SeveralKeys.Ends ends = severalKeys.ends();
    int left = Integer.MAX_VALUE;
    long deadline = 0;
    while (ends.left() > 0) {
      if (ends.left() < left) {
        left = ends.left();
        deadline = world.time() + UNLOCKED_WITHIN;
      }
      boolean[] answered = {false};
      clients.getFirst().ask(SeveralKeysWork.pending(ends.open()), () -> answered[0] = true);
      while (!answered[0]) {
        goOn(deadline, "keys are held back");
      }
    }
    return ends;
  }

  /** Every process sees those alive that run, and no others; the map has them where they are. */
  void membersAgree() {
    long deadline = world.time() + AGREES_WITHIN;
    while (!wrongView().isEmpty()) {
      if (world.time() > deadline) {
        throw new SimFailure("wrong members", wrongView());
      }
      world.until(world.time() + STEP);
    }
  }

  /** Who sees something else than what is; empty when nobody does. */
  private String wrongView() {
    String alive =
        Stream.concat(
                world.nodes().stream().filter(node -> node.core() != null).map(SimNode::name),
                world.routers().stream().filter(r -> r.core() != null).map(router -> "router"))
            .collect(Collectors.joining(" "));
    for (SimNode node : world.nodes()) {
      if (node.core() != null && !alive(node.core().members()).equals(alive)) {
        return node + " sees " + alive(node.core().members()) + ", and there are " + alive;
      }
      NodeInfo inMap = world.watch().map().node(node.id());
      if (node.core() != null && inMap != null && inMap.port() != node.port()) {
        return node + " is at port " + node.port() + ", and in the map at " + inMap.port();
      }
    }
    for (SimRouter router : world.routers()) {
      if (router.core() != null && !alive(router.core().members()).equals(alive)) {
        return router.name() + " sees " + alive(router.core().members()) + ", not " + alive;
      }
    }
    return "";
  }

  /** Routers are counted only: each run of one has a number of its own. */
  private static String alive(List<Member> members) {
    return members.stream()
        .filter(member -> member.state() == Member.State.ALIVE)
        .map(member -> member.role() == Hello.Role.NODE ? "node" + member.id() : "router")
        .collect(Collectors.joining(" "));
  }

  /** Every group has a leader, and all its replicas that live have applied the same. */
  void replicasAgree() {
    long deadline = world.time() + AGREES_WITHIN;
    while (!isSteady()) {
      if (world.time() > deadline) {
        throw new SimFailure("no steady map", unsteady());
      }
      world.nemesis().calm();
      world.until(world.time() + STEP);
    }
    for (GroupInfo info : world.watch().map().groups()) {
      int group = info.id();
      String apart = apart(group);
      while (apart != null && world.watch().map().group(group) != null) { // it may be forgotten
        if (world.time() > deadline) {
          throw new SimFailure("replicas stay apart", "group " + group + ": " + apart);
        }
        world.until(world.time() + STEP);
        apart = apart(group);
      }
    }
  }

  /**
   * Whether every node is there with all its replicas, and no group is on the way to anything. What
   * is lost for good may leave a group on its way.
   */
  private boolean isSteady() {
    for (SimNode node : world.nodes()) {
      if (node.isLost() && !world.plan().lostAreWiped()) {
        return true;
      }
    }
    for (SimNode node : world.nodes()) {
      if (node.core() == null
          || !node.core().isInMap()
          || node.core().map().ring().rebalancing()
          || !node.core().map().moves().isEmpty()
          || node.core().map().rules().change().isInProgress()
          || !node.core().map().groups().stream().allMatch(GroupInfo::isSteady)) {
        return false;
      }
    }
    return plan().isEmpty();
  }

  /** What placement would still do, now that all live. */
  private List<MapChange> plan() {
    ClusterMap map = world.watch().map();
    Load load =
        new Load() {
          @Override
          public int leader(int group) {
            SimNode leader = world.watch().leaderOf(group);
            return leader == null ? 0 : leader.id();
          }

          @Override
          public long bytes(int group) {
            return 0;
          }

          @Override
          public long emptyMillis(int group) {
            return 0; // it lingers, which disturbs nobody
          }
        };
    return new Planner().plan(map, node -> 0, load, PlacementLimits.DEFAULT);
  }

  private String unsteady() {
    for (GroupInfo group : world.watch().map().groups()) {
      if (!group.isSteady()) {
        return group + "\n  " + told(world.watch().replicasOf(group.id()));
      }
    }
    if (!world.watch().map().moves().isEmpty()) {
      return "slots under way: " + world.watch().map().moves();
    }
    if (world.watch().map().rules().change().isInProgress()) {
      return "rules are changing: " + world.watch().map().rules().change();
    }
    List<String> nodes = new ArrayList<>();
    nodes.add("placement would " + plan());
    for (SimNode node : world.nodes()) {
      nodes.add(
          node
              + (node.core() == null
                  ? " is down"
                  : (node.core().isInMap() ? " knows map " : " is not in its map ")
                      + node.core().map().epoch()));
    }
    return String.join(", ", nodes);
  }

  private String apart(int group) {
    List<Replica> replicas = world.watch().replicasOf(group);
    long applied = -1;
    boolean led = false;
    for (Replica replica : replicas) {
      if (applied >= 0 && replica.appliedIndex() != applied
          || replica.appliedIndex() != replica.lastIndex()) {
        return told(replicas);
      }
      applied = replica.appliedIndex();
      led |= replica.leads();
    }
    return led ? null : told(replicas);
  }

  private static String told(List<Replica> replicas) {
    List<String> lines = new ArrayList<>();
    for (Replica replica : replicas) {
      lines.add(replica.raftStatus() + " applied=" + replica.appliedIndex());
    }
    return String.join(" | ", lines);
  }

  /** What every key ends at, so that what is lost shows. */
  void readAll() {
    SimClient reader = clients.getFirst();
    List<PendingCommand> reads = new ArrayList<>();
    for (String key : journal.keys()) {
      reads.add(workload.last(reader, key));
    }
    Set<String> left = new LinkedHashSet<>();
    reads.add(workload.queues().left(left, 0));
    reads.add(workload.queues().left(left, 1));
    boolean[] done = {false};
    reader.ask(reads, () -> done[0] = true);
    long deadline = world.time() + ANSWERS_WITHIN;
    while (!done[0]) {
      goOn(deadline, "the last reads have no answer");
    }
    workload.queues().judge(left);
  }
}
