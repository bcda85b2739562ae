package io.pontoon.node.command.hash;

import static io.pontoon.node.store.Keyspace.NO_EXPIRY;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.encoding.Numbers;

/**
 * What stands behind the key in commands about fields that expire: FIELDS with their number and
 * names, and in any order with it a time and conditions. A method that returns false has written
 * the error.
 */
final class FieldOptions {

  private static final String TOO_FEW = "ERR wrong number of arguments";
  private static final String TWICE = "ERR FIELDS keyword specified multiple times";
  private static final String MISSING = "ERR missing FIELDS argument";

  // What was given beside FIELDS.
  private static final int NX = 1;
  private static final int XX = 1 << 1;
  private static final int GT = 1 << 2;
  private static final int LT = 1 << 3;
  private static final int FNX = 1 << 4;
  private static final int FXX = 1 << 5;
  private static final int PERSIST = 1 << 6;
  private static final int KEEPTTL = 1 << 7;
  private static final int TIME = 1 << 8;

  private final Execution x;
  private final Args args;
  private int given;
  private long expireAt = NO_EXPIRY;
  private int first;
  private int fields;

  /** How many arguments a field takes: 2 with its value. */
  private int width = 1;

  FieldOptions(Execution x) {
    this.x = x;
    this.args = x.args;
  }

  int fields() {
    return fields;
  }

  /** The argument that names a field. */
  int field(int i) {
    return first + i * width;
  }

  /** The time given, or {@link io.pontoon.node.store.Keyspace#NO_EXPIRY}. */
  long expireAt() {
    return expireAt;
  }

  /** Whether HGETEX is to change when fields expire. */
  boolean changesExpiry() {
    return (given & (TIME | PERSIST)) != 0;
  }

  boolean keepsExpiry() {
    return (given & KEEPTTL) != 0;
  }

  /** Whether NX or XX of Valkey's HSETEX, which are about the key, let it proceed. */
  boolean maySetKey(boolean there) {
    return (given & (there ? NX : XX)) == 0;
  }

  /** Whether HSETEX may set fields, given that one of them is there or not. */
  boolean maySet(boolean there) {
    return (given & (there ? FNX : FXX)) == 0;
  }

  /** Whether HEXPIRE may change when a field expires; never is later than any time. */
  boolean mayChange(long from) {
    boolean never = from == NO_EXPIRY;
    return switch (given) {
      case NX -> never;
      case XX -> !never;
      case GT -> !never && expireAt > from;
      case LT -> never || expireAt < from;
      default -> true;
    };
  }

  /** FIELDS, number and names, and nothing else. */
  boolean readFieldsAlone() {
    if (!args.is(1, "FIELDS")) {
      x.reply.error("ERR Mandatory argument FIELDS is missing or not at the right position");
      return false;
    }
    if (!x.parser.isInteger(2, 1, "ERR Number of fields must be a positive integer")) {
      return false;
    }
    first = 3;
    fields = args.count() - first;
    if (x.parser.number != fields) {
      x.reply.error("ERR The `numfields` parameter must match the number of arguments");
      return false;
    }
    return true;
  }

  /** What follows the time of HEXPIRE and its like. */
  boolean readConditions() {
    int next = 2;
    while (next > 0 && next < args.count()) {
      int condition = condition(next);
      given |= condition;
      if (condition != 0) {
        next++;
      } else if (!args.is(next, "FIELDS")) {
        return unknown(next);
      } else if (first == 0 && next + 2 >= args.count()) {
        x.reply.error("ERR FIELDS requires at least numfields and one field argument");
        return false;
      } else {
        next = readFields(next, "ERR Parameter `numFields` should be greater than 0");
      }
    }
    if (next > 0 && first == 0) {
      x.reply.error(MISSING);
    } else if (next > 0 && Integer.bitCount(given & (NX | XX | GT | LT)) > 1) {
      x.reply.error("ERR Multiple condition flags specified");
    } else {
      given &= ~TIME;
      return next > 0;
    }
    return false;
  }

