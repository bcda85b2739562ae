package io.pontoon.node.replica.search;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.catalog.PartialInfo;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.query.MatchSink;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.QueryOptions;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.result.Survey;
import io.pontoon.common.search.result.TagValues;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.common.search.spelling.SpellCheck;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Begins the evaluation of each kind of query. */
@NullMarked
final class QueryTasks {
  private QueryTasks() {}

  /**
   * The budget for one step of a task. It is small, so that the clock is read several times in a
   * slice.
   */
  static Budget budget() {
    return new Budget(Budget.SLICE / 4);
  }

  /**
   * {@code args} are the arguments of {@code search_step}. Throws a {@link SearchException} with
   * the client's error.
   */
  static QueryTask open(
      QueryKind kind, int group, int unindexedSlots, LiveIndex live, Args args, Scope scope) {
    SearchIndex index = live.index();
    IndexDefinition definition = live.definition();
    List<String> words = Words.of(args, QueryStep.WORDS);
    byte[] extra = args.bytes(QueryStep.EXTRA);
    return switch (kind) {
      case SEARCH -> index.search(SearchRequest.parse(words, definition, 1), extra, scope);
      case TAG_VALUES ->
          index.tagValues(TagValues.field(definition, new Words(words).next("FT.TAGVALS")), scope);
      case INFO -> info(group, unindexedSlots, live, scope);
      case KEYS -> keys(live, batchSize(args), scope);
      case AGGREGATE_STATISTICS ->
          index.statistics(AggregateRequest.parse(words, definition, 1).query(), scope);
      case AGGREGATE ->
          new AggregateTask(index, AggregateRequest.parse(words, definition, 1), extra, scope);
      case SURVEY -> {
        List<String> arguments = words.subList(2, words.size());
        Query query =
            QueryKind.valueOf(words.get(1)) == QueryKind.SEARCH
                ? SearchRequest.parse(arguments, definition, 1).query()
                : AggregateRequest.parse(arguments, definition, 1).query();
        yield index.survey(Survey.valueOf(words.getFirst()), query, extra, scope);
      }
      case SPELLING -> index.spelling(SpellCheck.parse(words, definition, 1), scope);
      default -> throw new SearchException("ERR a node cannot evaluate a query of kind " + kind);
    };
  }

  private static QueryTask info(int group, int unindexedSlots, LiveIndex live, Scope scope) {
    SearchIndex index = live.index();
    return new Mapped(
        index.statistics(everything(live), scope),
        statistics -> {
          long documents = TextStatistics.decode(statistics).documents();
          long failures =
              scope.parts().stream()
                  .mapToLong(part -> index.documents().sources().failures(part.source()))
                  .sum();
          long pending =
              Math.ceilDiv(index.pendingVectors() * documents, Math.max(1, index.size()));
          return MessageCodec.encode(
              new PartialInfo(
                  group,
                  documents,
                  unindexedSlots,
                  pending,
                  index.figures().shareOf(documents, failures).encode()));
        });
  }

  static int batchSize(Args args) {
    return new Words(Words.of(args, QueryStep.WORDS)).nextInt("KEYS", 1, Integer.MAX_VALUE);
  }

  /** Whether the result of a {@link QueryKind#KEYS} query has as many keys as were asked for. */
  static boolean isFullBatch(byte[] keys, Args args) {
    int count = 0;
    for (ByteReader from = new ByteReader(keys, 0, keys.length); from.hasMore(); count++) {
      from.nextText();
    }
    return count == batchSize(args);
  }

  private static QueryTask keys(LiveIndex live, int most, Scope scope) {
    KeyList keys = new KeyList(most);
    return new Mapped(
        live.index().matches(everything(live), null, scope, keys), none -> keys.bytes.toBytes());
  }

  private static Query everything(LiveIndex live) {
    return new QueryOptions(2).parse("*", live.definition(), false);
  }

  /** A task whose result is made from that of another. */
  private record Mapped(QueryTask task, UnaryOperator<byte[]> map) implements QueryTask {
    @Override
    public boolean step(Budget budget) {
      return task.step(budget);
    }

    @Override
    public byte[] result() {
      return map.apply(task.result());
    }

    @Override
    public long heapBytes() {
      return task.heapBytes();
    }
  }

  /** Collects the keys of matches, up to a number. */
  private static final class KeyList implements MatchSink {
    private final ByteWriter bytes = new ByteWriter(1024);
    private int left;

    KeyList(int most) {
      this.left = most;
    }

    @Override
    public boolean accept(Match match) {
      bytes.putText(match.key());
      return --left > 0;
    }

    @Override
    public boolean loadsValues() {
      return false;
    }
  }
}
