package io.pontoon.node.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Excerpts;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.SearchRequest.Flag;
import io.pontoon.common.search.result.RowContents;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.match.MatchedTerm;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Loads one row's contents from its key at once, and then highlights them in slices. */
@NullMarked
final class RowLoad {
  private static final String KEY = "__key";

  private final SearchRequest request;
  private final String key;
  private final IndexDefinition definition;
  private final long maxBytes;
  private final Map<String, @Nullable String> fields = new LinkedHashMap<>();
  private final Deque<Map.Entry<String, Field>> unmarked = new ArrayDeque<>();
  private @Nullable Highlighter highlighter;
  private @Nullable String payload;
  private @Nullable String explanation;
  private List<MatchedTerm> terms = List.of();
  private Language language;
  private long markedBytes;

  RowLoad(SearchRequest request, String key, long maxBytes) {
    this.request = request;
    this.key = key;
    this.maxBytes = maxBytes;
    definition = request.query().definition();
    language = definition.language();
  }

  /** Reads what the index knows of a row. Returns whether {@link #readKey} must follow. */
  boolean readIndex(int document, Matches matches) {
    explanation = request.has(Flag.EXPLAINSCORE) ? matches.explanation(document) : null;
    if (request.has(Flag.NOCONTENT)) {
      return request.has(Flag.WITHPAYLOADS);
    }
    readDistances(document, matches);
    if (request.highlight() != null || request.summary() != null) {
      terms = matches.terms(document);
    }
    return request.has(Flag.WITHPAYLOADS)
        || request.returned().isEmpty()
        || fields.size() < request.returned().size();
  }

  void readKey(StoredDocument stored, KeyAccess access) {
    String payloadField = definition.payloadField();
    if (request.has(Flag.WITHPAYLOADS) && payloadField != null) {
      stored.load("", payloadField, false, (_, value) -> payload = value);
    }
    if (request.has(Flag.NOCONTENT)) {
      return;
    }
    if (request.returned().isEmpty()) {
      readAll(stored, access);
    } else {
      readReturned(stored, access);
    }
    if (request.highlight() != null || request.summary() != null) {
      String languageField = definition.languageField();
      Object name = languageField == null ? null : stored.first(languageField);
      Language own = name instanceof String text ? Language.find(text) : null;
      language = own == null ? language : own;
      findTexts();
    }
  }

  /** Returns the encoded contents, or null if the budget ran out before. */
  @Nullable String finish(Budget budget) {
    while (!unmarked.isEmpty()) {
      Map.Entry<String, Field> next = unmarked.getFirst();
      highlighter = highlighter == null ? open(next.getKey(), next.getValue()) : highlighter;
      String marked = budget.isSpent() ? null : highlighter.step(budget);
      if (marked == null) {
        return null;
      }
      markedBytes += marked.length();
      if (markedBytes > maxBytes) {
        throw SearchException.tooLarge(maxBytes);
      }
      fields.put(unmarked.removeFirst().getKey(), marked);
      highlighter = null;
    }
    return new RowContents(payload, explanation, fields).encode();
  }

  /** Distances come first in a row, as in Redis. */
  private void readDistances(int document, Matches matches) {
    List<String> names = request.query().distanceNames();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      double distance = matches.distance(document, i);
      if (Double.isNaN(distance) && (i > 0 || request.query().knn() == null)) {
        continue;
      }
      String text =
          request.query().expands() ? Double.toString(distance) : ByteStrings.shortNumber(distance);
      if (request.returned().isEmpty()) {
        fields.put(name, text);
      }
      request
          .returned()
          .forEach((alias, source) ->
              fields.compute(alias, (_, old) -> source.equals(name) ? text : old));
    }
  }

  /**
   * Loads all fields. Without RETURN, Redis puts the sort field before the document's other fields.
   */
  private void readAll(StoredDocument stored, KeyAccess access) {
    String sortBy = request.sortBy();
    Field sorted = sortBy == null ? null : definition.field(sortBy);
    if (sorted != null) {
      stored.load(sorted.name(), sorted.identifier(), access.returnsArrays(), fields::put);
      boolean isAlias = !sorted.name().equals(sorted.identifier());
      if (request.query().repliesAsRedis8()
          && isAlias
          && sorted.has(Field.Flag.SORTABLE)
          && !sorted.has(Field.Flag.UNF)) {
        fields.computeIfPresent(sorted.name(), (_, text) -> ByteStrings.folded(text));
      }
    }
    stored.loadAll(
        access.returnsArrays(),
        (name, value) -> {
          if (!request.query().hides(name)) {
            fields.putIfAbsent(name, value);
          }
        });
  }

  private void readReturned(StoredDocument stored, KeyAccess access) {
    String sortBy = request.sortBy();
    if (sortBy != null && sortBy.equals(request.returned().get(sortBy))) {
      readOne(sortBy, sortBy, stored, access);
    }
    request.returned().forEach((name, source) -> readOne(name, source, stored, access));
  }

  private void readOne(String name, String source, StoredDocument stored, KeyAccess access) {
    String path = access.path(source);
    if (path != null && !fields.containsKey(name)) {
      stored.load(name, path, access.returnsArrays(), fields::put);
      Field field = definition.field(source);
      if (request.query().repliesAsRedis8()
          && field != null
          && field.type() == FieldType.NUMERIC
          && !definition.json()) {
        fields.computeIfPresent(name, (_, text) -> printed(text));
      }
    }
    if (source.equals(KEY)) {
      fields.putIfAbsent(name, key);
    }
  }

  /** Formats a number as Redis does, unless that would lose digits. */
  private static String printed(String written) {
    double number = ByteStrings.number(written);
    String text = ByteStrings.shortNumber(number);
    return Math.abs(number) < 1e12 && ByteStrings.number(text) == number ? text : written;
  }

  private void findTexts() {
    Map<String, Field> bySource = new LinkedHashMap<>();
    definition.fields().stream()
        .filter(field -> field.type() == FieldType.TEXT && isMarked(field))
        .forEach(field -> {
          bySource.putIfAbsent(field.identifier(), field);
          bySource.put(field.name(), field);
        });
    fields.forEach((name, value) -> {
      Field field = bySource.get(request.returned().getOrDefault(name, name));
      if (field != null && value != null) {
        unmarked.add(Map.entry(name, field));
      }
    });
  }

  private boolean isMarked(Field field) {
    return highlight(field) != null || summary(field) != null;
  }

  private Highlighter open(String name, Field field) {
    String text = String.valueOf(fields.get(name));
    Passages passages =
        new Passages(
            text, highlight(field), summary(field), maxBytes, request.query().repliesAsRedis8());
    return new Highlighter(definition, field, language, terms, passages);
  }

  private Excerpts.@Nullable Highlight highlight(Field field) {
    Excerpts.Highlight highlight = request.highlight();
    return highlight != null && highlight.covers(field.name()) ? highlight : null;
  }

  private Excerpts.@Nullable Summary summary(Field field) {
    Excerpts.Summary summary = request.summary();
    return summary != null && summary.covers(field.name()) ? summary : null;
  }
}
