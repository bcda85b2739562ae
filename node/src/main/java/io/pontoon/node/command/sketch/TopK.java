package io.pontoon.node.command.sketch;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.string.MurmurHash;
import io.pontoon.node.command.type.DumpOutput;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A HeavyKeeper sketch (Gong et al., 2018). The body holds rows of buckets, each with a fingerprint
 * and a count, and then the {@link TopHeap}. An item that hashes to another item's bucket
 * decrements that count with the probability decay^count, and takes over the bucket when it reaches
 * 0.
 */
@NullMarked
final class TopK {
  /** Limits k, because every lookup scans the heap and TOPK.LIST sorts it. */
  static final int K_MAX = 1_000_000;

  // Indexes of the stored fields. The indexes below K belong to TopHeap.
  private static final int K = 5;
  private static final int WIDTH = 6;
  private static final int DEPTH = 7;
  private static final int DECAY = 8;

  private static final int BUCKET_BYTES = 8;
  private static final int COUNT = 4;
  private static final int FINGERPRINT_SEED = 1919;

  /**
   * A decay probability below this counts as 0, which bounds how often one bucket is decremented.
   */
  private static final double CHANCE_MIN = 0x1p-31;

  // A dumped heap entry has a fingerprint, a length, a stale pointer, a count and padding.
  private static final int DUMPED_ENTRY = 24;
  private static final int DUMPED_COUNT = 16;

  /** The bytes that a dumped item takes in addition to its text. */
  private static final int DUMPED_ITEM = 8;

  final SketchValue value;
  final int k;
  final int width;
  final int depth;
  final double decay;
  final TopHeap heap;

  TopK(SketchValue value) {
    this.value = value;
    k = (int) value.field(K);
    width = (int) value.field(WIDTH);
    depth = (int) value.field(DEPTH);
    decay = value.doubleField(DECAY);
    heap = new TopHeap(value, width * depth * BUCKET_BYTES, k);
  }

  /**
   * Checks that a sketch's dump fits into one RESTORE command, because no command can load it in
   * pieces.
   */
  static void checkSize(Execution x, long k, long width, long depth, long itemBytes) {
    final String error = "ERR Insufficient memory to create topk data structure";
    Rejection.unless(k <= K_MAX, error + ": k may be at most " + K_MAX);
    Checks.size(bytes(k, width, depth, itemBytes), x.limits.unpackedMax(), error);
  }

  static double bytes(long k, long width, long depth, long itemBytes) {
    return (double) width * (double) depth * BUCKET_BYTES
        + (double) (k * (DUMPED_ENTRY + DUMPED_ITEM) + itemBytes);
  }

  static SketchValue create(Execution x, long k, long width, long depth, double decay) {
    long bytes = width * depth * BUCKET_BYTES + k * TopHeap.ENTRY_BYTES;
    return SketchValue.create(
        x,
        SketchKind.TOP_K,
        bytes,
        x.seed,
        0,
        0,
        0,
        0,
        k,
        width,
        depth,
        Double.doubleToLongBits(decay));
  }

  /** Checks the structure of a stored sketch, and returns the length of its body in bytes. */
  static long check(SketchCheck sketch) {
    long k = sketch.field(K);
    require(
        k > 0 && k <= K_MAX && sketch.field(WIDTH) > 0 && sketch.field(DEPTH) > 0,
        "its head is malformed");
    return TopHeap.check(sketch, sketch.field(WIDTH) * sketch.field(DEPTH) * BUCKET_BYTES, k);
  }

  static Runnable restore(Execution x, ModuleInput in) {
    long k = in.readUnsigned();
    long width = in.readUnsigned();
    long depth = in.readUnsigned();
    double decay = in.readDouble();
    Checks.intact(k > 0 && width > 0 && depth > 0 && decay > 0 && decay <= 1);
    checkSize(x, k, width, depth, 0);
    byte[] buckets = in.readString();
    ByteBuffer entries = ByteBuffer.wrap(in.readString()).order(ByteOrder.LITTLE_ENDIAN);
    Checks.intact(
        buckets.length == width * depth * BUCKET_BYTES && entries.capacity() == k * DUMPED_ENTRY);
    x.spend(Work.of(0, k));
    List<byte[]> items = new ArrayList<>();
    for (long itemBytes = 0; items.size() < k; ) {
      items.add(in.readString());
      Checks.intact(items.getLast().length > 0); // a dumped item ends with a zero byte
      itemBytes += items.getLast().length - 1;
      checkSize(x, k, width, depth, itemBytes);
    }
    return () -> {
      TopK sketch = new TopK(create(x, k, width, depth, decay));
      sketch.value.write(0, buckets, 0, buckets.length);
      for (int i = 0; i < items.size(); i++) {
        int count = entries.getInt(i * DUMPED_ENTRY + DUMPED_COUNT);
        if (count != 0 || entries.getLong(i * DUMPED_ENTRY) != 0) {
          sketch.heap.put(i, count, items.get(i), 0, items.get(i).length - 1);
        }
      }
      sketch.heap.noteLeast();
      sketch.value.save();
    };
  }

