package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.Args;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.command.Store;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.vector.Candidates;
import io.pontoon.node.search.vector.NearestSearch;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.Damage;
import io.pontoon.node.transaction.Transactions;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica updates its search indexes in short slices of work when keys change, and
 * that idle indexes add no cost.
 */
final class GroupIndexesTest {
  private final Store store = new Store();
  private final IndexDefinitions definitions = new IndexDefinitions();
  private SearchUsage usage = new SearchUsage(1 << 30);
  private List<IndexEntry> entries;
  private LaneIndexes lane;
  private GroupIndexes indexes;

  /**
   * Starts a replica with these indexes. Each is given as the arguments of FT.CREATE after the
   * name.
   */
  private void start(List<String> arguments) {
    entries =
        IntStream.range(0, arguments.size())
            .mapToObj(i ->
                new IndexEntry(
                    i, "", List.of((i + " " + arguments.get(i)).split(" ")), List.of(), 0))
            .toList();
    definitions.read(new SearchCatalog(1, new TreeMap<>(), entries).encode());
    lane = new LaneIndexes(usage, null);
    indexes =
        new GroupIndexes(
            1,
            new GroupState(
                store.keyspace,
                new Transactions(),
                new SlotOwnership(true),
                definitions,
                () -> store.now),
            lane);
  }

  @AfterEach
  void close() {
    indexes.close();
    assertEquals(SearchUsage.Figures.NONE, usage.total());
    store.close();
  }

  /**
   * Runs one work cycle of the replica and one turn of the lane's indexing, and returns whether
   * there was work.
   */
  private boolean turn() {
    indexes.review();
    boolean hasWork = lane.review();
    if (hasWork) {
      lane.work(slice());
    }
    lane.review();
    return hasWork;
  }

  /** Runs turns until no work is left, and returns their number. */
  private int settle() {
    int turns = 0;
    while (turn()) {
      turns++;
    }
    return turns;
  }

  private LiveIndex index(int number) {
    return feed(number).index();
  }

  private Feed feed(int number) {
    return indexes.catalog().use(entries.get(number), 1, 0);
  }

  private static Slice slice() {
    return new Slice(() -> 0, Slice.NANOS);
  }

  @Test
  void aWriteWakesOnlyTheIndexesOverItsKey() {
    start(
        IntStream.range(0, 300)
            .mapToObj(i -> "PREFIX 2 p" + i + " q" + i + ": SCHEMA n NUMERIC")
            .toList());
    settle();
    for (String key : List.of("", "a", "p", "pa", "q1", "z")) {
      store.run("HSET", key, "n", "1");
    }
    assertFalse(lane.needsReview());
    assertEquals(0, indexes.activeCount());
    store.run("HSET", "p125x", "n", "1");
    store.run("HSET", "p13~", "n", "1");
    store.run("HSET", "q7:", "n", "1");
    assertEquals(5, indexes.activeCount());
    settle();
    assertEquals(0, indexes.activeCount());
    assertEquals(
        List.of(1, 7, 12, 13, 125),
        IntStream.range(0, 300).filter(i -> index(i).index().size() > 0).boxed().toList());
    assertEquals(
        IntStream.range(0, 300).mapToLong(i -> index(i).index().bytes()).sum(), indexes.bytes());
  }

  @Test
  void anIndexShrinksItsColumnsAfterDeletionsAndKeepsItsGraph() {
    start(List.of("SCHEMA n NUMERIC t TEXT v VECTOR HNSW 6 TYPE UINT8 DIM 4 DISTANCE_METRIC L2"));
    for (int i = 0; i < 4000; i++) {
      store.run("HSET", "k" + i, "n", "" + i, "t", "all w" + i, "v", "%04d".formatted(i));
    }
    settle();
    SearchIndex index = index(0).index();
    VectorIndex vectors = index.vectors().get("v");
    for (int i = 0; i < 4000; i++) {
      if (i % 10 != 9) {
        store.run("DEL", "k" + i);
      }
    }
    settle();

    DocumentTable documents = index.documents();
    assertEquals(400, documents.size());
    assertEquals(400, vectors.size());
    assertTrue(documents.end() <= documents.denseEnd(), "the end is " + documents.end());
    for (int i = 9; i < 4000; i += 10) {
      byte[] vector = LiveIndex.bytes("%04d".formatted(i));
      NearestSearch search =
          vectors.nearest(vector, 1, 400, new Candidates(null, _ -> true, false), Integer::compare);
      while (!search.done()) {
        search.step(VectorIndex.SLICE);
      }
      assertEquals(documents.find(LiveIndex.bytes("k" + i), feed(0).source()), search.document(0));
    }
  }

  @Test
  void anIndexShrinksAgainAfterGrowingToTheSameSize() {
    start(List.of("SCHEMA n NUMERIC"));
    DocumentTable documents = index(0).index().documents();
    for (int round = 0; round < 2; round++) {
      String prefix = round + ":";
      int added = 2000 - documents.size();
      for (int i = 0; i < added; i++) {
        store.run("HSET", prefix + i, "n", "1");
        settle();
      }
      assertEquals(2000, documents.end());
      IntStream.range(0, added - 10).forEach(i -> store.run("DEL", prefix + i));
      settle();
      assertTrue(documents.end() <= documents.denseEnd(), "round " + round);
    }
  }

