package io.pontoon.tests.harness;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * What an application does all day, with an ordinary client that connects again by itself: it
 * writes a key and reads an older one. Every error that reaches it counts, and every key must be
 * there in the end.
 */
public final class SteadyLoad implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final long PAUSE_NANOS = 10_000_000;

  private final RedisClient client;
  private final String prefix;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<AtomicLong> written = new ArrayList<>();
  private final AtomicLong slowest = new AtomicLong();
  private volatile boolean stopped;

  private SteadyLoad(String host, int port, String prefix) {
    this.prefix = prefix;
    client = RedisClient.create(uri(host, port));
    client.setOptions(ClientOptions.builder().autoReconnect(true).build());
  }

  private static RedisURI uri(String host, int port) {
    return RedisURI.builder().withHost(host).withPort(port).withTimeout(Await.PATIENCE).build();
  }

  public static SteadyLoad start(String host, int port, String prefix) {
    SteadyLoad load = new SteadyLoad(host, port, prefix);
    for (int i = 0; i < CLIENTS; i++) {
      int number = i;
      load.written.add(new AtomicLong());
      load.threads.add(
          Thread.ofPlatform().daemon().name("load-" + i).start(() -> load.work(number)));
    }
    return load;
  }

  private void work(int number) {
    AtomicLong count = written.get(number);
    try (StatefulRedisConnection<String, String> connection = client.connect()) {
      while (!stopped) {
        long next = count.get();
        long begun = System.nanoTime();
        try {
          connection.sync().set(key(number, next), "v" + next);
          String read = connection.sync().get(key(number, next / 2));
          if (!("v" + next / 2).equals(read)) {
            failures.add(key(number, next / 2) + " is " + read);
          }
          count.incrementAndGet();
        } catch (RedisException e) {
          failures.add(e.toString());
        }
        slowest.accumulateAndGet(System.nanoTime() - begun, Math::max);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (RedisException e) {
      failures.add("no connection: " + e);
    }
  }

  private String key(int number, long at) {
    return prefix + ":" + number + ":" + at;
  }

  /** Pairs of commands so far. */
  public long count() {
    return written.stream().mapToLong(AtomicLong::get).sum();
  }

  /** Returns when so many more pairs were answered. */
  public void awaitProgress(int more) {
    long goal = count() + more;
    Await.until(more + " more commands are answered", Await.PATIENCE, () -> count() >= goal);
  }

  /** The longest that a pair of commands has taken since the last call. */
  public Duration slowest() {
    return Duration.ofNanos(slowest.getAndSet(0));
  }

  /** Errors that reached the application since the last call. */
  public List<String> failures() {
    List<String> all = new ArrayList<>();
    for (String one = failures.poll(); one != null; one = failures.poll()) {
      all.add(one);
    }
    return all;
  }

  /** Stops, and reads every key that was written, there; answers how many are not as they were. */
  public long lost(String host, int port) {
    stop();
    RedisClient reader = RedisClient.create(uri(host, port));
    try (StatefulRedisConnection<String, String> connection = reader.connect()) {
      long lost = 0;
      for (int number = 0; number < CLIENTS; number++) {
        List<RedisFuture<String>> values = new ArrayList<>();
        for (long at = 0; at < written.get(number).get(); at++) {
          values.add(connection.async().get(key(number, at)));
        }
        for (int at = 0; at < values.size(); at++) {
          lost += ("v" + at).equals(values.get(at).toCompletableFuture().join()) ? 0 : 1;
        }
      }
      return lost;
    } finally {
      reader.shutdown(0, 1, TimeUnit.SECONDS);
    }
  }

  private void stop() {
    stopped = true;
    for (Thread thread : threads) {
      try {
        thread.join(Await.PATIENCE);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() {
    stop();
    client.shutdown(0, 1, TimeUnit.SECONDS);
  }
}
