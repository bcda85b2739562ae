package io.pontoon.tests.bench;

import io.pontoon.common.testing.RedisProcess;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The workload {@code mirror}. {@link MirrorStreams} has the rows that count bytes. */
@NullMarked
final class Mirroring {
  static final Workload WORKLOAD =
      new Workload(
          "mirror",
          "rows= rounds=3 seconds=4 rate=10 scale=1 redis= modules=",
          """
          the mirror's lag, speed, stream and memory, with their targets, in about seven minutes
          --rows names some of sync, lag, memory, catch-up, jobs, series and filter, separated by commas.
          All rows share three nodes with six groups, an archiver, a mirror and a Redis that follows it.
          The cluster holds 100 MB times --scale. The last three rows have a million waiting jobs,
          10,000 series and a filter of 100 MB; --scale can only shrink those. Each ratio is the median
          of --rounds rounds, in which writes last for --seconds, and four times as long for the lag.
          --rate is the MB/s that are written while the lag is measured.
          --redis names the directory in which Redis is installed. --modules names one with
          redisbloom.so and redistimeseries.so, without which series and filter are skipped.
          """,
          Mirroring::measure);

  private static final int KEYS = 100_000;
  private static final int VALUE_BYTES = 1_000;
  private static final int SMALL_BYTES = 64;
  private static final int NODES = 3;
  private static final int LAG_ROUND_FACTOR = 4;

  /** Cold JVMs fall behind, which would hide the mirror's lag. The warm-up ends at this lag. */
  private static final double ARCHIVE_LAG_SECONDS = 3;

  private static final int WARM_UP_ROUNDS_MAX = 6;

  private interface Row {
    void measure(MirrorSetup setup, RedisProcess follower) throws Exception;
  }

  private Mirroring() {}