  private int condition(int i) {
    return args.is(i, "NX")
        ? NX
        : args.is(i, "XX") ? XX : args.is(i, "GT") ? GT : args.is(i, "LT") ? LT : 0;
  }

  /** Reads the fields behind FIELDS; returns the argument behind them, 0 for an error. */
  private int readFields(int at, String notPositive) {
    if (first != 0) {
      x.reply.error(TWICE);
      return 0;
    }
    if (at + 1 >= args.count()) {
      x.reply.error(TOO_FEW);
      return 0;
    }
    long count = Numbers.parse(args.array(), args.offset(at + 1), args.length(at + 1));
    if (count < 1 || count > Integer.MAX_VALUE) {
      x.reply.error(notPositive);
      return 0;
    }
    if (count * width > args.count() - at - 2) {
      x.reply.error(TOO_FEW);
      return 0;
    }
    first = at + 2;
    fields = (int) count;
    return first + fields * width;
  }

  private boolean unknown(int i) {
    x.reply.error("ERR unknown argument: " + Errors.untilZero(args.text(i)));
    return false;
  }

  boolean readGetEx() {
    return readAll(PERSIST, "PERSIST");
  }

  boolean readSetEx() {
    width = 2;
    return readAll(KEEPTTL, "KEEPTTL");
  }

  /** {@code last}: what may stand in the place of a time. */
  private boolean readAll(int last, String lastWord) {
    int next = 1;
    while (next > 0 && next < args.count()) {
      int unit = unit(next);
      int set = last == KEEPTTL ? args.is(next, "FNX") ? FNX : args.is(next, "FXX") ? FXX : 0 : 0;
      if (args.is(next, "FIELDS")) {
        next = readFields(next, "ERR invalid number of fields");
      } else if (last == KEEPTTL && (condition(next) & (NX | XX)) != 0 && x.acceptsNewOptions()) {
        given |= condition(next++);
        if ((given & (NX | XX)) == (NX | XX)) {
          x.reply.error(Errors.SYNTAX);
          return false;
        }
      } else if (set != 0) {
        if ((given & (FNX | FXX)) != 0) {
          x.reply.error("ERR Only one of FXX or FNX arguments can be specified");
          return false;
        }
        given |= set;
        next++;
      } else if (unit == 0 && !args.is(next, lastWord)) {
        return unknown(next);
      } else if ((given & (TIME | last)) != 0) {
        x.reply.error(
            "ERR Only one of EX, PX, EXAT, PXAT or " + lastWord + " arguments can be specified");
        return false;
      } else if (unit == 0) {
        given |= last;
        next++;
      } else if (next + 1 == args.count()) {
        x.reply.error("ERR missing expire time");
        return false;
      } else {
        boolean span = args.length(next) == 2;
        next = readTime(next + 1, unit, span) ? next + 2 : 0;
      }
    }
    if (next > 0 && first == 0) {
      x.reply.error(MISSING);
      return false;
    }
    return next > 0;
  }

  /** The milliseconds of the unit that a word names; 0 when it names none. */
  private int unit(int i) {
    if (args.is(i, "EX") || args.is(i, "EXAT")) {
      return 1000;
    }
    return args.is(i, "PX") || args.is(i, "PXAT") ? 1 : 0;
  }

  /** Reads a time from an argument; {@code span}: from now on. */
  boolean readTime(int i, int unit, boolean span) {
    if (!x.parser.integer(i)) {
      return false;
    }
    if (x.parser.number < 0) {
      x.reply.error("ERR invalid expire time, must be >= 0");
      return false;
    }
    long time = Deadlines.any(x.parser.number, unit, span ? x.now : 0);
    if (time == Deadlines.INVALID || time > Deadlines.FIELD_LATEST) {
      x.reply.error(Errors.expireTime(x));
      return false;
    }
    // At the most twice as late by the log's time, which a field has room for.
    expireAt = span ? time : Math.min(x.fromUnix(time), 2 * Deadlines.FIELD_LATEST);
    given |= TIME;
    return true;
  }
}
