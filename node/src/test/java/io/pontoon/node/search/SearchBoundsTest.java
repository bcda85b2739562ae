package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.query.MatchSink;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.result.SearchRounds;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.Documents.State;
import io.pontoon.node.search.task.QueryTask;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Broad queries yield, large results are refused, and keys may change under an open query. */
class SearchBoundsTest {
  private static final String SCHEMA =
      "SCHEMA t TEXT tag TAG n NUMERIC g GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";

  private final IndexedGroups one = new IndexedGroups(1, SCHEMA);
  private final IndexedGroups.Group group = one.groups.getFirst();

  @AfterEach
  void close() {
    one.close();
  }

  @Test
  void noStepOfABroadQueryIsMuchLongerThanItsSlice() {
    for (int i = 0; i < 17_000; i++) {
      one.write("HSET", "k" + i, "t", "common word" + i, "tag", "t" + i, "n", "" + i, "g", "1,2");
    }
    one.write("HSET", "long", "t", "rare text ".repeat(50_000));
    String tags = IntStream.range(0, 2000).mapToObj(i -> "t" + i).collect(Collectors.joining("|"));
    for (String query :
        List.of(
            "*",
            "common",
            "\"common word7\"",
            "*nothing*",
            "%%%wordx%%%",
            "-@n:[5 7]",
            "@g:[0 0 9000 km]",
            "@tag:{" + tags + "}",
            "rare")) {
      for (String options : List.of("LIMIT 16000 1000", "SORTBY tag", "WITHSCORES HIGHLIGHT")) {
        one.longestStep = 0;
        assertTrue(one.show(query, options).startsWith("["), query);
        assertTrue(
            one.longestStep < 4 * Budget.SLICE, query + " " + options + ": " + one.longestStep);
      }
    }
    one.settings.put("MAXPREFIXEXPANSIONS", "100000");
    one.expectsOneGroup = false;
    one.longestStep = 0;
    one.routerPauses = 0;
    assertEquals("[17000]", one.show("wo*", "LIMIT 0 0"));
    assertTrue(one.longestStep < 2 * Budget.SLICE, "a wide prefix: " + one.longestStep);
    assertTrue(one.routerPauses > 5, "the router must merge its terms in slices");
    one.routerPauses = 0;
    one.show("*", "NOCONTENT LIMIT 0 100000");
    assertTrue(one.routerPauses > 10, "the merge and the reply must yield too");
  }

  @Test
  void patternsAreCutAtTheSameTermsInAnyPlacement() {
    try (IndexedGroups seven = new IndexedGroups(7, SCHEMA)) {
      for (int i = 1000; i < 1700; i++) {
        one.write("HSET", "k" + i, "t", "word" + i);
        seven.write("HSET", "k" + i, "t", "word" + i);
      }
      for (IndexedGroups groups : List.of(one, seven)) {
        assertEquals("[200, k1199]", groups.show("wo*", "NOCONTENT LIMIT 199 5"));
      }
    }
  }

  @Test
  void resultsBeyondTheLimitAreRefused() {
    for (int i = 0; i < 100; i++) {
      one.write("HSET", "k" + i, "t", "word ".repeat(200));
    }
    one.maxBytes = 20_000;
    assertTrue(one.show("word", "").startsWith("[100, "));
    for (String options :
        List.of(
            "LIMIT 0 100",
            "NOCONTENT SORTBY t LIMIT 0 100",
            "HIGHLIGHT TAGS " + "x".repeat(200) + " y")) {
      assertTrue(one.show("word", options).startsWith("The result needs more than"), options);
    }
  }

  @Test
  void rowsThatChangedAreCheckedAgain() {
    for (String key : List.of("gone", "kept", "other")) {
      one.write("HSET", key, "t", "word", "n", "1");
      group.states.put(key, State.CHANGED);
    }
    group.store.run("DEL", "gone");
    group.store.run("HSET", "kept", "n", "2");
    group.store.run("HSET", "other", "n", "9");
    assertEquals("[1, kept, [t, word, n, 2]]", one.show("wor* @n:[1 2]", ""));
  }

  @Test
  void spareRowsReplaceThoseThatLeftThePage() {
    for (int i = 10; i < 50; i++) {
      one.write("HSET", "k" + i, "n", "" + i);
    }
    change("DEL", "k10");
    change("HSET", "k11", "n", "99");
    change("HSET", "k13", "n", "1");
    assertEquals(
        "[39, k13, [n, 1], k12, [n, 12], k14, [n, 14]]", one.show("*", "SORTBY n LIMIT 0 3"));
    assertFalse(one.wasShort);
    for (int i = 14; i < 40; i++) {
      change("DEL", "k" + i);
    }
    assertEquals(
        "[13, k13, [n, 1], k12, [n, 12], k40, [n, 40]]", one.show("*", "SORTBY n LIMIT 0 3"));
  }

  @Test
  void neighborsThatAreGoneAreReplaced() {
    for (int i = 0; i < 100; i++) {
      one.write("HSET", "k" + i, "v", IndexedGroups.blob(i), "n", "" + i);
    }
    IntStream.range(1, 60).forEach(i -> change("DEL", "k" + i));
    String knn = "*=>[KNN 2 @v $q AS d]";
    String options = "RETURN 1 n DIALECT 2 PARAMS 2 q " + IndexedGroups.blob(0);
    assertEquals("[2, k0, [n, 0], k60, [n, 60]]", one.show(knn, "SORTBY d " + options));
    assertEquals("[2, k60, [n, 60], k0, [n, 0]]", one.show(knn, "SORTBY n DESC " + options));
    List<String> aggregated = new ArrayList<>();
    MatchSink sink =
        new MatchSink() {
          @Override
          public boolean accept(Match match) {
            return aggregated.add(match.key());
          }

          @Override
          public boolean loadsValues() {
            return true;
          }
        };
    List<String> words = List.of(knn, "PARAMS", "2", "q", IndexedGroups.blob(0));
    one.run(
        group.index.matches(
            SearchRequest.parse(words, one.definition, 2).query(), null, group.scope(), sink));
    assertEquals(List.of("k0", "k60"), aggregated);
  }

  @Test
  void aQueryWaitsForHeldKeysAndRefusesAChangedIndex() {
    one.write("HSET", "k", "t", "word");
    group.states.put("k", State.HELD);
    QueryTask waiting = open("word");
    QueryTask overtaken = open("word");
    assertFalse(waiting.step(new Budget(Budget.SLICE)));
    assertFalse(overtaken.step(new Budget(Budget.SLICE)));
    group.states.clear();
    assertTrue(waiting.step(new Budget(Budget.SLICE)));
    one.write("DEL", "k");
    assertThrows(IllegalStateException.class, () -> overtaken.step(new Budget(Budget.SLICE)));
  }

  /** Changes a key without updating the index, as happens while a query is open. */
  private void change(String... command) {
    group.store.run(command);
    group.states.put(command[1], State.CHANGED);
  }

  private QueryTask open(String query) {
    SearchRequest request = SearchRequest.parse(List.of(query), one.definition, 1);
    return group.index.search(request, new SearchRounds(request, true, 1000).next(), group.scope());
  }
}
