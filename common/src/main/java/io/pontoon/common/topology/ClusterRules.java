package io.pontoon.common.topology;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.common.ring.PrefixRules;
import org.jspecify.annotations.NullMarked;

/**
 * The prefix rules of a cluster, as its map holds them.
 *
 * @param revision the number of the change that introduced the current rules; 0 if the cluster
 *     never had any
 * @param current the rules by which keys are routed
 * @param change the latest change, which may be in progress
 */
@NullMarked
public record ClusterRules(long revision, PrefixRules current, RuleChange change) {
  @WhenAbsent
  public static final ClusterRules NONE = new ClusterRules(0, PrefixRules.NONE, RuleChange.NONE);

  /** The rules of a new cluster. */
  public static ClusterRules initial(PrefixRules rules) {
    return rules.equals(PrefixRules.NONE) ? NONE : new ClusterRules(1, rules, RuleChange.NONE);
  }

  /** The number of the latest change; the initial rules count as one. */
  public long latest() {
    return Math.max(revision, change.number());
  }

  /** The number up to which all rule changes are committed or aborted. */
  public long decided() {
    return change.isDecided() ? latest() : latest() - 1;
  }

  public ClusterRules with(RuleChange changed) {
    return new ClusterRules(revision, current, changed);
  }
}
