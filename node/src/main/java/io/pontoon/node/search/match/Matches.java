package io.pontoon.node.search.match;

import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.VectorClause;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.search.vector.Candidates;
import io.pontoon.node.search.vector.NearestSearch;
import io.pontoon.node.search.vector.RangeSearch;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.search.vector.VectorSearch;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/**
 * A resumable cursor over the documents that match a query: in any order, or nearest first for a
 * KNN query. Each slice must begin with {@link #prepare}.
 */
@NullMarked
public final class Matches {
  /** What {@link #next} returns when the budget is spent. */
  public static final int PAUSED = -1;

  /** What {@link #next} returns after the last match. */
  public static final int END = -2;

  private static final int VECTOR_UNITS_OF_UNIT = 10;
  private static final int BYTES_OF_MATCHER = 200;
  private static final int BYTES_OF_NEIGHBOR = 24;

  /**
   * A KNN query first lists its visible documents, and uses the list as a filter, if they are less
   * than this fraction of the index. An example is a query for a few slots that have just moved.
   */
  private static final double LISTED_SHARE = 0.05;

  /** Drops matches that the caller does not need. They still count in the total. */
  @FunctionalInterface
  public interface Pruner {
    /** Returns which of the candidates among the 64 documents from {@code first} on to keep. */
    long keep(int first, long candidates);
  }

  /**
   * Describes a query that needs only the first rows in the order of a numeric field.
   *
   * @param wanted whether a document with this encoded value could still be among those rows
   * @param countsAll whether the total must include the other matches
   */
  public record Top(
      NumberIndex numbers, boolean descending, int rows, LongPredicate wanted, boolean countsAll) {}

  private final IndexContents contents;
  private final Query query;
  private final Visibility visibility;
  private final long[] bits;
  private final List<RangeSearch> rulers = new ArrayList<>();
  private @Nullable TextStatistics statistics;
  private @Nullable TermCounter counter;
  private @Nullable Evaluation evaluation;
  private @Nullable MatcherTree tree;
  private @Nullable RoaringBitmap filter;
  private @Nullable NearestSearch nearest;
  private @Nullable Top top;
  private @Nullable Selection selection;
  private boolean isPlanned;

  /** The neighbors that earlier searches of this query have returned; null during the first. */
  private @Nullable RoaringBitmap returned;

  /**
   * How many nearest neighbors are wanted beyond the query's k. The next field is how many the last
   * vector search was asked for.
   */
  private int spareNeighbors;

  private int searched;
  private Budget budget = new Budget(0);
  private int window = -1;
  private boolean narrowing;
  private int word;
  private long rest;
  private int rank;
  private long total;

  /**
   * @param statistics those of all groups; null to use this group's
   */
  public Matches(
      IndexContents contents, Query query, @Nullable TextStatistics statistics, Scope scope) {
    this.contents = contents;
    this.query = query;
    this.statistics =
        statistics == null && !query.needsStatistics() ? new TextStatistics() : statistics;
    visibility = new Visibility(contents, scope);
    bits = Window.bitmap(contents.documents().end());
    word = bits.length;
  }

  /** Allows the cursor to skip matches that sort after these rows. */
  public void limitTo(Top rows) {
    top = rows;
  }

  /** Makes a KNN query return more neighbors, to replace some that no longer match. */
  public void addNeighbors(int count) {
    spareNeighbors += count;
  }

  /** Begins a slice. Returns false if its budget was spent on preparing the query. */
  public boolean prepare(Budget slice) {
    budget = slice;
    if (statistics == null) {
      if (!visibility.prepare(budget)) {
        return false;
      }
      counter = counter == null ? new TermCounter(contents, query, visibility) : counter;
      if (!counter.step(budget)) {
        return false;
      }
      statistics = counter.statistics();
    }
    if (!statistics.merge(Math.max(1, budget.left()))) {
      budget.spend(budget.left());
      return false;
    }
    if (evaluation == null) {
      evaluation = new Evaluation(contents, new Scoring(contents, query, statistics));
    }
    evaluation.budget = budget;
    tree = tree == null ? new MatcherTree(evaluation, query.root(), statistics, visibility) : tree;
    if (!isPlanned && tree.prepare()) {
      isPlanned = true;
      selection = query.knn() == null ? Selection.of(tree.root(), contents, top) : null;
    }
    return isPlanned;
  }

