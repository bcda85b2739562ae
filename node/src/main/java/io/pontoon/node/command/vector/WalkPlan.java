package io.pontoon.node.command.vector;

import io.pontoon.node.command.vector.SetKeeper.GraphQuery;
import io.pontoon.node.store.memory.KeyHash;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses between walking the graph and scanning the elements that pass a filter. The fewer
 * elements pass, the more nodes a walk visits, so the choice is based on a sample. Costs are
 * counted in visits of a node.
 */
@NullMarked
final class WalkPlan {
  /** About how many graph nodes a search visits for each candidate that it keeps. */
  static final int VISITS_PER_EF = 10;

  private static final int SAMPLES_MAX = 256;
  private static final int PASSED_ENOUGH = 24;

  /** The cost in steps of scanning one element, excluding the evaluation of the filter. */
  private static final int STEPS_OF_SCANNING = 2;

  /**
   * A filtered search may scan all elements if the scan costs at most this multiple of the graph
   * walk that FILTER-EF allows. A scan is worth the higher cost because it finds every match.
   */
  private static final int SCAN_ALLOWANCE = 2;

  private WalkPlan() {}

  static GraphQuery choose(
      SearchSlice slice, SimilaritySearch.Terms terms, int count, IntPredicate filter) {
    if (!slice.hasFilter()) {
      return new GraphQuery(count, terms.ef(), filter, false, Long.MAX_VALUE, false);
    }
    int size = slice.elements.size();
    long before = slice.spent();
    int samples = 0;
    int passed = 0;
    do {
      passed += slice.probablyPasses(Math.floorMod(KeyHash.mix(++samples), size)) ? 1 : 0;
    } while (samples < SAMPLES_MAX && passed < PASSED_ENOUGH && !slice.isOver());
    double share = (double) passed / samples;
    double filterSteps = (double) (slice.spent() - before) / samples;
    double visitSteps = QueryVector.stepsOfComparing(slice.elements, 1);
    double scan =
        size * (share * visitSteps + filterSteps + STEPS_OF_SCANNING) / (visitSteps + filterSteps);
    // As in Redis, FILTER-EF limits the number of nodes whose links are followed. Each of those
    // nodes has up to 2 M links to visit.
    double allowed = (double) terms.filterEf() * 2 * slice.elements.format().m();
    if (scan > SCAN_ALLOWANCE * allowed) {
      return new GraphQuery(count, terms.ef(), filter, false, (long) allowed, true);
    }
    double walk = (double) VISITS_PER_EF * Math.max(terms.ef(), count) / share;
    return new GraphQuery(count, terms.ef(), filter, scan < walk, (long) scan, false);
  }
}
