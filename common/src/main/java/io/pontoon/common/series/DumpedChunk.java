package io.pontoon.common.series;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * A chunk of samples in Redis's dump format: plain pairs, or the bit stream of the Gorilla paper
 * (Pelkonen et al., VLDB 2015) in little-endian words, lowest bit first.
 */
@NullMarked
public final class DumpedChunk {
  /** The size of an uncompressed sample. */
  public static final int PLAIN_BYTES = 16;

  /** The most bytes that a compressed sample takes. */
  public static final int SAMPLE_BYTES_MAX = 19;

  /**
   * The width in bits of a timestamp's delta-of-delta, indexed by the number of one bits that
   * precede it.
   */
  private static final int[] TIME_WIDTHS = {0, 5, 8, 11, 15, 32, 64};

  private static final int LEADING_BITS = 5;
  private static final int WIDTH_BITS = 6;

  private final ByteBuffer words;
  private long position;

  // The previous sample, and the range of bits in which the last two values differed.
  private long time;
  private long interval;
  private long valueBits;
  private int leading = 32;
  private int trailing = 32;

  private DumpedChunk(byte[] bytes) {
    words = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads all chunks of a dump, and checks that their samples ascend. */
  public static void readAll(SeriesDump dump, ModuleInput in, SampleSink sink) {
    long[] previous = {-1};
    SampleSink checked =
        (time, value) -> {
          SeriesDump.require(time > previous[0]);
          previous[0] = time;
          return sink.accept(time, value);
        };
    for (long left = dump.chunks; left > 0; left--) {
      if (in.encoding() < SeriesDump.WITH_CHUNKS) {
        checked.accept(in.readUnsigned(), in.readDouble());
      } else if (dump.options.isCompressed()) {
        readCompressed(in, checked);
      } else {
        readPlain(in, checked);
      }
    }
  }

  private static void readPlain(ModuleInput in, SampleSink sink) {
    in.readUnsigned(); // The first timestamp, repeated in the data.
    long count = SeriesDump.natural(in);
    long size = in.readUnsigned();
    ByteBuffer data = new DumpedChunk(in.readString()).words;
    SeriesDump.require(size == data.limit() && count <= size / PLAIN_BYTES);
    for (; count > 0; count--) {
      sink.accept(data.getLong(), data.getDouble());
    }
  }

  private static void readCompressed(ModuleInput in, SampleSink sink) {
    in.readUnsigned(); // The size, equal to the data's length.
    long count = SeriesDump.natural(in);
    long bits = SeriesDump.natural(in);
    long firstBits = in.readUnsigned();
    long firstTime = in.readUnsigned();
    for (int field = 0; field < 5; field++) {
      in.readUnsigned(); // The encoder's state, implied by the data.
    }
    byte[] data = in.readString();
    SeriesDump.require(data.length > 0 && bits <= (long) Byte.SIZE * data.length);
    // The padding lets a damaged last sample be read before it is rejected.
    int used = (int) (bits / Byte.SIZE);
    DumpedChunk chunk = new DumpedChunk(Arrays.copyOf(data, used + 2 * SAMPLE_BYTES_MAX));
    chunk.time = firstTime;
    chunk.valueBits = firstBits;
    for (long i = 0; i < count; i++) {
      if (i > 0) {
        chunk.readSample();
        SeriesDump.require(chunk.position <= bits);
      }
      sink.accept(chunk.time, Double.longBitsToDouble(chunk.valueBits));
    }
  }

  private void readSample() {
    int ones = 0;
    while (ones < TIME_WIDTHS.length - 1 && take(1) == 1) {
      ones++;
    }
    interval += signed(take(TIME_WIDTHS[ones]), TIME_WIDTHS[ones]);
    time += interval;
    if (take(1) == 1) {
      if (take(1) == 1) {
        leading = (int) take(LEADING_BITS);
        trailing = Long.SIZE - leading - 1 - (int) take(WIDTH_BITS);
        SeriesDump.require(trailing >= 0);
      }
      valueBits ^= take(Long.SIZE - leading - trailing) << trailing;
    }
  }

  /**
   * Writes samples as one chunk. The chunk always has spare room for one more sample, because Redis
   * requires even an empty chunk to have room.
   */
  public static void write(Samples samples, boolean isCompressed, ModuleOutput out) {
    int count = samples.size();
    DumpedChunk chunk = new DumpedChunk(new byte[(count + 2) * SAMPLE_BYTES_MAX]);
    long firstTime = count == 0 ? 0 : samples.time(0);
    long firstBits = count == 0 ? 0 : Double.doubleToLongBits(samples.value(0));
    chunk.time = firstTime;
    chunk.valueBits = firstBits;
    for (int i = 0; i < count; i++) {
      long bits = Double.doubleToLongBits(samples.value(i));
      if (!isCompressed) {
        chunk.put(samples.time(i), Long.SIZE);
        chunk.put(bits, Long.SIZE);
      } else if (i > 0) {
        chunk.writeTime(samples.time(i));
        chunk.writeValue(bits);
      }
    }
    int size = chunk.wordAt() + PLAIN_BYTES;
    if (isCompressed) {
      LongStream.of(size, count, chunk.position, firstBits, firstTime).forEach(out::writeUnsigned);
      LongStream.of(chunk.time, chunk.interval, chunk.valueBits, chunk.leading, chunk.trailing)
          .forEach(out::writeUnsigned);
    } else {
      LongStream.of(firstTime, count, size).forEach(out::writeUnsigned);
    }
    out.beginString(size);
    out.append(chunk.words.array(), chunk.words.arrayOffset(), size);
  }

  private void writeTime(long next) {
    long change = next - time - interval;
    int ones = 0;
    while (signed(change, TIME_WIDTHS[ones]) != change) {
      ones++;
    }
    put((1L << ones) - 1, Math.min(ones + 1, TIME_WIDTHS.length - 1));
    put(change, TIME_WIDTHS[ones]);
    interval += change;
    time = next;
  }

  private void writeValue(long bits) {
    long difference = bits ^ valueBits;
    valueBits = bits;
    put(difference == 0 ? 0 : 1, 1);
    if (difference == 0) {
      return;
    }
    int above = Math.min(Long.numberOfLeadingZeros(difference), (1 << LEADING_BITS) - 1);
    int below = Long.numberOfTrailingZeros(difference);
    int wasted = above - leading + below - trailing;
    boolean keepsWindow =
        above >= leading && below >= trailing && wasted < LEADING_BITS + WIDTH_BITS;
    put(keepsWindow ? 0 : 1, 1);
    if (!keepsWindow) {
      leading = above;
      trailing = below;
      put(leading, LEADING_BITS);
      put(Long.SIZE - 1L - leading - trailing, WIDTH_BITS);
    }
    put(difference >>> trailing, Long.SIZE - leading - trailing);
  }

  private int wordAt() {
    return (int) (position / Long.SIZE) * Long.BYTES;
  }

  private long take(int width) {
    int shift = (int) (position % Long.SIZE);
    long bits = words.getLong(wordAt()) >>> shift;
    if (shift + width > Long.SIZE) {
      bits |= words.getLong(wordAt() + Long.BYTES) << -shift;
    }
    position += width;
    return lowest(bits, width);
  }

  private void put(long value, int width) {
    int shift = (int) (position % Long.SIZE);
    long bits = lowest(value, width);
    words.putLong(wordAt(), words.getLong(wordAt()) | (bits << shift));
    if (shift + width > Long.SIZE) {
      words.putLong(wordAt() + Long.BYTES, bits >>> -shift);
    }
    position += width;
  }

  private static long lowest(long bits, int width) {
    return width == 0 ? 0 : (bits << -width) >>> -width;
  }

  private static long signed(long bits, int width) {
    return width == 0 ? 0 : (bits << -width) >> -width;
  }
}
