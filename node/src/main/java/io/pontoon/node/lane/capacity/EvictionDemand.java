package io.pontoon.node.lane.capacity;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.node.replica.machine.KeyRanks;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The eviction that a node at its memory limit requests from the groups that it hosts. A key is
 * eligible if its eviction rank is at most the cutoff. Each group evicts the same fraction of its
 * eligible keys, so the coldest keys are evicted whichever group has them.
 *
 * @param wantsRanks whether the node is at its limit, or was recently
 * @param cutoff the highest rank that may be evicted
 * @param billionths the fraction of the eligible bytes to evict, in billionths; 0 for none
 * @param multiple the node's excess memory divided by the eligible bytes, rounded down; 0 from
 *     older builds. It makes eviction keep pace with the excess even if few keys are eligible or
 *     the samples underestimate their size.
 * @param limit the {@link EvictionTerms#limit} under which it was computed; 0 from older builds
 */
@NullMarked
public record EvictionDemand(
    boolean wantsRanks, long cutoff, int billionths, int multiple, long limit) {
  @WhenAbsent public static final EvictionDemand NONE = new EvictionDemand(false, 0, 0, 0, 0);

  static final EvictionDemand RANKS_ONLY = new EvictionDemand(true, 0, 0, 0, 0);

  private static final double BILLION = 1e9;

  /**
   * Computes the demand for freeing {@code excessBytes}. The cutoff is the highest rank that covers
   * at most the coldest {@code 1 / samples} of all bytes. If that rank covers less than twice
   * {@code excessBytes}, the cutoff is raised until it does.
   */
  static EvictionDemand of(Collection<KeyRanks> groups, long excessBytes, EvictionTerms terms) {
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
      if (bytes >= 2.0 * excessBytes && bytes + next.getValue() > all / terms.samples()) {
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
            (int) (excessBytes / bytes),
            terms.limit());
  }

  /** This demand, with the given limit if an older build has left that out. */
  EvictionDemand orWithLimit(long assumed) {
    return limit != 0
        ? this
        : new EvictionDemand(wantsRanks, cutoff, billionths, multiple, assumed);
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
