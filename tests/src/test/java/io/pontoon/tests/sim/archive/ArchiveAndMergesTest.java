package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.node.meta.MapChange;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.client.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Points and flushes stay restorable when groups are merged and the archiver restarts. */
@Tag("integration")
final class ArchiveAndMergesTest extends ArchivedScenario {
  private boolean voidsCuts;

  /**
   * Starts a cluster whose second group has only one slot, so that its merge is quick. Returns a
   * key of that slot.
   */
  private String startWithSmallGroup() throws IOException {
    startArchived(1);
    String key = key(1);
    check("SHARDS ADD 1", "+OK");
    await("a second group", () -> world.watch().map().group(2) != null);
    leader(2);
    move(key);
    await("the move of a slot", () -> groupOf(key) == 2);
    store();
    return key;
  }

  /**
   * Merges group 2 away while the archiver takes cuts but stores nothing. Returns when the group
   * has been empty for twice the time that an empty group is kept.
   */
  private void mergeWhileNothingIsStored(String key) {
    check("CONFIG SET min-shards 1", "+OK");
    check("SHARDS REMOVE 2", "+OK");
    check("REBALANCE START", "+OK");
    for (int steps = 0, empty = 0; empty < 14; steps++) {
      assertTrue(steps < 100, "the group keeps its slot");
      pass(300 * MILLI);
      archiver.tasks().get(CUTS).step();
      empty = groupOf(key) == 1 ? empty + 1 : 0;
    }
  }

  @Test
  void aPointFromAnOutageOfTheStoreSurvivesAMerge() throws IOException {
    String key = startWithSmallGroup();
    check("SET " + key + " old", "+OK");
    store();
    check("SET " + key + " new", "+OK");
    long point = cut();
    mergeWhileNothingIsStored(key);
    store();

    assertEquals(1, catalog().ranges().size(), "the archive shows no gap");
    assertEquals(Map.of(key, "new"), strings(restore().at(point, false)));
    await("the removal of the group", () -> world.watch().map().group(2) == null);
  }

  @Test
  void aFlushDuringAnOutageOfTheStoreIsListedAfterAMerge() throws IOException {
    String key = startWithSmallGroup();
    check("SET " + key + " v", "+OK");
    check("FLUSHALL", "+OK");
    mergeWhileNothingIsStored(key);
    store();

    assertEquals(1, flushes().size());
    assertEquals(
        Map.of(key, "v"), strings(restore().beforeFlush(flushes().getFirst().id()).orElseThrow()));
  }

  @Test
  void aFlushAfterASplitCanBeUndoneIfTheLeadersClocksAreBehind() throws IOException {
    String key = startWithSmallGroup();
    offsetNodeClocks(-3_600 * SECOND);
    pass(SECOND);
    check("SET " + key + " v", "+OK");
    long pointBefore = cut();
    check("FLUSHALL", "+OK");
    store();

    assertEquals(1, flushes().size());
    assertEquals(pointBefore, flushes().getFirst().cut().time());
    assertEquals(
        Map.of(key, "v"), strings(restore().beforeFlush(flushes().getFirst().id()).orElseThrow()));
  }

  @Test
  void aFlushCanBeUndoneAfterItsOnlyGroupIsGone() throws IOException {
    startArchived(1);
    check("SET a 1", "+OK");
    check("FLUSHALL", "+OK");
    store();
    check("REBALANCE START; SHARDS ADD 1", "+OK");
    await("a second group", () -> world.watch().map().group(2) != null);
    check("CONFIG SET min-shards 1", "+OK");
    check("SHARDS REMOVE 1", "+OK");
    for (int i = 0; world.watch().map().group(1) != null; i++) {
      assertTrue(i < 200, "group 1 stays");
      pass(300 * MILLI);
      archiver.tasks().get(CUTS).step();
      archiver.tasks().get(1).step();
    }
    pass(SECOND);
    store();
    base();

    assertEquals(
        Map.of("a", "1"), strings(restore().beforeFlush(flushes().getFirst().id()).orElseThrow()));
  }

