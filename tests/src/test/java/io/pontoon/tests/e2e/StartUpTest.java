package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What cannot start says why in one line that names the culprit, and leaves with an exit code;
 * nobody has to read a trace.
 */
@Tag("integration")
class StartUpTest {
  private static final int OTHER = 1;
  private static final int STORAGE = 10;
  private static final int CONFIGURATION = 78;
  private static final String SNAPSHOT = ".*[.]snapshot";

  /**
   * @param named what the line must name
   */
  static void assertRefusedInOneLine(Processes.Ended ended, String... named) {
    assertNotEquals(0, ended.exit(), ended::text);
    List<String> lines = ended.text().lines().toList();
    List<String> errors = ended.err().lines().toList();
    assertEquals(1, errors.size(), () -> "one line was expected:\n" + ended.text());
    for (String name : named) {
      assertTrue(
          errors.getFirst().contains(name),
          () -> "'" + name + "' is not named in:\n" + ended.text());
    }
    assertFalse(
        lines.stream()
            .anyMatch(line -> line.strip().startsWith("at ") || line.contains("Exception")),
        ended::text);
  }

  /** The code tells whether it helps to start it again: see ops/docs/deploy.md. */
  private static void assertRefusedInOneLine(int code, Processes.Ended ended, String... named) {
    assertRefusedInOneLine(ended, named);
    assertEquals(code, ended.exit(), ended::text);
  }

