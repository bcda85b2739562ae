package io.pontoon.router.health;

import io.netty.util.NetUtil;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.topology.NodeInfo;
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
 * @param routerNames the names of the routers that gossip shows, by ID
 */
@NullMarked
public record HealthFacts(
    ClusterStatus cluster,
    RouterVitals own,
    boolean isNodePort,
    List<String> versions,
    boolean evictsAnyKey,
    long now,
    Map<Long, String> routerNames) {
  /** A node's name, with its host if the nodes have different ones, since pods count from 0. */
  String nodeName(int id) {
    NodeInfo node = cluster.map().node(id);
    boolean hasOwnHost =
        node != null
            && !NetUtil.isValidIpV4Address(node.host())
            && !NetUtil.isValidIpV6Address(node.host())
            && cluster.map().nodes().stream().anyMatch(other -> !other.host().equals(node.host()));
    return "node" + id + (hasOwnHost ? " (" + node.host().replaceFirst("\\..*", "") + ")" : "");
  }

  String routerName(long id) {
    return "router " + routerNames.getOrDefault(id, Long.toHexString(id));
  }

  /** The status of each node that has answered. */
  Stream<NodeStatus> nodes() {
    return cluster.answers().stream();
  }

  /** The names of the nodes whose vitals meet the condition. */
  List<String> nodesWith(Predicate<NodeVitals> condition) {
    return nodes()
        .filter(node -> condition.test(node.vitals()))
        .map(node -> nodeName(node.node()))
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
        .forEach(report ->
            newest.merge(report.id(), report, (a, b) -> a.sequence() > b.sequence() ? a : b));
    newest.put(own.id(), own);
    return newest.values().stream().filter(report -> !report.isQuiet()).toList();
  }

  long lastBackup() {
    return nodes()
        .mapToLong(node -> node.vitals().lastBackup())
        .reduce(own.lastBackup(), Math::max);
  }

  /** The names of the nodes that are silent because a lane waits for memory. */
  List<String> nodesWaitingForMemory() {
    return cluster.nodes().stream()
        .filter(answer -> answer.silence().equals(ClusterStatus.WAITS_FOR_MEMORY))
        .map(answer -> nodeName(answer.node().id()))
        .toList();
  }

  /** The names of the nodes that are silent because a lane waits for disk space. */
  List<String> nodesWaitingForDisk() {
    return cluster.nodes().stream()
        .filter(ClusterStatus.Answer::waitsForDisk)
        .map(answer -> nodeName(answer.node().id()))
        .toList();
  }

  Standby standby() {
    return cluster().map() == null ? Standby.NONE : Standby.of(cluster().map().settings());
  }
}
