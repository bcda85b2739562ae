package io.pontoon.tests.monitoring;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.TestCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Clients that read and write whatever comes back; some of what they write is large. */
final class Clients implements AutoCloseable {
  private static final int KEYS = 200;
  private static final String LARGE = "x".repeat(16 << 10);
  private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();

  private final TestCluster cluster;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  Clients(TestCluster cluster, int count) {
    this.cluster = cluster;
    for (int i = 0; i < count; i++) {
      threads.add(Thread.ofPlatform().daemon().start(this::work));
    }
  }

  int count() {
    return threads.size();
  }

  private void work() {
    while (!stopped) {
      try (RespConnection connection = cluster.connect()) {
        for (int i = 0; !stopped; i++) {
          String key = "client:" + i % KEYS;
          connection.call("SET", key, i % 8 == 0 ? LARGE : "small");
          connection.call("GET", key);
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      } catch (UncheckedIOException refused) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  @Override
  public void close() {
    stopped = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
