package io.pontoon.ops.monitoring;

import static io.pontoon.ops.monitoring.PromQl.CLUSTER;
import static io.pontoon.ops.monitoring.PromQl.NODE;
import static io.pontoon.ops.monitoring.PromQl.aggregate;
import static io.pontoon.ops.monitoring.PromQl.count;
import static io.pontoon.ops.monitoring.PromQl.group;
import static io.pontoon.ops.monitoring.PromQl.max;
import static io.pontoon.ops.monitoring.PromQl.min;
import static io.pontoon.ops.monitoring.PromQl.on;
import static io.pontoon.ops.monitoring.PromQl.sum;

import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.protocol.NodeVitals.Syncs;
import io.pontoon.common.protocol.RouterVitals.Traffic;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The expressions and thresholds that alerts and dashboards share, so that they agree on what is
 * broken. A dead process reports nothing: it is found in the cluster map of the surviving nodes, or
 * in Prometheus's history.
 *
 * @param history for how long a cluster that is no longer scraped counts as down
 */
@NullMarked
record Health(PromQl q, String history) {
  static final int ARCHIVE_LAG_SECONDS = 60;
  static final double LATENCY_SECONDS = Traffic.SLOW_MILLIS / 1e3;
  static final double FSYNC_SLOW_SECONDS = Syncs.SLOW_MILLIS / 1e3;
  static final double FSYNC_CRITICAL_SECONDS = Syncs.VERY_SLOW_MILLIS / 1e3;

  /** An idle archive has a new cut only once a minute. */
  static final int MIRROR_LAG_SECONDS = 120;

  private static final String ROUTERS = "process!~\"(node|mirror).*\"";

  /** A mirror may run where its cluster is not scraped. */
  private static final String NOT_A_MIRROR = "process!~\"mirror.*\"";

  /** A query that returns 1 for each cluster that was scraped during the last {@code history}. */
  String clusters() {
    return group(
        CLUSTER, seen(MetricName.GROUPS) + " or " + seen(MetricName.BUILD_INFO, NOT_A_MIRROR));
  }

  private String seen(MetricName name, String... matchers) {
    return "last_over_time(" + q.over(name, history, matchers) + ")";
  }

  /** A query that returns 1 for each node that Prometheus scrapes successfully. */
  String nodesUp() {
    return group(NODE, q.gauge(MetricName.GROUPS));
  }

  String nodeCount() {
    return count(CLUSTER, nodesUp());
  }

  /** For each cluster, the number of its nodes minus the number that are scraped. */
  String nodeShortfall() {
    return max(CLUSTER, q.gauge(MetricName.MAP_NODES)) + " - " + nodeCount();
  }

  /** A query that returns 1 for each node that is active in the cluster map but not scraped. */
  String nodesMissingFromMap() {
    return on(
        NODE, byPeer("group", q.gauge(MetricName.MAP_NODE_ACTIVE) + " == 1"), "unless", nodesUp());
  }

  /**
   * A query that returns 1 for each node that is not scraped. If no node reports the cluster map,
   * it uses the nodes that were scraped earlier.
   */
  String nodesDown() {
    String gone = on(NODE, group(NODE, seen(MetricName.GROUPS)), "unless", nodesUp());
    String known = q.gauge(MetricName.MAP_NODE_ACTIVE) + " or " + nodeShortfall() + " <= 0";
    return on(NODE, nodesMissingFromMap(), "or", on(CLUSTER, gone, "unless", known));
  }

  /** For each node, the share of the other nodes that receive its heartbeats. */
  String heardByPeers() {
    return byPeer("avg", q.gauge(MetricName.PEER_HEARD));
  }

  /**
   * Aggregates the values that nodes report about each peer. The result's label {@code node} names
   * that peer, not a reporting node.
   */
  private static String byPeer(String how, String reports) {
    String peers = aggregate(how, CLUSTER + ", peer", reports);
    return max(NODE, "label_replace(" + peers + ", \"node\", \"$1\", \"peer\", \"(.*)\")");
  }

  String clusterDown() {
    return on(CLUSTER, clusters(), "unless", q.gauge(MetricName.GROUPS));
  }

