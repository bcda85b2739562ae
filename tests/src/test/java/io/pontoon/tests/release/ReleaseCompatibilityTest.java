package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.server.Node;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A failure here means that an upgrade would break. Fix the code; never rewrite the records. */
@Tag("integration")
final class ReleaseCompatibilityTest {
  @TempDir private Path data;

  static List<ReleaseRecord> releases() throws Exception {
    return ReleaseRecord.all();
  }

  static List<ReleaseRecord> archives() throws Exception {
    return releases().stream().filter(release -> Files.exists(release.archive())).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void snapshotsAndEveryLogEntryGiveTheSameState(ReleaseRecord release) throws Exception {
    ReleaseRecord.unpack(release.data(), data);
    assertIterableEquals(Files.readAllLines(release.checksums()), Checksums.replay(data));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aNodeStartsOnTheDirectoryAndClientsReadTheSame(ReleaseRecord release) throws Throwable {
    ReleaseRecord.unpack(release.data(), data);
    serve(
        port -> assertIterableEquals(Files.readAllLines(release.contents()), Contents.read(port)));
  }

  @ParameterizedTest
  @MethodSource("archives")
  void theArchiveIsRestoredAndClientsReadTheSame(ReleaseRecord release) throws Throwable {
    try (Launcher launcher = new Launcher("release")) {
      Path archive = launcher.dir().resolve("archive");
      ReleaseRecord.unpack(release.archive(), archive);
      serve(
          port -> {
            Processes.Ended ended =
                launcher.run(
                    "restore",
                    archive.toString(),
                    "--to=127.0.0.1:" + port,
                    "--archive.encryption=none");
            assertEquals(0, ended.exit(), ended.text());
            assertIterableEquals(
                restorable(Files.readAllLines(release.contents())),
                restorable(Contents.read(port)));
          });
    }
  }

  /** A restore brings no users and options, and the options decide the encodings. */
  private static List<String> restorable(List<String> contents) {
    return contents.stream()
        .filter(line -> !line.startsWith("user ") && !line.startsWith("option "))
        .map(line -> line.replaceFirst("^(db\\S+ \\S+ \\S+) \\S+", "$1"))
        .toList();
  }

  /** Runs a node on {@link #data} and a router, whose port the client gets. */
  private void serve(ThrowingConsumer<Integer> client) throws Throwable {
    int port = Places.freePort();
    Map<String, String> nodeFlags =
        Map.of("data-dir", data.toString(), "node.port", "" + port, "wal.segment-bytes", "1mb");
    Map<String, String> routerFlags =
        Map.of("cluster.nodes", "1@127.0.0.1:" + port, "router.port", "0", "router.deadline", "5m");
    try (Node node = Node.start(NodeConfig.read(null, Map.of(), nodeFlags))) {
      Await.until(
          "the node is ready at its new address",
          Await.PATIENCE,
          () -> node.isReady() && node.map().node(1).port() == port);
      try (Router router = Router.start(RouterConfig.read(null, Map.of(), routerFlags))) {
        Await.until("the router is ready", Await.PATIENCE, router::isReady);
        client.accept(router.port());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void noCommandSettingFlagOrMetricHasDisappeared(ReleaseRecord release) throws Exception {
    Set<String> missing = new TreeSet<>(Files.readAllLines(release.surface()));
    assertFalse(missing.isEmpty());
    missing.removeAll(Surface.names());
    assertEquals(Set.of(), missing);
  }
}
