package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.ring.HashRing;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.common.topology.GroupInfo.Role;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A cluster as far as placement sees it: whatever the map asks for is done when {@link #finish} is
 * called, by those groups of which enough voters are alive. Every plan is checked to be one that
 * the map takes, and within the limits.
 */
final class ModelCluster implements Liveness, Load {
  private static final int VIRTUAL_NODES = 10;

  ClusterMap map;
  PlacementLimits placementLimits =
      new PlacementLimits(
          60_000,
          16,
          2,
          8,
          32,
          4,
          10_000,
          PlacementLimits.UNLIMITED,
          PlacementLimits.Thresholds.DEFAULT);
  final TreeMap<Integer, Long> dead = new TreeMap<>();
  final TreeMap<Integer, Long> empty = new TreeMap<>();
  final TreeMap<Integer, Long> bytes = new TreeMap<>();
  final TreeSet<Integer> leaderless = new TreeSet<>();

  /** Each node's {@code memory.max} and free disk space; unlimited where there is none. */
  final TreeMap<Integer, Long> memory = new TreeMap<>();

  final TreeMap<Integer, Long> diskFree = new TreeMap<>();
  final TreeMap<Integer, NodeTiering> tiering = new TreeMap<>();
  final TreeSet<Integer> unreported = new TreeSet<>();
  final TreeSet<Integer> unfit = new TreeSet<>();
  boolean awaitsReports;
  boolean evicts;

  /** The lanes of a node that {@link #lanesOf} does not name; 0: nodes do not report their size. */
  int lanes;

  final TreeMap<Integer, Integer> lanesOf = new TreeMap<>();
  int replicasMax = 1_000;

  /** The work a second and the bytes of slots; their groups report the sums. */
  final TreeMap<Integer, Long> slotWork = new TreeMap<>();

  final TreeMap<Integer, Long> slotBytes = new TreeMap<>();

  /** The work that keeps a lane busy all the time. */
  long laneCapacity = 1_000_000;

  /** For how long each overload has lasted, and the slots have rested. */
  long waitedMillis = 60_000;

  private ClusterMap measured;
  private final TreeMap<Integer, LoadReport.Group> measures = new TreeMap<>();
  final TreeMap<String, Integer> counts = new TreeMap<>();
  final List<MapChange> history = new ArrayList<>();
  int steps;

  /** How much more one zone had than another of the group that {@link #leastSpread} found. */
  int zoneSpread;

  private ClusterMap indexed;
  private GroupInfo[] index;
  private final Planner planner = new Planner();

  /** Nodes 1, 2, 3… of which each stands in the zone of its word. */
  static List<NodeInfo> nodes(String zones) {
    List<NodeInfo> nodes = new ArrayList<>();
    for (String zone : zones.split(" ")) {
      nodes.add(new NodeInfo(nodes.size() + 1, "10.0.0.1", 7000, zone));
    }
    return nodes;
  }

  ModelCluster(List<NodeInfo> nodes, List<GroupInfo> groups, int replication) {
    List<HashRing.Member> members =
        groups.stream()
            .filter(group -> group.id() != GroupInfo.META)
            .map(group -> new HashRing.Member(group.id(), group.weight()))
            .toList();
    SlotOwners owners = new SlotOwners(HashRing.owners(members, VIRTUAL_NODES));
    map =
        new ClusterMap(
            1,
            "test",
            1,
            new ClusterMap.Ring(VIRTUAL_NODES, replication, false, owners),
            nodes,
            groups,
            owners,
            List.of(),
            1,
            groups.size());
  }

  /** Each group in words: the nodes that hold it, the first to lead. Group 0 comes first. */
  static ModelCluster of(String zones, int replication, String... groups) {
    List<GroupInfo> all = new ArrayList<>();
    for (String group : groups) {
      List<ReplicaInfo> replicas = new ArrayList<>();
      for (String node : group.split(" ")) {
        replicas.add(new ReplicaInfo(replicas.size() + 1, Integer.parseInt(node)));
      }
      all.add(new GroupInfo(all.size(), replicas, 1));
    }
    return new ModelCluster(nodes(zones), all, replication);
  }

  /** Groups laid round over nodes that stand in zones in turn, and everything evened out. */
  static ModelCluster even(int nodes, int zones, int groups, int replication) {
    StringBuilder words = new StringBuilder();
    for (int i = 0; i < nodes; i++) {
      words.append(i == 0 ? "" : " ").append((char) ('a' + i % zones));
    }
    List<GroupInfo> all = new ArrayList<>();
    for (int g = 0; g <= groups; g++) {
      List<ReplicaInfo> replicas = new ArrayList<>();
      // Each round over the nodes has another stride, so that all pairs of nodes share groups.
      int stride = 1 + g / nodes % Math.max(1, (nodes - 1) / 2);
      stride = zones > 2 && 2 * stride % zones == 0 ? 1 : stride;
      for (int i = 0; i < Math.min(nodes, replication); i++) {
        replicas.add(new ReplicaInfo(i + 1, (g + i * stride) % nodes + 1));
      }
      all.add(new GroupInfo(g, replicas, 1));
    }
    ModelCluster cluster = new ModelCluster(nodes(words.toString()), all, replication);
    PlacementLimits usual = cluster.placementLimits;
    cluster.placementLimits =
        new PlacementLimits(
            60_000,
            10_000,
            100,
            10_000,
            32,
            4,
            10_000,
            PlacementLimits.UNLIMITED,
            PlacementLimits.Thresholds.DEFAULT);
    cluster.settle();
    cluster.placementLimits = usual;
    cluster.forget();
    return cluster;
  }

  void forget() {
    counts.clear();
    history.clear();
    steps = 0;
  }

  @Override
  public long deadMillis(int node) {
    return dead.getOrDefault(node, 0L);
  }

  /** Whom the map wants, when it is there; else the first voter that is. */
  @Override
  public int leader(int group) {
    if (!leaderless.contains(group)) {
      for (ReplicaInfo replica : group(group).replicas()) {
        if (replica.role() != Role.JOINING && isThere(replica)) {
          return replica.node();
        }
      }
    }
    return 0;
  }

  @Override
  public long bytes(int group) {
    return bytes.getOrDefault(group, 0L) + measure(group).bytes();
  }

  /** What a group's leader reports of {@link #slotWork} and {@link #slotBytes}. */
  LoadReport.Group measure(int group) {
    if (measured != map) {
      measured = map;
      measures.clear();
    }
    return measures.computeIfAbsent(
        group,
        _ -> {
          TreeMap<Integer, Long> work = owned(slotWork, group);
          TreeMap<Integer, Long> sizes = owned(slotBytes, group);
          int busy = (int) Math.min(1000, 1000 * sum(work) / laneCapacity);
          return new LoadReport.Group(
              group,
              sum(sizes),
              sum(work),
              busy,
              LoadReport.quantiles(work),
              LoadReport.quantiles(sizes));
        });
  }

  private TreeMap<Integer, Long> owned(TreeMap<Integer, Long> bySlot, int group) {
    TreeMap<Integer, Long> owned = new TreeMap<>(bySlot);
    owned.keySet().removeIf(slot -> map.slots().of(slot) != group);
    return owned;
  }

  private static long sum(TreeMap<Integer, Long> bySlot) {
    return bySlot.values().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public long overloadMillis(int group) {
    return waitedMillis;
  }

  @Override
  public long restMillis() {
    return map.slots().equals(map.ring().targets()) ? waitedMillis : 0;
  }

  void configure(String option, String value) {
    map = map.configured(map.settings().with(Map.of(option, value)));
  }

  Plan decide() {
    return planner.decide(map, this, this, placementLimits);
  }

  @Override
  public LoadReport report(int node) {
    if (unreported.contains(node)) {
      return null;
    }
    List<LoadReport.Group> held = new ArrayList<>();
    bytes.forEach((id, size) -> {
      ReplicaInfo replica = map.group(id).replicaOn(node);
      if (replica != null && replica.role() != Role.JOINING) {
        held.add(new LoadReport.Group(id, size));
      }
    });
    for (GroupInfo group :
        slotWork.isEmpty() && slotBytes.isEmpty() ? List.<GroupInfo>of() : map.groups()) {
      if (group.replicaOn(node) != null) {
        LoadReport.Group its = measure(group.id());
        held.add(leader(group.id()) == node ? its : new LoadReport.Group(its.id(), its.bytes()));
      }
    }
    return new LoadReport(
        held.stream().mapToLong(LoadReport.Group::bytes).sum(),
        memory.getOrDefault(node, 0L),
        evicts,
        diskFree.getOrDefault(node, 0L),
        diskFree.containsKey(node) ? 1_000 : 0,
        unfit.contains(node),
        held,
        lanesOf.getOrDefault(node, lanes),
        replicasMax,
        List.of(),
        tiering.getOrDefault(node, NodeTiering.OFF));
  }

  @Override
  public boolean awaitsReport(int node) {
    return awaitsReports;
  }

  Plan.Blocked blocked() {
    return planner.decide(map, this, this, placementLimits).blocked();
  }

  @Override
  public long emptyMillis(int group) {
    return empty.getOrDefault(group, 0L);
  }

  /** The map looks through all of its groups for one, which is slow when all are asked for. */
  private GroupInfo group(int id) {
    if (indexed != map) {
      indexed = map;
      index = new GroupInfo[map.nextGroup()];
      for (GroupInfo group : map.groups()) {
        index[group.id()] = group;
      }
    }
    return index[id];
  }

  private boolean isThere(ReplicaInfo replica) {
    return replica.node() != ReplicaInfo.NOWHERE && deadMillis(replica.node()) == 0;
  }

  List<MapChange> plan() {
    return planner.plan(map, this, this, placementLimits);
  }

  /** Plans and applies; returns how many changes that were. */
  int step() {
    List<MapChange> plan = plan();
    for (MapChange change : plan) {
      ClusterMap next = MapChange.apply(map, change);
      assertNotSame(map, next, () -> "refused: " + change);
      map = next;
      counts.merge(change.getClass().getSimpleName(), 1, Integer::sum);
    }
    history.addAll(plan);
    steps++;
    checkLimits(plan);
    return plan.size();
  }

  /** More than the limits may be under way when a node is back; then nothing is added. */
  private void checkLimits(List<MapChange> plan) {
    TreeMap<Integer, Integer> receiving = new TreeMap<>();
    int joining = 0;
    for (GroupInfo group : map.groups()) {
      for (ReplicaInfo replica : group.replicas()) {
        if (replica.role() == Role.JOINING && isThere(replica)) {
          joining += decides(group) ? 1 : 0;
          receiving.merge(replica.node(), 1, Integer::sum);
        }
      }
    }
    for (MapChange change : plan) {
      int to =
          switch (change) {
            case MapChange.MoveLeader move -> move.to();
            case MapChange.Move move -> move.to();
            case MapChange.Grow grow -> grow.to();
            default -> 0;
          };
      if (to != 0) {
        assertTrue(joining <= placementLimits.replicaMoves(), joining + " replicas on their way");
        int arriving = receiving.getOrDefault(to, 0); // its group may be removed in the same plan
        assertTrue(arriving <= placementLimits.replicaMovesPerNode(), arriving + " at " + to);
      }
    }
  }

  /** All that is under way and can arrive does. */
  void finish() {
    List<GroupInfo> groups = new ArrayList<>();
    for (GroupInfo group : map.groups()) {
      groups.add(group.isSteady() || !decides(group) ? group : steady(group));
    }
    map = map.next(map.nodes(), groups);
    arrive(map.slots().toArray(), map.moves());
  }

  /** Every slot is where the ring wants it, without the rounds that this takes. */
  void arriveAll() {
    arrive(map.ring().targets().toArray(), List.of());
  }

  private void arrive(int[] owners, List<SlotMove> moves) {
    List<SlotMove> left = new ArrayList<>();
    for (SlotMove move : moves) {
      if (decides(group(move.from())) && decides(group(move.to()))) {
        owners[move.slot()] = move.to();
      } else {
        left.add(move);
      }
    }
    map =
        new ClusterMap(
                map.epoch() + 1,
                map.cluster(),
                map.clusterId(),
                map.ring(),
                map.nodes(),
                map.groups(),
                new SlotOwners(owners),
                left,
                map.epoch() + 1,
                map.nextGroup())
            .founded(map.settings());
  }

  static boolean decides(GroupInfo group, TreeSet<Integer> without) {
    int voters = 0;
    int living = 0;
    for (ReplicaInfo replica : group.replicas()) {
      voters += replica.role() == Role.JOINING ? 0 : 1;
      living += replica.role() == Role.JOINING || without.contains(replica.node()) ? 0 : 1;
    }
    return living > voters / 2;
  }

  private boolean decides(GroupInfo group) {
    return decides(group, new TreeSet<>(dead.keySet()));
  }

  private GroupInfo steady(GroupInfo group) {
    List<ReplicaInfo> replicas = new ArrayList<>();
    for (ReplicaInfo replica : group.replicas()) {
      if (replica.role() == Role.JOINING && !isThere(replica)) {
        return group;
      }
      if (replica.role() != Role.LEAVING) {
        replicas.add(replica.with(Role.VOTER));
      }
    }
    return group.with(replicas, group.nextReplica());
  }

  /** Plans, applies and finishes until there is nothing to do, which must not take for ever. */
  ModelCluster settle() {
    int most = 200 + 10 * map.groups().size();
    while (step() > 0) {
      finish();
      assertTrue(steps < most, () -> "no end after " + steps + " plans: " + plan());
    }
    return this;
  }

  int count(Class<? extends MapChange> kind) {
    return counts.getOrDefault(kind.getSimpleName(), 0);
  }

  void set(int node, NodeInfo.State state) {
    map = MapChange.apply(map, new MapChange.Intended(node, state));
  }

  void join(int node, String zone) {
    map = MapChange.apply(map, new MapChange.Joined(node, "10.0.0.1", 7000, 0, zone, node));
  }

  void rebalance(boolean on) {
    map = MapChange.apply(map, new MapChange.Rebalance(on));
  }

  /** How many replicas each active node that is there holds. */
  TreeMap<Integer, Integer> replicas() {
    TreeMap<Integer, Integer> held = ofTakers();
    for (GroupInfo group : map.groups()) {
      for (ReplicaInfo replica : group.replicas()) {
        held.computeIfPresent(replica.node(), (node, count) -> count + 1);
      }
    }
    return held;
  }

  /** How many groups each of them should lead, the meta group not counted. */
  TreeMap<Integer, Integer> leads() {
    TreeMap<Integer, Integer> led = ofTakers();
    for (GroupInfo group : map.groups()) {
      if (group.id() != GroupInfo.META) {
        led.computeIfPresent(group.replicas().getFirst().node(), (node, count) -> count + 1);
      }
    }
    return led;
  }

  private TreeMap<Integer, Integer> ofTakers() {
    TreeMap<Integer, Integer> counts = new TreeMap<>();
    for (NodeInfo node : map.nodes()) {
      if (node.isActive() && deadMillis(node.id()) == 0) {
        counts.put(node.id(), 0);
      }
    }
    return counts;
  }

  static int spread(TreeMap<?, Integer> counts) {
    int most = counts.values().stream().mapToInt(i -> i).max().orElse(0);
    return most - counts.values().stream().mapToInt(i -> i).min().orElse(0);
  }

  /** The group that is spread the worst over the zones that have a taker. */
  GroupInfo leastSpread() {
    TreeMap<Integer, String> zoneOf = new TreeMap<>();
    TreeMap<String, Integer> none = new TreeMap<>();
    for (NodeInfo node : map.nodes()) {
      zoneOf.put(node.id(), node.zone());
      if (node.isActive() && deadMillis(node.id()) == 0) {
        none.put(node.zone(), 0);
      }
    }
    GroupInfo worst = null;
    zoneSpread = -1;
    for (GroupInfo group : map.groups()) {
      TreeMap<String, Integer> zones = new TreeMap<>(none);
      for (ReplicaInfo replica : group.replicas()) {
        zones.merge(zoneOf.get(replica.node()), 1, Integer::sum);
      }
      if (spread(zones) > zoneSpread) {
        zoneSpread = spread(zones);
        worst = group;
      }
    }
    return worst;
  }

  /** The nodes that hold a group, the one to lead first. */
  List<Integer> holders(int group) {
    return map.group(group).replicas().stream().map(ReplicaInfo::node).toList();
  }
}
