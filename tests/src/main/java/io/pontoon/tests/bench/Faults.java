package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Faults of a production machine: starved lanes, a lost zone and a full disk. */
@NullMarked
final class Faults {
  private static final int HOGS_PER_PROCESSOR = 2;
  private static final int ZONE_NODES = 6;
  private static final int ZONE_GROUPS = 12;
  private static final double FILL = 0.75;

  private Faults() {}

  /** Runs {@code pontoon verify} with four lanes a node, beside threads that spin. */
  static void lanes(Run run) throws Exception {
    int seconds = run.scaled(900);
    List<String> line = new ArrayList<>(List.of(run.launcher, "verify", "--time", "" + seconds));
    line.addAll(List.of("--nemesis", "kill", "--groups", "16", "--rate", "300"));
    line.addAll(List.of("--set", "lanes=4"));
    line.addAll(run.settings);
    Path output = run.directory.resolve("verify");
    Process verify =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    double end = Run.seconds() + seconds;
    for (int i = 0; i < HOGS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(); i++) {
      Thread.ofPlatform().daemon().start(() -> spin(end));
    }
    int status = verify.waitFor();
    run.log(Files.readString(output));
    run.report(
        "four lanes, %d s of mixed load beside CPU hogs, with kills".formatted(seconds),
        status == 0 ? "no unplanned stop, no violation" : "verify exits with " + status,
        "no unplanned stop, clean histories",
        status == 0);
  }

  private static void spin(double until) {
    while (Run.seconds() < until) {
      Thread.onSpinWait();
    }
  }

  static void zone(Run run) throws Exception {
    String[] options = {"--nodes", "2", "--shards", "" + ZONE_GROUPS, "--set", "memory.max=128mb"};
    try (Cluster cluster = new Cluster(run, "", options)) {
      for (String zone : List.of("b", "b", "c", "c")) {
        cluster.command("add", "--zone", zone);
      }
      if (!Run.await(300, 1_000, () -> isBalanced(cluster))) {
        throw new IllegalStateException("the replicas were not spread over the zones");
      }
      int keys = fill(cluster);
      double before = fullest(cluster, ZONE_NODES);
      Writer writer = Writer.overwrite(cluster.port, keys, Writer.LARGE, Long.MAX_VALUE, 1e6);
      cluster.kill(5);
      cluster.kill(6);
      double most = 0;
      for (double end = Run.seconds() + run.scaled(300); Run.seconds() < end; Run.pause(2_000)) {
        most = Math.max(most, fullest(cluster, 4));
      }
      double returned = Run.seconds();
      cluster.restart(5);
      cluster.restart(6);
      boolean healed = Run.await(300, 500, () -> isBalanced(cluster) && isRedundant(cluster));
      run.report(
          "six nodes at %.0f %% of memory lose a zone for %d s"
              .formatted(100 * before, run.scaled(300)),
          "fullest node %.0f %%; %s %.0f s after the zone's start; %s"
              .formatted(
                  100 * most,
                  healed ? "redundant" : "not redundant",
                  Run.seconds() - returned,
                  writer.stop()),
          "no error; redundancy returns",
          healed && writer.errors() == 0);
    }
  }

  /** Returns the number of keys that fill the fullest node to {@link #FILL}. */
  private static int fill(Cluster cluster) throws Exception {
    int keys = 6_000;
    Writer.fill(cluster.run, cluster.port, keys, Writer.LARGE);
    Run.pause(2_000);
    keys = (int) (keys * FILL / fullest(cluster, ZONE_NODES));
    Writer.fill(cluster.run, cluster.port, keys, Writer.LARGE);
    Run.pause(2_000);
    return keys;
  }

  private static double fullest(Cluster cluster, int nodes) throws IOException {
    double most = 0;
    for (int node = 1; node <= nodes; node++) {
      double used = (double) cluster.metric(node, "memory_data_bytes");
      most = Math.max(most, used / (double) cluster.metric(node, "memory_limit_bytes"));
    }
    return most;
  }

  private static boolean isBalanced(Cluster cluster) throws IOException {
    return cluster.sum(ZONE_NODES, "raft_groups") == 3 * (ZONE_GROUPS + 1)
        && cluster.sum(ZONE_NODES, "raft_replicas_joining") == 0
        && cluster.sum(ZONE_NODES, "placement_pending") == 0;
  }

  private static boolean isRedundant(Cluster cluster) throws IOException {
    return cluster.sum(ZONE_NODES, "raft_groups_degraded") == 0
        && cluster.sum(ZONE_NODES, "node_member") == ZONE_NODES;
  }

  static void fullDisk(Run run) throws Exception {
    try (Cluster cluster =
        new Cluster(run, "", "--shards", "6", "--set", "placement.leaders=spread")) {
      Path data = cluster.data(3);
      cluster.kill(3);
      Run.delete(data);
      Files.createDirectory(data);
      if (execute("mount", "-t", "tmpfs", "-o", "size=300m", "tmpfs", data.toString()) != 0) {
        run.report("one disk of three fills", "not run: mount needs root", "2 s", false);
        return;
      }
      try {
        cluster.restart(3);
        fillDisk(run, cluster, data);
      } finally {
        execute("umount", "--lazy", data.toString());
      }
    }
  }

  private static void fillDisk(Run run, Cluster cluster, Path data) throws Exception {
    if (!Run.await(120, 500, () -> cluster.metric(3, "raft_groups_led") >= 2)) {
      throw new IllegalStateException("node 3 leads no share of the groups");
    }
    Writer.fill(run, cluster.port, 600, Writer.LARGE);
    Writer writer = Writer.overwrite(cluster.port, 600, Writer.LARGE, Long.MAX_VALUE, 2e6);
    byte[] block = new byte[64 << 10];
    try (OutputStream other = Files.newOutputStream(data.resolve("other-file"))) {
      while (true) {
        other.write(block);
      }
    } catch (IOException full) {
      run.log("the disk of node 3 is full: " + full.getMessage());
    }
    double filled = Run.seconds();
    Run.pause(30_000);
    writer.stop();
    double outage =
        Math.max(writer.longestWait(), writer.errors() == 0 ? 0 : writer.lastError() - filled);
    run.report(
        "one disk of three fills",
        "writes succeed within %.2f s; %s".formatted(outage, writer),
        "2 s",
        outage <= 2);
  }

  private static int execute(String... line) throws IOException, InterruptedException {
    return new ProcessBuilder(line).inheritIO().start().waitFor();
  }
}
