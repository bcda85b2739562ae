package io.pontoon.common.series;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import org.jspecify.annotations.NullMarked;

/** A value at a time in milliseconds. */
@NullMarked
public record Sample(long time, double value) {
  /** The value at a time on the straight line through this sample and another. */
  public double interpolate(Sample other, long at) {
    return other.time < time
        ? other.interpolate(this, at)
        : value + (double) (at - time) * (other.value - value) / (double) (other.time - time);
  }

  public static Sample read(ByteReader in) {
    return new Sample(in.nextLong(), Double.longBitsToDouble(in.nextLong()));
  }

  public void write(ByteWriter out) {
    out.putLong(time);
    out.putLong(Double.doubleToLongBits(value));
  }
}