  @Test
  void aStartedReplicaIsRestoringUntilItHasScannedItsKeys() {
    IntStream.range(0, 3000).forEach(i -> store.run("HSET", "k" + i, "n", "1"));
    start(List.of("SCHEMA n NUMERIC"));
    assertTrue(indexes.isRestoring());
    turn();
    assertTrue(indexes.isRestoring());
    settle();
    assertFalse(indexes.isRestoring());
    assertEquals(3000, index(0).index().size());
  }

  @Test
  void aRebuildGoesOnAtTheLimitAlthoughTheGroupMissedTheEndOfTheFirstBuild() {
    store.run("HSET", "k", "n", "1");
    start(List.of());
    IndexEntry stale = new IndexEntry(1, "", List.of("i", "SCHEMA", "n", "NUMERIC"), List.of(), 9);
    definitions.read(new SearchCatalog(2, new TreeMap<>(), List.of(stale)).encode());
    indexes.review();
    lane.memory(true, 1);

    assertTrue(indexes.catalog().use(stale, 2, 0).isPaused());
    assertFalse(indexes.catalog().use(stale.backfilled(), 3, 0).isPaused());
  }

  @Test
  void onePassFeedsAllIndexes() {
    IntStream.range(0, 6000).forEach(i -> store.run("HSET", "p" + i % 300 + ":" + i, "n", "1"));
    start(List.of("SCHEMA n NUMERIC"));
    int ofOne = settle();
    indexes.close();
    start(IntStream.range(0, 300).mapToObj(i -> "PREFIX 1 p" + i + ": SCHEMA n NUMERIC").toList());
    assertTrue(settle() <= ofOne * 1.1);
    IntStream.range(0, 300).forEach(i -> assertEquals(20, feed(i).size()));
  }

  @Test
  void writesAndDeletionsCountBeforeTheyAreIndexed() {
    start(List.of("SCHEMA t TEXT NOSTEM"));
    IntStream.range(0, 100).forEach(i -> store.run("HSET", "k" + i, "t", words(0, 500, " ")));
    settle();
    long ofHundred = indexes.bytes();
    IntStream.range(100, 200).forEach(i -> store.run("HSET", "k" + i, "t", words(0, 500, " ")));
    indexes.review();
    lane.review();
    assertEquals(2, (double) indexes.bytes() / ofHundred, 0.2);
    assertTrue(indexes.backlogBytes() > 100 * 3000);
    IntStream.range(50, 200).forEach(i -> store.run("DEL", "k" + i));
    indexes.review();
    lane.review();
    assertEquals(0.5, (double) indexes.bytes() / ofHundred, 0.05);
  }

  @Test
  void theDocumentsOfAReplicaThatHasLeftAreRemoved() {
    store.run("HSET", "k1", "n", "1");
    start(List.of("SCHEMA n NUMERIC"));
    try (Store other = new Store()) {
      IntStream.range(0, 1000).forEach(i -> other.run("HSET", "k" + i, "n", "2"));
      IndexDefinitions copy = new IndexDefinitions();
      copy.read(definitions.write());
      GroupIndexes second =
          new GroupIndexes(
              2,
              new GroupState(
                  other.keyspace,
                  new Transactions(),
                  new SlotOwnership(true),
                  copy,
                  () -> other.now),
              lane);
      settle();
      assertEquals(1001, index(0).index().size());
      second.close();
    }
    settle();
    assertEquals(1, index(0).index().size());
    assertEquals(1, feed(0).size());
  }

  private static String words(int from, int count, String separator) {
    return IntStream.range(from, from + count)
        .mapToObj(i -> "w" + i * 7919 % 20_011)
        .collect(Collectors.joining(separator));
  }

  @Test
  void aLargeDocumentIsIndexedAndRemovedInSlices() {
    start(List.of("SCHEMA t TEXT NOSTEM", "SCHEMA tag TAG", "ON JSON SCHEMA $[*] AS n NUMERIC"));
    settle();
    List<List<String>> writes =
        List.of(
            List.of("HSET", "k", "t", words(0, 50_000, " ")),
            List.of("HSET", "k", "tag", words(0, 50_000, ",")),
            List.of("JSON.SET", "k", "$", IntStream.range(0, 20_011).boxed().toList().toString()));
    for (int i = 0; i < writes.size(); i++) {
      store.run(writes.get(i).toArray(String[]::new));
      assertTrue(settle() > 3);
      assertEquals(20_011, index(i).index().figures().records());
      store.run("DEL", "k");
      assertTrue(settle() > 3);
      assertEquals(0, index(i).index().figures().records());
    }
  }

