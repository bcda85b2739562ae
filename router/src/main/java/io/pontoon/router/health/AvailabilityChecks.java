package io.pontoon.router.health;

import static io.pontoon.router.health.Finding.Severity.CRITICAL;
import static io.pontoon.router.health.Finding.Severity.OUTAGE;
import static io.pontoon.router.health.Finding.Severity.WARNING;

import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.ZoneRisk;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.GroupView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds problems with nodes, majorities, leaders and replicas. At least one node has answered. */
@NullMarked
final class AvailabilityChecks {
  private static final int ELECTIONS_PER_GROUP = 3;
  private static final long LAG_MILLIS = 60_000;

  private final HealthFacts facts;
  private final ClusterStatus cluster;
  private final List<GroupInfo> groups;

  /** The state of each group; empty if the nodes have sent only totals. */
  private final List<GroupView> views;

  private final LinkChecks links;

  /** The nodes that have answered, and those that only a faulty link has kept from it. */
  private final Set<Integer> answering;

  AvailabilityChecks(HealthFacts facts) {
    this.facts = facts;
    this.cluster = facts.cluster();
    this.groups = cluster.map().groups();
    this.views = cluster.hasTotals() ? List.of() : GroupView.of(cluster);
    this.links = new LinkChecks(facts);
    this.answering = nodes(_ -> true);
  }

  void check(Findings findings) {
    List<String> silent = silent(_ -> true);
    String remedy = remedy(silent);
    checkLeaders(findings, remedy);
    boolean fragile =
        groups.stream().anyMatch(group -> spare(group, answering) == 0 && hasSilentVoter(group));
    if (fragile || facts.sumOfNodes(node -> node.raft().critical()) > 0) {
      findings.add(
          Problem.NEXT_FAILURE_STOPS,
          CRITICAL,
          "one more failure can stop some groups; "
              + (silent.isEmpty() ? "NODES shows which node lags" : remedy));
    }
    List<String> missed =
        silent(answer -> answer.node().isActive() || holdsReplicas(answer.node().id()));
    if (!missed.isEmpty()) {
      findings.add(Problem.NODE_DOWN, WARNING, "not all nodes answer; " + remedy(missed));
    }
    checkNodes(findings);
    links.check(findings);
    checkZones(findings);
    checkReplicas(findings);
  }

  private String remedy(List<String> silent) {
    List<String> foreign = silent(answer -> answer.silence().equals(ClusterStatus.OTHER_CLUSTER));
    if (!foreign.isEmpty()) {
      return "another cluster runs at the address of %s, which keeps routers from starting; a node"
              .formatted(Phrases.list(foreign))
          + " that has lost its data rejoins when it is wiped and has the others in cluster.seeds";
    }
    List<String> waiting = facts.nodesWaitingForDisk();
    if (!waiting.isEmpty() && waiting.containsAll(silent)) {
      return freeSpaceOn(waiting);
    }
    return silent.isEmpty()
        ? "check the nodes' network, and wait for the election"
        : "restart or reconnect " + Phrases.list(silent);
  }

  /** The remedy for nodes that wait for disk space. They could not start again without it. */
  static String freeSpaceOn(List<String> waiting) {
    return "free disk space on " + Phrases.list(waiting);
  }

  private void checkZones(Findings findings) {
    List<ZoneRisk> risks = ZoneRisk.of(cluster.map());
    if (!risks.isEmpty()) {
      String zone = risks.getFirst().zone();
      List<Integer> stopped =
          risks.stream().filter(risk -> risk.zone().equals(zone)).map(ZoneRisk::group).toList();
      findings.add(
          Problem.ZONE_RISK,
          WARNING,
          "the loss of %s would stop %s; REBALANCE STATUS shows whether replicas are moving"
              .formatted(
                  zone.isEmpty() ? "the nodes without a zone" : "zone " + zone,
                  Phrases.groups(stopped)));
    }
    List<NodeInfo> active = cluster.map().nodes().stream().filter(NodeInfo::isActive).toList();
    if (active.stream().map(NodeInfo::zone).filter(zone -> !zone.isEmpty()).distinct().count()
        > 1) {
      findings.add(
          Problem.ZONE_RISK,
          WARNING,
          active.stream().filter(n -> n.zone().isEmpty()).map(n -> facts.nodeName(n.id())).toList(),
          "node.zone is missing on {}, so one zone may hold a majority unnoticed; set it there");
    }
  }

