package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static io.pontoon.tests.transfer.StandbyRig.LEVEL;
import static io.pontoon.tests.transfer.StandbyRig.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.command.option.Standby.Phase;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.transfer.MockMirror.State;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A standby keeps its keys from a wrong source or a second import, until it is promoted. */
@Tag("integration")
class StandbyRoleTest {
  private static DevServer standby;
  private StandbyRig rig;

  @BeforeAll
  static void startStandby() {
    standby = new DevServer(2, "router.deadline=5s");
  }

  @AfterAll
  static void stopStandby() {
    standby.close();
  }

  @BeforeEach
  void begin() throws IOException {
    rig = new StandbyRig(standby);
  }

  @AfterEach
  void end() throws IOException {
    rig.close();
  }

  private String refusal(String token) {
    List<String> before = rig.keys();
    try (RunningImport running = rig.start(token)) {
      String text = running.failure();
      assertEquals(before, rig.keys());
      return text;
    }
  }

  private static String tokenOf(String refusal) {
    assertHas("--accept-source ", refusal);
    return refusal.replaceFirst("(?s).*--accept-source (\\w+).*", "$1");
  }

  private void load(String token, Flag... flags) {
    try (RunningImport running = rig.start(token, flags)) {
      running.await(LEVEL);
      assertTrue(running.stop(), running::output);
    }
  }

  @Test
  void aClusterIsNotFedFromItsOwnArchive() throws IOException {
    rig.mirror.cluster =
        SourceServer.fields(call(standby, "CLUSTER", "INFO")).get("pontoon_cluster_id");
    rig.mirror.restart(State.READY, "a");
    assertHas("the archive of this same cluster", refusal(""));
    assertEquals(Phase.NONE, StandbyRig.state(standby).phase());
  }

  @Test
  void anotherTimelineNeedsATokenThatWorksOnce() throws IOException {
    try (RunningImport running = rig.follow("a")) {
      rig.mirror.timeline = "c3";
      rig.mirror.restart(State.READY, "b");
      assertHas("but the mirror has the cluster a1 and timeline c3", running.failure());
    }
    String token = tokenOf(refusal(""));
    assertEquals(List.of("a"), rig.keys());
    load(token);
    assertEquals(List.of("b"), rig.keys());
    assertHas("promoted, with", rig.promote(false));
    assertHas("it has been promoted", refusal(token));
  }

  @Test
  void anEmptyOrOversizedDumpDeletesNothing() throws IOException {
    try (RunningImport running = rig.follow("a")) {
      rig.mirror.restart(State.READY);
      assertHas("--allow-empty", running.failure());
    }
    assertHas("--allow-empty", refusal(""));
    assertEquals(List.of("a"), rig.keys());
    rig.ask("CONFIG SET maxmemory 100mb");
    rig.mirror.dataBytes = 200 << 20;
    rig.mirror.restart(State.READY, "b");
    assertHas("bytes of maxmemory", refusal(""));
    rig.mirror.dataBytes = 0;
    rig.mirror.restart(State.READY);
    load("", Flag.ALLOW_EMPTY);
    assertEquals(List.of(), rig.keys());
  }

  @Test
  void anOutdatedCopyOfTheArchiveNeedsAToken() throws IOException {
    try (RunningImport running = rig.follow("a", "b")) {
      awaitFollowing();
      rig.mirror.restartEarlier("a");
      assertHas("but the mirror only up to", running.failure());
    }
    String token = tokenOf(refusal(""));
    assertHas("but the mirror only at", rig.promote(true));
    assertEquals(List.of("a", "b"), rig.keys());
    load(token);
    assertEquals(List.of("a"), rig.keys());
  }

  @Test
  void anImportThatCannotFenceTheRunningOneIsRefused() throws IOException {
    rig.mirror.restart(State.READY, "a");
    try (RunningImport running = rig.start("")) {
      awaitFollowing();
      try (RunningImport second =
          new RunningImport(
              SentinelLookup.none(RunningImport.at(rig.mirror.port())),
              RunningImport.at(standby.port()),
              ImportOptions.of(Flag.REPLACE))) {
        assertHas("a standby that another import feeds", second.failure());
      }
      assertTrue(running.stop(), running::output);
    }
  }

  private void awaitFollowing() {
    Await.until(
        "the role", Await.PATIENCE, () -> StandbyRig.state(standby).phase() == Phase.FOLLOWING);
  }

