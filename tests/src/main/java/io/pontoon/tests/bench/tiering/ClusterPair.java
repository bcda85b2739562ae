package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A cluster with tiering, and its reference with enough memory, which get the same data. */
@NullMarked
final class ClusterPair implements AutoCloseable {
  /** Measures one side of a comparison in one round. */
  interface Measurement<T> {
    double of(T side, int round) throws Exception;
  }

  final Run run;
  final LimitedCluster tiered;
  final LimitedCluster reference;

  ClusterPair(Run run, int nodes) throws Exception {
    this.run = run;
    long dataBytes = run.number("data") * MB;
    long mostBytes = Math.max(dataBytes, run.number("cold-data") * MB);
    tiered = LimitedCluster.tiered(run, nodes, run.number("memory") * MB, mostBytes);
    reference = LimitedCluster.withEnoughMemory(run, nodes, dataBytes);
  }

  List<LimitedCluster> both() {
    return List.of(tiered, reference);
  }

  /** Loads the keys unless an earlier row has, and waits until both clusters are idle. */
  void load() throws Exception {
    for (LimitedCluster side : both()) {
      if (side.keys() == 0) {
        Keys.load(run, side.port, 0, Keys.all(run));
      }
      side.settle();
    }
  }

  Ratios alternate(String unit, Measurement<LimitedCluster> measurement) throws Exception {
    return alternate(run, unit, tiered, reference, measurement);
  }

  /** Measures both sides in each round. They take turns to be first, which cancels a drift. */
  static <T> Ratios alternate(
      Run run, String unit, T measured, T reference, Measurement<T> measurement) throws Exception {
    Ratios ratios = new Ratios(unit);
    for (int round = 0; round < run.number("rounds"); round++) {
      boolean isSwapped = round % 2 == 1;
      double first = measurement.of(isSwapped ? reference : measured, round);
      double second = measurement.of(isSwapped ? measured : reference, round);
      ratios.add(isSwapped ? second : first, isSwapped ? first : second);
    }
    return ratios;
  }

  @Override
  public void close() throws IOException {
    try (reference) {
      tiered.close();
    }
  }
}
