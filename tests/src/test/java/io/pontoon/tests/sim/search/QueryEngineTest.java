package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The features of Redis 8's query engine that need routers, over documents in two groups. */
@Tag("integration")
final class QueryEngineTest extends SearchScenario {
  private void checkContains(String line, String part) {
    String reply = call(line);
    assertTrue(reply.contains(part), reply);
  }

  @Test
  void configAndFtConfigShareTheirOptions() {
    start(1);
    assertEquals(
        "+OK", reply(ask(router(1), "CONFIG SET search-min-prefix 1 search-min-stem-len 9", null)));
    check("FT.CONFIG GET MINPREFIX", "[[+MINPREFIX, $1]]");
    check(CREATE + "; HSET d:1 body rafting; FT.SEARCH idx r* NOCONTENT", "[:1, $d:1]");
    check("FT.SEARCH idx raft", "[:0]");
    checkStart("CONFIG SET search-min-prefix 3 search-default-dialect 9", "-ERR CONFIG SET failed");
    check(
        "FT.CONFIG SET ON_TIMEOUT RETURN; CONFIG GET hz search-on-t* search-min-prefix",
        "[$hz, $10, $search-on-timeout, $return, $search-min-prefix, $1]");
    check(
        "MULTI; CONFIG SET search-workers 2; SET k v; CONFIG GET search-workers; EXEC",
        "[+OK, +OK, [$search-workers, $2]]");
  }

  @Test
  void scoresProfilesAndFailuresAreThoseOfAllGroups() {
    start(2);
    String one = documentOf(1, 0);
    String two = documentOf(2, 0);
    check("FT.CREATE idx SCORE_FIELD s SCHEMA t TEXT n NUMERIC", "+OK");
    check("HSET " + one + " t oar s 0.25; HSET " + two + " t oar; HSET bad n x", ":1");
    check(
        "FT.SEARCH idx oar NOCONTENT WITHSCORES SCORER BM25STD.NORM LIMIT 1 1",
        "[:2, $" + one + ", $0.25]");
    check(
        "FT.AGGREGATE idx oar ADDSCORES SCORER BM25STD.NORM WITHSORTKEYS NOCONTENT SORTBY 1"
            + " @__score",
        "[:2, $#0.25, $#1]");
    checkContains(
        "FT.PROFILE idx SEARCH QUERY -oar",
        "[+Type, +NOT, +Estimated number of matches, :0, +Child iterator, [+Type, +TEXT, +Term,"
            + " +oar, +Estimated number of matches, :2]]");
    checkStart("FT.PROFILE idx AGGREGATE LIMITED QUERY oa* LIMIT 0 0", "[[:2], [+Shards");
    checkContains("FT.INFO idx", "+attribute, +n, +Index Errors, [+indexing failures, :1");
    checkContains("FT.INFO idx", "+number_of_uses, :6");
  }

  @Test
  void jsonIsLoadedAsTextOrExpanded() {
    start(3);
    check("FT.CREATE idx ON JSON SCHEMA $.n AS n NUMERIC; JSON.SET a $ {\"n\":[7,8]}", "+OK");
    check("FT.AGGREGATE idx * LOAD 1 @n", "[:1, [$n, $[7,8]]]");
    check("FT.SEARCH idx * FORMAT EXPAND", "-EXPAND format is only supported with RESP3");
    checkContains("HELLO 3; FT.SEARCH idx * RETURN 1 n FORMAT EXPAND", "[[:7, :8]]");
    checkContains("HELLO 3; FT.AGGREGATE idx * LOAD * FORMAT EXPAND", "[:7, :8]");
  }

  @Test
  void aTemporaryIndexExpiresWithItsDocumentsOnlyWhenUnused() {
    start(4);
    write(0, 1100);
    check("SET other kept; FT.CREATE idx TEMPORARY 1 PREFIX 1 d: SCHEMA n NUMERIC", "+OK");
    for (int i = 0; i < 4; i++) {
      pass(700 * MILLI);
      assertEquals("[:1100]", reply(ask(router(1), COUNT, null)));
    }
    check("CONFIG SET expiry-paused-until " + (unixMillis() + 3000), "+OK");
    pass(3200 * MILLI);
    check("DBSIZE", ":1101");
    pass(4000 * MILLI);
    check("DBSIZE", ":1");
    check("FT._LIST", "[]");
    String create = "FT.CREATE idx TEMPORARY 9 SCHEMA n NUMERIC; ";
    check(create + "HSET a n 1; FT.DROPINDEX idx _FORCEKEEPDOCS; EXISTS a", ":1");
    check(create + "FT.DROPINDEX idx; EXISTS a", ":0");
    checkStart(
        "ACL SETUSER reader on >x %R~* +@all; AUTH reader x; FT.CREATE idx TEMPORARY 1 SCHEMA n"
            + " TAG",
        "-NOPERM");
  }

  @ParameterizedTest
  @ValueSource(longs = {3_600_000, -3_600_000})
  void aTemporaryIndexIgnoresTheWallClocksOfRouters(long offsetMillis) {
    start(6);
    write(0, 3);
    offsetRouterClocks(-offsetMillis * MILLI);
    check("FT.CREATE idx TEMPORARY 1 PREFIX 1 d: SCHEMA n NUMERIC", "+OK");
    offsetRouterClocks(offsetMillis * MILLI);
    for (int i = 0; i < 4; i++) {
      pass(700 * MILLI);
      assertEquals("[:3]", reply(ask(router(1), COUNT, null)));
    }
    pass(3000 * MILLI);
    check("DBSIZE", ":0");
  }

  @Test
  void olderClustersKeepTheirDefinitionsAndOrder() {
    start(5, config -> config.with(NodeConfig.CLUSTER_VERSION, ClusterVersion.SEARCH_FEATURES - 1));
    checkStart("FT.CREATE idx SCHEMA s GEOSHAPE", "-ERR this definition needs a newer cluster");
    checkStart("FT.CONFIG SET MINPREFIX 1", "-ERR MINPREFIX needs a newer cluster");
    check(
        CREATE + "; HSET d:1 n 1; HSET d:2 n 1; FT.SEARCH idx * NOCONTENT SORTBY n DESC",
        "[:2, $d:1, $d:2]");
  }
}
