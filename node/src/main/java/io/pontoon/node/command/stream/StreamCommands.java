package io.pontoon.node.command.stream;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STREAM;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamEntries;
import io.pontoon.node.store.encoding.StreamId;

/**
 * Streams and their entries: https://redis.io/docs/latest/commands/?group=stream. What concerns
 * groups is in {@link StreamGroupCommands}, {@link StreamClaims} and {@link StreamReads}.
 */
public final class StreamCommands {
  private StreamCommands() {}

  public static void bind(Binder binder) {
    binder.bind("xadd", StreamCommands::add);
    binder.bind("xlen", StreamCommands::len);
    binder.bind("xrange", x -> range(x, false));
    binder.bind("xrevrange", x -> range(x, true));
    binder.bind("xdel", StreamCommands::del);
    binder.bind("xtrim", StreamCommands::trim);
    binder.bind("xsetid", StreamCommands::setId);
    StreamGroupCommands.bind(binder);
    binder.bind("xnack", StreamRelease::run);
    StreamDeletes.bind(binder);
    StreamIdempotence.bind(binder);
    StreamClaims.bind(binder);
    StreamInfo.bind(binder);
  }

  private static void add(Execution x) {
    StreamTrim trim = StreamTrim.parse(x, true);
    if (trim == null) {
      return;
    }
    Args args = x.args;
    int idAt = trim.end();
    boolean isOpen = idAt < args.count() && StreamIds.hasOpenSequence(args, idAt);
    StreamId wanted = null;
    if (idAt < args.count() && !args.is(idAt, "*")) {
      wanted = isOpen ? StreamIds.parseOpen(x, idAt) : StreamIds.parse(x, idAt, 0);
      if (wanted == null) {
        return;
      }
      if (trim.message() != null && !trim.isReplay()) {
        x.reply.error("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
        return;
      }
    }
    if (!trim.isSound(x, true)) {
      return;
    }
    int strings = args.count() - idAt - 1;
    if (strings < 2 || strings % 2 == 1) {
      x.reply.error(CommandErrors.wrongArity(x.spec()));
      return;
    }
    if (wanted != null && !isOpen && wanted.isZero()) {
      x.reply.error("ERR The ID specified in XADD must be greater than 0-0");
      return;
    }
    add(x, trim, wanted, isOpen);
  }

  /** {@code wanted}: null for {@code *}; {@code isOpen}: only its milliseconds are given. */
  private static void add(Execution x, StreamTrim trim, StreamId wanted, boolean isOpen) {
    Args args = x.args;
    int first = trim.end() + 1;
    long entry = x.use(0, STREAM);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry == ABSENT && trim.onlyToThere()) {
      x.reply.nil();
      return;
    }
    Streams streams = x.keyspace.streams();
    StreamId last = entry == ABSENT ? StreamId.MIN : streams.open(entry).lastId();
    StreamIdempotence message = trim.message();
    if (message != null) {
      message.fieldsAt(first);
      if (entry != ABSENT && !trim.isReplay() && message.replyIfDuplicate(streams)) {
        return;
      }
    }
    StreamId id = nextId(x, wanted, isOpen, last);
    if (id == null) {
      return;
    }
    if (entry == ABSENT) {
      streams.create(args.array(), args.offset(0), args.length(0));
    }
    streams.begin((args.count() - first) / 2);
    for (int i = first; i < args.count(); i++) {
      streams.give(args.array(), args.offset(i), args.length(i));
    }
    streams.append(id, x.seed);
    if (message != null) {
      message.remember(streams, id);
    }
    if (trim.apply(streams) > 0) {
      x.changes.event("xtrim", 0);
    }
    x.changes.changed(0);
    x.reply.bulk(id.toString());
  }

