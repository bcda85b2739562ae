package io.pontoon.node.command.string;

import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Bits in a row of one string, read piece by piece: BITCOUNT and BITPOS. */
final class BitRange {
  private static final int PIECE = 32 << 10;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final Execution x;
  private final long entry;
  private boolean inBits;

  /** The first bit, and the one behind the last. */
  private long from;

  private long to;

  BitRange(Execution x, long entry) {
    this.x = x;
    this.entry = entry;
    this.to = 8L * x.keyspace.valueLength(entry);
  }

  /** Reads BYTE or BIT, if there is such an argument. False when the error is the reply. */
  boolean readUnit(int i) {
    if (i >= x.args.count()) {
      return true;
    }
    inBits = x.args.is(i, "BIT");
    if (!inBits && !x.args.is(i, "BYTE")) {
      x.reply.error(Errors.SYNTAX);
      return false;
    }
    return true;
  }

  /** Both belong to the range; negative ones are counted from the end. */
  void cut(long first, long last) {
    long size = inBits ? to : to / 8;
    long unit = inBits ? 1 : 8;
    from = unit * Math.clamp(first < 0 ? first + size : first, 0, size);
    long end = Math.clamp(last < 0 ? last + size : last, 0, size) + 1;
    to = Math.max(from, unit * Math.min(end, size));
  }

  boolean isEmpty() {
    return from == to;
  }

  long end() {
    return to;
  }

  /**
   * Reads up to {@link #PIECE} bytes from that of a bit on, all bits outside of the range being
   * {@code outside}, up to a whole number of longs. Returns how many bytes.
   */
  private int read(long bit, byte[] piece, boolean outside) {
    int first = (int) (bit >> 3);
    int count = (int) Math.min(PIECE, (to + 7 >> 3) - first);
    x.keyspace.readValue(entry, first, piece, 0, count);
    int before = 0xff00 >> (bit & 7) & 0xff;
    piece[0] = (byte) (outside ? piece[0] | before : piece[0] & ~before);
    int behind = first + count == to + 7 >> 3 ? 0xff >> ((to - 1 & 7) + 1) : 0;
    piece[count - 1] = (byte) (outside ? piece[count - 1] | behind : piece[count - 1] & ~behind);
    int whole = count + 7 & ~7;
    for (int i = count; i < whole; i++) {
      piece[i] = (byte) (outside ? 0xff : 0);
    }
    return whole;
  }

  /** How many bits are 1. */
  long count() {
    byte[] piece = x.scratch.bytes(PIECE);
    x.announcePass((to - from) / 8);
    long ones = 0;
    for (long bit = from; bit < to; bit = (bit >> 3) + PIECE << 3) {
      int length = read(bit, piece, false);
      for (int i = 0; i < length; i += 8) {
        ones += Long.bitCount((long) LONG.get(piece, i));
      }
    }
    return ones;
  }

  /** The first bit that is 1, or 0; -1 when there is none. */
  long find(boolean one) {
    byte[] piece = x.scratch.bytes(PIECE);
    for (long bit = from; bit < to; bit = (bit >> 3) + PIECE << 3) {
      int length = read(bit, piece, !one);
      for (int i = 0; i < length; i += 8) {
        long word = (long) LONG.get(piece, i);
        int zeros = Long.numberOfLeadingZeros(one ? word : ~word);
        if (zeros < 64) {
          return (bit >> 3 << 3) + 8L * i + zeros;
        }
      }
    }
    return -1;
  }
}
