package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.archive.run.Schedule;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.together.StringsOfDump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Points and flushes stay restorable when groups are merged and the archiver restarts. */
@Tag("long")
final class ArchiveAndMergesTest extends Scenario {
  private static final int CUTS = 0;
  private static final int LOG = 1;
  private static final int BASES = 2;

  private final List<SimPort.Taken> cuts = new ArrayList<>();
  private Archiver archiver;
  private SimStore objects;
  private boolean voidsCuts;
  private long baseEvery;
  private int nextClient = 6_000;

  /** The store's faults have ended when a scenario begins. A base is due whenever one is asked. */
  private void startArchived(int groups) throws IOException {
    start(
        1,
        groups,
        config ->
            config
                .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 1L << 30)
                .with(PlacementConfig.SLOT_MOVES, 0)
                .with(PlacementConfig.SLOT_MOVES_PER_NODE, 4_096)
                .with(PlacementConfig.SLOT_MOVES_PER_GROUP, 4_096)
                .with(PlacementConfig.SLOTS_PER_SECOND, 100_000)
                .with(PlacementConfig.GROUP_LINGERS, 2_000));
    startRun(() -> new SimPort(world, nextClient++, cuts));
    store();
    base();
  }

  private void startRun(Supplier<ClusterPort> ports) throws IOException {
    if (objects == null) {
      objects = new SimStore(world);
    }
    Clock clock =
        new Clock() {
          @Override
          public long monotonicNanos() {
            return world.time();
          }

          @Override
          public long wallMillis() {
            return unixMillis();
          }
        };
    archiver =
        Archiver.start(
            new Archiver.Ports(
                ports,
                objects,
                Sealer.unencrypted(),
                clock,
                new Schedule(1, baseEvery, Long.MAX_VALUE / 2),
                _ -> {}),
            false);
    pass(SECOND);
  }

  /** Takes a cut without storing it, as the archiver does while its store is down. */
  private long cut() {
    int before = cuts.size();
    for (int tries = 0; cuts.size() == before; tries++) {
      assertTrue(tries < 50, "no consistent cut");
      pass(300 * MILLI);
      archiver.tasks().get(CUTS).step();
    }
    return cuts.getLast().cut().time();
  }

  private void store() throws IOException {
    cut();
    archiver.drain();
  }

  private void base() throws IOException {
    int before = catalog().bases().size();
    for (int tries = 0; catalog().bases().size() == before; tries++) {
      assertTrue(tries < 200, "no base");
      pass(100 * MILLI);
      archiver.tasks().get(BASES).step();
    }
  }

  private Catalog catalog() throws IOException {
    return Catalog.read(archiver.timeline());
  }

  private Restore restore() throws IOException {
    return new Restore(catalog(), new SimDisk(), _ -> {});
  }

  private List<Flush> flushes() throws IOException {
    List<Flush> flushes = new ArrayList<>();
    Catalog catalog = catalog();
    for (Range range : catalog.ranges()) {
      catalog.flushes(range, flushes::add, _ -> {});
    }
    return flushes;
  }

  private static Map<String, String> strings(Replay replay) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    try (replay) {
      replay.export(to, 0);
    }
    to.end();
    Map<String, String> strings = new TreeMap<>();
    RdbReader.read(
        new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE),
        new StringsOfDump(strings));
    strings.remove("");
    return strings;
  }

  /** Waits for longer than the merge and the linger time take. */
  private void mergeWhileNothingIsStored() {
    check("REBALANCE START; SHARDS REMOVE 2", "+OK");
    for (int i = 0; i < 60 && world.watch().map().group(2) != null; i++) {
      pass(300 * MILLI);
      archiver.tasks().get(CUTS).step();
    }
    pass(SECOND);
  }

  @Test
  void aPointFromAnOutageOfTheStoreSurvivesAMerge() throws IOException {
    startArchived(2);
    String key = key(2);
    check("SET " + key + " old", "+OK");
    store();
    check("SET " + key + " new", "+OK");
    long point = cut();
    mergeWhileNothingIsStored();
    store();

    assertEquals(1, catalog().ranges().size(), "the archive shows no gap");
    assertEquals(Map.of(key, "new"), strings(restore().at(point, false)));
    await("the removal of the group", () -> world.watch().map().group(2) == null);
  }

  @Test
  void aFlushDuringAnOutageOfTheStoreIsListedAfterAMerge() throws IOException {
    startArchived(2);
    String key = key(2);
    check("SET " + key + " v", "+OK");
    check("FLUSHALL", "+OK");
    mergeWhileNothingIsStored();
    store();

    assertEquals(1, flushes().size());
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

  /** Only a consistent cut tells a run the settings that a replay needs. */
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
  void otherSessionSettingsMakeABaseDue() throws IOException {
    startArchived(1);
    baseEvery = Long.MAX_VALUE / 2;
    ReplaySettings changed = new ReplaySettings(7, 7_000, false);
    startRun(
        () -> changingCuts(parts -> parts.set(1, Reply.of('$', MessageCodec.encode(changed)))));
    pass(60 * SECOND);
    check("SET key 1", "+OK");
    store();

    base();

    assertEquals(changed, catalog().bases().getLast().manifest().settings());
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
    SimPort port = new SimPort(world, nextClient++, cuts);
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
