package io.pontoon.tests.bench.harness;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A measurement and its reference in each round, reported as the median ratio and its range. */
@NullMarked
public final class Ratios {
  private record Round(double measured, double reference) {
    double ratio() {
      return measured / reference;
    }
  }

  private final String unit;
  private final List<Round> rounds = new ArrayList<>();

  public Ratios(String unit) {
    this.unit = unit;
  }

  public void add(double measured, double reference) {
    rounds.add(new Round(measured, reference));
  }

  public void reportAtMost(Run run, String name, double most) {
    run.report(name, text(), "at most " + most, Run.median(rounds, Round::ratio) <= most);
  }

  public void reportAtLeast(Run run, String name, double least) {
    run.report(name, text(), "at least " + least, Run.median(rounds, Round::ratio) >= least);
  }

  private String text() {
    DoubleSummaryStatistics range = rounds.stream().mapToDouble(Round::ratio).summaryStatistics();
    return "%.2f (%.2f to %.2f): %,.2f against %,.2f %s"
        .formatted(
            Run.median(rounds, Round::ratio),
            range.getMin(),
            range.getMax(),
            Run.median(rounds, Round::measured),
            Run.median(rounds, Round::reference),
            unit);
  }
}
