package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.RuleChange.Phase;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sequences of faults in the life of a node that random simulation reaches only rarely. Each has a
 * variant in {@code NodeVariants} that shows that it detects its bug.
 */
public final class NodeScenarios extends Scenario {
  private static final Map<String, Consumer<NodeScenarios>> BY_NAME =
      Map.ofEntries(
          Map.entry("snapshot-not-created", NodeScenarios::snapshotNotCreated),
          Map.entry("unreachable-learners", NodeScenarios::unreachableLearners),
          Map.entry("transfer-while-hibernating", NodeScenarios::transferWhileHibernating),
          Map.entry("quick-rejoin", NodeScenarios::quickRejoin),
          Map.entry("removed-while-wiped", NodeScenarios::removedWhileWiped),
          Map.entry("log-of-former-replica", NodeScenarios::logOfFormerReplica),
          Map.entry("stalled-start", NodeScenarios::stalledStart),
          Map.entry("restart-at-snapshot", NodeScenarios::restartAtSnapshot),
          Map.entry("eviction-by-another-lane", NodeScenarios::evictionByAnotherLane),
          Map.entry("move-during-rule-change", NodeScenarios::moveDuringRuleChange),
          Map.entry("round-behind-refused", NodeScenarios::roundBehindRefused));

  private static final int GROUP = 1;
  private static final String MAP_FILE = "cluster-map";

  /** The number of groups of one lane whose learners may catch up at the same time. */
  private static final int CATCHING_UP_MAX = 4;

  private final long seed;

  private NodeScenarios(long seed) {
    this.seed = seed;
  }

  /**
   * Runs one scenario. Returns null if it passed, else the first line of the failure.
   *
   * @param seconds unused: a scenario determines its own duration
   */
  public static @Nullable String run(long seed, String name, int seconds) {
    NodeScenarios scenario = new NodeScenarios(seed);
    try {
      BY_NAME.get(name).accept(scenario);
      return null;
    } catch (AssertionError | SimFailure failed) {
      return failed.getMessage().lines().findFirst().orElse("");
    } finally {
      scenario.close();
    }
  }

  /**
   * One group gets a new leader while two joint rounds (pipelines sent to a lane in one message) of
   * one connection are in flight.
   */
  private void roundBehindRefused() {
    JointRoundsTest rounds = new JointRoundsTest();
    try {
      rounds.checkRunBehindRefusedOne();
    } finally {
      world = rounds.world;
    }
  }

  /** The disk fills just before a snapshot's file is created. The node must keep running. */
  private void snapshotNotCreated() {
    start(seed);
    String key = key(GROUP);
    check("SET " + key + " 1", "+OK");
    pass(SECOND);
    SimNode node = follower();
    List<String> before = snapshots(node);
    node.disk().limit(node.disk().used());
    node.core().lanes().wantSnapshot(GROUP);
    pass(SECOND);
    assertEquals(before, snapshots(node), "snapshots on a full disk");
    node.disk().heal();
    check("SET " + key + " 2", "+OK");
    retry(
        "a snapshot",
        () -> node.core().lanes().wantSnapshot(GROUP),
        () -> !snapshots(node).equals(before));
  }

  /**
   * While keys are being copied for a new prefix rule, moves are requested for their source and
   * destination slots.
   */
  private void moveDuringRuleChange() {
    start(seed);
    List<String> keys = List.of(key(1), key(1), key(2), key(2));
    keys.forEach(key -> check("SET " + key + " v", "+OK"));
    ask(router(1), "LOCALITY ADD key", "+OK");
    awaitPhase(Phase.COPY);
    pass(chance.between(0, 4) * (world.plan().latency() + world.plan().syncNanos()));
    for (String key : List.of("key", keys.getFirst(), keys.getLast())) {
      world.nemesis().request(new MapChange.Depart(slotOf(key), groupOf(key), 3 - groupOf(key)));
    }
    judge();
    pass(SECOND);
    check("MGET " + String.join(" ", keys), "[$v, $v, $v, $v]");
    check("DBSIZE", ":" + keys.size());
  }

  private static List<String> snapshots(SimNode node) {
    return ((SimDisk) node.disk().directory("snapshots"))
        .list().stream().filter(name -> name.endsWith(".snapshot")).toList();
  }

