package io.pontoon.common.acl;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Commands of Redis 8.8, Valkey 9.1 and their bundled modules that Pontoon lacks. Rules written for
 * those servers may name them, without effect. Any other unknown name is an error, because a
 * misspelled {@code -flushall} must not pass silently.
 */
@NullMarked
final class ForeignCommands {
  private static final Set<String> NAMES =
      Set.of(
          """
          client|capa client|import-source clusterscan
          cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|cancelslotmigrations
          cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|failover
          cluster|flushslot cluster|flushslots cluster|forget cluster|getslotmigrations cluster|meet
          cluster|migrateslots cluster|migration cluster|replicate cluster|reset
          cluster|set-config-epoch cluster|setslot cluster|slot-stats cluster|syncslots
          commandlog commandlog|get commandlog|help commandlog|len commandlog|reset
          module|load module|loadex module|unload pfdebug pfselftest replconf restore-asking
          script|show sflush trimslots xidmprecord
          """
              .strip()
              .split("\\s+", -1));

  private static final List<String> MODULE_PREFIXES =
      List.of(
          "bf.",
          "cf.",
          "cms.",
          "ft.",
          "_ft.",
          "search.",
          "tdigest.",
          "timeseries.",
          "topk.",
          "ts.");

  private ForeignCommands() {}

  /** {@code name} is in lower case. */
  static boolean contains(String name) {
    return NAMES.contains(name) || MODULE_PREFIXES.stream().anyMatch(name::startsWith);
  }
}
