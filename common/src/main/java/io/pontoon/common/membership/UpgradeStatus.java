package io.pontoon.common.membership;

import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Whether all members of a cluster support a newer {@link ClusterVersion} than the one in use.
 * Pure.
 *
 * @param known the highest version that any member knows, which may be higher than this build's
 * @param builds the builds that the live members run
 */
@NullMarked
public record UpgradeStatus(int version, int known, List<String> behind, List<String> builds) {
  /**
   * Computes the status from the members that gossip knows. An unreachable node blocks the upgrade.
   * It may run an older build, which would not understand the upgraded nodes when it returns.
   */
  public static UpgradeStatus of(ClusterMap map, List<Member> members) {
    int known =
        members.stream()
            .filter(member ->
                member.state() == Member.State.ALIVE
                    || (member.role() == Hello.Role.NODE && map.node((int) member.id()) != null))
            .mapToInt(member -> ClusterVersion.of(member.about().version()))
            .reduce(ClusterVersion.CURRENT, Math::max);
    List<String> behind = new ArrayList<>();
    for (NodeInfo node : map.nodes()) {
      boolean heard =
          members.stream()
              .anyMatch(member ->
                  member.role() == Hello.Role.NODE
                      && member.id() == node.id()
                      && member.state() == Member.State.ALIVE);
      if (!heard) {
        behind.add("node " + node.id() + " is unreachable");
      }
    }
    for (Member member : members) {
      if (member.state() == Member.State.ALIVE
          && ClusterVersion.of(member.about().version()) < known) {
        behind.add(member + " runs an older version");
      }
    }
    List<String> builds =
        members.stream()
            .filter(member -> member.state() == Member.State.ALIVE)
            .map(member -> member.about().version())
            .distinct()
            .sorted()
            .toList();
    return new UpgradeStatus(map.version(), known, behind, builds);
  }

  /**
   * A copy of this status with one more obstacle: the meta group's leader, which finishes upgrades,
   * runs an old build.
   */
  public UpgradeStatus withOldLeader() {
    List<String> all =
        new ArrayList<>(List.of("the leader of the meta group runs an older version"));
    all.addAll(builds.isEmpty() ? List.of() : behind); // empty without gossip
    return new UpgradeStatus(version, known, all, builds);
  }

  /** Why the upgrade cannot be finished yet; empty if it can, or if it has been. */
  public Optional<String> refusal() {
    return version >= known || behind.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "not all members are ready for version %s: %s; upgrade or remove them first"
                .formatted(known, String.join(", ", behind)));
  }

  /** The status as text fields. */
  public String text() {
    return "version:" + version + "\r\nknown:" + known + "\r\nnext:" + next();
  }

  private String next() {
    if (version < known) {
      return behind.isEmpty() ? "UPGRADE FINISH" : String.join(", ", behind);
    }
    return builds.size() > 1
        ? "upgrade the remaining members, which run " + String.join(" and ", builds)
        : "nothing to do";
  }
}
