package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The FT commands together with databases, users, transactions and scripts. */
@Tag("integration")
final class SearchCommandsTest extends SearchScenario {
  @Test
  void everyRouterSeesEachChangeOfTheDefinitions() {
    start(1);
    write(0, 20);
    check(COUNT, "-No such index idx: no such index");
    assertEquals("+OK", reply(ask(router(1), CREATE, null)));
    check(CREATE, "-Index already exists");
    checkCount(20);
    check("FT._LIST", "[+idx]");
    check("FT.TAGVALS idx tag", "[$t0, $t1, $t2]");
    check(
        "FT.SEARCH idx @n:[3,4] SORTBY n DESC RETURN 1 tag",
        "[:2, $d:4, [$tag, $t1], $d:3, [$tag, $t0]]");
    check("HSET d:3 color red", ":1");
    assertEquals("+OK", reply(ask(router(1), "FT.ALTER idx SCHEMA ADD color TAG", null)));
    check("FT.SEARCH idx @color:{red} NOCONTENT", "[:1, $d:3]");
    assertEquals("+OK", reply(ask(router(1), "FT.ALIASADD other idx", null)));
    check("FT.ALIASADD other idx", "-Alias already exists");
    check("FT.SEARCH other * LIMIT 0 0", "[:20]");
    assertTrue(
        call("FT.INFO other").matches(".*num_docs, :20,.*indexing, :0,.*"), call("FT.INFO other"));
    assertEquals("+OK", reply(ask(router(1), "FT.DROPINDEX idx", null)));
    check(COUNT, "-No such index idx: no such index");
    check("FT.INFO other", "-Unknown Index name other: no such index");
    check("FT.ALIASDEL other", "-Alias does not exist");
    check("DBSIZE", ":20");
    await("freed indexes", () -> indexBytes(1).equals(List.of(0L, 0L, 0L)));
    check(
        "FT.CONFIG SET DEFAULT_DIALECT 2; FT.CONFIG GET default_dialect",
        "[[+DEFAULT_DIALECT, $2]]");
    checkStart("FT.CREATE bad ON JSON SCHEMA $[ AS a TAG", "-");
    check("FT._LIST", "[]");
    checkStart("FT.ADD a b", "-ERR unknown command 'FT.ADD': Pontoon's search has no document");
  }

  /** node-redis 4 reads FT.INFO by position, and fails on a reply with fewer than 24 entries. */
  @Test
  void infoHasTheEntriesOfRedisInTheirOrder() {
    start(8);
    check("FT.CREATE idx STOPWORDS 1 x SCHEMA n NUMERIC", "+OK");
    String names =
        "attributes num_docs max_doc_id num_terms num_records inverted_sz_mb vector_index_sz_mb"
            + " total_inverted_index_blocks offset_vectors_sz_mb doc_table_size_mb"
            + " sortable_values_size_mb key_table_size_mb tag_overhead_sz_mb text_overhead_sz_mb"
            + " total_index_memory_sz_mb geoshapes_sz_mb records_per_doc_avg bytes_per_record_avg"
            + " offsets_per_term_avg offset_bits_per_record_avg hash_indexing_failures"
            + " total_indexing_time indexing percent_indexed number_of_uses cleaning gc_stats"
            + " cursor_stats stopwords_list";
    String value = ", ([^,\\[]+|\\[[^\\]]*\\]+), \\+";
    String info = call("FT.ALIASADD a idx; FT.INFO idx");
    assertTrue(info.matches(".*" + names.replace(" ", value) + ".*aliases, \\[.a\\]\\]"), info);
  }

  @Test
  void followsEveryKindOfChangeToAKey() {
    start(2);
    check(CREATE, "+OK");
    check("FT.CREATE json ON JSON PREFIX 1 j: SCHEMA $.n AS n NUMERIC", "+OK");
    write(0, 10);
    check("SET d:0 string; DEL d:1; RENAME d:2 elsewhere; MOVE d:3 1; " + COUNT, "[:6]");
    check("RENAME elsewhere d:77; COPY d:4 d:78; " + COUNT, "[:8]");
    String large =
        IntStream.range(0, 600).mapToObj(i -> "f" + i + " v").collect(Collectors.joining(" "));
    check("HSET d:5 " + large + "; " + COUNT, "[:8]");
    check("HSET d:5 n 7; HINCRBY d:5 n 1; FT.SEARCH idx @n:[8,8] NOCONTENT", "[:2, $d:5, $d:8]");
    check(
        "JSON.SET j:1 $ {\"pad\":\""
            + "x".repeat(5000)
            + "\",\"n\":1}; FT.SEARCH json @n:[2,2] NOCONTENT",
        "[:0]");
    check("JSON.NUMINCRBY j:1 $.n 1; FT.SEARCH json @n:[2,2] NOCONTENT", "[:1, $j:1]");
    check("CONFIG SET active-expire no; PEXPIRE d:6 50; HPEXPIRE d:7 50 FIELDS 1 n", "[:1]");
    pass(200 * MILLI);
    checkCount(7);
    check("FT.SEARCH idx @n:[7,7] NOCONTENT", "[:0]");
  }

