package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static io.pontoon.tests.transfer.StandbyRig.LEVEL;
import static io.pontoon.tests.transfer.StandbyRig.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.command.option.Standby.Phase;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.transfer.MockMirror.State;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each tool loses the standby or the mirror at every step of a reload and of a promotion. A
 * promotion must then either fail, or give a whole cut.
 */
@Tag("integration")
@Tag("long")
class StandbyFaultsTest {
  private static final String CHANGES =
      "SET\r\n\\$[0-9]+\r\n[0-9]+ [a-z]+ |FLUSH|RESTORE|TS\\.|FT\\.|PSYNC|MIRROR";
  private static final List<String> OLD = List.of("a", "b");
  private static final List<String> NEW = List.of("c", "d", "e");
  private static final int SHORT_MILLIS = 1_000;

  private static DevServer standby;

  @BeforeAll
  static void startStandby() {
    standby = new DevServer(2, "router.deadline=2s");
  }

  @AfterAll
  static void stopStandby() {
    standby.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReloadLeavesAWholeCutOrRefusesThePromotion(boolean losesMirror) throws IOException {
    boolean hasFailed = true;
    for (int step = 0; hasFailed; step++) {
      try (StandbyRig rig = new StandbyRig(standby);
          FailingLink link =
              new FailingLink(losesMirror ? rig.mirror.port() : standby.port(), CHANGES)) {
        rig.mirror.restart(State.READY, OLD.toArray(String[]::new));
        try (RunningImport running =
            new RunningImport(
                SentinelLookup.none(
                    RunningImport.at(losesMirror ? link.port() : rig.mirror.port())),
                StandbyRig.asUser(losesMirror ? standby.port() : link.port()),
                StandbyRig.options(SHORT_MILLIS, "", Flag.READ_ONLY))) {
          awaitPhase(Phase.FOLLOWING);
          long before = StandbyRig.state(standby).serial();
          link.failAt(step);
          rig.mirror.restart(State.READY, NEW.toArray(String[]::new));
          Await.until(
              running::output,
              Await.PATIENCE,
              () -> link.hasFailed() || StandbyRig.state(standby).serial() >= before + 2);
          link.failAt(Integer.MAX_VALUE);
          hasFailed = link.hasFailed();
          check(rig, running, losesMirror || !hasFailed);
        }
      }
    }
  }

  private static void awaitPhase(Phase phase) {
    Await.until(phase.word(), Await.PATIENCE, () -> StandbyRig.state(standby).phase() == phase);
  }

  private static void check(StandbyRig rig, RunningImport running, boolean reachesStandby) {
    String outcome =
        rig.promote(standby.port(), false, false, reachesStandby ? 60_000 : SHORT_MILLIS);
    assertEquals(reachesStandby, !outcome.startsWith("failed"), outcome);
    if (reachesStandby) {
      assertTrue(List.of(OLD, NEW).contains(rig.keys()), () -> rig.keys().toString());
      return;
    }
    assertHas("READONLY", rig.ask("SET x 1"));
    running.close();
    try (RunningImport restarted = rig.start("")) {
      restarted.await(LEVEL);
      assertHas("promoted, with", rig.promote(false));
      assertEquals(NEW, rig.keys());
    }
  }

  @Test
  void aPromotionThatIsCutOffHasChangedNothingOrCanBeFinished() throws IOException {
    boolean hasFailed = true;
    for (int step = 0; hasFailed; step++) {
      try (StandbyRig rig = new StandbyRig(standby);
          FailingLink link = new FailingLink(standby.port(), CHANGES);
          RunningImport running = rig.follow("a")) {
        rig.mirror.batch("TS.ADD raw 1 5", "TS.CREATE sums");
        rig.mirror.definitions =
            List.of("TS.CREATERULE raw sums AGGREGATION sum 10", "FT.CREATE i SCHEMA t TEXT");
        long run = StandbyRig.state(standby).run();
        link.failAt(step);
        String outcome = rig.promote(link.port(), true, false, 4 * SHORT_MILLIS);
        hasFailed = link.hasFailed();
        Standby after = StandbyRig.state(standby);
        boolean isComplete = after.phase() == Phase.PROMOTED;
        assertTrue(isComplete || outcome.startsWith("failed"), outcome);
        assertEquals(isComplete, !rig.ask("DEL x").startsWith("READONLY"));
        if (!after.isPromoted()) {
          assertEquals(run, after.run());
          assertEquals(List.of(), call(standby, "FT._LIST").texts());
          assertFalse(call(standby, "TS.INFO", "sums").lines().contains("raw"));
          assertFalse(running.hasEnded(), running::output);
        } else if (outcome.startsWith("failed")) {
          assertTrue(outcome.matches("(?s).*(promoted or not|is promoted, but).*"), outcome);
        }
        assertHas("promoted, with", rig.promote(true));
        assertEquals(List.of("a", "raw", "sums"), rig.keys());
        assertHas("already has a src rule", rig.ask("TS.CREATERULE raw sums AGGREGATION sum 10"));
        assertEquals(List.of("i"), call(standby, "FT._LIST").texts());
        Await.until(running::output, Await.PATIENCE, running::hasEnded);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mirror", "import", "standby"})
  void aKillBesideAPromotionLeavesTheCopyWhole(String victim) throws IOException {
    AtomicBoolean isKilled = new AtomicBoolean(true);
    for (int step = 0; isKilled.getAndSet(false); step++) {
      try (StandbyRig rig = new StandbyRig(standby);
          FailingLink link = new FailingLink(standby.port(), CHANGES);
          FailingLink ofImport = new FailingLink(standby.port(), CHANGES)) {
        rig.mirror.restart(State.READY, "a");
        rig.mirror.definitions = List.of("FT.CREATE i SCHEMA t TEXT");
        Closeable killed =
            switch (victim) {
              case "mirror" -> () -> rig.mirror.restart(State.ABSENT);
              case "import" -> ofImport;
              default -> standby::restart;
            };
        link.runAt(
            step,
            () -> {
              isKilled.set(true);
              killed.close();
            });
        try (RunningImport running =
            new RunningImport(
                SentinelLookup.none(RunningImport.at(rig.mirror.port())),
                StandbyRig.asUser(ofImport.port()),
                StandbyRig.options(SHORT_MILLIS, "", Flag.READ_ONLY))) {
          running.await(LEVEL);
          String outcome = rig.promote(link.port(), true, false, 4 * SHORT_MILLIS);
          link.failAt(Integer.MAX_VALUE); // This waits for a restart that is under way.
          checkOutcome(rig, outcome);
        }
        rig.mirror.restart(State.READY, "a");
        if (!StandbyRig.state(standby).isPromoted()) {
          try (RunningImport restarted = rig.start("")) {
            restarted.await(LEVEL);
            assertTrue(restarted.stop(), restarted::output);
          }
        }
        String outcome = rig.promote(true);
        assertHas("promoted, with", outcome);
        checkOutcome(rig, outcome);
      }
    }
  }

  private static void checkOutcome(StandbyRig rig, String outcome) {
    Standby state = StandbyRig.state(standby);
    assertEquals(List.of("a"), rig.keys());
    if (!outcome.startsWith("failed")) {
      assertEquals(Phase.PROMOTED, state.phase());
      assertEquals(List.of("i"), call(standby, "FT._LIST").texts());
    } else if (state.isPromoted()) {
      assertHas("promote again", outcome);
    } else {
      assertEquals(List.of(), call(standby, "FT._LIST").texts());
    }
  }

  @Test
  void theImportResumesAfterAKilledPromotion() throws IOException {
    try (StandbyRig rig = new StandbyRig(standby);
        FailingLink link = new FailingLink(standby.port(), CHANGES);
        RunningImport running = rig.follow("a")) {
      awaitPhase(Phase.FOLLOWING);
      link.failAt(2);
      assertHas("failed", rig.promote(link.port(), false, false, SHORT_MILLIS));
      rig.mirror.batch("SET b 1");
      RedisCluster.await(standby, "1", "EXISTS", "b");
      assertFalse(running.hasEnded(), running::output);
    }
  }

  /** The standby stays down until the import's pause of expiry has lapsed, which ends it. */
  @Test
  void aRestartedStandbyKeepsItsRoleAndIsLoadedAgain() throws IOException {
    try (StandbyRig rig = new StandbyRig(standby)) {
      try (RunningImport running = rig.follow("a")) {
        standby.kill();
        assertHas("the pause of Pontoon's expiry was interrupted", running.failure());
      } finally {
        standby.restart();
      }
      assertHas("READONLY", rig.ask("SET x 1"));
      assertEquals(List.of("a"), rig.keys());
      try (RunningImport running = rig.follow("a", "b")) {
        assertHas("promoted, with", rig.promote(true));
        assertEquals(List.of("a", "b"), rig.keys());
        assertTrue(running.succeeds(), running::output);
      }
    }
  }

  /** A router that has just started has no sums over its nodes in INFO. */
  @Test
  void theImportOutlivesAShortRestartOfTheRouter() throws IOException {
    try (StandbyRig rig = new StandbyRig(standby);
        FailingLink link = new FailingLink(standby.port(), CHANGES)) {
      rig.mirror.restart(State.READY, "a");
      try (RunningImport running =
          new RunningImport(
              SentinelLookup.none(RunningImport.at(rig.mirror.port())),
              StandbyRig.asUser(link.port()),
              StandbyRig.options(60_000, "", Flag.READ_ONLY))) {
        running.await(LEVEL);
        link.replies = text -> text.replace("evicted_keys", "another_name");
        link.breakConnections();
        rig.mirror.batch("SET b 1");
        rig.mirror.restart(State.READY, "a", "b");
        String outcome = rig.promote(true);
        assertTrue(outcome.contains("promoted, with"), () -> outcome + "\n" + running.output());
        assertEquals(List.of("a", "b"), rig.keys());
        assertTrue(running.succeeds(), running::output);
      }
    }
  }

  @Test
  void forceEndsTheRoleWithoutAWholeCut() throws IOException {
    try (StandbyRig rig = new StandbyRig(standby);
        RunningImport running = rig.follow("a")) {
      rig.mirror.batch("TS.ADD a 1 1");
      running.failure();
      assertHas("may be no whole cut", rig.promote(standby.port(), false, true, SHORT_MILLIS));
      assertEquals("OK", rig.ask("SET x 1"));
    }
  }
}
