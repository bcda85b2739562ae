package io.pontoon.tests.sim.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Listing;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Pruning;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Retention;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.objectstore.Sealer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Injects a fault into each stored object, listing page and clock reading in turn. A restore must
 * then be exact or fail, the verification must agree with the restore, and a running archiver must
 * notice the fault. The cases come from what the real archiver and restore store, list and read, so
 * new kinds of object are covered automatically.
 */
@Tag("integration")
final class ArchiveNeverLiesTest extends ArchivedScenario {
  private static final long CHECK_MILLIS = 30_000;
  private static final long WEEK_MILLIS = 7 * 86_400_000L;

  /** Finds a point in a catalog. */
  private interface Request {
    Replay find(Restore restore) throws IOException;
  }

  private record Point(String name, Request request, Map<String, String> state) {}

  private final List<Point> points = new ArrayList<>();
  private final List<String> lies = new ArrayList<>();
  private final Map<String, String> state = new TreeMap<>();
  private List<String> keys = List.of();
  private int writes;

  /** Caches the state of each cut, because one replay is enough unless a test changes objects. */
  private final Map<List<LogMark>, Map<String, String>> replayed = new HashMap<>();

  private boolean changesContent;

  @AfterEach
  void nothingHasLied() {
    assertEquals("", String.join("\n", lies));
  }

  private void startWithKeys(int groups) throws IOException {
    startArchived(groups);
    objects.freeze();
    keys = IntStream.rangeClosed(1, groups).mapToObj(this::key).toList();
  }

  /**
   * Writes to every group, archives the write, and records the restorable point with its true time.
   */
  private long write() throws IOException {
    String value = "v" + ++writes;
    keys.forEach(key -> state.put(key, value));
    check("MSET " + String.join(" " + value + " ", keys) + " " + value, "+OK");
    archiver.drain();
    pass(2 * MILLI);
    long time = clocks.trueMillis();
    pass(MILLI);
    archiver.drain();
    points.add(new Point(value, restore -> restore.at(time, false), Map.copyOf(state)));
    return time;
  }

  private Point latest() {
    return new Point("latest", restore -> restore.at(Restore.LATEST, false), Map.copyOf(state));
  }

  /**
   * Writes an archive with two starts of the archiver, three bases of which one is pruned, and a
   * flush.
   */
  private void writeHistory() throws IOException {
    startWithKeys(2);
    write();
    base();
    Pruning.run(archiver.timeline(), Retention.NONE, _ -> {});
    points.clear();
    write();
    Map<String, String> flushed = Map.copyOf(state);
    check("FLUSHALL", "+OK");
    startRun(this::connect);
    store();
    String id = flushes().getFirst().id();
    points.add(
        new Point(
            "flush",
            restore -> restore.beforeFlush(id).orElseThrow(() -> new IOException("no such flush")),
            flushed));
    base();
    write();
    points.set(points.size() - 1, latest());
  }

  private Catalog find() throws IOException {
    return Catalog.read(Timeline.only(Timeline.named(objects, Sealer.unencrypted(), null)));
  }

  /** Returns whether the restore has succeeded. */
  private boolean restores(Point point, String fault) {
    try {
      Replay replay = point.request().find(new Restore(find(), new SimDisk(), _ -> {}));
      if (changesContent || !replayed.containsKey(replay.cut().marks())) {
        replayed.put(replay.cut().marks(), strings(replay));
      }
      Map<String, String> restored = replayed.get(replay.cut().marks());
      if (!restored.equals(point.state())) {
        lies.add(fault + ": " + point.name() + " is restored as " + restored);
      }
      return true;
    } catch (IOException failed) {
      return false;
    }
  }

  private boolean verifies() {
    try {
      Verification verification = new Verification(find(), _ -> {});
      verification.checkObjects();
      return verification.problems().isEmpty();
    } catch (IOException failed) {
      return false;
    }
  }