  String routerCount() {
    return count(CLUSTER, q.gauge(MetricName.BUILD_INFO, ROUTERS));
  }

  /**
   * Finds clusters whose routers are all down. A cluster that never had a router is not included.
   */
  String routersDown() {
    return on(
        CLUSTER, group(CLUSTER, seen(MetricName.BUILD_INFO, ROUTERS)), "unless", routerCount());
  }

  /** For each mirror that was scraped during the last {@code history}, its last readiness. */
  String mirrors() {
    return seen(MetricName.MIRROR_READY);
  }

  /** For each cluster, the nodes that know no leader for one of their groups. */
  String nodesWithoutLeader() {
    return sum(CLUSTER, q.gauge(MetricName.GROUPS_LEADERLESS) + " > bool 0");
  }

  /** For each cluster, the groups that no scraped node leads. */
  String groupsNotLed() {
    return max(CLUSTER, q.gauge(MetricName.MAP_GROUPS))
        + " - "
        + sum(CLUSTER, q.gauge(MetricName.GROUPS_LED));
  }

  /**
   * The condition that some group has no leader. It holds if two nodes, or most nodes, know no
   * leader for a group. A single such node is merely isolated.
   *
   * <p>In a large cluster, a leaderless group may have too few replicas left to report it. So the
   * condition also holds if there are fewer leaders than groups while two nodes are unreachable.
   * Counting leaders alone would raise a false alarm for a leader that is merely not scraped.
   */
  Condition noLeader() {
    String share = aggregate("avg", CLUSTER, q.gauge(MetricName.GROUPS_LEADERLESS) + " > bool 0");
    return Condition.of(nodesWithoutLeader(), ">= 2")
        .or(Condition.of(share, "> 0.5"))
        .or(
            Condition.of(groupsNotLed(), "> 0")
                .and(Condition.of(sum(CLUSTER, heardByPeers() + " < bool 0.5"), ">= 2")));
  }

  /** For each node, the share of its disk that is free. */
  String diskFree() {
    return min(NODE, q.gauge(MetricName.DISK_FREE))
        + " / "
        + max(NODE, q.gauge(MetricName.DISK_SIZE));
  }

  /**
   * For each node, the share of its memory limit that the data uses. On a tiered node it is at
   * least the share of {@code memory.max} that cannot go cold. Nodes without a limit have no
   * result.
   */
  String memoryUsed() {
    String ofLimit = share(MetricName.DATA_BYTES, MetricName.MEMORY_LIMIT);
    String fixed = share(MetricName.TIERING_FIXED, MetricName.TIERING_MEMORY_MAX);
    return "(" + fixed + " > " + ofLimit + " or " + ofLimit + ")";
  }

  private String share(MetricName part, MetricName whole) {
    return max(NODE, q.gauge(part)) + " / (" + max(NODE, q.gauge(whole)) + " > 0)";
  }

  String commands(String window) {
    return sum(CLUSTER, q.rate(MetricName.COMMANDS, window));
  }

  String failures(String window, String... matchers) {
    return sum(CLUSTER, q.rate(MetricName.COMMAND_FAILURES, window, matchers));
  }

  String crossGroup(String window) {
    return sum(CLUSTER, q.rate(MetricName.CROSS_GROUP_COMMANDS, window));
  }

  /**
   * A quantile of command latency. Excludes blocking commands, which wait for as long as their
   * clients ask.
   */
  String latency(double quantile, String window) {
    String blocking =
        CommandTable.standard().rows().stream()
            .filter(row -> CommandCost.asksToWait(row) && !row.isInternal())
            .map(row -> row.name().toLowerCase(Locale.ROOT))
            .sorted()
            .collect(Collectors.joining("|"));
    return q.quantile(
        quantile, MetricName.COMMAND, window, CLUSTER, "command!~\"" + blocking + "\"");
  }

  /** Whether there are enough commands for ratios and quantiles to be meaningful. */
  Condition hasTraffic(String window) {
    return Condition.of(commands(window), "> 1");
  }

  Condition slow(String window) {
    return Condition.of(latency(0.99, window), "> " + LATENCY_SECONDS).and(hasTraffic(window));
  }
}
