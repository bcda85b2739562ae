package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;

/** Parts of strings: APPEND, GETRANGE, SETRANGE and SUBSTR. */
public final class RangeCommands {
  private static final byte[] EMPTY = {};

  private RangeCommands() {}

  public static void bind(Binder binder) {
    binder.bind("append", RangeCommands::append);
    binder.bind("getrange", RangeCommands::getRange);
    binder.bind("substr", RangeCommands::getRange);
    binder.bind("setrange", RangeCommands::setRange);
  }

  private static void append(Execution x) {
    Args args = x.args;
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry == ABSENT) {
      x.changes.put(0, 1, NO_EXPIRY);
      x.reply.integer(args.length(1));
      return;
    }
    int before = x.keyspace.valueLength(entry);
    long after = (long) before + args.length(1);
    if (!x.result.stringFits(after)) {
      return;
    }
    if (after > before) {
      entry = x.keyspace.growString(entry, (int) after);
      x.keyspace.writeValue(entry, before, args.array(), args.offset(1), args.length(1));
    }
    x.changes.changed(0);
    x.reply.integer(after);
  }

  private static void getRange(Execution x) {
    if (!x.parser.integer(1)) {
      return;
    }
    long start = x.parser.number;
    if (!x.parser.integer(2)) {
      return;
    }
    long end = x.parser.number;
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    int length = entry == ABSENT ? 0 : x.keyspace.valueLength(entry);
    if (length == 0 || start < 0 && end < 0 && start > end) {
      x.reply.bulk(EMPTY);
      return;
    }
    start = Math.max(0, start < 0 ? start + length : start);
    end = Math.min(length - 1, Math.max(0, end < 0 ? end + length : end));
    if (start > end) {
      x.reply.bulk(EMPTY);
    } else {
      x.result.part(entry, (int) start, (int) (end - start + 1));
    }
  }

  private static void setRange(Execution x) {
    if (!x.parser.integer(1)) {
      return;
    }
    long offset = x.parser.number;
    if (offset < 0) {
      x.reply.error(Errors.OUT_OF_RANGE_OFFSET);
      return;
    }
    Args args = x.args;
    int count = args.length(2);
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    int before = entry == ABSENT ? 0 : x.keyspace.valueLength(entry);
    if (count == 0) {
      x.reply.integer(before);
      return;
    }
    if (!x.result.stringFits(offset > Long.MAX_VALUE - count ? Long.MAX_VALUE : offset + count)) {
      return;
    }
    if (entry == ABSENT) {
      x.changes.put(0, EMPTY, 0, 0, NO_EXPIRY);
      entry = x.find(0);
    }
    int after = (int) Math.max(before, offset + count);
    if (after > before) {
      entry = x.keyspace.growString(entry, after);
    }
    x.keyspace.writeValue(entry, (int) offset, args.array(), args.offset(2), count);
    x.changes.changed(0);
    x.reply.integer(after);
  }
}
