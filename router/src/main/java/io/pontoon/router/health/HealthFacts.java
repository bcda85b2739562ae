package io.pontoon.router.health;

import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.router.cluster.ClusterStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Everything that a verdict depends on.
 *
 * @param own the vitals of the router that judges
 * @param isNodePort whether that router is the client port of a node
 * @param versions the program versions of all members that gossip shows as alive
 * @param evictsAnyKey this router's view of the eviction policy, for nodes that report no vitals
 * @param now Unix seconds
 */
@NullMarked
public record HealthFacts(
    ClusterStatus cluster,
    RouterVitals own,
    boolean isNodePort,
    List<String> versions,
    boolean evictsAnyKey,
    long now) {

  /** The status of each node that has answered. */
  Stream<NodeStatus> nodes() {
    return cluster.answers().stream();
  }

  /** The names of the nodes whose vitals meet the condition. */
  List<String> nodesWith(Predicate<NodeVitals> condition) {
    return nodes()
        .filter(node -> condition.test(node.vitals()))
        .map(node -> "node" + node.node())
        .toList();
  }

  long sumOfNodes(ToLongFunction<NodeVitals> figure) {
    return nodes().map(NodeStatus::vitals).mapToLong(figure).sum();
  }

  /**
   * The newest report of each router, including this one, except reports that contain nothing that
   * could lead to a finding.
   */
  List<RouterVitals> routers() {
    Map<Long, RouterVitals> newest = new TreeMap<>();
    nodes()
        .flatMap(node -> node.vitals().routers().stream())
        .forEach(
            report ->
                newest.merge(report.id(), report, (a, b) -> a.sequence() > b.sequence() ? a : b));
    newest.put(own.id(), own);
    return newest.values().stream().filter(report -> !report.isQuiet()).toList();
  }

  long lastBackup() {
    return nodes()
        .mapToLong(node -> node.vitals().lastBackup())
        .reduce(own.lastBackup(), Math::max);
  }
}