  @Test
  void aMirrorForAnotherServerNeitherFeedsNorPromotesAStandby() throws IOException {
    try (RunningImport running = rig.follow("a", "document")) {
      assertTrue(running.stop(), running::output);
    }
    rig.mirror.server = "valkey-9.1";
    rig.mirror.restart(State.READY, "a");
    assertHas("a mirror with --for", refusal(""));
    assertHas("a mirror with --for", rig.promote(true));
  }

  @Test
  void aNearlyEmptySourceReplacesNeitherAnOldNorAPromotedCluster() throws IOException {
    String[] keys = IntStream.range(0, 101).mapToObj(i -> "key" + i).toArray(String[]::new);
    rig.mirror.restart(State.READY, keys);
    load("");
    assertHas("promoted, with", rig.promote(false));
    rig.mirror.restart(State.READY, "a");
    assertHas("--allow-empty", refusal(tokenOf(refusal(""))));
    StandbyRig.forgetRole(standby);
    try (RunningImport running = rig.start("", Flag.READ_ONLY)) {
      assertHas("--allow-empty", running.failure());
    }
    assertEquals(keys.length, rig.keys().size());
  }

  @Test
  void aPromotionRemovesDefinitionsThatARestartedMirrorHasNeverSent() throws IOException {
    rig.mirror.restart(State.READY, "a");
    load("");
    for (String index : List.of("dropped", "changed", "same")) {
      assertEquals("OK", rig.ask("FT.CREATE " + index + " SCHEMA t TEXT"));
    }
    rig.ask("FT.SYNUPDATE same lostByARebuild word");
    rig.ask("FT.ALIASADD deleted same");
    rig.ask("FT.ALIASADD kept same");
    rig.ask("FT.DICTADD words deleted kept");
    rig.mirror.definitions =
        List.of(
            "FT.CREATE changed SCHEMA n NUMERIC",
            "FT.CREATE same SCHEMA t TEXT",
            "FT.ALIASUPDATE kept same",
            "FT.DICTADD words kept");
    assertHas("promoted, with", rig.promote(true));
    assertEquals(
        List.of("changed", "same"), call(standby, "FT._LIST").texts().stream().sorted().toList());
    assertFalse(call(standby, "FT.SEARCH", "changed", "@n:[1 2]").isError());
    assertFalse(call(standby, "FT.SYNDUMP", "same").parts().isEmpty());
    assertFalse(call(standby, "FT.INFO", "kept").isError());
    assertTrue(call(standby, "FT.INFO", "deleted").isError());
    assertEquals(List.of("kept"), call(standby, "FT.DICTDUMP", "words").texts());
    assertEquals(List.of("a"), rig.keys());
  }

  @Test
  void aNewerImportFencesTheOlderOne() throws IOException {
    try (RunningImport older = rig.follow("a");
        RespConnection stale = standby.connect()) {
      stale.ask("STANDBY", "WRITER", Long.toString(StandbyRig.state(standby).run()));
      try (RunningImport newer = rig.start("")) {
        newer.await(LEVEL);
        // A progress line may say so rightly just after the load, which precedes the first LEVEL.
        String ending = older.failure().split(LEVEL, 2)[1];
        assertFalse(ending.contains("holds a whole cut"), older::output);
        assertHas("READONLY a newer import", stale.call("DEL", "a").utf8());
        rig.mirror.batch("RPUSH jobs 1");
        newer.awaitNext("then 1 commands" + LEVEL);
        assertTrue(newer.stop(), newer::output);
        assertEquals("1", rig.ask("LLEN jobs"));
      }
    }
  }

  @Test
  void aReadOnlyStandbyShowsItsRoleAndRefusesWritersUntilItsPromotion() throws IOException {
    try (RespConnection worker = standby.connect();
        RespConnection queued = standby.connect()) {
      worker.send("BLPOP", "jobs", "0");
      queued.ask("MULTI");
      queued.ask("SET", "early", "1");
      Await.until(
          "the pop", Await.PATIENCE, () -> rig.ask("INFO clients").contains("blocked_clients:1"));
      try (RunningImport running = rig.follow("a")) {
        assertHas("UNBLOCKED", worker.read().utf8());
        assertHas("READONLY", queued.call("EXEC").utf8());
        for (String write : List.of("SET b 1", "FLUSHALL", "EVAL return(1) 0", "FT.DICTADD d w")) {
          assertHas("READONLY", rig.ask(write));
        }
        assertEquals("1", rig.ask("EVAL_RO return(1) 0"));
        rig.mirror.batch("TS.ADD raw 1 5", "TS.CREATE sums");
        rig.mirror.definitions =
            List.of(
                "TS.CREATERULE raw sums AGGREGATION sum 10", "TS.ADD raw 1 5 ON_DUPLICATE FIRST");
        Await.until(
            "the cut",
            Await.PATIENCE,
            () -> rig.ask("INFO").contains("standby_cut_time:2023-11-14T22:13:21Z"));
        assertHas("standby_state:following", rig.ask("INFO standby"));
        assertHas("It is a standby, ", rig.ask("INFO health"));
        assertHas("promoted, with the writes up to 2023-11-14T22:13:21", rig.promote(true));
        assertTrue(running.succeeds(), running::output);
      }
    }
    assertEquals("11", rig.ask("TS.ADD raw 11 1"));
    assertEquals("5", call(standby, "TS.GET", "sums").parts().getLast().utf8());
    assertEquals("0", call(standby, "CONFIG", "GET", "expiry-paused-until").texts().getLast());
    assertHas("already promoted", rig.promote(true));
    assertHas("it has been promoted", refusal(""));
  }

