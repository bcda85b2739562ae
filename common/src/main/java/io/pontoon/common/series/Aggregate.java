package io.pontoon.common.series;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The running state of one {@link Aggregation} over the samples of a bucket. */
@NullMarked
public final class Aggregate {
  private final Aggregation type;
  private long count;

  /** The sum, the maximum, the first or last value, or for TWA the area so far. */
  private double primary;

  /** The minimum, the sum of squares, or for TWA the previous value. */
  private double secondary;

  /** For AVG, whether the sum has overflowed, so {@link #primary} is the mean. */
  private boolean isMean;

  /**
   * For TWA: the time at which the area begins, and the time of the previous value (-1 if there is
   * none).
   */
  private long firstTime;

  private long previousTime = -1;

  public Aggregate(Aggregation type) {
    this.type = type;
    primary = Double.NaN;
    begin(0, null);
  }

  public Aggregation type() {
    return type;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /**
   * Begins the next bucket. Only TWA uses the parameters.
   *
   * @param edge the time at which the scan enters the bucket
   * @param before the sample before that edge
   */
  public void begin(long edge, @Nullable Sample before) {
    count = 0;
    isMean = false;
    secondary = 0;
    switch (type) {
      case MIN, MAX, RANGE -> {
        primary = -Double.MAX_VALUE;
        secondary = Double.MAX_VALUE;
      }
      case LAST -> {} // An empty bucket repeats the value before it.
      case TWA -> {
        primary = 0;
        firstTime = edge;
        previousTime = before == null || Double.isNaN(before.value()) ? -1 : before.time();
        secondary = before == null ? 0 : before.value();
      }
      default -> primary = 0;
    }
  }

  /**
   * Begins the next bucket that has samples. For TWA, the last sample of the bucket that has just
   * ended serves as the sample before {@code edge}.
   */
  public void beginNext(long edge) {
    begin(edge, type == Aggregation.TWA && count > 0 ? previous() : null);
  }

  private Sample previous() {
    return new Sample(previousTime, secondary);
  }

  public void add(long time, double value) {
    if (!type.takes(value)) {
      return;
    }
    count++;
    switch (type) {
      case MIN, MAX, RANGE -> {
        primary = value > primary ? value : primary;
        secondary = value < secondary ? value : secondary;
      }
      case SUM -> primary += value;
      case AVG -> addToAverage(value);
      case COUNT, COUNTNAN, COUNTALL -> primary++;
      case FIRST -> primary = count == 1 ? value : primary;
      case LAST -> primary = value;
      case STD_P, STD_S, VAR_P, VAR_S -> {
        primary += value;
        secondary += value * value;
      }
      case TWA -> addToArea(time, value);
    }
  }

  /**
   * Sets the state from a known result. Valid only for aggregations whose result is their entire
   * state.
   */
  void assume(double result) {
    count = 1;
    primary = result;
    secondary = result;
  }

  private void addToAverage(double value) {
    double sum = primary + value;
    if ((!isMean && Double.isFinite(sum)) || !Double.isFinite(primary) || !Double.isFinite(value)) {
      primary = sum;
    } else {
      double mean = isMean ? primary : primary / (double) (count - 1);
      primary = mean + (value / (double) count - mean / (double) count);
      isMean = true;
    }
  }

  private void addToArea(long time, double value) {
    if (count > 1) {
      primary += trapezoid(secondary, value, time - previousTime);
    } else if (previousTime >= 0) {
      double atEdge = previous().interpolate(new Sample(time, value), firstTime);
      primary += trapezoid(atEdge, value, time - firstTime);
    } else {
      firstTime = time;
    }
    previousTime = time;
    secondary = value;
  }

  private static double trapezoid(double one, double other, long width) {
    return (one + other) * (double) Math.abs(width) / 2;
  }

  /**
   * Like {@link #result()}, but TWA first extends its area to the bucket's edge, by interpolating
   * towards {@code after}.
   */
  public double result(long edge, @Nullable Sample after) {
    if (type != Aggregation.TWA || count == 0 || after == null || Double.isNaN(after.value())) {
      return result();
    }
    double atEdge = previous().interpolate(after, edge);
    return meanHeight(primary + trapezoid(atEdge, secondary, edge - previousTime), edge);
  }

  public double result() {
    if (count == 0) {
      return resultOfGap();
    }
    return switch (type) {
      case MAX, SUM, COUNT, COUNTNAN, COUNTALL, FIRST, LAST -> primary;
      case MIN -> secondary;
      case RANGE -> primary - secondary;
      case AVG -> isMean ? primary : primary / (double) count;
      case VAR_P -> variance();
      case VAR_S -> sampleVariance();
      case STD_P -> Math.sqrt(variance());
      case STD_S -> Math.sqrt(sampleVariance());
      case TWA -> meanHeight(primary, previousTime);
    };
  }

  /** The result of an empty bucket after this one. */
  public double resultOfGap() {
    return type == Aggregation.LAST
        ? primary
        : type == Aggregation.SUM || type.isCount() ? 0 : Double.NaN;
  }

  private double meanHeight(double area, long lastTime) {
    return lastTime == firstTime ? secondary : area / (double) Math.abs(lastTime - firstTime);
  }

  /** Computes the variance. The terms are in Redis's order, so that they round identically. */
  private double variance() {
    double n = (double) count;
    double mean = primary / n;
    return (secondary - 2 * primary * primary / n + mean * mean * n) / n;
  }

  private double sampleVariance() {
    return count == 1 ? 0 : variance() * (double) count / (double) (count - 1);
  }

  /** Always writes the same number of bytes, so that a series can update its rules in place. */
  void write(ByteWriter out) {
    out.putByte(type.code());
    out.putByte(isMean ? 1 : 0);
    out.putLong(count);
    new Sample(firstTime, primary).write(out);
    previous().write(out);
  }

  static Aggregate read(ByteReader in) {
    Aggregate read = new Aggregate(Aggregation.ofCode(in.nextByte()));
    read.isMean = in.nextByte() != 0;
    read.count = in.nextLong();
    read.firstTime = in.nextLong();
    read.primary = Double.longBitsToDouble(in.nextLong());
    read.previousTime = in.nextLong();
    read.secondary = Double.longBitsToDouble(in.nextLong());
    return read;
  }

  /** Writes the state of a rule's open bucket in Redis's format. */
  void dump(ModuleOutput out, long start, long end) {
    out.writeUnsigned(count > 0 ? 1 : 0);
    out.writeDouble(primary);
    switch (type) {
      case SUM, COUNT, COUNTNAN, COUNTALL, LAST -> {}
      case MIN, MAX, RANGE -> out.writeDouble(secondary);
      case FIRST -> out.writeUnsigned(count == 0 ? 1 : 0);
      case AVG -> {
        out.writeDouble((double) count);
        out.writeUnsigned(isMean ? 1 : 0);
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        out.writeDouble(secondary);
        out.writeUnsigned(count);
      }
      case TWA -> {
        long last = Math.max(0, previousTime);
        out.writeUnsigned(last);
        out.writeDouble(secondary);
        LongStream.of(start, end, firstTime, last, previousTime < 0 ? 1 : 0, count, 0)
            .forEach(out::writeUnsigned);
      }
    }
  }

  /** Reads what {@link #dump} writes, in any of Redis's encodings. */
  void restore(ModuleInput in) {
    int encoding = in.encoding();
    count = encoding < SeriesDump.WITH_NAN || in.readUnsigned() != 0 ? 1 : 0;
    primary = in.readDouble();
    boolean hasResetFlag = encoding >= SeriesDump.WITH_POLICY;
    switch (type) {
      case SUM, COUNT, COUNTNAN, COUNTALL, LAST -> {
        if (hasResetFlag && encoding < SeriesDump.WITHOUT_RESET_FLAGS) {
          in.readUnsigned();
        }
      }
      case MIN, MAX, RANGE -> {
        secondary = in.readDouble();
        if (encoding < SeriesDump.WITH_ALIGNMENT) {
          in.readString();
        }
      }
      case FIRST -> count = hasResetFlag && in.readUnsigned() != 0 ? 0 : 1;
      case AVG -> {
        count = (long) in.readDouble();
        isMean = encoding >= SeriesDump.WITH_OVERFLOW && in.readUnsigned() != 0;
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        secondary = in.readDouble();
        count = in.readUnsigned();
      }
      case TWA -> restoreArea(in);
    }
  }

  private void restoreArea(ModuleInput in) {
    previousTime = in.readUnsigned();
    secondary = in.readDouble();
    long start = in.readUnsigned();
    in.readUnsigned(); // Skips the bucket's end, which the rule implies.
    firstTime = in.readUnsigned();
    in.readUnsigned(); // Skips the last time, which equals the previous time.
    boolean isFirstBucket = in.readUnsigned() != 0;
    count = in.readUnsigned();
    in.readUnsigned(); // Skips the reverse flag, which a rule never sets.
    if (count == 0) {
      begin(start, isFirstBucket ? null : previous());
    }
  }
}
