package io.pontoon.node.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.SearchRequest.Order;
import io.pontoon.common.search.result.Row;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.index.SortTexts;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the value by which FT.SEARCH orders a match: from the index, or else from its key. */
@NullMarked
final class SortValues {
  /** The value that {@link #read} has found, as in a {@link Row}. */
  double number;

  @Nullable String text;

  /** The numbers of the sort field, if it is numeric. */
  final @Nullable NumberIndex numbers;

  private final SearchRequest request;
  private final DocumentTable table;
  private final Matches matches;
  private final KeyAccess access;
  private final @Nullable Field field;
  private final @Nullable SortTexts texts;
  private final int distance;

  SortValues(IndexContents contents, SearchRequest request, Matches matches, KeyAccess access) {
    this.request = request;
    this.matches = matches;
    this.access = access;
    table = contents.documents();
    String sortBy = request.sortBy();
    field = sortBy == null ? null : contents.definition().field(sortBy);
    numbers =
        field != null && field.type() == FieldType.NUMERIC ? contents.field(field).numbers() : null;
    texts = field == null ? null : contents.field(field).sortTexts();
    distance = sortBy == null ? 0 : request.query().distanceNames().indexOf(sortBy);
  }

  /** Whether a document's value must be read from its key, which a transaction holds. */
  boolean mustWait(int document) {
    return field != null && numbers == null && texts == null && access.isHeld(table.key(document));
  }

  void read(int document, Budget budget) {
    number = Double.NaN;
    text = null;
    if (request.order() == Order.SCORE) {
      number = matches.score(document);
    } else if (request.order() == Order.DISTANCE) {
      number = matches.distance(document, distance);
    } else if (numbers != null) {
      number = numbers.first(document);
    } else if (texts != null) {
      text = request.query().repliesAsRedis8() ? texts.get(document) : texts.getForRedis7(document);
    } else if (field != null) {
      load(field, table.key(document));
      access.charge(budget);
    }
    budget.spend(text == null ? 0 : 10 + text.length() / 16);
  }

  /** A match's row without contents, given its sort value. */
  Row row(int document, double sortNumber, @Nullable String sortText) {
    return new Row(
        ByteStrings.of(table.key(document)),
        request.order() == Order.SCORE ? sortNumber : matches.score(document),
        request.query().knn() == null ? Double.NaN : matches.distance(document, 0),
        sortNumber,
        sortText,
        null);
  }

  private void load(Field sorted, byte[] key) {
    StoredDocument stored = access.open(key, 0);
    Object value = stored == null ? null : IndexContents.first(stored, sorted);
    if (value instanceof String string) {
      text = string;
    } else if (value instanceof Double loaded && sorted.type() == FieldType.NUMERIC) {
      number = loaded;
    } else if (value instanceof Double loaded) {
      // A JSON boolean in a tag field sorts among the texts.
      text = ByteStrings.shortNumber(loaded);
    }
  }
}