  /**
   * The id of a new entry: always after the last one, whatever the time is. Null when the error is
   * the reply.
   */
  private static StreamId nextId(Execution x, StreamId wanted, boolean isOpen, StreamId last) {
    if (last.equals(StreamId.MAX)) {
      x.reply.error("ERR The stream has exhausted the last possible ID, unable to add more items");
      return null;
    }
    StreamId id = wanted;
    if (wanted == null) {
      StreamId now = new StreamId(Math.max(0, x.toUnix(x.now)), 0);
      id = now.isAfter(last) ? now : last.next();
    } else if (isOpen && wanted.millis() == last.millis()) {
      id = last.sequence() == -1 ? StreamId.MIN : last.next();
    }
    if (!id.isAfter(last)) {
      x.reply.error(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
      return null;
    }
    return id;
  }

  private static void len(Execution x) {
    long entry = x.use(0, STREAM);
    if (entry != WRONG_TYPE) {
      x.reply.integer(entry == ABSENT ? 0 : x.keyspace.streams().open(entry).length());
    }
  }

  private static void range(Execution x, boolean back) {
    StreamId from = StreamIds.from(x, back ? 2 : 1);
    StreamId to = from == null ? null : StreamIds.to(x, back ? 1 : 2);
    if (to == null) {
      return;
    }
    long count = Long.MAX_VALUE;
    for (int i = 3; i < x.args.count(); i += 2) {
      if (!x.args.is(i, "COUNT") || i + 1 == x.args.count()) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      if (!x.parser.integer(i + 1)) {
        return;
      }
      count = Math.max(0, x.parser.number);
    }
    long entry = x.use(0, STREAM);
    if (entry == ABSENT) {
      x.reply.array(0);
    } else if (entry != WRONG_TYPE && count == 0) {
      x.reply.nilArray();
    } else if (entry != WRONG_TYPE) {
      replyRange(x, x.keyspace.streams().open(entry), from, to, count, back);
    }
  }

  /** Writes entries as an array; returns how many, or -1 when the error is the reply. */
  static long replyRange(
      Execution x, Streams stream, StreamId from, StreamId to, long count, boolean back) {
    int begin = x.reply.length();
    long[] written = {0};
    boolean[] fits = {true};
    Streams.EntryVisitor writing =
        entry -> {
          fits[0] = replyEntry(x, entry);
          return fits[0] && ++written[0] < count;
        };
    if (back) {
      stream.visitBack(to, from, writing);
    } else {
      stream.visit(from, to, writing);
    }
    if (!fits[0]) {
      return -1;
    }
    int end = x.reply.length();
    x.reply.array((int) written[0]);
    x.reply.bringForward(end, begin);
    return written[0];
  }

  /** Writes an entry: its id and its fields; false when the error is the reply. */
  static boolean replyEntry(Execution x, StreamEntries entry) {
    x.reply.array(2);
    return replyIdAndFields(x, entry);
  }

  static boolean replyIdAndFields(Execution x, StreamEntries entry) {
    x.reply.bulk(entry.id().toString());
    x.reply.array(2 * entry.fields());
    for (int i = 0; i < 2 * entry.fields(); i++) {
      int length = entry.length(i);
      if (!x.result.fits(length)) {
        return false;
      }
      int at = x.reply.bulkSpace(length);
      entry.read(i, x.reply.array(), at);
    }
    return true;
  }

  private static void del(Execution x) {
    long entry = x.use(0, STREAM);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry == ABSENT) {
      x.reply.integer(0);
      return;
    }
    StreamId[] ids = ids(x, 1);
    if (ids == null) {
      return;
    }
    Streams stream = x.keyspace.streams().open(entry);
    long removed = 0;
    for (StreamId id : ids) {
      removed += delete(stream, id) ? 1 : 0;
    }
    if (removed > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(removed);
  }

  /** Deletes an entry by its id; returns whether it was there. */
  static boolean delete(Streams stream, StreamId id) {
    boolean removed = stream.remove(id);
    if (removed && id.isAfter(stream.deletedId())) {
      stream.deletedId(id);
    }
    return removed;
  }

  /** The ids that arguments are from {@code first} on; null when the error is the reply. */
  static StreamId[] ids(Execution x, int first) {
    return ids(x, first, x.args.count() - first);
  }

  static StreamId[] ids(Execution x, int first, int count) {
    StreamId[] ids = new StreamId[count];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = StreamIds.parse(x, first + i, 0);
      if (ids[i] == null) {
        return null;
      }
    }
    return ids;
  }

  private static void trim(Execution x) {
    StreamTrim trim = StreamTrim.parse(x, false);
    long entry = trim == null || !trim.isSound(x, false) ? WRONG_TYPE : x.use(0, STREAM);
    if (entry == WRONG_TYPE) {
      return;
    }
    long removed = entry == ABSENT ? 0 : trim.apply(x.keyspace.streams().open(entry));
    if (removed > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(removed);
  }

  private static void setId(Execution x) {
    StreamId last = StreamIds.parse(x, 1, 0);
    if (last == null) {
      return;
    }
    long added = -1;
    StreamId deleted = null;
    for (int i = 2; i < x.args.count(); i += 2) {
      boolean more = i + 1 < x.args.count();
      if (more && x.args.is(i, "ENTRIESADDED")) {
        if (!x.parser.integer(i + 1)) {
          return;
        }
        added = x.parser.number;
        if (added < 0) {
          x.reply.error("ERR entries_added must be positive");
          return;
        }
      } else if (more && x.args.is(i, "MAXDELETEDID")) {
        deleted = StreamIds.parse(x, i + 1, 0);
        if (deleted == null) {
          return;
        }
        if (deleted.isAfter(last)) {
          x.reply.error(
              "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
          return;
        }
      } else {
        x.reply.error(Errors.SYNTAX);
        return;
      }
    }
    long entry = x.use(0, STREAM);
    if (entry == ABSENT) {
      x.reply.error(Errors.NO_SUCH_KEY);
    } else if (entry != WRONG_TYPE) {
      setId(x, x.keyspace.streams().open(entry), last, added, deleted);
    }
  }

  private static void setId(
      Execution x, Streams stream, StreamId last, long added, StreamId deleted) {
    if (stream.deletedId().isAfter(last)) {
      x.reply.error("ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
      return;
    }
    if (stream.length() > 0 && stream.lastEntryId().isAfter(last)) {
      x.reply.error("ERR The ID specified in XSETID is smaller than the target stream top item");
      return;
    }
    if (added >= 0 && stream.length() > added) {
      x.reply.error(
          "ERR The entries_added specified in XSETID is smaller than the target stream length");
      return;
    }
    stream.lastId(last);
    if (added >= 0) {
      stream.added(added);
    }
    if (deleted != null && !deleted.isZero()) {
      stream.deletedId(deleted);
    }
    x.changes.event("xsetid", 0);
    x.reply.ok();
  }
}
