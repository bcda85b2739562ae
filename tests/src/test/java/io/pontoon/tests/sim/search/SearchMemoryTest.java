package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.search.query.Query;
import io.pontoon.router.RouterPorts;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Indexes count against maxmemory, and the key with their definitions stays hidden and intact. */
@Tag("integration")
final class SearchMemoryTest extends SearchScenario {
  @Test
  void evictionCountsTheIndexMemoryThatAKeyFrees() {
    start(1, 1, config -> config);
    check(CREATE, "+OK");
    writeRareWords(1000);
    pass(SECOND);
    // maxmemory covers all three replicas together.
    long limit = usedBytes() / 3;
    check("CONFIG SET maxmemory-policy allkeys-lru maxmemory " + 3 * limit, "+OK");
    pass(4 * SECOND);
    assertTrue(usedBytes() <= limit && usedBytes() > limit * 0.9, usedBytes() + " of " + limit);
    assertEquals("[" + call("DBSIZE") + "]", call(COUNT));
  }

  /** Snapshots hold no indexes, so the disk needs no room for them. */
  @Test
  void largeIndexesNeedNoDiskSpace() {
    start(1, 1, config -> config.with(NodeConfig.WAL_SEGMENT_BYTES, 32L << 10));
    writeRareWords(500);
    pass(2 * SECOND);
    long data = usedBytes();
    world.nodes().forEach(node -> node.disk().limit(node.disk().used() + 3 * data));
    check(CREATE, "+OK");
    await("an index larger than the free space", () -> usedBytes() > 4 * data);
    pass(4 * SECOND);
    check("SET key " + "v".repeat(5_000), "+OK");
  }

  private void writeRareWords(int documents) {
    for (int first = 0; first < documents; first += 100) {
      call(
          IntStream.range(first, first + 100)
              .mapToObj(n -> "HSET d:" + n + " body " + rareWords(n))
              .collect(Collectors.joining("; ")));
    }
  }

  private static String rareWords(int document) {
    return IntStream.range(0, 60)
        .mapToObj(i -> Integer.toString(document * 60 + i, 36))
        .collect(Collectors.joining(","));
  }

  private long usedBytes() {
    return world.watch().replicasOf(1).getFirst().machine().usedBytes();
  }

  @Test
  void longQueriesInProgressCannotFillTheRoutersHeap() {
    start(3, 1, config -> config);
    check(CREATE, "+OK");
    checkCount(0);
    String query = "FT.SEARCH idx @tag:{" + "x".repeat(200_000) + "}";
    long many = RouterPorts.SIMULATED_HEAP_BYTES * 2 / 3 / Query.heapBytes(query.length());
    delay(leader(1), router(2), SECOND);
    List<Supplier<String>> replies =
        Stream.generate(() -> ask(router(2), query, null)).limit(many).toList();
    assertTrue(
        replies.stream().map(this::reply).toList().stream()
            .anyMatch(reply -> reply.contains("fill the router's heap")));
    check(query, "[:0]");
  }

  @Test
  void definitionsAreNoKeyAndOutliveOtherDatabasesAndEviction() {
    start(2);
    check(CREATE, "+OK");
    check("DBSIZE", ":0");
    check("KEYS *", "[]");
    check("EXISTS search", ":0");
    assertEquals(call("GET absent"), call("RANDOMKEY"));
    check("SET search x; DEL search", ":1");
    check("SELECT 1; HSET d:1 n 1; FLUSHDB", "+OK");
    write(0, 20);
    check("SELECT 1; FLUSHDB", "+OK");
    checkCount(20);
    check("SWAPDB 0 1", "+OK");
    checkCount(0);
    check("SWAPDB 0 1", "+OK");
    checkCount(20);
    check("CONFIG SET maxmemory-policy allkeys-random maxmemory 1", "+OK");
    await("an empty database", () -> call("DBSIZE").equals(":0"));
    checkCount(0);
  }
}
