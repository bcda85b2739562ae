package io.pontoon.router.limit;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * How many commands a long pipeline may have in flight while light clients are served. Behind the
 * router all queues are first in, first out, so the only way to keep them short is to leave the
 * pipeline's commands in its socket.
 *
 * <p>The share is a congestion window, and the latency of light commands is its signal. A command
 * is late if it takes 1.6 times their usual p99. The window shrinks by a quarter for each late one
 * and grows slowly otherwise, so that about one in a hundred is late. At the start of a load it
 * doubles quickly until the first is. It has a floor that only very late commands go below. Without
 * light clients there is no limit.
 *
 * <p>Shared by all loops, since they fill the same groups. Two loops may overwrite each other's
 * step, which costs one sample. Times are monotonic nanoseconds.
 */
final class FairShare {
  /** The least share: so a pipeline always gets on, and in batches. */
  static final int MIN = 32;

  /** For so long after its last command a light client counts as present. */
  static final long PRESENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** For so long after a long pipeline was last seen, delays are taken to be its doing. */
  private static final long LOADED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A load that begins after such a pause starts from {@link #MIN} again. */
  private static final long FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long DOUBLING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A command is very late if it takes so many times the limit. */
  private static final int VERY_LATE = 4;

  /** The limit divided by this, up to {@link #FLOOR_MAX}, is a share that late commands leave. */
  private static final long LIMIT_NANOS_PER_COMMAND = 4_000;

  private static final int FLOOR_MAX = 1024;

  /** Light commands are sampled so often at most. */
  private static final long SAMPLE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final Latencies reads = new Latencies();
  private final Latencies writes = new Latencies();
  private volatile int share = MIN;
  private volatile long loadedAt;
  private volatile long stoppedAt;
  private volatile boolean isDoubling = true;
  private volatile long doubledAt;

  /** Whose the last sample was, when, and when there was one of anybody else. */
  private volatile ClientShare sampled;

  private volatile long sampledAt;
  private volatile long otherSampledAt;

  /** The latest latencies of light commands that no long pipeline has delayed. */
  private static final class Latencies {
    /** Fewer say little about a p99, and {@link #UNKNOWN_NANOS} is tolerated then. */
    private static final int ENOUGH = 100;

    private static final long UNKNOWN_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    private final long[] latest = new long[512];
    private volatile long count;
    private volatile long limit = -1;

    void add(long nanos) {
      long before = count;
      latest[(int) (before % latest.length)] = nanos;
      count = before + 1;
      limit = -1;
    }

    /** Above this a command is late. */
    long limit() {
      long known = limit;
      if (known < 0) {
        long[] sorted = Arrays.copyOf(latest, (int) Math.min(count, latest.length));
        Arrays.sort(sorted);
        long p99 = sorted.length == 0 ? 0 : sorted[(sorted.length - 1) * 99 / 100];
        known = Math.max(p99 * 16 / 10, sorted.length < ENOUGH ? UNKNOWN_NANOS : 0);
        limit = known;
      }
      return known;
    }
  }

  FairShare(long now) {
    sampledAt = now - PRESENCE_NANOS;
    otherSampledAt = sampledAt;
    loadedAt = now - FORGOTTEN_NANOS;
    stoppedAt = loadedAt;
  }

  /** Commands that a long pipeline may have in flight now. It does not yield to its own past. */
  int commands(ClientShare client, long now) {
    if (now - loadedAt >= DOUBLING_NANOS) {
      loaded(now);
    }
    long othersAt = client == sampled ? otherSampledAt : sampledAt;
    return now - othersAt < PRESENCE_NANOS ? share : Integer.MAX_VALUE;
  }

  private void loaded(long now) {
    if (now - loadedAt >= FORGOTTEN_NANOS) {
      share = MIN;
      isDoubling = true;
      doubledAt = now;
    }
    loadedAt = now;
  }

  /** A pipeline has used its share up. */
  void stopped(long now) {
    stoppedAt = now;
    if (isDoubling && now - doubledAt >= DOUBLING_NANOS) {
      doubledAt = now;
      share *= 2;
    }
  }

  /** A group has answered a light client's command, {@code took} after it came. */
  void sample(ClientShare client, boolean write, long took, long now) {
    // One that was sent before the last step says nothing about that.
    if (now - sampledAt >= Math.max(took, SAMPLE_NANOS)) {
      step(client, write ? writes : reads, took, now);
    }
  }

  private void step(ClientShare client, Latencies usual, long took, long now) {
    long before = sampledAt;
    if (client != sampled) {
      otherSampledAt = before;
      sampled = client;
    }
    sampledAt = now;
    if (now - loadedAt >= LOADED_NANOS) {
      usual.add(took);
    } else if (now - before >= PRESENCE_NANOS) {
      return; // it has met a pipeline that nothing held back
    } else {
      adapt(usual, took, now);
    }
  }

  /**
   * On a busy machine some commands are late whatever the share is. So only a very late one brings
   * it below what the cluster executes in the usual p99, at its best rate.
   */
  private void adapt(Latencies usual, long took, long now) {
    long limit = usual.limit();
    int least = Math.clamp(limit / LIMIT_NANOS_PER_COMMAND, MIN, FLOOR_MAX);
    int before = share;
    if (took > VERY_LATE * limit && before == MIN) {
      usual.add(took); // the pipeline is not to blame: the cluster may have become slower
    } else if (took > VERY_LATE * limit) {
      share = Math.max(MIN, before / 2);
      isDoubling = false;
    } else if (took > limit && before > least) {
      share = Math.max(least, isDoubling ? before / 2 : before * 3 / 4);
      isDoubling = false;
    } else if (took <= limit && now - stoppedAt < LOADED_NANOS) {
      share = before + Math.max(1, before / (before < least ? 8 : 256));
    }
  }
}
