package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.aggregate.ResultRows;
import io.pontoon.common.search.aggregate.RouterAggregation;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.row.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** FT.AGGREGATE: gathers the groups' partial results, and finishes them in slices. */
@NullMarked
final class AggregateCommand {
  /** The budget of one slice, about half a millisecond of work. */
  private static final long SLICE = 50_000;

  private final SearchCall call;
  private final KnownIndex index;
  private final AggregateRequest request;
  private final PreparedQuery query;

  /** {@code all} is the index's name and the arguments after it. */
  AggregateCommand(SearchCall call, List<String> all) {
    this.call = call;
    this.index = call.searchedIndex(all.getFirst());
    List<String> expanded =
        SynonymCommands.expandAggregate(call, index, all.subList(1, all.size()));
    this.request = AggregateRequest.parse(expanded, index.definition(), call.defaultDialect());
    // Nodes do not know the default dialect.
    List<String> words = new ArrayList<>(expanded);
    words.addAll(List.of("DIALECT", String.valueOf(request.query().dialect())));
    this.query = new PreparedQuery(call, index, QueryKind.AGGREGATE, words, request.query());
    request.query().checkFormat(call.caller().resp3());
  }

  PreparedQuery query() {
    return query;
  }

  boolean hasCursor() {
    return request.cursor() != null;
  }

  static void run(SearchCall call) {
    new AggregateCommand(call, call.words()).start(call::reply);
  }

  /** An account that is released when the command ends. */
  static MemoryAccount account(SearchCall call) {
    MemoryAccount memory =
        call.context().cursors.newAccount(call.caller().permissions().keyspace());
    call.atEnd(memory::release);
    return memory;
  }

  /** Repeats {@code step} with the budget of a slice until it has a result, yielding in between. */
  static <T> void inSlices(SearchCall call, LongFunction<@Nullable T> step, Consumer<T> then) {
    List<T> result = new ArrayList<>(1);
    call.inSlices(
        () -> {
          T value = step.apply(SLICE);
          return value != null && result.add(value);
        },
        () -> then.accept(result.getFirst()));
  }

  /** {@code then} takes the reply, unless the command opens a cursor. */
  void start(Consumer<RespWriter> then) {
    call.timeout(request.query().timeoutMillis());
    query.gather((parts, warnings) -> {
      MemoryAccount memory = account(call);
      RouterAggregation aggregation = new RouterAggregation(request, parts, memory);
      AggregateCommand.<ResultRows>inSlices(
          call,
          aggregation::step,
          rows -> {
            rows.warn(call.withTimeoutWarning(warnings));
            reply(rows, memory, then);
          });
    });
  }

  private void reply(ResultRows rows, MemoryAccount memory, Consumer<RespWriter> then) {
    AggregateRequest.CursorOptions options = request.cursor();
    if (options == null) {
      AggregateCommand.<RespWriter>inSlices(
          call, rows.all(call.caller().resp3(), memory)::step, then);
    } else {
      memory.release();
      CursorCommand.open(call, index, rows, options);
    }
  }
}
