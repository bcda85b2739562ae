package io.pontoon.ops.mirror.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.Comparison;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.RedisServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The import compares a real replica with a mirror whose keys keep changing. */
@Tag("integration")
class FollowerComparisonTest {
  @TempDir Path directory;

  private static Endpoint at(int port) {
    return new Endpoint(new HostPort("127.0.0.1", port), Access.OPEN);
  }

  private List<String> compare(MirrorRig rig, RedisServer follower, long retryMillis) {
    TransferReport report = new TransferReport();
    ImportOptions options = new ImportOptions(Set.of(), directory, retryMillis);
    new Comparison(report, options, new Messages(_ -> {}, report))
        .withServer(
            SentinelLookup.none(at(rig.mirror.port())), new Destination(at(follower.port()), 1));
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString().lines().toList();
  }

  @Test
  void onlyRealDifferencesAreFound() throws Exception {
    try (MirrorRig rig = new MirrorRig(directory, Map.of());
        RedisServer server = new RedisServer("--replica-read-only", "no");
        RespConnection replica = server.connect()) {
      rig.set(IntStream.range(0, 3_000).mapToObj(i -> "k" + i).toArray(String[]::new));
      rig.set("a-large", "v".repeat(5 << 20), "n".repeat(70_000), "1", "n".repeat(64 << 10), "1");
      rig.state.keepAppending("hot");
      replica.ask("REPLICAOF", "127.0.0.1", Integer.toString(rig.mirror.port()));
      MirrorRig.until(() -> "1".equals(replica.call("EXISTS", "hot").text()));
      assertEquals(List.of("compared: 1,504 keys, all alike"), compare(rig, server, 300_000));

      replica.ask("SETRANGE", "hot", "0", "y");
      replica.ask("SETRANGE", "a-large", "9", "y");
      replica.ask("DEL", "k0");
      replica.ask("EXPIRE", "k2", "1000");
      replica.ask("FUNCTION", "FLUSH");
      replica.ask("SELECT", "3");
      replica.ask("SET", "k4", "k5");
      assertEquals(
          List.of(
              "compared: 1,504 keys",
              "DIFFERENT: 1 keys that only the follower has (for example k4 in database 3)",
              "DIFFERENT: 1 keys that the follower lacks (for example k0)",
              "DIFFERENT: 1 keys with another TTL (for example k2)",
              "DIFFERENT: 2 keys with another value (for example a-large)",
              "DIFFERENT: 1 set of function libraries"),
          compare(rig, server, 300_000));
      rig.tick(1); // This deletes the dump of the full synchronization.
      MirrorRig.until(() -> rig.files("mirror-dump") == 0);

      replica.ask("REPLICAOF", "NO", "ONE");
      String refusal =
          assertThrows(TransferException.class, () -> compare(rig, server, 100)).getMessage();
      assertTrue(refusal.contains("check that it follows"), refusal);
    }
  }

  @Test
  void aHoldEndsByItselfAndCannotBeExtended() throws Exception {
    try (MirrorRig rig = new MirrorRig(directory, Map.of())) {
      RespConnection client = rig.connect();
      for (String wrong : List.of("HOLD 30001", "HOLD -1", "SCAN x", "DUMP 16 k", "EXISTS 0")) {
        assertTrue(client.call(("MIRROR " + wrong).split(" ")).text().startsWith("ERR "), wrong);
      }
      client.ask("MIRROR", "HOLD", "30000");
      rig.state.set("a", "1");
      assertEquals(List.of("0"), client.ask("MIRROR", "EXISTS", "0", "a").texts());
      client.ask("MIRROR", "HOLD", "0");
      rig.awaitMetric(MetricName.MIRROR_BATCHES, 1);

      client.ask("MIRROR", "HOLD", "200");
      rig.state.set("b", "1");
      MirrorRig.until(() -> {
        client.ask("MIRROR", "HOLD", "200");
        return rig.metric(MetricName.MIRROR_BATCHES) == 2;
      });
    }
  }
}
