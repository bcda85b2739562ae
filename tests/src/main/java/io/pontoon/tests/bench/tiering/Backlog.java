package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;

/** The rows with a backlog of BullMQ, whose client is {@code tests/apps/bench/backlog.mjs}. */
@NullMarked
final class Backlog {
  private static final int NODES = 3;

  /** The disk space of a node in the headline row: its WAL, its cold values and a reserve. */
  private static final double DISK_FACTOR = 2.3;

  /** What a job's data has besides its text, with a number of six digits. */
  private static final int JSON_BYTES = 27;

  /** What the client has printed, as lines of {@code name=value}. */
  private record Outcome(Map<String, String> fields) {
    String text(String name) {
      return Objects.requireNonNull(fields.get(name), () -> name + " is missing in " + fields);
    }

    double number(String name) {
      return Double.parseDouble(text(name));
    }

    double rate() {
      return number("jobs") / number("seconds");
    }

    boolean isFlawless() {
      return text("faults").isEmpty();
    }

    Outcome requireFlawless() {
      if (!isFlawless()) {
        throw new IllegalStateException("BullMQ has failed: " + text("faults"));
      }
      return this;
    }
  }

  private final Run run;
  private final long jobBytes;
  private final long jobsPerQueue;

  private Backlog(Run run, long bytes, int queues) {
    this(run, run.number("job") * 1024L, Math.ceilDiv(bytes, run.number("job") * 1024L * queues));
  }

  private Backlog(Run run, long jobBytes, long jobsPerQueue) {
    this.run = run;
    this.jobBytes = jobBytes;
    this.jobsPerQueue = jobsPerQueue;
  }

  /** Adds jobs whose data is about so long in JSON until the server is full, and counts them. */
  static double addUntilFull(Run run, int port, int dataBytes) throws Exception {
    Backlog endless = new Backlog(run, dataBytes - JSON_BYTES, (long) Integer.MAX_VALUE);
    Outcome added = endless.client("add", port, List.of("emails"));
    if (!added.text("faults").contains("OOM")) {
      throw new IllegalStateException("BullMQ has failed: " + added.text("faults"));
    }
    return added.number("jobs");
  }

  /** Why these rows cannot run, with the remedy; empty if they can. */
  static Optional<String> reasonToSkip(Run run, Set<String> rows) {
    return (rows.contains("drain") || rows.contains("gain") || rows.contains("headline"))
            && !Files.exists(apps(run).resolve("node_modules/bullmq"))
        ? Optional.of("BullMQ is missing: run npm install --no-package-lock in " + apps(run))
        : Optional.empty();
  }

  private static Path apps(Run run) {
    return Path.of(run.launcher, "../../tests/apps").normalize();
  }

  /** Each round drains one queue. The queues are filled together, so all are equally cold. */
  static void drain(ClusterPair pair) throws Exception {
    Run run = pair.run;
    List<String> queues = new ArrayList<>();
    for (int round = 0; round < run.number("rounds"); round++) {
      queues.add("jobs" + round);
    }
    Backlog backlog = new Backlog(run, run.number("data") * MB, queues.size());
    for (LimitedCluster side : pair.both()) {
      side.flush();
      backlog.client("add", side.port, queues).requireFlawless();
      side.settle();
    }
    pair.alternate(
            "jobs/s",
            (side, round) ->
                backlog
                    .client("drain", side.port, List.of(queues.get(round)))
                    .requireFlawless()
                    .rate())
        .reportAtLeast(run, "Draining a BullMQ backlog, against enough memory", 0.5);
  }

  static void headline(Run run) throws Exception {
    long bytes = run.number("backlog") * MB;
    long memory = run.number("large-memory") * MB;
    if (!LimitedCluster.hasDisk(run, "headline", (long) (NODES * DISK_FACTOR * bytes))) {
      return;
    }
    Backlog backlog = new Backlog(run, bytes, LimitedCluster.GROUPS);
    long log = bytes * 5 / 4;
    String[] settings = {
      "wal.bytes-max=" + log, "snapshot.after-bytes=" + Math.min(log, 64L << 30)
    };
    try (LimitedCluster nodes = LimitedCluster.tiered(run, NODES, memory, bytes, settings)) {
      List<String> queues = oneForEachGroup(nodes.cluster);
      try (RedisServer redis = new RedisServer(run, "--maxmemory", Long.toString(memory))) {
        Outcome added = backlog.client("add", redis.port, queues);
        backlog.reportAdded("Redis", added, "OOM", added.text("faults").contains("OOM"));
      }
      Outcome added = backlog.client("add", nodes.port, queues);
      backlog.reportAdded("Pontoon", added, "all jobs", added.isFlawless());
      if (added.isFlawless()) {
        run.report("Disk space of a node", "%,d MB".formatted(nodes.diskBytes() / MB), "", true);
        backlog.drainAcrossFailover(nodes, queues);
      }
    }
  }

  /** A queue has one slot, so this spreads the data, and keeps each group's snapshot small. */
  private static List<String> oneForEachGroup(Cluster cluster) {
    Map<Integer, String> queues = new TreeMap<>();
    for (int i = 0; queues.size() < LimitedCluster.GROUPS; i++) {
      queues.putIfAbsent(cluster.groupOf("bull:jobs" + i + ":id"), "jobs" + i);
    }
    return List.copyOf(queues.values());
  }

  private void reportAdded(String server, Outcome added, String target, boolean isMet) {
    run.report(
        "%s with a limit of %,d MB is sent %,d MB of jobs"
            .formatted(server, run.number("large-memory"), run.number("backlog")),
        "took %,.0f jobs (%,.0f MB) in %.0f s%s"
            .formatted(
                added.number("jobs"),
                added.number("jobs") * jobBytes / MB,
                added.number("seconds"),
                added.isFlawless() ? "" : ", then " + added.text("faults")),
        target,
        isMet);
  }

  /** Kills the leader of a group when a tenth of the jobs is done. */
  private void drainAcrossFailover(LimitedCluster nodes, List<String> queues) throws Exception {
    long keys = nodes.keys();
    FutureTask<Outcome> workers = new FutureTask<>(() -> client("drain", nodes.port, queues));
    Thread.ofPlatform().daemon().start(workers);
    Run.require("a tenth of the jobs", 200, () -> workers.isDone() || nodes.keys() < 0.9 * keys);
    boolean wasDraining = !workers.isDone();
    nodes.kill(Cluster.leader(nodes.cluster.shards().getLast()));
    Outcome drained = workers.get();
    run.report(
        "Draining them while a leader is killed",
        "%,.0f jobs in %.0f s, %s; a queue paused for at most %.1f s"
            .formatted(
                drained.number("jobs"),
                drained.number("seconds"),
                drained.isFlawless() ? "each once and intact" : drained.text("faults"),
                drained.number("pause")),
        "every job once",
        drained.isFlawless());
    if (!wasDraining) {
      run.fail("the workers had ended before the kill, so that row does not count");
    }
  }

  private Outcome client(String verb, int port, List<String> queues)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("node", apps(run).resolve("bench/backlog.mjs").toString(), verb));
    command.addAll(List.of("" + port, "" + jobsPerQueue, "" + jobBytes));
    command.addAll(queues);
    Map<String, String> fields = new HashMap<>();
    for (String line : Processes.output(command.toArray(String[]::new)).lines().toList()) {
      String[] field = line.split("=", 2);
      fields.put(field[0], field[field.length - 1]);
    }
    return new Outcome(fields);
  }
}
