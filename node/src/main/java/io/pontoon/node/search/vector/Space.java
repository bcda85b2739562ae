package io.pontoon.node.search.vector;

import io.pontoon.node.distance.SplitFloats;
import io.pontoon.node.distance.Sums;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Measures distances from one origin to stored vectors, and counts the work of an index. A unit of
 * work is about a nanosecond.
 */
@NullMarked
final class Space {
  private static final int PIECE = 256;
  private static final int CACHE_LINE = 64;
  private static final int PREFETCHED_BYTES = 8192;

  /**
   * The smallest dimension that uses {@link SplitFloats}. Shorter vectors span too few cache lines
   * to benefit.
   */
  private static final int SPLIT_DIMENSION_MIN = 128;

  /**
   * The smallest dimension that uses partial distances. A quarter of a shorter vector predicts its
   * distance too poorly.
   */
  private static final int PARTIAL_DIMENSION_MIN = 512;

  /**
   * The smallest distance that is computed from the floats' upper halves, which are too coarse to
   * order closer neighbors.
   */
  private static final float COARSE_FROM = 0.02f;

  /**
   * An upper bound on how much dropping the floats' lower halves lengthens the difference of two
   * vectors.
   */
  private static final float COARSE_ERROR = 0.012f;

  private final VectorType type;
  private final Metric metric;
  private final int dimension;
  private final int blobBytes;
  private final int distanceWork;
  private final int partialDimension;

  /**
   * Whether vectors are stored as {@link SplitFloats}. The error of that layout is bounded only for
   * unit vectors.
   */
  private final boolean isSplit;

  private final Sums sums = new Sums();
  private final short[] halves;
  private final float[] widened;

  /**
   * Native scratch memory. It holds a query vector, followed by the origin and one other vector,
   * both converted to floats.
   */
  private long scratch;

  private long origin;
  private long work;

  /** Written only so that the compiler keeps the reads of {@link #prefetch}. */
  @SuppressWarnings("UnusedVariable")
  private int prefetched;

  Space(VectorOptions options) {
    type = options.type();
    metric = options.metric();
    dimension = options.dimension();
    blobBytes = options.blobBytes();
    distanceWork = 60 + Math.max(blobBytes, dimension * Float.BYTES) / 10;
    isSplit =
        options.hnsw()
            && type == VectorType.FLOAT32
            && metric == Metric.COSINE
            && dimension >= SPLIT_DIMENSION_MIN
            && SplitFloats.fits(dimension);
    boolean hasPartials =
        type == VectorType.FLOAT32 && metric != Metric.IP && dimension >= PARTIAL_DIMENSION_MIN;
    partialDimension = hasPartials ? (dimension / 4) & -(CACHE_LINE / Short.BYTES) : 0;
    halves = new short[isHalf() ? PIECE : 0];
    widened = new float[halves.length];
  }

  int storedBytes() {
    return blobBytes + (metric == Metric.COSINE && type.isInteger() ? Float.BYTES : 0);
  }

  /**
   * The form in which a vector is stored and searched for. For the cosine it is scaled to length
   * one; a vector of integers is followed by its length instead.
   */
  byte[] prepare(byte[] blob) {
    if (blob.length != blobBytes) {
      throw new IllegalArgumentException("a vector of " + blob.length + " bytes, not " + blobBytes);
    }
    if (metric != Metric.COSINE) {
      return blob;
    }
    byte[] prepared = Arrays.copyOf(blob, storedBytes());
    ByteBuffer elements = ByteBuffer.wrap(prepared).order(ByteOrder.LITTLE_ENDIAN);
    if (type == VectorType.FLOAT32) {
      normalizeFloats(elements);
      if (isSplit) {
        SplitFloats.split(elements.asIntBuffer());
      }
      return prepared;
    }
    double squares = 0;
    for (int i = 0; i < dimension; i++) {
      double element = type.get(elements, i);
      squares += element * element;
    }
    double length = type == VectorType.FLOAT64 ? Math.sqrt(squares) : (float) Math.sqrt(squares);
    if (type.isInteger()) {
      elements.putFloat(blobBytes, (float) length);
    } else {
      for (int i = 0; i < dimension; i++) {
        type.put(elements, i, type.get(elements, i) / length);
      }
    }
    return prepared;
  }

  /** Normalizes the most common type in dedicated loops, which the compiler can vectorize. */
  private void normalizeFloats(ByteBuffer elements) {
    float[] values = new float[dimension];
    elements.asFloatBuffer().get(values);
    double squares = 0;
    for (float value : values) {
      squares += (double) value * value;
    }
    float length = (float) Math.sqrt(squares);
    for (int i = 0; i < values.length; i++) {
      values[i] /= length;
    }
    elements.asFloatBuffer().put(values);
  }

  void setOrigin(byte[] prepared) {
    NativeMemory.copyIn(prepared, 0, scratch(), prepared.length);
    setOrigin(scratch());
  }

  void setOrigin(long vector) {
    origin = isHalf() ? widen(vector, 0) : vector;
  }

