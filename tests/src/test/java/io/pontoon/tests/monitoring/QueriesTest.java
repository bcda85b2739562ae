package io.pontoon.tests.monitoring;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.ops.monitoring.GrafanaFiles;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.MirrorProcess;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Prometheus;
import io.pontoon.tests.harness.TestCluster;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No panel stays empty, and no alert rests on a number that nobody tells. */
@Tag("long")
@Tag("integration")
class QueriesTest {
  /** Short rates, so that the test need not wait for minutes; the expressions are the same. */
  private static final int SPEED = 30;

  private static final String WINDOW = "1m";

  @Test
  void everyQueryHasAnAnswerWhileClientsWorkAndANodeRestarts() throws Exception {
    try (TestCluster cluster =
            TestCluster.start(
                3, 4, "--set", "memory.max=256mb", "--set", "raft.checksum-every=1s");
        Prometheus prometheus = new Prometheus(cluster, AlertRules.yaml(SPEED), "500ms");
        MirrorProcess mirror = new MirrorProcess();
        RespConnection client = cluster.connect()) {
      int mirrorMetrics = Places.freePort();
      mirror.start("--metrics.port=" + mirrorMetrics);
      prometheus.scrape(cluster, mirrorMetrics);
      Set<String> unanswered = new LinkedHashSet<>(AlertRules.values(SPEED));
      unanswered.addAll(GrafanaFiles.queries(WINDOW));
      cluster.backUp();
      client.call("SHARDS", "ADD", "1");
      String archiveRun = client.ask("ARCHIVE", "START").parts().get(1).utf8();
      work(client);
      Await.until(
          "all nodes have been scraped",
          Await.PATIENCE,
          () -> prometheus.query("count(pontoon_raft_groups)").equals(List.of(3.0)));
      cluster.kill("node3");
      cluster.restart("node3");
      Await.until(
          () -> "queries without an answer:\n" + String.join("\n", unanswered),
          Await.PATIENCE,
          () -> {
            work(client);
            client.call("ARCHIVE", "CUT", archiveRun);
            unanswered.removeIf(query -> !prometheus.query(query).isEmpty());
            return unanswered.isEmpty();
          });
    }
  }

  /** A little of everything that is counted by itself. */
  private static void work(RespConnection client) {
    client.call("CONSISTENCY", "STRONG");
    for (int i = 0; i < 100; i++) {
      client.call("SET", "key:" + i, "value");
      client.call("GET", "key:" + i);
    }
    client.call("FT.CREATE", "index", "SCHEMA", "text", "TEXT");
    client.call("FT.SEARCH", "index", "*");
    client.call("SET", "too", "many", "arguments");
    client.call("CONSISTENCY", "ANY", "MAXLAG", "1000");
    for (int i = 0; i < 20; i++) {
      client.call("GET", "key:1");
    }
  }
}
