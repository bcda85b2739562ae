package io.pontoon.node.command.series;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.series.DumpedChunk;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SampleSink;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.encoding.DamagedValueException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.DoublePredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The samples of one series, for the duration of a command. The oldest are stored in {@link
 * Blocks}, and the others in the <i>tail</i> within the key's cell. The newest is not encoded, so
 * reading or replacing it is cheap. Changes are complete after {@link #save}.
 */
@NullMarked
final class Series {
  /**
   * The most samples in a block. An out-of-order sample rewrites its block, so blocks stay small
   * regardless of CHUNK_SIZE.
   */
  static final int BLOCK_SAMPLES = 512;

  /**
   * Once a series has this many blocks, new blocks ignore CHUNK_SIZE and get the maximum size. Each
   * new block copies the root of the block map, so many small blocks would make writes slow.
   */
  private static final int SMALL_BLOCKS_MAX = 4096;

  /**
   * The most blocks outside the retention that are dropped for each new block. This bounds the work
   * after the retention has been shortened.
   */
  private static final int TRIMMED_MAX = 1024;

  /** The most buffered blocks. Decoded, they take 32 MiB and hold more than a million samples. */
  private static final int BUFFERED_MAX = 4096;

  /** An upper bound on the size of an encoded sample. */
  private static final int SAMPLE_BYTES_MAX = 32;

  private static final int STEPS_OF_DECODING = 2;
  private static final int STEPS_OF_ENCODING = 6;
  private static final String MALFORMED = "a block is malformed";

  /**
   * The pseudo block key that refers to the tail, which holds the newest samples in the key's cell.
   */
  static final long TAIL = Blocks.NONE;

  final SeriesCell cell;
  SeriesOptions options;

  /**
   * Samples up to this time belong to an import. An import restores the start of a long series, and
   * then appends the remaining samples. Those samples bypass compaction rules and IGNORE, because
   * the source server has already applied both.
   */
  long importedUntil;

  private final Keyspace keyspace;
  private final long seed;
  private final Blocks blocks;
  private SampleCodec codec = new SampleCodec();
  private long count;
  private long lastTime;
  private double lastValue;
  private int tailCount;
  private LongConsumer meter = _ -> {};

  /** The changed blocks that are not encoded yet, by key; null unless writes are buffered. */
  private @Nullable Map<Long, Samples> buffered;

  /**
   * How often the dropping of blocks outside the retention has been postponed until {@link #save}.
   * The blocks that end before {@link #trimmedBefore} are dropped then.
   */
  private int trims;

  private long trimmedBefore;

  Series(Keyspace keyspace, long entry, long seed) {
    this.keyspace = keyspace;
    this.seed = seed;
    cell = new SeriesCell(keyspace, entry);
    blocks = cell.blocks();
    ByteBuffer in = cell.fields();
    options = SeriesOptions.read(in);
    codec.readState(in);
    count = in.getLong();
    lastTime = in.getLong();
    lastValue = in.getDouble();
    importedUntil = in.getLong();
    tailCount = in.getInt();
    blocks.firstFree = in.getInt();
    blocks.count = in.getInt();
  }

  /**
   * Keeps changed blocks decoded until {@link #save}, so that many out-of-order samples rewrite
   * each block only once. Blocks outside the retention are also kept until {@link #save}, so that
   * {@link #scanStored} can read them.
   */
  void bufferWrites() {
    buffered = new LinkedHashMap<>();
  }

  private void flushBlocks() {
    if (buffered != null) {
      buffered.forEach(this::rewrite);
      buffered.clear();
    }
  }

  private void flushTail() {
    Samples tail = buffered == null || buffered.isEmpty() ? null : buffered.remove(TAIL);
    if (tail != null) {
      rewriteTail(tail);
    }
  }

  void save() {
    flushBlocks();
    trim();
    byte[] fields = new byte[SeriesCell.FIELD_BYTES];
    ByteBuffer out = ByteBuffer.wrap(fields);
    options.write(out);
    codec.writeState(out);
    out.putLong(count).putLong(lastTime).putLong(Double.doubleToLongBits(lastValue));
    out.putLong(importedUntil).putInt(tailCount).putInt(blocks.firstFree).putInt(blocks.count);
    cell.fields(fields);
  }

  /** Sets the listener that counts decoded samples. It may throw to end a read. */
  void meter(LongConsumer next) {
    meter = next;
  }

  /**
   * The number of samples, including those outside the retention that have not been dropped yet.
   */
  long count() {
    return count;
  }

  /** The number of blocks, including the tail. */
  int blockCount() {
    return blocks.count + 1;
  }

  /** The newest sample's time; 0 if there is none. */
  long lastTime() {
    return lastTime;
  }

  double lastValue() {
    return lastValue;
  }

  boolean isNewest(long time) {
    return count == 0 || time > lastTime;
  }

  /** Whether a sample at this time only extends the tail, and so touches no page. */
  boolean extendsTail(long time) {
    return isNewest(time)
        && tailCount < blockSamples()
        && cell.tailLength() + SAMPLE_BYTES_MAX < blockBytes();
  }

  boolean isImporting() {
    return lastTime < importedUntil;
  }

  /** Whether a sample at this time belongs to an import, and so bypasses the compaction rules. */
  boolean isImported(long time) {
    return isImporting() && time <= importedUntil;
  }

  /** Whether the option IGNORE drops this sample, assuming that the duplicate policy is LAST. */
  boolean ignores(long time, double value) {
    return count > 0
        && time >= lastTime
        && time - lastTime <= options.ignoredTime()
        && Math.abs(value - lastValue) <= options.ignoredValue()
        && !isImporting();
  }

  /** The earliest time that the retention keeps. */
  long retainedFrom() {
    return options.retention() == 0 ? 0 : Math.max(0, lastTime - options.retention());
  }

  private int blockBytes() {
    return blocks.count < SMALL_BLOCKS_MAX ? options.chunkSize() : Integer.MAX_VALUE;
  }

  private int blockSamples() {
    return Math.min(
        BLOCK_SAMPLES, blockBytes() / (options.isCompressed() ? 1 : DumpedChunk.PLAIN_BYTES));
  }

  /** Adds a sample at any time. Throws, and changes nothing, if the policy refuses a duplicate. */
  void put(long time, double value, DuplicatePolicy policy) {
    if (time >= lastTime) {
      flushTail();
    }
    if (isNewest(time)) {
      append(time, value);
    } else if (time == lastTime) {
      lastValue = policy.resolve(lastValue, value);
    } else {
      putLate(time, value, policy);
    }
  }

  private void putLate(long time, double value, DuplicatePolicy policy) {
    long key = blocks.ceiling(time);
    Samples samples = edit(key);
    int at = samples.from(time);
    if (samples.time(at) == time) {
      samples.set(at, time, policy.resolve(samples.value(at), value));
    } else {
      samples.insert(at, time, value);
      count++;
    }
    if (samples.size() > blockSamples()) {
      seal(samples, samples.size() / 2);
      samples.remove(0, samples.size() / 2);
    }
    if (buffered == null) {
      rewrite(key, samples);
    }
  }

  /** Returns the decoded samples of a block or the tail, so that the caller can change them. */
  private Samples edit(long key) {
    Samples samples = buffered == null ? null : buffered.get(key);
    if (samples == null) {
      samples = decode(key, new Samples(BLOCK_SAMPLES + 1));
      if (buffered != null) {
        if (buffered.size() == BUFFERED_MAX) {
          flushBlocks();
        }
        buffered.put(key, samples);
      }
    }
    return samples;
  }

  private void append(long time, double value) {
    if (count > 0) {
      ByteWriter encoded = new ByteWriter(Long.BYTES);
      codec.write(lastTime, lastValue, encoded);
      cell.extendTail(encoded);
    }
    if (tailCount >= blockSamples() || cell.tailLength() >= blockBytes()) {
      putBlock(lastTime, tailCount, cell.tail());
      trims++;
      trimmedBefore = retainedFrom();
      if (buffered == null) {
        trim();
      }
      cell.clearTail();
      codec = new SampleCodec();
      tailCount = 0;
    }
    lastTime = time;
    lastValue = value;
    tailCount++;
    count++;
  }

  private void trim() {
    for (long i = 0; i < (long) trims * TRIMMED_MAX && blocks.ceiling(0) < trimmedBefore; i++) {
      drop(blocks.ceiling(0));
    }
    trims = 0;
  }

  /** Deletes the samples from one time to another, and returns their number. */
  long delete(long from, long to) {
    flushBlocks();
    trim();
    long before = count;
    importedUntil = 0;
    Samples samples = new Samples(BLOCK_SAMPLES);
    boolean hasMore = from <= to;
    for (long next = from; hasMore; ) {
      long key = blocks.ceiling(next);
      hasMore = key != TAIL && key < to;
      if (hasMore && next > from) {
        drop(key);
      } else {
        count -= decode(key, samples).size();
        samples.remove(samples.from(from), samples.after(to));
        count += samples.size();
        rewrite(key, samples);
      }
      next = key + 1;
    }
    return before - count;
  }

  private void drop(long key) {
    count -= size(key);
    removeBlock(key);
  }

  private void removeBlock(long key) {
    blocks.remove(key);
    cell.blocks(blocks);
  }

  private void rewrite(long key, Samples samples) {
    int size = samples.size();
    if (key == TAIL) {
      rewriteTail(samples);
      return;
    } else if (size > 0) {
      seal(samples, size);
    }
    if (size == 0 || samples.time(size - 1) != key) {
      removeBlock(key);
    }
  }

  /** Replaces the tail with these samples. If there are none, the last block becomes the tail. */
  private void rewriteTail(Samples samples) {
    if (samples.size() == 0 && blocks.count > 0) {
      long key = previous(TAIL);
      decode(key, samples);
      removeBlock(key);
    }
    tailCount = samples.size();
    lastTime = tailCount == 0 ? 0 : samples.time(tailCount - 1);
    lastValue = tailCount == 0 ? 0 : samples.value(tailCount - 1);
    codec = new SampleCodec();
    cell.clearTail();
    cell.extendTail(encode(codec, samples, Math.max(0, tailCount - 1)));
  }

  /** Stores the first {@code size} samples of a list as a new block. */
  private void seal(Samples samples, int size) {
    putBlock(samples.time(size - 1), size, encode(new SampleCodec(), samples, size).toBytes());
  }

  private void putBlock(long key, int size, byte[] encoded) {
    byte[] block = new byte[Short.BYTES + encoded.length];
    ByteBuffer.wrap(block).putShort((short) size).put(encoded);
    blocks.put(key, block, seed);
    cell.blocks(blocks);
  }

  private ByteWriter encode(SampleCodec with, Samples samples, int size) {
    keyspace.effort().spend((long) STEPS_OF_ENCODING * size);
    ByteWriter out = new ByteWriter(2 * size);
    for (int i = 0; i < size; i++) {
      with.write(samples.time(i), samples.value(i), out);
    }
    return out;
  }

  /** Replaces a list's content by the samples of a block or the tail, and returns the list. */
  private Samples decode(long key, Samples into) {
    byte[] bytes = key == TAIL ? cell.tail() : blocks.get(key);
    into.clear();
    try {
      SampleCodec.read(new ByteReader(bytes, key == TAIL ? 0 : Short.BYTES, bytes.length), into);
    } catch (IllegalArgumentException malformed) {
      throw new DamagedValueException(MALFORMED);
    }
    require(key == TAIL || (into.size() > 0 && into.time(into.size() - 1) == key), MALFORMED);
    if (key == TAIL && tailCount > 0) {
      into.add(lastTime, lastValue);
    }
    keyspace.effort().spend((long) STEPS_OF_DECODING * into.size());
    meter.accept(into.size());
    return into;
  }

  private int size(long key) {
    byte[] block = blocks.get(key);
    require(block.length > Short.BYTES, MALFORMED);
    return ByteBuffer.wrap(block).getShort();
  }

  private long previous(long key) {
    return blocks.lower(key == TAIL ? Long.MAX_VALUE : key);
  }

  /**
   * Visits the retained samples from one time to another. Returns false if the sink has stopped.
   */
  boolean scan(long start, long to, boolean isReverse, SampleSink sink) {
    return scanStored(Math.max(start, retainedFrom()), to, isReverse, sink);
  }

  /** Like {@link #scan}, including the samples outside the retention. */
  boolean scanStored(long from, long to, boolean isReverse, SampleSink sink) {
    Samples decoded = new Samples(buffered == null ? (int) Math.min(count, BLOCK_SAMPLES) : 0);
    long key = blocks.ceiling(isReverse ? to : from);
    for (boolean hasMore = from <= Math.min(to, lastTime); hasMore; ) {
      Samples changed = buffered == null ? null : buffered.get(key);
      Samples samples = changed == null ? decode(key, decoded) : changed;
      int first = samples.from(from);
      int end = samples.after(to);
      for (int i = first; i < end; i++) {
        int at = isReverse ? end - 1 - (i - first) : i;
        if (!sink.accept(samples.time(at), samples.value(at))) {
          return false;
        }
      }
      hasMore = isReverse ? previous(key) >= from : key != TAIL && key < to;
      key = isReverse ? previous(key) : blocks.ceiling(key == TAIL ? lastTime : key + 1);
    }
    return true;
  }

  /**
   * The first retained sample at or after {@code time} whose value passes a test; with {@code
   * isReverse}, the last one at or before {@code time}.
   */
  @Nullable Sample nearest(long time, boolean isReverse, DoublePredicate test) {
    List<Sample> found = new ArrayList<>(1);
    scan(
        isReverse ? 0 : time,
        isReverse ? time : Long.MAX_VALUE,
        isReverse,
        (at, value) -> !(test.test(value) && found.add(new Sample(at, value))));
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Visits all blocks and the tail with their sizes in bytes, until the visitor returns false. */
  boolean forEachBlock(BiPredicate<Samples, Integer> visitor) {
    Samples samples = new Samples(BLOCK_SAMPLES);
    for (long key = blocks.ceiling(0); key != TAIL; key = blocks.ceiling(key + 1)) {
      if (!visitor.test(decode(key, samples), blocks.get(key).length)) {
        return false;
      }
    }
    return visitor.test(decode(TAIL, samples), cell.tailLength() + DumpedChunk.PLAIN_BYTES);
  }

  /** The number of samples within the retention. */
  long retained() {
    long left = count;
    long key = blocks.ceiling(0);
    for (; key != TAIL && key < retainedFrom(); key = blocks.ceiling(key + 1)) {
      left -= size(key);
    }
    return left - decode(key, new Samples(BLOCK_SAMPLES)).from(retainedFrom());
  }

  /**
   * The cost of adding an out-of-order sample, in samples read. This includes copying the key's
   * cell and the root of the block map.
   */
  long rewriteCost() {
    return 3L * BLOCK_SAMPLES + (cell.length() + blocks.rootBytes()) / SeriesCall.BYTES_OF_SAMPLE;
  }

  /** The cost of a deletion, in samples read. Only the first and last block are decoded. */
  long deletionCost(long from, long to) {
    return 2 * rewriteCost() + scanBound(from, to) / 2;
  }

  /** An upper bound on the samples that a scan of this range decodes. */
  long scanBound(long from, long to) {
    long bound = BLOCK_SAMPLES;
    for (long key = blocks.ceiling(from); key != TAIL && key < to; key = blocks.ceiling(key + 1)) {
      bound += BLOCK_SAMPLES;
    }
    keyspace.effort().spend(bound / BLOCK_SAMPLES * Work.STEPS_OF_VISIT);
    return Math.min(bound, count);
  }
}
