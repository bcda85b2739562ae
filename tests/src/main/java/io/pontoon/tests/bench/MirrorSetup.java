package io.pontoon.tests.bench;

import io.pontoon.common.testing.RedisProcess;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The mirror of an archived cluster, and the Redis servers that the workload starts beside it. */
@NullMarked
final class MirrorSetup implements AutoCloseable {
  static final String MARKER = "marker";

  final Run run;
  final Cluster cluster;
  final Archiving archive;
  final Process process;
  final int port;

  /** The followers' version, as {@code --for} takes it. */
  final String server;

  /** Starts the mirror, and waits until it has loaded the archive. */
  MirrorSetup(Run run, Cluster cluster, Archiving archive) throws Exception {
    this.run = run;
    this.cluster = cluster;
    this.archive = archive;
    String version = Processes.output(program(run).toString(), "--version");
    server = version.replaceFirst("(?s).* v=(\\d+\\.\\d+).*", "redis-$1");
    ProcessBuilder builder =
        archive.command(
            "mirror",
            archive.url,
            "--port=0",
            "--data-dir=" + run.directory.resolve("mirror"),
            "--for=" + server,
            "--modules=bloom,timeseries");
    Path log = Objects.requireNonNull(builder.redirectOutput().file()).toPath();
    process = Processes.start(builder, log, "ready with");
    port = (int) Processes.number(log, "mirror listens on port (\\d+)");
  }

  private static Path program(Run run) {
    String home = run.text("redis");
    return home.isEmpty() ? RedisProcess.INSTALLED : Path.of(home, "bin", "redis-server");
  }

  Path newDirectory() throws IOException {
    return Files.createTempDirectory(run.directory, "redis");
  }

  /** Starts a Redis, and returns when it has loaded the dump in its directory, if there is one. */
  RedisProcess redis(Path directory, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of(options));
    if (!run.text("modules").isEmpty()) {
      for (String module : List.of("redisbloom.so", "redistimeseries.so")) {
        Path file = Path.of(run.text("modules"), module).toAbsolutePath();
        all.addAll(List.of("--loadmodule", file.toString()));
      }
    }
    return new RedisProcess(program(run), directory, all.toArray(String[]::new));
  }

  /** Starts a follower, and returns when it has loaded the mirror's dump. */
  RedisProcess follower() throws Exception {
    RedisProcess follower =
        redis(
            newDirectory(),
            "--replicaof",
            "127.0.0.1",
            Integer.toString(port),
            "--propagation-error-behavior",
            "panic");
    Run.require(
        "a full synchronization",
        10,
        () -> info(follower.port(), "replication", "master_link_status").equals("up"));
    return follower;
  }

  /** Writes a marker to the cluster, and returns it. */
  String mark() {
    String marker = Long.toString(System.nanoTime());
    cluster.call("SET", MARKER, marker);
    return marker;
  }

  /** Waits until the follower has the marker, and therefore all earlier writes. */
  void await(RedisProcess follower, String marker) throws Exception {
    try (RespConnection connection = RespConnection.open(follower.port())) {
      Run.require(
          "the follower has caught up",
          10,
          () -> {
            if (!process.isAlive()) {
              throw new IOException("the mirror has exited with " + process.exitValue());
            }
            return marker.equals(connection.call("GET", MARKER).text());
          });
    }
  }

  static String info(int port, String section, String field) {
    try (RespConnection connection = RespConnection.open(port)) {
      return connection.ask("INFO", section).lines().stream()
          .filter(line -> line.startsWith(field + ":"))
          .map(line -> line.substring(field.length() + 1))
          .findFirst()
          .orElseThrow();
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