  private List<String> silent(Predicate<ClusterStatus.Answer> wanted) {
    return cluster.nodes().stream()
        .filter(answer -> !answering.contains(answer.node().id()) && wanted.test(answer))
        .map(answer -> facts.nodeName(answer.node().id()))
        .toList();
  }

  private boolean holdsReplicas(int node) {
    return groups.stream().anyMatch(group -> group.replicaOn(node) != null);
  }

  private boolean hasSilentVoter(GroupInfo group) {
    return voters(group).stream().anyMatch(node -> !answering.contains(node));
  }

  private void checkLeaders(Findings findings, String remedy) {
    Set<Integer> stopped =
        groups.stream()
            .filter(group -> spare(group, answering) < 0)
            .map(GroupInfo::id)
            .collect(Collectors.toSet());
    boolean metaStopped = stopped.remove(GroupInfo.META);
    long count = stopped.size();
    if (mayLackLeaders() && cluster.hasTotals()) {
      long unled = groups.size() - cluster.totals().stream().mapToLong(GroupTotals::led).sum();
      long missing =
          groups.stream().mapToLong(group -> GroupTotals.signatureOf(group.id())).sum()
              - cluster.totals().stream().mapToLong(GroupTotals::signature).sum();
      metaStopped |= missing == GroupTotals.signatureOf(GroupInfo.META);
      count = Math.max(count, Math.min(groups.size() - 1, unled - (metaStopped ? 1 : 0)));
    } else if (mayLackLeaders()) {
      views.stream()
          .filter(view -> view.leader() == null)
          .forEach(view -> stopped.add(view.info().id()));
      metaStopped |= stopped.remove(GroupInfo.META);
      // A group that is being created or removed has no keys to serve.
      count = stopped.stream().filter(id -> cluster.map().slots().count(id) > 0).count();
    }
    if (count > 0) {
      findings.add(
          Problem.NO_LEADER,
          OUTAGE,
          "%s of %s cannot serve for lack of a majority or a leader; %s"
              .formatted(count, Phrases.count(groups.size() - 1, "group"), remedy));
    } else if (metaStopped) {
      findings.add(Problem.NO_LEADER, CRITICAL, "the meta group has no leader; " + remedy);
    }
  }

  /**
   * Whether a group may really lack a leader. The nodes' reports are up to a second apart, so
   * during a leadership transfer it can happen that no report names a leader. This method therefore
   * also requires that some replica reports having no leader, or that some node's report is
   * missing.
   */
  private boolean mayLackLeaders() {
    return answering.size() < cluster.nodes().size()
        || !facts.nodesWith(node -> !node.isKnown() || node.raft().leaderless() > 0).isEmpty();
  }

  private void checkNodes(Findings findings) {
    findings.add(
        Problem.NODE_ALONE,
        WARNING,
        facts.nodesWith(AvailabilityChecks::isAlone),
        "most other nodes are unreachable from {}; check the network");
    findings.add(
        Problem.CLOCK,
        WARNING,
        facts.nodesWith(node -> node.raft().slowClock() && !isAlone(node)),
        "the clock of {} runs slower than most others, so reads need an extra round trip");
    // Isolated nodes are excluded, because their isolation already explains why they receive no
    // reports from routers.
    if (facts.isNodePort()
        && facts
            .nodes()
            .map(NodeStatus::vitals)
            .allMatch(node -> node.routersLost() && !isAlone(node))) {
      findings.add(Problem.ROUTERS_DOWN, CRITICAL, "all routers are down; start a router");
    }
    long elections = facts.sumOfNodes(node -> node.raft().elections());
    if (elections > (long) ELECTIONS_PER_GROUP * groups.size()) {
      findings.add(
          Problem.ELECTIONS,
          WARNING,
          "there were "
              + elections
              + " recent elections without a restart; check the network and the load");
    }
  }

