package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.LimitConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.QuotaOverride;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The features of a cluster work with data of five times {@code memory.max}. */
@Tag("long")
@NullMarked
final class ColdDataTest extends TierScenario {
  @Test
  void evictionBeginsAtTheDataLimitAndSparesKeysInUse() {
    startTiered(
        2,
        config ->
            config
                .with(NodeConfig.TIERING_DATA_MAX, DATA_BYTES)
                .with(NodeConfig.MEMORY_POLICY, EvictionPolicy.ALLKEYS_LRU));
    write(0, KEYS * 8 / 10);
    pass(2 * SECOND);
    check("DBSIZE", ":" + KEYS * 8 / 10);
    for (int first = KEYS * 8 / 10; first < 2 * KEYS; first += 100) {
      read(0, 20);
      write(first, Math.min(2 * KEYS, first + 100));
      pass(100 * MILLI);
    }
    pass(2 * SECOND);

    read(0, 20);
    List<String> replies = callEach(0, 2 * KEYS, i -> "GET k" + i);
    int kept = 0;
    for (int i = 0; i < replies.size(); i++) {
      if (!replies.get(i).equals("$null")) {
        assertEquals("$" + value(i), replies.get(i));
        kept++;
      }
    }
    assertTrue(kept > 0.85 * KEYS && kept <= KEYS, kept + " of " + KEYS);
    assertMostlyCold();
    audit();
  }

  @Test
  void coldKeysExpireAndFreeTheirFiles() {
    startTiered(2);
    fill();
    int lasting = KEYS / 5;
    checkEach(lasting, KEYS, i -> "EXPIRE k" + i + " 10", _ -> ":1");
    assertMostlyCold();
    pass(12 * SECOND);

    check("DBSIZE", ":" + lasting);
    for (SimNode node : world.nodes()) {
      awaitLong("collection on " + node, () -> node.tiering().diskBytes() < DATA_BYTES / 2);
    }
    read(0, lasting);
    audit();
  }

  @Test
  void aQuotaCountsColdValuesAtTheirFullSize() {
    QuotaOverride quota = new QuotaOverride("ann", null, Map.of("memory", DATA_BYTES));
    routerSettings = config -> config.with(LimitConfig.OVERRIDES, List.of(quota));
    startTiered(2);
    check("ACL SETUSER ann on nopass keyspace=ann allkeys +@all", "+OK");
    pass(SECOND);
    SimClient ann = client();
    String reply = awaitAll(send(ann, router(2), "AUTH ann any")).getFirst();
    int written = -1;
    while (reply.equals("+OK")) {
      assertTrue(++written < 1.05 * KEYS, "the quota refuses nothing");
      reply = awaitAll(send(ann, router(2), "SET k" + written + " " + value(written))).getFirst();
    }

    assertTrue(reply.contains("exceeds its memory quota"), reply);
    assertTrue(written > 0.9 * KEYS, written + " of " + KEYS);
    assertMostlyCold();
    assertEquals(List.of("$" + value(0)), awaitAll(send(ann, router(2), "GET k0")));
    check("SET other v", "+OK");
    audit();
  }

  @Test
  void coldDocumentsAreIndexedFoundAndChanged() {
    startTiered(2);
    checkEach(
        0, KEYS, i -> "HSET d:%d n %d tag t%d body %s".formatted(i, i, i % 2, value(i)), _ -> ":3");
    assertMostlyCold();
    check("FT.CREATE idx PREFIX 1 d: SCHEMA n NUMERIC tag TAG", "+OK");
    awaitLong("index", () -> call("FT.SEARCH idx * LIMIT 0 0").equals("[:" + KEYS + "]"));

    check("FT.SEARCH idx @n:[7\t7] RETURN 1 body", "[:1, $d:7, [$body, $" + value(7) + "]]");
    checkEach(0, 100, i -> "HSET d:" + i + " tag changed", _ -> ":0");
    checkEach(50, 150, i -> "DEL d:" + i, _ -> ":1");
    check("FT.SEARCH idx @tag:{changed} LIMIT 0 0", "[:50]");
    check("FT.SEARCH idx @tag:{t0|t1} LIMIT 0 0", "[:" + (KEYS - 150) + "]");
    audit();
  }