  @Test
  void eachObjectGoesWrongInTurn() throws IOException {
    changesContent = true;
    writeHistory();
    NavigableMap<String, byte[]> intact = new TreeMap<>(objects.objects);
    String newestBase = catalog().bases().getLast().name().toString();
    String lastLog = catalog().ranges().getLast().logs().getLast().toString();
    assertTrue(verifies() && points.stream().allMatch(point -> restores(point, "no fault")));
    for (String name : intact.keySet()) {
      for (ObjectFault fault : ObjectFault.values()) {
        String what = fault + " " + name;
        String victim = fault.victim(name, intact);
        fault.strike(name, objects.objects, objects.unlisted);
        boolean isIntact = verifies();
        for (Point point : points) {
          boolean isNeeded =
              fault != ObjectFault.WITHHOLD
                  && victim.startsWith("v1/")
                  && !victim.contains(newestBase)
                  && !(victim.endsWith(lastLog) && point.equals(points.getFirst()));
          if (!restores(point, what) && (isIntact || !isNeeded)) {
            lies.add(what + ": " + point.name() + " fails; verified: " + isIntact);
          }
        }
        if (isIntact && fault != ObjectFault.WITHHOLD && victim.startsWith("v1/")) {
          lies.add(what + ": verified");
        }
        objects.unlisted.clear();
        objects.objects.clear();
        objects.objects.putAll(intact);
      }
    }
  }

  /** Runs an action once for each page that it lists and each fault of that page. */
  private void forEachPage(Consumer<String> action) {
    objects.pageEntries = 4;
    for (PageFault fault : PageFault.values()) {
      AtomicInteger served = new AtomicInteger(1);
      for (int page = 0; page < served.get(); page++) {
        int struck = page;
        served.set(0);
        objects.pageFaults =
            () -> served.getAndIncrement() == struck ? Optional.of(fault) : Optional.empty();
        action.accept(fault + " of page " + page);
      }
    }
  }

  @Test
  void eachPageOfARestoreGoesWrongInTurn() throws IOException {
    writeHistory();
    for (Point point : points) {
      forEachPage(what -> {
        if (!restores(point, what)) {
          lies.add(what + ": " + point.name() + " fails, although its objects can be read");
        }
      });
    }
    objects.pageFaults = Optional::empty;
    String last = objects.objects.lastKey();
    objects.objects.remove(last);
    forEachPage(what -> lies.addAll(verifies() ? List.of(what + " hides " + last) : List.of()));
  }

  @Test
  void noPageHidesAnotherTimeline() throws IOException {
    writeHistory();
    connect().ask("ARCHIVE", "START", "NEW");
    startRun(this::connect);
    store();
    base();
    forEachPage(what -> lies.addAll(restores(latest(), what) ? List.of(what) : List.of()));
  }

  @Test
  void noPageMakesARestartedArchiverReuseASequenceNumber() throws IOException {
    startWithKeys(1);
    String marker = "markers/" + archiver.timeline().id();
    byte[] lagging = objects.get(marker);
    for (int i = 0; i < 3; i++) {
      write();
    }
    objects.put(marker, lagging);
    NavigableMap<String, byte[]> intact = new TreeMap<>(objects.objects);
    long last = catalog().ranges().getLast().logs().getLast().sequence();

    forEachPage(what -> {
      assertDoesNotThrow(() -> startRun(this::connect));
      assertDoesNotThrow(this::store);
      objects.objects.keySet().removeAll(intact.keySet());
      String first = objects.objects.firstKey();
      if (!first.contains(LogName.prefix(last + 1))) {
        lies.add(what + ": object " + last + " is followed by " + first);
      }
      objects.objects.clear();
      objects.objects.putAll(intact);
    });
  }

  @Test
  void noPageMakesPruningDeleteAPoint() throws IOException {
    writeHistory();
    for (int i = 0; i < 2; i++) {
      clocks.skip(2 * 3_600_000);
      store();
      base();
    }
    store();
    NavigableMap<String, byte[]> intact = new TreeMap<>(objects.objects);
    Retention week = new Retention(WEEK_MILLIS, clocks.trueMillis(), 0);
    Consumer<String> prune =
        what -> {
          assertDoesNotThrow(() -> Pruning.run(archiver.timeline(), week, _ -> {}));
          if (!objects.objects.keySet().equals(intact.keySet())) {
            lies.add(what + ": pruning deletes objects");
          }
          objects.objects.putAll(intact);
        };
    for (String name : intact.keySet()) {
      ObjectFault.WITHHOLD.strike(name, objects.objects, objects.unlisted);
      prune.accept("WITHHOLD " + name);
      objects.unlisted.clear();
    }
    forEachPage(prune);
  }

  /**
   * Starts a new archive in the same world, with a base and a few points. The archiver has verified
   * it once.
   */
  private void startAnew() throws IOException {
    objects.objects.clear();
    objects.unlisted.clear();
    points.clear();
    events.clear();
    baseEvery = Long.MAX_VALUE / 2;
    startRun(this::connect);
    store();
    base();
    write();
    archiver.tasks().get(BASES).step();
  }

  private void work(int steps) {
    for (int i = 0; i < steps; i++, pass(MILLI)) {
      archiver.tasks().forEach(Archiver.Worker::step);
    }
  }