  /**
   * Brings vectors into the cache. Java has no prefetch instruction, but these reads are
   * independent, so their cache misses overlap: that saves a third of a walk's time.
   */
  void prefetch(long[] vectors, int count) {
    prefetch(vectors, count, isSplit ? blobBytes / 2 : blobBytes);
  }

  private void prefetch(long[] vectors, int count, int length) {
    int sum = 0;
    int bytes = Math.min(length, PREFETCHED_BYTES);
    for (int at = 0; at < bytes; at += CACHE_LINE) {
      for (int i = 0; i < count; i++) {
        sum += NativeMemory.getByte(vectors[i] + at);
      }
    }
    prefetched = sum;
  }

  /** The share of a vector's elements that {@link #partialDistances} reads, or 0 if it cannot. */
  float partialShare() {
    return (float) partialDimension / dimension;
  }

  /** Measures what the first cache lines of each vector contribute to its distance. */
  void partialDistances(long[] vectors, int count, float[] into) {
    prefetch(vectors, count, partialDimension * (isSplit ? Short.BYTES : Float.BYTES));
    work += (long) count * distanceWork / 5;
    for (int i = 0; i < count; i++) {
      float squares =
          isSplit
              ? sums.coarseSquares(origin, vectors[i], partialDimension)
              : sums.floats(origin, vectors[i], partialDimension, true);
      into[i] = metric == Metric.COSINE ? squares / 2 : squares;
    }
  }

  double distanceTo(long vector) {
    work += distanceWork;
    if (isSplit) {
      return 1 - sums.splitProducts(origin, vector, dimension);
    }
    boolean squares = metric == Metric.L2;
    if (type == VectorType.FLOAT64) {
      double sum = sums.doubles(origin, vector, dimension, squares);
      return squares ? sum : 1 - sum;
    }
    if (type.isInteger()) {
      return integerDistance(vector);
    }
    float sum = sums.floats(origin, isHalf() ? widen(vector, 1) : vector, dimension, squares);
    return squares ? sum : 1 - sum;
  }

  /** The most by which {@link #graphDistanceTo} exceeds a distance of this size. */
  float graphError(float distance) {
    return isSplit && distance >= COARSE_FROM / 2
        ? COARSE_ERROR * (float) Math.sqrt(2 * Math.min(distance, 2))
        : 0;
  }

  /** The distance as the graph orders it: a float that is never NaN. */
  float graphDistanceTo(long vector) {
    if (isSplit) {
      work += distanceWork * 2 / 3;
      float coarse = sums.coarseSquares(origin, vector, dimension) / 2;
      if (coarse >= COARSE_FROM) {
        return coarse;
      }
    }
    float distance = (float) distanceTo(vector);
    return Float.isNaN(distance) ? Float.POSITIVE_INFINITY : distance;
  }

  private float integerDistance(long vector) {
    int sum =
        metric == Metric.HAMMING
            ? Sums.differentBits(origin, vector, dimension)
            : sums.bytes(origin, vector, dimension, metric == Metric.L2, type == VectorType.INT8);
    return switch (metric) {
      case L2, HAMMING -> (float) sum;
      case IP -> (float) (1 - sum);
      case COSINE -> 1 - (float) sum / (length(origin) * length(vector));
    };
  }

  private float length(long vector) {
    return Float.intBitsToFloat(NativeMemory.getInt(vector + blobBytes));
  }

  private boolean isHalf() {
    return type == VectorType.FLOAT16 || type == VectorType.BFLOAT16;
  }

  private long widen(long vector, int place) {
    long to = scratch() + blobBytes + (long) place * dimension * Float.BYTES;
    for (int at = 0; at < dimension; at += PIECE) {
      int count = Math.min(PIECE, dimension - at);
      Sums.read(vector + (long) at * Short.BYTES, halves, count);
      if (type == VectorType.FLOAT16) {
        for (int i = 0; i < count; i++) {
          widened[i] = Float.float16ToFloat(halves[i]);
        }
      } else {
        for (int i = 0; i < count; i++) {
          widened[i] = Float.intBitsToFloat(halves[i] << 16);
        }
      }
      Sums.write(widened, to + (long) at * Float.BYTES, count);
    }
    return to;
  }

  private long scratch() {
    if (scratch == 0) {
      long bytes = storedBytes() + (isHalf() ? 2L * dimension * Float.BYTES : 0);
      scratch = NativeMemory.allocateAligned(CACHE_LINE, (bytes + CACHE_LINE - 1) & -CACHE_LINE);
    }
    return scratch;
  }

  /** The total work so far. */
  long work() {
    return work;
  }

  void charge(long units) {
    work += units;
  }

  /** The value of {@link #work} at which a budget is used up. */
  long limit(long budget) {
    return work + Math.clamp(budget, 1, Long.MAX_VALUE / 2);
  }

  /** Frees the native memory. The space stays usable. */
  void clear() {
    NativeMemory.free(scratch);
    scratch = 0;
  }
}
