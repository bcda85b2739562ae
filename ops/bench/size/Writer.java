package size;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Four connections that send pipelined SETs of incompressible values to numbered keys. */
final class Writer {
  static final int LARGE = 20_000;
  static final double UNLIMITED = Double.POSITIVE_INFINITY;

  private static final int CONNECTIONS = 4;
  private static final int KEY_BYTES = 16;
  private static final int PIPELINE_MAX = 500;
  private static final int PIPELINE_BYTES = 1 << 20;

  private final int port;
  private final int keys;
  private final int valueBytes;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicReference<String> firstError = new AtomicReference<>("");
  private final long began = System.nanoTime();
  private volatile long lastErrorNanos;
  private volatile boolean stopped;
  private long ended;

  private Writer(int port, int keys, int valueBytes, boolean random, long count, double rate) {
    this.port = port;
    this.keys = keys;
    this.valueBytes = valueBytes;
    for (int i = 0; i < CONNECTIONS; i++) {
      SplittableRandom source = new SplittableRandom(i);
      threads.add(Thread.ofPlatform().daemon().start(() -> write(source, random, count, rate)));
    }
  }

  /** Writes each key once, as fast as the server takes them. */
  static Writer fill(int port, int keys, int valueBytes) throws InterruptedException {
    Writer writer = new Writer(port, keys, valueBytes, false, keys, UNLIMITED).join();
    System.err.printf("loaded %d keys: %s%n", keys, writer);
    return writer;
  }

  /** Begins to overwrite random keys so many times, with at most {@code rate} bytes a second. */
  static Writer overwrite(int port, int keys, int valueBytes, long count, double rate) {
    return new Writer(port, keys, valueBytes, true, count, rate);
  }

  private void write(SplittableRandom source, boolean random, long count, double rate) {
    double bytes = Math.min(PIPELINE_BYTES, rate / 10 / CONNECTIONS);
    int pipeline = Math.clamp((long) (bytes / valueBytes), 1, PIPELINE_MAX);
    byte[] noise = new byte[valueBytes + PIPELINE_BYTES];
    source.nextBytes(noise);
    byte[] middle = ascii("\r\n$" + valueBytes + "\r\n");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (RespConnection connection = RespConnection.open(port)) {
      for (long at = next.getAndAdd(pipeline);
          at < count && !stopped;
          at = next.getAndAdd(pipeline)) {
        LockSupport.parkNanos(began + (long) (at * valueBytes / rate * 1e9) - System.nanoTime());
        int commands = (int) Math.min(pipeline, count - at);
        out.reset();
        for (int i = 0; i < commands; i++) {
          long key = random ? source.nextInt(keys) : at + i;
          out.writeBytes(ascii("*3\r\n$3\r\nSET\r\n$16\r\nkey" + (1_000_000_000_000L + key)));
          out.writeBytes(middle);
          out.write(noise, source.nextInt(PIPELINE_BYTES), valueBytes);
          out.writeBytes(ascii("\r\n"));
        }
        exchange(connection, out.toByteArray(), commands);
      }
    } catch (ServerException lost) {
      failed(lost.toString());
    }
  }

  private void exchange(RespConnection connection, byte[] commands, int count) {
    long sent = System.nanoTime();
    connection.send(commands);
    for (int i = 0; i < count; i++) {
      Reply reply = connection.read();
      if (reply.isError()) {
        failed(reply.text());
      } else {
        written.addAndGet(KEY_BYTES + valueBytes);
      }
    }
    longestNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
  }

  private void failed(String error) {
    errors.incrementAndGet();
    firstError.compareAndSet("", error);
    lastErrorNanos = System.nanoTime();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  Writer join() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
    ended = System.nanoTime();
    return this;
  }

  Writer stop() throws InterruptedException {
    stopped = true;
    return join();
  }

  /** The bytes of the keys and values that were acknowledged. */
  long bytes() {
    return written.get();
  }

  long errors() {
    return errors.get();
  }

  /** When the latest error arrived, on the clock of {@link Run#seconds}. */
  double lastError() {
    return lastErrorNanos / 1e9;
  }

  double longestWait() {
    return longestNanos.get() / 1e9;
  }

  /** A summary; only after {@link #join}. */
  @Override
  public String toString() {
    return "%.1f MB/s, %d errors%s, longest wait %.2f s"
        .formatted(
            bytes() * 1e3 / (ended - began),
            errors(),
            errors() == 0 ? "" : " (" + firstError.get() + ")",
            longestWait());
  }
}
