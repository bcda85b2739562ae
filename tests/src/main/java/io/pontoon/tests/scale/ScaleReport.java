package io.pontoon.tests.scale;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** Prints the results of several runs side by side, and what the model leaves out. */
@NullMarked
public final class ScaleReport {

  private final Map<String, ScaleRun.Result> runs = new LinkedHashMap<>();

  public void add(String title, ScaleRun.Result result) {
    runs.put(title, result);
  }

  public void print(PrintWriter out) {
    out.printf("%-46s", "");
    runs.keySet().forEach(title -> out.printf("%12s", title));
    out.println();
    row(out, "map, bytes", ScaleRun.Result::mapBytes);
    use(out, "idle node, mean", result -> result.idle().mean());
    use(out, "idle node, max", result -> result.idle().max());
    use(out, "idle node of the meta group, max", result -> result.idle().meta());
    row(out, "leader move: bytes to a router loop", result -> result.leaderMove().loopBytes());
    row(out, "leader move: ms until all have the map", result -> result.leaderMove().nanos() / 1e6);
    convergence(out, "10 % more nodes", ScaleRun.Result::growth);
    convergence(out, "lost zone", ScaleRun.Result::zoneLoss);
    out.println();
    out.print(
        """
        Messages and bytes are those sent and received, without TCP's and TLS's own. Times are simulated.
        model: real are the controller and planner, map changes and patches, their distribution, the
          links of %d lanes a node, node heartbeats, load reports, gossip's links and one router loop.
          Modelled are replicas and Raft (all moves that have begun end together every %d s, which is a
          round; the meta group commits in %d ms), disks, announcements, joining, and the gossip
          protocol (its probes and syncs at their real rates, with estimated sizes; deaths are known at once).
          Nodes above %d receive patches, but share the resulting map.
        full: all code of nodes and the router, with empty groups and one lane a node. Only the gossip
          library is replaced, and its substitute's frames are not counted.
        """
            .formatted(
                ModelNode.LANES,
                ScaleModel.ROUND_NANOS / 1_000_000_000,
                ScaleModel.COMMIT_NANOS / 1_000_000,
                ModelNode.PATCHING_NODES));
    out.flush();
  }

  private void use(PrintWriter out, String name, Function<ScaleRun.Result, ScaleRun.Use> use) {
    row(out, name + ": messages/s", result -> use.apply(result).messages());
    row(out, name + ": bytes/s", result -> use.apply(result).bytes());
    row(out, name + ": sockets", result -> use.apply(result).sockets());
  }

  private void convergence(
      PrintWriter out, String name, Function<ScaleRun.Result, ScaleRun.Convergence> step) {
    row(out, name + ": new replicas", result -> step.apply(result).replicas());
    row(out, name + ": rounds", result -> step.apply(result).rounds().orElse(-1));
    row(out, name + ": seconds to converge", result -> step.apply(result).nanos() / 1e9);
  }

  /** Prints one row. A negative figure means that it does not apply to that run. */
  private void row(PrintWriter out, String name, ToDoubleFunction<ScaleRun.Result> figure) {
    out.printf("%-46s", name);
    for (ScaleRun.Result result : runs.values()) {
      double value = figure.applyAsDouble(result);
      out.printf("%12s", value < 0 ? "-" : String.format(Locale.ROOT, "%,.0f", value));
    }
    out.println();
  }
}
