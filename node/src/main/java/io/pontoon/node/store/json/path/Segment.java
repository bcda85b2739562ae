package io.pontoon.node.store.json.path;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One step of a path.
 *
 * @param descends whether the selectors apply to all descendants too, as after two dots
 */
@NullMarked
record Segment(boolean descends, List<Selector> selectors) {
  /** Whether the segment selects at most one child. */
  boolean isSingular() {
    return !descends
        && selectors.size() == 1
        && (selectors.getFirst() instanceof Selector.Name
            || selectors.getFirst() instanceof Selector.Index);
  }
}
