package io.pontoon.node.replica.machine;

import io.pontoon.common.config.choice.EvictionPolicy;

/**
 * What is to be evicted from a node or a group, since a node holds more data than it may.
 *
 * @param policy which keys
 * @param part of its bytes; 0: nothing
 * @param samples keys looked at for each that is evicted
 * @param cutoff keys of a higher rank are spared; see {@link KeyRanks}
 */
public record Eviction(EvictionPolicy policy, double part, int samples, long cutoff) {
  public static final Eviction NONE = new Eviction(EvictionPolicy.NOEVICTION, 0, 1);

  private static final double BEHIND = 1 / 16.0;

  /** Without a cutoff. */
  public Eviction(EvictionPolicy policy, double part, int samples) {
    this(policy, part, samples, Long.MAX_VALUE);
  }

  /** Whether data comes so much faster than it is evicted that writes must wait. */
  public boolean isBehind() {
    return part > BEHIND;
  }
}
