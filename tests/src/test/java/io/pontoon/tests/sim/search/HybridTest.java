package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** FT.HYBRID over documents in two groups. The expected scores follow from Redis's formulas. */
@Tag("integration")
final class HybridTest extends SearchScenario {
  private static final String QUERY =
      "FT.HYBRID idx SEARCH river SCORER DOCSCORE YIELD_SCORE_AS text VSIM @v $q %s PARAMS 2 q a";

  /** The text ranks the documents 3, 2; the vector ranks 1, 2, 3, 4 at distances 0, 1, 4, 9. */
  private void fill() {
    start(1);
    check(
        "FT.CREATE idx SCORE_FIELD s SCHEMA n NUMERIC body TEXT v VECTOR FLAT 6 TYPE UINT8 DIM 1"
            + " DISTANCE_METRIC L2",
        "+OK");
    call("HSET " + documentOf(1, 100) + " n 1 body lake v a");
    call("HSET " + documentOf(2, 200) + " n 2 body river v b s 0.5");
    call("HSET " + documentOf(1, 300) + " n 3 body river v c s 1");
    call("HSET " + documentOf(2, 400) + " n 4 body lake v d");
  }

  private void checkRows(String options, int total, String rows) {
    checkStart(
        QUERY.formatted(options),
        "[+total_results, :"
            + total
            + ", +results, ["
            + rows
            + "], +warnings, [], +execution_time");
  }

  @Test
  void ranksAndWindowsAreThoseOfAllGroupsTogether() {
    fill();
    checkRows("LIMIT 2 1", 4, "[$__key, $" + documentOf(1, 100) + ", $__score, $0.016393442623]");
    checkRows(
        "COMBINE RRF 4 CONSTANT 1 WINDOW 1 LOAD 2 @n @__score",
        2,
        "[$n, $1, $__score, $0.5], [$text, $1, $n, $3, $__score, $0.5]");
    checkRows(
        "KNN 2 K 2 YIELD_SCORE_AS near COMBINE LINEAR 6 ALPHA 1 BETA 2 YIELD_SCORE_AS sum LOAD 1"
            + " @n",
        3,
        "[$n, $1, $near, $1, $sum, $2], [$text, $0.5, $n, $2, $near, $0.5, $sum, $1.5],"
            + " [$text, $1, $n, $3, $sum, $1]");
    checkRows(
        "RANGE 2 RADIUS 4 FILTER lake GROUPBY 1 @body REDUCE SUM 1 @n AS all",
        2,
        "[$body, $lake, $all, $1], [$body, $river, $all, $5]");
    checkRows(
        "SORTBY 2 @n DESC APPLY @n*2 AS m LIMIT 0 1 LOAD 1 @body",
        4,
        "[$body, $lake, $n, $4, $m, $8]");
  }

  @Test
  void eachRankingHasItsOwnCursor() {
    fill();
    String[] ids = call(QUERY.formatted("KNN 2 K 1 LOAD 1 @n WITHCURSOR")).split("[^0-9]+", -1);
    check("FT.CURSOR READ idx " + ids[1], "[[:2, [$text, $1, $n, $3], [$text, $0.5, $n, $2]], :0]");
    check("FT.CURSOR READ idx " + ids[2], "[[:1, [$n, $1]], :0]");
  }

  @Test
  void wrongClausesAreRefused() {
    fill();
    check(QUERY.formatted("KNN 2 K 0"), "-Invalid K value");
    check(QUERY.formatted("COMBINE LINEAR 2 ALPHA 1"), "-Missing value for BETA");
    check(QUERY.formatted("NOSORT SORTBY 1 @n"), "-NOSORT is not allowed with SORTBY");
    checkStart(QUERY.formatted("YIELD_SCORE_AS text"), "-Could not create score alias");
    checkStart(QUERY.formatted("FILTER lake=>{$weight:2}"), "-Weight attributes are not allowed");
    checkStart(QUERY.formatted("FILTER lake)|(river"), "-Syntax error");
    checkStart(QUERY.formatted("LOAD 1 n"), "-Missing prefix");
  }

  @Test
  void aWarningNamesItsSubquery() {
    fill();
    call("FT.CONFIG SET MAXPREFIXEXPANSIONS 1; HSET other body rivet");
    String reply = call("FT.HYBRID idx SEARCH riv* VSIM @v $q PARAMS 2 q a");
    assertTrue(reply.contains("[+Max prefix expansions limit was reached (SEARCH)]"), reply);
  }

  @Test
  void tagsAddNothingToTheTextScore() {
    fill();
    call("FT.ALTER idx SCHEMA ADD kind TAG; HSET canoe kind boat body canoe");
    await("the document", () -> call("FT.SEARCH idx @kind:{boat} LIMIT 0 0").equals("[:1]"));
    checkStart(
        "FT.HYBRID idx SEARCH @kind:{boat} YIELD_SCORE_AS text VSIM @v $q"
            + " FILTER canoe LOAD 1 @kind PARAMS 2 q a",
        "[+total_results, :1, +results, [[$text, $0, $kind, $boat]]");
  }
}
