package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.server.Node;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One node and one router of this build, on a release's data directory or on an empty one. */
final class TodaysCluster implements AutoCloseable {
  private final Node node;
  private final Router router;

  TodaysCluster(Path data) throws Exception {
    int port = Places.freePort();
    Map<String, String> nodeFlags =
        Map.of(
            "data-dir",
            data.toString(),
            "node.port",
            "" + port,
            "wal.segment-bytes",
            "1mb",
            "wal.fsync",
            "os",
            "placement.pins",
            "manual",
            "cluster.shards",
            "" + ReleaseProcesses.GROUPS);
    Map<String, String> routerFlags =
        Map.of("cluster.nodes", "1@127.0.0.1:" + port, "router.port", "0", "router.deadline", "5m");
    node = Node.start(NodeConfig.read(null, Map.of(), nodeFlags));
    Router started = null;
    try {
      Await.until(
          "the node is ready at its new address",
          Await.PATIENCE,
          () -> node.isReady() && node.map().node(1).port() == port);
      started = Router.start(RouterConfig.read(null, Map.of(), routerFlags));
      Await.until("the router is ready", Await.PATIENCE, started::isReady);
    } catch (Exception | AssertionError failed) {
      if (started != null) {
        started.close();
      }
      node.close();
      throw failed;
    }
    router = started;
  }

  int port() {
    return router.port();
  }

  void restore(ReleaseRecord release) throws Exception {
    try (Launcher launcher = new Launcher("release")) {
      Path archive = launcher.dir().resolve("archive");
      ReleaseRecord.unpack(release.archive(), archive);
      Processes.Ended ended =
          launcher.run(
              "restore",
              archive.toString(),
              "--to=127.0.0.1:" + port(),
              "--archive.encryption=none");
      assertEquals(0, ended.exit(), ended.text());
    }
  }

  void finishUpgrade() {
    try (RespConnection operator = RespConnection.open(port())) {
      Await.until(
          "the upgrade is finished",
          Await.PATIENCE,
          () ->
              !operator.call("UPGRADE", "FINISH").isError()
                  && node.map().version() == ClusterVersion.CURRENT);
    }
  }

  /** Replays a release's conversations, which removes all data. */
  void checkReplies(ReleaseRecord release) throws Exception {
    List<Conversation> recorded = Conversation.read(release.conversations());
    List<Difference> differences = Difference.between(recorded, Player.replay(port(), recorded));
    Corrections.check(
        Corrections.read(), release.toString(), node.map().effectiveVersion(), differences);
  }

  @Override
  public void close() {
    try (node) {
      router.close();
    }
  }
}
