package io.pontoon.node.command.sketch;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.string.MurmurHash;
import io.pontoon.node.command.type.DumpOutput;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * A count-min sketch (Cormode and Muthukrishnan, 2005). The body holds rows of unsigned 32-bit
 * counters. An item has one counter in each row, and its estimate is the smallest of them.
 */
@NullMarked
final class CountMin {
  /** Counters saturate at this value. */
  static final long COUNTER_MAX = 0xffff_ffffL;

  private static final int WIDTH = 0;
  private static final int DEPTH = 1;
  private static final int TOTAL = 2;

  private static final int BLOCK = SketchValue.PAGE / Integer.BYTES;

  final SketchValue value;
  final int width;
  final int depth;

  CountMin(SketchValue value) {
    this.value = value;
    width = (int) value.field(WIDTH);
    depth = (int) value.field(DEPTH);
  }

  /**
   * Creates a sketch. Its dump must fit into one RESTORE command, because no command can load it in
   * pieces.
   */
  static SketchValue create(Execution x, long width, long depth, long total) {
    Checks.size(
        bytes(width, depth), x.limits.unpackedMax(), "CMS: Insufficient memory to create the key");
    return SketchValue.create(
        x, SketchKind.COUNT_MIN, (long) bytes(width, depth), width, depth, total);
  }

  private static double bytes(long width, long depth) {
    return (double) width * (double) depth * Integer.BYTES;
  }

  /** Checks the structure of a stored sketch, and returns the length of its body in bytes. */
  static long check(SketchCheck sketch) {
    require(sketch.field(WIDTH) > 0 && sketch.field(DEPTH) > 0, "its head is malformed");
    return (long) bytes(sketch.field(WIDTH), sketch.field(DEPTH));
  }

  static Runnable restore(Execution x, ModuleInput in) {
    long width = in.readUnsigned();
    long depth = in.readUnsigned();
    long total = in.readUnsigned();
    byte[] counters = in.readString();
    Checks.intact(
        width > 0
            && depth > 0
            && bytes(width, depth) == counters.length
            && counters.length <= x.limits.unpackedMax());
    return () -> create(x, width, depth, total).write(0, counters, 0, counters.length);
  }

  boolean dump(ModuleOutput out, DumpOutput to) {
    LongStream.of(width, depth, total()).forEach(out::writeUnsigned);
    return value.dump(0, (int) bytes(width, depth), out, to);
  }

  /** The sum of all increments. */
  long total() {
    return value.field(TOTAL);
  }

  /**
   * The index of argument {@code item}'s counter for one row, in a table whose rows have {@code
   * width} counters.
   */
  static int cell(Args args, int item, int row, int width) {
    return row * width
        + Integer.remainderUnsigned(
            MurmurHash.of32(args.array(), args.offset(item), args.length(item), row), width);
  }

  /**
   * Adds to the counters of argument {@code item}, and returns its estimate. An increment of 0 only
   * reads the estimate.
   */
  long add(Args args, int item, long increment) {
    long least = COUNTER_MAX;
    for (int row = 0; row < depth; row++) {
      int at = cell(args, item, row, width) * Integer.BYTES;
      long count = value.getUnsigned(at);
      if (increment > 0) {
        count += Math.min(increment, COUNTER_MAX - count);
        value.putInt(at, (int) count);
      }
      least = Math.min(least, count);
    }
    value.addToField(TOTAL, increment);
    return least;
  }

  /**
   * Sets the counters to a weighted sum of sketches, which may include this one.
   *
   * @throws ArithmeticException before any change, if a sum is out of range
   */
  void merge(List<CountMin> sources, long[] weights) {
    long total = 0;
    for (int i = 0; i < weights.length; i++) {
      total = Math.addExact(total, Math.multiplyExact(sources.get(i).total(), weights[i]));
    }
    checkRange(total, Long.MAX_VALUE);
    sum(sources, weights, false);
    sum(sources, weights, true);
    value.setField(TOTAL, total);
  }

  private void sum(List<CountMin> sources, long[] weights, boolean stores) {
    long[] sums = new long[BLOCK];
    ByteBuffer page = ByteBuffer.allocate(SketchValue.PAGE).order(ByteOrder.nativeOrder());
    for (int first = 0; first < width * depth; first += BLOCK) {
      Arrays.fill(sums, 0);
      for (int source = 0; source < weights.length; source++) {
        sources.get(source).addBlock(first, weights[source], page, sums, 0);
      }
      for (int i = 0; i < BLOCK; i++) {
        checkRange(sums[i], COUNTER_MAX);
        page.putInt(i * Integer.BYTES, (int) sums[i]);
      }
      if (stores) {
        value.write(first * Integer.BYTES, page.array(), 0, page.capacity());
      }
    }
  }

  @SuppressWarnings("ByteBufferBackingArray") // The buffer is a whole array of its own.
  private void addBlock(int first, long weight, ByteBuffer page, long[] sums, int at) {
    value.read(first * Integer.BYTES, page.array(), 0, page.capacity());
    for (int i = 0; i < Math.min(BLOCK, sums.length - at); i++) {
      long count = Integer.toUnsignedLong(page.getInt(i * Integer.BYTES));
      sums[at + i] = Math.addExact(sums[at + i], Math.multiplyExact(count, weight));
    }
  }

  /** Adds each weighted counter to its sum; throws an {@link ArithmeticException} on overflow. */
  void addTo(long[] sums, long weight) {
    ByteBuffer page = ByteBuffer.allocate(SketchValue.PAGE).order(ByteOrder.nativeOrder());
    for (int first = 0; first < sums.length; first += BLOCK) {
      addBlock(first, weight, page, sums, first);
    }
  }

  /** Sets all counters; throws as {@link #merge} does. */
  void assign(long[] sums, long total) {
    checkRange(total, Long.MAX_VALUE);
    ByteBuffer body = ByteBuffer.allocate(sums.length * Integer.BYTES);
    body.order(ByteOrder.nativeOrder());
    for (long sum : sums) {
      checkRange(sum, COUNTER_MAX);
      body.putInt((int) sum);
    }
    value.write(0, body.array(), 0, body.capacity());
    value.setField(TOTAL, total);
  }

  private static void checkRange(long sum, long most) {
    if (sum < 0 || sum > most) {
      throw new ArithmeticException();
    }
  }
}
