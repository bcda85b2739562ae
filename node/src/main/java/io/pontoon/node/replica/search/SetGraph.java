package io.pontoon.node.replica.search;

import io.pontoon.node.command.vector.AttributeColumns;
import io.pontoon.node.command.vector.ElementPages;
import io.pontoon.node.command.vector.SetFormat;
import io.pontoon.node.command.vector.SetKeeper;
import io.pontoon.node.search.vector.Candidates;
import io.pontoon.node.search.vector.Metric;
import io.pontoon.node.search.vector.NativeInts;
import io.pontoon.node.search.vector.NearestSearch;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.search.vector.VectorOptions;
import io.pontoon.node.search.vector.VectorType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The HNSW graph of one vector set, with copies of its vectors. Commands report the numbers of the
 * elements that they change, but a rollback reports nothing. So the graph is known to be current
 * only if its digest equals the set's digest. If the digests differ, the graph rereads the recently
 * changed vectors, and as a last resort all vectors.
 */
@NullMarked
final class SetGraph {
  /** A Q8 vector is padded with zeros to a multiple of this, the block size of the SIMD kernels. */
  private static final int BLOCK = 64;

  private static final int RECENT_MAX = 4096;

  /** The fixed cost of copying a vector, in bytes. */
  private static final int VECTOR_OVERHEAD = 256;

  /** The number of index work units that count as one step of a command. */
  private static final int WORK_OF_STEP = 5;

  final VectorIndex index;
  final SetFormat format;
  final AttributeColumns columns = new AttributeColumns();

  /** The hash of each vector, stored as two ints. */
  private final NativeInts hashes = new NativeInts();

  private final RoaringBitmap recent = new RoaringBitmap();
  private final RoaringBitmap unread = new RoaringBitmap();
  private int numberLimit;
  private long digest;

  /** How often vectors were reread since the graph was last current. */
  private int retries;

  SetGraph(ElementPages elements) {
    format = elements.format();
    index =
        new VectorIndex(
            switch (format.quantization()) {
              case NOQUANT ->
                  options(elements, VectorType.FLOAT32, format.dimension(), Metric.COSINE);
              case Q8 ->
                  options(
                      elements,
                      VectorType.INT8,
                      Math.ceilDiv(format.dimension(), BLOCK) * BLOCK,
                      Metric.COSINE);
              case BIN -> options(elements, VectorType.UINT8, format.vectorBytes(), Metric.HAMMING);
            });
    unread.add(0L, elements.size());
  }

  private static VectorOptions options(
      ElementPages elements, VectorType type, int dimension, Metric metric) {
    return new VectorOptions(
        type, dimension, metric, true, elements.format().m(), elements.efConstruction(), 1, 0);
  }

  void changed(int number) {
    columns.forget(number);
    unread.add(number);
    if (recent.getCardinality() == RECENT_MAX) {
      recent.clear();
    }
    recent.add(number);
  }

  /**
   * Copies about {@code bytes} of changed vectors, and returns whether the graph is current.
   * Elements are read in ascending order of their numbers. VREM gives an element a lower number,
   * and this order lets that element keep its graph links.
   */
  boolean catchUp(ElementPages elements, long bytes) {
    for (long left = bytes;
        digest != elements.digest() && left > 0;
        left -= VECTOR_OVERHEAD + format.vectorBytes()) {
      if (!unread.isEmpty()) {
        read(elements, unread.first());
      } else if (retries++ == 0) {
        unread.or(recent);
      } else {
        unread.add(0L, Math.max(numberLimit, elements.size()));
      }
    }
    if (digest != elements.digest()) {
      return false;
    }
    unread.clear();
    hashes.shrink(2L * elements.size());
    retries = 0;
    return true;
  }

  /**
   * Whether the graph's digest still differs from the set's after all vectors were reread. That
   * happens with the leftover data of a slot that has moved away.
   */
  boolean isLost() {
    return retries > 3;
  }

  private void read(ElementPages elements, int number) {
    unread.remove(number);
    byte[] components = elements.components(number);
    long hash = components == null ? 0 : ElementPages.hash(number, components);
    long old = hashes.getLong(2L * number);
    if (hash != old) {
      index.put(number, components == null ? List.of() : List.of(padded(components)));
      hashes.setLong(2L * number, hash);
      digest += hash - old;
      numberLimit = Math.max(numberLimit, number + 1);
    }
  }

  private byte[] padded(byte[] components) {
    return Arrays.copyOf(components, index.options().blobBytes());
  }

  /** Starts a search. {@code stored} is a vector that begins with its quantized components. */
  SetKeeper.GraphSearch nearest(byte[] stored, SetKeeper.GraphQuery query) {
    NearestSearch search =
        index.nearest(
            padded(Arrays.copyOf(stored, format.vectorBytes())),
            query.count(),
            query.ef(),
            new Candidates(null, query.filter(), query.scans()),
            Integer::compare);
    search.limitWalk(query.visitsMax(), query.isBounded());
    return new Search(search);
  }

  private record Search(NearestSearch search) implements SetKeeper.GraphSearch {
    @Override
    public long advance(long steps) {
      return search.step(steps * WORK_OF_STEP) / WORK_OF_STEP;
    }

    @Override
    public int @Nullable [] results() {
      return search.done()
          ? IntStream.range(0, search.size()).map(search::document).toArray()
          : null;
    }

    @Override
    public long heapBytes() {
      return search.heapBytes();
    }
  }

  SearchUsage.Figures figures() {
    return new SearchUsage.Figures(
        index.bytes() + hashes.bytes() + columns.bytes(),
        0,
        0,
        index.pending() + unread.getLongCardinality());
  }

  /** Frees all but the index, which the caller frees in steps. */
  VectorIndex retire() {
    hashes.clear();
    columns.clear();
    return index;
  }
}
