package io.pontoon.tests.bench;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;

/** The workload {@code lane-stops}. */
@NullMarked
final class LaneStops {
  static final Workload WORKLOAD =
      new Workload(
          "lane-stops",
          "members=10000000",
          """
          the longest stop of a lane while a large sorted set is snapshotted, moved, copied and freed
          One node with one lane holds two groups. A client sends a PING each millisecond to the
          node's own port. For each step, in ms: p99.9 and the longest of the answers; the
          longest without the time in which lane or client waited for a processor; and the most
          processor time that the lane used during one.
          """,
          LaneStops::measure);

  // These keys are in slot 0, the first to leave a group that is removed.
  private static final String LARGE = "{06S}large";
  private static final String COPY = "{06S}copy";
  private static final String FILLER = "{06S}filler";
  private static final int BATCH = 100;

  /** The number of initial replies that are ignored, because the client is still cold. */
  private static final int WARM_UP = 100;

  private interface Step {
    void run() throws Exception;
  }

  /** Nanoseconds that a thread has run, and has waited for a processor, as the kernel counts. */
  private record Scheduled(long ran, long waited) {
    static Scheduled read(RandomAccessFile schedstat) throws IOException {
      byte[] line = new byte[64];
      schedstat.seek(0);
      String[] numbers =
          new String(line, 0, schedstat.read(line), StandardCharsets.US_ASCII).split(" ", -1);
      return new Scheduled(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }
  }

  private final Run run;
  private final Cluster cluster;
  private final RespConnection router;
  private final int members;
  private final long held;

  private LaneStops(Run run, Cluster cluster, RespConnection router) {
    this.run = run;
    this.cluster = cluster;
    this.router = router;
    members = run.number("members");
    Load.to(cluster.port)
        .requests(Math.ceilDiv(members, BATCH * BATCH))
        .start(this::addMembers)
        .join();
    Run.pause(5_000);
    held = used();
  }

  private void addMembers(Load.Request request) {
    long end = Math.min(members, (request.number() + 1) * BATCH * BATCH);
    for (long first = request.number() * BATCH * BATCH; first < end; first += BATCH) {
      int count = (int) Math.min(BATCH, end - first);
      CommandBytes command = request.begin(2 + 2 * count).add("ZADD").add(LARGE);
      for (long i = first; i < first + count; i++) {
        command.add("" + i).add(member(i));
      }
    }
  }

  private static String member(long number) {
    return "m%07d".formatted(number);
  }

  private static void measure(Run run) throws Exception {
    try (Cluster cluster =
            new Cluster(
                run,
                "",
                "--nodes",
                "1",
                "--shards",
                "2",
                "--set",
                "lanes=1",
                "--set",
                "router.deadline=60s");
        RespConnection router = RespConnection.open(cluster.port)) {
      new LaneStops(run, cluster, router).steps();
    }
  }

  private void steps() throws Exception {
    run.print(
        "%-12s %8s %8s %8s %11s %10s"
            .formatted("", "seconds", "p99.9", "longest", "undisturbed", "processor"));
    watch("idle", () -> Run.pause(5_000));
    watch("snapshotted", this::snapshot);
    watch("moved", this::move);
    watch("copied", () -> router.ask("COPY", LARGE, COPY));
    watch("deleted", () -> free("DEL", COPY));
    router.ask("COPY", LARGE, COPY);
    watch("expired", () -> free("PEXPIRE", COPY, "100"));
    router.ask("COPY", LARGE, COPY);
    watch("overwritten", () -> free("SET", COPY, "small"));
    if (router.ask("ZCARD", LARGE).number() != members) {
      run.fail("members are missing");
    }
  }

  private long used() {
    return router.ask("INFO", "memory").lines().stream()
        .filter(line -> line.startsWith("used_memory:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
        .sum();
  }

  /**
   * Writes until the node begins a snapshot, and then changes collection members until the snapshot
   * is complete.
   */
  private void snapshot() throws IOException {
    SplittableRandom random = new SplittableRandom(0);
    String filler = "0".repeat(64 << 10);
    for (long before = snapshots(); snapshots() == before; ) {
      String[] parts =
          cluster
              .data(1)
              .resolve("snapshots")
              .toFile()
              .list((directory, name) -> name.endsWith(".part"));
      for (int i = 0; i < BATCH; i++) {
        if (parts == null || parts.length == 0) {
          router.ask("SET", FILLER, filler);
        }
        router.ask("ZINCRBY", LARGE, "1", member(random.nextInt(members)));
      }
    }
  }

  private long snapshots() throws IOException {
    return cluster.log("node1").lines().filter(line -> line.contains("snapshot of index")).count();
  }

  private List<String> groupsWithKeys() {
    return cluster.shards().stream()
        .filter(cells -> cells[cells.length - 2].matches("[1-9]\\d*"))
        .map(cells -> cells[0])
        .toList();
  }

  private void move() throws Exception {
    String from = groupsWithKeys().getFirst();
    router.ask("SHARDS", "REMOVE", from);
    Run.require(
        "the move", 1_000, () -> groupsWithKeys().equals(List.of(from.equals("1") ? "2" : "1")));
    awaitFreed();
  }

  private void free(String... command) throws Exception {
    router.ask(command);
    awaitFreed();
  }

  private void awaitFreed() throws Exception {
    Run.require("freed memory", 1_000, () -> used() < held * 11 / 10);
  }

  private Path lane() throws IOException {
    for (Path thread : Processes.threads(cluster.pid(1))) {
      if (Files.readString(thread.resolve("comm")).contains("lane")) {
        return thread;
      }
    }
    throw new IOException("the node has no lane thread");
  }

  /** Pings the lane from a second before the step until a second after it. */
  private void watch(String name, Step step) throws Exception {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              Run.pause(1_000);
              step.run();
              Run.pause(1_000);
              return true;
            });
    Sample answers = new Sample();
    long undisturbed = 0;
    long processor = 0;
    try (RespConnection node = RespConnection.open(cluster.configuredPort("node1", "client.port"));
        RandomAccessFile lane = new RandomAccessFile(lane() + "/schedstat", "r");
        RandomAccessFile self = new RandomAccessFile("/proc/thread-self/schedstat", "r")) {
      Thread.ofPlatform().daemon().start(task);
      for (int i = 0; !task.isDone(); i++) {
        long ownWait = -Scheduled.read(self).waited;
        Scheduled before = Scheduled.read(lane);
        long sent = System.nanoTime();
        node.ask("PING");
        long took = System.nanoTime() - sent;
        Scheduled after = Scheduled.read(lane);
        ownWait += Scheduled.read(self).waited;
        if (i >= WARM_UP) {
          answers.add(took);
          undisturbed = Math.max(undisturbed, took - ownWait - (after.waited - before.waited));
          // Subtract this client's wait for a processor, in which the lane may have done other
          // work.
          processor = Math.max(processor, after.ran - before.ran - ownWait);
        }
        Run.pause(1);
      }
    }
    task.get();
    run.print(
        "%-12s %8.0f %8.1f %8.1f %11.1f %10.1f"
            .formatted(
                name,
                answers.end().seconds(),
                answers.millis(0.999),
                answers.millis(1),
                undisturbed / 1e6,
                processor / 1e6));
  }
}
