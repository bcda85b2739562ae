package io.pontoon.node.command.sketch;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.index.Effort;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * A merging t-digest (Dunning and Ertl, 2019) on the heap. New observations are buffered after the
 * merged centroids until the capacity is reached. Centroids stay small near both ends, which keeps
 * extreme quantiles accurate.
 */
@NullMarked
final class TDigest {
  /** The maximum compression. Such a digest takes 10 MB, and every estimate may have to sort it. */
  static final int COMPRESSION_MAX = 100_000;

  /** The maximum weight. Dumps store weights as doubles, which are exact up to this value. */
  static final long WEIGHT_MAX = 1L << 53;

  /** The cost in steps of loading, sorting and merging one centroid. */
  static final int STEPS_OF_CENTROID = 50;

  private static final String OVERFLOW = "ERR T-Digest: overflow detected";
  private static final int DUMPED_CENTROID = 18;
  private static final int DUMPED_HEADER = 100;

  final int compression;
  final Centroids centroids;
  double min = Double.MAX_VALUE;
  double max = -Double.MAX_VALUE;
  long weight;
  int merged;
  long mergedWeight;
  long compressions;

  TDigest(long compression, int expectedSize) {
    Rejection.unless(
        compression <= COMPRESSION_MAX,
        "ERR T-Digest: allocation failed: the compression may be at most " + COMPRESSION_MAX);
    this.compression = (int) compression;
    centroids = new Centroids(expectedSize);
  }

  static long capacity(long compression) {
    return 6 * compression + 10;
  }

  void add(double mean, long itsWeight) {
    if (centroids.size >= capacity(compression) - 1) {
      compress();
    }
    Rejection.unless(
        centroids.size < capacity(compression) && itsWeight <= WEIGHT_MAX - weight, OVERFLOW);
    centroids.add(mean, itsWeight);
    weight += itsWeight;
    min = Math.min(min, mean);
    max = Math.max(max, mean);
  }

  void addAll(TDigest other) {
    compress();
    other.compress();
    for (int i = 0; i < other.centroids.size; i++) {
      add(other.centroids.means[i], other.centroids.weights[i]);
    }
  }

  /**
   * Merges neighboring centroids while their joint weight stays within a bound that is proportional
   * to q (1 - q), where q is their quantile.
   */
  void compress() {
    if (merged == centroids.size) {
      return;
    }
    centroids.sort();
    double[] means = centroids.means;
    long[] weights = centroids.weights;
    double total = (double) weight;
    double scale = compression / (2 * Math.PI * total * StrictMath.log(total));
    double before = 0;
    int last = 0;
    for (int next = 1; next < centroids.size; next++) {
      double joint = (double) (weights[last] + weights[next]);
      if (joint * scale <= Math.min(spread(before / total), spread((before + joint) / total))) {
        means[last] = jointMean(means[last], means[next], (double) weights[next], joint);
        weights[last] += weights[next];
      } else {
        before += (double) weights[last++];
        means[last] = means[next];
        weights[last] = weights[next];
      }
    }
    centroids.size = last + 1;
    merged = centroids.size;
    mergedWeight = weight;
    compressions++;
  }

  private static double spread(double quantile) {
    return quantile * (1 - quantile);
  }

  /**
   * The weighted mean of two centroids. It uses the formula that rounds as Redis does, and a second
   * formula where that one overflows near the largest doubles.
   */
  private static double jointMean(double low, double high, double highWeight, double joint) {
    double mean = low + (high - low) * highWeight / joint;
    double share = highWeight / joint;
    return Double.isFinite(mean)
        ? mean
        : Math.max(low, Math.min(high, low * (1 - share) + high * share));
  }

  /** Dumps the digest. The dumped form has only merged centroids. */
  boolean dump(ModuleOutput out, DumpOutput to) {
    to.keyspace().effort().spend((long) centroids.size * STEPS_OF_CENTROID);
    compress();
    if (!to.fits(DUMPED_HEADER + merged * DUMPED_CENTROID)) {
      return false;
    }
    out.writeDouble(compression);
    out.writeDouble(min);
    out.writeDouble(max);
    LongStream.of(capacity(compression), merged, 0, compressions).forEach(out::writeUnsigned);
    out.writeDouble((double) weight);
    out.writeDouble(0);
    Arrays.stream(centroids.means, 0, merged).forEach(out::writeDouble);
    Arrays.stream(centroids.weights, 0, merged).asDoubleStream().forEach(out::writeDouble);
    return true;
  }

  static TDigest read(ModuleInput in, Effort effort) {
    TDigest digest = new TDigest(readCount(in, 1), 0);
    digest.min = readFinite(in);
    digest.max = readFinite(in);
    long capacity = in.readUnsigned();
    long merged = in.readUnsigned();
    long unmerged = in.readUnsigned();
    digest.compressions = in.readUnsigned();
    digest.weight = readCount(in, 0) + readCount(in, 0);
    Checks.intact(capacity == capacity(digest.compression) && merged >= 0 && merged <= capacity);
    effort.spend(merged * Work.STEPS_OF_VISIT);
    Centroids centroids = digest.centroids;
    while (centroids.size < merged) {
      centroids.add(readFinite(in), 0);
    }
    for (int i = 0; i < centroids.size; i++) {
      centroids.weights[i] = readCount(in, 1);
      digest.mergedWeight += centroids.weights[i];
      Checks.intact(digest.mergedWeight <= WEIGHT_MAX);
    }
    digest.merged = centroids.size;
    if (merged == 0 && unmerged == 1) {
      centroids.add(digest.min, 1); // Redis 8.8 dumps a single observation only as the minimum.
    }
    Checks.intact(
        centroids.size == merged + unmerged && digest.weight == digest.mergedWeight + unmerged);
    return digest;
  }

  private static double readFinite(ModuleInput in) {
    double number = in.readDouble();
    Checks.intact(Double.isFinite(number));
    return number;
  }

  private static long readCount(ModuleInput in, int least) {
    double number = in.readDouble();
    Checks.intact(number >= least && number <= (double) WEIGHT_MAX && number == Math.rint(number));
    return (long) number;
  }
}
