package io.pontoon.node.search.query;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.result.Round;
import io.pontoon.common.search.result.Row;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.table.Dictionary;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers one round of FT.SEARCH with rows: the group's best ones, or those that the round names.
 */
@NullMarked
public final class SearchTask implements QueryTask {
  private static final int UNITS_OF_ROW = 30;

  private final SearchRequest request;
  private final Round round;
  private final DocumentTable table;
  private final int maxBytes;
  private final Matches matches;
  private final KeyAccess access;
  private final @Nullable Ranking ranking;

  /** It begins with room for the total, which is known only after the last row. */
  private final ByteWriter out = new ByteWriter(256);

  private @Nullable RowLoad load;
  private int next;
  private int dropped;

  public SearchTask(IndexContents contents, SearchRequest request, Round round, Scope scope) {
    this.request = request;
    this.round = round;
    table = contents.documents();
    maxBytes = scope.maxBytes();
    matches = new Matches(contents, request.query(), round.statistics(), scope);
    access = new KeyAccess(contents, request.query(), scope);
    ranking =
        round.kind() == Round.Kind.LOAD
            ? null
            : new Ranking(contents, request, matches, access, maxBytes);
    out.putLong(0);
  }

  @Override
  public boolean step(Budget budget) {
    if (!matches.prepare(budget) || (ranking != null && !ranking.step(budget))) {
      return false;
    }
    int count = ranking == null ? round.keys().size() : ranking.rows().size();
    for (; next < count; next++) {
      if (budget.isSpent()) {
        return false;
      }
      int document = ranking == null ? namedDocument() : ranking.rows().document(next);
      if (document != Dictionary.ABSENT && !writeRow(document, budget)) {
        return false;
      }
      budget.spend(UNITS_OF_ROW);
    }
    return true;
  }

  @Override
  public byte[] result() {
    int length = out.length();
    out.truncate(0);
    out.putLong(matches.total() - dropped);
    out.extend(length - out.length());
    return out.toBytes();
  }

  @Override
  public long heapBytes() {
    return matches.heapBytes()
        + out.array().length
        + (ranking == null ? 0 : ranking.rows().bytes());
  }

  private int namedDocument() {
    int document = table.find(ByteStrings.bytes(round.keys().get(next)));
    return document != Dictionary.ABSENT && (load != null || matches.contains(document))
        ? document
        : Dictionary.ABSENT;
  }

  /** Returns false if the row must be continued in a later slice. */
  private boolean writeRow(int document, Budget budget) {
    byte[] key = table.key(document);
    String contents = null;
    if (request.loadsContents() && round.kind() != Round.Kind.KEYS) {
      if (load == null && access.isHeld(key)) {
        return false;
      }
      load = load == null ? read(document, key, budget) : load;
      if (load == null) {
        dropped++;
        return true;
      }
      contents = load.finish(budget);
      if (contents == null) {
        return false;
      }
      load = null;
    }
    int before = out.length();
    row(document, ByteStrings.of(key), contents).write(out);
    budget.spend((out.length() - before) / 16);
    if (out.length() > maxBytes) {
      throw SearchException.tooLarge(maxBytes);
    }
    return true;
  }

  /** Returns null if the key has changed and no longer matches. */
  private @Nullable RowLoad read(int document, byte[] key, Budget budget) {
    StoredDocument stored =
        !access.hasChanged(key) || access.stillMatches(document, key, matches, budget)
            ? access.open(key, maxBytes - out.length())
            : null;
    if (stored == null) {
      return null;
    }
    RowLoad started = new RowLoad(request, maxBytes);
    started.read(document, stored, matches, access);
    access.charge(budget);
    return started;
  }

  private Row row(int document, String key, @Nullable String contents) {
    if (ranking == null) {
      return new Row(key, 0, Double.NaN, Double.NaN, null, contents);
    }
    TopRows rows = ranking.rows();
    double score =
        request.order() == SearchRequest.Order.SCORE ? rows.number(next) : matches.score(document);
    double distance = request.query().knn() == null ? Double.NaN : matches.distance(document, 0);
    return new Row(key, score, distance, rows.number(next), rows.text(next), contents);
  }
}
