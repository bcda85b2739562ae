package io.pontoon.tests.sim.run;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.MapChange;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.scale.ScaleCluster;
import io.pontoon.tests.scale.Traffic;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.SimConnection;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.together.Spread;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The full simulator as a {@link ScaleCluster}: default settings, no faults, and empty groups. */
@NullMarked
final class FullCluster implements ScaleCluster {
  /** The maximum number of nodes, which is ten times the number of spare machines. */
  static final int NODES_MAX = 10 * Plan.SPARES;

  private static final long MILLI = 1_000_000;

  private final SimWorld world;

  FullCluster(int nodes, long seed) {
    this.world = new SimWorld(plan(nodes, seed), new Trace(false));
    world.nodes().forEach(SimNode::start);
    world.routers().forEach(SimRouter::start);
    world.until(1_000 * MILLI);
  }

  private static Plan plan(int nodes, long seed) {
    List<String> zones =
        IntStream.rangeClosed(1, nodes + Plan.SPARES).mapToObj(ScaleCluster::zoneOf).toList();
    List<NodeAddress> addresses =
        IntStream.rangeClosed(1, nodes).mapToObj(id -> Plan.address(id, zones)).toList();
    NodeConfig node =
        NodeConfig.defaults()
            .with(NodeConfig.CLUSTER_NODES, addresses)
            .with(NodeConfig.CLUSTER_SHARDS, nodes * GROUPS_PER_NODE)
            .with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10)
            .with(NodeConfig.WAL_MAX_RECORD_BYTES, 256L << 10)
            .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 64L << 10)
            // The wait for a dead node is not measured, and costs as much as any other time.
            .with(PlacementConfig.DEAD_AFTER, 5_000)
            .with(PlacementConfig.ZONE_DEAD_AFTER, 5_000);
    return new Plan(
        seed,
        nodes,
        1,
        0,
        nodes * GROUPS_PER_NODE + 1,
        ZONES,
        1,
        1,
        0,
        MILLI / 4,
        MILLI,
        0,
        node,
        RouterConfig.defaults().with(RouterConfig.CLUSTER_NODES, addresses),
        false,
        zones,
        List.of(),
        false,
        Plan.Lookers.NONE,
        false,
        false,
        Spread.NONE,
        0,
        ConnectionOrder.NONE);
  }

  @Override
  public long now() {
    return world.time();
  }

  @Override
  public void run(long nanos) {
    world.until(world.time() + nanos);
  }

  private Stream<ClusterMap> maps() {
    return world.nodes().stream()
        .filter(node -> node.core() != null)
        .map(node -> node.core().map());
  }

  @Override
  public ClusterMap map() {
    return maps().max(Comparator.comparingLong(ClusterMap::epoch)).orElseThrow();
  }

  private ClusterClient loop() {
    return world.routers().getFirst().core().clientGateway().loops().getFirst().clusterClient();
  }

  @Override
  public boolean isMapEverywhere() {
    ClusterMap newest = map();
    return maps().allMatch(newest::equals)
        && loop().table() != null
        && loop().table().map().equals(newest);
  }

  @Override
  public void countInto(Traffic traffic) {
    world
        .network()
        .tapEnds((from, packet) -> {
          if (packet.kind() != Frame.GOSSIP) {
            traffic.count(id(from), id(from.other()), packet.kind(), packet.length());
          }
        });
  }

  private static int id(SimConnection.End end) {
    return end.processRun.process() instanceof SimNode node ? node.id() : Traffic.ROUTER;
  }

  @Override
  public int sockets(int node) {
    return world.machines().get(node - 1).processRun().ends().size();
  }

  @Override
  public void request(MapChange change) {
    world.nemesis().request(change);
  }

  @Override
  public void addNode() {
    world.joins();
  }

  @Override
  public void kill(int node) {
    SimNode machine = world.machines().get(node - 1);
    machine.downFor(Long.MAX_VALUE / 2);
    machine.die(SimProcess.End.POWER_CUT);
  }

  @Override
  public void useEveryGroup() {
    world
        .routers()
        .getFirst()
        .loops()
        .getFirst()
        .execute(() -> map().groups().forEach(group -> loop().link(group.id())));
  }

  @Override
  public OptionalInt rounds() {
    return OptionalInt.empty();
  }

  @Override
  public void close() {
    world.close();
  }
}
