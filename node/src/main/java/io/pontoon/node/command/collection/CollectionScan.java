package io.pontoon.node.command.collection;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.Glob;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.index.ValueType;

/** HSCAN, SSCAN and ZSCAN: the elements of a collection, some at each call. */
public final class CollectionScan {
  public static final int COUNT_DEFAULT = 10;

  /**
   * COUNT is a hint: beyond this much work the client must come again, so that no call holds up its
   * lane.
   */
  public static final int COUNT_MAX = 1 << 20;

  /** Has elements from a cursor on written, about so many; returns the cursor to go on from. */
  @FunctionalInterface
  public interface Page {
    long write(CollectionScan scan, long collection, long cursor, int count);
  }

  private final Execution x;
  private int pattern = -1;
  private long count = COUNT_DEFAULT;
  private int written;
  private boolean namesOnly;

  private CollectionScan(Execution x) {
    this.x = x;
  }

  public static void run(Execution x, ValueType type, Page page) {
    if (!isCursor(x, 1)) {
      return;
    }
    long cursor = x.parser.number;
    long collection = x.use(0, type);
    CollectionScan scan = new CollectionScan(x);
    if (collection == WRONG_TYPE || collection != ABSENT && !scan.readOptions(type)) {
      return;
    }
    int begin = x.reply.length();
    long next = 0;
    if (collection != ABSENT) {
      int most = (int) Math.min(scan.count, COUNT_MAX);
      next = page.write(scan, collection, cursor, most);
    }
    if (scan.written >= 0) {
      int end = x.reply.length();
      x.reply.array(2);
      x.reply.bulk(Long.toString(next));
      x.reply.array(scan.written);
      x.reply.bringForward(end, begin);
    }
  }

  private boolean readOptions(ValueType type) {
    Args args = x.args;
    for (int i = 2; i < args.count(); i += 2) {
      if (i + 1 < args.count() && args.is(i, "COUNT")) {
        if (!x.parser.integer(i + 1)) {
          return false;
        }
        count = x.parser.number;
      } else if (i + 1 < args.count() && args.is(i, "MATCH")) {
        pattern = isStar(args, i + 1) ? -1 : i + 1;
      } else if (type != ValueType.SET
          && args.is(i, type == ValueType.HASH ? "NOVALUES" : "NOSCORES")
          && x.acceptsNewOptions()) {
        namesOnly = true;
        i--; // it has no operand
      } else {
        count = 0;
      }
      if (count < 1) {
        x.reply.error(Errors.SYNTAX);
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the reply is an error, so that further pages must add nothing. Entries before cluster
   * version 9 added to it, and the size of a kept reply is replicated state.
   */
  public boolean hasFailed() {
    return written < 0 && x.hasConstantCharges();
  }

  /** Whether values and scores are left out. */
  public boolean namesOnly() {
    return namesOnly;
  }

  /** Whether elements are chosen by their names. */
  public boolean hasPattern() {
    return pattern >= 0;
  }

  /** Whether an element of this name is wanted. */
  public boolean matches(byte[] name, int length) {
    x.spend(Work.STEPS_OF_VISIT);
    return pattern < 0 || Glob.matches(x.args, pattern, name, 0, length, x::spend);
  }

  /** So many parts of an element have been written, or the error is the reply. */
  public boolean wrote(int parts, boolean fitted) {
    written = fitted && written >= 0 ? written + parts : -1;
    return written >= 0;
  }

  public static boolean isStar(Args args, int i) {
    return args.length(i) == 1 && args.array()[args.offset(i)] == '*';
  }

  /**
   * Reads a cursor as C's strtoul does: a sign is allowed, no digits at all are 0, a zero byte ends
   * it. False when the error is the reply.
   */
  public static boolean isCursor(Execution x, int i) {
    byte[] from = x.args.array();
    int at = x.args.offset(i);
    int end = at + x.args.length(i);
    boolean signed = at < end && (from[at] == '-' || from[at] == '+');
    boolean negative = signed && from[at] == '-';
    boolean sound = !signed || at + 1 < end;
    long value = 0;
    for (at = signed ? at + 1 : at; at < end && sound && from[at] != 0; at++) {
      int digit = from[at] - '0';
      sound =
          digit >= 0
              && digit <= 9
              && Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, 10)) <= 0;
      value = value * 10 + digit;
    }
    if (!sound) {
      x.reply.error("ERR invalid cursor");
    }
    x.parser.number = negative ? -value : value;
    return sound;
  }
}
