package io.pontoon.tests.sim.archive;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.archive.run.Schedule;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.BrokenPromise;
import io.pontoon.tests.together.StringsOfDump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the archiver and a mirror while a world has its faults, then restores points and checks
 * each.
 */
@NullMarked
public final class ArchiveWork {
  /** Keys whose slots and prefixes the injected faults should target. */
  public static final List<String> KEYS =
      MarkedWrites.TAGS.stream().map(tag -> MarkedWrites.PREFIX + tag + ":0").toList();

  private static final long MILLI = 1_000_000;
  private static final long RECOVERS_WITHIN = 120_000 * MILLI;
  private static final int FIRST_CLIENT = 6_000;
  private static final int WRITERS = 8;
  private static final int APPENDERS = 2;
  private static final long MIRROR_POLL_MILLIS = 25;
  private static final int RESTORED_CUTS = 60;
  private static final int RESTORED_FLUSHES = 4;
  private static final double HOSTILE_WORLDS = 0.4;

  /**
   * The interval at which the archiver verifies its store. It reads at least {@code
   * OBJECTS_OF_CHECK} objects each time.
   */
  private static final long CHECK_MILLIS = 30_000;

  private static final int OBJECTS_OF_CHECK = 40;

  /** Worlds longer than this have fewer writes and cuts per second, and restore fewer points. */
  private static final long DENSE_SECONDS = 5;

  private final SimWorld world;
  private final SimRandom chance;
  private final SimStore store;
  private final SimClocks clocks;
  private final int stretch;
  private final MarkedWrites writes;
  private final MirrorWork mirror;
  private final List<SimClient> clients;
  private final List<SimPort.Taken> cuts = new ArrayList<>();
  private final List<SimPort> connections = new ArrayList<>();
  private final Archiver.Ports ports;
  private @Nullable Archiver archiver;
  private List<Archiver.Worker> tasks = List.of();
  private long[] dueAt = {};
  private int nextClient = FIRST_CLIENT + WRITERS + APPENDERS;
  private long mirrorDueAt;
  private int restored;
  private boolean isDamaged;

  public ArchiveWork(SimWorld world) {
    this.world = world;
    this.chance = world.chance().stream("archive");
    this.store = new SimStore(world);
    this.clocks = new SimClocks(world);
    SimRandom hostility = world.chance().stream("archive faults");
    if (hostility.chance(HOSTILE_WORLDS)) {
      store.turnHostile();
    }
    clocks.errors =
        _ ->
            world.time() < world.plan().safetyNanos() && hostility.chance(0.02)
                ? hostility.pick(List.of(-SimClocks.MONTH_MILLIS, SimClocks.MONTH_MILLIS))
                : 0;
    this.writes = new MarkedWrites(world);
    long seconds = world.plan().safetyNanos() / MILLI / 1_000;
    this.stretch = (int) Math.max(1, seconds / DENSE_SECONDS);
    this.mirror = new MirrorWork(world, store, writes);
    GrowingValues growing = new GrowingValues();
    this.clients =
        IntStream.range(0, WRITERS + APPENDERS)
            .mapToObj(i ->
                new SimClient(
                    world,
                    FIRST_CLIENT + i,
                    i < WRITERS ? writes : growing,
                    0,
                    2 * MILLI * stretch))
            .toList();
    Schedule schedule =
        new Schedule(
            50L * stretch, 400 * seconds, chance.chance(0.3) ? 300 * seconds : Integer.MAX_VALUE);
    for (int second = 1; second + 1 < seconds; second += 2 * stretch) {
      int group = 1 + chance.below(world.plan().groups() - 1);
      world.at(
          (second * 1_000L + chance.below(500)) * MILLI,
          () -> world.nemesis().isolateLeader(group, 800 * MILLI));
    }
    this.ports =
        new Archiver.Ports(
            this::connect,
            store,
            Sealer.unencrypted(),
            clocks,
            schedule,
            line -> world.say(() -> "archiver: " + line));
  }

  private ClusterPort connect() {
    connections.add(new SimPort(world, nextClient++, cuts, clocks));
    return connections.getLast();
  }

  public List<SimClient> clients() {
    return clients;
  }

  /** How many points were restored and checked. */
  public int restored() {
    return restored;
  }

  /** Runs the world until this time, or until the archiver's call returns. */
  public void runUntil(long time) {
    while (world.time() < time) {
      try {
        step();
      } catch (SimStore.Killed killed) {
        kill();
      }
      if (world.time() >= mirrorDueAt) {
        mirror.poll();
        mirrorDueAt = world.time() + MIRROR_POLL_MILLIS * stretch * MILLI;
      }
      world.until(world.time() + stretch * MILLI);
    }
  }

