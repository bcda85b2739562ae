package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import java.util.Arrays;

/**
 * A value under another name, or in another numbered database: RENAME, RENAMENX, COPY, MOVE. Both
 * names are of one group; the router sees to that.
 */
public final class NameCommands {
  private static final String SAME = "ERR source and destination objects are the same";

  private NameCommands() {}

  public static void bind(Binder binder) {
    binder.bind("rename", x -> rename(x, false));
    binder.bind("renamenx", x -> rename(x, true));
    binder.bind("copy", NameCommands::copy);
    binder.bind("move", NameCommands::move);
  }

  private static void rename(Execution x, boolean onlyToNew) {
    long entry = x.use(0);
    if (entry == ABSENT) {
      x.reply.error(Errors.NO_SUCH_KEY);
      return;
    }
    boolean same = x.parser.sameArgument(0, 1);
    if (onlyToNew && (same || x.find(1) != ABSENT)) {
      x.reply.integer(0);
      return;
    }
    if (!same && DataTypes.of(x.keyspace, entry).isLinked(x, entry)) {
      x.reply.error(Signal.NeedsOtherKeys.ERROR);
      return;
    }
    if (!same) {
      Args args = x.args;
      x.announcePass(x.keyspace.memory().roughBytes(entry));
      x.keyspace.copies().rename(entry, args.array(), args.offset(1), args.length(1), x.seed);
      x.changes.changed(0);
      x.changes.changed(1);
    }
    if (onlyToNew) {
      x.reply.integer(1);
    } else {
      x.reply.ok();
    }
  }

  private static void copy(Execution x) {
    boolean replace = false;
    int database = databaseOf(x, 1);
    for (int i = 2; i < x.args.count(); i++) {
      if (x.args.is(i, "REPLACE")) {
        replace = true;
      } else if (x.args.is(i, "DB") && i + 1 < x.args.count()) {
        if (!isDatabase(x, ++i)) {
          return;
        }
        database = (int) x.parser.number;
      } else {
        x.reply.error(Errors.SYNTAX);
        return;
      }
    }
    byte[] to = inDatabase(x, database, 1);
    if (Arrays.equals(x.args.bytes(0), to)) {
      x.reply.error(SAME);
      return;
    }
    long entry = x.use(0);
    if (entry == ABSENT || !replace && x.keyspace.find(to, 0, to.length, x.now) != ABSENT) {
      x.reply.integer(0);
      return;
    }
    x.announcePass(x.keyspace.memory().roughBytes(entry));
    x.changes.replacing(to);
    DataType type = DataTypes.of(x.keyspace, entry);
    boolean isLinked = type.isLinked(x, entry);
    if (x.parser.isStandIn(0)) {
      x.keyspace.copies().rename(entry, to, 0, to.length, x.seed); // it is a copy already
    } else {
      x.keyspace
          .copies()
          .copy(entry, to, 0, to.length, x.keyspace.expiry().expireAt(entry), x.seed);
    }
    if (isLinked) {
      type.unlink(x, x.keyspace.find(to, 0, to.length, Long.MIN_VALUE));
    }
    x.changes.changed(to);
    x.reply.integer(1);
  }

  private static void move(Execution x) {
    if (!isDatabase(x, 1)) {
      return;
    }
    if (x.parser.number == databaseOf(x, 0)) {
      x.reply.error(SAME);
      return;
    }
    byte[] to = inDatabase(x, (int) x.parser.number, 0);
    long entry = x.use(0);
    if (entry == ABSENT || x.keyspace.find(to, 0, to.length, x.now) != ABSENT) {
      x.reply.integer(0);
      return;
    }
    x.keyspace.copies().rename(entry, to, 0, to.length, x.seed);
    x.changes.changed(0);
    x.changes.changed(to);
    x.reply.integer(1);
  }

  /** That of the key, which within a transaction need not be the client's. */
  private static int databaseOf(Execution x, int i) {
    return Database.of(x.args.array(), x.args.offset(i), x.args.length(i));
  }

  /** The name of the key that argument {@code i} names, in another numbered database. */
  private static byte[] inDatabase(Execution x, int database, int i) {
    return Database.renamed(database, x.args.array(), x.args.offset(i), x.args.length(i));
  }

  /** The number is in {@link ArgumentParser#number} then; else the error is the reply. */
  private static boolean isDatabase(Execution x, int i) {
    if (!x.parser.integer(i)) {
      return false;
    }
    if (x.parser.number != (int) x.parser.number) {
      x.reply.error("ERR value is out of range, value must between -2147483648 and 2147483647");
      return false;
    }
    if (x.parser.number < 0 || x.parser.number >= Database.COUNT) {
      x.reply.error("ERR DB index is out of range");
      return false;
    }
    return true;
  }
}
