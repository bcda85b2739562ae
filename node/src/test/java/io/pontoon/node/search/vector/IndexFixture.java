package io.pontoon.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.roaringbitmap.RoaringBitmap;

/** A vector index of clustered vectors, with the checks that its tests share. */
final class IndexFixture implements AutoCloseable {
  static final int DIMENSION = 8;
  static final Candidates EXACT = new Candidates(null, document -> true, true);

  final Random random = new Random(7);
  final VectorIndex index = newIndex();
  final Map<Integer, List<byte[]>> documents = new TreeMap<>();
  private final double[][] centers = new double[20][];

  IndexFixture() {
    Arrays.setAll(centers, i -> random.doubles(DIMENSION, -4, 4).toArray());
  }

  static VectorIndex newIndex() {
    return new VectorIndex(
        new VectorOptions(VectorType.FLOAT32, DIMENSION, Metric.L2, true, 6, 32, 24, 0.01));
  }

  byte[] vector() {
    double[] values = centers[random.nextInt(centers.length)].clone();
    Arrays.setAll(values, i -> values[i] + random.nextGaussian());
    return VectorType.FLOAT32.encode(values);
  }

  void put(int document, List<byte[]> vectors) {
    documents.put(document, vectors);
    index.put(document, vectors);
  }

  void putRange(int from, int to) {
    for (int document = from; document < to; document++) {
      put(document, List.of(vector()));
    }
  }

  void remove(int document) {
    documents.remove(document);
    index.remove(document);
  }

  static void settle(VectorIndex index) {
    for (int slices = 0; index.hasWork(); slices++) {
      assertTrue(slices < 100_000, "the background work does not end");
      index.work(VectorIndex.SLICE / 10);
    }
  }

  /** Returns the work that the search took. */
  static long run(VectorSearch search) {
    long work = 0;
    while (!search.done()) {
      work += search.step(3_000);
    }
    return work;
  }

  static List<Integer> nearest(VectorIndex index, byte[] query, int k, Candidates candidates) {
    NearestSearch search = index.nearest(query, k, 0, candidates, Integer::compare);
    run(search);
    return results(search);
  }

  static List<Integer> results(NearestSearch search) {
    List<Integer> found = new ArrayList<>();
    for (int i = 0; i < search.size(); i++) {
      found.add(search.document(i));
    }
    return found;
  }

  /**
   * Checks the recall of the 10 nearest vectors, and that the search used the graph and not a full
   * scan.
   */
  void assertRecall(VectorIndex of, RoaringBitmap filter) {
    int hits = 0;
    long walkWork = 0;
    long scanWork = 0;
    for (int i = 0; i < 40; i++) {
      byte[] query = vector();
      NearestSearch walk =
          of.nearest(query, 10, 0, new Candidates(filter, any -> true, false), Integer::compare);
      NearestSearch scan =
          of.nearest(query, 10, 0, new Candidates(filter, any -> true, true), Integer::compare);
      walkWork += run(walk);
      scanWork += run(scan);
      hits += (int) results(walk).stream().filter(results(scan)::contains).count();
    }
    assertTrue(hits >= 380, hits + " of 400 neighbors were found");
    assertTrue(walkWork < scanWork / 2, walkWork + " units for walks, " + scanWork + " for scans");
  }

  /** Checks that all links lead to nodes of their level, and that the counts are right. */
  static void assertConsistent(VectorIndex index) {
    Links links = index.graph().links();
    int[] incoming = new int[index.nodes().nodeLimit()];
    int[] targets = new int[links.capacity(0)];
    int deleted = 0;
    for (int node = 0; node < incoming.length; node++) {
      deleted += links.level(node) >= 0 && !index.nodes().isLive(node) ? 1 : 0;
      for (int level = 0; level <= links.level(node); level++) {
        int count = links.read(node, level, targets);
        assertEquals(count, Arrays.stream(targets, 0, count).distinct().count());
        for (int i = 0; i < count; i++) {
          assertTrue(links.level(targets[i]) >= level && targets[i] != node);
          incoming[targets[i]] += level == 0 ? 1 : 0;
        }
      }
    }
    for (int node = 0; node < incoming.length; node++) {
      assertEquals(incoming[node], links.level(node) < 0 ? 0 : links.incoming(node));
    }
    assertEquals(deleted, index.deleted());
    assertEquals(index.graph().pending().getCardinality(), index.pending());
  }

  @Override
  public void close() {
    index.close();
  }
}
