package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Pontoon's expiry paused, so that only the source's commands remove keys. Deadlines are
 * stored unchanged. If this process dies, the pause ends by itself within {@link #LEASE_MILLIS}.
 */
@NullMarked
final class ExpiryLease implements AutoCloseable {
  private static final String OPTION = "expiry-paused-until";
  private static final long LEASE_MILLIS = 30_000;
  private static final long RENEW_MILLIS = 3_000;
  private static final long RETRY_MILLIS = 200;

  private final SourceServer target;
  private final Timer sinceRenewal = new Timer();
  private final AtomicInteger lapses = new AtomicInteger();

  /**
   * The values that this lease may have written to Pontoon's expiry pause option since the last
   * confirmed write.
   */
  private final Set<String> written = new HashSet<>();

  private volatile boolean isHeld;
  private @Nullable String refusal;

  /**
   * Whether another import has paused expiry too, so that closing this lease must not end the
   * pause.
   */
  private volatile boolean isShared;

  /**
   * The value that Pontoon's expiry pause option had before this lease. Another import may have
   * just written that value, and may still be running. If the value is recent enough for that,
   * closing this lease restores it.
   */
  private long earlier;

  private volatile boolean mayOutlast;
  private volatile boolean isClosed;
  private final CountDownLatch released = new CountDownLatch(1);

  ExpiryLease(Endpoint target) {
    this.target = new SourceServer(target);
  }

  /** Pauses expiry; returns why that is not possible, or null. */
  @Nullable String acquire() {
    Timer timer = new Timer();
    while (!isClosed && !renew() && refusal == null) {
      if (timer.millis() > LEASE_MILLIS) {
        throw new TransferException(
            target.endpoint().place() + " does not confirm CONFIG SET; check the cluster's health");
      }
      Timer.pause(RETRY_MILLIS);
    }
    if (refusal != null) {
      target.close();
      return "Pontoon cannot pause its expiry (CONFIG SET " + OPTION + ": " + refusal + ")";
    }
    isHeld = true;
    mayOutlast = true;
    Thread.ofPlatform().name("expiry lease").daemon().start(this::keep);
    return null;
  }

  boolean isHeld() {
    return isHeld;
  }

  /** Whether keys may have expired in Pontoon since {@link #acquire}. */
  boolean hasLapsed() {
    return isHeld && (lapses.get() > 0 || sinceRenewal.millis() >= LEASE_MILLIS);
  }

  /** Whether the pause has begun, and {@link #close} is not known to have ended it. */
  boolean mayOutlast() {
    return mayOutlast;
  }

  /** Leaves the pause to a newer import, so that {@link #close} does not end it. */
  void handOver() {
    isShared = true;
  }

  void requireUnbroken() {
    if (hasLapsed()) {
      throw new TransferException(
          "the pause of Pontoon's expiry was interrupted, so keys may have expired too early; check"
              + " the cluster's health and import again with --flush");
    }
  }

  private void keep() {
    try (target) {
      while (!isClosed) {
        if (sinceRenewal.millis() >= RENEW_MILLIS && !renew()) {
          Timer.pause(RETRY_MILLIS);
        }
        Timer.pause(RETRY_MILLIS / 10);
      }
      release();
    } catch (ServerException e) {
      // The pause then ends when the lease expires.
    } finally {
      released.countDown();
    }
  }

  private void release() {
    String current = isShared ? "0" : current();
    if (current.isEmpty() || written.contains(current)) {
      boolean mayBeInUse = earlier > Clock.system().wallMillis() + LEASE_MILLIS - 2 * RENEW_MILLIS;
      Reply reply = target.call("CONFIG", "SET", OPTION, mayBeInUse ? Long.toString(earlier) : "0");
      mayOutlast = mayBeInUse || reply.isError();
    }
  }

  private boolean renew() {
    try {
      Timer begun = new Timer();
      Reply time = target.call("TIME");
      long now =
          time.isError() ? Clock.system().wallMillis() : time.parts().getFirst().number() * 1000;
      String current = current();
      if (current.matches("[0-9]{1,18}") && !written.contains(current)) {
        // Another import has written this value. A value from before this lease proves nothing,
        // because that import may have been killed. Only a value written during this lease shows
        // that another import is running.
        if (isHeld && Long.parseLong(current) > now) {
          isShared = true;
        }
        earlier = isHeld ? earlier : Long.parseLong(current);
        lapses.addAndGet(isHeld && current.equals("0") ? 1 : 0);
      }
      // Add a second, because the reply to TIME was truncated to whole seconds.
      String until = Long.toString(now + 1000 + LEASE_MILLIS);
      written.add(until);
      Reply reply = target.call("CONFIG", "SET", OPTION, until);
      if (reply.isError()) {
        refusal = Pipeline.isTemporary(reply) ? null : reply.utf8();
        return false;
      }
      lapses.addAndGet(isHeld && sinceRenewal.millis() >= LEASE_MILLIS ? 1 : 0);
      sinceRenewal.resetTo(begun);
      written.retainAll(Set.of(until));
      return true;
    } catch (ServerException e) {
      return false;
    }
  }

  private String current() {
    return target.call("CONFIG", "GET", OPTION).lines().stream().skip(1).findFirst().orElse("");
  }

  /** Lets keys expire again; if Pontoon cannot be reached, the lease runs out. Thread-safe. */
  @Override
  public void close() {
    isClosed = true;
    while (isHeld && released.getCount() > 0) {
      Timer.pause(RETRY_MILLIS / 10);
    }
    isHeld = false;
  }
}