  private static Path write(Launcher launcher, String... lines) {
    try {
      return Files.write(launcher.dir().resolve("config.yaml"), List.of(lines));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String port(int port) {
    return Integer.toString(port);
  }

  @Test
  void anUnknownSettingIsNamedWithFileAndLine() {
    try (Launcher launcher = new Launcher("startup")) {
      Path file = write(launcher, "# a comment", "node.id: 1", "wal.fsink: always");
      assertRefusedInOneLine(
          CONFIGURATION,
          launcher.run("node", "--config", file.toString()),
          file.toString(),
          "3",
          "wal.fsink",
          "wal.fsync");
      file = write(launcher, "router.prot: 7000");
      assertRefusedInOneLine(
          CONFIGURATION,
          launcher.run("router", "--config", file.toString()),
          file.toString(),
          "1",
          "router.prot",
          "router.port");
    }
  }

  @Test
  void anIllFormedValueIsNamedWithFileLineAndWhatIsAllowed() {
    try (Launcher launcher = new Launcher("startup")) {
      Path file = write(launcher, "node.id: 1", "wal.fsync: sometimes");
      assertRefusedInOneLine(
          CONFIGURATION,
          launcher.run("node", "--config", file.toString()),
          file.toString(),
          "2",
          "wal.fsync",
          "everysec");
      file = write(launcher, "node.id: [1, 2");
      assertRefusedInOneLine(
          CONFIGURATION, launcher.run("node", "--config", file.toString()), file.toString());
      file = write(launcher, "router.port: 70000");
      assertRefusedInOneLine(
          CONFIGURATION,
          launcher.run("router", "--config", file.toString()),
          file.toString(),
          "1",
          "router.port",
          "65535");
      assertRefusedInOneLine(
          CONFIGURATION, launcher.run("router", "--router.port=abc"), "router.port");
      assertRefusedInOneLine(
          CONFIGURATION,
          launcher.run("node", "--config", launcher.dir().resolve("none.yaml").toString()),
          "none.yaml");
    }
  }

  @Test
  void aTakenPortIsNamed() throws IOException {
    try (Launcher launcher = new Launcher("startup");
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = port(taken.getLocalPort());
      assertRefusedInOneLine(
          OTHER,
          launcher.run("router", "--router.port=" + port, "--cluster.nodes=1@127.0.0.1:1"),
          port);
      assertRefusedInOneLine(
          OTHER,
          launcher.run(
              "node", "--node.port=" + port, "--data-dir=" + launcher.dir().resolve("data")),
          port);
      assertRefusedInOneLine(
          OTHER,
          launcher.run(
              "cluster", "start", "--dir", launcher.dir().resolve("c").toString(), "--port", port),
          port);
      assertRefusedInOneLine(
          OTHER,
          launcher.run("dev", "--data", launcher.dir().resolve("d").toString(), "--port", port),
          port);
    }
  }

  /** A new node that cannot take clients has not founded anything yet. */
  @Test
  void aTakenPortForClientsIsNoticedBeforeTheDiskIsTouched() throws IOException {
    try (Launcher launcher = new Launcher("startup");
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Path data = launcher.dir().resolve("data");
      for (String setting : List.of("client.port", "metrics.port")) {
        assertRefusedInOneLine(
            launcher.run(
                "node",
                "--node.port=" + Places.freePort(),
                "--" + setting + "=" + taken.getLocalPort(),
                "--data-dir=" + data),
            setting,
            port(taken.getLocalPort()));
        assertFalse(Files.exists(data));
      }
    }
  }

  @Test
  void aDataDirectoryThatIsNoneIsRefusedWithTheReason() throws IOException {
    try (Launcher launcher = new Launcher("startup")) {
      Path file = Files.writeString(launcher.dir().resolve("data"), "something else");
      String port = "--node.port=" + Places.freePort();
      assertRefusedInOneLine(
          STORAGE,
          launcher.run("node", port, "--data-dir=" + file),
          file + ": a file of another type has this name");
      assertRefusedInOneLine(
          STORAGE,
          launcher.run("node", port, "--data-dir=" + file.resolve("below")),
          "Not a directory");
    }
  }

  @Test
  void aSecondSignalEndsASlowStopAtOnce() {
    try (Launcher launcher = new Launcher("startup")) {
      Path output = launcher.dir().resolve("out");
      Process router =
          launcher.start(
              output,
              "router",
              "--router.port=0",
              "--router.stop-delay=10m",
              "--cluster.nodes=1@127.0.0.1:1");
      Await.until(
          "it listens", Await.PATIENCE, () -> Processes.read(output).contains("listens on port"));
      Await.until(
          "its end",
          Await.PATIENCE,
          () -> {
            router.destroy(); // SIGTERM; two may become one when the first was not seen yet
            return !router.isAlive();
          });
      assertEquals(143, router.exitValue(), () -> Processes.read(output));
    }
  }

  @Test
  void anUnknownVerbOrNodeIsNamed() {
    try (Launcher launcher = new Launcher("startup")) {
      assertRefusedInOneLine(launcher.run("clutser"), "clutser");
      assertRefusedInOneLine(
          launcher.run("cluster", "kill", "node9", "--dir", launcher.dir().toString()),
          launcher.dir().toString());
      assertRefusedInOneLine(
          launcher.run("cluster", "--dir", launcher.dir().toString(), "kill", "node9"),
          "there is no cluster in " + launcher.dir());
      assertRefusedInOneLine(
          launcher.run("cluster", "stop", "--dir", launcher.dir().toString()),
          launcher.dir().toString());
    }
  }

  /** One cluster of one node, killed; each fault is then found on its files by itself. */
  @Test
  @Tag("long")
  void faultsOfTheDataDirectoryAreNamed() throws IOException {
    try (TestCluster cluster = TestCluster.start(1, 2, "--set", "snapshot.after-bytes=64kb");
        Launcher launcher = new Launcher("startup")) {
      Path data = cluster.dir().resolve("node1").resolve("data");
      Path config = cluster.dir().resolve("node1").resolve("config.yaml");
      try (RespConnection connection = cluster.connect()) {
        // Snapshots wait until the log has outgrown the state, so each key is written many times.
        for (int i = 0; i < 3_000; i++) {
          assertEquals("OK", connection.call("SET", "key" + i % 300, "x".repeat(1_000)).text());
        }
      }
      assertRefusedInOneLine(
          STORAGE,
          launcher.run(
              "node",
              "--config",
              config.toString(),
              "--node.port=" + Places.freePort(),
              "--client.port=0",
              "--metrics.port=-1"),
          data.toString());
      Await.until("a snapshot", Await.PATIENCE, () -> !files(data, SNAPSHOT).isEmpty());

      cluster.kill("node1");
      assertRefusedInOneLine(
          STORAGE,
          launcher.run("node", "--config", config.toString(), "--cluster.name=another"),
          data.toString(),
          "another");
      damaged(launcher, config, largest(data, ".*(wal|log).*"));
      damaged(launcher, config, largest(data, SNAPSHOT));

      cluster.restart("node1");
      cluster.awaitWritable();
      try (RespConnection connection = cluster.connect()) {
        for (int i = 0; i < 300; i++) {
          assertEquals("1000", connection.call("STRLEN", "key" + i).text());
        }
      }
    }
  }

  /**
   * With one byte changed in its first half, which is far from a torn end, the file is refused by
   * its name; then the byte is put back.
   */
  private static void damaged(Launcher launcher, Path config, Path file) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long at = lastWritten(bytes) / 3;
      flip(bytes, at);
      assertRefusedInOneLine(
          STORAGE,
          launcher.run("node", "--config", config.toString()),
          file.getFileName().toString());
      flip(bytes, at);
    }
  }

  private static void flip(RandomAccessFile file, long at) throws IOException {
    file.seek(at);
    int was = file.read();
    file.seek(at);
    file.write(was ^ 0x40);
  }

  /** The end of what is written: segments are allocated ahead and end in zeros. */
  private static long lastWritten(RandomAccessFile file) throws IOException {
    byte[] all = new byte[(int) file.length()];
    file.seek(0);
    file.readFully(all);
    int end = all.length;
    while (end > 1 && all[end - 1] == 0) {
      end--;
    }
    return end;
  }

  /** The file with the most bytes that are not zero, among those of such a path. */
  private static Path largest(Path data, String path) {
    return files(data, path).stream()
        .max(Comparator.comparingLong(StartUpTest::written))
        .orElseThrow(() -> new AssertionError("no file " + path + " in " + data));
  }

  private static List<Path> files(Path data, String path) {
    try (Stream<Path> files = Files.walk(data)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> data.relativize(file).toString().matches(path))
          .toList();
    } catch (IOException | UncheckedIOException changing) {
      return List.of();
    }
  }

  private static long written(Path file) {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "r")) {
      return lastWritten(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
