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
 * The HNSW graph of one vector set, with copies of its vectors. Commands report the element numbers
 * that they change, but a rollback does not, so only equal digests prove that the graph is current.
 * If they differ, the graph rereads the recent changes, and as a last resort all vectors.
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
   * Copies about {@code bytes} of changed vectors, and returns whether the graph is current. Lower
   * numbers come first, so that an element which VREM has moved down keeps its links.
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
   * Whether the digests still differ after rereading all vectors, as with leftovers of a slot that
   * has moved away.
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
