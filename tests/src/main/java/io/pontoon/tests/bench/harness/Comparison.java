package io.pontoon.tests.bench.harness;

import io.pontoon.tests.bench.harness.RedisBenchmark.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** Measures each case alternately on two setups, and prints the medians over all rounds. */
@NullMarked
public final class Comparison {
  private static final class Side {
    private final Callable<Result> measurement;
    private final List<Result> rounds = new ArrayList<>();

    Side(Callable<Result> measurement) {
      this.measurement = measurement;
    }

    double median(ToDoubleFunction<Result> value) {
      return Run.median(rounds, value);
    }
  }

  private final Map<String, List<Side>> cases = new LinkedHashMap<>();

  public void add(String name, Callable<Result> first, Callable<Result> second) {
    cases.put(name, List.of(new Side(first), new Side(second)));
  }

  /** Runs {@code --rounds} rounds, after {@code warmUps} rounds that do not count. */
  public void measure(Run run, int warmUps, String first, String second) throws Exception {
    int rounds = Math.max(1, run.number("rounds"));
    for (int round = 1 - warmUps; round <= rounds; round++) {
      run.log(round < 1 ? "warming up" : "round " + round + " of " + rounds);
      for (Side side : cases.values().stream().flatMap(List::stream).toList()) {
        Result result = side.measurement.call();
        if (round >= 1) {
          side.rounds.add(result);
        }
      }
    }
    run.print(
        "| %s, then %s | ops/s | ratio | p50 ms | p99 ms | CPU µs/op | ratio |"
            .formatted(first, second));
    run.print("| --- ".repeat(7) + "|");
    cases.forEach((name, sides) -> run.print(row(name, sides.getFirst(), sides.getLast())));
  }

  private static String row(String name, Side first, Side second) {
    return "| %s | %.0f, %.0f | %.2f | %.2f, %.2f | %.2f, %.2f | %.1f, %.1f | %.2f |"
        .formatted(
            name,
            first.median(Result::rate),
            second.median(Result::rate),
            first.median(Result::rate) / second.median(Result::rate),
            first.median(Result::p50),
            second.median(Result::p50),
            first.median(Result::p99),
            second.median(Result::p99),
            first.median(Result::micros),
            second.median(Result::micros),
            first.median(Result::micros) / second.median(Result::micros));
  }
}