  /**
   * An archiver learns the settings for replaying the log from its first consistent cut. Here its
   * first cuts are inconsistent, so it must not take a base yet.
   */
  @Test
  void aRunWhoseFirstCutsAreVoidTakesNoBaseThatLosesWrites() throws IOException {
    startArchived(2);
    voidsCuts = true;
    startRun(() -> changingCuts(this::makeVoid));
    check("SET before 1", "+OK");
    for (int i = 0; i < 30; i++, pass(100 * MILLI)) {
      List.of(CUTS, LOG, BASES).forEach(task -> archiver.tasks().get(task).step());
    }
    voidsCuts = false;
    ask(router(1), "SET one 1", "+OK");
    ask(router(2), "MSET two 1 three 1", "+OK");
    judge();
    store();

    assertEquals(
        Set.of("before", "one", "two", "three"),
        strings(restore().at(Restore.LATEST, false)).keySet());
    assertTrue(
        catalog().bases().stream()
            .noneMatch(base -> base.manifest().settings().equals(ReplaySettings.NONE)));
  }

  @Test
  void twoBasesBehindOneLogObjectKeepTheirOwnNamesWhenTheClockIsSetBack() throws IOException {
    startArchived(1);
    offsetRouterClocks(-3_600 * SECOND);
    for (String key : List.of("one", "two")) {
      check("SET " + key + " 1", "+OK");
      base();
    }

    Verification verification = new Verification(catalog(), _ -> {});
    verification.checkObjects();
    assertEquals(List.of(), verification.problems());
    assertEquals(3, catalog().bases().size());
  }

  @Test
  void otherSessionSettingsMakeABaseDueAtClusterVersion8() throws IOException {
    nodeSettings = config -> config.with(NodeConfig.CLUSTER_VERSION, 8);
    startArchived(1);
    baseEvery = Long.MAX_VALUE / 2;
    ReplaySettings changed = new ReplaySettings(7, 7_000, false);
    startRun(
        () -> changingCuts(parts -> parts.set(1, Reply.of('$', MessageCodec.encode(changed)))));
    clocks.skip(60_000);
    check("SET key 1", "+OK");
    store();

    base();

    assertEquals(changed, catalog().bases().getLast().manifest().settings());
  }

  /** Group 1's leader answers too late for every cut, as on an overloaded machine. */
  @Test
  void slotMovesWaitWhileCutsKeepFailing() throws IOException {
    String key = startWithSmallGroup();
    String other = key(1);
    String cut = "ARCHIVE CUT " + world.watch().map().settings().archiveRun();
    for (int i = 0; i < 6; i++) {
      delay(leader(1), router(2), 450 * MILLI);
      assertTrue(call(cut).contains("no leader has answered"));
      if (i == 2) {
        move(other);
      }
    }
    assertEquals(1, groupOf(other));
    await("the move, once cuts succeed", () -> cut() > 0 && groupOf(other) == groupOf(key));
  }

  /**
   * A fork may start from a copied data directory, whose settings still have the archive IDs of the
   * original cluster. The test puts such IDs into the fork's settings.
   */
  @Test
  void aForkContinuesOnlyItsOwnTimeline() throws IOException {
    nodeSettings = config -> config.with(NodeConfig.CLUSTER_FORK, "staging");
    routerSettings = config -> config.with(RouterConfig.CLUSTER_FORK, "staging");
    startArchived(1);
    String own = archiver.timeline().id();
    startRun(this::connect);
    assertEquals(own, archiver.timeline().id());

    String inherited = "0123456789abcdef";
    ClusterSettings settings = world.watch().map().settings();
    world
        .nemesis()
        .request(
            new MapChange.Configured(
                settings.revision(),
                new TreeMap<>(Map.of(ClusterSettings.ARCHIVE_TIMELINE, inherited))));
    await(
        "the refusal of the original's archiver",
        () -> call("ARCHIVE CUT " + settings.archiveRun()).contains("forked"));
    startRun(this::connect);
    assertNotEquals(inherited, archiver.timeline().id());
  }

  private void makeVoid(List<Reply> parts) {
    Cut cut = MessageCodec.decode(Cut.class, parts.getFirst().bytes());
    parts.set(
        0,
        Reply.of(
            '$',
            MessageCodec.encode(new Cut(cut.time(), !voidsCuts && cut.consistent(), cut.marks()))));
  }

  private ClusterPort changingCuts(Consumer<List<Reply>> change) {
    SimPort port = connect();
    return new ClusterPort() {
      @Override
      public Reply ask(String... words) {
        Reply reply = port.ask(words);
        if (!List.of(words).contains("CUT")) {
          return reply;
        }
        List<Reply> parts = new ArrayList<>(reply.parts());
        change.accept(parts);
        return new Reply(reply.type(), null, parts);
      }

      @Override
      public void close() {
        port.close();
      }
    };
  }
}
