package io.pontoon.node.meta;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.common.topology.RuleChange.Phase;
import org.jspecify.annotations.NullMarked;

/** Takes a {@link RuleChange} through its phases. */
@NullMarked
final class RuleChanges {
  private static final String TOO_MUCH =
      "it would move more than "
          + RuleChange.KEYS_MAX
          + " keys or "
          + (RuleChange.BYTES_MAX >> 20)
          + " MiB; delete some of the matching keys, or use a narrower pattern";

  private RuleChanges() {}

  static ClusterMap begin(ClusterMap map, MapChange.RulesRequested request) {
    ClusterRules rules = map.rules();
    if (map.version() < ClusterVersion.PREFIX_RULES
        || rules.change().isInProgress()
        || rules.latest() != request.found()) {
      return map;
    }
    return with(map, RuleChange.begin(rules.latest() + 1, Phase.SURVEY, request.next()));
  }

  static ClusterMap reported(ClusterMap map, MapChange.RulesReported report) {
    RuleChange before = map.rules().change();
    if (before.number() != report.number()
        || before.phase() != report.phase()
        || !before.isInProgress()
        || !map.moves().isEmpty()
        || !before.awaited(map.groups()).contains(report.group())) {
      return map;
    }
    RuleChange change = before.doneBy(report.group(), report.keys(), report.bytes());
    if (!change.isDecided()
        && (change.keys() > RuleChange.KEYS_MAX || change.bytes() > RuleChange.BYTES_MAX)) {
      return with(map, change.refused(TOO_MUCH));
    }
    if (!change.awaited(map.groups()).isEmpty()) {
      return with(map, change);
    }
    return switch (change.phase()) {
      case SURVEY -> with(map, next(change, Phase.COPY));
      case COPY ->
          map.withRules(
              new ClusterRules(change.number(), change.next(), next(change, Phase.SWITCH)));
      case SWITCH, OVER -> with(map, next(change, Phase.OVER));
    };
  }

  static ClusterMap refuse(ClusterMap map, MapChange.RulesRefused refused) {
    RuleChange change = map.rules().change();
    return change.number() != refused.number() || change.isDecided()
        ? map
        : with(map, change.refused(refused.why()));
  }

  private static RuleChange next(RuleChange change, Phase phase) {
    return RuleChange.begin(change.number(), phase, change.next());
  }

  private static ClusterMap with(ClusterMap map, RuleChange change) {
    return map.withRules(map.rules().with(change));
  }
}
