package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.IndexDefinition;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the Redis version that the cluster announces affects the search commands. */
@Tag("integration")
final class AnnouncedVersionTest extends SearchScenario {
  /** Commands that release 0.5.0 accepts, each with a part of Redis's error. */
  private static final String REFUSED =
      """
      FT.CREATE a SCHEMA t TEXT SORTABLE NOSTEM -> Invalid field type
      FT.CREATE b NOFIELDS MAXTEXTFIELDS SCHEMA t TEXT -> cannot be used with NOFIELDS
      FT.CREATE c SCHEMA MANY -> limited to 128 TEXT fields
      FT.SEARCH j * LIMIT 3 0 -> must be 0 when
      FT.SEARCH j * RETURN 3 n AS as -> cannot be `AS`
      FT.SEARCH j @all:(oar,boat) INORDER -> undefined ordering `all`
      FT.SEARCH j @all:*oar -> without WITHSUFFIXTRIE
      FT.SEARCH j @tag:{the,oar} -> Syntax error
      FT.SEARCH j @n:[1,$p] DIALECT 2 PARAMS 2 p -inf -> Bad upper range
      FT.SEARCH j @n:[1,$p] DIALECT 2 PARAMS 2 p 2e999 -> Invalid numeric value
      FT.SEARCH j oar,boat=>[KNN,1,@v,$p] DIALECT 2 PARAMS 2 p a -> Syntax error
      FT.SEARCH j *=>[KNN,1,@v,$p,BATCH_SIZE,2] DIALECT 2 PARAMS 2 p a -> non-hybrid query
      FT.SEARCH j *=>[KNN,1,@v,$p,EF_RUNTIME,2,EF_RUNTIME,2] DIALECT 2 PARAMS 2 p a -> twice
      FT.AGGREGATE j * FILTER @n>1 -> not loaded nor in pipeline
      FT.AGGREGATE j * WITHCURSOR WITHCOUNT -> together
      FT.AGGREGATE j * LIMIT 0 3000000000 -> maximum of 2147483648
      FT.ALTER j SCHEMA ADD SOME -> Cannot add more fields
      """;

  private static String textFields(int count) {
    return IntStream.range(0, count)
        .mapToObj(n -> "$.f" + n + " TEXT")
        .collect(Collectors.joining(" "));
  }

  private void checkHas(String line, String part) {
    String reply = call(line);
    assertTrue(reply.contains(part), line + ": " + reply);
  }

  @Test
  void redis8RefusesWhatRedis7Tolerates() {
    start(1);
    check(
        "FT.CREATE j ON JSON SCHEMA $.n AS n NUMERIC $.t[*] AS all TEXT $.s AS s TEXT"
            + " WITHSUFFIXTRIE $.g AS tag TAG $.v AS v VECTOR HNSW 6 TYPE UINT8 DIM 1"
            + " DISTANCE_METRIC L2",
        "+OK");
    List<String[]> cases =
        REFUSED
            .replace("MANY", textFields(129))
            .replace("SOME", textFields(31))
            .lines()
            .map(line -> line.split(" -> ", 2))
            .toList();
    cases.forEach(each -> checkHas(each[0], each[1]));
    check("FT.SEARCH j @s:(oar,boat) INORDER", "[:0]");
    check("CONFIG SET redis-version 7.4.0", "+OK");
    cases.forEach(each -> assertFalse(call(each[0]).startsWith("-"), each[0]));
  }

  @Test
  void repliesFollowTheVersionAsSoonAsItIsSet() {
    start(7);
    call("FT.CREATE i SCHEMA n NUMERIC SORTABLE; HSET a n 1.50; HSET b n 1.5; HSET c n 1");
    String query = "FT.SEARCH i * SORTBY n DESC RETURN 1 n WITHOUTCOUNT LIMIT 0 2";
    check(query, "[:2, $b, [$n, $1.5], $a, [$n, $1.5]]");
    checkHas("GEOADD g 13.361389 38.115556 m; GEOPOS g m", "$13.361389338970184,");
    check("CONFIG SET redis-version 7.4.0", "+OK");
    check(query, "[:3, $a, [$n, $1.50], $b, [$n, $1.5]]");
    checkHas("GEOPOS g m", "$13.36138933897018433,");
  }

