package io.pontoon.common.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * Everything about a cuckoo filter except its fingerprints. The filter is a chain of layers, each
 * {@code expansion} times as large as the one before.
 *
 * @param buckets of the first layer
 * @param deletes since the last compaction
 * @param kicksMax how many fingerprints an insertion may displace
 */
@NullMarked
public record CuckooHeader(
    long items,
    long buckets,
    long deletes,
    long layers,
    long bucketSize,
    long kicksMax,
    long expansion) {
  /** The version of the dumped form. */
  public static final int ENCODING = 4;

  /** The length of the first chunk of CF.SCANDUMP. */
  public static final int CHUNK_BYTES = 38;

  public static final int BUCKET_SIZE_MAX = 255;
  public static final int KICKS_MAX = 65_535;
  public static final int LAYERS_MAX = 65_535;
  public static final int EXPANSION_MAX = 32_768;

  /** Reads the first chunk of CF.SCANDUMP. The result may not be {@link #isValid valid}. */
  public static CuckooHeader ofChunk(byte[] chunk) {
    ByteBuffer in = ByteBuffer.wrap(chunk).order(ByteOrder.LITTLE_ENDIAN);
    return new CuckooHeader(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getChar(),
        in.getChar(),
        in.getChar());
  }

  public byte[] chunk() {
    ByteBuffer out = ByteBuffer.allocate(CHUNK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(items).putLong(buckets).putLong(deletes).putLong(layers);
    return out.putChar((char) bucketSize)
        .putChar((char) kicksMax)
        .putChar((char) expansion)
        .array();
  }

  /**
   * Whether the header is valid. A fingerprint's other bucket can be computed only if each layer's
   * size is a power of two.
   */
  public boolean isValid() {
    return isUpTo(buckets, 1L << 40)
        && Long.bitCount(buckets) == 1
        && isUpTo(layers, LAYERS_MAX)
        && isUpTo(bucketSize, BUCKET_SIZE_MAX)
        && isUpTo(kicksMax, KICKS_MAX)
        && (expansion == 0
            ? layers == 1
            : isUpTo(expansion, EXPANSION_MAX) && Long.bitCount(expansion) == 1);
  }

  private static boolean isUpTo(long number, long most) {
    return number >= 1 && number <= most;
  }

  /**
   * The total bytes of the layers before {@code layer}; {@link Long#MAX_VALUE} if that overflows.
   */
  public long start(long layer) {
    if (expansion <= 1) {
      return buckets * bucketSize * layer;
    }
    double growth = Math.scalb(1.0, Long.numberOfTrailingZeros(expansion) * (int) layer);
    return (long) ((growth - 1) / (double) (expansion - 1) * (double) (buckets * bucketSize));
  }

  public long bytes(int layer) {
    return start(layer + 1L) - start(layer);
  }

  /** The bytes of all layers. */
  public long bytes() {
    return start(layers);
  }

  /**
   * Reads and validates a dumped filter.
   *
   * @param content receives the fingerprints of each layer
   */
  public static CuckooHeader read(ModuleInput in, List<byte[]> content) {
    long layers = in.readUnsigned();
    long buckets = in.readUnsigned();
    CuckooHeader header =
        new CuckooHeader(
            in.readUnsigned(),
            buckets,
            in.readUnsigned(),
            layers,
            in.readUnsigned(),
            in.readUnsigned(),
            in.readUnsigned());
    boolean isValid = header.isValid();
    for (int layer = 0; isValid && layer < layers; layer++) {
      long bytes = in.readUnsigned() * header.bucketSize;
      content.add(in.readString());
      isValid = bytes == header.bytes(layer) && bytes == content.getLast().length;
    }
    if (!isValid) {
      throw new RdbException("a cuckoo filter is damaged");
    }
    return header;
  }

  /**
   * Writes the fields of the dumped form.
   *
   * @param writeLayer writes a layer to {@code out} as a string; false ends the writing
   * @return false if {@code writeLayer} did
   */
  public boolean write(ModuleOutput out, IntPredicate writeLayer) {
    LongStream.of(layers, buckets, items, deletes, bucketSize, kicksMax, expansion)
        .forEach(out::writeUnsigned);
    for (int layer = 0; layer < layers; layer++) {
      out.writeUnsigned(bytes(layer) / bucketSize);
      if (!writeLayer.test(layer)) {
        return false;
      }
    }
    return true;
  }
}
