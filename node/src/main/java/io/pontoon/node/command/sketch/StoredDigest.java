package io.pontoon.node.command.sketch;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;

/** A {@link TDigest} in the keyspace. The body holds the mean and the weight of each centroid. */
@NullMarked
final class StoredDigest {
  private static final int COMPRESSION = 0;
  private static final int MIN = 1;
  private static final int MAX = 2;
  private static final int SIZE = 3;
  private static final int WEIGHT = 4;
  private static final int MERGED = 5;
  private static final int MERGED_WEIGHT = 6;
  private static final int COMPRESSIONS = 7;
  private static final int FIELDS = 8;

  private static final int CENTROID_BYTES = 16;
  private static final String WRONG_WEIGHTS = "its weights do not add up";

  /** The size of Redis's structure, which TDIGEST.INFO adds to the size of the centroids. */
  private static final int HEADER_BYTES = 80;

  private final SketchValue value;

  StoredDigest(SketchValue value) {
    this.value = value;
  }

  static void create(Execution x, TDigest digest) {
    new StoredDigest(SketchValue.create(x, SketchKind.T_DIGEST, CENTROID_BYTES, new long[FIELDS]))
        .store(digest);
  }

  /** Checks the structure of a stored digest, and returns the length of its body in bytes. */
  static long check(SketchCheck sketch) {
    long size = sketch.field(SIZE);
    long weight = 0;
    long mergedWeight = 0;
    for (long i = 0; i < size; i++) {
      long own = sketch.getLong(i * CENTROID_BYTES + Long.BYTES);
      require(own > 0, "a centroid has no weight");
      weight += own;
      mergedWeight += i < sketch.field(MERGED) ? own : 0;
    }
    require(
        weight == sketch.field(WEIGHT) && mergedWeight == sketch.field(MERGED_WEIGHT),
        WRONG_WEIGHTS);
    return Math.max(1, size) * CENTROID_BYTES;
  }

  long compression() {
    return value.field(COMPRESSION);
  }

  int size() {
    return (int) value.field(SIZE);
  }

  double min() {
    return size() == 0 ? Double.NaN : value.doubleField(MIN);
  }

  double max() {
    return size() == 0 ? Double.NaN : value.doubleField(MAX);
  }

  /**
   * Like {@link #load()}, but first checks that the command's budget allows compressing the digest.
   */
  TDigest load(Execution x) {
    Checks.affordable(x, (double) size() * TDigest.STEPS_OF_CENTROID, 0);
    return load();
  }

  TDigest load() {
    TDigest digest = new TDigest(compression(), size());
    digest.min = value.doubleField(MIN);
    digest.max = value.doubleField(MAX);
    digest.weight = value.field(WEIGHT);
    digest.merged = (int) value.field(MERGED);
    digest.mergedWeight = value.field(MERGED_WEIGHT);
    digest.compressions = value.field(COMPRESSIONS);
    long left = digest.weight;
    for (int at = 0, end = size() * CENTROID_BYTES; at < end; at += CENTROID_BYTES) {
      long weight = value.getLong(at + Long.BYTES);
      require(weight > 0 && weight <= left, WRONG_WEIGHTS);
      left -= weight;
      digest.centroids.add(Double.longBitsToDouble(value.getLong(at)), weight);
    }
    require(left == 0, WRONG_WEIGHTS);
    return digest;
  }

  void store(TDigest digest) {
    value.setField(COMPRESSION, digest.compression);
    value.setField(MERGED, digest.merged);
    value.setField(MERGED_WEIGHT, digest.mergedWeight);
    value.setField(COMPRESSIONS, digest.compressions);
    value.setField(SIZE, 0);
    value.setField(WEIGHT, 0);
    for (int i = 0; i < digest.centroids.size; i++) {
      append(digest.centroids.means[i], digest.centroids.weights[i]);
    }
    save(digest.min, digest.max);
  }

  /** Adds observations. The centroids are loaded only if the observations fill the capacity. */
  void add(Execution x, double[] observations) {
    if ((long) size() + observations.length >= TDigest.capacity(compression())
        || value.field(WEIGHT) + observations.length > TDigest.WEIGHT_MAX) {
      TDigest digest = load(x);
      for (double observation : observations) {
        digest.add(observation, 1);
      }
      store(digest);
      return;
    }
    double min = value.doubleField(MIN);
    double max = value.doubleField(MAX);
    for (double observation : observations) {
      append(observation, 1);
      min = Math.min(min, observation);
      max = Math.max(max, observation);
    }
    save(min, max);
  }

  private void append(double mean, long weight) {
    int at = size() * CENTROID_BYTES;
    value.putLong(at, Double.doubleToLongBits(mean));
    value.putLong(at + Long.BYTES, weight);
    value.addToField(SIZE, 1);
    value.addToField(WEIGHT, weight);
  }

  private void save(double min, double max) {
    value.setField(MIN, Double.doubleToLongBits(min));
    value.setField(MAX, Double.doubleToLongBits(max));
    value.resize(Math.max(1L, size()) * CENTROID_BYTES);
    value.save();
  }

  /** Writes the reply of TDIGEST.INFO. */
  void describe(Execution x) {
    long capacity = TDigest.capacity(compression());
    x.reply.map(9);
    SketchReplies.field(x, "Compression", compression());
    SketchReplies.field(x, "Capacity", capacity);
    SketchReplies.field(x, "Merged nodes", value.field(MERGED));
    SketchReplies.field(x, "Unmerged nodes", size() - value.field(MERGED));
    SketchReplies.field(x, "Merged weight", value.field(MERGED_WEIGHT));
    SketchReplies.field(x, "Unmerged weight", value.field(WEIGHT) - value.field(MERGED_WEIGHT));
    SketchReplies.field(x, "Observations", value.field(WEIGHT));
    SketchReplies.field(x, "Total compressions", value.field(COMPRESSIONS));
    SketchReplies.field(x, "Memory usage", HEADER_BYTES + capacity * CENTROID_BYTES);
  }
}
