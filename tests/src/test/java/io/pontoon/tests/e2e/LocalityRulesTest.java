package io.pontoon.tests.e2e;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Retry;
import io.pontoon.tests.harness.SteadyLoad;
import io.pontoon.tests.harness.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prefix rules in a cluster of real processes. */
@Tag("integration")
@Tag("long")
class LocalityRulesTest {
  private static final String HOST = "127.0.0.1";
  private static final int JOBS = 20_000;

  private static String slot(String hashed) {
    return Integer.toString(Slots.plain(hashed.getBytes(US_ASCII)));
  }

  /** Sends a change of the prefix rules, and repeats it if it times out on a busy machine. */
  private static void change(RespConnection connection, String verb) {
    Reply changed =
        Retry.call(
            "LOCALITY " + verb,
            reply -> reply.isError() && reply.text().contains("in time"),
            () -> connection.call("LOCALITY", verb, "jobs:*:"));
    assertFalse(changed.isError(), changed::text);
  }

  @Test
  void keysMoveUnderLoadAndAcrossAKilledNodeAndARestart() {
    try (TestCluster cluster = TestCluster.start(3, 6, "--set", "router.deadline=30s");
        RespConnection connection = cluster.connect();
        SteadyLoad load = SteadyLoad.start(HOST, cluster.port(), "jobs")) {
      String fill = "for i = 1, ARGV[1] do redis.call('SET', 'jobs:mail:' .. ARGV[2] + i, i) end";
      for (int from = 0; from < JOBS; from += 1_000) {
        assertFalse(connection.call("EVAL", fill, "0", "1000", "" + from).isError());
      }
      load.awaitProgress(50);

      change(connection, "ADD");
      assertEquals(
          JOBS, connection.call("CLUSTER", "COUNTKEYSINSLOT", slot("jobs:mail:")).number());
      checkNodePorts(cluster);

      cluster.kill("node1");
      change(connection, "REMOVE");
      load.awaitProgress(50);
      cluster.restart("node1");
      change(connection, "ADD");
      cluster.kill("node2");
      load.awaitProgress(50);

      assertEquals(List.of(), load.failures());
      assertEquals(0, load.lost(HOST, cluster.port()));
      assertEquals(
          JOBS, connection.call("CLUSTER", "COUNTKEYSINSLOT", slot("jobs:mail:")).number());

      connection.call("SETRANGE", "big:a", Integer.toString(RuleChange.BYTES_MAX), "x");
      Reply refused = connection.call("LOCALITY", "ADD", "big:");
      assertTrue(refused.text().contains("32 MiB"), refused::text);
      assertEquals(RuleChange.BYTES_MAX + 1, connection.call("STRLEN", "big:a").number());
      assertEquals(
          List.of("bull:*:", "jobs:*:", "rq:"), connection.call("LOCALITY", "RULES").texts());
    }
  }

  /**
   * Checks that the nodes' client ports ignore prefix rules: a key is served by the node that owns
   * its ordinary Redis slot, and other nodes redirect with that slot's number.
   */
  private static void checkNodePorts(TestCluster cluster) {
    for (int job = 1; job <= 20; job++) {
      String key = "jobs:mail:" + job;
      try (RespConnection first = RespConnection.open(cluster.clientPort("node1"))) {
        assertEquals(slot(key), first.call("CLUSTER", "KEYSLOT", key).text());
        Reply reply = first.call("GET", key);
        if (reply.isError()) {
          assertTrue(reply.text().startsWith("MOVED " + slot(key) + " "), reply::text);
          int port = Integer.parseInt(reply.text().substring(reply.text().lastIndexOf(':') + 1));
          try (RespConnection named = RespConnection.open(port)) {
            reply = named.call("GET", key);
          }
        }
        assertEquals(Integer.toString(job), reply.text());
      }
    }
  }
}