  /** Learners on a node that is down must not use up the lane's limit of learners. */
  private void unreachableLearners() {
    start(
        seed,
        config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1).with(NodeConfig.CLUSTER_SHARDS, 48));
    SimNode source = leader(GroupInfo.META);
    List<SimNode> others = world.nodes().stream().filter(node -> !node.equals(source)).toList();
    SimNode down = others.getFirst();
    SimNode up = others.getLast();
    // A node has at most two lanes here, so all groups with odd IDs share a lane.
    List<Integer> groups =
        source.core().map().groups().stream()
            .filter(group -> group.id() % 2 == 1 && group.replicaOn(source.id()) != null)
            .map(GroupInfo::id)
            .toList();
    stayDown(down);
    for (int group : groups.subList(0, CATCHING_UP_MAX)) {
      retry(
          "a learner on the node that is down",
          () -> world.nemesis().request(new MapChange.Grow(group, down.id())),
          () -> leading(group).config().learners().length == 1);
    }
    int last = groups.get(CATCHING_UP_MAX);
    retry(
        "a replica on the node that is up",
        () -> world.nemesis().request(new MapChange.Grow(last, up.id())),
        () -> leading(last).config().size() == 2);
  }

  /**
   * A hibernating leader is told to hand over to a replica that is down. It must abandon the
   * transfer.
   */
  private void transferWhileHibernating() {
    start(seed);
    String key = key(GROUP);
    check("SET " + key + " 1", "+OK");
    SimNode down = follower();
    int target = down.core().map().group(GROUP).replicaOn(down.id()).id();
    stayDown(down);
    pass(2 * SECOND);
    await("a hibernating leader", () -> leading(GROUP).isAsleep());
    leader(GROUP).core().lanes().transferLeadership(GROUP, target);
    pass(10 * MILLI);
    assertFalse(leading(GROUP).isAsleep(), "the transfer has not begun");
    await("the end of the transfer", () -> leading(GROUP).isAsleep());
    check("SET " + key + " 2", "+OK");
  }

  /** A node returns with an empty disk before the others have noticed that it was gone. */
  private void quickRejoin() {
    start(seed);
    SimNode node = joined();
    node.downFor(10 * MILLI);
    node.wipe();
    pass(SECOND);
    await("the node's return", () -> node.core() != null && node.core().isMember());
  }

  /** A founder is removed while it waits to rejoin with an empty disk. It must stop. */
  private void removedWhileWiped() {
    start(seed);
    joined();
    SimNode node = world.nodes().getFirst();
    SimNode other = world.nodes().get(1);
    world.nemesis().request(new MapChange.Rebalance(true));
    retry(
        "a node without replicas",
        () -> world.nemesis().request(new MapChange.Intended(node.id(), NodeInfo.State.LEAVING)),
        () ->
            other.core().map().groups().stream()
                .allMatch(group -> group.isSteady() && group.replicaOn(node.id()) == null));
    node.leaving();
    node.downFor(2 * SECOND);
    node.wipe();
    retry(
        "the node's removal",
        () -> world.nemesis().request(new MapChange.Removed(node.id())),
        () -> other.core().map().node(node.id()) == null);
    await("the removed node's stop", node::isRetired);
  }

  /**
   * A node stores a cluster map that replaces its replica of a group with a new replica. It then
   * stops before it has deleted the old replica's log.
   */
  private void logOfFormerReplica() {
    start(seed);
    String key = key(GROUP);
    SimNode node = follower();
    check("INCR " + key, ":1");
    pass(SECOND);
    node.core().lanes().wantSnapshot(GROUP);
    pass(SECOND);
    check("INCR " + key, ":2");
    check("INCR " + key, ":3");
    pass(SECOND);
    stayDown(node);
    SimNode other = leader(GROUP);
    joined();
    retry(
        "the former replica's removal",
        () -> world.nodes().forEach(to -> moveReplica(node, to)),
        () -> other.core().map().group(GROUP).replicaOn(node.id()) == null);
    retry(
        "a new replica",
        () -> world.nodes().forEach(from -> moveReplica(from, node)),
        () -> other.core().map().group(GROUP).replicaOn(node.id()) != null);
    pass(SECOND);
    node.disk().put(MAP_FILE, other.disk().contents(MAP_FILE));
    node.start();
    await("three voters", () -> other.core().map().group(GROUP).isSteady());
    check("INCR " + key, ":4");
    pass(SECOND);
    world.watch().checkEqual();
  }

  /** Peers send a newer map and their status while the thread that starts the node stalls. */
  private void stalledStart() {
    start(seed, config -> config.with(NodeConfig.LANES, 2));
    SimNode node = follower();
    stayDown(node);
    pass(SECOND);
    world.nemesis().request(new MapChange.Weigh(GROUP, 2));
    pass(SECOND);
    node.start();
    node.main().stallAtClockReads(() -> node.core() != null, 500 * MILLI);
    pass(5 * SECOND);
    assertEquals(world.watch().map().epoch(), node.core().map().epoch());
    check("SET " + key(GROUP) + " 1", "+OK");
  }

  /**
   * A node restarts with no log entry after its snapshot, so only the snapshot can restore the
   * group's log time.
   */
  private void restartAtSnapshot() {
    start(seed, config -> config.with(NodeConfig.RAFT_CHECKSUM_EVERY, 3_600_000));
    check("SET " + key(GROUP) + " 1", "+OK");
    pass(SECOND);
    SimNode node = follower();
    List<String> before = snapshots(node);
    retry(
        "a snapshot",
        () -> node.core().lanes().wantSnapshot(GROUP),
        () -> !snapshots(node).equals(before));
    node.die(SimProcess.End.KILLED);
    pass(8 * SECOND);
    assertEquals(
        leading(GROUP).machine().stamp(),
        node.core().lanes().of(GROUP).replicas().find(GROUP).machine().stamp(),
        "the time after a restart");
  }

  /** A write crosses the memory limit on one lane, and only another lane has keys to evict. */
  private void evictionByAnotherLane() {
    start(
        seed,
        config ->
            config
                .with(NodeConfig.LANES, 2)
                .with(NodeConfig.CLUSTER_REPLICAS, 1)
                .with(NodeConfig.CLUSTER_SHARDS, 6)
                .with(NodeConfig.MEMORY_MAX, 4L << 20)
                .with(NodeConfig.MEMORY_POLICY, EvictionPolicy.VOLATILE_LRU));
    SimNode node = leader(GROUP);
    int otherGroup = GROUP + world.nodes().size();
    assertEquals(node, leader(otherGroup));
    for (int i = 0; i < 8; i++) {
      String key = key(GROUP);
      check("SETRANGE " + key + " 399999 x", ":400000");
      check("EXPIRE " + key + " 3600", ":1");
    }
    pass(SECOND);
    node.loops().get(GROUP).stallAtClockRead(1, 4 * SECOND);
    List<String> lasting = Stream.generate(() -> key(otherGroup)).limit(4).toList();
    for (int i = 0; i < lasting.size(); i++) {
      String command = "SETRANGE " + lasting.get(i) + " 299999 x";
      world.after((i + 1) * 400 * MILLI, () -> ask(command, ":300000"));
    }
    pass(5 * SECOND);
    judge();
  }

  /**
   * Requests a replica move. The meta group ignores it unless {@code from} has a replica and {@code
   * to} has none.
   */
  private void moveReplica(SimNode from, SimNode to) {
    world.nemesis().request(new MapChange.Move(GROUP, from.id(), to.id()));
  }

  private SimNode joined() {
    SimNode node = world.joins();
    await("a fourth member", () -> node.core() != null && node.core().isMember());
    pass(SECOND);
    return node;
  }

  private SimNode follower() {
    SimNode leader = leader(GROUP);
    return world.nodes().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
  }

  private Replica leading(int group) {
    return leader(group).core().lanes().of(group).replicas().find(group);
  }

  private static void stayDown(SimNode node) {
    node.downFor(3_600 * SECOND);
    node.die(SimProcess.End.KILLED);
  }

  /** Repeats a request, which is dropped while there is no leader, until it has had its effect. */
  private void retry(String what, Runnable request, BooleanSupplier done) {
    await(
        what,
        () -> {
          if (done.getAsBoolean()) {
            return true;
          }
          request.run();
          pass(100 * MILLI);
          return done.getAsBoolean();
        });
  }
}