  @Test
  void aRunningArchiverMakesUpForEachObject() throws IOException {
    startWithKeys(1);
    startAnew();
    for (int number = objects.objects.size() - 1; number >= 0; number--) {
      for (ObjectFault fault : ObjectFault.values()) {
        startAnew();
        String name = List.copyOf(objects.objects.keySet()).get(number);
        fault.strike(name, objects.objects, objects.unlisted);
        checkRepair(fault + " " + name);
      }
    }
    startAnew();
    objects.objects.clear();
    checkRepair("the store is emptied");
  }

  @Test
  void aLossIsNoticedAlthoughABaseIsDueBeforeTheNextCheck() throws IOException {
    startWithKeys(1);
    archiver.tasks().get(BASES).step();
    objects.objects.clear();
    clocks.skip(CHECK_MILLIS / 2);
    check("SET " + keys.getFirst() + " later", "+OK");
    store();
    work(5);
    assertTrue(events.toString().contains("has lost"), events::toString);
  }

  @Test
  void aRestoreWithoutTheMarkerWarnsThatTheEndIsUnchecked() throws IOException {
    startWithKeys(1);
    startAnew();
    objects.objects.keySet().removeIf(name -> name.contains("markers/"));
    Restore restore = restore();
    restore.at(Restore.LATEST, false).close();
    assertTrue(restore.notes().toString().contains("no marker"), restore.notes()::toString);
  }

  private void checkRepair(String what) throws IOException {
    boolean isLost = !restores(latest(), what);
    clocks.skip(CHECK_MILLIS);
    archiver.tasks().get(BASES).step();
    if (isLost == archiver.isRestorable() || isLost != events.toString().contains("has lost")) {
      lies.add(what + ": the point is lost: " + isLost + "; the archiver says " + events);
    }
    if (isLost) {
      work(1);
      assertTrue(call("INFO archive").contains("has lost") || !lies.isEmpty(), what);
    }
    for (int steps = 0; steps < 50 && !archiver.isRestorable(); steps++) {
      work(1);
    }
    store();
    if (!restores(latest(), what)) {
      lies.add(what + ": the archiver does not make up for it");
    }
  }

  /** Runs an archiver that starts, takes points and bases, and prunes. */
  private void live() throws IOException {
    startAnew();
    baseEvery = 0;
    startRun(this::connect);
    store();
    base();
    archiver.tasks().get(BASES).step();
    archiver.drain();
  }

  private void checkHistory(String what, long began) throws IOException {
    points.add(latest());
    points.forEach(point ->
        lies.addAll(restores(point, what) ? List.of() : List.of(what + " loses " + point.name())));
    for (Range range : catalog().ranges()) {
      if (range.logs().getFirst().time() < began || range.end() > clocks.trueMillis() + 10) {
        lies.add(what + ": objects have wrong times");
      }
    }
  }

  @Test
  void eachClockReadingGoesWrongInTurn() throws IOException {
    retention = WEEK_MILLIS;
    startWithKeys(1);
    List<SimClocks.Source> readings = new ArrayList<>(List.of(SimClocks.Source.CUT));
    for (int number = 0; number < readings.size(); number++) {
      int struck = number;
      for (long error : List.of(SimClocks.MONTH_MILLIS, -SimClocks.MONTH_MILLIS)) {
        long began = clocks.trueMillis();
        readings.clear();
        clocks.errors = source -> readings.add(source) && readings.size() == struck + 1 ? error : 0;
        live();
        String what = "reading " + struck + " is off by " + error;
        checkHistory(what, began);
        if (readings.size() > struck
            && readings.get(struck) == SimClocks.Source.CUT
            && !events.toString().contains("clock")) {
          lies.add(what + ": the archiver does not notice");
        }
      }
    }
    assertEquals(Set.of(SimClocks.Source.values()), Set.copyOf(readings));
  }

  /** On one machine, the router and the archiver share a wall clock. */
  @ParameterizedTest
  @CsvSource({"1, false", "-1, false", "1, true", "-1, true"})
  void aClockThatStaysWrongCostsNoHistory(int sign, boolean isShared) throws IOException {
    retention = 3_600_000;
    startWithKeys(1);
    live();
    List<Point> before = List.copyOf(points);
    clocks.errors =
        source ->
            isShared || source != SimClocks.Source.ARCHIVER ? sign * SimClocks.MONTH_MILLIS : 0;
    for (int phase = 0; phase < 3; phase++) {
      if (phase == 1) {
        startRun(this::connect);
      } else if (phase == 2) {
        clocks.errors = _ -> 0;
      }
      for (int i = 0; i < 3; i++) {
        clocks.skip(40_000);
        store();
        write();
        work(12);
      }
    }
    write();
    points.forEach(point -> restores(point, "a wrong clock"));
    for (Point point :
        Stream.concat(before.stream(), Stream.of(points.getLast(), latest())).toList()) {
      assertTrue(restores(point, "a wrong clock"), point.name() + " is lost: " + events);
    }
  }

