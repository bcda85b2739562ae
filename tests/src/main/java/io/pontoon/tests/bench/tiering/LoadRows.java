package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** The rows that load data into a node: from clients, and at a restart. */
@NullMarked
final class LoadRows {
  /** How much more a gigabyte may cost at the largest size, for the growth to count as linear. */
  private static final double GROWTH_MAX = 1.5;

  /** The WAL, the snapshots and the cold values, and room for the next snapshot. */
  private static final int DISK_FACTOR = 4;

  private record Step(int megabytes, double loadSeconds, double restartSeconds, long diskBytes) {}

  private LoadRows() {}

  /** The disk writes include those that follow the load, until the node is idle. */
  static void bulkLoad(ClusterPair pair) throws Exception {
    Run run = pair.run;
    List<Long> ofTiered = new ArrayList<>();
    List<Long> ofReference = new ArrayList<>();
    Ratios rates =
        pair.alternate(
            "MB/s",
            (side, _) -> {
              side.flush();
              long before = side.writtenBytes();
              double seconds = Keys.load(run, side.port, 0, Keys.all(run));
              side.settle();
              (side == pair.tiered ? ofTiered : ofReference).add(side.writtenBytes() - before);
              return run.number("data") / seconds;
            });
    rates.reportAtLeast(run, "Bulk load, against enough memory", 0.5);
    Ratios writes = new Ratios("MB");
    for (int round = 0; round < ofTiered.size(); round++) {
      writes.add((double) ofTiered.get(round) / MB, (double) ofReference.get(round) / MB);
    }
    writes.reportAtMost(run, "Disk writes of the bulk load", 2);
  }

  static void restart(ClusterPair pair) throws Exception {
    pair.load();
    Ratios seconds =
        pair.alternate(
            "s",
            (side, _) -> {
              double restart = side.restart();
              side.settle();
              return restart;
            });
    seconds.reportAtMost(pair.run, "Restart, against enough memory", 3);
  }

  /** One node grows through all sizes. A size's load time includes those of the smaller ones. */
  static void linear(Run run) throws Exception {
    List<Integer> sizes =
        List.of(run.text("sizes").split("[ ,]+", -1)).stream()
            .map(Integer::valueOf)
            .sorted()
            .toList();
    int memory = run.number("large-memory");
    long largest = sizes.getLast() * MB;
    if (!LimitedCluster.hasDisk(run, "linear", DISK_FACTOR * largest)) {
      return;
    }
    List<Step> steps = new ArrayList<>();
    try (LimitedCluster node = LimitedCluster.tiered(run, 1, memory * MB, largest)) {
      double loading = 0;
      for (int size : sizes) {
        loading += Keys.load(run, node.port, Math.toIntExact(node.keys()), Keys.in(size * MB));
        node.settle();
        long diskBytes = node.diskBytes();
        Step step = new Step(size, loading, node.restart(), diskBytes);
        steps.add(step);
        run.report(
            "%,d MB with a memory.max of %,d MB".formatted(size, memory),
            "load %.1f s, restart %.1f s, disk %,d MB"
                .formatted(loading, step.restartSeconds, diskBytes / MB),
            "",
            true);
      }
    }
    // A size that nearly fits the memory says nothing about the cost of cold values.
    steps.removeIf(step -> step.megabytes < 1.5 * memory);
    if (steps.size() > 1) {
      reportGrowth(run, "Load time", steps, Step::loadSeconds);
      reportGrowth(run, "Restart time", steps, Step::restartSeconds);
      reportGrowth(run, "Disk space", steps, Step::diskBytes);
    }
  }

  private static void reportGrowth(
      Run run, String name, List<Step> steps, ToDoubleFunction<Step> cost) {
    Step first = steps.getFirst();
    Step last = steps.getLast();
    double growth =
        cost.applyAsDouble(last) / last.megabytes / (cost.applyAsDouble(first) / first.megabytes);
    run.report(
        "%s for each MB at %,d MB, against %,d MB".formatted(name, last.megabytes, first.megabytes),
        "%.2f".formatted(growth),
        "at most " + GROWTH_MAX,
        growth <= GROWTH_MAX);
  }
}
