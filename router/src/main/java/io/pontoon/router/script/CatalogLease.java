package io.pontoon.router.script;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.transaction.TransactionLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * One loop's copy of the {@link CatalogKey}, and the lease under which the loop may use it. A lease
 * counts from when the key was asked for, and lasts as long as the value's {@link LeaseTerms} say.
 * It is renewed in the background while scripts are in use, so that a call after a pause does not
 * wait.
 *
 * <p>Times come from the clock, because a turn of the loop can stall for longer than a lease and
 * then read more calls.
 */
@NullMarked
final class CatalogLease {
  /** For so long after the last call, leases are renewed in the background. */
  static final long KEPT_NANOS = 60_000_000_000L;

  /** Only the fastest of so many renewals counts, so that a stall does not lengthen the lease. */
  private static final int TRIPS = 4;

  private static final byte[] KEY = CatalogKey.name();
  private static final List<byte[]> HEADER_RANGE =
      List.of(KEY, word(0), word(CatalogKey.HEADER - 1));

  private final TransactionLoop loop;
  private final HiddenKeys store;
  private final Runnable onFlush;
  private Libraries libraries = Libraries.NONE;

  /** When this loop learned of the sources of these libraries; all times are monotonic. */
  private long changedAt;

  /** The value that this loop has last read or written, and since when it knows that value. */
  private Libraries seen = Libraries.NONE;

  private long seenAt;
  private long end;
  private long usedAt;

  /** Whether a renewal for the {@link #waiters} is in flight. */
  private boolean renews;

  /** Whether a background renewal is scheduled or in flight. */
  private boolean isKept;

  private boolean lengthens;
  private final long[] tripNanos = new long[TRIPS];
  private int nextTrip;

  /** Who waits for a lease: at most one command or transaction of each client. */
  private final List<Waiter> waiters = new ArrayList<>();

  private record Waiter(long since, Runnable then, Consumer<String> failed) {}

  /** {@code onFlush} runs when the loop learns of a SCRIPT FLUSH. */
  CatalogLease(TransactionLoop loop, HiddenKeys store, Runnable onFlush) {
    this.loop = loop;
    this.store = store;
    this.onFlush = onFlush;
    this.end = loop.clockNow();
    this.changedAt = loop.clockNow();
    this.seenAt = loop.clockNow();
  }

  /** The copy, which is current only while the lease {@link #isValid}. */
  Libraries libraries() {
    return libraries;
  }

  boolean isValid() {
    return end - loop.clockNow() > 0;
  }

  /** Whether the sources of the copy have been loaded for so long that all routers know them. */
  boolean isSettled() {
    return loop.clockNow() - changedAt > libraries.terms().expiryNanos();
  }

  /** The terms for the value that replaces this one. */
  LeaseTerms termsAfter(Libraries value) {
    LeaseTerms terms = value.terms();
    return terms.next(value.hasHeaderOf(seen) && loop.clockNow() - seenAt > terms.expiryNanos());
  }

  /** Runs {@code then} when no loop can use a value older than this one, which is committed. */
  void awaitExpiry(Libraries written, Runnable then) {
    see(written);
    loop.later(written.terms().expiryNanos(), then);
  }

  /** Notes a call of a script, which starts or prolongs the background renewals. */
  void use() {
    usedAt = loop.clockNow();
    if (!isKept) {
      isKept = true;
      keepAfter(isValid() ? end - libraries.terms().leaseNanos() : usedAt);
    }
  }

  void whenValid(Runnable then, Consumer<String> failed) {
    if (isValid()) {
      then.run();
      return;
    }
    waiters.add(new Waiter(loop.clockNow(), then, failed));
    // A background renewal may be about to time out, so waiters do not rely on it.
    if (!renews) {
      renews = true;
      renew(() -> renews = false, this::failWaiters);
    }
  }

  boolean hasLeader() {
    return loop.clusterClient().leader(loop.clusterClient().table().groupOf(KEY)) != 0;
  }

  /** Schedules the next background renewal for the middle of a lease that began at this time. */
  private void keepAfter(long began) {
    loop.later(
        Math.max(0, began + libraries.terms().leaseNanos() / 2 - loop.clockNow()), this::keep);
  }

  private void keep() {
    long now = loop.clockNow();
    if (now - usedAt > KEPT_NANOS) {
      isKept = false;
    } else if (hasLeader()) {
      renew(
          () -> {
            lengthenIfShort();
            keepAfter(now);
          },
          _ -> keepAfter(loop.clockNow()));
    } else {
      keepAfter(now);
    }
  }

  /** Reads the key; {@code adopted} runs with the new lease, before any waiter does. */
  private void renew(Runnable adopted, Consumer<String> failed) {
    long asked = loop.clockNow();
    Consumer<Libraries> read =
        current -> {
          adopt(current, asked);
          adopted.run();
          resumeWaiters();
        };
    store.call(
        "getrange",
        HEADER_RANGE,
        header -> {
          tripNanos[nextTrip] = loop.clockNow() - asked;
          nextTrip = (nextTrip + 1) % TRIPS;
          if (libraries.hasHeader(header)) {
            read.accept(libraries);
          } else {
            store.call("get", List.of(KEY), value -> read.accept(libraries.decode(value)), failed);
          }
        },
        failed);
  }

  /** Renewals may end in any order, so the copy and the end of its lease are replaced together. */
  private void adopt(Libraries current, long asked) {
    if (current.flushes() != libraries.flushes()) {
      onFlush.run();
    }
    changedAt = current.sources().equals(libraries.sources()) ? changedAt : loop.clockNow();
    libraries = current;
    end = asked + current.terms().leaseNanos();
    see(current);
  }

  private void see(Libraries value) {
    seenAt = value.hasHeaderOf(seen) ? seenAt : loop.clockNow();
    seen = value;
  }

  /** A lease serves every call that arrived before its end, even if it has ended meanwhile. */
  private void resumeWaiters() {
    for (Waiter waiter : takeWaiters()) {
      if (end - waiter.since() > 0) {
        waiter.then().run();
      } else {
        whenValid(waiter.then(), waiter.failed());
      }
    }
  }

  private void failWaiters(String error) {
    renews = false;
    takeWaiters().forEach(waiter -> waiter.failed().accept(error));
  }

  private List<Waiter> takeWaiters() {
    List<Waiter> all = List.copyOf(waiters);
    waiters.clear();
    return all;
  }

  /** Leases leave no gap only if each lasts two round trips. A fifth is added for jitter. */
  private void lengthenIfShort() {
    LeaseTerms needed = LeaseTerms.covering(Arrays.stream(tripNanos).min().orElse(0) * 12 / 5);
    if (lengthens
        || needed.leaseNanos() <= libraries.terms().leaseNanos()
        || loop.clusterClient().table().map().version() < ClusterVersion.SCRIPT_LEASES) {
      return;
    }
    lengthens = true;
    Runnable done =
        () -> {
          lengthens = false;
          Arrays.fill(tripNanos, 0);
        };
    store.call("bitfield", needed.request(), _ -> done.run(), _ -> done.run());
  }

  private static byte[] word(int number) {
    return Integer.toString(number).getBytes(StandardCharsets.US_ASCII);
  }
}
