package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** What commands cost in messages between processes, with few groups and with many. */
@NullMarked
final class Messages {
  private static final int COMMANDS = 40_000;
  private static final int INFO_CALLS = 100;
  private static final Pattern RECEIVED = Pattern.compile("bytes_received:(\\d+)");

  private record Cost(double set, double get, double infoBytes) {}

  private Messages() {}

  static void measure(Run run) throws Exception {
    Cost few = cost(run, 6);
    Cost many = cost(run, 256);
    run.report(
        "Raft messages for a command of 50 clients, with 6 and with 256 groups",
        "SET %.2f and %.2f; GET %.3f and %.3f".formatted(few.set, many.set, few.get, many.get),
        "SET at most 5; GET none",
        many.set <= 5 && many.get < 0.01);
    run.report(
        "bytes from the nodes for an INFO, with 6 and with 256 groups",
        "%.0f and %.0f".formatted(few.infoBytes, many.infoBytes),
        "no more with 256",
        many.infoBytes <= few.infoBytes);
  }

  private static Cost cost(Run run, int groups) throws Exception {
    try (Cluster cluster = new Cluster(run, "", "--shards", "" + groups)) {
      messages(cluster, "set");
      double set = messages(cluster, "set");
      Run.pause(5_000); // Keeps the last messages of the writes out of the count for reads.
      double get = messages(cluster, "get");
      try (RespConnection connection = RespConnection.open(cluster.port)) {
        long before = receivedByRouter(cluster);
        for (int i = 0; i < INFO_CALLS; i++) {
          connection.ask("INFO");
        }
        return new Cost(set, get, (double) (receivedByRouter(cluster) - before) / INFO_CALLS);
      }
    }
  }

  private static double messages(Cluster cluster, String command) throws Exception {
    long before = cluster.sum(3, "raft_messages_total");
    cluster.benchmark().run(COMMANDS, RedisBenchmark.STANDARD + " -t " + command);
    return (double) (cluster.sum(3, "raft_messages_total") - before) / COMMANDS;
  }

  /** The bytes that the router has received on all its connections, as the kernel counts them. */
  private static long receivedByRouter(Cluster cluster) throws Exception {
    String owner = "pid=" + cluster.pid("router1") + ",";
    return Processes.output("ss", "-tipOH")
        .lines()
        .filter(line -> line.contains(owner))
        .flatMap(line -> RECEIVED.matcher(line).results())
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .sum();
  }
}
