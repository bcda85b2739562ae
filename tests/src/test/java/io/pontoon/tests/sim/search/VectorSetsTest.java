package io.pontoon.tests.sim.search;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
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
