package io.pontoon.router.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which other cluster stops a running router. */
class ClusterGuardTest {
  /** Each letter is the host of one node. */
  private static ClusterMap map(String hosts, long id) {
    List<NodeInfo> nodes =
        hosts.chars().mapToObj(c -> new NodeInfo(c - 'a' + 1, "db" + (char) c, 7001, "")).toList();
    return Bootstrap.map("test", nodes, 1, 1, 150).next(id);
  }

  @ParameterizedTest
  @CsvSource({
    "the own cluster has displaced a node of the other, a, abc, 2, 2, true",
    "a node of the own cluster has founded the other, abc, a, 2, 1, false",
    "an old address belongs to an unrelated cluster, abc, def, 2, 4, false",
    "a new node of the own cluster has a newer map, a, abc, 1, 2, false",
    "the other has no ID yet, a, abc, 0, 2, false"
  })
  void onlyADisplacedOne(
      String name, String own, String other, long otherId, int answering, boolean stops) {
    ClusterSurvey.Sighting sighting = new ClusterSurvey.Sighting(answering, map(other, otherId));
    assertEquals(stops, ClusterGuard.displacedBy(map(own, 1), List.of(sighting)) != null, name);
  }
}
