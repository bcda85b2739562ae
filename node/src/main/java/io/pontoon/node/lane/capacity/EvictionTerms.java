package io.pontoon.node.lane.capacity;

import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.node.replica.machine.Eviction;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that decide what is evicted. {@code CONFIG SET} replaces them on any thread, so each
 * decision must use one instance: an old limit with a new policy evicts keys that both would keep.
 *
 * @param maxmemory the limit of the whole cluster; 0 for none
 * @param samples see {@link Eviction}
 */
@NullMarked
public record EvictionTerms(long maxmemory, EvictionPolicy policy, int samples) {
  /** The eviction of this fraction of the data. */
  public Eviction eviction(double part) {
    return new Eviction(policy, part, samples);
  }

  /**
   * The demand, or none if it was computed under a lower {@code maxmemory}. Its policy does not
   * matter: the node is over this limit too, and a leader evicts by its own policy.
   */
  public EvictionDemand ifCurrent(EvictionDemand demand) {
    return demand.limit() >= limit() ? demand : EvictionDemand.NONE;
  }

  /** The {@code maxmemory} in a form that can be compared: the largest value if there is none. */
  long limit() {
    return maxmemory == 0 ? Long.MAX_VALUE : maxmemory;
  }
}
