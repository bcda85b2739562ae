package io.pontoon.node.lane.capacity;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.node.replica.machine.KeyRanks;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The eviction that a node at its memory limit requests from the groups that it hosts. Each group
 * evicts the same fraction of its keys whose eviction rank is at most the cutoff, so the coldest
 * keys are evicted whichever group has them.
 *
 * @param wantsRanks whether the node is at its limit, or was recently
 * @param cutoff the highest rank that may be evicted
 * @param billionths the fraction of the bytes up to the cutoff to evict; 0 for none
 * @param multiple the node's excess memory divided by the bytes up to the cutoff, rounded down; 0
 *     from older builds. It makes eviction keep pace with the excess even if few keys are eligible
 *     or the samples underestimate their size.
 */
@NullMarked
public record EvictionDemand(boolean wantsRanks, long cutoff, int billionths, int multiple) {
  @WhenAbsent public static final EvictionDemand NONE = new EvictionDemand(false, 0, 0, 0);

  static final EvictionDemand RANKS_ONLY = new EvictionDemand(true, 0, 0, 0);

  private static final double BILLION = 1e9;

  /**
   * Computes the demand for freeing {@code excessBytes}. The cutoff is the rank that covers the
   * coldest {@code 1 / samples} of all bytes. Many keys share a rank, so the cutoff is rounded
   * down, provided that it still covers twice the excess.
   */
  static EvictionDemand of(Collection<KeyRanks> groups, long excessBytes, int samples) {
    TreeMap<Long, Double> bytesByRank = new TreeMap<>();
    double all = 0;
    for (KeyRanks group : groups) {
      for (int i = 0; i < group.size(); i++) {
        bytesByRank.merge(group.rank(i), group.bytesOfSample(), Double::sum);
        all += group.bytesOfSample();
      }
    }
    long cutoff = 0;
    double bytes = 0;
    for (Map.Entry<Long, Double> next : bytesByRank.entrySet()) {
      if (bytes >= 2.0 * excessBytes && bytes + next.getValue() > all / samples) {
        break;
      }
      cutoff = next.getKey();
      bytes += next.getValue();
    }
    return bytes == 0
        ? RANKS_ONLY
        : new EvictionDemand(
            true,
            cutoff,
            (int) Math.ceil(Math.min(1, excessBytes / bytes) * BILLION),
            (int) (excessBytes / bytes));
  }

  /** How many bytes a group with these ranks should evict. */
  public double bytesOf(KeyRanks group) {
    return billionths == 0
        ? 0
        : group.countUpTo(cutoff)
            * group.bytesOfSample()
            * Math.max(multiple, billionths / BILLION);
  }
}