  /** The next match that the pruner keeps, {@link #PAUSED} or {@link #END}. KNN is not pruned. */
  public int next(Pruner pruner) {
    VectorClause knn = query.knn();
    if (knn != null) {
      return nextNearest(knn);
    }
    if (selection != null) {
      return nextSelected(selection, pruner);
    }
    while (!budget.isSpent()) {
      if (rest != 0) {
        budget.spend(1);
        int bit = Long.numberOfTrailingZeros(rest);
        rest &= rest - 1;
        return Window.first(window, word - 1) + bit;
      }
      if (word < bits.length) {
        pruneNextWord(pruner);
      } else if (isScanned()) {
        return END;
      } else if (scanWindow()) {
        total += Window.size(bits);
        word = 0;
      }
    }
    return PAUSED;
  }

  /** The number of matches, once {@link #next} has returned {@link #END}. */
  public long total() {
    return total;
  }

  /** The visible document with this key, or {@link Dictionary#ABSENT}. */
  public int find(byte[] key) {
    return contents.documents().find(key, visibility::sees);
  }

  /** Tests one document against the query's condition, without its KNN clause. */
  public boolean contains(int document) {
    return visibility.sees(document) && root().evaluate(document);
  }

  /** The score of a match; 0 if the query has no scores. */
  public double score(int document) {
    return query.scored() && root().evaluate(document)
        ? Objects.requireNonNull(evaluation).scoring.total(document, root())
        : 0;
  }

  /**
   * A match's vector distance for the clause at this position in the query's list of distances; NaN
   * if it has none.
   */
  public double distance(int document, int position) {
    VectorClause clause = query.distances().get(position);
    if (!vectors(contents, clause).contains(document)
        || (query.settings().isStrict()
            && !Objects.requireNonNull(tree).yields(clause, document))) {
      return Double.NaN;
    }
    budget.spend(10 + clause.field().vector().blobBytes() / 128);
    double distance = ruler(position).distanceOf(document);
    boolean isRange = position > 0 || query.knn() == null;
    return isRange && distance > clause.radius() ? Double.NaN : distance;
  }

  private VectorSearch ruler(int position) {
    if (position == 0 && nearest != null) {
      return nearest;
    }
    while (rulers.size() <= position) {
      // These searches never run; they only hold the prepared query vectors.
      VectorClause clause = query.distances().get(rulers.size());
      rulers.add(vectors(contents, clause).within(clause.blob(), 0, 0, Candidates.ALL));
    }
    return rulers.get(position);
  }

  public List<MatchedTerm> terms(int document) {
    List<MatchedTerm> terms = new ArrayList<>();
    if (root().evaluate(document)) {
      root().visitTerms(term -> terms.add(term.describe()));
    }
    return terms;
  }

  /** The reply to EXPLAINSCORE for a match. */
  public String explanation(int document) {
    root().evaluate(document);
    return ScoreExplanation.of(document, root());
  }

  /** The statistics in use, after {@link #prepare} has returned true. */
  public TextStatistics statistics() {
    return Objects.requireNonNull(statistics);
  }

  public long heapBytes() {
    VectorClause knn = query.knn();
    return 8L * Long.BYTES * bits.length
        + (tree == null ? 0 : (long) BYTES_OF_MATCHER * tree.size())
        + (evaluation == null ? 0 : evaluation.listedWindows * Long.BYTES * bits.length)
        + (filter == null ? 0 : filter.getLongSizeInBytes())
        + (knn == null
            ? 0
            : (long) BYTES_OF_NEIGHBOR * Math.min(knn.k(), contents.documents().size()));
  }

