package io.pontoon.router.command.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.router.cluster.AdminResult;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.NodeHealth;
import io.pontoon.router.status.ProbedHealth;
import io.pontoon.router.status.ReplyValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControllerCommandsTest {
  private static final List<NodeInfo> NODES =
      List.of(
          new NodeInfo(1, "h", 1, ""), new NodeInfo(2, "h", 2, ""), new NodeInfo(3, "h", 3, ""));
  private static final ClusterMap MAP = Bootstrap.map("c", NODES, 2, 3, 10);

  private static String migrations(ClusterMap map, AdminResult answer) {
    RespWriter to = new RespWriter(256).protocol(true);
    List<ReplicaStatus.Copy> copies = List.of(new ReplicaStatus.Copy(7, 80, 25));
    ReplyValue.write(to, MigrationReply.of(answer, map, copies).fields());
    return new String(to.toBytes(), StandardCharsets.ISO_8859_1).replace("\r\n", " ");
  }

  @Test
  void slotsOnTheirWayAreToldWhetherTheLeaderAnswersOrNot() {
    ClusterMap moving = MAP.moving(List.of(new SlotMove(7, 1, 2, 2)));
    String task =
        "*1 %7 $7 task_id $3 2-7 $4 slot :7 $6 source :1 $6 target :2 $5 state $11 IN_PROGRESS "
            + "$8 progress :25 $10 total_keys :80 ";
    assertEquals(
        "%2 $17 active_migrations " + task + "$5 stats %1 $10 successful :12 ",
        migrations(moving, new AdminResult(true, "successful:12\n")));
    assertEquals(
        "%2 $17 active_migrations " + task + "$5 stats %1 $11 unavailable $6 BUSY x ",
        migrations(moving, new AdminResult(false, "BUSY x")));
    assertEquals(
        "%2 $17 active_migrations *0 $5 stats %0 ", migrations(MAP, new AdminResult(true, "")));
  }

  @Test
  void aNodeWithoutAConnectionCountsAsDead() {
    NodeStatus said = new NodeStatus(1, 40, 0, 0, NodeData.NONE, List.of(), List.of());
    NodeHealth nodeHealth =
        new ProbedHealth(
            new ClusterStatus(
                MAP,
                List.of(
                    new ClusterStatus.Answer(NODES.get(0), said, "", true),
                    new ClusterStatus.Answer(NODES.get(1), null, "no answer in time", true),
                    new ClusterStatus.Answer(NODES.get(2), null, "no connection", false))));
    assertEquals(new NodeHealth.Word(NodeHealth.State.ALIVE, 0, 40), nodeHealth.of(1));
    assertEquals(NodeHealth.State.SUSPECT, nodeHealth.of(2).state());
    assertEquals(NodeHealth.State.DEAD, nodeHealth.of(3).state());
    assertEquals(NodeHealth.State.DEAD, nodeHealth.of(4).state());
  }
}
