package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.node.command.vector.ElementPages;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Vector sets that are large enough for a graph, in a cluster whose replicas are compared
 * throughout.
 */
@Tag("integration")
@Tag("long")
final class VectorSetsTest extends SearchScenario {
  private static String vector(int n) {
    return "VALUES 3 %d %d 5".formatted(n % 33 - 16, n / 33 - 16);
  }

  private void awaitGraphs(int group) {
    await(
        "graphs only in group " + group,
        () ->
            indexBytes(group).stream().allMatch(bytes -> bytes > 150_000)
                && indexBytes(3 - group).stream().allMatch(bytes -> bytes == 0));
  }

  private void fill(String set, int size) {
    for (int first = 1; first < size; first += 1000) {
      check(
          ("EVAL for\ti=%d,%d\tdo"
               + "\tredis.call('VADD',KEYS[1],'VALUES',3,i%%101,i%%103,i%%107,'e'..i,'NOQUANT','M',4,'EF',40)end"
               + "\treturn(1) 1 %s")
              .formatted(first, first + 999, set),
          ":1");
    }
  }

  private long pending(SimNode node) {
    return node.core().metrics().sum(MetricName.SEARCH_PENDING_VECTORS);
  }

  @Test
  void longSearchesRunInSlicesAndKeepTheirPlaceInAPipeline() {
    start(2, 1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    fill("set", 20_000);
    String search = "VSIM set VALUES 3 -1 -1 -1 COUNT 1 TRUTH";
    String add = "VADD set VALUES 3 -1 -1 -1 new NOQUANT M 4";
    String old = call(search);
    for (String level : List.of("STRONG", "QUORUM", "ALL", "SESSION")) {
      List<Supplier<String>> replies =
          send(
              client(),
              router(1),
              String.join(
                  "; ",
                  "CONSISTENCY " + level,
                  search,
                  search,
                  add,
                  search,
                  "VREM set new",
                  search));
      reply(replies.getLast());
      assertEquals(
          List.of("+OK", old, old, ":1", "[$new]", ":1", old),
          replies.stream().map(Supplier::get).toList(),
          level);
    }

    Metrics metrics = router(2).core().metrics();
    long sent = metrics.count(MetricName.FORWARDED, "");
    check(search, old);
    assertTrue(metrics.count(MetricName.FORWARDED, "") >= sent + 3, "one request for each slice");
  }

  @Test
  void aSlotArrivesAndANodeIsRestoredOnlyWithTheirGraphs() {
    start(3, 2, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    String set = key(1);
    fill(set, 20_000);
    moveToOther(set);
    await("the slot's arrival", () -> groupOf(set) == 2);
    assertTrue(indexBytes(2).getFirst() > 1_000_000);
    SimNode node = leader(2);
    assertTrue(pending(node) < ElementPages.GRAPH_FROM);

    pass(5 * SECOND);
    Replica before = world.watch().replicasOf(2).getFirst();
    node.downFor(SECOND);
    node.die(SimProcess.End.KILLED);
    BooleanSupplier isRestoring =
        () ->
            world.watch().replicasOf(2).stream()
                .anyMatch(each -> !each.equals(before) && each.search().isRestoring());
    await("a restore", isRestoring);
    await("its end", () -> !isRestoring.getAsBoolean());
    assertTrue(indexBytes(2).getFirst() > 1_000_000);
    assertEquals(0, pending(node)); // a rebuilt graph would still be pending
  }

  @Test
  void searchesWorkInTransactionsAndScriptsWhileTheGraphMoves() {
    start(1, config -> config.with(NodeConfig.WAL_MAX_RECORD_BYTES, 4L << 20));
    String set = key(1);
    String other = key(2);
    for (int first = 0; first < 1050; first += 150) {
      call(
          IntStream.range(first, first + 150)
              .mapToObj(n -> "VADD " + set + " " + vector(n) + " e" + n + " NOQUANT EF 16")
              .collect(Collectors.joining("; ")));
    }
    String search = "VSIM " + set + " VALUES 3 0 0 -1 COUNT 1 EF 20";
    awaitGraphs(1);

    check(
        "MULTI; VADD "
            + set
            + " VALUES 3 0 0 -2 new NOQUANT; "
            + search
            + "; INCR "
            + other
            + "; EXEC",
        "[:1, [$new], :1]");
    String script = "return(redis.call('SET',KEYS[2],redis.call('VSIM',KEYS[1],'ELE','e500')[1]))";
    for (String target : List.of(other, "{" + set + "}x")) {
      check("EVAL " + script + " 2 " + set + " " + target + "; GET " + target, "$e500");
    }

    moveToOther(set);
    check(search, "[$new]");
    awaitGraphs(2);
    check(search, "[$new]");

    String renamed = documentOf(1, 0);
    check("RENAME " + set + " " + renamed, "+OK");
    awaitGraphs(1);
    check("VSIM " + renamed + " " + vector(500) + " COUNT 1 EF 20", "[$e500]");
  }
}
