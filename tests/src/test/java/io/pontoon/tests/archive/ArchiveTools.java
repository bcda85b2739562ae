package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.SeaweedServer;
import io.pontoon.tests.harness.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command line, set up for an encrypted archive in SeaweedFS. */
final class ArchiveTools implements AutoCloseable {
  final SeaweedServer s3 = SeaweedServer.start();
  final String url = s3.url("prod");
  private final Launcher launcher = new Launcher("archive");
  private final Path output = launcher.dir().resolve("archiver.log");

  ArchiveTools() throws IOException {
    Path key = Files.writeString(launcher.dir().resolve("archive.key"), "test " + "a".repeat(64));
    launcher.environment().putAll(s3.environment());
    launcher.environment().put("PONTOON_ARCHIVE_KEY_FILE", key.toString());
  }

  /** Makes the store read-only for all later commands. */
  void readOnly() {
    launcher.environment().putAll(s3.readOnlyEnvironment());
  }

  Process startArchiver(Target cluster, String... flags) {
    return launcher.start(
        output,
        Stream.concat(Stream.of("archive", "run", url, server(cluster)), Stream.of(flags))
            .toArray(String[]::new));
  }

  /** Starts a command whose output is appended to the {@link #log} of this name. */
  Process start(String name, String... arguments) {
    return launcher.start(file(name + ".log"), arguments);
  }

  String log(String name) {
    return Processes.read(file(name + ".log"));
  }

  Path file(String name) {
    return launcher.dir().resolve(name);
  }

  /** Runs a line of bash that must succeed. What it starts ends with this object. */
  String bash(String line) {
    Processes.Ended ended = launcher.run(Path.of("bash"), "-o", "pipefail", "-c", line);
    assertEquals(0, ended.exit(), line + ": " + ended.text());
    return ended.out().strip();
  }

  static String server(Target cluster) {
    return "--server=127.0.0.1:" + cluster.port();
  }

  /** Runs a command that must exit with this code and print these words. Returns its output. */
  String run(int exit, String words, String... arguments) {
    Processes.Ended ended = launcher.run(arguments);
    assertEquals(exit, ended.exit(), ended.text());
    assertTrue(ended.text().contains(words), ended.text());
    return ended.out();
  }

  static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertTrue(found.find(), text);
    return found.group(1);
  }

  static String info(Target cluster, String field) {
    try (RespConnection client = cluster.connect()) {
      return Archiver.info(client::ask, "archive_" + field);
    }
  }

  void await(String what, BooleanSupplier condition) {
    Await.until(
        () -> what + "; the archiver said: " + Processes.read(output), Await.PATIENCE, condition);
  }

  /** Waits until the archive has a restorable point that is later than the start of this call. */
  void awaitArchived(Target cluster) {
    long began = System.nanoTime();
    await(
        "the writes are archived",
        () -> {
          double waited = (System.nanoTime() - began) / 1e9;
          return info(cluster, "state").equals("running")
              && Double.parseDouble(info(cluster, "lag_seconds")) + 0.2 < waited;
        });
  }

  @Override
  public void close() {
    try (s3) {
      launcher.close();
    }
  }
}
