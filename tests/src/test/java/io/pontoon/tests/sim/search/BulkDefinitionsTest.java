package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterVersion;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change to the catalog of search definitions costs the same, whatever the catalog's size. */
@Tag("integration")
final class BulkDefinitionsTest extends SearchScenario {
  private static final List<String> CHANGES =
      List.of(
          "FT.SYNUPDATE idx g# a# b#",
          "FT.DICTADD words w#",
          "FT.DICTDEL words w#",
          "FT.ALIASADD alias# idx",
          "FT.ALIASDEL alias#",
          "FT.CREATE i# PREFIX 1 i#: SCHEMA t TAG",
          "FT.ALTER i# SCHEMA ADD n NUMERIC",
          "FT.DROPINDEX i#");

  private static String join(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  /**
   * The bytes that nodes and routers allocate for a command, which is sent to the two routers
   * alternately.
   */
  private long allocatedBy(String command, int first) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long[] bytes = new long[5];
    for (int i = 0; i < bytes.length; i++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      String reply = reply(ask(router(1 + (i % 2)), command.replace("#", "" + (first + i)), null));
      bytes[i] = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(List.of("+OK", ":1").contains(reply), reply);
    }
    return IntStream.range(0, bytes.length).mapToLong(i -> bytes[i]).sorted().toArray()[2];
  }

  @Test
  void noChangeCopiesTheWords() {
    start(1, config -> config.with(NodeConfig.WAL_MAX_RECORD_BYTES, 1L << 20));
    check(CREATE, "+OK");
    List<Long> small = CHANGES.stream().map(command -> allocatedBy(command, 0)).toList();
    check("FT.DICTADD words " + join(3_000, " ", i -> "x".repeat(245) + i), ":3000");
    allocatedBy(CHANGES.getFirst(), 5); // Each router fetches the new words once.
    pass(5_000_000_000L); // lets the snapshots after this write finish uncounted
    for (int i = 0; i < CHANGES.size(); i++) {
      long more = allocatedBy(CHANGES.get(i), 10) - small.get(i);
      assertTrue(more < 750_000, CHANGES.get(i) + " allocates " + more + " bytes more");
    }
  }

  @Test
  void changesOutlastCompactionsAndTransactionsButNotAFlush() {
    start(2);
    check(CREATE + "; FT.CONFIG SET MINPREFIX 3", "+OK");
    call(join(20, "; ", i -> "FT.SYNUPDATE idx g%d a%<d b%<d %s".formatted(i, "x".repeat(200))));
    String block = join(100, "; ", i -> "FT.ALIASADD alias%d idx".formatted(i));
    checkStart("MULTI; " + block + "; FT.CREATE other SCHEMA t TAG; EXEC", "[+OK, +OK");
    check("HSET d:1 body b0 t x; HSET d:2 body b19", ":1");
    assertEquals("[:2]", reply(ask(router(1), "FT.SEARCH alias99 a0|a19 LIMIT 0 0", null)));
    check("FT.SEARCH other @t:{x} NOCONTENT", "[:1, $d:1]");
    check("MULTI; FT.DICTADD w a; FLUSHALL; FT.DICTADD w b; EXEC; FT.DICTDUMP w", "[$b]");
    check("FT._LIST", "[]");
    checkStart("FT.CONFIG GET MINPREFIX", "[[+MINPREFIX, $3");
  }

  @Test
  void aCatalogOfClusterVersion9IsContinuedAfterTheUpgrade() {
    start(3, config -> config.with(NodeConfig.CLUSTER_VERSION, 9));
    check(CREATE + "; FT.SYNUPDATE idx g oar paddle; HSET d:1 body oar", ":1");
    call("UPGRADE FINISH");
    await("the upgrade", () -> world.watch().map().effectiveVersion() == ClusterVersion.CURRENT);
    check("FT.SYNUPDATE idx g scull; FT.SYNDUMP idx", "[$oar, [$g], $paddle, [$g], $scull, [$g]]");
    check("FT.ALIASADD boats idx; FT.SEARCH boats paddle NOCONTENT", "[:1, $d:1]");
  }
}
