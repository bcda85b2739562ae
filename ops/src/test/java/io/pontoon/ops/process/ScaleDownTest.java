package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.ops.client.RouterClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScaleDownTest {
  private ClusterMap map = cluster(5, 3);
  private int waited;

  private static ClusterMap cluster(int nodes, int replicas) {
    List<NodeInfo> all =
        IntStream.rangeClosed(1, nodes).mapToObj(id -> new NodeInfo(id, "h" + id, 1, "")).toList();
    return Bootstrap.map("test", all, 10, replicas, 16, ClusterVersion.CURRENT);
  }

  @ParameterizedTest
  @CsvSource({"1, 3, 4", "2, 3, 4", "4, 3, 5", "1, 1, 2", "3, 5, 6"})
  void theLowestNodesRemainMembers(int pods, int replicas, int firstToLeave) {
    ScaleDown scaleDown = new ScaleDown(pods, () -> cluster(7, replicas));
    for (int node = 1; node <= 7; node++) {
      assertEquals(node >= firstToLeave, scaleDown.removes(node), "node " + node);
    }
  }

  @Test
  void aRemainingMemberWaitsAsLongAsOthersMoveTheirData() {
    int needed = 10 * ScaleDown.IDLE_MILLIS;
    List<NodeInfo> leaving =
        map.nodes().stream()
            .map(node -> node.id() > 3 ? node.with(NodeInfo.State.LEAVING) : node)
            .toList();
    map = map.next(leaving, map.groups());
    new ScaleDown(1, () -> map)
        .awaitOthers(
            2,
            millis -> {
              waited += millis;
              map = waited < needed ? map : cluster(3, 3);
            });
    assertEquals(needed, waited);
  }

  /** Node 5, whose first request to leave is undone by a RECOMMISSION. */
  private class RecommissionedOnce implements ScaleDown.Steps {
    final List<String> asked = new ArrayList<>();

    @Override
    public RouterClient.Told ask(String verb) {
      asked.add(verb);
      if (Collections.frequency(asked, "DECOMMISSION") > 1) {
        map = cluster(4, 3);
      } else if (verb.equals("REMOVE")) {
        return new RouterClient.Told(false, List.of("ERR node 5 holds replicas of 2 groups"));
      }
      return new RouterClient.Told(true, List.of("OK"));
    }

    @Override
    public boolean isWantedAgain() {
      return false;
    }

    @Override
    public void markLeft(boolean mark) {
      asked.add(mark ? "mark" : "unmark");
    }

    @Override
    public void pause(int millis) {
      waited += millis;
      assertTrue(waited < ScaleDown.IDLE_MILLIS, "it waits for ever");
    }
  }

  @Test
  void aLeavingNodeThatIsActiveAgainRepeatsItsRequest() {
    RecommissionedOnce steps = new RecommissionedOnce();
    assertTrue(new ScaleDown(1, () -> map).leave(5, steps));
    assertEquals(List.of("DECOMMISSION", "DECOMMISSION", "mark", "REMOVE"), steps.asked);
  }

  @Test
  void aNodeWhoseRemovalIsRefusedKeepsItsDataAndTriesAgain() {
    map = cluster(4, 3);
    RecommissionedOnce steps = new RecommissionedOnce();
    assertTrue(new ScaleDown(1, () -> map).leave(5, steps));
    assertEquals(
        List.of("DECOMMISSION", "mark", "REMOVE", "unmark", "DECOMMISSION", "mark", "REMOVE"),
        steps.asked);
  }

  @Test
  void aNodeRepeatsItsRemovalUntilAnOutageHasEnded() {
    ClusterMap withoutReplicas = cluster(4, 3);
    map = withoutReplicas.next(map.nodes(), withoutReplicas.groups());
    RecommissionedOnce steps =
        new RecommissionedOnce() {
          @Override
          public RouterClient.Told ask(String verb) {
            asked.add(verb);
            boolean isDown = verb.equals("REMOVE") && waited < 1_000;
            return new RouterClient.Told(!isDown, List.of(isDown ? "CLUSTERDOWN no leader" : "OK"));
          }
        };
    assertTrue(new ScaleDown(1, () -> map).leave(5, steps));
    assertEquals(6, Collections.frequency(steps.asked, "REMOVE"));
  }

  @Test
  void itStopsWaitingForNodesThatNeverAskToLeave() {
    new ScaleDown(1, () -> map).awaitOthers(2, millis -> waited += millis);
    assertEquals(ScaleDown.IDLE_MILLIS, waited);
  }
}
