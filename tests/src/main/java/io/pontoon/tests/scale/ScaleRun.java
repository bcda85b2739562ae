package io.pontoon.tests.scale;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** Takes one cluster through idleness, a leader move, growth by a tenth, and the loss of a zone. */
@NullMarked
public final class ScaleRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int IDLE_SECONDS = 4;

  /** The cluster has converged when its map has no moves and has not changed for this long. */
  private static final long QUIET_NANOS = 8 * SECOND;

  private static final long PATIENCE_NANOS = 3_600 * SECOND;

  /** What a node sends and receives in a second, and its sockets. */
  public record Use(double messages, double bytes, double sockets) {}

  /**
   * The resource use of an idle cluster.
   *
   * @param mean the mean over the nodes without a replica of the meta group
   * @param max the maximum of each figure among those nodes
   * @param meta the maximum among the meta group's nodes
   */
  public record Idle(Use mean, Use max, Use meta) {}

  /**
   * The bytes that the router loop received during a leader move, and the time until every process
   * had the new map.
   */
  public record LeaderMove(long loopBytes, long nanos) {}

  /** Replicas that were created, and the time from the first change of the map to the last. */
  public record Convergence(long replicas, OptionalInt rounds, long nanos) {}

  /** All results of a run. */
  public record Result(
      int mapBytes, Idle idle, LeaderMove leaderMove, Convergence growth, Convergence zoneLoss) {}

  private final ScaleCluster cluster;

  private ScaleRun(ScaleCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Runs all steps, and closes the cluster.
   *
   * @throws IllegalStateException when it does not converge in a simulated hour
   */
  public static Result of(ScaleCluster cluster) {
    try (cluster) {
      ScaleRun run = new ScaleRun(cluster);
      run.converge("its start", map -> map.clusterId() != 0);
      int mapBytes = MessageCodec.encode(cluster.map()).length;
      return new Result(mapBytes, run.idle(), run.leaderMove(), run.growth(), run.zoneLoss());
    }
  }

  private Idle idle() {
    cluster.run(25 * SECOND); // lets the links from startup and earlier moves close
    cluster.periodicTraffic(true);
    cluster.run(3 * SECOND);
    Traffic traffic = new Traffic();
    cluster.countInto(traffic);
    cluster.run(IDLE_SECONDS * SECOND);
    List<Use> ordinary = new ArrayList<>();
    List<Use> meta = new ArrayList<>();
    for (NodeInfo node : cluster.map().nodes()) {
      Use use =
          new Use(
              (double) traffic.frames(node.id()) / IDLE_SECONDS,
              (double) traffic.bytes(node.id()) / IDLE_SECONDS,
              cluster.sockets(node.id()));
      (Neighbors.holdsMeta(cluster.map(), node.id()) ? meta : ordinary).add(use);
    }
    cluster.periodicTraffic(false);
    return new Idle(
        summary(ordinary, DoubleSummaryStatistics::getAverage),
        summary(ordinary, DoubleSummaryStatistics::getMax),
        summary(meta, DoubleSummaryStatistics::getMax));
  }

  private static Use summary(List<Use> uses, ToDoubleFunction<DoubleSummaryStatistics> figure) {
    return new Use(
        figure.applyAsDouble(uses.stream().mapToDouble(Use::messages).summaryStatistics()),
        figure.applyAsDouble(uses.stream().mapToDouble(Use::bytes).summaryStatistics()),
        figure.applyAsDouble(uses.stream().mapToDouble(Use::sockets).summaryStatistics()));
  }

  /**
   * Measures the move of a group's leadership to another node. The move is requested as a manual
   * one, because the controller would otherwise undo it.
   */
  private LeaderMove leaderMove() {
    cluster.useEveryGroup();
    cluster.run(SECOND);
    Traffic traffic = new Traffic();
    cluster.countInto(traffic);
    ClusterMap before = cluster.map();
    GroupInfo group = before.groups().getLast();
    long began = cluster.now();
    cluster.request(new MapChange.ManualLead(group.id(), group.replicas().getLast().node()));
    while (cluster.map().epoch() == before.epoch() || !cluster.isMapEverywhere()) {
      step(MILLI, began, "a leader move");
    }
    long nanos = cluster.now() - began;
    cluster.run(2 * SECOND);
    return new LeaderMove(traffic.routerBytes(), nanos);
  }

  private Convergence growth() {
    int nodes = cluster.map().nodes().size();
    int added = Math.max(1, nodes / 10);
    for (int i = 0; i < added; i++) {
      cluster.addNode();
    }
    return converge(
        "growth",
        map -> map.nodes().size() == nodes + added && holders(map).cardinality() == nodes + added);
  }

  private Convergence zoneLoss() {
    BitSet lost = new BitSet();
    for (NodeInfo node : cluster.map().nodes()) {
      if (node.zone().equals(ScaleCluster.zoneOf(ScaleCluster.ZONES))) {
        lost.set(node.id());
        cluster.kill(node.id());
      }
    }
    return converge("the loss of a zone", map -> !holders(map).intersects(lost));
  }

  private static BitSet holders(ClusterMap map) {
    BitSet nodes = new BitSet();
    map.groups().forEach(group -> group.replicas().forEach(replica -> nodes.set(replica.node())));
    return nodes;
  }

  /**
   * Runs until the cluster map meets the goal. Timing starts when the first replica is created, so
   * the wait to declare a node dead does not count.
   */
  private Convergence converge(String what, Predicate<ClusterMap> goal) {
    long began = cluster.now();
    OptionalInt roundsBefore = cluster.rounds();
    long replicasBefore = replicasCreated(cluster.map());
    ClusterMap seen = cluster.map();
    long firstAt = began;
    long lastAt = began;
    while (cluster.now() - lastAt < QUIET_NANOS
        || !isSteady(seen)
        || !goal.test(seen)
        || !cluster.isMapEverywhere()) {
      if (replicasCreated(seen) == replicasBefore) {
        firstAt = cluster.now();
      }
      step(100 * MILLI, began, what);
      if (cluster.map().epoch() != seen.epoch()) {
        seen = cluster.map();
        lastAt = cluster.now();
      }
    }
    OptionalInt rounds =
        roundsBefore.isEmpty()
            ? roundsBefore
            : OptionalInt.of(cluster.rounds().orElseThrow() - roundsBefore.getAsInt());
    return new Convergence(
        replicasCreated(seen) - replicasBefore, rounds, Math.max(0, lastAt - firstAt));
  }

  private static boolean isSteady(ClusterMap map) {
    return map.moves().isEmpty() && map.groups().stream().allMatch(GroupInfo::isSteady);
  }

  private static long replicasCreated(ClusterMap map) {
    return map.groups().stream().mapToLong(group -> group.nextReplica() - 1L).sum();
  }

  private void step(long nanos, long began, String what) {
    if (cluster.now() - began > PATIENCE_NANOS) {
      throw new IllegalStateException(
          "the cluster has not converged a simulated hour after " + what);
    }
    cluster.run(nanos);
  }
}
