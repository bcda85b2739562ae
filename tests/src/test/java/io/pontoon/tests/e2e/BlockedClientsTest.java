package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Clients that wait for an element (BLPOP) get it once, on the connection on which they asked,
 * though the node that leads its group is killed meanwhile, and though its slot moves to another
 * group.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class BlockedClientsTest {
  /** They lie in all groups, so whichever node is killed leads some. */
  private static final int CLIENTS = 40;

  private static final int ROUNDS = 20;

  @Test
  void eachGetsItsElementThoughALeaderIsKilled(TestCluster cluster) {
    round(cluster, 0, other -> {});
  }

  @Tag("long")
  @Test
  void eachGetsItsElementThoughSlotsMoveToo() {
    try (TestCluster cluster = TestCluster.start(3, 3, "--set", "router.deadline=60s")) {
      for (int round = 0; round < ROUNDS; round++) {
        round(
            cluster,
            round,
            round % 2 == 0 ? other -> other.call("SHARDS", "ADD", "1") : other -> {});
      }
    }
  }

  private static void round(TestCluster cluster, int round, Consumer<RespConnection> meanwhile) {
    cluster.awaitWritable();
    List<RespConnection> waiting = new ArrayList<>();
    try (RespConnection other = cluster.connect()) {
      for (int i = 0; i < CLIENTS; i++) {
        RespConnection client = cluster.connect();
        if (i % 2 == 0) {
          client.send("BLPOP", "queue" + i, "0");
        } else {
          client.send("BLPOP", "empty" + i, "queue" + i, "0"); // mostly in two groups
        }
        waiting.add(client);
      }
      Await.until("all wait", Await.PATIENCE, () -> blocked(other) == CLIENTS);
      meanwhile.accept(other);
      String node = cluster.nodes().get(round % cluster.nodes().size());
      cluster.kill(node);
      for (int i = 0; i < CLIENTS; i++) {
        assertEquals(1, other.call("RPUSH", "queue" + i, round + "-" + i).number());
      }
      for (int i = 0; i < CLIENTS; i++) {
        Reply answer = waiting.get(i).read();
        List<Reply> reply = answer.parts();
        if (reply == null) {
          fail("round " + round + ", client " + i + ": " + answer + cluster.logs());
        }
        assertEquals(
            List.of("queue" + i, round + "-" + i), reply.stream().map(Reply::text).toList());
        assertEquals(0, other.call("LLEN", "queue" + i).number());
      }
      cluster.restart(node);
    } finally {
      waiting.forEach(RespConnection::close);
    }
  }

  private static int blocked(RespConnection connection) {
    return connection
        .call("INFO", "clients")
        .text()
        .lines()
        .filter(line -> line.startsWith("blocked_clients:"))
        .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(':') + 1)))
        .sum();
  }
}
