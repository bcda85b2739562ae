package io.pontoon.tests.verify;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.verify.Plan.Feature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Adds keys of several types at an even rate and reads them back, so that groups split and values
 * go cold throughout a run.
 */
@NullMarked
final class Growth implements AutoCloseable {
  /** The number of values that fill a group. */
  private static final int GROUP_VALUES = 524;

  /** The number of keys that a whole run writes, enough to fill about five groups. */
  private static final long KEYS = 5L * GROUP_VALUES;

  /** One key for each round trip would be too slow to catch up after an outage. */
  private static final int PIPELINE_KEYS = 16;

  private static final int CONNECT_MILLIS = 1_000;
  private static final long PAUSE_NANOS = 50_000_000;
  private static final int READ_WITHIN_SECONDS = 120;

  private final List<InetSocketAddress> routers;
  private final Plan plan;
  private final SplittableRandom random;
  private final long start = Clock.system().monotonicNanos();
  private final long nanosPerKey;
  private final Thread thread;
  private volatile boolean isStopped;
  private long written;
  private @Nullable String firstWrongRead;

  /** The commands that write and read one key, and the value that the read must contain. */
  private record Item(String value, List<String> write, List<String> read) {}

  /** Starts to write, at a rate that fits the plan's duration. */
  Growth(List<InetSocketAddress> routers, Plan plan) {
    this.routers = routers;
    this.plan = plan;
    this.random = new SplittableRandom(plan.seed());
    this.nanosPerKey = plan.seconds() * 1_000_000_000L / KEYS;
    this.thread = Thread.ofPlatform().daemon().name("growth").start(this::run);
  }

  static boolean isNeededBy(Plan plan) {
    return plan.has(Feature.AUTO_SHARDS) || plan.has(Feature.COLD_VALUES);
  }

  /** The nodes' settings with which the added keys cause splits and cold values. */
  static Map<String, String> settings(Set<Feature> features) {
    Map<String, String> settings = new HashMap<>();
    if (features.contains(Feature.AUTO_SHARDS)) {
      int groupBytes = GROUP_VALUES * valueBytes(features);
      settings.put(PlacementConfig.GROUP_BYTES_MAX.name(), Integer.toString(groupBytes));
    }
    if (features.contains(Feature.COLD_VALUES)) {
      settings.put(NodeConfig.MEMORY_MAX.name(), "16mb");
      settings.put(NodeConfig.TIERING_DATA_MAX.name(), "160mb");
    }
    return settings;
  }

  private static int valueBytes(Set<Feature> features) {
    return features.contains(Feature.COLD_VALUES) ? 16_000 : 2_000;
  }

