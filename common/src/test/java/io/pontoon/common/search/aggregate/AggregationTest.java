package io.pontoon.common.search.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.aggregate.Aggregations.Document;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AggregationTest {
  private static final String SCHEMA =
      "SCHEMA n NUMERIC x NUMERIC kind TAG brand TEXT SORTABLE tags TEXT"
          + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";

  private static final List<Document> SHOP =
      List.of(
          new Document("d", Map.of("n", 1.0, "kind", "road", "brand", "Acme", "tags", "a,b")),
          new Document("c", Map.of("n", 2.0, "kind", "city", "brand", "ACME", "tags", "b")),
          new Document(
              "b", Map.of("n", 4.0, "kind", "road", "brand", "Bolt", "tags", "", "x", 1.5)),
          new Document(
              "a", Map.of("n", 9.0, "brand", "Bolt", "tags", "a", "x", 0.5, "other", "o")));

  @Test
  void rowsComeInTheOrderOfTheirKeys() {
    check("*", "[4, [], [], [], []]");
    check("* LOAD 4 @__key AS id other LIMIT 0 2", "[4, [id, a, other, o], [id, b]]");
    check("* LOAD 1 n FILTER @n>1 LIMIT 1 5", "[3, [n, 4], [n, 2]]");
    check("* LIMIT 0 0", "[4]");
    check(
        "* LOAD * APPLY @n*2 AS m LIMIT 2 1",
        "[4, [n, 2, m, 4, brand, ACME, kind, city, tags, b]]");
    check(
        "* ADDSCORES APPLY matched_terms(1) LIMIT 0 1",
        "[4, [__score, 2, matched_terms(1), [red]]]");
  }

  @Test
  void sortingPutsMissingValuesLast() {
    check(
        "* SORTBY 2 @x DESC LOAD 1 __key",
        "[4, [x, 1.5, __key, b], [x, 0.5, __key, a], [__key, c], [__key, d]]");
    check("* SORTBY 3 @x @n ASC MAX 3", "[4, [x, 0.5, n, 9], [x, 1.5, n, 4], [n, 1]]");
    check("* SORTBY 1 @n APPLY @n+1 AS n LIMIT 1 1", "[4, [n, 3]]");
    check("* SORTBY 3 @n MAX 1", "[4, [n, 1]]");
    check(
        "* SORTBY 1 @n MAX 3 GROUPBY 1 @kind REDUCE COUNT 0 AS c",
        "[2, [kind, city, c, 1], [kind, road, c, 2]]");
    assertEquals(10, Aggregations.rows(request("* SORTBY 1 @n"), many(50), 3).count());
  }

  @Test
  void aSortableFieldIsInLowerCaseUnlessItIsLoaded() {
    check("* GROUPBY 1 @brand", "[2, [brand, acme], [brand, bolt]]");
    check("* LOAD 1 brand GROUPBY 1 @brand", "[3, [brand, ACME], [brand, Acme], [brand, Bolt]]");
    check("* SORTBY 1 @brand MAX 2 LOAD 1 brand", "[4, [brand, ACME], [brand, Acme]]");
  }

  @Test
  void groupsExpandArraysAndKeepMissingKeysApart() {
    check(
        "* APPLY split(@tags) AS t GROUPBY 1 @t REDUCE SUM 1 n",
        "[3, [t, nil, __generated_aliassumn, 4], [t, a, __generated_aliassumn, 10], [t, b,"
            + " __generated_aliassumn, 3]]");
    check(
        "* GROUPBY 1 @kind REDUCE COUNT 0 AS c GROUPBY 1 @c REDUCE TOLIST 1 @kind AS k FILTER"
            + " @c==1",
        "[1, [c, 1, k, [nil, city]]]");
    check("* GROUPBY 1 @kind LIMIT 0 0", "[3]");
    check("* FILTER 0 GROUPBY 0 REDUCE COUNT 0", "[0]");
  }

  @Test
  void reducers() {
    reduces("COUNT_DISTINCT 1 @kind", "2");
    reduces("COUNT_DISTINCTISH 1 @kind", "2");
    reduces("SUM 1 @x", "2");
    reduces("SUM 1 @kind", "nan");
    reduces("AVG 1 @x", "1");
    reduces("MIN 1 @n", "1");
    reduces("MAX 1 @n", "9");
    reduces("MIN 1 @kind", "inf");
    reduces("STDDEV 1 @n", "3.55902608401");
    reduces("QUANTILE 2 @n 0", "1");
    reduces("QUANTILE 2 @n 0.5", "2");
    reduces("QUANTILE 3 @n 0.51 100", "4");
    reduces("TOLIST 1 @kind", "[city, road]");
    reduces("FIRST_VALUE 1 @n", "9");
    reduces("FIRST_VALUE 3 @n BY @kind", "2");
    reduces("FIRST_VALUE 4 @n BY @x DESC", "4");
    reduces("RANDOM_SAMPLE 2 @x 0", "[]");
  }

  @Test
  void theNearestOfAllGroupsAreChosenBeforeAnyStep() {
    String knn = "*=>[KNN~3~@v~$v~AS~d] PARAMS 2 v 0000 ";
    check(knn + "LOAD 1 __key", "[3, [d, 1, __key, d], [d, 2, __key, c], [d, 4, __key, b]]");
    check(knn + "FILTER @d>1 SORTBY 2 @n DESC", "[2, [d, 4, n, 4], [d, 2, n, 2]]");
    check(knn + "GROUPBY 0 REDUCE SUM 1 @d AS s", "[1, [s, 7]]");
  }

  @Test
  void dialect3ShowsArraysAndComputesWithTheFirstMatch() {
    AggregateRequest request =
        Aggregations.request(
            "ON JSON SCHEMA $.kind AS kind TAG",
            "* LOAD 1 kind FILTER exists(@kind) APPLY upper(@kind) AS k LIMIT 0 1 DIALECT 3");
    assertEquals(
        "[3, [kind, [\"road\"], k, ROAD]]",
        Aggregations.printed(Aggregations.rows(request, SHOP, 2).all(false, memory())));
  }

  @Test
  void largeResultsDoNotDependOnPlacement() {
    List<Document> documents = many(9000);
    for (String steps :
        List.of(
            "* LOAD 2 __key x",
            "* SORTBY 2 @kind DESC LIMIT 4000 100 LOAD 1 __key",
            "* GROUPBY 1 @kind REDUCE SUM 1 @x AS s REDUCE AVG 1 @x REDUCE STDDEV 1 @x"
                + " REDUCE TOLIST 1 @n REDUCE RANDOM_SAMPLE 2 @n 20 REDUCE FIRST_VALUE 1 @x"
                + " REDUCE COUNT_DISTINCTISH 1 @n APPLY @s*2^60%1000",
            "* GROUPBY 1 @n REDUCE COUNT 0 AS c SORTBY 1 @c MAX 50")) {
      assertEquals(run(steps, documents, 1), run(steps, documents, 12), steps);
    }
    assertEquals(
        "[1, [q, 8099, d, 9000, close, 1]]",
        run(
            "* GROUPBY 0 REDUCE QUANTILE 2 @n 0.9 AS q REDUCE COUNT_DISTINCT 1 @n AS d"
                + " REDUCE COUNT_DISTINCTISH 1 @n AS close APPLY abs(@close/@d-1)<0.1 AS close",
            documents,
            5));
  }

  @Test
  void oneHugeRowIsWrittenInSlices() {
    ResultRows rows = Aggregations.rows(request("* GROUPBY 0 REDUCE TOLIST 1 @n"), many(9000), 2);
    assertNull(rows.all(false, memory()).step(Aggregations.SLICE));
    assertTrue(Aggregations.printed(rows.all(false, memory())).endsWith("8998, 8999]]]"));
  }

  @Test
  void sumsAreExact() {
    List<Document> documents = new ArrayList<>();
    for (double x : new double[] {1e308, 1e308, 3, -1e308, -1e308, Double.MIN_VALUE}) {
      documents.add(new Document("k" + documents.size(), Map.of("x", x)));
    }
    assertEquals("[1, [s, 3]]", run("* GROUPBY 0 REDUCE SUM 1 @x AS s", documents, 2));
  }

  @Test
  void repliesInResp3AndWithCursors() {
    assertEquals(
        "%5 +attributes *0 +format +STRING +results *1 %2 +extra_attributes %1 $4 kind _ +values *0"
            + " +total_results :3 +warning *0 ",
        Aggregations.bytes(
                Aggregations.rows(request("* GROUPBY 1 @kind LIMIT 0 1"), SHOP, 2)
                    .all(true, memory()))
            .replace("\r\n", " "));
    // Only a query with _SETTINGS behaves as in Redis 8, where later pages report a total of 0.
    ResultRows rows =
        Aggregations.rows(request("* _SETTINGS 0 SORTBY 1 @n WITHCURSOR COUNT 3"), SHOP, 2);
    AggregateReply first = rows.page(ResultRows.Position.START, 3, 7, false, memory());
    assertEquals("[[4, [n, 1], [n, 2], [n, 4]], 7]", Aggregations.printed(first));
    assertEquals(
        "[[0, [n, 9]], 0]",
        Aggregations.printed(rows.page(first.position(), 3, 0, false, memory())));
  }

  @Test
  void memoryIsBounded() {
    List<Document> documents = many(2000);
    for (String steps :
        List.of("* GROUPBY 1 @n", "* GROUPBY 0 REDUCE TOLIST 1 @n", "* SORTBY 1 @n MAX 2000")) {
      MemoryPool pool = new MemoryPool(100_000);
      SearchException refusal =
          assertThrows(
              SearchException.class, () -> Aggregations.parts(request(steps), documents, 1, pool));
      assertTrue(refusal.reply().contains("more than 100000 bytes"));
    }
    assertEquals(
        1,
        Aggregations.parts(request("* SORTBY 1 @n"), documents, 1, new MemoryPool(10_000)).size());
    fails(
        "* APPLY 'ab' AS s" + " APPLY format('%s%s',@s,@s) AS s".repeat(40),
        "The steps for one row");
    fails(
        "* APPLY split('" + "a,".repeat(99) + "') AS a APPLY @a AS b GROUPBY 2 @a @b",
        "A row may join");
    fails("*" + " FILTER 1".repeat(5000), "The steps of an aggregation");
  }

  @Test
  void errorsNameTheirCause() {
    fails("* SORTBY 1 @other", "Property `other` not loaded nor in schema");
    fails("* APPLY @other AS o", "Property `other` not loaded nor in pipeline");
    fails("* GROUPBY 1 @kind SORTBY 1 @n", "Property `n` not loaded nor in schema");
    fails("* GROUPBY 1 @other", "No such property `other`");
    fails(
        "* GROUPBY 1 kind",
        "Bad arguments for GROUPBY: Unknown property `kind`. Did you mean `@kind`?");
    fails("* GROUPBY 1 @n REDUCE COUNT 0 AS n", "Property `n` specified more than once");
    fails("* GROUPBY 0 REDUCE COUNT 1", "Bad arguments for COUNT: Expected an argument");
    fails("* GROUPBY 0 REDUCE COUNT 1 @n", "Count accepts 0 values only");
    fails("* GROUPBY 0 REDUCE MODE 1 @n", "No such reducer: MODE");
    fails("* GROUPBY 0 REDUCE SUM 0", "Missing arguments for SUM");
    fails("* GROUPBY 0 REDUCE SUM 2 @n @x", "Unknown argument `@x`");
    fails("* GROUPBY 0 REDUCE QUANTILE 2 @n 2", "Percentage must be between");
    fails("* GROUPBY 0 LOAD 1 n", "LOAD cannot be applied after");
    fails("* LOAD n", "Bad arguments for LOAD: Expected number of fields or `*`");
    fails("* SORTBY 1 n", "MISSING ASC or DESC after sort field (n)");
    fails("* SORTBY 1 @n SORTBY 1 @x", "Multiple SORTBY steps");
    fails("* LIMIT 0 -1", "LIMIT needs two numeric arguments");
    fails("* WITHCURSOR COUNT 0", "Bad arguments for COUNT");
    fails("* NONSENSE", "Unknown argument `NONSENSE` at position 1");
    fails("* APPLY @x+1 AS y", "Could not find the value");
  }

  private static List<Document> many(int count) {
    Random random = new Random(count);
    List<Document> documents = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      double x = random.nextGaussian() * Math.pow(10, random.nextInt(12) - 8);
      documents.add(new Document("k" + i, Map.of("n", (double) i, "x", x, "kind", "k" + i % 3)));
    }
    return documents;
  }

  private static MemoryAccount memory() {
    return new MemoryAccount(new MemoryPool(64 << 20));
  }

  private static AggregateRequest request(String arguments) {
    return Aggregations.request(SCHEMA, arguments);
  }

  private static String run(String arguments, List<Document> documents, int groups) {
    return Aggregations.printed(
        Aggregations.rows(request(arguments), documents, groups).all(false, memory()));
  }

  private static void check(String arguments, String expected) {
    for (int groups : new int[] {1, 2, 7}) {
      assertEquals(expected, run(arguments, SHOP, groups), arguments);
    }
  }

  private static void reduces(String reducer, String expected) {
    check("* GROUPBY 0 REDUCE " + reducer + " AS r", "[1, [r, " + expected + "]]");
  }

  private static void fails(String arguments, String start) {
    String error = assertThrows(SearchException.class, () -> run(arguments, SHOP, 2)).reply();
    assertTrue(error.startsWith(start), error);
  }
}
