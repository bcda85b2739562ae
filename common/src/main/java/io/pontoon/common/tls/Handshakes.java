package io.pontoon.common.tls;

import io.pontoon.common.env.Clock;
import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handshakes under way with clients, or with peers: their bound, the threads that sign and
 * verify for them, and how they have ended. Clients and peers share none of it, so that a flood of
 * clients keeps no node from another. Called on event loops.
 */
final class Handshakes {
  /** How a handshake has ended. */
  enum Outcome {
    OK,
    /** Refused by either end, or broken off. */
    FAILED,
    TIMEOUT,
    /** Given up for a newer one, at the bound. */
    EVICTED,
    /** There was none, and the mode allows that. */
    PLAIN
  }

  /** Of one event loop. */
  static final int PENDING_MAX = 4_096;

  private static final Logger log = LoggerFactory.getLogger(Handshakes.class);
  private static final int TASKS_MAX = 4 * PENDING_MAX;
  private static final long IDLE_SECONDS = 60;

  /** Anybody can make handshakes fail, and must not fill the log with that. */
  private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Use use;
  private final ThreadPoolExecutor workers;
  private final ThreadLocal<SequencedSet<Handshake>> pending =
      ThreadLocal.withInitial(LinkedHashSet::new);
  private final Map<Outcome, LongAdder> outcomes = new EnumMap<>(Outcome.class);
  private final AtomicLong nextLog = new AtomicLong(Clock.system().monotonicNanos());

  Handshakes(Use use) {
    this.use = use;
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
    workers =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(TASKS_MAX),
            Thread.ofPlatform().name("tls-" + use.word() + "-", 1).daemon().factory());
    workers.allowCoreThreadTimeOut(true);
    for (Outcome outcome : Outcome.values()) {
      outcomes.put(outcome, new LongAdder());
    }
  }

  /** At the bound the oldest goes: connections that say nothing cannot keep others out. */
  void begun(Handshake handshake) {
    SequencedSet<Handshake> own = pending.get();
    if (own.size() >= PENDING_MAX) {
      own.getFirst().fail(Outcome.EVICTED, "too many concurrent handshakes");
    }
    own.add(handshake);
  }

  void ended(Handshake handshake) {
    pending.get().remove(handshake);
  }

  /**
   * @throws java.util.concurrent.RejectedExecutionException when too many tasks wait
   */
  void offload(Runnable task) {
    workers.execute(task);
  }

  void count(Outcome outcome) {
    outcomes.get(outcome).increment();
  }

  void logFailure(SocketAddress other, String why) {
    long now = Clock.system().monotonicNanos();
    long next = nextLog.get();
    if (now - next >= 0 && nextLog.compareAndSet(next, now + LOG_EVERY_NANOS)) {
      log.warn(
          "TLS handshake with {} ({}) failed: {}; further failures are not logged for 10 s",
          other,
          use.word(),
          why);
    }
  }

  long counted(Outcome outcome) {
    return outcomes.get(outcome).sum();
  }
}
