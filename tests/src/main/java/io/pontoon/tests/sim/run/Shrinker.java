package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Makes a sequence of faults or commands minimal: leaves out as much as can be left out with the
 * same failure (Zeller and Hildebrandt, Simplifying and isolating failure-inducing input, 2002).
 */
public final class Shrinker<T> {
  private final Predicate<List<T>> fails;
  private int runs;
  private int runsLeft;

  /**
   * @param fails whether a run with these steps fails as the first one did
   * @param runsMax runs to try at the most
   */
  public Shrinker(Predicate<List<T>> fails, int runsMax) {
    this.fails = fails;
    this.runsLeft = runsMax;
  }

  /**
   * For a world that has failed: whether the same kind of promise is broken without some faults.
   */
  public static Shrinker<Fault> of(Simulation.Outcome failed, Settings settings, int runsMax) {
    return new Shrinker<>(
        faults -> {
          Simulation.Outcome outcome = Simulation.run(failed.seed(), settings, faults, false);
          return outcome.failed() && outcome.cause().kind().equals(failed.cause().kind());
        },
        runsMax);
  }

  /** Runs that were tried. */
  public int runs() {
    return runs;
  }

  /** A part of these, which fail, that fails too; none of it can be left out alone. */
  public List<T> shrink(List<T> steps) {
    return shrink(steps, left -> true);
  }

  /**
   * Shrinks until {@code goOn} says no. It is asked before each run, with the number of steps left.
   */
  public List<T> shrink(List<T> steps, IntPredicate goOn) {
    List<T> kept = steps;
    int pieces = 2;
    while (kept.size() > 1 && runsLeft > 0) {
      List<T> smaller = without(kept, pieces, goOn);
      if (smaller != null) {
        kept = smaller;
        pieces = Math.max(2, pieces - 1);
      } else if (pieces >= kept.size()) {
        return kept;
      } else {
        pieces = Math.min(kept.size(), 2 * pieces);
      }
    }
    return kept;
  }

  /** Leaves out one of so many pieces; null when all are needed. */
  private List<T> without(List<T> steps, int pieces, IntPredicate goOn) {
    for (int i = 0; i < pieces && runsLeft > 0; i++) {
      if (!goOn.test(steps.size())) {
        runsLeft = 0;
      }
      int from = (int) ((long) steps.size() * i / pieces);
      int to = (int) ((long) steps.size() * (i + 1) / pieces);
      List<T> rest = new ArrayList<>(steps.subList(0, from));
      rest.addAll(steps.subList(to, steps.size()));
      if (from < to && fails(rest)) {
        return rest;
      }
    }
    return null;
  }

  private boolean fails(List<T> steps) {
    if (runsLeft == 0) {
      return false;
    }
    runsLeft--;
    runs++;
    return fails.test(steps);
  }
}
