package io.pontoon.router.console;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.GroupView;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The cluster's health in one sentence: the worst that is wrong, and the next step.
 *
 * @param level {@code ok}, {@code degraded} or {@code down}
 */
@NullMarked
record Health(String level, String sentence) {
  private static final int NAMED_MAX = 6;

  static Health of(ClusterStatus cluster, List<GroupView> groups) {
    List<String> silent =
        cluster.nodes().stream()
            .filter(answer -> answer.status() == null)
            .map(answer -> "node" + answer.node().id())
            .toList();
    String remedy =
        silent.isEmpty() ? "wait for the election" : "restart or reconnect " + list(silent);
    List<Integer> diverged = ids(groups, g -> g.agreement().verdict() == GroupView.Verdict.DIFFER);
    if (!diverged.isEmpty()) {
      return new Health(
          "down", "Replicas of " + groups(diverged) + " hold different data; take a backup.");
    }
    int total = groups.size() - 1;
    List<Integer> stopped = ids(groups, group -> !isServing(group));
    long stoppedData = stopped.stream().filter(id -> id != GroupInfo.META).count();
    if (stoppedData > 0) {
      return new Health(
          "down",
          "%d of %s cannot serve for lack of a majority or a leader; %s."
              .formatted(stoppedData, count(total, "group"), remedy));
    }
    String serving = total == 1 ? "The group is serving" : "All " + total + " groups are serving";
    if (!stopped.isEmpty()) {
      return new Health("degraded", serving + ", but the meta group is not; " + remedy + ".");
    }
    int spare = groups.stream().mapToInt(Health::spareVoters).min().orElse(0);
    if (!silent.isEmpty()) {
      String risk = spare == 0 ? "one more failure can stop some" : "not all nodes answer";
      return new Health("degraded", serving + ", but " + risk + "; " + remedy + ".");
    }
    return new Health(
        "ok",
        serving
            + (spare == 0
                ? "; no node may fail."
                : "; any " + count(spare, "node") + " may fail."));
  }

  /** A leader that is cut off still reports itself as leader for a moment. */
  static boolean isServing(GroupView group) {
    return group.leader() != null && spareVoters(group) >= 0;
  }

  /** How many answering voters there are beyond a majority. */
  private static int spareVoters(GroupView group) {
    List<Integer> voters =
        group.info().replicas().stream()
            .filter(replica -> replica.role() == GroupInfo.Role.VOTER)
            .map(GroupInfo.ReplicaInfo::id)
            .toList();
    long answering =
        group.members().stream()
            .filter(member -> member.status() != null && voters.contains(member.replica()))
            .count();
    return (int) answering - (voters.size() / 2 + 1);
  }

  private static List<Integer> ids(List<GroupView> groups, Predicate<GroupView> wanted) {
    return groups.stream().filter(wanted).map(group -> group.info().id()).toList();
  }

  static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  static String groups(List<Integer> ids) {
    return (ids.size() == 1 ? "group " : "groups ") + list(ids);
  }

  private static String list(List<?> items) {
    String named =
        items.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "));
    return items.size() > NAMED_MAX
        ? named + " and " + (items.size() - NAMED_MAX) + " more"
        : named;
  }
}
