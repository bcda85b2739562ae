package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.process.Components;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose backups and audit log are on the volume of its data. */
@Tag("integration")
@Tag("long")
@NullMarked
final class SharedVolumeTest {
  private static final int VOLUME_MEGABYTES = 128;
  private static final String VALUE = "v".repeat(100_000);

  @Test
  void backupsAndTheAuditLogLeaveTheReserve(@TempDir Path parent) throws Exception {
    int port = Places.freePort();
    try (Volume volume = Volume.mount(parent.resolve("volume"), VOLUME_MEGABYTES);
        AutoCloseable _ = Components.node(config(volume.directory(), port), Tls.NONE, _ -> {});
        RespConnection client = RespConnection.open(port)) {
      Path backups = volume.directory().resolve("backups");
      Path changes = volume.directory().resolve("audit/changes.log");
      Await.until("a write", Await.PATIENCE, () -> !client.call("SET", "first", "1").isError());
      // The backup and its copy of the snapshot would fit into what is free after this.
      IntStream.range(0, 100).forEach(i -> client.call("SET", "key" + i, VALUE));
      Path other = fillUpToReserve(volume, client);

      String refusal = client.call("BACKUP", "PATH", "full.rdb").text();
      assertTrue(refusal.contains("MiB that the node reserves on this volume"), refusal);
      assertArrayEquals(new String[0], backups.toFile().list());
      assertToolIsRefused(backups.resolve("tool.rdb"), port);
      assertArrayEquals(new String[0], backups.toFile().list());
      assertEquals("OK", client.call("SCRIPT", "FLUSH").text());
      Await.until(
          "the record", Await.PATIENCE, () -> Processes.read(changes).contains("SCRIPT FLUSH"));

      Files.delete(other);
      assertFalse(client.call("BACKUP", "PATH", "roomy.rdb").isError());
    }
  }

  private static void assertToolIsRefused(Path file, int port) throws Exception {
    try (Launcher launcher = new Launcher("shared-volume")) {
      String said = launcher.run("backup", file.toString(), "--server", "127.0.0.1:" + port).text();
      assertTrue(said.contains("MiB that the node reserves on this volume"), said);
    }
  }

  private static NodeConfig config(Path volume, int clientPort) throws Exception {
    int port = Places.freePort();
    return NodeConfig.read(
        null,
        Map.of(),
        Map.of(
            "cluster.nodes", "1@127.0.0.1:" + port,
            "node.port", Integer.toString(port),
            "client.port", Integer.toString(clientPort),
            "lanes", "1",
            "data-dir", volume + "/data",
            "audit.dir", volume + "/audit",
            "backup.dir", volume + "/backups"));
  }

  /** Grows another file until the node refuses new data, and returns that file. */
  private static Path fillUpToReserve(Volume volume, RespConnection client) throws IOException {
    Path other = Files.createFile(volume.directory().resolve("other"));
    while (!client.call("SET", "probe", VALUE).isError()) {
      Files.write(other, new byte[256 << 10], StandardOpenOption.APPEND);
      Await.elapse(Duration.ofMillis(10));
    }
    return other;
  }
}
