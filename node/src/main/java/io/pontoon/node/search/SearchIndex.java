package io.pontoon.node.search;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.query.MatchSink;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.result.IndexFigures;
import io.pontoon.common.search.result.Round;
import io.pontoon.common.search.result.Survey;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.common.search.spelling.SpellCheck;
import io.pontoon.node.search.index.Composites;
import io.pontoon.node.search.index.Deadlines;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.query.DeferredTask;
import io.pontoon.node.search.query.MatchTask;
import io.pontoon.node.search.query.SearchTask;
import io.pontoon.node.search.query.SpellingTask;
import io.pontoon.node.search.query.StatisticsTask;
import io.pontoon.node.search.query.SurveyTask;
import io.pontoon.node.search.query.TagValuesTask;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.table.Dictionary;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One index over the keys of the replicas of one lane. Its owner tells it which keys have changed,
 * and runs its queries in slices. Any number of queries may be open, but the index must not be
 * updated between the first and the last step of one. Owned by one lane.
 */
@NullMarked
public final class SearchIndex implements AutoCloseable {
  private static final int VECTOR_UNITS_OF_UNIT = 10;

  private final IndexContents contents;

  /** Throws a {@code SearchException} if a JSONPath or the filter is invalid. */
  public SearchIndex(IndexDefinition definition) {
    contents = new IndexContents(definition);
  }

  /** Throws what the constructor would. */
  public static void check(IndexDefinition definition) {
    new IndexContents(definition).close();
  }

  public IndexDefinition definition() {
    return contents.definition();
  }

  /**
   * Indexes a key's current value, or removes the key if its entry is absent or of another type. A
   * document that cannot be indexed is left out and counted. Returns the units of work.
   *
   * @param key the key as clients name it; it must begin with one of the index's prefixes
   * @param place see {@link DocumentTable#place(int, int)}
   */
  public long update(byte[] key, int place, Keyspace keyspace, long entry, long now) {
    return contents.update(key, place, keyspace, entry, now);
  }

  /**
   * Like {@link #update}, but stops when the budget is spent. While {@link #isUpdating}, no query
   * and no other update may begin; the key itself may change.
   */
  public void beginUpdate(
      byte[] key, int place, Keyspace keyspace, long entry, long now, Budget budget) {
    contents.beginUpdate(key, place, keyspace, entry, now, budget);
    contents.continueUpdate(budget);
  }

  public void continueUpdate(Budget budget) {
    contents.continueUpdate(budget);
  }

  public boolean isUpdating() {
    return contents.isUpdating();
  }

  /** The approximate heap that the update in progress holds. */
  public long updateBytes() {
    return contents.updateBytes();
  }

  public boolean contains(byte[] key, int source) {
    return contents.documents().find(key, source) != Dictionary.ABSENT;
  }

  /** Begins to remove a document; see {@link #beginUpdate}. */
  public void beginRemoval(int document, Budget budget) {
    contents.beginRemoval(document);
    contents.continueUpdate(budget);
  }

  public Composites composites() {
    return contents.composites();
  }

  public DocumentTable documents() {
    return contents.documents();
  }

  /**
   * The documents' deadlines. Queries skip expired documents, so a hash with an expired field must
   * be reindexed to be found again.
   */
  public Deadlines deadlines() {
    return contents.deadlines();
  }

  /** Builds and repairs graphs, and returns idle memory. Returns whether there is more to do. */
  public boolean maintain(Budget budget) {
    boolean more = contents.tidy();
    for (VectorIndex index : contents.vectors().values()) {
      if (index.hasWork() && !budget.isSpent()) {
        budget.spend(index.work(budget.left() * VECTOR_UNITS_OF_UNIT) / VECTOR_UNITS_OF_UNIT);
      }
      more |= index.hasWork();
    }
    return more;
  }

  public Compactor compactor() {
    return contents.compactor();
  }

  /** The indexes of the vector fields, by name. */
  public Map<String, VectorIndex> vectors() {
    return Collections.unmodifiableMap(contents.vectors());
  }

  /** The number of vectors that are not yet in a graph. */
  public int pendingVectors() {
    int pending = 0;
    for (VectorIndex index : contents.vectors().values()) {
      pending += index.pending();
    }
    return pending;
  }

  /** The number of documents, in all slots and whether expired or not. */
  public int size() {
    return contents.documents().size();
  }

  public long bytes() {
    return contents.bytes();
  }

  public IndexFigures figures() {
    return contents.figures();
  }

  /**
   * Starts a task for one round of FT.SEARCH. {@code encodedRound} comes from {@code SearchRounds}.
   */
  public QueryTask search(SearchRequest request, byte[] encodedRound, Scope scope) {
    Round round = Round.decode(encodedRound);
    return round.kind() == Round.Kind.STATISTICS
        ? statistics(request.query(), scope)
        : new DeferredTask(contents, () -> new SearchTask(contents, request, round, scope));
  }

  /**
   * Starts a task whose result is an encoded {@link TextStatistics}, which also counts the scope's
   * documents.
   */
  public QueryTask statistics(Query query, Scope scope) {
    return new DeferredTask(contents, () -> new StatisticsTask(contents, query, scope));
  }

  /**
   * Starts a task that passes a query's matches to a sink, and has an empty result.
   *
   * @param statistics the text statistics of all groups; null to use this group's
   */
  public QueryTask matches(
      Query query, @Nullable TextStatistics statistics, Scope scope, MatchSink sink) {
    return new DeferredTask(
        contents, () -> new MatchTask(contents, query, statistics, scope, sink));
  }

  /**
   * Starts a task that answers a {@link Survey} of a query's scores or counts. {@code statistics}
   * holds the encoded text statistics of all groups, unless this survey collects them.
   */
  public QueryTask survey(Survey survey, Query query, byte[] statistics, Scope scope) {
    return survey == Survey.STATISTICS
        ? statistics(query, scope)
        : new DeferredTask(
            contents,
            () ->
                new SurveyTask(contents, survey, query, TextStatistics.decode(statistics), scope));
  }

  /** Starts a task whose result is the input of {@code TagValues}. */
  public QueryTask tagValues(Field field, Scope scope) {
    return new DeferredTask(contents, () -> new TagValuesTask(contents, field, scope));
  }

  /** Starts a task whose result is the input of {@code Corrections}. */
  public QueryTask spelling(SpellCheck check, Scope scope) {
    return new DeferredTask(contents, () -> new SpellingTask(contents, check, scope));
  }

  /**
   * Frees a part of the memory; returns true when all is free. No other method may be called after
   * the first step.
   */
  public boolean closeStep() {
    return contents.closeStep();
  }

  @Override
  public void close() {
    contents.close();
  }
}
