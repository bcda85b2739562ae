package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.node.meta.MapChange;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Aborts a change of the prefix rules whose phase takes too long, so that one group without a
 * leader does not keep the others frozen. A new controller restarts the timer.
 */
@NullMarked
final class RuleChangeTimer {
  private RuleChange seen = RuleChange.NONE;
  private long since;

  /** Returns the abort if it is due. {@code now} is in monotonic nanoseconds. */
  Optional<MapChange> tick(ClusterMap map, long now) {
    RuleChange change = map.rules().change();
    if (change.number() != seen.number() || change.phase() != seen.phase()) {
      seen = change;
      since = now;
    }
    boolean copies = change.phase() == RuleChange.Phase.COPY;
    long limit = copies ? RuleChange.COPY_MILLIS : RuleChange.SURVEY_MILLIS;
    if (change.isDecided() || TimeUnit.NANOSECONDS.toMillis(now - since) < limit) {
      return Optional.empty();
    }
    String why =
        map.moves().isEmpty()
            ? "groups "
                + change.awaited(map.groups())
                + " did not "
                + (copies ? "copy" : "find")
                + " the matching keys in time; check SHARDS and try again"
            : "slots are still moving; check MIGRATE STATUS and try again";
    return Optional.of(new MapChange.RulesRefused(change.number(), why));
  }
}
