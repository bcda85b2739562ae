package io.pontoon.node.search.match;

import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.table.Window;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What the matchers of one query share. */
@NullMarked
final class Evaluation {
  /** The work of one pass over a window's bitmap. */
  static final int UNITS_OF_PASS = 10;

  final IndexContents contents;
  final Scoring scoring;

  /**
   * A scratch bitmap that all matchers share. Its content is valid only until the matcher that
   * wrote it returns.
   */
  final long[] scratch;

  /** The budget of the current slice. */
  Budget budget = new Budget(0);

  /**
   * The number of bitmaps, of one window of documents each, that this query's numeric and geo
   * ranges have reserved to list their matches.
   */
  long listedWindows;

  private final List<long[]> bitmaps = new ArrayList<>();

  Evaluation(IndexContents contents, Scoring scoring) {
    this.contents = contents;
    this.scoring = scoring;
    scratch = Window.bitmap(contents.documents().end());
  }

  /** One of two scratch bitmaps for the matcher that is running at this depth of the tree. */
  long[] bitmap(int depth, int which) {
    while (bitmaps.size() <= 2 * depth + which) {
      bitmaps.add(new long[scratch.length]);
    }
    return bitmaps.get(2 * depth + which);
  }
}
