package io.pontoon.tests.network;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * A client that appends numbers to a list of its own, one command at a time, and remembers the
 * outcome of each. Any thread may read its counts.
 */
@NullMarked
final class SteadyWriter {
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final int WRITES_MAX = 100_000;
  private static final int PAGE = 500;
  private static final String LOST_CONNECTION = "CONNECTION";

  private final ProductionCluster cluster;
  private final int router;
  private final String key;
  private final String padding;
  private final Thread thread;
  private volatile boolean isStopped;

  private final BitSet acknowledged = new BitSet();
  private final BitSet indeterminate = new BitSet();
  private final Map<String, Integer> errors = new TreeMap<>();
  private int streak;
  private long lastAcknowledgedAt = System.nanoTime();
  private long longestPause;

  SteadyWriter(ProductionCluster cluster, int router, String key, int valueBytes) {
    this.cluster = cluster;
    this.router = router;
    this.key = key;
    this.padding = " ".repeat(valueBytes);
    this.thread = Thread.ofPlatform().daemon().name("writer " + key).unstarted(this::write);
  }

  void start() {
    thread.start();
  }

  private void write() {
    int number = 0;
    while (!isStopped && number < WRITES_MAX) {
      try (RespConnection connection = cluster.connect(router)) {
        for (; !isStopped && number < WRITES_MAX; number++) {
          Reply reply = connection.call("RPUSH", key, number + padding);
          record(number, reply.isError() ? reply.text().split(" ", 2)[0] : "");
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      } catch (ServerException e) {
        record(number++, LOST_CONNECTION);
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private synchronized void record(int number, String error) {
    if (error.isEmpty()) {
      acknowledged.set(number);
      streak++;
      longestPause = longestPauseNanos();
      lastAcknowledgedAt = System.nanoTime();
    } else {
      indeterminate.set(number, error.equals("INDETERMINATE") || error.equals(LOST_CONNECTION));
      errors.merge(error, 1, Integer::sum);
      streak = 0;
    }
  }

  synchronized void resetCounts() {
    errors.clear();
    streak = 0;
    longestPause = 0;
    lastAcknowledgedAt = System.nanoTime();
  }

  /** The writes that were acknowledged since the last error or {@link #resetCounts}. */
  synchronized int streak() {
    return streak;
  }

  synchronized int errors() {
    return errors.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** The longest time without an acknowledgement, including the current one. */
  synchronized long longestPauseNanos() {
    return Math.max(longestPause, System.nanoTime() - lastAcknowledgedAt);
  }

  void stop() {
    isStopped = true;
  }

  /** Waits for the last reply, and describes each write whose outcome the list contradicts. */
  List<String> violations() throws InterruptedException {
    thread.join();
    List<Integer> stored = new ArrayList<>();
    try (RespConnection connection = cluster.connect(router)) {
      for (int from = 0; stored.size() == from; from += PAGE) {
        connection
            .ask("LRANGE", key, Integer.toString(from), Integer.toString(from + PAGE - 1))
            .texts()
            .forEach(element -> stored.add(Integer.valueOf(element.strip())));
      }
    }
    synchronized (this) {
      return violations(stored, acknowledged, indeterminate).stream()
          .map(violation -> key + ": " + violation)
          .toList();
    }
  }

  /** A write must be stored once if acknowledged, at most once if indeterminate, and else never. */
  static List<String> violations(List<Integer> stored, BitSet acknowledged, BitSet indeterminate) {
    List<String> violations = new ArrayList<>();
    BitSet seen = new BitSet();
    for (int number : stored) {
      if (seen.get(number)) {
        violations.add("write " + number + " is stored twice");
      } else if (!acknowledged.get(number) && !indeterminate.get(number)) {
        violations.add("write " + number + " was refused, but is stored");
      }
      seen.set(number);
    }
    acknowledged.stream()
        .filter(number -> !seen.get(number))
        .forEach(number -> violations.add("write " + number + " was acknowledged, but is lost"));
    return violations;
  }

  @Override
  public synchronized String toString() {
    return "%s at router%d, %d bytes: %d writes in a row, errors %s, longest pause %.2f s"
        .formatted(key, router, padding.length(), streak, errors, longestPauseNanos() / 1e9);
  }
}