  private void run() {
    for (int attempt = 0; !isStopped; attempt++) {
      try (RespConnection connection = connect(attempt)) {
        write(connection);
      } catch (UncheckedIOException lost) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private RespConnection connect(int attempt) {
    InetSocketAddress router = routers.get(attempt % routers.size());
    return RespConnection.open(router, CONNECT_MILLIS).within(Plan.ANSWER_MILLIS);
  }

  private void write(RespConnection connection) {
    while (!isStopped) {
      long due = (Clock.system().monotonicNanos() - start) / nanosPerKey + 1 - written;
      if (due > 0 && writeNext(connection, Math.min(due, PIPELINE_KEYS))) {
        readBack(connection, random.nextLong(written));
      } else {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /** Writes so many keys in one pipeline. Returns false if the first of them failed. */
  private boolean writeNext(RespConnection connection, long count) {
    long first = written;
    for (long number = first; number < first + count; number++) {
      connection.send(item(number).write().toArray(String[]::new));
    }
    for (long number = first; number < first + count; number++) {
      if (!connection.read().isError() && number == written) {
        written++;
      }
    }
    return written > first;
  }

  /** Reads a key and records a wrong value. Returns false if the reply was an error. */
  private boolean readBack(RespConnection connection, long number) {
    Item item = item(number);
    Reply reply = call(connection, item.read());
    if (!reply.isError() && !contains(reply, item.value()) && firstWrongRead == null) {
      firstWrongRead = String.join(" ", item.read());
    }
    return !reply.isError();
  }

  private static boolean contains(Reply reply, String value) {
    if (reply.type() == '*') {
      return reply.parts().stream().anyMatch(part -> contains(part, value));
    }
    return !reply.isNil() && reply.text().contains(value);
  }

  private static Reply call(RespConnection connection, List<String> command) {
    return connection.call(command.toArray(String[]::new));
  }

  private Item item(long number) {
    String key = "data:" + number;
    String value = "%07d,".formatted(number).repeat(valueBytes(plan.features()) / 8);
    return switch ((int) (number % 5)) {
      case 0 -> new Item(value, List.of("SET", key, value), List.of("GET", key));
      case 1 -> new Item(value, List.of("HSET", key, "field", value), List.of("HVALS", key));
      case 2 -> new Item(value, List.of("ZADD", key, "1", value), List.of("ZRANGE", key, "0", "0"));
      case 3 ->
          new Item(
              value, List.of("XADD", key, "*", "field", value), List.of("XRANGE", key, "-", "+"));
      // The mirror's follower has no module for JSON.
      default ->
          plan.has(Feature.MIRROR)
              ? new Item(value, List.of("SADD", key, value), List.of("SMEMBERS", key))
              : new Item(
                  value,
                  List.of("JSON.SET", key, "$", "{\"field\":\"" + value + "\"}"),
                  List.of("JSON.GET", key));
    };
  }

  /** Stops writing, reads every key, and checks that the plan's splits and cold reads occurred. */
  void judge(List<Path> nodeLogs, Consumer<String> remark, Consumer<String> objection)
      throws IOException {
    close();
    long read = readAll();
    if (firstWrongRead != null) {
      objection.accept(firstWrongRead + " did not return the value that was written");
    } else if (read < written) {
      objection.accept((written - read) + " added keys could not be read at the end");
    } else {
      remark.accept("added keys, all read back unchanged: " + written);
    }
    String remedy = ", with " + written + " keys added; try a longer --time";
    if (plan.has(Feature.AUTO_SHARDS)) {
      long splits = splits(nodeLogs);
      if (splits == 0) {
        objection.accept("no group was split" + remedy);
      } else {
        remark.accept("splits that the controller began: " + splits);
      }
    }
    if (plan.has(Feature.COLD_VALUES)) {
      long coldReads = coldReads();
      if (coldReads == 0) {
        objection.accept("no cold value was read" + remedy);
      } else {
        remark.accept("reads of cold values since the nodes last started: " + coldReads);
      }
    }
  }

  /** Returns how many keys were read before the deadline. */
  private long readAll() {
    long deadline = Clock.system().monotonicNanos() + READ_WITHIN_SECONDS * 1_000_000_000L;
    long read = 0;
    for (int attempt = 0;
        read < written && Clock.system().monotonicNanos() - deadline < 0;
        attempt++) {
      try (RespConnection connection = connect(attempt)) {
        while (read < written && readBack(connection, read)) {
          read++;
        }
      } catch (UncheckedIOException lost) {
        // The next attempt uses another router.
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return read;
  }

  private static long splits(List<Path> nodeLogs) throws IOException {
    long splits = 0;
    for (Path log : nodeLogs) {
      try (Stream<String> lines = Files.lines(log)) {
        splits += lines.filter(line -> line.contains("placement: split")).count();
      }
    }
    return splits;
  }

  private long coldReads() {
    String field = "tiering_reads:";
    try (RespConnection connection = RespConnection.open(routers.getFirst(), CONNECT_MILLIS)) {
      return connection.ask("INFO", "stats").lines().stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseLong(line.substring(field.length())))
          .sum();
    }
  }

  /** Returns when the last write has ended. */
  @Override
  public void close() {
    isStopped = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