  @Test
  void aGroupSplitsAtItsFullSize() {
    startTiered(
        1,
        config ->
            config
                .with(PlacementConfig.GROUP_BYTES_MAX, DATA_BYTES * 8 / 10)
                .with(PlacementConfig.SLOT_MOVES, 0)
                .with(PlacementConfig.SLOT_MOVES_PER_NODE, 512)
                .with(PlacementConfig.SLOT_MOVES_PER_GROUP, 256)
                .with(PlacementConfig.SLOTS_PER_SECOND, 20_000));
    fill();
    check("REBALANCE START; CONFIG SET auto-shards yes", "+OK");
    awaitLong(
        "split",
        () ->
            world.watch().map().slots().count(2) > 6_000 && world.watch().map().moves().isEmpty());
    world.nemesis().calm();

    read(0, KEYS);
    assertMostlyCold();
    audit();
  }

  @Test
  void aSlotLargerThanMemoryMoves() {
    startTiered(2);
    String tag = key(1);
    int half = KEYS / 2;
    checkEach(0, half, i -> "SET {" + tag + "}" + i + " " + value(i), _ -> "+OK");
    checkEach(0, half, i -> "RPUSH " + tag + " " + value(i), i -> ":" + (i + 1));
    assertMostlyCold();
    move(tag);
    awaitLong("move", () -> groupOf(tag) == 2 && world.watch().map().moves().isEmpty());

    checkEach(0, half, i -> "GET {" + tag + "}" + i, i -> "$" + value(i));
    checkEach(0, half, i -> "LINDEX " + tag + " " + i, i -> "$" + value(i));
    assertMostlyCold();
    audit();
  }

  @Test
  void aWipedNodeGetsAllDataBack() {
    startTiered(2);
    fill();
    SimNode node = world.nodes().getLast();
    node.wipe();
    check("REBALANCE START", "+OK");
    pass(SECOND);
    awaitLong(
        "new replicas",
        () ->
            node.core() != null
                && node.core().isInMap()
                && node.core().map().groups().stream()
                    .allMatch(group -> group.isSteady() && group.replicaOn(node.id()) != null));

    assertMostlyCold();
    read(0, KEYS);
    audit();
  }

  @Test
  void aCommandCopiesAValueLargerThanMemory() {
    startTiered(1);
    checkEach(0, KEYS, i -> "RPUSH {a}list " + value(i), i -> ":" + (i + 1));
    check("COPY {a}list {a}copy", ":1");
    check("DEL {a}list", ":1");

    checkEach(0, KEYS, i -> "LINDEX {a}copy " + i, i -> "$" + value(i));
    audit();
  }

  @Test
  void tieringIsTurnedOffAndOnNodeByNode() {
    startTiered(2);
    fill();
    SimNode node = leader(GroupInfo.META);
    restartWithoutTiering(node);
    assertEquals(0, node.tiering().diskBytes());
    write(0, 100);
    audit();

    node.restartWith(config ->
        config
            .with(NodeConfig.MEMORY_MAX, MEMORY_MAX)
            .with(NodeConfig.TIERING_DATA_MAX, 3 * DATA_BYTES));
    await("the restart", () -> node.core() != null);
    assertMostlyCold();
    read(0, KEYS);
    audit();
  }

  /** An entry executes commands up to a limit of work, which must not count loads. */
  @Test
  void hotAndColdReplicasExecuteAPipelineAlike() {
    startTiered(1);
    restartWithoutTiering(world.nodes().getLast());
    fill();
    world.watch().compareEveryEntry();
    String pipeline =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "SETRANGE k" + i + " 0 x")
            .collect(Collectors.joining("; "));
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    ask(client, router(2), pipeline, ":" + VALUE_BYTES, true);
    judge();

    checkEach(0, 1_000, i -> "GET k" + i, i -> "$x" + value(i).substring(1));
    audit();
  }

  @Test
  void flushAllFreesTheDisk() {
    startTiered(2);
    fill();
    check("FLUSHALL", "+OK");

    await("empty directories", () -> world.nodes().stream().allMatch(TierScenario::hasNoFiles));
    audit();
  }
}
