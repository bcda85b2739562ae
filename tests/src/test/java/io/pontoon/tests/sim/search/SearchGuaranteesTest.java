package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.SearchKey;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.meta.MapChange;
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

/** Queries see every acknowledged write and no other, whatever placement and faults do. */
@Tag("integration")
final class SearchGuaranteesTest extends SearchScenario {
  private static final List<String> QUERIES =
      List.of(
          "FT.SEARCH idx river|w3 WITHSCORES NOCONTENT LIMIT 5 20",
          "FT.SEARCH idx @tag:{t1} SORTBY n DESC LIMIT 120 5",
          "FT.SEARCH idx * NOCONTENT LIMIT 10 30");

  private List<String> answers() {
    return QUERIES.stream().map(this::call).toList();
  }

  @Test
  void oneGroupAndTwelveGiveTheSameAnswers() {
    start(1, 1, config -> config);
    check(CREATE, "+OK");
    write(0, 400);
    List<String> ofOne = answers();
    assertTrue(ofOne.getLast().startsWith("[:400, $d:"), ofOne.getLast());
    world.close();
    start(2, 12, config -> config);
    write(0, 400);
    check(CREATE, "+OK");
    assertEquals(ofOne, answers());
  }

  @Test
  void eachSlotCountsOnceWhileSlotsMoveAndALeaderDies() {
    start(3, config -> config.with(PlacementConfig.SLOTS_PER_SECOND, 5_000));
    check(CREATE, "+OK");
    write(0, 400);
    List<String> expected = answers();
    for (int n = 0; n < 90; n++) {
      moveToOther("d:" + n);
      ask(router(1), QUERIES.get(n % 3), expected.get(n % 3));
      if (n == 60) {
        SimNode leader = leader(1);
        leader.downFor(SECOND);
        leader.die(SimProcess.End.KILLED);
      }
      pass(5 * MILLI);
    }
    judge();
  }

  @Test
  void survivesRestartsNewGroupsAndPrefixRules() {
    start(4, config -> config.with(PlacementConfig.SLOTS_PER_SECOND, 5_000));
    check(CREATE, "+OK");
    write(0, 400);
    List<String> expected = answers();
    for (SimNode node : world.nodes()) {
      node.downFor(SECOND);
      node.die(SimProcess.End.KILLED);
    }
    pass(4 * SECOND);
    assertFalse(indexBytes(1).contains(0L), "every replica rebuilds its index without a query");
    assertEquals(expected, answers());
    check("SHARDS ADD 1", "+OK");
    pass(SECOND);
    check("REBALANCE PAUSE", "+OK");
    await("no slot moves", () -> world.watch().map().moves().isEmpty());
    String key = documentOf(1, 0);
    world.nemesis().request(new MapChange.Depart(slotOf(key), 1, 3));
    await(
        "an index in the new group", () -> !indexBytes(3).isEmpty() && !indexBytes(3).contains(0L));
    assertEquals(expected, answers());
    await("no slot moves", () -> world.watch().map().moves().isEmpty());
    Supplier<String> rule = ask(router(1), "LOCALITY ADD d:1", null);
    while (rule.get() == null) {
      assertEquals(expected, answers());
    }
    assertEquals("+OK", rule.get());
    assertEquals(expected, answers());
  }

