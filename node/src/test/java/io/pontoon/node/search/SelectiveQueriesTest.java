package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.search.task.Budget;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A query can start from the documents that match its most selective condition. It must then return
 * the same rows as a full scan, and its work must be proportional to the number of matches.
 */
class SelectiveQueriesTest {
  private static final int SIZE = 20_000;
  private static final String SCHEMA = "SCHEMA tag TAG n NUMERIC t TEXT";

  private static void fill(IndexedGroups groups) {
    for (int i = 0; i < SIZE; i++) {
      String tag = i % 3 == 0 ? "common" : "t" + i % 23;
      groups.write(
          "HSET",
          "k" + i,
          "tag",
          tag,
          "n",
          "" + (i * 7919 % 3001 + i % 4 * 1e-9),
          "t",
          "w" + i % 700);
    }
  }

  @Test
  void rowsAndTotalsAreThoseOfAScan() {
    SplittableRandom random = new SplittableRandom(1);
    try (IndexedGroups groups = new IndexedGroups(3, 3, SCHEMA)) {
      fill(groups);
      for (int i = 0; i < 150; i++) {
        if (i == 100) {
          groups.write("HSET", "k1", "tag", "common,t1,t2");
          groups.write("HDEL", "k3", "n");
        }
        // Writes happen before, while and after a composite index is built.
        SearchIndex index = groups.groups.getFirst().index;
        index.composites().build(index.documents().end(), new Budget(100_000));
        for (int j = 0; j < 20; j++) {
          groups.write("DEL", "k" + (4 + random.nextInt(SIZE)));
          groups.write(
              "HSET",
              "k" + (4 + random.nextInt(SIZE)),
              "tag",
              "t" + j,
              "n",
              "" + random.nextInt(3001));
        }
        for (int j = 0; i == 50 && j < 10; j++) {
          search(groups, "@tag:{common} @n:[0 2000]", "LIMIT 0 0");
        }
        int low = random.nextInt(3100);
        String range = " @n:[" + low + " " + (low + (1 << random.nextInt(12))) + "]";
        String query =
            List.of("@tag:{common}", "@tag:{t" + i % 23 + "}", "\"w" + i + "\" -@tag:{t1}", "-w5")
                    .get(i % 4)
                + (i % 5 == 0 ? "" : range);
        String options =
            "NOCONTENT DIALECT 2 LIMIT %d 5 SORTBY n %s"
                .formatted(i % 7, random.nextBoolean() ? "ASC" : "DESC");
        groups.slice = 1L + random.nextInt(2000);
        // A union has no condition that every match must meet, so it forces a full scan.
        List<?> scanned = search(groups, "(" + query + ")|absent", options);
        assertEquals(scanned, search(groups, query, options), query);
        List<Object> uncounted = new ArrayList<>(scanned);
        uncounted.set(0, Integer.toString(scanned.size() - 1));
        assertEquals(uncounted, search(groups, query, options + " WITHOUTCOUNT"), query);
      }
    }
  }

  @Test
  void theWorkFollowsTheRowsWithoutATotalAndTheMatchesWithOne() {
    try (IndexedGroups groups = new IndexedGroups(1, SCHEMA)) {
      fill(groups);
      groups.slice = Integer.MAX_VALUE;
      search(groups, "@tag:{common} @n:[100 2900]", "NOCONTENT SORTBY n WITHOUTCOUNT");
      assertTrue(groups.longestStep < SIZE / 8, groups.longestStep + " units");
      SearchIndex index = groups.groups.getFirst().index;
      for (int i = 0; i < 200; i++) {
        groups.longestStep = 0;
        search(groups, "@tag:{t5} @n:[100 400]", "LIMIT 0 0");
        index.composites().build(SIZE, new Budget(Long.MAX_VALUE));
      }
      assertTrue(groups.longestStep < 400, groups.longestStep + " units with a composite index");
    }
  }

  @Test
  void anUnchangedTextIsNotAnalyzedAgain() {
    try (IndexedGroups groups = new IndexedGroups(1, SCHEMA)) {
      IndexedGroups.Group group = groups.groups.getFirst();
      byte[] key = {'k'};
      LongSupplier update =
          () -> group.index.update(key, 0, group.keyspace(), group.find(key), group.store.now);
      group.store.run("HSET", "k", "t", "some words ".repeat(1000));
      long first = update.getAsLong();
      group.store.run("HSET", "k", "n", "5");
      assertTrue(update.getAsLong() < first / 20);
      assertEquals("[1, k]", groups.show("words @n:[5 5]", "NOCONTENT"));
    }
  }

  private static List<?> search(IndexedGroups groups, String query, String options) {
    return groups.search(
        Stream.concat(Stream.of(query), Stream.of(options.split(" ", -1))).toList());
  }
}
