package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code import}. */
@NullMarked
final class Import {
  static final Workload WORKLOAD =
      new Workload(
          "import",
          "keys=10000000 rate=10000 nodes=3",
          """
          the time and memory of importing a running Redis, and whether a key is lost or stale
          A redis-server with --keys keys takes --rate writes of all types a second while pontoon
          import copies it. When that has caught up the writer stops, as at a cutover. A backup of
          the cluster then replaces the source's data, whose DEBUG DIGEST must stay the same.
          """,
          Import::measure);

  /** The write commands. Most leave a different value if they are executed twice. */
  private static final List<String> WRITES =
      List.of(
          "SET key:%d %d",
          "APPEND key:%d %d",
          "DEL key:%d",
          "INCRBY count:%d %d",
          "HINCRBY hash:%d f %d",
          "RPUSH list:%d %d",
          "LPOP list:%d",
          "SADD set:%d %d",
          "ZINCRBY zset:%d %d m",
          "XADD stream:%d * f %d");

  private static final int COLLECTIONS = 10_000;
  private static final int WRITES_PER_REQUEST = 100;

  private Import() {}

  private static void measure(Run run) throws Exception {
    try (RedisServer redis =
            new RedisServer(
                run, "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0");
        Cluster cluster =
            new Cluster(
                run,
                "",
                "--nodes",
                run.text("nodes"),
                "--shards",
                "6",
                "--set",
                "router.deadline=60s");
        RespConnection source = RespConnection.open(redis.port)) {
      source.ask("DEBUG", "POPULATE", run.text("keys"));
      copy(run, redis, cluster);
      Path backup = run.directory.resolve("backup.rdb");
      Processes.output(run.launcher, "backup", "--from", address(cluster.port), backup.toString());
      Files.move(backup, redis.dumpFile(), StandardCopyOption.REPLACE_EXISTING);
      String before = contents(source);
      source.ask("FLUSHALL", "ASYNC");
      source.ask("DEBUG", "RELOAD", "NOSAVE");
      String after = contents(source);
      run.print("Redis:   " + before + "\nPontoon: " + after);
      if (!before.equals(after)) {
        run.fail("the cluster's data differs from the source's");
      }
    }
  }

  private static void copy(Run run, RedisServer redis, Cluster cluster) throws Exception {
    Path log = run.directory.resolve("import");
    double began = Run.seconds();
    Process tool =
        new ProcessBuilder(
                run.launcher,
                "import",
                "--from",
                address(redis.port),
                "--to",
                address(cluster.port))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    int keys = run.number("keys");
    try (Load writer =
        Load.to(redis.port)
            .rate(run.decimal("rate") / WRITES_PER_REQUEST, 600)
            .start(request -> write(request, keys))) {
      awaitCaughtUp(tool, log);
      run.print(
          "caught up after %.0f s and %,d writes"
              .formatted(Run.seconds() - began, writer.stop().succeeded()));
      Run.pause(3_000); // lets the import tool report the last write
      awaitCaughtUp(tool, log);
      run.print(
          "the import has used %.1f s of CPU and at most %d MiB of memory"
              .formatted(
                  Processes.processorSeconds(tool.pid()),
                  Processes.mebibytes(tool.pid(), "VmHWM")));
    } finally {
      tool.destroy();
    }
    if (tool.waitFor() != 0) {
      run.fail(Files.readString(log));
    }
  }

  private static void write(Load.Request request, int keys) {
    for (int i = 0; i < WRITES_PER_REQUEST; i++) {
      String form = WRITES.get(i % WRITES.size());
      int key = request.random.nextInt(form.contains(" key:") ? keys : COLLECTIONS);
      request.add(form.formatted(key, request.number() * WRITES_PER_REQUEST + i).split(" ", -1));
    }
  }

  private static void awaitCaughtUp(Process tool, Path log) throws Exception {
    Run.await(
        Double.POSITIVE_INFINITY,
        1_000,
        () -> {
          List<String> lines = Files.readAllLines(log);
          if (!tool.isAlive()) {
            throw new IOException("the import has ended: " + String.join("\n", lines));
          }
          return !lines.isEmpty() && lines.getLast().contains("; 0 bytes behind");
        });
  }

  private static String address(int port) {
    return "127.0.0.1:" + port;
  }

  private static String contents(RespConnection redis) {
    return redis.ask("DBSIZE").number() + " keys, digest " + redis.ask("DEBUG", "DIGEST").text();
  }
}
