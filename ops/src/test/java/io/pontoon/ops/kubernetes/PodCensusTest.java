package io.pontoon.ops.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PodCensusTest {
  private static final Map<String, List<String>> DNS =
      Map.of(
          "nodes", List.of("10.0.0.1", "10.0.0.2"),
          "nodes-0.nodes", List.of("10.0.0.1"),
          "nodes-1.nodes", List.of("10.0.0.2"));

  private static List<String> differences(Map<String, String> members) {
    return PodCensus.differences("nodes", members, host -> DNS.getOrDefault(host, List.of()));
  }

  @Test
  void equalSetsHaveNoDifference() {
    assertEquals(
        List.of(), differences(Map.of("node1", "nodes-0.nodes", "node2", "nodes-1.nodes")));
  }

  @Test
  void equalCountsDoNotHideAMissingPodOrAStranger() {
    List<String> found = differences(Map.of("node1", "nodes-0.nodes", "node5", "nodes-4.nodes"));
    assertEquals(2, found.size());
    assertTrue(found.get(0).matches("node5 .* no pod.* nodes-4 runs.*"), found::toString);
    assertTrue(found.get(1).contains("10.0.0.2 is not a member"), found::toString);
  }
}
