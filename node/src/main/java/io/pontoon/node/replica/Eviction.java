package io.pontoon.node.replica;

import io.pontoon.common.config.EvictionPolicy;

/**
 * What the replicas that lead shall evict, since their node holds more data than it may.
 *
 * @param policy which keys
 * @param part of each state's bytes; 0: nothing
 * @param samples keys looked at for each that is evicted
 */
public record Eviction(EvictionPolicy policy, double part, int samples) {
  public static final Eviction NONE = new Eviction(EvictionPolicy.NOEVICTION, 0, 1);

  private static final double BEHIND = 1 / 16.0;

  /** Whether data comes so much faster than it is evicted that writes must wait. */
  public boolean isBehind() {
    return part > BEHIND;
  }
}
