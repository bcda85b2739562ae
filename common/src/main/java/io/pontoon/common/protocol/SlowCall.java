package io.pontoon.common.protocol;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A slow command within a transaction or a script, with as much of its arguments as the slow log
 * shows.
 *
 * @param command the ID of its row
 * @param count the number of its arguments
 * @param shown the leading arguments, which the slow log shows
 */
@NullMarked
public record SlowCall(int command, long nanos, int count, List<Argument> shown) {
  /**
   * The most arguments that are kept. Redis's slow log shows 32 words, including the command's
   * name, and 128 bytes of each.
   */
  public static final int ARGUMENTS_MAX = 31;

  public static final int BYTES_MAX = 128;

  /** The first bytes of an argument, and its whole length. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  public record Argument(byte[] start, int length) {}

  public static SlowCall of(int command, long nanos, Args args) {
    List<Argument> shown = new ArrayList<>();
    for (int i = 0; i < Math.min(args.count(), ARGUMENTS_MAX); i++) {
      shown.add(argument(args, i));
    }
    return new SlowCall(command, nanos, args.count(), shown);
  }

  /** Abbreviates an argument. A key loses the prefix of its database, which clients never see. */
  private static Argument argument(Args args, int i) {
    int prefix = Database.prefixLength(args.array(), args.offset(i), args.length(i));
    int from = args.offset(i) + prefix;
    int length = args.length(i) - prefix;
    return new Argument(
        Arrays.copyOfRange(args.array(), from, from + Math.min(length, BYTES_MAX)), length);
  }

  /**
   * Whether this call's first argument equals one of {@code args}. Only the leading bytes that the
   * slow log shows are compared.
   */
  public boolean beginsWithOneOf(Args args) {
    for (int i = 0; i < args.count() && !shown.isEmpty(); i++) {
      if (Arrays.equals(shown.getFirst().start, argument(args, i).start)) {
        return true;
      }
    }
    return false;
  }

  void write(ByteWriter to) {
    to.putVarint(command);
    to.putVarint(nanos);
    to.putVarint(count);
    for (Argument each : shown) {
      to.putVarint(each.length);
      to.putSized(each.start, 0, each.start.length);
    }
  }

  static SlowCall read(ByteReader from) {
    int command = BatchTimes.size(from);
    long nanos = BatchTimes.nanos(from);
    int count = BatchTimes.size(from);
    List<Argument> shown = new ArrayList<>();
    for (int i = 0; i < Math.min(count, ARGUMENTS_MAX); i++) {
      int length = BatchTimes.size(from);
      byte[] start = from.nextSized();
      if (start.length != Math.min(length, BYTES_MAX)) {
        throw new IllegalArgumentException("damaged argument of " + length + " bytes");
      }
      shown.add(new Argument(start, length));
    }
    return new SlowCall(command, nanos, count, shown);
  }
}
