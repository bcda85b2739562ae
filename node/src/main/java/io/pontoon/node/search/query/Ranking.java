package io.pontoon.node.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.SearchRequest.Order;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.index.SortTexts;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds a group's best rows for FT.SEARCH, and sorts them. */
@NullMarked
final class Ranking {
  private static final long LEAST_CODE = NumberIndex.code(Double.NEGATIVE_INFINITY);
  private static final long GREATEST_CODE = NumberIndex.code(Double.POSITIVE_INFINITY);

  private final SearchRequest request;
  private final DocumentTable table;
  private final Matches matches;
  private final KeyAccess access;
  private final int maxBytes;
  private final TopRows rows;
  private final Matches.Pruner pruner = this::keep;
  private final @Nullable Field field;
  private final @Nullable NumberIndex numbers;
  private final @Nullable SortTexts texts;
  private final int distance;

  /** The match that waits for its key, or what the cursor returned in its place. */
  private int current = Matches.PAUSED;

  Ranking(
      IndexContents contents,
      SearchRequest request,
      Matches matches,
      KeyAccess access,
      int maxBytes) {
    this.request = request;
    this.matches = matches;
    this.access = access;
    this.maxBytes = maxBytes;
    table = contents.documents();
    rows = new TopRows(table, request.rowsPerGroup(), request.descending());
    String sortBy = request.sortBy();
    field = sortBy == null ? null : contents.definition().field(sortBy);
    numbers =
        field != null && field.type() == FieldType.NUMERIC ? contents.field(field).numbers() : null;
    texts = field == null ? null : contents.field(field).sortTexts();
    distance = sortBy == null ? 0 : request.query().distanceNames().indexOf(sortBy);
  }

  /** Returns true when {@link #rows} is complete and sorted. */
  boolean step(Budget budget) {
    while (current != Matches.END) {
      current = current == Matches.PAUSED ? matches.next(pruner) : current;
      if (current == Matches.PAUSED) {
        return false;
      }
      if (current != Matches.END) {
        if (request.rowsPerGroup() > 0 && !offer(current, budget)) {
          return false;
        }
        current = Matches.PAUSED;
      }
    }
    while (!rows.isSorted() && !budget.isSpent()) {
      budget.spend(rows.sortOne());
    }
    return rows.isSorted();
  }

  TopRows rows() {
    return rows;
  }

  /** Compares 64 documents at a time with the worst row, which spares most of them the heap. */
  private long keep(int first, long candidates) {
    if (!rows.isFull()) {
      return candidates;
    }
    if (rows.size() == 0) {
      return 0;
    }
    if (request.order() == Order.KEY) {
      return table.keysUpTo(rows.document(0), first, candidates);
    }
    if (numbers == null || Double.isNaN(rows.number(0))) {
      return candidates;
    }
    long worst = NumberIndex.code(rows.number(0));
    return request.descending()
        ? numbers.select(first, candidates, worst, GREATEST_CODE)
        : numbers.select(first, candidates, LEAST_CODE, worst);
  }

  /** Returns false if the document's key must be read, but is held. */
  private boolean offer(int document, Budget budget) {
    double number = Double.NaN;
    String text = null;
    if (request.order() == Order.SCORE) {
      number = matches.score(document);
    } else if (request.order() == Order.DISTANCE) {
      number = matches.distance(document, distance);
    } else if (numbers != null) {
      number = numbers.first(document);
    } else if (texts != null) {
      text = texts.get(document);
    } else if (field != null) {
      byte[] key = table.key(document);
      if (access.isHeld(key)) {
        return false;
      }
      Object value = read(key, budget);
      number = value instanceof Double loaded ? loaded : Double.NaN;
      text = value instanceof String loaded ? loaded : null;
    }
    budget.spend(rows.offer(document, number, text) + (text == null ? 0 : 10 + text.length() / 16));
    if (rows.bytes() > maxBytes) {
      throw SearchException.tooLarge(maxBytes);
    }
    return true;
  }

  private @Nullable Object read(byte[] key, Budget budget) {
    Field sorted = Objects.requireNonNull(field);
    StoredDocument stored = access.open(key, maxBytes);
    Object value = stored == null ? null : IndexContents.first(stored, sorted);
    access.charge(budget);
    if (sorted.type() == FieldType.NUMERIC || !(value instanceof Double number)) {
      return value;
    }
    // A JSON boolean in a tag field sorts among the texts.
    return ByteStrings.shortNumber(number);
  }
}
