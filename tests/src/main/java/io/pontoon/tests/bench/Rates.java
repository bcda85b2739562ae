package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Run;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The rates of two setups that take turns, one for each round. */
@NullMarked
record Rates(List<Double> first, List<Double> second) {
  static Rates alternate(int warmUps, int rounds, Callable<Double> first, Callable<Double> second)
      throws Exception {
    Rates rates = new Rates(new ArrayList<>(), new ArrayList<>());
    for (int round = -warmUps; round < rounds; round++) {
      double one = first.call();
      double other = second.call();
      if (round >= 0) {
        rates.first.add(one);
        rates.second.add(other);
      }
    }
    return rates;
  }

  static double median(List<Double> rates) {
    return Run.median(rates, rate -> rate);
  }

  double ratio() {
    return median(first) / median(second);
  }

  @Override
  public String toString() {
    DoubleSummaryStatistics rounds =
        IntStream.range(0, first.size())
            .mapToDouble(i -> first.get(i) / second.get(i))
            .summaryStatistics();
    return "%.0f and %.0f a second: %.2f (%.2f–%.2f)"
        .formatted(median(first), median(second), ratio(), rounds.getMin(), rounds.getMax());
  }
}
