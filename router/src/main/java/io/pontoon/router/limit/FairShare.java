package io.pontoon.router.limit;

import java.util.concurrent.TimeUnit;

/**
 * How many commands a long pipeline may have under way while modest clients are served. Behind the
 * router all queues are first in, first out, so the only way to keep them short is to leave the
 * pipeline's commands in its socket.
 *
 * <p>The share is a congestion window, and the delay of modest commands is its signal: it is halved
 * when one takes half as long again as is usual without such a pipeline, and else grows a little;
 * once in a round trip at most. So about one in twenty is that late. Without modest clients there
 * is no limit.
 *
 * <p>Shared by all loops, since they fill the same groups. Two loops may overwrite each other's
 * step, which costs one sample. Times are monotonic nanoseconds.
 */
final class FairShare {
  /** The least share: so a pipeline always gets on, and in batches. */
  static final int MIN = 32;

  private static final int MAX = 1 << 16;

  /** For so long after its last command a modest client counts as present. */
  static final long PRESENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** For so long after a pipeline was last stopped, delays are taken to be its doing. */
  private static final long LOADED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private volatile int share = MIN;
  private volatile long stoppedAt;

  /** Of whom the last sample was, when, and when there was one of anybody else. */
  private volatile ClientShare sampled;

  private volatile long sampledAt;
  private volatile long otherSampledAt;

  /** Estimates of the 90th percentile of the delay of modest commands; 0 before the first. */
  private volatile long usualRead;

  private volatile long usualWrite;

  FairShare(long now) {
    sampledAt = now - PRESENCE_NANOS;
    otherSampledAt = sampledAt;
    stoppedAt = now - LOADED_NANOS;
  }

  /** Commands that a long pipeline may have under way now. It does not yield to its own past. */
  int commands(ClientShare client, long now) {
    long othersAt = client == sampled ? otherSampledAt : sampledAt;
    return now - othersAt < PRESENCE_NANOS ? share : Integer.MAX_VALUE;
  }

  /** A pipeline has used its share up. */
  void stopped(long now) {
    stoppedAt = now;
  }

  /** A group has answered a modest client's command, {@code took} after it came. */
  void sample(ClientShare client, boolean write, long took, long now) {
    long before = sampledAt;
    if (now - took - before < 0) {
      return; // it was sent before the last step, and says nothing about that
    }
    if (client != sampled) {
      otherSampledAt = before;
      sampled = client;
    }
    sampledAt = now;
    long usual = write ? usualWrite : usualRead;
    if (now - before >= PRESENCE_NANOS) {
      share = MIN; // and no more is learnt: it may have met a pipeline that nothing held back
    } else if (now - stoppedAt >= LOADED_NANOS) {
      share = MIN;
      learn(write, usual == 0 ? took : towards(took, usual, 16));
    } else if (took <= usual + usual / 2) {
      share = Math.min(MAX, share + share / 32);
    } else if (share > MIN) {
      share = Math.max(MIN, share / 2);
    } else {
      // Slowly: the cluster may have become slower for good, and the pipeline may never end.
      learn(write, usual == 0 ? took / 2 : towards(took, usual, 4096));
    }
  }

  /**
   * Steps of fixed size, nine times as large upwards, come to rest where one sample in ten is
   * above. An estimate that is far too high, as after a cold start, is halved.
   */
  private static long towards(long sample, long usual, int steps) {
    if (sample < usual / 16) {
      return usual / 2;
    }
    return sample > usual ? usual + usual / steps + 1 : usual - usual / steps / 9;
  }

  private void learn(boolean write, long usual) {
    if (write) {
      usualWrite = usual;
    } else {
      usualRead = usual;
    }
  }
}
