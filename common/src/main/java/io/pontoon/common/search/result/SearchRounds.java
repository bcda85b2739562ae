package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.VectorClause;
import io.pontoon.common.search.result.Round.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The router's side of one FT.SEARCH. The caller sends each round of {@link #next} to all slots,
 * and passes every answer to {@link #accept}. The rounds are statistics if the query needs them,
 * then the best rows, then their contents if each group would load many rows in vain.
 */
@NullMarked
public final class SearchRounds {
  private static final int EAGER_ROWS_MAX = 100;

  private final SearchRequest request;
  private final long maxBytes;
  private final Comparator<Row> order;
  private boolean oneGroup;
  private @Nullable Kind kind;
  private @Nullable TextStatistics statistics;
  private boolean lostRows;
  private int answers;
  private long total;
  private long bytes;
  private List<Row> rows = new ArrayList<>();
  private final Map<String, Row> loaded = new LinkedHashMap<>();

  /**
   * @param oneGroup whether one answer is expected, which saves the round for statistics
   */
  public SearchRounds(SearchRequest request, boolean oneGroup, long maxBytes) {
    this.request = request;
    this.oneGroup = oneGroup;
    this.maxBytes = maxBytes;
    this.order = Row.order(request.descending());
  }

  /** Ends the current round and returns the next; null when the reply is ready. */
  public byte @Nullable [] next() {
    boolean needsStatistics = request.query().needsStatistics() && statistics == null;
    if (oneGroup && answers > 1 && needsStatistics) {
      // Slots have moved to a second group, so each group's own statistics were incomplete.
      oneGroup = false;
      kind = null;
      total = 0;
      bytes = 0;
      rows.clear();
    }
    answers = 0;
    if (kind == null && needsStatistics && !oneGroup) {
      statistics = new TextStatistics();
      kind = Kind.STATISTICS;
      return new Round(kind, null, List.of()).encode();
    }
    if (kind == null || kind == Kind.STATISTICS) {
      boolean little = request.rowsPerGroup() <= EAGER_ROWS_MAX + (oneGroup ? request.count() : 0);
      kind = little || !request.loadsContents() ? Kind.ROWS : Kind.KEYS;
      return new Round(kind, statistics, List.of()).encode();
    }
    if (kind != Kind.LOAD) {
      selectPage();
    }
    if (kind == Kind.KEYS && !rows.isEmpty()) {
      kind = Kind.LOAD;
      return new Round(kind, statistics, rows.stream().map(Row::key).toList()).encode();
    }
    return null;
  }

  public void accept(byte[] answer) {
    answers++;
    if (kind == Kind.STATISTICS && statistics != null) {
      statistics.add(TextStatistics.decode(answer));
      return;
    }
    ByteReader in = new ByteReader(answer, 0, answer.length);
    long matches = in.nextLong();
    lostRows |= in.nextByte() != 0;
    while (in.hasMore()) {
      Row row = Row.read(in);
      bytes += row.bytes();
      if (bytes > maxBytes) {
        throw SearchException.tooLarge(maxBytes);
      }
      if (kind == Kind.LOAD) {
        loaded.put(row.key(), row);
      } else {
        rows.add(row);
      }
    }
    if (kind != Kind.LOAD) {
      total += matches;

      keepBest();
    }
  }

  /** Whether rows changed before they were loaded, so that others may belong in their place. */
  public boolean isShort() {
    if (lostRows || kind != Kind.LOAD) {
      return lostRows;
    }
    boolean hasOthers = request.query().knn() != null || total > rows.size();
    return hasOthers && !rows.stream().allMatch(this::hasKeptItsPlace);
  }

  public void reply(RespWriter out) {
    List<Row> page = new ArrayList<>();
    for (Row row : rows) {
      // A row that has stopped matching between the two rounds is left out.
      Row full = kind == Kind.LOAD ? loaded.get(row.key()) : row;
      if (full != null) {
        page.add(full);
      }
    }
    page.sort(order);
    new SearchReply(request, out).write(total - (rows.size() - page.size()), page);
  }

  private boolean hasKeptItsPlace(Row row) {
    Row full = loaded.get(row.key());
    // With a group's own statistics, any write changes all scores a little.
    boolean drifts = request.order() == SearchRequest.Order.SCORE && statistics == null;
    return full != null && (drifts || full.sortsLike(row));
  }

  /** Merges the sorted rows so far with those of one more group, and drops the surplus. */
  private void keepBest() {
    rows.sort(request.query().knn() == null ? order : Row.NEAREST);
    while (rows.size() > request.rowsPerGroup()) {
      bytes -= rows.removeLast().bytes();
    }
  }

  private void selectPage() {
    VectorClause knn = request.query().knn();
    if (knn != null) {
      total = Math.min(total, knn.k());
      rows.sort(order);
    }
    int from = Math.min(request.offset(), rows.size());
    rows = new ArrayList<>(rows.subList(from, Math.min(rows.size(), from + request.count())));
    bytes = rows.stream().mapToLong(Row::bytes).sum();
  }
}
