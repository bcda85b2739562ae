package io.pontoon.tests.bench.stages;

import io.netty.buffer.ByteBufAllocator;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The measured JVM. For each line of {@code TRAFFIC GROUPS OPERATIONS} on its input, it executes
 * those operations, and prints the fields of their {@link OneThreadCluster.Costs}.
 */
@NullMarked
public final class StageProcess implements AutoCloseable {
  private record Row(Traffic traffic, int groups) {}

  private final Path directory;
  private final ByteBufAllocator buffers;
  private final Map<Integer, OneThreadCluster> clusters = new HashMap<>();
  private final Map<Row, Callers> callers = new HashMap<>();

  StageProcess(Path directory, ByteBufAllocator buffers) {
    this.buffers = buffers;
    this.directory = directory;
  }

  /** The only argument is a directory for the nodes' files. */
  public static void main(String[] arguments) throws IOException {
    StageProcess process = new StageProcess(Path.of(arguments[0]), ByteBufAllocator.DEFAULT);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintWriter out =
        new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", -1);
      OneThreadCluster.Costs costs =
          process.measure(
              Traffic.of(words[0]), Integer.parseInt(words[1]), Integer.parseInt(words[2]));
      out.printf(
          "%d %d %d %d%n",
          costs.routerNanos(), costs.leaderNanos(), costs.followerNanos(), costs.bytes());
    }
    System.exit(0);
  }

  OneThreadCluster.Costs measure(Traffic traffic, int groups, int operations) throws IOException {
    OneThreadCluster cluster = cluster(groups);
    Callers clients =
        callers.computeIfAbsent(new Row(traffic, groups), _ -> new Callers(cluster, traffic));
    OneThreadCluster.Costs before = cluster.costs();
    clients.run(operations);
    OneThreadCluster.Costs after = cluster.costs();
    return new OneThreadCluster.Costs(
        after.routerNanos() - before.routerNanos(),
        after.leaderNanos() - before.leaderNanos(),
        after.followerNanos() - before.followerNanos(),
        after.bytes() - before.bytes());
  }

  @Override
  public void close() throws IOException {
    for (OneThreadCluster cluster : clusters.values()) {
      cluster.close();
    }
  }

  private OneThreadCluster cluster(int groups) throws IOException {
    OneThreadCluster cluster = clusters.get(groups);
    if (cluster == null) {
      cluster = new OneThreadCluster(directory.resolve(groups + "-groups"), groups, buffers);
      clusters.put(groups, cluster);
    }
    return cluster;
  }
}
