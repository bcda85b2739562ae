package io.pontoon.node.command;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.store.encoding.Numbers;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Parses the current command's arguments. A method that returns false has written the error reply.
 */
@NullMarked
public final class ArgumentParser {
  private final Args args;
  private final RespWriter reply;

  /** The value that {@link #integer} parsed last. */
  public long number;

  private long timeoutMillis;

  ArgumentParser(Args args, RespWriter reply) {
    this.args = args;
    this.reply = reply;
  }

  /**
   * Parses argument {@code i} as an integer by Redis's rules into {@link #number}. Returns false
   * after writing an error reply.
   */
  public boolean integer(int i) {
    long parsed = Numbers.parse(args.array(), args.offset(i), args.length(i));
    if (parsed == Numbers.NOT_A_NUMBER
        && !Numbers.isNumber(args.array(), args.offset(i), args.length(i))) {
      reply.error(Errors.NOT_AN_INTEGER);
      return false;
    }
    number = parsed;
    return true;
  }

  /**
   * Parses argument {@code i} as an integer of at least {@code least} into {@link #number}. Returns
   * false after replying with {@code error}.
   */
  public boolean isInteger(int i, long least, String error) {
    number = Numbers.parse(args.array(), args.offset(i), args.length(i));
    if (number < least
        || (number == Numbers.NOT_A_NUMBER
            && !Numbers.isNumber(args.array(), args.offset(i), args.length(i)))) {
      reply.error(error);
      return false;
    }
    return true;
  }

  /**
   * Parses argument {@code i} as a timeout in seconds by Redis's rules. Returns false after writing
   * an error reply.
   */
  public boolean isTimeout(int i) {
    ExtendedFloat seconds = ExtendedFloat.parse(args.array(), args.offset(i), args.length(i));
    if (seconds == null) {
      reply.error("ERR timeout is not a float or out of range");
      return false;
    }
    timeoutMillis = seconds.thousandfold();
    if (timeoutMillis < 0 || timeoutMillis == Long.MAX_VALUE) {
      reply.error("ERR timeout is negative"); // also on overflow, as in Redis
      return false;
    }
    return true;
  }

  /** Like {@link #isTimeout}, for an integer number of milliseconds. */
  public boolean isTimeoutInMillis(int i) {
    if (!isInteger(i, Long.MIN_VALUE, "ERR timeout is not an integer or out of range")) {
      return false;
    }
    timeoutMillis = number;
    if (timeoutMillis < 0) {
      reply.error("ERR timeout is negative");
      return false;
    }
    return true;
  }

  /** The timeout that {@link #isTimeout} parsed, in ms; 0 means no timeout. */
  public long timeoutMillis() {
    return timeoutMillis;
  }

  public boolean sameArgument(int i, int j) {
    return args.length(i) == args.length(j)
        && Arrays.equals(
            args.array(),
            args.offset(i),
            args.offset(i) + args.length(i),
            args.array(),
            args.offset(j),
            args.offset(j) + args.length(j));
  }

  /** The key in argument {@code i} without its database prefix, for error messages. */
  public String keyText(int i) {
    return args.text(i)
        .substring(Database.prefixLength(args.array(), args.offset(i), args.length(i)));
  }

  /**
   * Whether argument {@code i} names a stand-in key. When a transaction needs a value from another
   * group, it stores a copy of the value under such a hidden key name.
   */
  public boolean isStandIn(int i) {
    return Database.of(args.array(), args.offset(i), args.length(i)) == Database.SESSIONS;
  }
}
