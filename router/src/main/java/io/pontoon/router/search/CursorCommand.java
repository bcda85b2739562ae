package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.aggregate.AggregateReply;
import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.aggregate.ResultRows;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** FT.CURSOR, and the first reply of an aggregation with a cursor. */
@NullMarked
final class CursorCommand {
  private final SearchCall call;
  private final Cursors cursors;
  private final long id;
  private final Cursor cursor;

  private CursorCommand(SearchCall call, long id, Cursor cursor) {
    this.call = call;
    this.cursors = call.context().cursors;
    this.id = id;
    this.cursor = cursor;
  }

  static void open(
      SearchCall call, KnownIndex index, ResultRows rows, AggregateRequest.CursorOptions options) {
    String refusal = call.caller().quota().keep(rows.bytes());
    if (refusal != null) {
      call.fail(refusal);
      return;
    }
    Cursors cursors = call.context().cursors;
    Cursor cursor =
        new Cursor(
            owner(call, index),
            index.entry().id(),
            rows,
            options,
            cursors.newAccount(owner(call, index)),
            call.now());
    long id = cursors.open(cursor, limit(call), call.context().randomness::nextLong, call.now());
    // Remove the cursor if the first reply fails or its transaction aborts. The client then never
    // learns the cursor's ID, and could not delete it.
    call.port().afterAbort(() -> cursors.remove(id, cursor));
    call.atEnd(() -> {
      if (cursor.position().row() == 0) {
        cursors.remove(id, cursor);
      }
    });
    new CursorCommand(call, id, cursor).read();
  }

  static int limit(SearchCall call) {
    return SearchSetting.INDEX_CURSOR_LIMIT.number(call.catalog().settings());
  }

  static void run(SearchCall call) {
    Words words = new Words(call.words());
    String action = words.next().toUpperCase(Locale.ROOT);
    if (!List.of("READ", "DEL", "GC", "PROFILE").contains(action)) {
      throw new SearchException("Unknown subcommand");
    }
    if (words.remaining() < 2) {
      throw new SearchException("ERR wrong number of arguments for 'ft.cursor' command");
    }
    KnownIndex index = call.index(words.next());
    long id = number(words.next(), "Bad cursor ID");
    long count = action.equals("READ") && words.accept("COUNT") ? count(words.next("COUNT")) : 0;
    if (words.hasNext()) {
      throw new SearchException("Unknown argument `" + SearchException.excerpt(words.next()) + "`");
    }
    call.timeout(0);
    call.whenConfirmed(() -> execute(call, action, owner(call, index), id, count));
  }

  private static void execute(
      SearchCall call, String action, Cursor.Owner owner, long id, long count) {
    Cursors cursors = call.context().cursors;
    Cursor cursor = cursors.find(id, owner, call.now());
    if (action.equals("GC")) {
      RespWriter out = call.writer();
      out.integer(cursors.sweep(call.now()));
      call.reply(out);
    } else if (cursor == null) {
      throw action.equals("DEL") ? new SearchException("Cursor does not exist") : notFound(id);
    } else if (action.equals("PROFILE")) {
      throw new SearchException("cursor request is not profile, id: " + id);
    } else if (action.equals("DEL")) {
      new CursorCommand(call, id, cursor).move(cursor.position(), Cursor.CLOSED);
      call.replyOk();
    } else {
      cursor.setCount(count > 0 ? count : cursor.count());
      new CursorCommand(call, id, cursor).read();
    }
  }

  /** As in Redis, a full reply leaves the cursor open, even if no row is left. */
  private void read() {
    ResultRows.Position from = cursor.position();
    if (from.equals(Cursor.CLOSED)) {
      throw notFound(id);
    }
    long count = cursor.count();
    boolean isLast = cursor.rows.count() - from.row() < count;
    AggregateReply page =
        cursor.rows.page(
            from, count, isLast ? 0 : id, call.caller().resp3(), AggregateCommand.account(call));
    AggregateCommand.<RespWriter>inSlices(
        call,
        budget -> {
          cursor.touch(call.now());
          return page.step(budget);
        },
        out -> {
          move(from, isLast ? Cursor.CLOSED : page.position());
          call.reply(out);
        });
  }

  /**
   * Moves the cursor, and moves it back if the transaction aborts, because a new attempt must find
   * it where it was.
   */
  private void move(ResultRows.Position from, ResultRows.Position to) {
    if (!cursor.move(from, to)) {
      throw notFound(id);
    }
    call.port().afterAbort(() -> cursor.rewind(from));
    if (to.equals(Cursor.CLOSED)) {
      call.port().afterCommit(() -> cursors.remove(id, cursor));
    }
  }

  static Cursor.Owner owner(SearchCall call, KnownIndex index) {
    return new Cursor.Owner(
        call.caller().user(),
        call.caller().permissions().keyspace(),
        index.entry().qualified(index.entry().name()));
  }

  private static long count(String word) {
    return number(word, "Bad value for COUNT: `" + SearchException.excerpt(word) + "`");
  }

  private static long number(String word, String error) {
    try {
      return Long.parseLong(word);
    } catch (NumberFormatException e) {
      throw new SearchException(error);
    }
  }

  private static SearchException notFound(long id) {
    return new SearchException("Cursor not found, id: " + id);
  }
}