  @Test
  void aQueryComesBetweenTwoLargeDocuments() {
    start(List.of("SCHEMA t TEXT"));
    settle();
    store.run("HSET", "first", "t", words(0, 50_000, " "));
    long position = feed(0).dirty().marked();
    store.run("HSET", "second", "t", words(0, 20_000, " "));
    turn();
    assertTrue(feed(0).readUpTo(position, slice(), false));
    assertFalse(index(0).admits(slice()));
    settle();
    assertTrue(index(0).admits(slice()));
    assertEquals(1, index(0).index().size());
    settle();
    assertEquals(2, index(0).index().size());
  }

  @Test
  void aLargeDocumentIsFinishedAtOnceWhenTheHeapIsShort() {
    usage = new SearchUsage(100_000);
    start(List.of("SCHEMA t TEXT"));
    settle();
    store.run("HSET", "k", "t", words(0, 50_000, " "));
    turn();
    assertTrue(usage.heapLeft() < 0);
    turn();
    assertEquals(0, usage.total().heapBytes());
  }

  @Test
  void indexesThatOutgrowTheMachineAreSuspendedUntilTheyFit() {
    long machine = 40 << 20;
    int count = 30;
    long peak = 0;
    usage = new SearchUsage(1 << 30, bytes -> usage.total().indexBytes() + bytes <= machine);
    start(Collections.nCopies(count, "SCHEMA t TEXT"));
    settle();
    store.run("HSET", "small", "t", "word");
    store.run("HSET", "large", "t", words(0, 100_000, " "));
    while (turn()) {
      peak = Math.max(peak, usage.total().indexBytes());
    }
    assertTrue(peak < machine + machine / 8, peak + " bytes");
    List<LiveIndex> suspended =
        IntStream.range(0, count).mapToObj(this::index).filter(LiveIndex::hasFailed).toList();
    assertTrue(!suspended.isEmpty() && suspended.size() < count, suspended.size() + " indexes");
    String error = assertThrows(SearchException.class, suspended.getFirst()::requireIntact).reply();
    assertTrue(error.startsWith("OOM "), error);
    lane.tick(0);
    assertEquals(suspended.size(), usage.suspendedIndexes());

    store.run("DEL", "large");
    for (long second = 0; second < 60; second++) {
      settle();
      lane.tick(second * 1_000_000_000);
    }
    for (int i = 0; i < count; i++) {
      index(i).requireIntact();
      assertEquals(1, index(i).index().size());
    }
    assertEquals(0, usage.suspendedIndexes());
  }

  @Test
  void theBoundOnTagsHoldsForAllFieldsTogether() {
    start(List.of("SCHEMA a TAG b TAG"));
    store.run("HSET", "k", "a", "x,".repeat(100_000), "b", "x,".repeat(100_000));
    settle();
    assertEquals(1, index(0).index().figures().failures());
  }

  @Test
  void deletedVectorsAreReportedUntilTheirRepair() {
    start(List.of("SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"));
    IntStream.range(1000, 1600).forEach(i -> store.run("HSET", "k" + i, "v", "" + i));
    settle();
    long full = index(0).index().figures().vectorBytes();
    IntStream.range(1000, 1500).forEach(i -> store.run("DEL", "k" + i));
    turn();
    assertTrue(indexes.transientBytes() > 0);
    settle();
    assertEquals(0, indexes.transientBytes());
    assertTrue(index(0).index().figures().vectorBytes() < full / 5);
  }

  @Test
  void theOldSchemaOfALargeIndexAnswersAtOnce() {
    IntStream.range(0, 5000).forEach(i -> store.run("HSET", "k" + i, "n", "1"));
    start(List.of("SCHEMA n NUMERIC"));
    settle();
    Feed old = feed(0);
    IndexEntry altered =
        new IndexEntry(1, "", List.of("0 SCHEMA n NUMERIC t TAG".split(" ")), List.of(), 0);
    definitions.read(new SearchCatalog(2, new TreeMap<>(), List.of(altered)).encode());
    indexes.catalog().follow(true, true);
    Args query = Args.of(Collections.nCopies(QueryStep.WORDS + 1, new byte[] {'*'}));
    assertEquals(old, Alterations.answering(indexes.catalog().use(altered, 2, 0), query));
  }

  @Test
  void aDamagedDocumentIsLeftOutOfItsIndex() {
    String text = "x".repeat(3000);
    for (String key : List.of("missing", "foreign", "healthy")) {
      store.run("HSET", "h" + key, "t", text);
      store.run(
          "JSON.SET", "j" + key, "$", "{\"t\":[\"" + text + "\"" + ",\"y\"".repeat(900) + "]}");
    }
    for (String type : List.of("h", "j")) {
      Damage.pages(store.keyspace, type + "missing").forEach(page -> page.remove(store.keyspace));
      Damage.pages(store.keyspace, type + "foreign")
          .forEach(page -> page.replace(store.keyspace, new byte[] {1, 2, 0, 0, 0, 9, 0, 0, 0}));
    }

    start(List.of("SCHEMA t TEXT", "ON JSON SCHEMA $.t TEXT"));
    settle();

    assertEquals(1, index(0).index().size());
    assertEquals(1, index(1).index().size());
    store.run("FLUSHALL");
  }
}
