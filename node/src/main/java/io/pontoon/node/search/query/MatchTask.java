package io.pontoon.node.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.query.MatchSink;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.common.search.text.WordForms;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.match.MatchedTerm;
import io.pontoon.node.search.match.Matches;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Feeds a sink with all matches of a query. It is also the sink's view of the current match. */
@NullMarked
public final class MatchTask implements QueryTask, Match {
  private static final Matches.Pruner KEEP_ALL = (_, candidates) -> candidates;

  private final IndexContents contents;
  private final MatchSink sink;
  private final Matches matches;
  private final KeyAccess access;

  private Budget budget = new Budget(0);
  private int document = Matches.PAUSED;
  private byte @Nullable [] key;
  private @Nullable StoredDocument stored;
  private boolean changed;

  public MatchTask(
      IndexContents contents,
      Query query,
      @Nullable TextStatistics statistics,
      Scope scope,
      MatchSink sink) {
    this.contents = contents;
    this.sink = sink;
    matches = new Matches(contents, query, statistics, scope);
    access = new KeyAccess(contents, query, scope);
  }

  @Override
  public boolean step(Budget slice) {
    budget = slice;
    if (!matches.prepare(budget)) {
      return false;
    }
    while (document != Matches.END) {
      document = document == Matches.PAUSED ? matches.next(KEEP_ALL) : document;
      if (document < 0) {
        return document == Matches.END;
      }
      if (sink.loadsValues() && access.isHeld(keyBytes())) {
        return false;
      }
      changed = sink.loadsValues() && access.hasChanged(keyBytes());
      boolean wanted =
          !changed || access.stillMatches(document, keyBytes(), matches, budget, (_, _) -> {});
      matches.addNeighbors(wanted ? 0 : 1);
      document = !wanted || sink.accept(this) ? Matches.PAUSED : Matches.END;
      if (key != null) {
        access.charge(budget);
      }
      key = null;
      stored = null;
    }
    return true;
  }

  @Override
  public byte[] result() {
    return new byte[0];
  }

  @Override
  public long heapBytes() {
    return matches.heapBytes();
  }

  @Override
  public String key() {
    return ByteStrings.of(keyBytes());
  }

  @Override
  public double score() {
    return matches.score(document);
  }

  @Override
  public double distance(int position) {
    return matches.distance(document, position);
  }

  @Override
  public @Nullable Object value(String nameOrPath) {
    Field field = contents.definition().field(nameOrPath);
    NumberIndex numbers =
        field == null || field.type() != FieldType.NUMERIC ? null : contents.field(field).numbers();
    if (numbers != null && !changed) {
      double number = numbers.first(document);
      return Double.isNaN(number) ? null : number;
    }
    String path = access.path(nameOrPath);
    StoredDocument current = stored();
    if (path == null || current == null) {
      return null;
    }
    return field == null ? current.first(path) : IndexContents.first(current, field);
  }

  @Override
  public @Nullable String load(String nameOrPath) {
    String path = access.path(nameOrPath);
    StoredDocument current = stored();
    @Nullable String[] text = new String[1];
    if (path != null && current != null) {
      current.load(nameOrPath, path, access.returnsArrays(), (_, value) -> text[0] = value);
    }
    return text[0];
  }

  @Override
  public void loadAll(BiConsumer<String, String> visitor) {
    StoredDocument current = stored();
    if (current != null) {
      current.loadAll(
          access.returnsArrays(),
          (name, value) -> {
            if (!access.hidesInAggregations(name)) {
              visitor.accept(name, value);
            }
          });
    }
  }

  @Override
  public List<String> matchedTerms() {
    return matches.terms(document).stream()
        .map(MatchedTerm::text)
        .map(term -> WordForms.isDerived(term) ? term.substring(1) : term)
        .distinct()
        .toList();
  }

  @Override
  public void charge(long units) {
    budget.spend(units);
  }

  private byte[] keyBytes() {
    key = key == null ? contents.documents().key(document) : key;
    return key;
  }

  private @Nullable StoredDocument stored() {
    stored = stored == null ? access.open(keyBytes(), 0) : stored;
    return stored;
  }
}