  @Test
  void onlyNewDefinitionsHaveTheRulesOfRedis8() {
    start(2);
    String schema = " ON JSON SCHEMA $[*].g AS g TAG";
    call(
        "JSON.SET a $ [{\"g\":[true]}]; JSON.SET b $ [{\"g\":[\"x\"]},{\"g\":\"y\"}]; JSON.SET c $"
            + " [{\"g\":true}]");
    check("FT.CREATE new" + schema + "; FT.SEARCH new * NOCONTENT", "[:1, $c]");
    // A backup stores the index definition in its canonical form.
    List<String> stored =
        IndexDefinition.parse(List.of(("old NOFIELDS MAXTEXTFIELDS" + schema).split(" "))).words();
    check("FT.CREATE " + String.join(" ", stored) + "; FT.SEARCH old * LIMIT 0 0", "[:3]");
  }

  @Test
  void queriesFollowRedis8() {
    start(3);
    String create =
        "FT._CREATEIFNX i NOFIELDS SCHEMA t TEXT u TEXT e TAG INDEXEMPTY g TAG v VECTOR FLAT 6 TYPE"
            + " UINT8 DIM 1 DISTANCE_METRIC L2";
    check(create + "; HSET a t oar v a; HSET b t boat v b; " + create, "+OK");
    check("FT.SEARCH i @u:oar NOCONTENT", "[:1, $a]");
    check("FT.SEARCH i * NOCONTENT LOAD 1 @__key SORTBY __key DESC", "[:2, $b, $a]");
    check("FT.SEARCH i @e:{''}|@g:{''} DIALECT 2", "[:0]");
    check(
        "FT.SEARCH i (oar,@v:[VECTOR_RANGE,9,$p]=>{$YIELD_DISTANCE_AS:d})|boat SORTBY d RETURN 1 d"
            + " DIALECT 2 PARAMS 2 p a",
        "[:2, $a, [$d, $0], $b, []]");
    checkHas(
        "FT.SYNUPDATE i g oar paddle; FT.PROFILE i SEARCH QUERY oar",
        "+Iterators profile, [+Type, +TEXT, +Term, +oar,");
    checkHas(
        "FT.PROFILE i HYBRID QUERY SEARCH oar VSIM @v $p PARAMS 2 p a",
        "+VSIM, [+Warning, [+None], +Iterators profile, [+Type, +VECTOR, +Estimated number of"
            + " matches, :2");
    checkHas("INFO search", "search_dialect_2:1\r\nsearch_dialect_3:0");
    checkHas("INFO search", "search_total_queries_processed:7");
    check("FT._DROPINDEXIFX i; FT._DROPINDEXIFX i", "+OK");
    check("FT._LIST", "[]");
  }

  @Test
  void fuzzyTermsFollowTheVersionAndInfoKeepsItsEntries() {
    start(6);
    call(CREATE);
    write(0, 100);
    check("FT.SEARCH idx %ratf% LIMIT 0 0", "[:100]");
    check("FT.SEARCH idx %arft%|%ra% LIMIT 0 0", "[:0]");
    checkHas("FT.INFO idx", "+pending_vectors, :0, +aliases, []");
    check("CONFIG SET redis-version 7.4.0", "+OK");
    check("FT.SEARCH idx %ratf% LIMIT 0 0", "[:0]");
  }

  @Test
  void aLateQueryIsCompleteOrFails() {
    start(4);
    call(CREATE);
    write(0, 3000);
    checkCount(3000);
    String query = "FT.PROFILE idx SEARCH QUERY raft NOCONTENT LIMIT 0 3000 TIMEOUT 1";
    delay(router(2), leader(1), 20 * MILLI);
    String reply = call(query);
    assertEquals(3000, reply.split("\\$d:", -1).length - 1);
    assertTrue(reply.contains("+Warning, [+Timeout limit was reached]"));
    check("CONFIG SET search-on-timeout fail", "+OK");
    delay(router(2), leader(1), 20 * MILLI);
    checkStart(query, "-Timeout limit was reached");
  }

  @Test
  void configGetAnswersDuringAnOutage() {
    start(5);
    checkHas("CONFIG GET *timeout", "$search-timeout");
    world.nodes().forEach(node -> separate(router(2), node));
    Supplier<String> reply = ask(router(2), "CONFIG GET *timeout", null);
    pass(SECOND);
    assertTrue(reply.get().contains("$repl-timeout"), reply.get());
  }
}