  private void step() {
    Archiver current = archiver;
    if (current == null) {
      start();
      return;
    }
    for (int i = 0; i < tasks.size(); i++) {
      if (world.time() >= dueAt[i]) {
        long pause = tasks.get(i).step();
        dueAt[i] = world.time() + Math.min(pause, 200) * MILLI;
      }
    }
    Archiver.Ending ending = current.ending();
    if (ending != null && ending.reason() == Archiver.Reason.DIVERGED) {
      throw new SimFailure(
          "a restore of no instant",
          "the archiver sees two histories: " + ending.cause().getMessage());
    } else if (ending != null) {
      kill(); // A start request that seemed lost may have arrived late and ended this run.
    }
  }

  private void start() {
    try {
      archiver = Archiver.start(ports, false);
      tasks = archiver.tasks();
      dueAt = new long[tasks.size()];
    } catch (IOException | ServerException failed) {
      kill();
      world.until(world.time() + 50 * MILLI);
    }
  }

  private void kill() {
    connections.forEach(SimPort::close);
    connections.clear();
    archiver = null;
  }

  /** Archives the last writes of the healed world, then restores and verifies. */
  public void check() {
    long quiet = world.time();
    try (mirror) {
      if (store.isHostile()) {
        store.unlisted.clear();
        awaitChecks(quiet);
      }
      while (!isArchived(quiet)) {
        proceed(quiet);
      }
      kill();
      store.freeze();
      restoreAll(catalog(), quiet);
      mirror.check();
    } catch (IOException | BrokenPromise failed) {
      throw new SimFailure("a restore fails", String.valueOf(failed.getMessage()), failed);
    }
  }

  private void proceed(long quiet) {
    if (world.time() - quiet > RECOVERS_WITHIN) {
      throw new SimFailure(
          "no archive", "the last writes cannot be restored long after the last fault");
    }
    runUntil(world.time() + 200 * MILLI);
  }

  /**
   * Lets the archiver make two verification passes over its stored objects. It must notice any lost
   * object during those passes.
   */
  private void awaitChecks(long quiet) {
    for (int left = 2 + store.objects.size() / OBJECTS_OF_CHECK; left > 0; left--) {
      clocks.skip(CHECK_MILLIS);
      do {
        proceed(quiet);
      } while (archiver == null || !archiver.isRestorable());
    }
  }

  private boolean isArchived(long since) throws IOException {
    if (archiver == null
        || !archiver.isRestorable()
        || cuts.isEmpty()
        || cuts.getLast().asked() < since) {
      return false;
    }
    try {
      archiver.drain();
      Catalog catalog = catalog();
      Range last = catalog.ranges().getLast();
      List<LogMark> stored =
          catalog.timeline().log(last.logs().getLast()).header().positions().stream()
              .map(at -> new LogMark(at.group(), at.index()))
              .toList();
      return !last.bases().isEmpty() && stored.containsAll(cuts.getLast().cut().marks());
    } catch (ServerException | StoreException notYet) {
      return false;
    }
  }

  private Catalog catalog() throws IOException {
    return Catalog.read(Timeline.only(Timeline.named(store, Sealer.unencrypted(), null)));
  }

  private void restoreAll(Catalog catalog, long quiet) throws IOException {
    Verification verification = new Verification(catalog, _ -> {});
    verification.checkObjects();
    verification.checkReplay(new SimDisk());
    isDamaged = !verification.problems().isEmpty();
    if (isDamaged && !store.isHostile()) {
      throw new SimFailure("a restore fails", verification.problems().getFirst());
    }
    List<Long> times = new ArrayList<>();
    List<Flush> flushes = new ArrayList<>();

    for (Range range : catalog.ranges()) {
      range.bases().forEach(base -> times.add(base.name().time()));
      cuts.stream()
          .map(taken -> taken.cut().time())
          .filter(time ->
              !range.bases().isEmpty()
                  && time >= range.bases().getFirst().name().time()
                  && time <= range.end())
          .forEach(times::add);
      flushes.addAll(listedFlushes(catalog, range));
    }
    for (int left = Math.ceilDiv(RESTORED_CUTS, stretch); left > 0 && !times.isEmpty(); left--) {
      checkTime(catalog, times.remove(chance.below(times.size())));
    }
    checkPoint(restore(catalog).at(Restore.LATEST, false), quiet);

    for (int left = RESTORED_FLUSHES; left > 0 && !flushes.isEmpty(); left--) {
      String id = flushes.remove(chance.below(flushes.size())).id();
      try {
        writes.checkBeforeFlush(
            state(restore(catalog).beforeFlush(id).orElseThrow()), "before flush " + id);
      } catch (IOException failed) {
        excuse(failed);
      }
    }
  }

