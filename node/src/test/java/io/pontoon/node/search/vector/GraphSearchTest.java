package io.pontoon.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

class GraphSearchTest {
  private static final int SIZE = 3000;

  private final IndexFixture fixture = new IndexFixture();
  private final VectorIndex index = fixture.index;

  @AfterEach
  void close() {
    fixture.close();
  }

  private void build() {
    fixture.putRange(0, SIZE);
    IndexFixture.settle(index);
  }

  @Test
  void recallHoldsWithAFilterAndAfterReplacementsAndDeletions() {
    build();
    fixture.assertRecall(index, null);
    RoaringBitmap even = new RoaringBitmap();
    for (int document = 0; document < SIZE; document += 2) {
      even.add(document);
    }
    fixture.assertRecall(index, even);
    for (int document = 0; document < SIZE; document += 2) {
      fixture.putRange(document, document + 1);
      index.work(VectorIndex.SLICE / 10);
    }
    IndexFixture.settle(index);
    fixture.assertRecall(index, null);
    long bytes = index.bytes();
    for (int document = 0; document < SIZE * 3 / 5; document++) {
      fixture.remove(document);
    }
    IndexFixture.settle(index);
    assertEquals(0, index.deleted());
    assertTrue(index.bytes() < bytes);
    fixture.assertRecall(index, null);
    IndexFixture.assertConsistent(index);
  }

  @Test
  void aRepairReplacesTheLinksThatItRemoves() {
    build();
    long before = linksOfOddDocuments();
    for (int document = 0; document < SIZE; document += 4) {
      fixture.remove(document);
    }
    IndexFixture.settle(index);
    assertEquals(0, index.deleted());
    assertTrue(linksOfOddDocuments() >= before, linksOfOddDocuments() + " after " + before);
  }

  private long linksOfOddDocuments() {
    long count = 0;
    for (int document = 1; document < SIZE; document += 2) {
      count += index.graph().links().count(index.nodes().first(document), 0);
    }
    return count;
  }

  /**
   * A graph search compares only the upper 16 bits of each float. The test's vectors form clusters,
   * and {@code spread} is the size of a cluster. In the smaller clusters, the upper 16 bits cannot
   * tell the vectors apart.
   */
  @ParameterizedTest
  @ValueSource(doubles = {0.5, 0.15, 0.005})
  void longCosineVectorsKeepTheirRecallAndTheirExactDistances(double spread) {
    Random random = fixture.random;
    double[][] centers = new double[10][];
    Arrays.setAll(centers, i -> random.doubles(128, -1, 1).toArray());
    Supplier<byte[]> vectors =
        () -> {
          double[] values = centers[random.nextInt(centers.length)].clone();
          double[] offsets = random.doubles(8, -spread, spread).toArray();
          Arrays.setAll(values, i -> values[i] + offsets[i % offsets.length]);
          return VectorType.FLOAT32.encode(values);
        };
    try (VectorIndex graph = cosineIndex(true);
        VectorIndex flat = cosineIndex(false)) {
      for (int document = 0; document < 1200; document++) {
        List<byte[]> vector = List.of(vectors.get());
        graph.put(document, vector);
        flat.put(document, vector);
      }
      IndexFixture.settle(graph);
      int hits = 0;
      for (int i = 0; i < 20; i++) {
        byte[] query = vectors.get();
        NearestSearch walk = graph.nearest(query, 10, 0, Candidates.ALL, Integer::compare);
        NearestSearch scan = flat.nearest(query, 10, 0, Candidates.ALL, Integer::compare);
        assertTrue(IndexFixture.run(walk) < IndexFixture.run(scan));
        for (int rank = 0; rank < 10; rank++) {
          assertEquals(scan.distanceOf(walk.document(rank)), walk.distance(rank));
          hits += walk.distance(rank) <= scan.distance(9) ? 1 : 0;
        }
        RangeSearch range = graph.within(query, scan.distance(9), 1e-9, Candidates.ALL);
        IndexFixture.run(range);
        IndexFixture.results(walk).stream()
            .filter(document -> scan.distanceOf(document) <= scan.distance(9))
            .forEach(document -> assertTrue(range.documents().contains(document)));
      }
      assertTrue(hits >= 190, hits + " of 200 neighbors were found");
    }
  }

  private static VectorIndex cosineIndex(boolean hnsw) {
    return new VectorIndex(
        new VectorOptions(VectorType.FLOAT32, 128, Metric.COSINE, hnsw, 6, 24, 24, 0.01));
  }

  @Test
  void aWriteIsVisibleBeforeItIsLinkedAndAnUnchangedVectorKeepsItsLinks() {
    build();
    index.put(5, fixture.documents.get(5));
    assertFalse(index.hasWork());
    byte[] vector = fixture.vector();
    fixture.put(5, List.of(vector));
    assertEquals(1, index.pending());
    assertEquals(List.of(5), IndexFixture.nearest(index, vector, 1, Candidates.ALL));
    IndexFixture.settle(index);
    fixture.remove(5);
    assertFalse(IndexFixture.nearest(index, vector, 10, Candidates.ALL).contains(5));
  }