  @Test
  void flushesDropIndexesAndSwapsReplaceTheirDocuments() {
    start(3);
    write(0, 10);
    check(CREATE, "+OK");
    check("SELECT 1; " + CREATE, "-Cannot create index on db != 0");
    check("SELECT 1; HSET d:1 n 1; SWAPDB 0 1", "+OK");
    checkCount(1);
    check("HSET d:2 n 2; SELECT 1; FLUSHDB", "+OK");
    checkCount(2);
    check("FLUSHDB; " + COUNT, "-No such index idx: no such index");
    check(CREATE + "; FLUSHDB; FT._LIST", "[]");
    check(CREATE + "; HSET d:1 n 1; FLUSHALL; FT._LIST", "[]");
    await("freed indexes", () -> indexBytes(2).equals(List.of(0L, 0L, 0L)));
    check(
        "HSET d:1 n 1; FT.CREATE idx SKIPINITIALSCAN SCHEMA n NUMERIC; HSET d:2 n 2; " + COUNT,
        "[:1]");
  }

  @Test
  void dropsTheDocumentsOfAnIndexInBatches() {
    start(4);
    write(0, 5000);
    check("SET other 1; " + CREATE + "; FT.DROPINDEX idx DD; DBSIZE", ":1");
    check(CREATE + "; HSET d:1 n 1; FT.DROP idx KEEPDOCS; DBSIZE", ":2");
  }

  @Test
  void aQueryKeepsItsPlaceInPipelinesTransactionsAndScripts() {
    start(5);
    check(CREATE, "+OK");
    String one = documentOf(1, 0);
    String two = documentOf(2, 0);
    String steps =
        "HSET %1$s n 1; %3$s; HSET %2$s n 2; %3$s; DEL %1$s %2$s; %3$s".formatted(one, two, COUNT);
    List<Supplier<String>> replies = send(client(), router(1), steps);
    assertEquals(
        List.of(":1", "[:1]", ":1", "[:2]", ":2", "[:0]"),
        replies.stream().map(this::reply).toList());
    check("MULTI; " + steps + "; EXEC", "[:1, [:1], :1, [:2], :2, [:0]]");
    String script =
        "redis.call('HSET',KEYS[1],'n',1);return(redis.call('FT.SEARCH','idx','*','NOCONTENT'))";
    check("EVAL " + script + " 1 " + two, "[:1, $" + two + "]");
    check(
        "MULTI; FT.CREATE new SCHEMA n NUMERIC; HSET a n 1; FT.SEARCH new * LIMIT 0 0; EXEC",
        "[+OK, :1, [:2]]");
    check(
        "MULTI; FT.DROPINDEX new DD; FT.INFO new; EXEC",
        "[+OK, -Unknown Index name new: no such index]");
    checkCount(0);
    for (String level : List.of("QUORUM", "ALL", "SESSION")) {
      check("HSET " + one + " n 1; CONSISTENCY " + level + " " + COUNT, "[:1]");
      check("DEL " + one + "; CONSISTENCY " + level + " " + COUNT, "[:0]");
    }
    await("a replica's answer", () -> call("CONSISTENCY ANY " + COUNT).equals("[:0]"));
  }

  @Test
  void usersNeedThePrefixesAndPrivateKeyspacesHaveTheirOwnIndexes() {
    start(6);
    write(0, 3);
    check(CREATE, "+OK");
    check(
        "ACL SETUSER reader on nopass %R~d:* +@all; ACL SETUSER other on nopass ~d:1* +@all",
        "+OK");
    check("ACL SETUSER tenant on nopass keyspace=t ~* +@all", "+OK");
    check("AUTH reader x; " + COUNT, "[:3]");
    checkStart("AUTH reader x; FT.DROPINDEX idx DD", "-NOPERM");
    checkStart("AUTH other x; " + COUNT, "-NOPERM");
    checkStart("AUTH other x; FT.CREATE all SCHEMA n NUMERIC", "-NOPERM");
    check("AUTH tenant x; " + COUNT, "-No such index idx: no such index");
    check(
        "AUTH tenant x; FT.CREATE idx SCHEMA n NUMERIC; HSET d:9 n 9; FT.SEARCH idx *",
        "[:1, $d:9, [$n, $9]]");
    check("FT._LIST", "[+idx, +keyspace:t:idx]");
    checkStart("AUTH reader x; FT.SEARCH keyspace:t:idx *", "-NOPERM");
    check("AUTH tenant x; FT.DROPINDEX idx DD; KEYS *", "[]");
    checkCount(3);
  }

  @Test
  void needsClusterVersion8() {
    start(7, config -> config.with(NodeConfig.CLUSTER_VERSION, 7));
    checkStart(CREATE, "-ERR 'ft.create' needs a newer cluster version");
    call("UPGRADE FINISH");
    await("an index", () -> call(CREATE).equals("+OK"));
  }
}