  /** The rows that need the original data come first: catching up shrinks its values. */
  private static Map<String, Row> rows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("sync", Mirroring::fullSynchronization);
    rows.put("lag", Mirroring::lag);
    rows.put("memory", (setup, _) -> memory(setup));
    rows.put("catch-up", Mirroring::catchUp);
    rows.put("jobs", MirrorStreams::jobs);
    rows.put("series", MirrorStreams::series);
    rows.put("filter", MirrorStreams::filter);
    return rows;
  }

  private static void measure(Run run) throws Exception {
    Map<String, Row> rows = rows();
    if (!run.keepNamedRows(rows.keySet())) {
      return;
    }
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    try (Cluster cluster = new Cluster(run, "", "--nodes", "" + NODES, "--shards", "6")) {
      Writer.fill(run, cluster.port, run.scaled(KEYS), VALUE_BYTES).complete();
      try (Archiving archive = new Archiving(run, cluster);
          MirrorSetup setup = new MirrorSetup(run, cluster, archive);
          RedisProcess follower = setup.follower()) {
        for (Row row : rows.values()) {
          setup.await(follower, setup.mark());
          row.measure(setup, follower);
        }
      }
    }
  }

  /** Both sides include the start of a Redis. The mirror writes a new dump for each round. */
  private static void fullSynchronization(MirrorSetup setup, RedisProcess first) throws Exception {
    Ratios seconds = new Ratios("s");
    for (int round = 0; round < setup.run.number("rounds"); round++) {
      double began = Run.seconds();
      double following;
      try (RedisProcess follower = setup.follower()) {
        following = Run.seconds() - began;
        requireSameSize(first, follower);
      }
      Path directory = setup.newDirectory();
      began = Run.seconds();
      Processes.output(
          setup.run.launcher,
          "backup",
          directory.resolve("dump.rdb").toString(),
          "--server=127.0.0.1:" + setup.cluster.port,
          "--for=" + setup.server);
      try (RedisProcess loaded = setup.redis(directory)) {
        seconds.add(following, Run.seconds() - began);
        requireSameSize(first, loaded);
      }
    }
    seconds.reportAtMost(setup.run, "Full synchronization, against a backup and its load", 1.2);
  }

  private static void requireSameSize(RedisProcess one, RedisProcess other) {
    String expected = MirrorSetup.info(one.port(), "keyspace", "db0");
    String found = MirrorSetup.info(other.port(), "keyspace", "db0");
    if (!found.equals(expected)) {
      throw new IllegalStateException("one Redis has " + expected + ", and another " + found);
    }
  }

  private static void lag(MirrorSetup setup, RedisProcess follower) throws Exception {
    Run run = setup.run;
    double archiveLag = Double.MAX_VALUE;
    for (int round = 0; round < WARM_UP_ROUNDS_MAX && archiveLag > ARCHIVE_LAG_SECONDS; round++) {
      Writer warming = write(setup);
      archiveLag = sampleLags(setup, follower, new Ratios("s"));
      warming.stop().complete();
      setup.await(follower, setup.mark());
    }
    Ratios lags = new Ratios("s");
    double began = Run.seconds();
    Writer writer = write(setup);
    for (int round = 0; round < run.number("rounds"); round++) {
      archiveLag = sampleLags(setup, follower, lags);
    }
    double rate = writer.stop().complete().bytes() / (Run.seconds() - began);
    lags.reportAtMost(run, "p99 lag at %.1f MB/s, against the archive's".formatted(rate / 1e6), 2);
    if (rate < 0.95e6 * run.decimal("rate")) {
      run.fail("the writes did not reach their rate, so that row does not count");
    } else if (archiveLag > 2 * ARCHIVE_LAG_SECONDS) {
      run.fail("the archiver did not keep up, so that row does not count");
    }
  }

  private static Writer write(MirrorSetup setup) throws Exception {
    return Writer.overwrite(
        setup.cluster.port,
        setup.run.scaled(KEYS),
        VALUE_BYTES,
        Integer.MAX_VALUE,
        1e6 * setup.run.decimal("rate"));
  }

  /**
   * Adds a round, and returns the archive's p99 in seconds. The follower's lag is the age of its
   * newest marker, which is written every 20 ms.
   */
  private static double sampleLags(MirrorSetup setup, RedisProcess follower, Ratios lags) {
    Sample ofFollower = new Sample();
    Sample ofArchive = new Sample();
    double end = Run.seconds() + LAG_ROUND_FACTOR * setup.run.decimal("seconds");
    try (RespConnection source = RespConnection.open(setup.cluster.port);
        RespConnection copy = RespConnection.open(follower.port())) {
      for (; Run.seconds() < end; Run.pause(20)) {
        source.ask("SET", MirrorSetup.MARKER, Long.toString(System.nanoTime()));
        long written = Long.parseLong(copy.ask("GET", MirrorSetup.MARKER).text());
        ofFollower.add(System.nanoTime() - written);
        String archived = Archiver.info(source::ask, "archive_lag_seconds");
        ofArchive.add((long) (1e9 * Double.parseDouble(archived)));
      }
    }
    lags.add(ofFollower.millis(0.99) / 1e3, ofArchive.millis(0.99) / 1e3);
    return ofArchive.millis(0.99) / 1e3;
  }

  /** Each node holds all data, and is one round. The data's memory includes its unused space. */
  private static void memory(MirrorSetup setup) throws Exception {
    Cluster cluster = setup.cluster;
    Ratios resident = new Ratios("MB");
    Ratios data = new Ratios("MB");
    for (int node = 1; node <= NODES; node++) {
      resident.add(
          Processes.residentBytes(setup.process.pid()) / 1e6,
          Processes.residentBytes(cluster.pid(node)) / 1e6);
      long ofNode =
          cluster.metric(node, "memory_data_bytes") + cluster.metric(node, "memory_slack_bytes");
      data.add(
          Long.parseLong(MirrorSetup.info(setup.port, "memory", "used_memory")) / 1e6,
          ofNode / 1e6);
    }
    resident.reportAtMost(setup.run, "Resident memory, against a node's", 1.3);
    data.reportAtMost(setup.run, "Memory without the JVM's, against a node's", 1.3);
  }

  /**
   * The mirror is suspended while the cluster takes small writes at full speed. The time to catch
   * up ends when the follower has the last of them. The first round only warms up.
   */
  private static void catchUp(MirrorSetup setup, RedisProcess follower) throws Exception {
    Run run = setup.run;
    Ratios rates = new Ratios("writes/ms");
    for (int round = 0; round <= run.number("rounds"); round++) {
      Processes.signal("STOP", setup.process.pid());
      double began = Run.seconds();
      Writer writer =
          Writer.overwrite(
              setup.cluster.port,
              run.scaled(KEYS),
              SMALL_BYTES,
              Integer.MAX_VALUE,
              Writer.UNLIMITED);
      Run.pause((long) (1e3 * run.decimal("seconds")));
      double writes = (double) writer.stop().complete().bytes() / (Writer.KEY_BYTES + SMALL_BYTES);
      double writing = Run.seconds() - began;
      String marker = setup.mark();
      setup.archive.catchUp();
      Processes.signal("CONT", setup.process.pid());
      began = Run.seconds();
      setup.await(follower, marker);
      if (round > 0) {
        rates.add(writes / (Run.seconds() - began) / 1e3, writes / writing / 1e3);
      }
    }
    rates.reportAtLeast(run, "Catching up, against the cluster's write rate", 1.5);
  }
}