  /**
   * Rethrows a failed read of the archive, unless the verification has reported damage that
   * explains it.
   */
  private void excuse(IOException failed) throws IOException {
    if (!isDamaged || !ArchiveException.isUnusable(failed)) {
      throw failed;
    }
  }

  /** The consistent cuts that a range stores after its first base, in their order. */
  private List<SimPort.Taken> storedCuts(Catalog catalog, Range range) throws IOException {
    if (range.bases().isEmpty()) {
      return List.of();
    }
    Base base = range.bases().getFirst();
    Set<Cut> stored = new HashSet<>();
    for (LogName name : range.logsFrom(base)) {
      try {
        stored.addAll(catalog.timeline().log(name).header().cuts());
      } catch (IOException failed) {
        excuse(failed);
      }
    }
    return cuts.stream()
        .filter(taken -> stored.contains(taken.cut()) && base.precedes(taken.cut()))
        .toList();
  }

  private List<Flush> listedFlushes(Catalog catalog, Range range) throws IOException {
    List<SimPort.Taken> stored = storedCuts(catalog, range);
    List<Flush> flushes = new ArrayList<>();
    catalog.flushes(range, flushes::add, _ -> {});
    flushes.removeIf(flush -> !flush.command().endsWith(" " + MarkedWrites.FLUSHED_DATABASE));
    if (!stored.isEmpty() && !isDamaged) {
      writes.checkListed(flushes.size(), stored.getFirst().returned(), stored.getLast().asked());
    }
    return flushes;
  }

  /**
   * The range that a restore to this time must use. Several ranges can include the time, because
   * their times come from routers with different clocks. The newest of them is used. A range whose
   * clock jumped over the time is used only if there is no other.
   */
  static Range rangeAt(List<Range> ranges, long time) {
    List<Range> spanning =
        ranges.reversed().stream()
            .filter(each ->
                !each.bases().isEmpty()
                    && each.bases().getFirst().name().time() <= time
                    && time <= each.end())
            .toList();
    return spanning.stream()
        .filter(each -> !each.leapsOver(time))
        .findFirst()
        .orElse(spanning.getFirst());
  }

  /**
   * Checks that a restore to this time gives the latest stored cut of its range that is not after
   * the time.
   */
  private void checkTime(Catalog catalog, long time) throws IOException {
    Range range = rangeAt(catalog.ranges(), time);
    List<SimPort.Taken> stored = storedCuts(catalog, range);
    Replay replay;
    try {
      replay = restore(catalog).at(time, false);
    } catch (IOException failed) {
      if (time <= range.logs().getLast().time()
          && !String.valueOf(failed.getMessage()).contains("inside a pause")) {
        excuse(failed);
      }
      return;
    }
    if (replay.cut().time() > time) {
      throw new SimFailure("a restore of no instant", replay.cut() + " is later than " + time);
    }
    checkPoint(
        replay,
        stored.stream()
            .filter(taken -> taken.cut().time() < time)
            .mapToLong(SimPort.Taken::asked)
            .max()
            .orElse(0));
  }

  private static Restore restore(Catalog catalog) {
    return new Restore(catalog, new SimDisk(), _ -> {});
  }

  /**
   * Checks a restored state. The archiver may have taken the same cut several times. The state must
   * then have been the cluster's state at each of those times.
   */
  private void checkPoint(Replay replay, long notBefore) throws IOException {
    List<SimPort.Taken> equal =
        cuts.stream().filter(taken -> taken.cut().marks().equals(replay.cut().marks())).toList();
    writes.check(
        state(replay),
        replay.cut().toString(),
        Math.max(notBefore, equal.isEmpty() ? 0 : equal.getLast().asked()),
        equal.isEmpty() ? Long.MAX_VALUE : equal.getFirst().returned());
  }

  private Map<String, String> state(Replay replay) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    try (replay) {
      replay.export(to, 0);
    }
    to.end();
    Map<String, String> strings = new HashMap<>();
    RdbReader.read(
        new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE),
        new StringsOfDump(strings));
    restored++;
    return strings;
  }
}
