package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.archive.ArchiveRun;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.RouterPort;
import io.pontoon.ops.archive.run.Schedule;
import io.pontoon.ops.backup.DumpFile;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.objectstore.DirectoryStore;
import io.pontoon.ops.objectstore.MasterKeys;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.together.StringsOfDump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An archive in a directory, whose archiver works only when a test tells it to. */
final class SteppedArchive implements AutoCloseable {
  private static final long NEVER = Long.MAX_VALUE / 2;

  final Path directory;
  final WatchedStore store;
  final Sealer sealer;
  private final Endpoint router;
  private Archiver archiver;
  private long retention = NEVER;
  private long skippedMillis;

  private final Clock clock =
      new Clock() {
        @Override
        public long monotonicNanos() {
          return System.nanoTime() + skippedMillis * 1_000_000;
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis() + skippedMillis;
        }
      };

  SteppedArchive(int port, Path directory) throws Exception {
    this.directory = directory;
    this.store = new WatchedStore(new DirectoryStore(directory));
    this.sealer = sealer('a');
    this.router = new Endpoint(new HostPort("127.0.0.1", port), Access.OPEN);
  }

  static Sealer sealer(char digit) throws StartupException {
    return Sealer.encrypting(
        MasterKeys.parse("test " + String.valueOf(digit).repeat(64), "a test"),
        Randomness.system());
  }

  /** Starts a new archiver, which takes a base whenever the test asks for one. */
  Archiver begin(Sealer with) throws IOException {
    Schedule schedule = new Schedule(1, 0, retention);
    return Archiver.start(
        new Archiver.Ports(() -> new RouterPort(router), store, with, clock, schedule, _ -> {}),
        false);
  }

  /** Advances the archiver's clocks. */
  void skip(long millis) {
    skippedMillis += millis;
  }

  Archiver start(long retentionMillis) throws IOException {
    retention = retentionMillis;
    return start();
  }

  /** Starts an archiver, and stores its first cut of the logs. */
  Archiver start() throws IOException {
    if (archiver != null) {
      archiver.close();
    }
    archiver = begin(sealer);
    cut();
    return archiver;
  }

  /** Stores all writes so far; returns the time of a point that has them. */
  long cut() {
    long now = System.currentTimeMillis();
    Await.until(
        "a later cut is stored",
        Await.PATIENCE,
        () -> {
          drain();
          return !catalog().ranges().isEmpty()
              && catalog().ranges().getLast().logs().getLast().time() > now;
        });
    return catalog().ranges().getLast().logs().getLast().time();
  }

  private void drain() {
    try {
      archiver.drain();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (ServerException failed) {
      assertTrue(
          failed.error().startsWith("TRYAGAIN") || failed.error().startsWith(ArchiveRun.LOG_GONE),
          failed.error());
    }
  }

  void base() {
    int before = catalog().bases().size();
    Archiver.Worker task = archiver.tasks().getLast();
    Await.until(
        "a base is stored",
        Await.PATIENCE,
        () -> {
          task.step();
          return catalog().bases().size() > before;
        });
  }

  Catalog catalog() {
    try {
      return Catalog.read(new Timeline(store, sealer, archiver.timeline().id()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  Path file(Object name) {
    return directory.resolve("v1").resolve(archiver.timeline().id()).resolve(name.toString());
  }

  static Restore restore(Catalog catalog) {
    return new Restore(catalog, new SimDisk(), _ -> {});
  }

  Map<String, String> stringsAt(long time) throws IOException {
    return strings(restore(catalog()).at(time, false));
  }

  static Map<String, String> strings(Replay replay) throws IOException {
    Map<String, String> strings = new TreeMap<>();
    RdbReader.read(dump(replay, 0), new StringsOfDump(strings));
    strings.remove("");
    return strings;
  }

  static void save(Replay replay, Path file) throws IOException {
    try (replay) {
      new DumpFile(file, replay.cluster(), replay.cut().time(), 1).save(to -> replay.export(to, 0));
    }
  }

  static RdbInput dump(Replay replay, long shiftMillis) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    try (replay) {
      replay.export(to, shiftMillis);
    }
    to.end();
    return new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE);
  }

  static List<String> problems(Catalog catalog) throws IOException {
    Verification verification = new Verification(catalog, _ -> {});
    verification.checkObjects();
    if (verification.problems().isEmpty()) {
      verification.checkReplay(new SimDisk());
    }
    return verification.problems();
  }

  @Override
  public void close() {
    if (archiver != null) {
      archiver.close();
    }
    try (RespConnection client = router.connect()) {
      client.ask("ARCHIVE", "STOP");
    }
  }
}
