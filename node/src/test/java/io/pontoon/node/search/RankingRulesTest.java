package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.search.ByteStrings;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which documents Redis 8 finds, in which order, and with which fields. */
class RankingRulesTest {
  private IndexedGroups index;

  @AfterEach
  void close() {
    index.close();
  }

  /**
   * Creates an index and hashes. Each hash is given as its key, names and values, separated by
   * semicolons.
   */
  private void create(String definition, String... hashes) {
    index = new IndexedGroups(3, definition);
    for (String hash : hashes) {
      index.write(ByteStrings.encode("HSET;" + hash).split(";", -1));
    }
  }

  private void check(String query, String options, String reply) {
    assertEquals(reply, index.show(query, options), query + " " + options);
  }

  @Test
  void onlyTheComparisonWithAMissingFieldIsFalseInAFilter() {
    create(
        "FILTER @seats>2||@roof||!(@oars!=1) SCHEMA seats NUMERIC oars NUMERIC",
        "a;roof;y;oars;2",
        "b;oars;2",
        "c;seats;1",
        "d;oars;1");
    check("*", "NOCONTENT", "[3, a, c, d]");
  }

  @Test
  void theDistancesOfAllNeighborsLowerAScore() {
    create("SCHEMA t TEXT", "a;t;oak elm x y z fir", "b;t;oak elm fir");
    check("oak elm fir", "NOCONTENT WITHSCORES SCORER TFIDF", "[2, b, 3, a, 0.75]");
  }

  @Test
  void aCutPatternIsReportedAndItsLimitCanBeRaised() {
    create(
        "SCHEMA t TEXT",
        IntStream.range(0, 210).mapToObj(n -> n + ";t;lot" + n).toArray(String[]::new));
    index.resp3 = true;
    String head = "[attributes, [], format, STRING, results, [], total_results, ";
    check("lot*", "LIMIT 0 0", head + "200, warning, [Max prefix expansions limit was reached]]");
    index.settings.putAll(Map.of("MAXPREFIXEXPANSIONS", "210", "MINPREFIX", "1"));
    check("l*", "LIMIT 0 0", head + "210, warning, []]");
  }

  @Test
  void theNearestAreRankedByTheirText() {
    create(
        "SCHEMA t TEXT v VECTOR FLAT 6 TYPE UINT8 DIM 1 DISTANCE_METRIC L2",
        "b;t;keel x y;v;1",
        "a;t;keel;v;2",
        "c;t;keel keel;v;9");
    check("keel=>[KNN 2 @v $q]", "NOCONTENT PARAMS 2 q 0 DIALECT 2", "[2, a, b]");
    check("*=>[KNN 2 @v $q]", "NOCONTENT PARAMS 2 q 0 DIALECT 2", "[2, b, a]");
  }

  @Test
  void aPathMayLackItsFirstDot() {
    create("ON JSON SCHEMA $port AS port TAG");
    index.write("JSON.SET", "a", "$", "{\"port\":\"Kiel\"}");
    check("@port:{kiel}", "RETURN 1 port", "[1, a, [port, Kiel]]");
  }

  @Test
  void scoreAndLanguageAreHiddenAndNumbersArePrinted() {
    create(
        "SCORE_FIELD s LANGUAGE_FIELD l SCHEMA n NUMERIC m NUMERIC",
        "a;n;2.50;s;0.5;l;german;m;9007199254740993");
    check("*", "", "[1, a, [n, 2.50, m, 9007199254740993]]");
    check("*", "RETURN 2 n m", "[1, a, [n, 2.5, m, 9007199254740993]]");
  }

  @Test
  void parenthesesDoNotDoubleTheSlop() {
    create("SCHEMA t TEXT", "a;t;oak x elm y fir", "b;t;oak elm y fir");
    check("oak (elm fir)", "NOCONTENT SLOP 1 DIALECT 2", "[1, b]");
    check("oak (elm fir)", "NOCONTENT SLOP 1 INORDER DIALECT 2", "[1, b]");
  }

  @Test
  void moreTagsRankFirstAndDescendingOrderReversesTies() {
    create("SCHEMA g TAG n NUMERIC t TEXT", "a;g;sail;n;1", "b;g;sail,oar;n;1", "c;g;x", "d;g;x");
    check("@g:{sail|oar}", "NOCONTENT LIMIT 0 1", "[2, b]");
    check("@g:{sail}|@g:{oar}", "NOCONTENT LIMIT 0 1", "[2, b]");
    check("*", "NOCONTENT SORTBY n DESC", "[4, b, a, d, c]");
    check("*", "NOCONTENT SORTBY n DESC LIMIT 0 1", "[4, b]");
  }

  @Test
  void hammingComparesPayloads() {
    create("PAYLOAD_FIELD p SCHEMA t TEXT", "a;p;07", "b;p;01", "c;p;000");
    check("*", "NOCONTENT WITHSCORES SCORER HAMMING PAYLOAD 00", "[3, b, 0.5, a, 0.25, c, 0]");
  }

  @Test
  void sortableTextIsFoldedAndAnEmptyOneIsAWord() {
    create("SCHEMA t TEXT INDEXEMPTY SORTABLE", "a;t;Floß", "b;t;", "c;t;flot");
    check("*", "NOCONTENT SORTBY t WITHSORTKEYS", "[3, b, $, a, $floss, c, $flot]");
    check("%x%", "HIGHLIGHT DIALECT 2", "[1, b, [t, <b></b>]]");
    check("flots", "NOCONTENT EXPANDER SYNONYM", "[0]");
  }

  @Test
  void numbersAndOldFiltersFollowTheirDialect() {
    create("SCHEMA n NUMERIC", "a;n;20");
    check("@n==2.e1", "NOCONTENT DIALECT 2", "[1, a]");
    check("@n!>=5", "DIALECT 2", "Syntax error at offset 2 near n");
    check("*", "FILTER m 1 2", "[0]");
    check("*", "FILTER m 1 2 DIALECT 2", "Unknown Field 'm'");
  }

  @Test
  void tagsDoNotRankInAnIndexWithoutText() {
    create("SCHEMA g TAG", "a;g;sail", "b;g;sail,oar");
    check("@g:{sail|oar}", "NOCONTENT", "[2, a, b]");
  }
}