  boolean dump(ModuleOutput out, DumpOutput to) {
    LongStream.of(k, width, depth).forEach(out::writeUnsigned);
    out.writeDouble(decay);
    if (!to.fits((int) bytes(k, width, depth, heap.itemBytes()))
        || !value.dump(0, width * depth * BUCKET_BYTES, out, to)) {
      return false;
    }
    value.effort().spend(Work.of(0, k));
    value.expect(k);
    out.beginString((long) k * DUMPED_ENTRY);
    ByteBuffer entry = ByteBuffer.allocate(DUMPED_ENTRY).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < k; i++) {
      byte[] item = heap.item(i);
      entry
          .clear()
          .putInt(heap.isVacant(i) ? 0 : MurmurHash.of32(item, 0, item.length, FINGERPRINT_SEED));
      entry.putInt(item.length).putInt(DUMPED_COUNT, (int) heap.count(i));
      to.drain().run();
      out.append(entry.array(), 0, DUMPED_ENTRY);
    }
    for (int i = 0; i < k; i++) {
      byte[] item = heap.item(i);
      to.drain().run();
      out.beginString(item.length + 1L);
      out.append(item, 0, item.length);
      out.append(new byte[1], 0, 1);
    }
    return true;
  }

  private static int fingerprint(Args args, int item) {
    return MurmurHash.of32(args.array(), args.offset(item), args.length(item), FINGERPRINT_SEED);
  }

  /** The most decrements that an increment causes in one bucket. */
  double decrementsMax(long increment) {
    return Math.min((double) increment, -Math.getExponent(CHANCE_MIN) / (1 - decay));
  }

  /** Counts argument {@code item}, and returns the item that it expels from the heap, if any. */
  byte @Nullable [] add(Args args, int item, long increment, SplittableRandom random) {
    int fingerprint = fingerprint(args, item);
    long estimate = 0;
    for (int row = 0; row < depth; row++) {
      int at = CountMin.cell(args, item, row, width) * BUCKET_BYTES;
      long bucket = value.getLong(at);
      long count = bucket >>> Integer.SIZE;
      boolean isOwn = count == 0 || (int) bucket == fingerprint;
      long own =
          isOwn
              ? Math.min(CountMin.COUNTER_MAX, count + increment)
              : wearDown(at, count, increment, random);
      if (isOwn || own > 0) {
        value.putLong(at, (own << Integer.SIZE) | Integer.toUnsignedLong(fingerprint));
        estimate = Math.max(estimate, own);
      }
    }
    return heap.offer(args, item, estimate);
  }

  /**
   * Tries {@code increment} times to lower another item's count. The number of failed tries before
   * each success is drawn from a geometric distribution, so the tries are not simulated one by one.
   *
   * @return the tries that were left when the count reached 0, including the last one; 0 if the
   *     count stayed positive
   */
  private long wearDown(int bucket, long initial, long increment, SplittableRandom random) {
    long count = initial;
    for (long tries = increment; tries > 0; tries--) {
      double chance = chance(count);
      double drawn = random.nextDouble();
      if (chance < CHANCE_MIN || (drawn >= chance && tries == 1)) {
        break;
      }
      tries -= drawn < chance ? 0 : (long) (StrictMath.log1p(-drawn) / StrictMath.log1p(-chance));
      if (tries > 0 && --count == 0) {
        return tries;
      }
    }
    if (count != initial) {
      value.putInt(bucket + COUNT, (int) count);
    }
    return 0;
  }

  /** Computes decay^count by squaring, which gives the same result on every machine. */
  private double chance(long count) {
    double chance = 1;
    double square = decay;
    for (long bits = count; bits > 0; bits >>= 1, square *= square) {
      if (square < CHANCE_MIN) {
        return 0;
      }
      chance *= (bits & 1) == 0 ? 1 : square;
    }
    return chance;
  }

  /**
   * Estimates the count of argument {@code item}, as the highest count among its buckets. As in
   * Redis, the result is 0 if the item is in the heap but its estimate is below the heap's lowest
   * count.
   */
  long estimate(Args args, int item) {
    int fingerprint = fingerprint(args, item);
    long estimate = 0;
    for (int row = 0; row < depth; row++) {
      int at = CountMin.cell(args, item, row, width) * BUCKET_BYTES;
      if (value.getInt(at) == fingerprint) {
        estimate = Math.max(estimate, value.getUnsigned(at + COUNT));
      }
    }
    return estimate < heap.count(0) && heap.indexOf(args, item) >= 0 ? 0 : estimate;
  }
}
