package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An index that has answered keeps answering, whatever is written, altered, moved or restarted. */
@Tag("integration")
final class SearchAvailabilityTest extends SearchScenario {
  private static String text(int document, int words) {
    return IntStream.range(0, words)
        .mapToObj(i -> "w" + (document * words + i))
        .collect(Collectors.joining(","));
  }

  private static String writes(String prefix, String field, int from, int to, int words) {
    return IntStream.range(from, to)
        .mapToObj(n -> "HSET %s%d n %d %s %s".formatted(prefix, n, n, field, text(n, words)))
        .collect(Collectors.joining("; "));
  }

  private long usedBytes() {
    return world.watch().replicasOf(1).stream().mapToLong(each -> each.machine().usedBytes()).sum();
  }

  private long limitMemory(long room) {
    pass(SECOND);
    long limit = usedBytes() + room;
    check("CONFIG SET maxmemory " + limit, "+OK");
    pass(SECOND);
    return limit;
  }

  @Test
  void theOldSchemaAnswersUntilTheAlteredOneIsBuilt() {
    start(1, 1, config -> config);
    check(CREATE, "+OK");
    call(writes("d:", "note", 0, 1000, 10));
    checkCount(1000);
    // The memory limit stops the backfill halfway.
    limitMemory(100_000);
    check("FT.ALTER idx SCHEMA ADD note TEXT", "+OK");
    pass(SECOND);
    check("DEL d:0", ":1");
    checkCount(999);
    assertTrue(call("FT.INFO idx").matches(".*num_docs, .999,.*indexing, :1,.*"));
    checkStart("FT.SEARCH idx @note:w15 NOCONTENT", "-OOM");
    check("CONFIG SET maxmemory 0", "+OK");
    pass(SECOND);
    check("FT.SEARCH idx w15 NOCONTENT", "[:1, $d:1]");
  }

  @Test
  void anIndexThatWasNeverQueriedStaysWithinTheLimitAndAnswersAfterARestart() {
    start(2, 1, config -> config);
    check(CREATE, "+OK");
    long limit = limitMemory(3_000_000);
    int written = 0;
    while (!call(writes("d:", "body", written, written + 10, 30)).startsWith("-OOM")) {
      written += 10;
    }
    pass(SECOND);
    assertEquals(1, (double) usedBytes() / limit, 0.1);
    for (SimNode node : world.nodes()) {
      node.downFor(SECOND);
      node.die(SimProcess.End.KILLED);
    }
    pass(4 * SECOND);
    checkCount(written);
    check("FT.DROPINDEX idx DD", "+OK");
    check("DBSIZE", ":0");
  }

  @Test
  void theDocumentsOfAnIndexThatDoesNotFitCanBeDeleted() {
    start(3, 1, config -> config);
    write(0, 2500);
    limitMemory(50_000);
    check(CREATE, "+OK");
    check("CONFIG SET maxmemory 1", "+OK");
    pass(SECOND);
    checkStart(COUNT, "-OOM");
    check("FT.DROPINDEX idx DD", "+OK");
    check("DBSIZE", ":0");
  }

