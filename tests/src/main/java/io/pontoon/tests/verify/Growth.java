package io.pontoon.tests.verify;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Adds keys of several types at an even rate, so that groups split throughout a run. */
@NullMarked
final class Growth implements AutoCloseable {
  /** The size at which a group splits. */
  static final long GROUP_BYTES = 1 << 20;

  private static final String VALUE = "v".repeat(2_000);

  /** The number of keys that a whole run writes, enough to fill about five groups. */
  private static final long KEYS = 5 * GROUP_BYTES / VALUE.length();

  private static final int CONNECT_MILLIS = 1_000;
  private static final long PAUSE_NANOS = 50_000_000;

  private final List<InetSocketAddress> routers;
  private final long start = Clock.system().monotonicNanos();
  private final long nanosPerKey;
  private final Thread thread;
  private volatile boolean isStopped;
  private long written;

  /** Starts to write, at a rate that fits a run of {@code seconds} seconds. */
  Growth(List<InetSocketAddress> routers, int seconds) {
    this.routers = routers;
    this.nanosPerKey = seconds * 1_000_000_000L / KEYS;
    this.thread = Thread.ofPlatform().daemon().name("growth").start(this::run);
  }

  private void run() {
    for (int attempt = 0; !isStopped; attempt++) {
      InetSocketAddress router = routers.get(attempt % routers.size());
      try (RespConnection connection = RespConnection.open(router, CONNECT_MILLIS)) {
        write(connection.within(Plan.ANSWER_MILLIS));
      } catch (UncheckedIOException lost) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private void write(RespConnection connection) {
    while (!isStopped) {
      boolean isDue = Clock.system().monotonicNanos() - start >= written * nanosPerKey;
      if (isDue && !connection.call(command(written)).isError()) {
        written++;
      } else {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private static String[] command(long number) {
    String key = "data:" + number;
    return switch ((int) (number % 5)) {
      case 0 -> new String[] {"SET", key, VALUE};
      case 1 -> new String[] {"HSET", key, "field", VALUE};
      case 2 -> new String[] {"ZADD", key, "1", VALUE};
      case 3 -> new String[] {"XADD", key, "*", "field", VALUE};
      default -> new String[] {"JSON.SET", key, "$", "{\"field\":\"" + VALUE + "\"}"};
    };
  }

  /** Stops writing, and reports a failure if the controller has split no group. */
  void judge(List<Path> nodeLogs, Consumer<String> remark, Consumer<String> objection)
      throws IOException {
    close();
    long splits = 0;
    for (Path log : nodeLogs) {
      try (Stream<String> lines = Files.lines(log)) {
        splits += lines.filter(line -> line.contains("placement: split")).count();
      }
    }
    if (splits == 0) {
      objection.accept("no group was split, with " + written + " keys added; try a longer --time");
    } else {
      remark.accept("splits that the controller began: " + splits);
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
