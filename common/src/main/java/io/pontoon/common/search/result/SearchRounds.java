package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.VectorClause;
import io.pontoon.common.search.result.Round.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The router's side of one FT.SEARCH. The caller sends each round of {@link #next} to all slots,
 * passes every answer to {@link #accept}, and calls {@link #merge} until that returns true. The
 * rounds are statistics if the query needs them, then the best rows, then their contents if each
 * group would load many rows needlessly.
 */
@NullMarked
public final class SearchRounds {
  private static final int EAGER_ROWS_MAX = 100;

  /**
   * The largest page, in rows, whose contents are loaded in a separate round. Such a round sends
   * all the page's keys to every group, which is too costly for a larger page. The groups then load
   * the contents while they rank the rows.
   */
  private static final int LOADED_KEYS_MAX = 10_000;

  /** The bytes of rows that one slice handles: about a millisecond of work. */
  private static final int SLICE_BYTES = 256 << 10;

  private final SearchRequest request;
  private final @Nullable VectorClause knn;
  private final long maxBytes;
  private final Deque<byte[]> answers = new ArrayDeque<>();

  /** The best rows so far, and at the end the page. With KNN, rows first enter {@link #nearest}. */
  private final NavigableSet<Row> rows;

  private final NavigableSet<Row> nearest = new TreeSet<>(Row.NEAREST);

  /** The rows whose contents have been requested and have not arrived, by key. */
  private final Map<String, Row> unloaded = new LinkedHashMap<>();

  private UnaryOperator<List<String>> warnings = UnaryOperator.identity();
  private boolean oneGroup;
  private @Nullable Kind kind;
  private @Nullable TextStatistics statistics;
  private @Nullable ByteReader answer;
  private @Nullable SearchReply reply;
  private boolean lostRows;
  private boolean pageChanged;
  private boolean loadsAtOnce;
  private int pageRows;
  private int answerCount;
  private int skipped;
  private long total;
  private long bytes;

  /**
   * @param oneGroup whether one answer is expected, which saves the round for statistics
   */
  public SearchRounds(SearchRequest request, boolean oneGroup, long maxBytes) {
    this.request = request;
    this.oneGroup = oneGroup;
    this.maxBytes = maxBytes;
    knn = request.query().knn();
    rows =
        new TreeSet<>(
            knn != null && request.order() == SearchRequest.Order.SCORE
                ? Row.RANKED_NEIGHBORS
                : Row.order(request.descending(), request.reversesTies()));
  }

  /**
   * Makes the groups load the rows' contents while they rank them, so that no row can change
   * between two rounds.
   */
  public void loadAtOnce() {
    loadsAtOnce = true;
  }

  /** Sets the function that adds to the reply's warnings. */
  public void warn(UnaryOperator<List<String>> completing) {
    warnings = completing;
  }

  /** Ends the current round and returns the next; null when the reply is ready. */
  public byte @Nullable [] next() {
    boolean needsStatistics = request.query().needsStatistics() && statistics == null;
    if (oneGroup && answerCount > 1 && needsStatistics) {
      // Slots have moved to a second group, so each group's own statistics were incomplete.
      oneGroup = false;
      lostRows = false;
      kind = null;
      total = 0;
      skipped = 0;
      clearRows();
      unloaded.clear();
    }
    answerCount = 0;
    if (kind == null && needsStatistics && !oneGroup) {
      statistics = new TextStatistics(request.query());
      kind = Kind.STATISTICS;
      return new Round(kind, null, List.of()).encode();
    }
    if (kind == null || kind == Kind.STATISTICS) {
      kind = loadsLater() ? Kind.KEYS : Kind.ROWS;
      return new Round(kind, statistics, List.of()).encode();
    }
    if (kind == Kind.KEYS && !rows.isEmpty()) {
      kind = Kind.LOAD;
      rows.forEach(row -> unloaded.put(row.key(), row));
      clearRows();
      return new Round(kind, statistics, List.copyOf(unloaded.keySet())).encode();
    }
    return null;
  }

  public void accept(byte[] encoded) {
    answerCount++;
    answers.add(encoded);
  }

  /** Merges a slice of the round's answers; returns true when all are merged. */
  public boolean merge() {
    long left = SLICE_BYTES;
    while (left > 0) {
      if (answer != null && answer.hasMore()) {
        left -= add(Row.read(answer));
      } else if (!answers.isEmpty()) {
        left -= open(answers.removeFirst());
      } else if (!nearest.isEmpty()) {
        Row row = nearest.removeFirst();
        rows.add(row);
        left -= row.bytes();
      } else if (skipped < request.offset() && !rows.isEmpty()) {
        skipped++;
        left -= drop(rows.removeFirst());
      } else if (rows.size() > request.count()) {
        left -= drop(rows.removeLast());
      } else {
        answer = null;
        return statistics == null || statistics.merge(TextStatistics.SLICE);
      }
    }
    return false;
  }

  /**
   * Whether the page may lack rows, because documents changed between being ranked and being
   * loaded.
   */
  public boolean isShort() {
    boolean hasOthers =
        knn != null || !request.countsAll() || total > rows.size() + unloaded.size();
    return lostRows || (hasOthers && (pageChanged || !unloaded.isEmpty()));
  }

  /** Writes a slice of the reply; returns true when it is complete. */
  public boolean reply(RespWriter out) {
    if (reply == null) {
      reply = new SearchReply(request, out);
      pageRows = rows.size();
      reply.begin(rows.size(), matches());
    }
    long left = SLICE_BYTES;
    while (left > 0 && !rows.isEmpty()) {
      Row row = rows.removeFirst();
      reply.add(row);
      left -= row.bytes();
    }
    if (rows.isEmpty()) {
      reply.end(
          matches(),
          warnings.apply(statistics == null ? List.of() : statistics.warnings(request.query())));
    }
    return rows.isEmpty();
  }

  /** The number of matches. A row that has stopped matching between two rounds does not count. */
  private long matches() {
    if (!request.countsAll()) {
      return pageRows;
    }
    return (knn == null ? total : Math.min(total, knn.k())) - unloaded.size();
  }

  private boolean loadsLater() {
    return !loadsAtOnce
        && request.loadsContents()
        && request.count() <= LOADED_KEYS_MAX
        && request.rowsPerGroup() > EAGER_ROWS_MAX + (oneGroup ? request.count() : 0);
  }

  /** Begins to read a group's answer, and returns the cost as a number of bytes. */
  private long open(byte[] encoded) {
    if (kind == Kind.STATISTICS && statistics != null) {
      statistics.add(encoded);
      return 1;
    }
    answer = new ByteReader(encoded, 0, encoded.length);
    long matches = answer.nextLong();
    total += kind == Kind.LOAD ? 0 : matches;
    lostRows |= answer.nextByte() != 0;
    return 0;
  }

  private long add(Row row) {
    NavigableSet<Row> best = knn == null || kind == Kind.LOAD ? rows : nearest;
    if (kind == Kind.LOAD) {
      Row ranked = unloaded.remove(row.key());
      // Without shared statistics, any write shifts a group's scores slightly. A changed score then
      // does not show that this row has changed.
      boolean drifts = request.order() == SearchRequest.Order.SCORE && statistics == null;
      pageChanged |= ranked == null || !(drifts || ranked.sortsLike(row));
    }
    bytes += best.add(row) ? row.bytes() : 0;
    if (best.size() > request.rowsPerGroup()) {
      drop(best.removeLast());
    }
    if (bytes > maxBytes) {
      throw SearchException.tooLarge(maxBytes);
    }
    return row.bytes();
  }

  private long drop(Row row) {
    bytes -= row.bytes();
    return row.bytes();
  }

  private void clearRows() {
    rows.clear();
    bytes = 0;
  }
}
