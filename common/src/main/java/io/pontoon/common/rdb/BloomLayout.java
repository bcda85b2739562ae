package io.pontoon.common.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Everything about a scalable Bloom filter except its bits: a chain of layers, each sized for a
 * capacity and an error rate. It is kept as the little-endian header that BF.SCANDUMP returns in
 * Redis, and sizes layers as Redis does, so filters can move between the two. Not thread-safe.
 */
@NullMarked
public final class BloomLayout {
  /** The version of the dumped form. */
  public static final int ENCODING = 4;

  /**
   * The most hash functions, and thus the most bits that a lookup of one item reads. At the default
   * error rate, it allows 350 layers.
   */
  public static final int HASHES_MAX = 1 << 16;

  /**
   * The size limit of all bit arrays together, in bytes. Commands also apply the size limit of a
   * string, which is lower.
   */
  private static final long BYTES_MAX = 1 << 30;

  private static final int LAYERS_MAX = 2048;

  /**
   * The limit on a layer's capacity and item count. It is low enough that sums over all layers do
   * not overflow.
   */
  private static final long COUNT_MAX = 1L << 50;

  // Fields of the header.
  private static final int ITEMS = 0;
  private static final int LAYERS = 8;
  private static final int OPTIONS = 12;
  private static final int EXPANSION = 16;
  private static final int FIRST_LAYER = 20;

  // Fields of a layer.
  private static final int BYTES = 0;
  private static final int BITS = 8;
  private static final int LAYER_ITEMS = 16;
  private static final int ERROR_RATE = 24;
  private static final int BITS_PER_ITEM = 32;
  private static final int HASHES = 40;
  private static final int CAPACITY = 44;
  private static final int LOG2_BITS = 52;
  private static final int LAYER_LENGTH = 53;

  // Options.
  private static final int NOT_ROUNDED = 1;
  private static final int HASH_64 = 4;
  private static final int NON_SCALING = 8;
  private static final int ALL_OPTIONS = 15;

  // Redis rounds these two constants to 15 digits, which affects the sizes of layers.
  private static final double LN_2 = 0.693147180559945;
  private static final double LN_2_SQUARED = 0.480453013918201;

  private final byte[] header;
  private final ByteBuffer fields;

