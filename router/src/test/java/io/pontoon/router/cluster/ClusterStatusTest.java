package io.pontoon.router.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeProgress.Phase;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
  private static ClusterStatus.Answer answer(int node, NodeProgress... known) {
    NodeStatus status = new NodeStatus(node, 0, 0, 0, NodeData.NONE, List.of(), List.of(known));
    return new ClusterStatus.Answer(new NodeInfo(node, "host", 7000 + node, ""), status, "", true);
  }

  @Test
  void peersSpeakForANodeOnlyUntilItAnswers() {
    NodeProgress loading = new NodeProgress(2, Phase.LOADING, 1, 2);
    NodeProgress behind = new NodeProgress(2, Phase.CATCHING_UP, 1, 4);
    ClusterStatus.Answer peer = answer(1, loading);
    assertEquals(Map.of(2, loading), new ClusterStatus(null, List.of(peer)).progress());
    assertEquals(
        Map.of(2, behind), new ClusterStatus(null, List.of(answer(2, behind), peer)).progress());
    assertEquals(Map.of(), new ClusterStatus(null, List.of(answer(2), peer)).progress());
  }
}