  @Test
  void aTimeWithoutPointsIsListedAndRefused() throws IOException {
    startWithKeys(1);
    write();
    long last = catalog().ranges().getLast().end();
    check("SET unseen 1", "+OK");
    pass(10 * MILLI);
    long time = clocks.trueMillis();
    startRun(this::connect);
    store();
    long next = catalog().pauses(catalog().ranges().getLast()).getLast().to();
    List<String> lines = new ArrayList<>();
    Listing.print(catalog(), lines::add);
    assertTrue(lines.toString().contains("pause  " + Times.shown(last)), lines::toString);
    String inside =
        assertThrows(ArchiveException.class, () -> restore().at(time, false)).getMessage();
    assertTrue(inside.contains(Times.shown(last)) && inside.contains(Times.shown(next)), inside);
    assertEquals(state, strings(restore().at(time, true)));
    assertEquals("1", strings(restore().at(next, false)).get("unseen"));
    assertThrows(ArchiveException.class, () -> restore().at(next + WEEK_MILLIS, false));
  }

  @Test
  void aDryRunCountsWhatWouldBeDeleted() throws IOException {
    writeHistory();
    Set<String> names = Set.copyOf(objects.objects.keySet());
    int prunable = Pruning.run(archiver.timeline(), Retention.NONE, false, _ -> {}).objects();
    int all = Pruning.deleteTimeline(archiver.timeline(), false, _ -> {});
    assertEquals(names, objects.objects.keySet());

    assertTrue(prunable > 0);
    assertEquals(prunable, Pruning.run(archiver.timeline(), Retention.NONE, _ -> {}));
    assertEquals(all - prunable, Pruning.deleteTimeline(archiver.timeline(), true, _ -> {}));
    assertEquals(Set.of(), objects.objects.keySet());
  }

  @Test
  void aRestartedArchiverDoesNotVouchForARenamedBase() throws IOException {
    writeHistory();
    String manifest = archiver.timeline().url(catalog().bases().getLast().name().manifest());
    ObjectFault.POSTDATE.strike(manifest, objects.objects, objects.unlisted);

    startRun(this::connect);
    write();

    assertEquals(state, strings(restore().at(Restore.LATEST, false)));
  }

  @Test
  void aRestoreSaysThatItFallsBack() throws IOException {
    writeHistory();
    String piece = catalog().bases().getLast().name().piece(1, 0);
    ObjectFault.DAMAGE.strike(archiver.timeline().url(piece), objects.objects, objects.unlisted);
    Restore restore = restore();
    assertEquals(state, strings(restore.at(Restore.LATEST, false)));
    assertTrue(restore.notes().toString().contains(piece), restore.notes()::toString);
  }

  /** The second history is produced by altering the log entries that the second archiver reads. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoRunsFromOneObjectAreABranchIfTheirEntriesDiffer(boolean differs) throws IOException {
    startWithKeys(1);
    write();
    Point common = points.getLast();
    NavigableMap<String, byte[]> shared = new TreeMap<>(objects.objects);
    write();
    NavigableMap<String, byte[]> original = new TreeMap<>(objects.objects);
    objects.objects.keySet().retainAll(shared.keySet());
    objects.objects.putAll(shared);
    startRun(() -> differs ? replacing("v2", "xx") : connect());
    write();
    original.forEach(objects.objects::putIfAbsent);

    assertTrue(restores(common, "a branch"));
    assertEquals(!differs, restores(latest(), "a branch"));
    assertEquals(!differs, verifies());
    archiver.tasks().get(BASES).step();
    assertEquals(differs, archiver.ending() != null, "the archiver leaves the timeline");
  }

  private ClusterPort replacing(String value, String other) {
    SimPort port = connect();
    return words -> {
      Reply reply = port.ask(words);
      return words[0].equals("ARCHIVE") && words[1].equals("READ")
          ? Reply.of(
              '$', new String(reply.bytes(), ISO_8859_1).replace(value, other).getBytes(ISO_8859_1))
          : reply;
    };
  }
}
