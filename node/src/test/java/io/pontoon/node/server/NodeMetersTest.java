package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeMetersTest {
  private static int seriesOfAllNodes(int size) {
    List<NodeInfo> nodes =
        IntStream.rangeClosed(1, size).mapToObj(id -> new NodeInfo(id, "h", id, "")).toList();
    ClusterMap map = Bootstrap.map("test", nodes, 6, 3, 1);
    List<String> series = new ArrayList<>();
    nodes.forEach(
        node -> NodeMeters.nodeSeries((name, label, value) -> series.add(label), node.id(), map));
    return series.size();
  }

  @Test
  void inALargeClusterOnlyTheMetaGroupExportsASeriesForEachNode() {
    assertEquals(5 * 5, seriesOfAllNodes(5));
    assertEquals(3 * 100, seriesOfAllNodes(100));
  }
}
