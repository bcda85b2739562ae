package io.pontoon.tests.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Tests whether numbers are uniform and independent. If they are, so are their differences at any
 * lag, modulo their range.
 */
final class Uniformity {
  /** The maximum probability of a false alarm in one check. A run has fewer than 10,000 checks. */
  private static final double FALSE_ALARM = 1e-11;

  private static final int LAG_MAX = 6;

  private Uniformity() {}

  /**
   * The statistical faults of a sample of the numbers below an even {@code range}; empty if there
   * are none.
   */
  static List<String> faults(List<Integer> sample, int range) {
    List<String> faults = new ArrayList<>();
    if (isUnlikely(sample.stream().mapToInt(Integer::intValue), range, _ -> 1.0 / range)
        || isUnlikely(sample.stream().mapToInt(number -> number % 2), 2, _ -> 0.5)) {
      faults.add("not uniform");
    }
    for (int lag = 1; lag <= LAG_MAX; lag++) {
      int back = lag;
      int[] differences =
          IntStream.range(lag, sample.size())
              .map(i -> Math.floorMod(sample.get(i) - sample.get(i - back), range))
              .toArray();
      // The second test only asks how often the difference is zero. That needs a much smaller
      // sample than the first test, which counts every possible difference.
      if (isUnlikely(IntStream.of(differences), range, _ -> 1.0 / range)
          || isUnlikely(
              IntStream.of(differences).map(Integer::signum),
              2,
              differs -> (differs == 0 ? 1.0 : range - 1.0) / range)) {
        faults.add("depends on the choice " + lag + " before");
      }
    }
    return faults;
  }

  /**
   * A G-test with a Chernoff bound that holds for any sample size: with k categories, half of G
   * exceeds t > k - 1 with a probability of at most exp(-t) (e t / (k - 1))^(k - 1).
   */
  private static boolean isUnlikely(IntStream sample, int categories, IntToDoubleFunction share) {
    long[] counts = new long[categories];
    sample.forEach(category -> counts[category]++);
    long total = Arrays.stream(counts).sum();
    double halfG = 0;
    for (int i = 0; i < categories; i++) {
      halfG +=
          counts[i] == 0 ? 0 : counts[i] * Math.log(counts[i] / (total * share.applyAsDouble(i)));
    }
    int freedom = categories - 1;
    return halfG > freedom
        && freedom * (1 + Math.log(halfG / freedom)) - halfG < Math.log(FALSE_ALARM);
  }
}