  @Test
  void aGroupThatHasMissedADropFreesTheIndexLater() {
    start(12, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    write(0, 20);
    checkCount(20);
    int other = 3 - world.watch().map().slots().of(Slots.plain(SearchKey.name()));
    separate(router(2), leader(other));
    check("FT.DROPINDEX idx", "+OK");
    pass(8 * SECOND);
    assertFalse(indexBytes(other).contains(0L));
    world.network().heal();
    await("a freed index", () -> indexBytes(other).equals(List.of(0L)));
  }

  @Test
  void infoCountsAllDocumentsWhileAGroupRebuildsAnAlteredIndex() {
    start(12, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    write(0, 3000);
    checkCount(3000);
    int other = 3 - world.watch().map().slots().of(Slots.plain(SearchKey.name()));
    // The other group misses FT.ALTER, so it begins its backfill only when FT.INFO reaches it.
    separate(router(2), leader(other));
    check("FT.ALTER idx SCHEMA ADD color TAG", "+OK");
    String info = reply(ask(router(1), "FT.INFO idx", null));
    assertTrue(info.matches(".*num_docs, .3000,.*indexing, :0,.*"), info);
  }

  @Test
  void aMissingGroupIsAnError() {
    start(5, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    write(0, 20);
    checkCount(20);
    separate(router(2), leader(1));
    checkStart(COUNT, "-CLUSTERDOWN");
  }

  @Test
  void waitsForATransactionThatIsAcknowledgedButOnlyPrepared() {
    start(6, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    checkCount(0);
    String write =
        "MULTI; HSET %s n 1; HSET %s n 2; EXEC".formatted(documentOf(1, 0), documentOf(2, 0));
    reply(ask(router(1), write.replace("d:", "warm:"), null));
    pass(SECOND);
    delay(leader(1), router(1), SECOND / 2);
    Supplier<String> exec = ask(router(1), write, null);
    pass(SECOND / 4);
    delay(router(1), leader(2), 2 * SECOND); // the commit comes late
    assertEquals("[:1, :1]", reply(exec));
    checkCount(2);
  }

  @Test
  void neverShowsWhatAnAbortedScriptHasWrittenInPlace() {
    start(7);
    check(CREATE, "+OK");
    write(0, 10);
    String large =
        IntStream.range(0, 600).mapToObj(i -> "f" + i + " v").collect(Collectors.joining(" "));
    call("HSET d:2 " + large);
    String script =
        "redis.call('DEL','d:1');redis.call('HSET','d:2','n',500);redis.call('HSET','d:50','n',501);"
            + "while(redis.call('FT.SEARCH','idx','@n:[500,501]')[1]==2)do--[[]]end";
    Supplier<String> running = ask(router(1), "EVAL " + script + " 0", null);
    pass(SECOND / 2);
    Supplier<String> query =
        ask(router(2), "FT.SEARCH idx @n:[1,1000] NOCONTENT SORTBY n LIMIT 0 2", null);
    pass(SECOND / 10);
    assertNull(running.get());
    assertNull(query.get());
    router(1).die(SimProcess.End.KILLED);
    await("the abort", () -> call("EXISTS d:1").equals(":1"));
    assertTrue(
        reply(query).equals("[:9, $d:1, $d:2]") || query.get().startsWith("-BUSY"), query.get());
    check("FT.SEARCH idx @n:[1,1000] NOCONTENT SORTBY n LIMIT 0 2", "[:9, $d:1, $d:2]");
  }

  private static final String LONG_QUERY =
      "FT.AGGREGATE idx * LOAD 1 @body"
          + " APPLY upper(@body) AS u".repeat(100)
          + " GROUPBY 0 REDUCE COUNT 0 AS c REDUCE MAX 1 @n AS m TIMEOUT 60000";

  @Test
  void aLongQueryIsSplitForAnotherThatNeedsANewWrite() {
    start(9, 1, config -> config);
    check(CREATE, "+OK");
    write(0, 6000);
    checkCount(6000);
    Supplier<String> slow = ask(router(1), LONG_QUERY, null);
    pass(50 * MILLI);
    check("HSET d:1 tag new; FT.SEARCH idx @tag:{new} NOCONTENT", "[:1, $d:1]");
    assertNull(slow.get());
    assertEquals("[:1, [$c, $6000, $m, $5999]]", reply(slow));
  }

  @Test
  void theQueryOfAClientThatHasLeftIsFreed() {
    start(10, 1, config -> config);
    check(CREATE, "+OK");
    write(0, 6000);
    checkCount(6000);
    SimClient client = client();
    send(client, router(1), LONG_QUERY);
    await("a query", this::hasQueries);
    pass(110 * MILLI); // an earlier hang-up would count as a half-close
    client.hangUp();
    pass(3 * SECOND);
    assertTrue(hasQueries(), "nobody drives the query to its end");
    await("its expiry", () -> !hasQueries());
  }

  private boolean hasQueries() {
    return world.watch().replicasOf(1).stream().anyMatch(each -> each.search().hasQueries());
  }

  @Test
  void noIndexIsCreatedAtTheMemoryLimit() {
    start(11);
    write(0, 2000);
    check("CONFIG SET maxmemory 1", "+OK");
    pass(SECOND);
    checkStart(CREATE, "-OOM");
  }

  @Test
  void aLongResultComesInSlicesAndPiecesBesideWrites() {
    start(8, config -> config.with(PlacementConfig.SLOTS_PER_SECOND, 5_000));
    check(CREATE, "+OK");
    write(0, 6000);
    String padding = "x".repeat(4000);
    for (int n = 0; n < 400; n++) {
      check("HSET d:" + n + " pad " + padding, ":1");
    }
    List<Supplier<String>> replies = new ArrayList<>();
    for (int n = 0; n < 4; n++) {
      moveToOther("d:" + n);
      replies.add(ask(router(1), "FT.SEARCH idx raft SORTBY n LIMIT 0 6000", null));
      ask(router(2), "HSET d:" + (10 + n) + " tag changed", ":0");
      pass(MILLI);
    }
    for (Supplier<String> pending : replies) {
      assertTrue(reply(pending).startsWith("[:6000, $d:0, "), pending.get().substring(0, 40));
      assertEquals(6000, pending.get().split("\\$d:", -1).length - 1);
    }
    judge();
  }
}
