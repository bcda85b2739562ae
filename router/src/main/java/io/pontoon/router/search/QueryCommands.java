package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.query.Explanation;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.result.SearchRounds;
import io.pontoon.common.search.result.TagValues;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** FT.SEARCH, FT.TAGVALS and FT.EXPLAIN. */
@NullMarked
final class QueryCommands {
  private QueryCommands() {}

  static void search(SearchCall call) {
    search(call, call.words(), (_, out) -> call.reply(out));
  }

  /**
   * Runs a search. {@code words} are the index's name and the arguments after it; {@code then} gets
   * the reply.
   */
  static void search(
      SearchCall call, List<String> words, BiConsumer<PreparedQuery, RespWriter> then) {
    KnownIndex index = call.searchedIndex(words.getFirst());
    SearchRequest request =
        SearchRequest.parse(
            SynonymCommands.expandSearch(call, index, words.subList(1, words.size())),
            index.definition(),
            call.defaultDialect());
    call.timeout(request.query().timeoutMillis());
    request.query().checkFormat(call.caller().resp3());
    PreparedQuery query =
        new PreparedQuery(call, index, QueryKind.SEARCH, request.words(), request.query());
    Consumer<RespWriter> answer =
        out -> {
          query.countUse();
          then.accept(query, out);
        };
    Consumer<SearchRequest> run = complete -> run(call, index, complete, call.writer(), answer);
    if (request.query().needsTopScore()) {
      query.withStatistics(statistics ->
          query.withTopScore(
              statistics, all -> run.accept(SearchRequest.parse(all, index.definition(), 1))));
    } else {
      run.accept(request);
    }
  }

  /** Writes the reply to a complete request, and passes the writer on. */
  static void run(
      SearchCall call,
      KnownIndex index,
      SearchRequest request,
      RespWriter out,
      Consumer<RespWriter> then) {
    new Search(call, index, request, out, then).nextRound();
  }

  /**
   * The rounds of requests for one FT.SEARCH. The search restarts if rows of the result page have
   * changed between two rounds.
   */
  private static final class Search {

    private final SearchCall call;
    private final KnownIndex index;
    private final SearchRequest request;
    private final RespWriter out;
    private final Consumer<RespWriter> then;
    private final boolean skipsStatistics;
    private SearchRounds rounds;

    /** Whether the groups load the rows as they rank them. Only older nodes then lose any. */
    private boolean isRepeated;

    Search(
        SearchCall call,
        KnownIndex index,
        SearchRequest request,
        RespWriter out,
        Consumer<RespWriter> then) {
      this.out = out;
      this.then = then;
      // A query with a single partial result normally needs no round for statistics. The exception
      // is a query with patterns in RESP3. RESP3 warns if a pattern's expansion was truncated, and
      // only the statistics show that.
      this.skipsStatistics =
          call.expectsOneResult()
              && (!call.caller().resp3() || request.query().patterns().isEmpty());
      this.call = call;
      this.index = index;
      this.request = request;
      this.rounds = new SearchRounds(request, skipsStatistics, call.bytesMax());
    }

    void nextRound() {
      byte[] round = rounds.next();
      if (round != null) {
        call.scatter(index, QueryKind.SEARCH, request.words(), round, this::accept);
      } else if (rounds.isShort() && isRepeated && call.isOverdue()) {
        call.fail(
            "BUSY other clients kept changing the page's documents until the deadline; not"
                + " executed");
      } else if (rounds.isShort()) {
        if (!isRepeated && !call.hasTimeout()) {
          call.restartDeadline(); // One group would have loaded its first rows at once.
        }
        isRepeated = true;
        rounds = new SearchRounds(request, skipsStatistics, call.bytesMax());
        rounds.loadAtOnce();
        nextRound();
      } else {
        rounds.warn(call::withTimeoutWarning);
        call.inSlices(() -> rounds.reply(out), () -> then.accept(out));
      }
    }

    private void accept(List<byte[]> results) {
      results.forEach(rounds::accept);
      call.inSlices(rounds::merge, this::nextRound);
    }
  }

  static void tagValues(SearchCall call) {
    List<String> words = call.words();
    KnownIndex index = call.describedIndex(words.getFirst());
    TagValues.field(index.definition(), words.get(1));
    call.scatter(
        index,
        QueryKind.TAG_VALUES,
        words.subList(1, 2),
        new byte[0],
        results -> {
          TagValues values = new TagValues(call.bytesMax());
          results.forEach(values::accept);
          RespWriter out = call.writer();
          call.inSlices(() -> values.reply(out), () -> call.reply(out));
        });
  }

  static void explain(SearchCall call) {
    RespWriter out = call.writer();
    out.bulk(explanation(call));
    call.reply(out);
  }

  static void explainInLines(SearchCall call) {
    String[] lines = explanation(call).split("\n", -1);
    RespWriter out = call.writer();
    out.array(lines.length);
    Stream.of(lines).forEach(out::simple);
    call.reply(out);
  }

  private static String explanation(SearchCall call) {
    List<String> words = call.words();
    KnownIndex index = call.index(words.getFirst());
    List<String> query = SynonymCommands.expandSearch(call, index, words.subList(1, words.size()));
    return Explanation.of(query, index.definition(), call.defaultDialect());
  }
}
