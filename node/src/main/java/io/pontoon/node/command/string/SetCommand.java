package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.encoding.Numbers;

/** SET, MSETEX and GETEX, which share options: https://redis.io/docs/latest/commands/set/. */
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
  private static final int IF_VALUE = 512;
  private static final int TIMES = EX | PX | EXAT | PXAT;
  private static final int SYNTAX_ERROR = -1;
  private static final String INVALID_COUNT = "ERR invalid numkeys value";

  private SetCommand() {}

  static void set(Execution x) {
    if (x.args.count() == 2) {
      x.changes.put(0, 1, defaultExpireAt(x));
      x.reply.ok();
      return;
    }
    int conditions = NX | XX | (x.acceptsNewOptions() ? IF_VALUE : 0);
    long parsed = options(x.args, 2, conditions | GET | KEEPTTL | TIMES);
    if (parsed == SYNTAX_ERROR && takesPositionalExpiry(x)) {
      if (x.settings().followsVersion10()
          && !Numbers.isNumber(x.args.array(), x.args.offset(2), x.args.length(2))) {
        x.reply.error("ERR TTL must be an integer");
        return;
      }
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
    long entry = (options & (GET | IF_VALUE)) != 0 ? x.find(0, STRING) : x.find(0);
    if (entry == WRONG_TYPE) {
      return;
    }
    boolean refused = isRefused(options, entry);
    if (!refused && (options & IF_VALUE) != 0) {
      int operand = lastOperand(x.args);
      ValueCondition condition = ValueCondition.at(x.args, operand - 1);
      if (!condition.accepts(x, entry, operand)) {
        return;
      }
      refused = !condition.holds(x, entry, operand);
    }
    if (refused && entry != ABSENT) {
      x.keyspace.use().touch(entry, x.now); // Otherwise the write counts as the use.
    }
    if ((options & GET) != 0 && !x.result.value(entry)) {
      return;
    }
    if (!refused) {
      x.changes.put(
          0,
          1,
          (options & KEEPTTL) != 0 && entry != ABSENT
              ? x.keyspace.expiry().expireAt(entry)
              : expireAt);
    }
    if ((options & GET) == 0) {
      if (refused) {
        x.reply.nil();
      } else {
        x.reply.ok();
      }
    }
  }

  private static boolean isRefused(int options, long entry) {
    return (options & (entry == ABSENT ? XX : NX)) != 0;
  }

  /** The argument that the last {@link ValueCondition} of a SET compares with. */
  private static int lastOperand(Args args) {
    int operand = 0;
    for (int i = 2; i < args.count(); i++) {
      int option = option(args, i);
      i += (option & (TIMES | IF_VALUE)) != 0 ? 1 : 0;
      operand = option == IF_VALUE ? i : operand;
    }
    return operand;
  }

  /** MSETEX numkeys key value [key value …] [options]. */
  static void mSetEx(Execution x) {
    if (!x.parser.isInteger(0, 1, INVALID_COUNT)) {
      return;
    }
    if (x.parser.number > (x.args.count() - 1) / 2) {
      boolean isCount = x.parser.number <= Integer.MAX_VALUE;
      x.reply.error(isCount ? "ERR wrong number of key-value pairs" : INVALID_COUNT);
      return;
    }
    int end = 1 + 2 * (int) x.parser.number;
    long parsed = options(x.args, end, NX | XX | KEEPTTL | TIMES);
    int options = (int) parsed;
    if (options == SYNTAX_ERROR) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    long expireAt =
        (options & TIMES) == 0
            ? x.settings().defaultExpireAt(x.now)
            : expireAt(x, (int) (parsed >>> 32));
    if (expireAt == Deadlines.INVALID) {
      return;
    }
    for (int key = 1; (options & (NX | XX)) != 0 && key < end; key += 2) {
      if (isRefused(options, x.use(key))) {
        x.reply.integer(0);
        return;
      }
    }
    for (int key = 1; key < end; key += 2) {
      long kept = (options & KEEPTTL) != 0 ? x.find(key) : ABSENT;
      x.changes.put(key, key + 1, kept == ABSENT ? expireAt : x.keyspace.expiry().expireAt(kept));
    }
    x.reply.integer(1);
  }

  /** {@code SET key value seconds}. */
  private static boolean takesPositionalExpiry(Execution x) {
    return x.args.count() == 3 && x.settings().current().isSeedCompatible();
  }

  /** Routers store the function libraries with SET, and those must never expire. */
  private static long defaultExpireAt(Execution x) {
    long expireAt = x.settings().defaultExpireAt(x.now);
    return expireAt == NO_EXPIRY
            || CatalogKey.is(x.args.array(), x.args.offset(0), x.args.length(0))
            || SearchKey.is(x.args.array(), x.args.offset(0), x.args.length(0))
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
    } else if ((options & PERSIST) != 0 && x.keyspace.expiry().expireAt(entry) != NO_EXPIRY) {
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
    ValueCondition condition = null;
    for (; i < args.count(); i++) {
      int option = option(args, i) & allowed;
      if (option == 0 || (options & clashes(option)) != 0) {
        return SYNTAX_ERROR;
      }
      if (option == IF_VALUE) {
        ValueCondition earlier = condition;
        condition = ValueCondition.at(args, i);
        if (++i == args.count() || earlier != null && earlier != condition) {
          return SYNTAX_ERROR;
        }
      } else if ((option & TIMES) != 0) {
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
    return ValueCondition.at(args, i) == null ? 0 : IF_VALUE;
  }

  /** Whether argument {@code i} is EX, PX, EXAT or PXAT. */
  static boolean isTimeOption(Args args, int i) {
    return (option(args, i) & TIMES) != 0;
  }

  /** The expiry that this argument gives after such an option, or {@link Deadlines#INVALID}. */
  static long expireAt(Execution x, int argument) {
    return expireAt(x, option(x.args, argument - 1), argument);
  }

  /**
   * Options that may not stand beside this one. The same option twice is no clash in Redis: the
   * last one counts.
   */
  private static int clashes(int option) {
    return switch (option) {
      case NX -> XX;
      case XX -> NX;
      case IF_VALUE -> NX | XX;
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
