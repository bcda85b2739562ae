package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** OBJECT IDLETIME is never longer than the time since the last read, wherever that was served. */
@Tag("integration")
final class IdleTimeTest extends Scenario {
  private static final int OLD = 8;

  private String read;
  private String unread;
  private long readAt;

  @BeforeEach
  void ageTwoKeys() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3));
    read = key(1);
    unread = key(1);
    check("MSET " + read + " v " + unread + " v", "+OK");
    pass(OLD * SECOND);
    readAt = world.time();
  }

  private long idle(String key) {
    return Long.parseLong(call("OBJECT IDLETIME " + key).substring(1));
  }

  private void assertRecent(String key) {
    long idle = idle(key);
    assertTrue(idle <= (world.time() - readAt) / SECOND + 1, key + " is idle for " + idle);
  }

  @Test
  void aNewLeaderCountsFromItsElection() {
    call("GET " + read);
    SimNode old = leader(1);
    SimNode next = world.nodes().stream().filter(node -> node != old).findFirst().orElseThrow();
    world.nemesis().request(new MapChange.ManualLead(1, next.id()));
    await("the new leader", () -> world.watch().leaderOf(1) == next);
    assertRecent(read);
    pass(4 * SECOND);
    assertTrue(idle(read) >= 3);
  }

  @Test
  void idleTimesGrowWhileTheFormerLeaderIsDown() {
    call("GET " + read);
    SimNode old = leader(1);
    old.downFor(60 * SECOND);
    old.die(SimProcess.End.POWER_CUT);
    assertRecent(read);
    pass(4 * SECOND);
    assertTrue(idle(read) >= 3);
  }

  @Test
  void aRestartedClusterCountsFromItsStart() {
    call("GET " + read);
    for (SimNode node : world.nodes()) {
      node.downFor(SECOND);
      node.die(SimProcess.End.POWER_CUT);
    }
    pass(3 * SECOND);
    assertRecent(read);
  }

  @Test
  void aMovedSlotCountsFromItsArrival() {
    String ofDestination = key(2);
    check("SET " + ofDestination + " v", "+OK");
    pass(OLD * SECOND);
    readAt = world.time();
    call("GET " + read);
    move(read);
    await("the move", () -> groupOf(read) == 2);
    assertRecent(read);
    assertTrue(idle(ofDestination) >= OLD - 1);
  }

  @Test
  void readsAtFollowersCountForTheirKeysOnly() {
    List<String> keys = Stream.generate(() -> key(1)).limit(12).toList();
    keys.forEach(key -> check("SET " + key + " v", "+OK"));
    pass(OLD * SECOND);
    for (int i = 0; i < keys.size(); i++) {
      readAt = world.time();
      call("GET " + keys.get(i) + " " + List.of("ANY", "SESSION", "QUORUM", "ALL").get(i % 4));
      assertRecent(keys.get(i));
    }
    assertTrue(idle(unread) >= OLD);
  }

  /** For each row, a command that reads the key KEY without naming it, and that key's type. */
  private static final Map<String, String> UNNAMED_READS =
      new TreeMap<>(
          Map.of(
              "ts.mget", "series TS.MGET FILTER id=ID",
              "ts.mrange", "series TS.MRANGE - + FILTER id=ID GROUPBY id REDUCE max",
              "ts.mrevrange", "series TS.MREVRANGE - + FILTER id=ID",
              "ft.search", "hash FT.SEARCH i @id:{ID}",
              "ft.aggregate", "hash FT.AGGREGATE i @id:{ID} LOAD 1 @text WITHCURSOR",
              "ft.profile", "hash FT.PROFILE i SEARCH QUERY @id:{ID}",
              "ft.hybrid",
                  "hash FT.HYBRID i SEARCH @id:{ID} VSIM @v $v FILTER @id:{ID} LOAD 1 @text PARAMS"
                      + " 2 v aaaa",
              "sort", "hash SORT {ID}list BY nosort GET {ID}*->text",
              "sort_ro", "hash SORT_RO {ID}list BY {ID}*->text ALPHA"));

  /** The commands that name their documents, but not as keys. */
  private static final Map<String, String> DOCUMENT_READS =
      new TreeMap<>(Map.of("ft.get", "hash FT.GET i {ID}key", "ft.mget", "hash FT.MGET i {ID}key"));

  /**
   * The other read commands without key arguments. They read no value, only names, indexes or
   * results that were loaded earlier.
   */
  private static final String READS_NO_VALUE =
      "randomkey|keys|scan|dbsize|lolwut|ts.queryindex|ft.(_list|info|cursor|tagvals|explain|explaincli"
          + "|syndump|dictdump|spellcheck)";

  @ParameterizedTest
  @ValueSource(strings = {"STRONG", "ANY"})
  void keysThatACommandReadsWithoutNamingThemCount(String level) {
    check("FT.CREATE i SCHEMA id TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2", "+OK");
    List<String> cases = new ArrayList<>(UNNAMED_READS.values());
    cases.addAll(DOCUMENT_READS.values());
    cases.addAll(List.of("source TS.GET {ID}to LATEST", "source TS.MGET LATEST FILTER id=ID"));
    for (int i = 0; i < cases.size(); i++) {
      create(cases.get(i).split(" ", 2)[0], "id" + i);
    }
    pass(OLD * SECOND);
    for (int i = 0; i < cases.size(); i++) {
      String command = cases.get(i).split(" ", 2)[1].replace("ID}", "id" + i + "}");
      command = "CONSISTENCY " + level + "; " + command.replace("=ID", "=id" + i);
      String key = "{id" + i + "}key";
      if (cases.get(i).matches("series.*|.*FT\\..*")) {
        call("CLIENT NO-TOUCH ON; " + command);
        assertTrue(idle(key) >= OLD, "with NO-TOUCH: " + command);
      }
      String reply = call(command);
      assertTrue(idle(key) <= 2, command + ": " + reply);
    }
    assertTrue(idle(unread) >= OLD);
  }

  private void create(String kind, String id) {
    String commands =
        switch (kind) {
          case "series" -> "TS.ADD {ID}key 1 1 LABELS id ID";
          case "hash" -> "HSET {ID}key id ID text t v aaaa; RPUSH {ID}list key";
          default ->
              "TS.CREATE {ID}key; TS.CREATE {ID}to LABELS id ID; TS.CREATERULE {ID}key {ID}to"
                  + " AGGREGATION sum 10; TS.ADD {ID}key 1 1";
        };
    assertEquals(":1", call(commands.replace("ID", id)));
  }

  @Test
  void everyReadWithoutKeysHasACase() {
    assertEquals(
        List.of(),
        CommandTable.standard().rows().stream()
            .filter(row -> row.has(CommandSpec.Flag.READONLY) && !row.isInternal())
            .filter(row -> !row.hasKeys() || row.across() == Across.PATTERNS)
            .map(CommandSpec::name)
            .filter(name -> !UNNAMED_READS.containsKey(name) && !DOCUMENT_READS.containsKey(name))
            .filter(name -> !name.matches(READS_NO_VALUE))
            .toList());
  }

  @Test
  void anIdleTimeThatAClientStatesMayReachBackBeforeTheElection() {
    String script =
        "redis.call('restore',KEYS[1],0,redis.call('dump',KEYS[1]),'replace','idletime',1000)";
    call("EVAL " + script + " 1 " + read);
    assertTrue(idle(read) >= 1000);
  }

  @Test
  void aFollowerDoesNotKnowTheLeadersReads() {
    call("GET " + read);
    for (int i = 0; i < 6; i++) {
      String idle = call("CONSISTENCY ANY OBJECT IDLETIME " + read);
      assertTrue(idle.matches(":[01]"), idle);
    }
  }
}
