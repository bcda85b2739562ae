package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.aggregate.HybridFusion;
import io.pontoon.common.search.aggregate.HybridFusion.Ranking;
import io.pontoon.common.search.aggregate.HybridReply;
import io.pontoon.common.search.aggregate.HybridRequest;
import io.pontoon.common.search.aggregate.ResultRows;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.row.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** FT.HYBRID: runs its two subqueries as aggregations, and fuses their rankings. */
@NullMarked
final class HybridCommand {
  private final SearchCall call;
  private final KnownIndex index;
  private final HybridRequest request;
  private final MemoryAccount memory;
  private final long began;
  private final List<String> warnings = new ArrayList<>();

  private final Map<String, PreparedQuery> subqueries = new TreeMap<>();
  private Consumer<RespWriter> replying;

  /** {@code words} are the index's name and the arguments after it. */
  HybridCommand(SearchCall call, List<String> words) {
    call.generatesQueries();
    this.replying = call::reply;
    this.call = call;
    this.began = call.now();
    this.index = call.searchedIndex(words.getFirst());
    this.request =
        new HybridRequest(
            words.subList(1, words.size()), index.definition(), call.defaultDialect());
    this.memory = AggregateCommand.account(call);
  }

  static void run(SearchCall call) {
    new HybridCommand(call, call.words()).start();
  }

  /** Runs the command, and passes on its subqueries, keyed by keyword, together with its reply. */
  void profile(BiConsumer<Map<String, PreparedQuery>, RespWriter> then) {
    SearchException.refuse(request.cursor() != null, ProfileCommand.NO_CURSOR);
    replying = out -> then.accept(subqueries, out);
    start();
  }

  private void start() {
    // Run the vector subquery first, because some of its arguments have not been validated yet.
    rank(
        "VSIM",
        request.vectorWords(),
        vector -> rank("SEARCH", request.textWords(), text -> finish(text, vector)));
  }

  private void rank(String clause, List<String> subquery, Consumer<Ranking> then) {
    List<String> words = SynonymCommands.expandAggregate(call, index, subquery);
    AggregateRequest parsed =
        AggregateRequest.parse(words, index.definition(), call.defaultDialect());
    parsed.query().checkFormat(call.caller().resp3());
    call.timeout(parsed.query().timeoutMillis());
    PreparedQuery query =
        new PreparedQuery(call, index, QueryKind.AGGREGATE, words, parsed.query());
    subqueries.put(clause, query);
    query.gather((parts, its) -> {
      warnings.addAll(0, its.stream().map(each -> each + " (" + clause + ")").toList());
      parts.forEach(part -> memory.add(part.length));
      then.accept(new Ranking(parsed, List.copyOf(parts)));
    });
  }

  private void finish(Ranking text, Ranking vector) {
    if (request.cursor() == null) {
      fuse(List.of(text, vector), this::reply);
    } else {
      fuse(
          List.of(text), first -> fuse(List.of(vector), second -> replyWithCursors(first, second)));
    }
  }

  private void fuse(List<Ranking> rankings, Consumer<ResultRows> then) {
    AggregateCommand.<ResultRows>inSlices(
        call, new HybridFusion(request, rankings, memory)::step, then);
  }

  private void reply(ResultRows rows) {
    HybridReply reply = new HybridReply(rows, warnings, call.writer(), memory);
    AggregateCommand.<RespWriter>inSlices(
        call, budget -> reply.step(budget, call.now() - began), replying);
  }

  private void replyWithCursors(ResultRows text, ResultRows vector) {
    memory.release();
    String refusal = call.caller().quota().keep(text.bytes() + vector.bytes());
    if (refusal != null) {
      call.fail(refusal);
      return;
    }
    // Nobody learns the IDs if the second cursor is refused or the transaction aborts.
    List<Runnable> closers = new ArrayList<>();
    call.atEnd(() -> closers.forEach(Runnable::run));
    RespWriter out = call.writer();
    out.map(3);
    out.simple("SEARCH");
    out.integer(open(text, closers));
    out.simple("VSIM");
    out.integer(open(vector, closers));
    out.simple("warnings");
    out.array(warnings.size());
    warnings.forEach(out::simple);
    closers.forEach(call.port()::afterAbort);
    closers.clear();
    call.reply(out);
  }

  private long open(ResultRows rows, List<Runnable> closers) {
    Cursors cursors = call.context().cursors;
    Cursor cursor =
        new Cursor(
            CursorCommand.owner(call, index),
            index.entry().id(),
            rows,
            Objects.requireNonNull(request.cursor()),
            cursors.newAccount(CursorCommand.owner(call, index)),
            call.now());
    long id =
        cursors.open(
            cursor, CursorCommand.limit(call), call.context().randomness::nextLong, call.now());
    closers.add(() -> cursors.remove(id, cursor));
    return id;
  }
}
