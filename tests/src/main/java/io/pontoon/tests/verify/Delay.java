package io.pontoon.tests.verify;

import io.pontoon.ops.client.RespConnection;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** Delays every frame that a node receives. A restart ends that, so it is renewed each second. */
@NullMarked
final class Delay implements AutoCloseable {
  static final int MILLIS = 2;
  private static final int CONNECT_MILLIS = 1_000;

  private final List<InetSocketAddress> routers;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final AtomicInteger confirmed = new AtomicInteger();
  private int attempts;

  Delay(List<InetSocketAddress> routers) {
    this.routers = routers;
    var _ = timer.scheduleWithFixedDelay(this::renew, 0, 1, TimeUnit.SECONDS);
  }

  private void renew() {
    InetSocketAddress router = routers.get(attempts++ % routers.size());
    try (RespConnection connection = RespConnection.open(router, CONNECT_MILLIS)) {
      connection.within(Plan.ANSWER_MILLIS);
      connection.call("FAULT", "ENABLE");
      if (!connection.call("FAULT", "DELAY", Integer.toString(MILLIS)).isError()) {
        confirmed.incrementAndGet();
      }
    } catch (UncheckedIOException e) {
      // A fault has hit this router; the next attempt uses another.
    }
  }

  boolean hasBegun() {
    return confirmed.get() > 0;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
