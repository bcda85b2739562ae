package io.pontoon.tests.bench;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.archive.run.Schedule;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.objectstore.DirectoryStore;
import io.pontoon.ops.objectstore.MasterKeys;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the restore of an archive that covers one day, with one log object for each second. The
 * archive is read from a directory and from a slow store. The real archiver writes it in a few
 * minutes, because this class advances the archiver's clocks by a second before each cut.
 */
@NullMarked
final class BusyDay implements Clock {
  private static final int SECONDS = 86_400;
  private static final int KEYS_OF_SECOND = 4;
  private static final long LATENCY_MILLIS = 50;
  private static final double MORE_SECONDS_MAX = 300;
  private static final String KEY = "bench " + "0".repeat(64);

  private final Run run;
  private final Path archive;
  private final Path key;
  private long millis = Clock.system().wallMillis() - SECONDS * 1_000L;

  private BusyDay(Run run) throws IOException {
    this.run = run;
    this.archive = Files.createTempDirectory(run.directory, "archive");
    this.key = Files.writeString(run.directory.resolve("key"), KEY);
  }

  static void restore(Run run) throws Exception {
    BusyDay day = new BusyDay(run);
    int seconds = run.scaled(SECONDS);
    try (Cluster cluster = new Cluster(run, "", "--nodes", "1", "--shards", "1")) {
      day.write(cluster.port, seconds);
    }
    String keys = "wrote " + TransferReport.shown((long) seconds * KEYS_OF_SECOND) + " keys";
    try (SlowS3 store = new SlowS3(day.archive, LATENCY_MILLIS)) {
      double local = day.time(Map.of(), keys, "restore", day.archive.toString(), "--out=local.rdb");
      double remote =
          day.time(store.environment(), keys, "restore", SlowS3.URL, "--out=remote.rdb");
      double verify = day.time(store.environment(), "is intact", "archive", "verify", SlowS3.URL);
      run.report(
          "archive-latency",
          "%d log objects: %.0f s from a directory, %.0f s with %d ms; verify %.0f s"
              .formatted(seconds, local, remote, LATENCY_MILLIS, verify),
          "300 s more",
          remote - local <= MORE_SECONDS_MAX);
    }
  }

  @Override
  public long monotonicNanos() {
    return millis * 1_000_000;
  }

  @Override
  public long wallMillis() {
    return millis;
  }

  private void write(int port, int seconds) throws Exception {
    try (RespConnection client = RespConnection.open(port)) {
      ClusterPort cluster = words -> redated(words, client.ask(words));
      Archiver archiver =
          Archiver.start(
              new Archiver.Ports(
                  () -> cluster,
                  new UnsyncedStore(archive, new DirectoryStore(archive)),
                  Sealer.encrypting(MasterKeys.parse(KEY, "the benchmark"), Randomness.system()),
                  this,
                  new Schedule(1_000, Long.MAX_VALUE / 2, Long.MAX_VALUE / 2),
                  run::log),
              false);
      List<Archiver.Worker> tasks = archiver.tasks();
      Run.require(
          "the first base",
          200,
          () -> {
            millis += 1_000;
            tasks.forEach(Archiver.Worker::step);
            return archiver.isRestorable();
          });
      for (int second = 0; second < seconds; second++) {
        List<String> words = new ArrayList<>(List.of("MSET"));
        for (int i = 0; i < KEYS_OF_SECOND; i++) {
          words.addAll(List.of(second + ":" + i, "x".repeat(64)));
        }
        client.ask(words.toArray(String[]::new));
        millis += 1_000;
        archiver.drain();
      }
    }
  }

  /**
   * Replaces the router's time in a reply to the archiver with the time of this simulated clock.
   */
  private Reply redated(String[] words, Reply reply) {
    if (words[1].equals("STORED")) {
      return Reply.of(':', Long.toString(millis).getBytes(StandardCharsets.US_ASCII));
    } else if (!words[1].equals("CUT")) {
      return reply;
    }
    List<Reply> parts = new ArrayList<>(reply.parts());
    Cut cut = MessageCodec.decode(Cut.class, parts.getFirst().bytes());
    parts.set(
        0, Reply.of('$', MessageCodec.encode(new Cut(millis, cut.consistent(), cut.marks()))));
    return new Reply(reply.type(), null, parts);
  }

  /**
   * Runs a command and returns its duration in seconds. It must succeed and print {@code expected}.
   */
  private double time(Map<String, String> environment, String expected, String... words)
      throws Exception {
    List<String> line = new ArrayList<>(List.of(run.launcher));
    line.addAll(List.of(words));
    line.add("--archive.key-file=" + key);
    Path output = run.directory.resolve("command.log");
    ProcessBuilder command =
        new ProcessBuilder(line)
            .directory(run.directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    command.environment().putAll(environment);
    double began = Run.seconds();
    if (command.start().waitFor() != 0 || !Files.readString(output).contains(expected)) {
      run.fail(line + " has failed: " + Files.readAllLines(output).getLast());
    }
    return Run.seconds() - began;
  }

  /**
   * An object store that writes without syncing, because the syncs would take longer than the
   * measured work.
   */
  private record UnsyncedStore(Path root, DirectoryStore files) implements ObjectStore {
    @Override
    public void put(String name, byte[] content) throws StoreException {
      try {
        Files.write(root.resolve(name), content);
      } catch (IOException noDirectory) {
        files.put(name, content);
      }
    }

    @Override
    public byte[] get(String name) throws StoreException {
      return files.get(name);
    }

    @Override
    public Page list(String prefix, String after) throws StoreException {
      return files.list(prefix, after);
    }

    @Override
    public void delete(String name) throws StoreException {
      files.delete(name);
    }

    @Override
    public String url(String name) {
      return files.url(name);
    }
  }
}
