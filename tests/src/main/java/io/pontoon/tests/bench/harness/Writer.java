package io.pontoon.tests.bench.harness;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** A load of pipelined SETs of incompressible values to numbered keys, on four connections. */
@NullMarked
public final class Writer {
  public static final int LARGE = 20_000;
  public static final int KEY_BYTES = 16;
  public static final double UNLIMITED = Double.POSITIVE_INFINITY;

  private static final int CONNECTIONS = 4;
  private static final int PIPELINE_MAX = 500;
  private static final int PIPELINE_BYTES = 1 << 20;
  private static final int BACKLOG_SECONDS = 3_600;

  private final int valueBytes;
  private final byte[] noise;
  private final Load load;
  private final long began = System.nanoTime();
  private long ended;

  /** Writes the keys from {@code from} on in order, or random ones below {@code keys}. */
  private Writer(
      int port, int from, int keys, int valueBytes, boolean random, long count, double rate) {
    this.valueBytes = valueBytes;
    byte[] values = new byte[valueBytes + PIPELINE_BYTES];
    new SplittableRandom(0).nextBytes(values);
    noise = values;
    double bytes = Math.min(PIPELINE_BYTES, rate / 10 / CONNECTIONS);
    int pipeline = Math.clamp((long) (bytes / valueBytes), 1, PIPELINE_MAX);
    Load.Source sets =
        request -> {
          long first = request.number() * pipeline;
          for (int i = 0; i < Math.min(pipeline, count - first); i++) {
            long key = random ? request.random.nextInt(keys) : from + first + i;
            int offset = random ? request.random.nextInt(PIPELINE_BYTES) : offset(key);
            request.begin(3).add("SET").add(key(key)).add(values, offset, valueBytes);
          }
        };
    load =
        Load.to(port)
            .connections(CONNECTIONS)
            .rate(rate / valueBytes / pipeline, BACKLOG_SECONDS)
            .requests(Math.ceilDiv(count, pipeline))
            .start(sets);
  }

  /** Writes each key once, as fast as the server takes them. */
  public static Writer fill(Run run, int port, int keys, int valueBytes) {
    return extend(run, port, 0, keys, valueBytes);
  }

  /** As {@link #fill}, for a server that already has the first {@code from} keys. */
  public static Writer extend(Run run, int port, int from, int keys, int valueBytes) {
    Writer writer = new Writer(port, from, keys, valueBytes, false, keys - from, UNLIMITED).join();
    run.log("loaded %d keys: %s".formatted(keys - from, writer));
    return writer;
  }

  /**
   * Begins to overwrite random keys {@code count} times, at no more than {@code rate} bytes per
   * second.
   */
  public static Writer overwrite(int port, int keys, int valueBytes, long count, double rate) {
    return new Writer(port, 0, keys, valueBytes, true, count, rate);
  }

  public static String key(long number) {
    return "key" + (1_000_000_000_000L + number);
  }

  private static int offset(long key) {
    return Math.floorMod(key * 7_919, PIPELINE_BYTES);
  }

  /** The value that {@link #fill} gave a key. */
  public byte[] value(long key) {
    return Arrays.copyOfRange(noise, offset(key), offset(key) + valueBytes);
  }

  /** Throws if a write failed. */
  public Writer complete() {
    if (errors() > 0) {
      throw new IllegalStateException("not all keys were written: " + this);
    }
    return this;
  }

  public Writer join() {
    load.join();
    ended = System.nanoTime();
    return this;
  }

  public Writer stop() {
    load.stop();
    return join();
  }

  /** The bytes of the keys and values that were acknowledged. */
  public long bytes() {
    return load.succeeded() * (KEY_BYTES + valueBytes);
  }

  public long errors() {
    return load.errors();
  }

  /** When the latest error arrived, on the clock of {@link Run#seconds}. */
  public double lastError() {
    return load.lastError();
  }

  public double longestWait() {
    return load.longestWait();
  }

  /** A summary of the load. Valid only after {@link #join}. */
  @Override
  public String toString() {
    return "%.1f MB/s, %d errors%s, longest wait %.2f s"
        .formatted(
            (double) bytes() * 1e3 / (double) (ended - began),
            errors(),
            load.firstError(),
            longestWait());
  }
}