  /** Takes ownership of the array. If it is untrusted, check {@link #isValid} first. */
  public BloomLayout(byte[] header) {
    this.header = header;
    this.fields = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * The layout of a new filter. A scalable filter's first layer gets half of the error rate, so
   * that the rates of all layers add up to at most {@code errorRate}.
   */
  public static BloomLayout of(long capacity, double errorRate, int expansion, boolean scales) {
    BloomLayout empty = new BloomLayout(new byte[FIRST_LAYER]);
    empty.fields.putInt(OPTIONS, NOT_ROUNDED | HASH_64 | (scales ? 0 : NON_SCALING));
    empty.fields.putInt(EXPANSION, expansion);
    return empty.withLayer(capacity, scales ? errorRate / 2 : errorRate);
  }

  /** A copy with one more layer, which may not be {@link #isValid valid}. */
  public BloomLayout grown() {
    int last = layers() - 1;
    return withLayer(nextCapacity(capacity(last)), fields.getDouble(at(last, ERROR_RATE)) / 2);
  }

  private long nextCapacity(long capacity) {
    return (long) Math.min(COUNT_MAX, (double) capacity * expansion());
  }

  private BloomLayout withLayer(long capacity, double errorRate) {
    int layer = layers();
    double bitsPerItem = bitsPerItem(errorRate);
    long words = Math.ceilDiv(Math.clamp((long) (capacity * bitsPerItem), 1, COUNT_MAX), Long.SIZE);
    BloomLayout longer = new BloomLayout(Arrays.copyOf(header, at(layer + 1, 0)));
    longer
        .fields
        .putInt(LAYERS, layer + 1)
        .putLong(at(layer, BYTES), words * Long.BYTES)
        .putLong(at(layer, BITS), words * Long.SIZE)
        .putDouble(at(layer, ERROR_RATE), errorRate)
        .putDouble(at(layer, BITS_PER_ITEM), bitsPerItem)
        .putInt(at(layer, HASHES), hashesFor(bitsPerItem))
        .putLong(at(layer, CAPACITY), capacity);
    return longer;
  }

  private static double bitsPerItem(double errorRate) {
    return -StrictMath.log(errorRate) / LN_2_SQUARED;
  }

  private static int hashesFor(double bitsPerItem) {
    return (int) Math.ceil(LN_2 * bitsPerItem);
  }

  private static int at(int layer, int field) {
    return FIRST_LAYER + layer * LAYER_LENGTH + field;
  }

  /**
   * Whether the layout is consistent and within the bounds, and uses the 64-bit hash, as all but
   * the oldest filters do.
   */
  public boolean isValid() {
    if (header.length < FIRST_LAYER
        || layers() < 1
        || layers() > LAYERS_MAX
        || header.length != at(layers(), 0)) {
      return false;
    }
    int options = fields.getInt(OPTIONS);
    long items = 0;
    for (int layer = 0; layer < layers(); layer++) {
      if (!isValid(layer)) {
        return false;
      }
      items += items(layer);
    }
    return (options & ~ALL_OPTIONS) == 0
        && (options & HASH_64) != 0
        && (expansion() > 0 || !scales())
        && items == items()
        && hashes() <= HASHES_MAX
        && bytes() <= BYTES_MAX;
  }

  private boolean isValid(int layer) {
    double errorRate = fields.getDouble(at(layer, ERROR_RATE));
    return isWithin(1, bytes(layer), BYTES_MAX)
        && isWithin(0, header[at(layer, LOG2_BITS)], Long.SIZE - 2)
        && isWithin(1, bits(layer), bytes(layer) * Byte.SIZE)
        && isWithin(1, hashes(layer), HASHES_MAX)
        && isWithin(1, capacity(layer), COUNT_MAX)
        && isWithin(0, items(layer), COUNT_MAX)
        && errorRate > 0
        && errorRate < 1;
  }

  private static boolean isWithin(long least, long number, long most) {
    return number >= least && number <= most;
  }

  /** The header itself, not a copy. */
  public byte[] header() {
    return header;
  }

  /**
   * A copy of the header for comparisons. It omits the bits per item, which nothing reads, and
   * whose last bit depends on the platform's logarithm.
   */
  public byte[] comparableHeader() {
    BloomLayout copy = new BloomLayout(header.clone());
    for (int layer = 0; layer < layers(); layer++) {
      copy.fields.putDouble(at(layer, BITS_PER_ITEM), 0);
    }
    return copy.header;
  }

  public int layers() {
    return fields.getInt(LAYERS);
  }

  public boolean scales() {
    return (fields.getInt(OPTIONS) & NON_SCALING) == 0;
  }

  /** The factor from the capacity of one layer to that of the next. */
  public long expansion() {
    return Integer.toUnsignedLong(fields.getInt(EXPANSION));
  }

  public long items() {
    return fields.getLong(ITEMS);
  }

  public long items(int layer) {
    return fields.getLong(at(layer, LAYER_ITEMS));
  }

  public long capacity(int layer) {
    return fields.getLong(at(layer, CAPACITY));
  }

  public double errorRate(int layer) {
    return fields.getDouble(at(layer, ERROR_RATE));
  }

  /** The capacity of all layers. */
  public long capacity() {
    long sum = 0;
    for (int layer = 0; layer < layers(); layer++) {
      sum += capacity(layer);
    }
    return sum;
  }

  /** How many more items fit into the last layer. */
  public long room() {
    return Math.max(0, capacity(layers() - 1) - items(layers() - 1));
  }

  /** Counts an item that was added to the last layer. */
  public void countItem() {
    fields.putLong(ITEMS, items() + 1);
    fields.putLong(at(layers() - 1, LAYER_ITEMS), items(layers() - 1) + 1);
  }

  /**
   * The number of bits that a layer uses. In old filters it is a power of two, and the header
   * stores its logarithm.
   */
  public long bits(int layer) {
    int log2 = header[at(layer, LOG2_BITS)];
    return log2 > 0 ? 1L << log2 : fields.getLong(at(layer, BITS));
  }

  public long bytes(int layer) {
    return fields.getLong(at(layer, BYTES));
  }

  /** The bytes of all layers. */
  public long bytes() {
    long sum = 0;
    for (int layer = 0; layer < layers(); layer++) {
      sum += bytes(layer);
    }
    return sum;
  }

  public int hashes(int layer) {
    return fields.getInt(at(layer, HASHES));
  }

  /** The number of hash functions over all layers, which is the most bits that a lookup reads. */
  public int hashes() {
    int sum = 0;
    for (int layer = 0; layer < layers(); layer++) {
      sum += hashes(layer);
    }
    return sum;
  }

  /**
   * The value that {@link #hashes()} will have after the filter has grown to hold {@code newItems}
   * more items. Each new layer's hash count is computed from the error rate, as in {@link #grown}.
   * It cannot be derived from the existing layers' counts, because in a loaded filter those need
   * not match the error rate.
   */
  public int hashesAfter(long newItems) {
    int sum = hashes();
    double errorRate = fields.getDouble(at(layers() - 1, ERROR_RATE));
    long capacity = capacity(layers() - 1);
    for (long left = newItems - room(); scales() && left > 0 && sum < HASHES_MAX; ) {
      capacity = nextCapacity(capacity);
      left -= capacity;
      errorRate /= 2;
      sum += Math.min(HASHES_MAX, hashesFor(bitsPerItem(errorRate)));
    }
    return sum;
  }

  /**
   * Reads a dumped filter, which may not be {@link #isValid valid}.
   *
   * @param bits receives the bits of each layer
   */
  public static BloomLayout read(ModuleInput in, List<byte[]> bits) {
    long items = in.readUnsigned();
    int layers = (int) readAtMost(in, LAYERS_MAX);
    BloomLayout layout = new BloomLayout(new byte[at(layers, 0)]);
    ByteBuffer to = layout.fields.putLong(ITEMS, items).putInt(LAYERS, layers);
    to.putInt(OPTIONS, (int) readAtMost(in, Integer.MAX_VALUE));
    to.putInt(EXPANSION, (int) readAtMost(in, 0xffff_ffffL));
    for (int layer = 0; layer < layers; layer++) {
      to.putLong(at(layer, CAPACITY), in.readUnsigned());
      to.putDouble(at(layer, ERROR_RATE), in.readDouble());
      to.putInt(at(layer, HASHES), (int) readAtMost(in, Integer.MAX_VALUE));
      to.putDouble(at(layer, BITS_PER_ITEM), in.readDouble());
      to.putLong(at(layer, BITS), in.readUnsigned());
      to.put(at(layer, LOG2_BITS), (byte) readAtMost(in, Long.SIZE));
      bits.add(in.readString());
      to.putLong(at(layer, BYTES), bits.getLast().length);
      to.putLong(at(layer, LAYER_ITEMS), in.readUnsigned());
    }
    return layout;
  }

  private static long readAtMost(ModuleInput in, long most) {
    long number = in.readUnsigned();
    if (!isWithin(0, number, most)) {
      throw new RdbException("a Bloom filter is damaged");
    }
    return number;
  }

  /**
   * Writes the dumped form.
   *
   * @param appendBits appends the bytes of a layer to {@code out}; false ends the writing
   * @return false if {@code appendBits} did
   */
  public boolean write(ModuleOutput out, IntPredicate appendBits) {
    out.writeUnsigned(items());
    out.writeUnsigned(layers());
    out.writeUnsigned(fields.getInt(OPTIONS));
    out.writeUnsigned(expansion());
    for (int layer = 0; layer < layers(); layer++) {
      out.writeUnsigned(capacity(layer));
      out.writeDouble(fields.getDouble(at(layer, ERROR_RATE)));
      out.writeUnsigned(hashes(layer));
      out.writeDouble(fields.getDouble(at(layer, BITS_PER_ITEM)));
      out.writeUnsigned(fields.getLong(at(layer, BITS)));
      out.writeUnsigned(header[at(layer, LOG2_BITS)]);
      out.beginString(bytes(layer));
      if (!appendBits.test(layer)) {
        return false;
      }
      out.writeUnsigned(items(layer));
    }
    out.end();
    return true;
  }
}
