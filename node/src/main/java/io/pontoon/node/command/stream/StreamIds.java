package io.pontoon.node.command.stream;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.encoding.StreamId;

/** Ids of a stream's entries as clients write them. Where they are wrong the error is the reply. */
public final class StreamIds {
  static final String INVALID = "ERR Invalid stream ID specified as stream command argument";

  private static final int LENGTH_MAX = 127;

  private StreamIds() {}

  /**
   * The id that argument {@code i} is; null when it is none.
   *
   * @param sequence what it has when only the milliseconds are given
   */
  static StreamId parse(Execution x, int i, long sequence) {
    StreamId id = parse(x.args, i, 0, sequence);
    if (id == null) {
      x.reply.error(INVALID);
    }
    return id;
  }

  /** As {@link #parse}, but that null is no error. */
  public static StreamId parseOrNull(Args args, int i) {
    return parse(args, i, 0, 0);
  }

  private static StreamId parse(Args args, int i, int skipped, long sequence) {
    int from = args.offset(i) + skipped;
    int end = args.offset(i) + args.length(i);
    int dash = from;
    while (dash < end && args.array()[dash] != '-') {
      dash++;
    }
    long[] number = new long[1];
    if (end - from > LENGTH_MAX || !isNumber(args.array(), from, dash, number)) {
      return null;
    }
    long millis = number[0];
    if (dash == end) {
      return new StreamId(millis, sequence);
    }
    return isNumber(args.array(), dash + 1, end, number) ? new StreamId(millis, number[0]) : null;
  }

  /** Digits; in front of them may be spaces, a plus and zeros, as C's functions read them. */
  private static boolean isNumber(byte[] from, int begin, int end, long[] number) {
    int at = begin;
    while (at < end && (from[at] == ' ' || from[at] >= '\t' && from[at] <= '\r')) {
      at++;
    }
    at += at < end && from[at] == '+' ? 1 : 0;
    boolean sound = at < end;
    long value = 0;
    for (; at < end && sound; at++) {
      int digit = from[at] - '0';
      sound =
          digit >= 0
              && digit <= 9
              && (value >>> 60 == 0
                  || Long.compareUnsigned(value, Long.divideUnsigned(-1 - digit, 10)) <= 0);
      value = value * 10 + digit;
    }
    number[0] = value;
    return sound;
  }

  /** Whether argument {@code i} is milliseconds with {@code -*} behind them. */
  static boolean hasOpenSequence(Args args, int i) {
    int end = args.offset(i) + args.length(i);
    return args.length(i) > 2 && args.array()[end - 1] == '*' && args.array()[end - 2] == '-';
  }

  /** The milliseconds of an id with an open sequence, as an id; null when it is none. */
  static StreamId parseOpen(Execution x, int i) {
    long[] number = new long[1];
    int from = x.args.offset(i);
    int length = x.args.length(i);
    if (length > LENGTH_MAX || !isNumber(x.args.array(), from, from + length - 2, number)) {
      x.reply.error(INVALID);
      return null;
    }
    return new StreamId(number[0], 0);
  }

  /** The first id of a range: also {@code -}, {@code +}, and one that is excluded by a bracket. */
  static StreamId from(Execution x, int i) {
    if (!isExclusive(x.args, i)) {
      return bound(x, i, 0);
    }
    StreamId id = parse(x.args, i, 1, 0);
    if (id == null) {
      x.reply.error(INVALID);
    } else if (id.equals(StreamId.MAX)) {
      x.reply.error("ERR invalid start ID for the interval");
    } else {
      return id.next();
    }
    return null;
  }

  /** The last id of a range, as {@link #from}. */
  static StreamId to(Execution x, int i) {
    if (!isExclusive(x.args, i)) {
      return bound(x, i, -1);
    }
    StreamId id = parse(x.args, i, 1, -1);
    if (id == null) {
      x.reply.error(INVALID);
    } else if (id.isZero()) {
      x.reply.error("ERR invalid end ID for the interval");
    } else {
      return id.previous();
    }
    return null;
  }

  private static boolean isExclusive(Args args, int i) {
    return args.length(i) > 1 && args.array()[args.offset(i)] == '(';
  }

  /** As {@link #parse}; {@code -} is the least and {@code +} the greatest. */
  static StreamId bound(Execution x, int i, long sequence) {
    if (x.args.is(i, "-")) {
      return StreamId.MIN;
    }
    return x.args.is(i, "+") ? StreamId.MAX : parse(x, i, sequence);
  }
}
