package io.pontoon.node.search.query;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.VectorClause;
import io.pontoon.common.search.result.Round;
import io.pontoon.common.search.result.Row;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.table.Dictionary;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers one round of FT.SEARCH with rows: the lane's best ones, or those that the round names.
 */
@NullMarked
public final class SearchTask implements QueryTask {
  private static final int UNITS_OF_ROW = 30;

  /** This many extra rows are ranked, to replace those whose keys change before they are loaded. */
  private static final int SPARE_ROWS = 16;

  private final IndexContents contents;
  private final Scope scope;
  private final SearchRequest request;
  private final Round round;
  private final DocumentTable table;
  private final int maxBytes;
  private final boolean loads;

  private final KeyAccess access;
  private Matches matches;
  private SortValues values;
  private @Nullable Ranking ranking;
  private int spareRows;
  private int spareNeighbors;

  /** The output. It begins with room for the header, which is known only after the last row. */
  private final ByteWriter out = new ByteWriter(256);

  /** The row that is being written, and its contents while they are being highlighted. */
  private @Nullable Row row;

  private @Nullable RowLoad load;
  private int next;

  /**
   * The number of ranked rows that no longer match. The next field counts those that still match,
   * but with a different sort value.
   */
  private int dropped;

  private int moved;

  public SearchTask(IndexContents contents, SearchRequest request, Round round, Scope scope) {
    this.contents = contents;
    this.scope = scope;
    this.request = request;
    this.round = round;
    table = contents.documents();
    maxBytes = scope.maxBytes();
    loads = request.loadsContents() && round.kind() != Round.Kind.KEYS;
    access = new KeyAccess(contents, request.query(), scope);
    // Without a total, each spare row adds to the cost of ranking. So in that case, rank spare rows
    // only after a row has stopped matching.
    spareRows = loads && request.rowsPerGroup() > 0 && request.countsAll() ? SPARE_ROWS : 0;
    begin();
  }

  private void begin() {
    matches = new Matches(contents, request.query(), round.statistics(), scope);
    matches.addNeighbors(spareNeighbors);
    values = new SortValues(contents, request, matches, access);
    int capacity = request.rowsPerGroup() + spareRows;
    ranking =
        round.kind() == Round.Kind.LOAD
            ? null
            : new Ranking(table, request, matches, values, capacity, maxBytes);
    next = 0;
    dropped = 0;
    moved = 0;
    out.truncate(0);
    Row.writeHeader(0, false, out);
  }

  @Override
  public boolean step(Budget budget) {
    if (!matches.prepare(budget) || (ranking != null && !ranking.step(budget))) {
      return false;
    }
    while (ranking == null
        ? next < round.keys().size()
        : next < ranking.rows().size() && (lacksRows() || spareNeighbors > 0)) {
      if (budget.isSpent() || (row == null && !beginRow(budget)) || !finishRow(budget)) {
        return false;
      }
      next++;
      budget.spend(UNITS_OF_ROW);
    }
    if (ranking != null && lacksRows() && (ranking.rows().isFull() || mayHaveMoreNeighbors())) {
      // Rank again with more spare rows. This ends, because the index does not change during the
      // query: the spare rows eventually outnumber the changed keys.
      spareRows = 2 * (spareRows + dropped + moved) + SPARE_ROWS;
      spareNeighbors = request.query().knn() == null ? 0 : spareRows;
      begin();
      return false;
    }
    return true;
  }

  @Override
  public byte[] result() {

    int length = out.length();
    out.truncate(0);
    Row.writeHeader(matches.total() - (mayHaveMoreNeighbors() ? 0 : dropped), false, out);
    out.extend(length - out.length());
    return out.toBytes();
  }

  @Override
  public long heapBytes() {
    return matches.heapBytes()
        + out.array().length
        + (ranking == null ? 0 : ranking.rows().bytes());
  }

  private boolean mayHaveMoreNeighbors() {
    VectorClause knn = request.query().knn();
    return knn != null && matches.total() == (long) knn.k() + spareNeighbors;
  }

  private boolean lacksRows() {
    return next - dropped - moved < request.rowsPerGroup();
  }

  /**
   * Reads the next row, unless it no longer matches. Returns false if a transaction holds its key.
   */
  private boolean beginRow(Budget budget) {
    int document =
        ranking == null
            ? matches.find(ByteStrings.bytes(round.keys().get(next)))
            : ranking.rows().document(next);
    if (ranking == null && (document == Dictionary.ABSENT || !matches.contains(document))) {
      return true;
    }
    byte[] key = table.key(document);
    if (loads && access.isHeld(key)) {
      return false;
    }
    Row ranked =
        ranking == null
            ? currentRow(values, document, budget)
            : values.row(document, ranking.rows().number(next), ranking.rows().text(next));
    if (loads && access.hasChanged(key)) {
      access.stillMatches(
          document,
          key,
          matches,
          budget,
          (single, again) ->
              read(
                  currentRow(new SortValues(single, request, again, access), 0, budget),
                  0,
                  again,
                  budget));
    } else if (loads) {
      read(ranked, document, matches, budget);
    } else {
      row = ranked;
    }
    dropped += row == null ? 1 : 0;
    moved += row == null || row.sortsLike(ranked) ? 0 : 1;
    return true;
  }

  private static Row currentRow(SortValues values, int document, Budget budget) {
    values.read(document, budget);
    return values.row(document, values.number, values.text);
  }

  private void read(Row found, int document, Matches source, Budget budget) {
    RowLoad started = new RowLoad(request, found.key(), maxBytes);
    if (started.readIndex(document, source)) {
      StoredDocument stored = access.open(ByteStrings.bytes(found.key()), out.length());
      if (stored == null) {
        return;
      }
      started.readKey(stored, access);
      access.charge(budget);
    }
    row = found;
    load = started;
  }

  /** Writes the row, if there is one. Returns false if it must be continued in a later slice. */
  private boolean finishRow(Budget budget) {
    if (row == null) {
      return true;
    }
    String contents = load == null ? null : load.finish(budget);
    if (load != null && contents == null) {
      return false;
    }
    int before = out.length();
    row.withContents(contents).write(out);
    budget.spend((out.length() - before) / 16);
    if (out.length() > maxBytes) {
      throw SearchException.tooLarge(maxBytes);
    }
    row = null;
    load = null;
    return true;
  }
}
