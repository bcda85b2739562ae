package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the release archive that {@code mvn package} builds, unpacked outside the checkout into a
 * path with a space.
 */
@Tag("integration")
@Tag("long")
class ArchiveTest {
  @Test
  void aClusterStartsFromItAndIsUsed(@TempDir Path outside) throws IOException {
    Path home = Files.createDirectory(outside.resolve("my programs"));
    List<String> unpack =
        List.of("tar", "-xzf", archive().toString(), "-C", home.toString(), "--strip-components=1");
    assertEquals(0, Processes.run(Await.PATIENCE, Map.of(), new byte[0], unpack).exit());
    assertTrue(Files.exists(home.resolve("config/durability.yaml")));
    assertTrue(Files.exists(home.resolve("systemd/pontoon@.service")));
    assertTrue(Files.exists(home.resolve("prometheus/alerts.yaml")));
    assertTrue(Files.exists(home.resolve("grafana/pontoon-overview.json")));
    assertEquals(List.of(), brokenLinks(home));
    Path program = Files.createSymbolicLink(outside.resolve("link"), home.resolve("bin/pontoon"));
    Path dir = outside.resolve("my cluster");
    String port = Integer.toString(Places.freePort());
    String server = "--server=redis://127.0.0.1:" + port;

    try (Launcher launcher = new Launcher("archive")) {
      Installed pontoon = new Installed(launcher, program);
      pontoon.run(
          "cluster", "start", "--dir=" + dir, "--port", port, "--nodes=1", "--log-level=warn");
      assertEquals("OK", pontoon.run("set", "greeting", "@hello", server));
      assertEquals("@hello", pontoon.run("cli", server, "get", "greeting"));
      assertTrue(pontoon.run("cli", server, "INFO", "server").contains("pontoon_version:0."));

      Path log = dir.resolve("node1/log");
      assertFalse(Processes.read(log).contains(" INFO "));
      assertEquals("OK", pontoon.run("cli", server, "CONFIG", "SET", "loglevel", "debug"));
      Await.until(
          "the node's new level",
          Await.PATIENCE,
          () -> Processes.read(log).contains("log level is debug"));

      pontoon.run("cluster", "kill", "router1", "--dir", dir.toString());
      assertEquals("stopped", pontoon.run("cluster", "stop", "--dir", dir.toString()));
      assertTrue(pontoon.run("simulate", "--help").contains("--seeds"));
      assertTrue(pontoon.run("validate", "--help").contains("--nemesis"));
      assertTrue(pontoon.run("quick", "--help").contains("--nemesis"));
      assertTrue(pontoon.run("demo").contains("took effect exactly once"));
      Installed java =
          new Installed(launcher, Path.of(System.getProperty("java.home"), "bin/java"));
      String jar = home.resolve("pontoon.jar").toString();
      assertTrue(java.run("-jar", jar, "cluster", "start", "--dir=" + dir).contains("ready: "));
    }
  }

  private static List<String> brokenLinks(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files
          .filter(file -> file.toString().endsWith(".md"))
          .flatMap(page ->
              Pattern.compile("]\\(([^):# ]+)[)#]")
                  .matcher(Processes.read(page))
                  .results()
                  .filter(link -> !Files.exists(page.resolveSibling(link.group(1))))
                  .map(link -> home.relativize(page) + ": " + link.group(1)))
          .toList();
    }
  }

  private record Installed(Launcher launcher, Path program) {
    String run(String... arguments) {
      Processes.Ended ended = launcher.run(program, arguments);
      assertEquals(0, ended.exit(), ended::text);
      return ended.out().strip();
    }
  }

  private static Path archive() throws IOException {
    try (Stream<Path> files = Files.list(Places.launcher().resolveSibling("target"))) {
      return files
          .filter(file -> file.getFileName().toString().matches("pontoon-.*\\.tar\\.gz"))
          .findFirst()
          .orElseThrow(() -> new AssertionError("mvn package has made no archive"));
    }
  }
}
