package io.pontoon.common.topology;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.common.ring.PrefixRules;
import org.jspecify.annotations.NullMarked;

/**
 * The prefix rules of a cluster, as its map holds them.
 *
 * @param revision the number of the change that made them; 0 if the cluster never had any
 * @param current the rules by which keys are routed
 */
@NullMarked
public record ClusterRules(long revision, PrefixRules current) {
  @WhenAbsent public static final ClusterRules NONE = new ClusterRules(0, PrefixRules.NONE);

  /** The rules of a new cluster. */
  public static ClusterRules initial(PrefixRules rules) {
    return rules.equals(PrefixRules.NONE) ? NONE : new ClusterRules(1, rules);
  }
}
