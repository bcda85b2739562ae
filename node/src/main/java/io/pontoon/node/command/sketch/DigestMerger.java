package io.pontoon.node.command.sketch;

import io.pontoon.node.command.Execution;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Merges t-digests. The result depends on their order, so a group sends each source digest
 * separately.
 */
@NullMarked
final class DigestMerger implements Merger {
  private static final int FIELDS = 5;

  /**
   * The cost in steps of merging one centroid of a source or of the result. It is low because the
   * centroids are mostly sorted already.
   */
  private static final int STEPS_OF_MERGING = 20;

  private final Execution x;
  private TDigest result = new TDigest(1, 0);

  DigestMerger(Execution x) {
    this.x = x;
  }

  /** Estimates the cost of merging a source, which is sorted together with the result so far. */
  @Override
  public Size inspect(SketchValue source, long wantedCompression) {
    StoredDigest digest = new StoredDigest(source);
    long capacity = TDigest.capacity(Math.max(wantedCompression, digest.compression()));
    return new Size(
        (digest.size() + capacity / 2) * TDigest.STEPS_OF_CENTROID,
        2 * Long.BYTES * capacity,
        digest.compression());
  }

  @Override
  public void begin(int key, long compression, long highest, boolean keepsOwn) {
    result =
        new TDigest(compression > 0 ? compression : keepsOwn ? own(key).compression() : highest, 0);
    if (keepsOwn) {
      result.addAll(own(key).load(x));
    }
  }

  private StoredDigest own(int key) {
    return new StoredDigest(SketchKind.T_DIGEST.open(x, key));
  }

  @Override
  public void resume(ByteBuffer state) {
    result = decode(state);
  }

  @Override
  public void add(SketchValue source, long word) {
    StoredDigest digest = new StoredDigest(source);
    afford(digest.size());
    result.addAll(digest.load());
  }

  @Override
  public void add(ByteBuffer state) {
    TDigest source = decode(state);
    afford(source.centroids.size);
    result.addAll(source);
  }

  /**
   * Charges the command for merging a source with this many centroids. Log entries before cluster
   * version 10 are charged several times the real cost of sorting.
   */
  private void afford(int centroids) {
    if (x.settings().followsVersion10()) {
      Checks.affordable(x, (result.centroids.size + 1.0 + centroids) * STEPS_OF_MERGING, 0);
    } else {
      Checks.affordable(x, (result.centroids.size + 1.0) * TDigest.STEPS_OF_CENTROID, 0);
      Checks.affordable(x, (double) centroids * TDigest.STEPS_OF_CENTROID, 0);
    }
  }

  @Override
  public byte[] export(SketchValue source, long word, boolean isLast) {
    TDigest digest = new StoredDigest(source).load(x);
    digest.compress();
    return encode(digest);
  }

  @Override
  public byte[] state() {
    return encode(result);
  }

  /** As in Redis, the result replaces the destination, which loses its TTL. */
  @Override
  public void store() {
    StoredDigest.create(x, result);
  }

  @SuppressWarnings("ByteBufferBackingArray") // The buffer is a whole array of its own.
  private static byte[] encode(TDigest digest) {
    Centroids centroids = digest.centroids;
    ByteBuffer out = Merger.allocate(FIELDS + 2 * centroids.size);
    out.putLong(digest.compression).putLong(digest.merged).putLong(digest.compressions);
    out.putDouble(digest.min).putDouble(digest.max);
    for (int i = 0; i < centroids.size; i++) {
      out.putDouble(centroids.means[i]).putLong(centroids.weights[i]);
    }
    return out.array();
  }

  private static TDigest decode(ByteBuffer in) {
    long compression = in.getLong();
    long merged = in.getLong();
    int size = in.remaining() / (2 * Long.BYTES) - 1;
    Checks.intact(compression > 0 && merged >= 0 && merged <= size);
    TDigest digest = new TDigest(compression, size);
    Checks.intact(size <= TDigest.capacity(compression));
    digest.merged = (int) merged;
    digest.compressions = in.getLong();
    digest.min = in.getDouble();
    digest.max = in.getDouble();
    for (int i = 0; i < size; i++) {
      double mean = in.getDouble();
      long weight = in.getLong();
      Checks.intact(
          Double.isFinite(mean) && weight > 0 && weight <= TDigest.WEIGHT_MAX - digest.weight);
      digest.centroids.add(mean, weight);
      digest.weight += weight;
      digest.mergedWeight += i < merged ? weight : 0;
    }
    return digest;
  }
}
