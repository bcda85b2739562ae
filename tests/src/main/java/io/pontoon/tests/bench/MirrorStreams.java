package io.pontoon.tests.bench;

import io.pontoon.common.testing.RedisProcess;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The rows that compare the mirror's stream with a Redis master's. Both servers get the same large
 * values, and then the same steady writes to them, of which alone the bytes count.
 */
@NullMarked
final class MirrorStreams {
  private static final int JOBS = 1_000_000;
  private static final int SERIES = 10_000;
  private static final int SAMPLES = 200;

  /** A filter of this capacity has 100 MB at an error rate of 1 %. */
  private static final int FILTER_CAPACITY = 83_500_000;

  /** Enough items to set bits in nearly every page of the filter. */
  private static final int FILTER_ITEMS = 100_000;

  private static final int REQUESTS_PER_SECOND = 10;
  private static final int BATCH = 1_000;

  /** The values of a row: so many requests create them. */
  private record Fill(long requests, Load.Source source) {}

  private MirrorStreams() {}

  private static int shrunk(Run run, int amount) {
    return Math.min(amount, run.scaled(amount));
  }

  /** A thousand jobs a second are added, fetched and finished, behind those that wait. */
  static void jobs(MirrorSetup setup, RedisProcess follower) throws Exception {
    int batches = shrunk(setup.run, JOBS / BATCH);
    Load.Source fill = request -> addBatch(request, "LPUSH", "{jobs}:wait", MirrorStreams::job);
    Load.Source work =
        request -> {
          for (int i = 0; i < 100; i++) {
            request
                .add("LPUSH", "{jobs}:wait", job(request.random.nextInt(JOBS)))
                .add("LMOVE", "{jobs}:wait", "{jobs}:active", "RIGHT", "LEFT")
                .add("RPOP", "{jobs}:active");
          }
        };
    String name = "%,d waiting jobs".formatted(batches * BATCH);
    compare(setup, follower, name, new Fill(batches, fill), _ -> work);
  }

  private static String job(long number) {
    return "{\"class\":\"Mail\",\"queue\":\"default\",\"retry\":true,\"args\":["
        + number
        + "],\"jid\":\""
        + Long.toHexString(number * 0x9E3779B97F4A7C15L)
        + "\"}";
  }

  private static void addBatch(
      Load.Request request, String command, String key, LongFunction<String> element) {
    var words = request.begin(2 + BATCH).add(command).add(key);
    for (int i = 0; i < BATCH; i++) {
      words.add(element.apply(request.number() * BATCH + i));
    }
  }

  /** Each series has some history, and gets a sample every second. */
  static void series(MirrorSetup setup, RedisProcess follower) throws Exception {
    int count = REQUESTS_PER_SECOND * shrunk(setup.run, SERIES / REQUESTS_PER_SECOND);
    Load.Source fill =
        request -> {
          String key = "series:" + request.number();
          var words = request.add("TS.CREATE", key).begin(1 + 3 * SAMPLES).add("TS.MADD");
          for (int time = 1; time <= SAMPLES; time++) {
            words.add(key).add(time + "000").add(sample(request));
          }
        };
    int perRequest = count / REQUESTS_PER_SECOND;
    LongFunction<Load.Source> work =
        first ->
            request -> {
              for (int i = 0; i < perRequest; i++) {
                long number = (first + request.number()) * perRequest + i;
                String time = (SAMPLES + 1 + number / count) + "000";
                request.add("TS.ADD", "series:" + number % count, time, sample(request));
              }
            };
    if (hasModules(setup.run, "series")) {
      compare(setup, follower, "%,d busy series".formatted(count), new Fill(count, fill), work);
    }
  }

  private static String sample(Load.Request request) {
    return Double.toString(request.random.nextInt(100_000) / 100.0);
  }

  /** A thousand new items a second are added to one filter. */
  static void filter(MirrorSetup setup, RedisProcess follower) throws Exception {
    int capacity = shrunk(setup.run, FILTER_CAPACITY);
    Load.Source fill =
        request -> {
          if (request.number() == 0) {
            request.add("BF.RESERVE", "filter", "0.01", Integer.toString(capacity), "NONSCALING");
          }
          addBatch(request, "BF.MADD", "filter", number -> "old:" + number);
        };
    LongFunction<Load.Source> work =
        first ->
            request -> {
              for (int i = 0; i < 100; i++) {
                request.add("BF.ADD", "filter", "new:" + (first + request.number()) + ":" + i);
              }
            };
    if (hasModules(setup.run, "filter")) {
      String name = "a filter of %.0f MB".formatted(100.0 * capacity / FILTER_CAPACITY);
      compare(setup, follower, name, new Fill(shrunk(setup.run, FILTER_ITEMS / BATCH), fill), work);
    }
  }

  private static boolean hasModules(Run run, String row) {
    boolean given = !run.text("modules").isEmpty();
    if (!given) {
      run.log("the row " + row + " is skipped, because it needs --modules");
    }
    return given;
  }

  /** {@code work} gives a round's requests, from the number of requests in earlier rounds. */
  private static void compare(
      MirrorSetup setup,
      RedisProcess follower,
      String name,
      Fill fill,
      LongFunction<Load.Source> work)
      throws Exception {
    Run run = setup.run;
    Ratios bytes = new Ratios("kB");
    try (RedisProcess master =
        setup.redis(setup.newDirectory(), "--repl-diskless-sync-delay", "0")) {
      // A master counts the bytes of its stream only after a replica has connected once.
      try (RespConnection replica = RespConnection.open(master.port())) {
        replica.send("PSYNC", "?", "-1");
        replica.readHead();
      }
      List<Integer> ports = List.of(setup.cluster.port, master.port());
      send(ports, Double.POSITIVE_INFINITY, fill.requests, fill.source);
      setup.await(follower, setup.mark());
      long requests = (long) Math.ceil(REQUESTS_PER_SECOND * run.decimal("seconds"));
      for (int round = 0; round < run.number("rounds"); round++) {
        long ofMirror = offset(setup.port);
        long ofMaster = offset(master.port());
        send(ports, REQUESTS_PER_SECOND, requests, work.apply(round * requests));
        setup.await(follower, setup.mark());
        bytes.add((offset(setup.port) - ofMirror) / 1e3, (offset(master.port()) - ofMaster) / 1e3);
      }
    }
    bytes.reportAtMost(run, "Bytes for " + name + ", against a Redis master's", 3);
  }

  /** Sends the same requests to each server at the same time. */
  private static void send(List<Integer> ports, double rate, long requests, Load.Source source) {
    List<Load> loads =
        ports.stream()
            .map(port -> Load.to(port).rate(rate, 600).requests(requests).start(source))
            .toList();
    for (Load load : loads) {
      if (load.join().errors() > 0) {
        throw new IllegalStateException("a write has failed" + load.firstError());
      }
    }
  }

  private static long offset(int port) {
    return Long.parseLong(MirrorSetup.info(port, "replication", "master_repl_offset"));
  }
}
