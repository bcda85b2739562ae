package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.command.Store;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.transaction.Transactions;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The indexes of one replica follow its keys, in slices and at a cost that idle ones do not add to.
 */
final class GroupIndexesTest {
  private final Store store = new Store();
  private final IndexDefinitions definitions = new IndexDefinitions();
  private SearchUsage usage = new SearchUsage(1 << 30);
  private List<IndexEntry> entries;
  private GroupIndexes indexes;

  /** Starts a replica whose state has these indexes: the words of FT.CREATE behind each name. */
  private void start(List<String> arguments) {
    entries =
        IntStream.range(0, arguments.size())
            .mapToObj(
                i ->
                    new IndexEntry(
                        i, "", List.of((i + " " + arguments.get(i)).split(" ")), List.of(), 0))
            .toList();
    definitions.read(new SearchCatalog(1, new TreeMap<>(), entries).encode());
    indexes =
        new GroupIndexes(
            new GroupState(
                store.keyspace,
                new Transactions(),
                new SlotOwnership(true),
                definitions,
                () -> store.now),
            null);
  }

  @AfterEach
  void close() {
    indexes.close(usage);
    assertEquals(SearchUsage.Figures.NONE, usage.total());
    store.close();
  }

  /** One cycle and one turn of a lane; returns whether there was work. */
  private boolean turn() {
    boolean hasWork = indexes.review(usage, false);
    if (hasWork) {
      indexes.work(new Slice(() -> 0, Slice.NANOS), false);
    }
    indexes.measure(usage, 0);
    return hasWork;
  }

  /** Returns the number of turns. */
  private int settle() {
    int turns = 0;
    while (turn()) {
      turns++;
    }
    return turns;
  }

  private LiveIndex index(int number) {
    return indexes.use(entries.get(number), 1, 0);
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
    assertFalse(indexes.needsReview());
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
  void aStartedReplicaIsRestoringUntilItHasScannedItsKeys() {
    IntStream.range(0, 3000).forEach(i -> store.run("HSET", "k" + i, "n", "1"));
    start(List.of("SCHEMA n NUMERIC"));
    assertTrue(indexes.isRestoring(false));
    turn();
    assertTrue(indexes.isRestoring(false));
    settle();
    assertFalse(indexes.isRestoring(false));
    assertEquals(3000, index(0).index().size());
    indexes.arrived(5);
    assertFalse(indexes.isRestoring(false), "a slot move is no restart");
  }

  @Test
  void deletedVectorsAreReportedUntilTheirRepair() {
    start(List.of("SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"));
    IntStream.range(1000, 1600).forEach(i -> store.run("HSET", "k" + i, "v", "" + i));
    settle();
    IntStream.range(1000, 1500).forEach(i -> store.run("DEL", "k" + i));
    turn();
    assertTrue(indexes.deletedBytes() > 0);
    settle();
    assertEquals(0, indexes.deletedBytes());
  }
}