  @Test
  void aLargeSlotIsIndexedBeforeItsNewGroupServesIt() {
    start(4, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    call(writes("d:{s}", "body", 0, 100, 400));
    checkCount(100);
    int from = groupOf("s");
    long bytes = indexBytes(from).getFirst();
    SlotOwnership source = world.watch().replicasOf(from).getFirst().slots().slots().table();
    moveToOther("s");
    for (int i = 0; i < 100_000 && source.holds(slotOf("s")); i++) {
      pass(MILLI / 10);
    }
    assertTrue(
        indexBytes(3 - from).getFirst() > bytes / 2, "the slot is frozen before it is indexed");
    checkCount(100);
  }

  @Test
  void throttledWritersKeepTheirOrderAndGetNoError() {
    start(5, 1, config -> config.with(NodeConfig.WAL_MAX_RECORD_BYTES, 20L << 20));
    check(CREATE, "+OK");
    String padding = " pad " + "x".repeat(30_000);
    for (int writer = 0; writer < 6; writer++) {
      String key = "d:" + writer;
      String pipeline =
          IntStream.range(0, 24)
              .mapToObj(n ->
                  "HSET %s:%d n %d%s; APPEND log%s %d".formatted(key, n, n, padding, key, n % 10))
              .collect(Collectors.joining("; "));
      ask(router(1 + writer % 2), pipeline + "; GET log" + key, "$012345678901234567890123");
    }
    judge();
    checkCount(6 * 24);
  }

  @Test
  void aQueryThatBeginsAgainWithANewCatalogGetsANewDeadline() {
    routerSettings = config -> config.with(RouterConfig.DEADLINE, 2_000);
    start(7, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    ask(router(1), COUNT, "[:0]");
    judge();
    ask(router(2), "FT.CREATE other PREFIX 1 other: SCHEMA n NUMERIC", "+OK");
    judge();

    delay(leader(1), router(1), 1_300 * MILLI);
    delay(leader(2), router(1), 1_300 * MILLI);
    ask(router(1), COUNT, "[:1]");
    pass(1_200 * MILLI);
    // The second attempt waits for this transaction until the first deadline has passed.
    delay(router(2), leader(2), 1_300 * MILLI);
    String writes = "MULTI; HSET d:{%s} n 1; HSET plain{%s} n 2; EXEC".formatted(key(1), key(2));
    ask(router(2), writes, "[:1, :1]");
    judge();
  }

  /** A query that meets an expired document sends a fence, which may share a refused batch. */
  @Test
  void queriesAnswerWhileDocumentsExpireOnFullDisks() {
    start(8, 1, config -> config.with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10));
    check(CREATE, "+OK");
    write(0, 100);
    call(
        IntStream.range(0, 100)
            .mapToObj(n -> "PEXPIRE d:%d %d".formatted(n, 5_000 + 7 * n))
            .collect(Collectors.joining("; ")));
    world.nodes().forEach(node -> node.disk().limit(node.disk().used()));
    pass(4 * SECOND);
    checkStart("SET other 1", "-MISCONF");
    List<Supplier<String>> counts = new ArrayList<>();
    pass(SECOND);
    // A slow router finds several commands at once, and puts them into one batch.
    slow(router(2), 100);
    for (int i = 0; i < 400; i++) {
      counts.add(ask(router(2), COUNT, null));
      for (int write = 0; write < 4; write++) {
        ask(router(2), "SET other 1", null);
        pass(MILLI / 2);
      }
    }
    await("all replies", () -> counts.stream().allMatch(count -> count.get() != null));
    counts.forEach(count -> assertTrue(count.get().startsWith("[:"), count));
    checkCount(0);
  }

  @Test
  void everyLevelCountsEachGroupOnce() {
    start(6, 12, config -> config);
    check(CREATE, "+OK");
    write(0, 200);
    check("HSET d:bad n text", ":1");
    pass(5 * SECOND); // The groups hibernate.
    for (String level : List.of("ALL", "QUORUM", "SESSION", "ANY", "STRONG")) {
      check("CONSISTENCY " + level + "; " + COUNT, "[:200]");
    }
    SimClient client = client();
    for (int n = 0; n < 24; n++) {
      String line = "CONSISTENCY SESSION; DEL d:" + n + "; " + COUNT;
      assertEquals("[:" + (199 - n) + "]", reply(send(client, router(1), line).getLast()));
    }
    assertTrue(call("FT.INFO idx").contains("hash_indexing_failures, :1,"));
  }

  @Test
  void aNewGroupKnowsTheIndexesBeforeItServesASlot() {
    start(7, 1, config -> config);
    check(CREATE, "+OK");
    write(0, 2000);
    check("REBALANCE START; SHARDS ADD 1", "+OK");
    for (SimNode node : world.nodes()) {
      delay(router(1), node, 500 * MILLI);
      delay(router(2), node, 500 * MILLI);
    }
    await("a moved key", () -> IntStream.range(0, 2000).anyMatch(n -> groupOf("d:" + n) == 2));
    assertTrue(indexBytes(2).stream().anyMatch(bytes -> bytes > 0));
  }
}
