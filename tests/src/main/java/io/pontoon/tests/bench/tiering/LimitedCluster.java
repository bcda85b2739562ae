package io.pontoon.tests.bench.tiering;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.ControlGroup;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A cluster in which each node has a control group, so the page cache cannot hide the disk. */
@NullMarked
final class LimitedCluster implements AutoCloseable {
  static final long MB = 1 << 20;
  static final int GROUPS = 6;

  private static final int SETTLE_SECONDS_MAX = 120;
  private static final int LOG_TAIL_CHARS = 4_000;

  final Cluster cluster;
  final int port;

  /** The limit of each node's control group. */
  final long limitBytes;

  private final Run run;
  private final List<ControlGroup> groups = new ArrayList<>();

  /** The node that was killed on purpose, or 0. */
  private int killed;

  private LimitedCluster(Run run, String name, int nodes, long memoryBytes, List<String> settings)
      throws Exception {
    this.run = run;
    limitBytes = 2 * memoryBytes + run.number("jvm") * MB;
    for (int node = 1; node <= nodes; node++) {
      groups.add(new ControlGroup(limitBytes));
    }
    List<String> options = new ArrayList<>(List.of("--nodes=" + nodes, "--shards=" + GROUPS));
    options.add("--set=memory.max=" + memoryBytes);
    settings.forEach(setting -> options.add("--set=" + setting));
    cluster =
        new Cluster(run, Path.of(run.launcher), name, "", groups, options.toArray(String[]::new));
    port = cluster.port;
  }

  /** A cluster that holds {@code dataBytes} of values with tiering. */
  static LimitedCluster tiered(Run run, int nodes, long memoryBytes, long dataBytes, String... more)
      throws Exception {
    List<String> settings = new ArrayList<>(List.of(more));
    settings.add("tiering.data-max=" + 2 * dataBytes);
    return new LimitedCluster(run, "tiered", nodes, memoryBytes, settings);
  }

  /** A cluster that holds {@code dataBytes} of values in memory. */
  static LimitedCluster withEnoughMemory(Run run, int nodes, long dataBytes) throws Exception {
    return new LimitedCluster(run, "reference", nodes, dataBytes * 3 / 2, List.of());
  }

  /** One node without tiering. */
  static LimitedCluster withMemory(Run run, long memoryBytes) throws Exception {
    return new LimitedCluster(run, "reference", 1, memoryBytes, List.of());
  }

  /** Fails the run, and returns false, if its directory has less free space. */
  static boolean hasDisk(Run run, String row, long bytes) throws IOException {
    long free = Files.getFileStore(run.directory).getUsableSpace();
    if (free < bytes) {
      run.fail(
          "%s needs %,d MB of disk, and %,d are free; choose a smaller size or another TMPDIR"
              .formatted(row, bytes / MB, free / MB));
    }
    return free >= bytes;
  }

  ControlGroup group(int node) {
    return groups.get(node - 1);
  }

  /** Waits until the nodes write less than 1 MB a second, so no snapshot or sweep is running. */
  void settle() throws Exception {
    Run.await(
        SETTLE_SECONDS_MAX,
        0,
        () -> {
          long before = writtenBytes();
          Run.pause(1_000);
          return writtenBytes() - before < MB;
        });
  }

  long writtenBytes() throws IOException {
    long bytes = 0;
    for (int node = 1; node <= groups.size(); node++) {
      bytes += cluster.writtenBytes(node);
    }
    return bytes;
  }

  long readBytes() throws IOException {
    long bytes = 0;
    for (int node = 1; node <= groups.size(); node++) {
      bytes += Processes.readBytes(cluster.pid(node));
    }
    return bytes;
  }

  /** The blocks that the first node's files occupy. Files of cold values are sparse. */
  long diskBytes() throws Exception {
    // du exits with 1 if a file is deleted while it counts.
    String text =
        Processes.output("sh", "-c", "du -sk \"$0\" 2>/dev/null || :", cluster.data(1).toString());
    return 1024 * Long.parseLong(text.split("\\s", 2)[0]);
  }

  long keys() {
    return Long.parseLong(cluster.call("DBSIZE").getFirst());
  }

  void flush() throws Exception {
    List<String> reply = cluster.call("FLUSHALL");
    if (!reply.equals(List.of("OK"))) {
      throw new IllegalStateException("FLUSHALL has failed: " + reply);
    }
    settle();
  }

  /** Kills a node for good. */
  void kill(int node) throws Exception {
    killed = node;
    cluster.kill(node);
  }

  /** Kills the first node, and returns the seconds from its start until it has all keys again. */
  double restart() throws Exception {
    List<String> size = List.of(Long.toString(keys()));
    cluster.kill(1);
    double began = Run.seconds();
    cluster.startIn(group(1), 1);
    Run.require("all keys after a restart", 20, () -> cluster.call("DBSIZE").equals(size));
    return Run.seconds() - began;
  }

  /** Fails the run if the kernel has killed a node, and shows the log of each that has ended. */
  @Override
  public void close() throws IOException {
    try (cluster) {
      for (int node = 1; node <= groups.size(); node++) {
        if (group(node).oomKills() > 0) {
          run.fail("node%d was killed at its limit of %d MB".formatted(node, limitBytes / MB));
        }
        if (node != killed && cluster.process(node).isEmpty()) {
          String log = cluster.log("node" + node);
          run.log("node" + node + " has ended after:");
          run.log(log.substring(Math.max(0, log.length() - LOG_TAIL_CHARS)));
        }
      }
    } finally {
      groups.forEach(ControlGroup::close);
    }
  }
}
