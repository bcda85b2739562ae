package size;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/** A fixed rate of small SETs and GETs, in equal parts, on random keys of a list. */
final class Traffic implements AutoCloseable {
  private static final int CONNECTIONS = 4;
  private static final int BATCH = 10;
  private static final String VALUE = "v".repeat(100);

  private final List<Thread> threads = new ArrayList<>();
  private final List<Long> latencies = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private volatile boolean stopped;

  Traffic(int port, List<String> keys, int perSecond) {
    long interval = 1_000_000_000L * CONNECTIONS * BATCH / perSecond;
    for (int i = 0; i < CONNECTIONS; i++) {
      SplittableRandom random = new SplittableRandom(i);
      threads.add(Thread.ofPlatform().daemon().start(() -> send(port, keys, interval, random)));
    }
  }

  private void send(int port, List<String> keys, long interval, SplittableRandom random) {
    try (RespConnection connection = RespConnection.open(port)) {
      long due = System.nanoTime() + random.nextLong(interval);
      while (!stopped) {
        LockSupport.parkNanos(due - System.nanoTime());
        long sent = System.nanoTime();
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        boolean writes = random.nextBoolean();
        for (int i = 0; i < BATCH; i++) {
          String key = keys.get(random.nextInt(keys.size()));
          batch.writeBytes(
              RespConnection.encode(writes ? List.of("SET", key, VALUE) : List.of("GET", key)));
        }
        connection.send(batch.toByteArray());
        for (int i = 0; i < BATCH; i++) {
          Reply reply = connection.read();
          if (reply.isError()) {
            failed(reply.text());
          }
        }
        answered(System.nanoTime() - sent);
        due = Math.max(due + interval, System.nanoTime() - 10 * interval);
      }
    } catch (ServerException lost) {
      failed(lost.toString());
    }
  }

  private synchronized void answered(long nanos) {
    latencies.add(nanos);
  }

  private synchronized void failed(String error) {
    errors.add(error);
  }

  /** The 99th percentile of the pipelines' latencies since the last call, in milliseconds. */
  synchronized double takeP99() {
    latencies.sort(null);
    double p99 =
        latencies.isEmpty() ? Double.NaN : latencies.get(latencies.size() * 99 / 100) / 1e6;
    latencies.clear();
    return p99;
  }

  synchronized boolean hasErrors() {
    return !errors.isEmpty();
  }

  synchronized String errors() {
    return errors.isEmpty() ? "no error" : errors.size() + " errors (" + errors.getFirst() + ")";
  }

  @Override
  public void close() {
    stopped = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
