package io.pontoon.router.search;

import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.QuerySettings;
import io.pontoon.common.search.result.Survey;
import io.pontoon.common.search.result.TextStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The query of an FT.SEARCH or FT.AGGREGATE, and the rounds that may precede the round that fetches
 * its rows.
 *
 * @param words the command's arguments as groups get them
 */
@NullMarked
record PreparedQuery(
    SearchCall call, KnownIndex index, QueryKind kind, List<String> words, Query query) {

  /**
   * Counts one use of the index. Call it only after the groups have answered. Until then the
   * handler may be run again, which would count the use twice.
   */
  void countUse() {
    call.context().uses.add(call.catalog(), index.entry().id(), query.dialect());
  }

  /** Passes on the statistics of all groups. */
  void withStatistics(Consumer<TextStatistics> then) {
    TextStatistics sum = new TextStatistics(query);
    Consumer<List<byte[]>> add =
        parts -> {
          parts.forEach(sum::add);
          call.inSlices(() -> sum.merge(TextStatistics.SLICE), () -> then.accept(sum));
        };
    if (!query.needsStatistics()) {
      then.accept(sum);
    } else if (kind == QueryKind.AGGREGATE) {
      call.scatter(index, QueryKind.AGGREGATE_STATISTICS, words, new byte[0], add);
    } else {
      survey(Survey.STATISTICS, sum, add);
    }
  }

  /**
   * Passes the query's arguments to {@code then}. If the query's scorer needs the best score over
   * all groups, that score is first fetched and added to the arguments.
   */
  void withTopScore(TextStatistics statistics, Consumer<List<String>> then) {
    if (!query.needsTopScore()) {
      then.accept(words);
      return;
    }
    survey(
        Survey.SCORES,
        statistics,
        answers -> {
          Survey.TopScore top = new Survey.TopScore(query, answers);
          call.inSlices(
              top::merge, () -> then.accept(QuerySettings.withTopScore(words, top.score())));
        });
  }

  /** Runs an aggregation in the groups, and passes on their partial results and the warnings. */
  void gather(BiConsumer<List<byte[]>, List<String>> then) {
    withStatistics(statistics ->
        withTopScore(
            statistics,
            complete ->
                call.scatter(
                    index,
                    kind,
                    complete,
                    statistics.encode(),
                    parts -> {
                      countUse();
                      then.accept(parts, statistics.warnings(query));
                    })));
  }

  void survey(Survey survey, TextStatistics statistics, Consumer<List<byte[]>> then) {
    call.context().requireFeatures("this query");
    List<String> all = new ArrayList<>(List.of(survey.name(), kind.name()));
    all.addAll(words);
    call.scatter(index, QueryKind.SURVEY, all, statistics.encode(), then);
  }
}