  static VectorIndex vectors(IndexContents contents, VectorClause clause) {
    return Objects.requireNonNull(contents.field(clause.field()).vectors());
  }

  /** Continues a vector search within a budget; returns whether it is done. */
  static boolean advance(VectorSearch search, Budget budget) {
    while (!search.done() && !budget.isSpent()) {
      long units = Math.min(budget.left(), Budget.SLICE) * VECTOR_UNITS_OF_UNIT;
      budget.spend(1 + search.step(units) / VECTOR_UNITS_OF_UNIT);
    }
    return search.done();
  }

  private Matcher root() {
    return Objects.requireNonNull(tree).root();
  }

  private int nextSelected(Selection from, Pruner pruner) {
    int document = from.next(visibility, budget);
    for (; document >= 0; document = from.next(visibility, budget)) {
      total++;
      if (!from.isBehindTop() && pruner.keep(document & -Long.SIZE, 1L << document) != 0) {
        break;
      }
    }
    return document;
  }

  private void pruneNextWord(Pruner pruner) {
    while (rest == 0 && word < bits.length) {
      long candidates = bits[word++];
      if (candidates != 0) {
        rest = pruner.keep(Window.first(window, word - 1), candidates);
        budget.spend(rest == 0 ? 1 : 1 + Long.bitCount(candidates) / 4);
      }
    }
  }

  private boolean isScanned() {
    return !narrowing && window + 1 == Window.count(contents.documents().end());
  }

  /** Continues with the next window; returns true when {@link #bits} holds its matches. */
  private boolean scanWindow() {
    if (!narrowing) {
      visibility.copy(++window, bits, budget);
      budget.spend(4 * Evaluation.UNITS_OF_PASS);
    }
    narrowing = !root().narrow(bits, window);
    return !narrowing;
  }

  private int nextNearest(VectorClause knn) {
    int lacking = (int) (knn.k() + spareNeighbors - total);
    if (lacking == 0) {
      return END;
    }
    if (nearest == null || rank == searched) {
      boolean filters =
          query.root().operator() != Operator.Logic.ALL || visibility.share() < LISTED_SHARE;
      if (filters && !collectFilter()) {
        return PAUSED;
      }
      nearest = search(knn, nearest == null ? lacking : Math.max(2 * lacking, spareNeighbors));
    }
    if (!advance(nearest, budget) || budget.isSpent()) {
      return PAUSED;
    }
    if (rank == nearest.size()) {
      return END;
    }
    budget.spend(1);
    total++;
    return nearest.document(rank++);
  }

  /** Begins a search for the nearest documents that have not been returned. */
  private NearestSearch search(VectorClause knn, int count) {
    IntPredicate visible = visibility::sees;
    if (nearest != null) {
      RoaringBitmap earlier = returned == null ? new RoaringBitmap() : returned;
      IntStream.range(0, rank).map(nearest::document).forEach(earlier::add);
      returned = earlier;
      visible = visible.and(document -> !earlier.contains(document));
    }
    rank = 0;
    searched = count;
    Candidates candidates = new Candidates(filter, visible, knn.exact(), visibility.share());
    return vectors(contents, knn)
        .nearest(knn.blob(), count, knn.efRuntime(), candidates, contents.documents()::compareKeys);
  }

  private boolean collectFilter() {
    filter = filter == null ? new RoaringBitmap() : filter;
    while (!isScanned()) {
      if (budget.isSpent() || !scanWindow()) {
        return false;
      }
      int size = Window.size(bits);
      if (size > 0) {
        filter.or(RoaringBitmap.addOffset(BitSetUtil.bitmapOf(bits), Window.first(window, 0)));
        budget.spend(100 + Math.min(size, 8192) / 2);
      }
    }
    return true;
  }
}
