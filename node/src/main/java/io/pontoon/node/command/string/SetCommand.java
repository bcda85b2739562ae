package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.ValueType.STRING;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;

/** SET and GETEX, which read their options alike: https://redis.io/docs/latest/commands/set/. */
final class SetCommand {
  private static final int NX = 1;
  private static final int XX = 2;
  private static final int GET = 4;
  private static final int KEEPTTL = 8;
  private static final int PERSIST = 16;
  private static final int EX = 32;
  private static final int PX = 64;
  private static final int EXAT = 128;
  private static final int PXAT = 256;
  private static final int TIMES = EX | PX | EXAT | PXAT;
  private static final int SYNTAX_ERROR = -1;

  private SetCommand() {}

  static void set(Execution x) {
    if (x.args.count() == 2) {
      x.changes.put(0, 1, defaultExpireAt(x));
      x.reply.ok();
      return;
    }
    long parsed = options(x.args, 2, NX | XX | GET | KEEPTTL | TIMES);
    if (parsed == SYNTAX_ERROR && takesPositionalExpiry(x)) {
      parsed = 2L << 32 | EX;
    }
    int options = (int) parsed;
    if (options == SYNTAX_ERROR) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    long expireAt = expireAt(x, options, (int) (parsed >>> 32));
    if (expireAt == Deadlines.INVALID) {
      return;
    }
    long entry = (options & GET) != 0 ? x.find(0, STRING) : x.find(0);
    if ((options & GET) != 0 && !x.result.value(entry)) {
      return;
    }
    boolean refused =
        (options & NX) != 0 && entry != ABSENT || (options & XX) != 0 && entry == ABSENT;
    if (!refused) {
      x.changes.put(
          0,
          1,
          (options & KEEPTTL) != 0 && entry != ABSENT ? x.keyspace.expireAt(entry) : expireAt);
    }
    if ((options & GET) == 0) {
      if (refused) {
        x.reply.nil();
      } else {
        x.reply.ok();
      }
    }
  }

  /** {@code SET key value seconds}. */
  private static boolean takesPositionalExpiry(Execution x) {
    return x.args.count() == 3 && x.settings().current().text("seed-compat").equals("yes");
  }

  /** Routers store the function libraries with SET, and those must never expire. */
  private static long defaultExpireAt(Execution x) {
    long expireAt = x.settings().defaultExpireAt(x.now);
    return expireAt == NO_EXPIRY
            || CatalogKey.is(x.args.array(), x.args.offset(0), x.args.length(0))
        ? NO_EXPIRY
        : expireAt;
  }

  static void getEx(Execution x) {
    long parsed = options(x.args, 1, PERSIST | TIMES);
    int options = (int) parsed;
    if (options == SYNTAX_ERROR) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry == ABSENT) {
      x.reply.nil();
      return;
    }
    long expireAt = expireAt(x, options, (int) (parsed >>> 32));
    if (expireAt == Deadlines.INVALID || !x.result.value(entry)) {
      return;
    }
    if ((options & TIMES) != 0) {
      x.changes.expire(0, entry, expireAt);
    } else if ((options & PERSIST) != 0 && x.keyspace.expireAt(entry) != NO_EXPIRY) {
      x.changes.expire(0, entry, NO_EXPIRY);
    }
  }

  /**
   * The options from argument {@code i} on in the lower 32 bits, the argument that holds the time
   * in the upper; or {@link #SYNTAX_ERROR}.
   */
  private static long options(Args args, int i, int allowed) {
    int options = 0;
    int time = 0;
    for (; i < args.count(); i++) {
      int option = option(args, i) & allowed;
      if (option == 0 || (options & clashes(option)) != 0) {
        return SYNTAX_ERROR;
      }
      if ((option & TIMES) != 0) {
        if (++i == args.count()) {
          return SYNTAX_ERROR;
        }
        time = i;
      }
      options |= option;
    }
    return (long) time << 32 | options;
  }

  private static int option(Args args, int i) {
    if (args.is(i, "EX")) {
      return EX;
    } else if (args.is(i, "PX")) {
      return PX;
    } else if (args.is(i, "NX")) {
      return NX;
    } else if (args.is(i, "XX")) {
      return XX;
    } else if (args.is(i, "GET")) {
      return GET;
    } else if (args.is(i, "KEEPTTL")) {
      return KEEPTTL;
    } else if (args.is(i, "EXAT")) {
      return EXAT;
    } else if (args.is(i, "PXAT")) {
      return PXAT;
    } else if (args.is(i, "PERSIST")) {
      return PERSIST;
    }
    return 0;
  }

  /**
   * Options that may not stand beside this one. The same option twice is no clash in Redis: the
   * last one counts.
   */
  private static int clashes(int option) {
    return switch (option) {
      case NX -> XX;
      case XX -> NX;
      case GET -> 0;
      default -> (TIMES | KEEPTTL | PERSIST) & ~option;
    };
  }

  /** {@link Deadlines#INVALID} when the error is the reply. */
  private static long expireAt(Execution x, int options, int argument) {
    if ((options & TIMES) == 0) {
      return defaultExpireAt(x);
    }
    if (!x.parser.integer(argument)) {
      return Deadlines.INVALID;
    }
    int unit = (options & (EX | EXAT)) != 0 ? 1000 : 1;
    boolean span = (options & (EX | PX)) != 0;
    long expireAt = Deadlines.positive(x.parser.number, unit, span ? x.now : 0);
    if (expireAt == Deadlines.INVALID) {
      x.reply.error(Errors.expireTime(x));
      return expireAt;
    }
    return span ? expireAt : x.fromUnix(expireAt);
  }
}
