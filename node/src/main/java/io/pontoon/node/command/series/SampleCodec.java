package io.pontoon.node.command.series;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.series.Samples;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Encodes each sample by its difference from the one before. Measured values are mostly short
 * decimals, whose bits differ widely although their digits do not. So a value is stored as an
 * integer number of tenths, hundredths and so on where that is exact, and a regular sample with a
 * small change takes one byte.
 *
 * <p>A sample begins with a varint whose lowest bit says that the change of the interval follows.
 * If its next bit is 0, the rest is the change of the digits. Otherwise the rest is a new scale or
 * a shift, and the new digits or the shifted XOR of the value's bits follow.
 */
@NullMarked
final class SampleCodec {
  /** The length of what {@link #writeState} writes. */
  static final int STATE_BYTES = 4 * Long.BYTES + 1;

  private static final int NEW_INTERVAL = 1;
  private static final int ESCAPE = 2;
  private static final int FLAG_BITS = 2;
  private static final int SHIFT_UNIT = 4;
  private static final double[] POWERS = {1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9};
  private static final double DIGITS_MAX = 1e15;
  private static final long INEXACT = Long.MIN_VALUE;

  private long time;
  private long interval;
  private long valueBits;
  private long digits;
  private int scale;

  void readState(ByteBuffer in) {
    time = in.getLong();
    interval = in.getLong();
    valueBits = in.getLong();
    digits = in.getLong();
    scale = in.get();
  }

  void writeState(ByteBuffer out) {
    out.putLong(time).putLong(interval).putLong(valueBits).putLong(digits).put((byte) scale);
  }

  void write(long nextTime, double value, ByteWriter out) {
    long change = nextTime - time - interval;
    int flags = change == 0 ? 0 : NEW_INTERVAL;
    long next = digits(value, scale);
    if (next == INEXACT) {
      writeEscaped(value, flags | ESCAPE, out);
    } else {
      out.putVarint((zigzag(next - digits) << FLAG_BITS) | flags);
      digits = next;
    }
    if (change != 0) {
      out.putVarint(zigzag(change));
    }
    interval += change;
    time = nextTime;
    valueBits = Double.doubleToLongBits(value);
  }

  private void writeEscaped(double value, int flags, ByteWriter out) {
    // Try the finest decimal scale that the value's magnitude allows. If that is inexact, so are
    // all other scales.
    int finest = POWERS.length - 1;
    while (finest > 0 && Math.abs(value) * POWERS[finest] >= DIGITS_MAX) {
      finest--;
    }
    if (digits(value, finest) == INEXACT) {
      long difference = Double.doubleToLongBits(value) ^ valueBits;
      int shift = Long.numberOfTrailingZeros(difference) / SHIFT_UNIT;
      out.putByte(((POWERS.length + shift) << FLAG_BITS) | flags);
      out.putVarint(difference >>> (SHIFT_UNIT * shift));
      return;
    }
    scale = 0;
    while (digits(value, scale) == INEXACT) {
      scale++;
    }
    digits = digits(value, scale);
    out.putByte((scale << FLAG_BITS) | flags);
    out.putVarint(zigzag(digits));
  }

  private static long digits(double value, int scale) {
    double scaled = Math.rint(value * POWERS[scale]);
    long whole = (long) scaled;
    boolean isExact =
        Math.abs(scaled) < DIGITS_MAX && Double.compare((double) whole / POWERS[scale], value) == 0;
    return isExact ? whole : INEXACT;
  }

  /** Decodes all samples that one codec instance has written, and appends them to {@code to}. */
  static void read(ByteReader in, Samples to) {
    long time = 0;
    long interval = 0;
    long digits = 0;
    double power = 1;
    double value = 0;
    while (in.hasMore()) {
      long head = in.nextVarint();
      long rest = head >>> FLAG_BITS;
      if ((head & ESCAPE) == 0) {
        digits += unzigzag(rest);
        value = (double) digits / power;
      } else if (rest < POWERS.length) {
        power = POWERS[(int) rest];
        digits = unzigzag(in.nextVarint());
        value = (double) digits / power;
      } else {
        long difference = in.nextVarint() << (SHIFT_UNIT * (rest - POWERS.length));
        value = Double.longBitsToDouble(Double.doubleToLongBits(value) ^ difference);
      }
      interval += (head & NEW_INTERVAL) == 0 ? 0 : unzigzag(in.nextVarint());
      time += interval;
      to.add(time, value);
    }
  }

  private static long zigzag(long number) {
    return (number << 1) ^ (number >> 63);
  }

  private static long unzigzag(long number) {
    return (number >>> 1) ^ -(number & 1);
  }
}
