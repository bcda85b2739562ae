package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code idle-groups}. */
@NullMarked
final class IdleGroups {
  static final Workload WORKLOAD =
      new Workload(
          "idle-groups",
          "shards=1000 nodes=3 settle=20 seconds=60",
          """
          what groups without traffic cost
          Writes a key to most groups and waits --settle seconds. Then measures each process's
          share of one core, resident memory, thread wake-ups and Raft messages.
          """,
          IdleGroups::measure);

  /** The counters of one process, summed since it started. */
  private record Totals(double at, double processor, double wakeUps, double messages) {}

  private IdleGroups() {}

  private static void measure(Run run) throws Exception {
    double began = Run.seconds();
    try (Cluster cluster =
        new Cluster(run, "", "--nodes", run.text("nodes"), "--shards", run.text("shards"))) {
      run.print(
          "ready after %.0f ms: %s nodes, %s groups"
              .formatted(1_000 * (Run.seconds() - began), run.text("nodes"), run.text("shards")));
      Load.to(cluster.port)
          .requests(3L * run.number("shards"))
          .start(request -> request.add("SET", "idle:" + request.number(), "1"))
          .join();
      Run.pause((long) (1_000 * run.decimal("settle")));
      List<String> names = cluster.processes();
      List<Totals> earlier = new ArrayList<>();
      for (String name : names) {
        earlier.add(totals(cluster, name));
      }
      Run.pause((long) (1_000 * run.decimal("seconds")));
      run.print(
          "%-10s %8s %8s %12s %12s %8s"
              .formatted("process", "cpu %", "rss MB", "wake-ups/s", "messages/s", "awake"));
      double allPercent = 0;
      double allMessages = 0;
      for (int i = 0; i < names.size(); i++) {
        String name = names.get(i);
        Totals before = earlier.get(i);
        Totals after = totals(cluster, name);
        double seconds = after.at - before.at;
        double percent = 100 * (after.processor - before.processor) / seconds;
        double messages = (after.messages - before.messages) / seconds;
        boolean node = node(name) > 0;
        run.print(
            "%-10s %8.2f %8d %12.0f %12s %8s"
                .formatted(
                    name,
                    percent,
                    Processes.mebibytes(cluster.pid(name), "VmRSS"),
                    (after.wakeUps - before.wakeUps) / seconds,
                    node ? "%.1f".formatted(messages) : "-",
                    node ? "" + cluster.metric(node(name), "raft_groups_awake") : "-"));
        allPercent += node ? percent : 0;
        allMessages += messages;
      }
      run.print(
          "%-10s %8.2f %% of one core, %.1f messages/s"
              .formatted("all nodes", allPercent, allMessages));
    }
  }

  /** Returns the number of the node with this process name, or 0 for a router. */
  private static int node(String name) {
    return name.startsWith("node") ? Integer.parseInt(name.substring("node".length())) : 0;
  }

  private static Totals totals(Cluster cluster, String name) throws IOException {
    long pid = cluster.pid(name);
    long wakeUps = 0;
    for (Path thread : Processes.threads(pid)) {
      try {
        wakeUps +=
            Processes.number(thread.resolve("status"), "(?m)^voluntary_ctxt_switches:\\s*(\\d+)");
      } catch (IOException ended) {
        // The thread has ended since it was listed.
      }
    }
    long messages = node(name) > 0 ? cluster.metric(node(name), "raft_messages_total") : 0;
    return new Totals(
        Run.seconds(), Processes.processorSeconds(pid), (double) wakeUps, (double) messages);
  }
}
