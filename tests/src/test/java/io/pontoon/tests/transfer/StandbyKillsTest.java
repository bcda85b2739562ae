package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.StandbyRig.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.command.option.Standby.Phase;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.promote.Promotion;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The mirror, the import and the standby are processes. Each gets SIGKILL before and after every
 * request of a reload and of a promotion, and starts again on its files. The standby's router dies
 * together with its node.
 */
@Tag("integration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StandbyKillsTest {
  enum Victim {
    MIRROR,
    IMPORT,
    STANDBY
  }

  private static final List<String> RELOAD =
      List.of("PSYNC", "ROOM", " loading ", "FLUSHALL", "RESTORE", " following ");
  private static final String HOLD = " following [^\r]* [1-9][0-9]*\r";
  private static final List<String> PROMOTION =
      List.of(HOLD, " paused ", "DEFINITIONS", " promoting ", "CREATERULE", " promoted ");

  /** The keys of the databases 0 and 1, which {@code SWAPDB} exchanges to cause a reload. */
  private static final List<String> CUTS = List.of("[a, b][c, d, e]", "[c, d, e][a, b]");

  private static final String LAPSED = "the pause of Pontoon's expiry was interrupted";

  private final Launcher launcher = new Launcher("kills");
  private final String archive = "file://" + launcher.dir().resolve("archive");
  private final int mirrorPort = Places.freePort();
  private final DevServer source = new DevServer(1);
  private final DevServer standby = new DevServer(2, "router.deadline=5s");

  /** The requests that have yet to pass. The victim is killed at the last one. */
  private final Queue<String> awaited = new ArrayDeque<>();

  private List<FailingLink> ofImport;
  private List<FailingLink> ofPromotion;
  private volatile Process mirror;
  private volatile Process importer;
  private volatile boolean isKilled;
  private int imports;
  private int ticks;
  private String step = "the start";

  @BeforeAll
  void startMirroring() throws IOException {
    launcher.environment().put("PONTOON_ARCHIVE_ENCRYPTION", "none");
    ask(source, 0, "MSET a 1 b 1");
    ask(source, 1, "MSET c 1 d 1 e 1");
    for (String line :
        List.of(
            "TS.CREATE {0}raw",
            "TS.CREATE {0}sums", "TS.CREATERULE {0}raw {0}sums AGGREGATION sum 10")) {
      assertEquals("OK", ask(source, 2, line).utf8());
    }
    String server = "--server=127.0.0.1:" + source.port();
    launcher.start(log("archiver"), "archive", "run", archive, server, "--archive.interval=100ms");
    Await.until(
        () -> Processes.read(log("archiver")),
        Await.PATIENCE,
        () -> Processes.read(log("archiver")).contains("stored the base"));
    startMirror();
    ask(standby, 0, StandbyImportTest.USER);
    ofImport = links();
    ofPromotion = links();
  }

  @AfterAll
  void stopAll() throws IOException {
    try (source;
        standby;
        launcher) {
      for (int i = 0; i < 2; i++) {
        ofImport.get(i).close();
        ofPromotion.get(i).close();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aReloadLeavesAWholeCutOrSaysThatItHasNone(Victim victim) {
    follow();
    for (int at = 0; at < 2 * RELOAD.size(); at++) {
      killAt(RELOAD, at, victim);
      ask(source, 0, "SWAPDB 0 1");
      await(() -> isKilled);
      if (victim == Victim.MIRROR && at >= 2) {
        await(() -> follows() && keys(standby).equals(keys(source))); // The dump has arrived.
      } else if (victim == Victim.IMPORT) {
        checkCut();
        assertHas("failed", promote(false, 1));
      }
      restart(victim);
      assertHas("READONLY", ask(standby, 0, "SET x 1").utf8());
      catchUp();
    }
    importer.destroy();
    importer.onExit().join();
  }

  @ParameterizedTest
  @EnumSource
  void aPromotionIsWholeOrHasChangedNothingOrCanBeFinished(Victim victim) {
    for (int at = 0; at < 2 * PROMOTION.size(); at++) {
      follow();
      assertFalse(hasRule());
      killAt(PROMOTION, at, victim);
      CompletableFuture<String> first =
          CompletableFuture.supplyAsync(
              () -> promote(true, Await.PATIENCE.toMillis()),
              work -> Thread.ofPlatform().daemon().start(work));
      await(() -> isKilled);
      restart(victim);
      await(() -> supervise() && first.isDone());
      checkOutcome(first.join());
      if (!StandbyRig.state(standby).isPromoted()) {
        catchUp();
      }
      String second = promote(true, Await.PATIENCE.toMillis());
      assertHas("promoted, with", second);
      checkOutcome(second);
      await(() -> !importer.isAlive());
      checkOutcome(second);
    }
  }

  private void checkOutcome(String outcome) {
    Standby state = StandbyRig.state(standby);
    if (!outcome.startsWith("failed")) {
      assertEquals(Phase.PROMOTED, state.phase(), step);
      assertTrue(hasRule(), step);
    } else if (state.isPromoted()) {
      assertHas("promote again", outcome);
    } else {
      assertFalse(hasRule(), step);
      assertHas("READONLY", ask(standby, 0, "SET x 1").utf8());
      checkCut();
      return;
    }
    assertEquals(keys(source), keys(standby), step);
  }

  /** Unless the standby says that it is loading, it has all the keys of one cut. */
  private void checkCut() {
    Standby before = StandbyRig.state(standby);
    String keys = keys(standby);
    if (before.phase() != Phase.LOADING
        && before.phase() != Phase.NONE
        && before.equals(StandbyRig.state(standby))) {
      assertTrue(CUTS.contains(keys), () -> keys + " in " + before + " at " + step);
    }
  }

  /** An even {@code at} is before a request is delivered, and the next one before its reply is. */
  private void killAt(List<String> requests, int at, Victim victim) {
    step = victim + (at % 2 == 0 ? " before " : " after ") + requests.get(at / 2);
    isKilled = false;
    for (FailingLink link : ofPromotion) {
      link.runAt(at % 2, () -> kill(victim));
    }
    for (FailingLink link : ofImport) {
      link.runAt(
          at % 2,
          () -> {
            kill(victim);
            if (victim == Victim.IMPORT) {
              throw new IOException("the request dies with its sender");
            }
          });
    }
    synchronized (awaited) {
      awaited.addAll(requests.subList(0, at / 2 + 1));
    }
  }

  private boolean isLastAwaited(String request) {
    synchronized (awaited) {
      if (awaited.isEmpty() || !request.matches("(?s).*" + awaited.element() + ".*")) {
        return false;
      }
      awaited.remove();
      return awaited.isEmpty();
    }
  }

  private List<FailingLink> links() throws IOException {
    return List.of(
        new FailingLink(mirrorPort, this::isLastAwaited),
        new FailingLink(standby.port(), this::isLastAwaited));
  }

  private void kill(Victim victim) {
    switch (victim) {
      case MIRROR -> mirror.destroyForcibly().onExit().join();
      case IMPORT -> importer.destroyForcibly().onExit().join();
      case STANDBY -> standby.kill();
    }
    isKilled = true;
  }

  private void restart(Victim victim) {
    switch (victim) {
      case MIRROR -> startMirror();
      case IMPORT -> startImport();
      case STANDBY -> standby.start();
    }
  }

  private void startMirror() {
    String directory = "--data-dir=" + launcher.dir().resolve("mirror");
    mirror = launcher.start(log("mirror"), "mirror", archive, "--port=" + mirrorPort, directory);
    await(() -> RedisServer.answersPing(mirrorPort));
  }

  private void startImport() {
    importer =
        launcher.start(
            log("import" + ++imports),
            "import",
            "--from=127.0.0.1:" + ofImport.getFirst().port(),
            "--server=redis://standby:secret@127.0.0.1:" + ofImport.getLast().port(),
            "--retry-seconds=" + Await.PATIENCE.toSeconds(),
            "--flush",
            "--skip-compare",
            "--read-only");
  }

  /** An import may end only if the standby is promoted, or was down for longer than its lease. */
  private boolean supervise() {
    if (!importer.isAlive() && !StandbyRig.state(standby).isPromoted()) {
      assertHas(LAPSED, Processes.read(log("import" + imports)));
      startImport();
    }
    return true;
  }

  private void follow() {
    StandbyRig.forgetRole(standby);
    startImport();
    catchUp();
  }

  /** The first write may arrive in a dump that is already superseded, but not the second. */
  private void catchUp() {
    for (int i = 0; i < 2; i++) {
      String tick = Integer.toString(++ticks);
      ask(source, 2, "SET tick " + tick);
      await(() -> {
        checkCut();
        return supervise() && tick.equals(ask(standby, 2, "GET tick").text()) && follows();
      });
    }
    assertEquals(keys(source), keys(standby), step);
  }

  private String promote(boolean isPlanned, long waitMillis) {
    return StandbyRig.promote(
        new Promotion.Request(
            RunningImport.at(ofPromotion.getLast().port()),
            isPlanned ? RunningImport.at(ofPromotion.getFirst().port()) : null,
            isPlanned ? RunningImport.at(source.port()) : null,
            false,
            true,
            waitMillis));
  }

  private boolean follows() {
    return StandbyRig.state(standby).phase() == Phase.FOLLOWING;
  }

  private boolean hasRule() {
    return ask(standby, 2, "TS.INFO {0}sums").lines().contains("{0}raw");
  }

  private static String keys(Target server) {
    return "" + keys(server, 0) + keys(server, 1);
  }

  /** The pattern leaves out the markers of promotions. */
  private static List<String> keys(Target server, int database) {
    return ask(server, database, "KEYS ?").texts().stream().sorted().toList();
  }

  private static Reply ask(Target server, int database, String line) {
    try (RespConnection client = server.connect()) {
      client.ask("SELECT", Integer.toString(database));
      return client.call(line.split(" "));
    }
  }

  private Path log(String name) {
    return launcher.dir().resolve(name + ".log");
  }

  private void await(BooleanSupplier condition) {
    Await.until(
        () -> step + "\n" + Processes.read(log("import" + imports)) + Processes.read(log("mirror")),
        Await.PATIENCE,
        condition);
  }
}