  private static boolean isAlone(NodeVitals node) {
    return 2 * node.raft().peersHeard() < node.raft().peers();
  }

  private void checkReplicas(Findings findings) {
    findings.add(
        Problem.REPLICAS_DIFFER,
        OUTAGE,
        views.stream()
            .filter(view -> view.agreement().verdict() == GroupView.Verdict.DIFFER)
            .map(view -> "group " + view.info().id())
            .toList(),
        "replicas of {} hold different data; take a backup");
    boolean differ = cluster.totals().stream().anyMatch(node -> node.checksumsDiffer() > 0);
    if (differ || facts.sumOfNodes(node -> node.raft().checksumMismatches()) > 0) {
      findings.add(
          Problem.REPLICAS_DIFFER,
          differ ? OUTAGE : CRITICAL,
          "replicas have had different checksums in the last hour; take a backup, and find the"
              + " group in the nodes' logs");
    }
    findings.add(
        Problem.REPLICA_QUARANTINED,
        CRITICAL,
        facts.nodesWith(node -> node.raft().quarantined() > 0),
        "replicas on {} have stopped serving, because their data is old or conflicting");
    findings.add(
        Problem.REPLICA_BEHIND,
        WARNING,
        facts.nodesWith(node -> node.raft().lagMillis() > LAG_MILLIS),
        "a replica lags by more than a minute in a group led by {}; NODES shows its node");
    findings.add(
        Problem.REPLICA_BEHIND,
        WARNING,
        cluster.progress().entrySet().stream()
            .filter(node -> node.getValue().phase() == NodeProgress.Phase.CATCHING_UP)
            .map(Map.Entry::getKey)
            .map(facts::nodeName)
            .toList(),
        "replicas on {} are catching up; NODES shows the progress");
  }

  /**
   * Whether some group has a majority that answers, but would lose it without the {@code excluded}
   * nodes.
   */
  boolean lacksMajorityWithout(Predicate<NodeVitals> excluded) {
    Set<Integer> rest = nodes(excluded.negate());
    return groups.stream()
        .anyMatch(group -> spare(group, answering) >= 0 && spare(group, rest) < 0);
  }

  private Set<Integer> nodes(Predicate<NodeVitals> wanted) {
    return cluster.nodes().stream()
        .filter(answer ->
            answer.status() == null
                ? links.isBehindFaultyLink(answer.node().id())
                : wanted.test(answer.status().vitals()))
        .map(answer -> answer.node().id())
        .collect(Collectors.toSet());
  }

  /** How many more nodes may fail before a group loses its majority. */
  int spareVoters() {
    return groups.stream().mapToInt(group -> spare(group, answering)).min().orElse(0);
  }

  private static int spare(GroupInfo group, Set<Integer> nodes) {
    List<Integer> voters = voters(group);
    return (int) voters.stream().filter(nodes::contains).count() - (voters.size() / 2 + 1);
  }

  private static List<Integer> voters(GroupInfo group) {
    return group.replicas().stream()
        .filter(replica -> replica.role() == GroupInfo.Role.VOTER)
        .map(GroupInfo.ReplicaInfo::node)
        .toList();
  }

  String serving() {
    int count = groups.size() - 1;
    return count == 1 ? "The group is serving" : "All " + count + " groups are serving";
  }

  /** The data of all shard groups that have a leader, each counted once. */
  long dataBytes() {
    return cluster.totals().stream().mapToLong(GroupTotals::dataBytes).sum()
        + views.stream()
            .filter(view -> view.leader() != null)
            .mapToLong(view -> view.leader().status().dataBytes())
            .sum();
  }
}