  @Test
  void aPromotionThatFailsLeavesAStandby() throws IOException {
    assertHas("is no standby", rig.promote(false));
    try (RunningImport running = rig.follow("a")) {
      rig.mirror.timeline = "c3";
      assertHas("correct --from", rig.promote(true));
      rig.mirror.batch("TS.ADD a 1 1");
      running.failure();
    }
    assertHas("holds no whole cut", rig.promote(standby.port(), false, false, 1));
    assertHas("READONLY", rig.ask("SET b 1"));
  }

  @Test
  void aRefusedDefinitionIsNamedAndStopsNeitherTheOthersNorThePromotion() throws IOException {
    try (RunningImport running = rig.follow("a")) {
      rig.mirror.definitions = List.of("TS.CREATERULE a b AGGREGATION sum 10", "FT.DICTADD kept w");
      assertHas("a definition is missing, because TS.CREATERULE a gets", rig.promote(true));
      assertEquals(List.of("w"), call(standby, "FT.DICTDUMP", "kept").texts());
      assertEquals(Phase.PROMOTED, StandbyRig.state(standby).phase());
      assertTrue(running.succeeds(), running::output);
    }
  }

  @Test
  void aValueAboveALimitOfTheStandbyDeletesNothing() throws IOException {
    try (DevServer small = new DevServer(1, "memory.max=100mb");
        StandbyRig its = new StandbyRig(small)) {
      its.mirror.valueBytes = 65 << 20;
      its.mirror.restart(State.READY, "a");
      try (RunningImport running = its.start("")) {
        assertHas("raise memory.max", running.failure());
      }
      its.mirror.valueBytes = 12 << 20;
      assertEquals("OK", its.ask("CONFIG SET proto-max-bulk-len 2mb"));
      try (RunningImport running = its.start("")) {
        assertHas("raise proto-max-bulk-len", running.failure());
      }
      assertEquals(List.of("old"), its.keys());
      assertEquals("OK", its.ask("CONFIG SET proto-max-bulk-len 9mb"));
      try (RunningImport running = its.follow("a")) {
        assertEquals(List.of("a"), its.keys(), running::output);
      }
    }
  }

  @Test
  void aShareAboveTheLimitOfOneNodeDeletesNothing() throws IOException {
    try (DevServer three = DevServer.ofThreeNodes("memory.max=100mb", "cluster.replicas=1");
        StandbyRig its = new StandbyRig(three)) {
      its.mirror.dataBytes = 150 << 20;
      its.mirror.restart(State.READY, "{a}1", "{a}2");
      for (String maxmemory : List.of("0", "160mb")) {
        assertEquals("OK", its.ask("CONFIG SET maxmemory " + maxmemory));
        try (RunningImport running = its.start("")) {
          assertHas("bytes of memory.max for the dump, and has 104,857,600", running.failure());
        }
        assertEquals(List.of("old"), its.keys());
      }
      String[] spread = IntStream.range(0, 300).mapToObj(i -> "key" + i).toArray(String[]::new);
      try (RunningImport running = its.follow(spread)) {
        assertEquals(spread.length, its.keys().size(), running::output);
      }
    }
  }

  @Test
  void aUserWhoMayNotConfigureCannotChangeTheRole() {
    rig.ask("ACL SETUSER standby -config|set");
    try (RespConnection client = StandbyRig.asUser(standby.port()).connect()) {
      assertHas("NOPERM", client.call("STANDBY", "ROOM").utf8());
      assertHas("NOPERM", client.call("STANDBY", "WRITER", "1").utf8());
      assertHas("NOPERM", client.call("STANDBY", "SET", Standby.NONE.text()).utf8());
    }
    assertHas("ERR invalid state", rig.ask("STANDBY SET nonsense"));
  }
}