  @Test
  void aRangeSearchFindsNearlyAllMatchesAndNothingElse() {
    build();
    long found = 0;
    long expected = 0;
    for (double radius : new double[] {0, 5, 10, 20, 60, 1e9}) {
      byte[] query = fixture.vector();
      RangeSearch walk = index.within(query, radius, 0, Candidates.ALL);
      RangeSearch scan = index.within(query, radius, 0, IndexFixture.EXACT);
      IndexFixture.run(walk);
      IndexFixture.run(scan);
      assertTrue(scan.documents().contains(walk.documents()));
      found += radius < 1e9 ? walk.documents().getCardinality() : 0;
      expected += radius < 1e9 ? scan.documents().getCardinality() : 0;
      assertTrue(radius < 1e9 || walk.documents().getCardinality() == SIZE);
    }
    assertTrue(expected > 100 && found >= expected * 0.98, found + " of " + expected);
  }

  @Test
  void copiesOfOneVectorAndDocumentsWithManyVectorsStillGiveKResults() {
    byte[] copied = fixture.vector();
    for (int document = 0; document < SIZE; document++) {
      fixture.put(document, List.of(document % 3 == 0 ? copied : fixture.vector()));
    }
    byte[] repeated = fixture.vector();
    List<byte[]> many = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      many.add(repeated.clone());
      many.getLast()[0] += (byte) i;
    }
    fixture.put(SIZE, many);
    IndexFixture.settle(index);
    List<Integer> copies = IndexFixture.nearest(index, copied, 20, Candidates.ALL);
    assertEquals(20, copies.stream().filter(document -> document % 3 == 0).distinct().count());
    List<Integer> near = IndexFixture.nearest(index, repeated, 10, Candidates.ALL);
    assertEquals(SIZE, near.getFirst());
    assertEquals(10, near.stream().distinct().count());
    IndexFixture.assertConsistent(index);
  }

  @Test
  void changesBetweenTheStepsOfSearchesAndOfBackgroundWorkDoNoHarm() {
    build();
    Random random = fixture.random;
    for (int round = 0; round < 150; round++) {
      NearestSearch search =
          index.nearest(fixture.vector(), 10, 0, Candidates.ALL, Integer::compare);
      while (!search.done()) {
        search.step(2_000);
        int document = random.nextInt(SIZE);
        switch (random.nextInt(3)) {
          case 0 -> fixture.remove(document);
          case 1 -> fixture.put(document, List.of(fixture.vector(), fixture.vector()));
          default -> fixture.putRange(document, document + 1);
        }
        index.work(random.nextInt(150_000));
      }
      assertEquals(10, IndexFixture.results(search).stream().distinct().count());
    }
    IndexFixture.assertConsistent(index);
    IndexFixture.settle(index);
    fixture.assertRecall(index, null);
  }

  @Test
  void noStepTakesMuchMoreThanItsBudget() {
    fixture.putRange(0, SIZE);
    for (int removed = 0; index.hasWork(); removed++) {
      long spent = index.work(10_000);
      assertTrue(spent < 40_000, spent + " units");
      if (removed % 20 == 0) {
        fixture.remove(removed / 20);
      }
    }
    NearestSearch all = index.nearest(fixture.vector(), SIZE, 0, Candidates.ALL, Integer::compare);
    while (!all.done()) {
      assertTrue(all.step(10_000) < 20_000);
    }
    assertEquals(index.size(), all.size());
  }

  @Test
  void everyCopyOfAVectorIsFoundWhileCopiesComeAndGo() {
    build();
    byte[] copied = fixture.documents.get(0).getFirst();
    RoaringBitmap expected = RoaringBitmap.bitmapOf(0);
    for (int i = 1; i <= 2000; i++) {
      int document = fixture.random.nextInt(400);
      int count = fixture.random.nextInt(4);
      fixture.put(document, Collections.nCopies(count, copied));
      if (count == 0) {
        expected.remove(document);
      } else {
        expected.add(document);
      }
      if (i % 200 == 0) {
        IndexFixture.settle(index);
        RangeSearch range = index.within(copied, 1e-6, 0, Candidates.ALL);
        IndexFixture.run(range);
        assertEquals(expected, range.documents());
        IndexFixture.assertConsistent(index);
      }
    }
  }

  @Test
  void aVectorThatMovesToAnotherDocumentKeepsItsLinks() {
    build();
    for (int document = 0; document < SIZE; document++) {
      fixture.put(SIZE + document, fixture.documents.get(document));
      fixture.remove(document);
    }
    assertFalse(index.hasWork());
    fixture.assertRecall(index, null);
  }

  @Test
  void zeroVectorsDoNotThinOutTheGraph() {
    assertTrue(linksAmongUnitVectors(20) > 0.9 * linksAmongUnitVectors(0));
  }

  private static int linksAmongUnitVectors(int zeros) {
    Random random = new Random(1);
    try (VectorIndex graph =
        new VectorIndex(
            new VectorOptions(VectorType.FLOAT32, 64, Metric.L2, true, 6, 24, 24, 0.01))) {
      for (int document = 0; document < zeros + 300; document++) {
        double length = document < zeros ? 0 : 0.125;
        graph.put(
            document,
            List.of(
                VectorType.FLOAT32.encode(
                    random
                        .ints(64, 0, 2)
                        .mapToDouble(bit -> length - 2 * bit * length)
                        .toArray())));
      }
      IndexFixture.settle(graph);
      return IntStream.range(zeros, zeros + 300)
          .map(document -> graph.graph().links().count(graph.nodes().first(document), 0))
          .sum();
    }
  }
}
