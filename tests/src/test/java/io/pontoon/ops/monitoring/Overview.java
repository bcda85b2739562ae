package io.pontoon.ops.monitoring;

import static io.pontoon.ops.monitoring.Dashboards.WINDOW;
import static io.pontoon.ops.monitoring.Panel.NODE_NAME;
import static io.pontoon.ops.monitoring.Panel.SITE;
import static io.pontoon.ops.monitoring.Panel.graph;
import static io.pontoon.ops.monitoring.PromQl.CLUSTER;
import static io.pontoon.ops.monitoring.PromQl.MIRROR;
import static io.pontoon.ops.monitoring.PromQl.NODE;
import static io.pontoon.ops.monitoring.PromQl.count;
import static io.pontoon.ops.monitoring.PromQl.group;
import static io.pontoon.ops.monitoring.PromQl.max;
import static io.pontoon.ops.monitoring.PromQl.min;
import static io.pontoon.ops.monitoring.PromQl.on;
import static io.pontoon.ops.monitoring.PromQl.sum;
import static io.pontoon.ops.monitoring.Scale.Color.BLUE;
import static io.pontoon.ops.monitoring.Scale.Color.GREEN;
import static io.pontoon.ops.monitoring.Scale.Color.ORANGE;
import static io.pontoon.ops.monitoring.Scale.Color.RED;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.monitoring.Panel.Query;
import io.pontoon.ops.monitoring.Panel.Unit;
import io.pontoon.ops.monitoring.Scale.Color;
import io.pontoon.router.health.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The first dashboard: whether users are affected, which node is at fault, and which runbook to
 * open. It has no node filter, since a cluster would look broken without its other nodes.
 */
@NullMarked
final class Overview {
  private static final PromQl Q = new PromQl(Dashboards.SELECTED, List.of());
  private static final Health HEALTH = new Health(Q, "1d");

  /** The time window of the status panels, independent of the dashboard's time range. */
  private static final String RECENT = "2m";

  private static final String NO_RUNBOOK = "";
  private static final String DISK_FULL = HEALTH.diskFree() + " < " + Thresholds.DISK_FULL;
  private static final String DISK_LOW = HEALTH.diskFree() + " < " + Thresholds.DISK_LOW;
  private static final String MEMORY_FULL = HEALTH.memoryUsed() + " >= 0.99";
  private static final String MEMORY_HIGH = HEALTH.memoryUsed() + " > " + Thresholds.MEMORY_HIGH;
  private static final String NO_LEADER = HEALTH.noLeader().expression();
  private static final String HEARD = HEALTH.heardByPeers() + " > 0.5";
  private static final String ISOLATED =
      on(NODE, HEALTH.nodesUp(), "and", HEALTH.heardByPeers() + " < 0.5");
  private static final String MISMATCHES =
      Q.increase(MetricName.CHECKSUM_MISMATCHES, "1h") + " > 0";
  private static final String FAILURE_RATIO =
      HEALTH.failures(RECENT) + " / (" + HEALTH.commands(RECENT) + " > 0)";

  /**
   * A state that a status panel can show. States are listed by priority, and a cluster or node is
   * in the first one whose expression returns a result for it.
   */
  private record State(String text, Color color, String runbook, String expression) {}

  private static final List<State> CLUSTER_STATES =
      List.of(
          new State("Yes: all nodes down", RED, "ClusterDown", HEALTH.clusterDown()),
          new State("Yes: no majority", RED, "NoLeader", NO_LEADER),
          new State("Yes: all routers down", RED, "RoutersDown", HEALTH.routersDown()),
          new State(
              "Yes: disk full",
              RED,
              "DiskFull",
              HEALTH.failures(RECENT, "reason=\"misconf\"") + " > 0"),
          new State(
              "Yes: memory full",
              RED,
              "MemoryFull",
              HEALTH.failures(RECENT, "reason=\"oom\"") + " > 0"),
          new State("Yes: commands fail", RED, "Failures", FAILURE_RATIO + " > 0.001"),
          new State("Possibly: replicas differ", RED, "ReplicasDiffer", MISMATCHES),
          new State("At risk: disk full", RED, "DiskFull", DISK_FULL),
          new State("At risk: memory full", RED, "MemoryFull", MEMORY_FULL),
          new State("Yes: high latency", ORANGE, "Slow", HEALTH.slow(RECENT).expression()),
          new State(
              "No, but a node is down",
              ORANGE,
              "NodeDown",
              HEALTH.nodesDown() + " or " + HEALTH.nodeShortfall() + " > 0"),
          new State("No, but a node is isolated", ORANGE, "NodeAlone", ISOLATED),
          new State("No, but disk space is low", ORANGE, "DiskFull", DISK_LOW),
          new State("No, but memory is low", ORANGE, "MemoryFull", MEMORY_HIGH),
          new State("No", GREEN, NO_RUNBOOK, HEALTH.nodesUp()));

  private static final List<State> NODE_STATES =
      List.of(
          new State("Not scraped", ORANGE, "NodeDown", on(NODE, HEALTH.nodesDown(), "and", HEARD)),
          new State("Down", RED, "NodeDown", HEALTH.nodesDown()),
          new State("Isolated", RED, "NodeAlone", ISOLATED),
          new State("Disk full", RED, "DiskFull", DISK_FULL),
          new State("Memory full", RED, "MemoryFull", MEMORY_FULL),
          new State(
              "Up, no leader", ORANGE, "NoLeader", Q.gauge(MetricName.GROUPS_LEADERLESS) + " > 0"),
          new State(
              "Slow disk",
              ORANGE,
              "LogSyncSlow",
              Q.quantile(0.99, MetricName.WAL_FSYNC, RECENT, NODE)
                  + " > "
                  + Health.FSYNC_SLOW_SECONDS),
          new State("Disk space low", ORANGE, "DiskFull", DISK_LOW),
          new State("Memory low", ORANGE, "MemoryFull", MEMORY_HIGH),
          new State("Up", GREEN, NO_RUNBOOK, HEALTH.nodesUp()));

  private Overview() {}

  static Dashboard dashboard() {
    return new Dashboard(
        "pontoon-overview",
        "Pontoon / Overview",
        "Are users affected, which node is at fault, and which runbook applies?",
        Stream.of(
                verdict(),
                traffic(),
                redundancy(),
                capacity(),
                history(),
                backups(),
                archive(),
                mirror(),
                search())
            .flatMap(List::stream)
            .toList(),
        List.of(
            new Query(
                "changes(" + Q.over(MetricName.START_TIME, WINDOW) + ") > 0",
                "{{process}} {{instance}} restarted"),
            new Query(
                sum(NODE, Q.increase(MetricName.ELECTIONS, WINDOW)) + " > 0",
                "node {{node}} started an election")));
  }

  private static List<Panel> verdict() {
    String clusters = firstState(CLUSTER, CLUSTER_STATES);
    return List.of(
        Panel.state(
                "Are users affected?",
                9,
                "The most serious current problem of each cluster. Errors and latency cover the"
                    + " last two minutes.")
            .with(clusters, SITE)
            .scaled(words(CLUSTER_STATES, State::text)),
        Panel.state("Runbook", 5, "The runbook for that problem. Click to open it.")
            .with(clusters, SITE)
            .scaled(
                words(
                    CLUSTER_STATES, state -> state.runbook().isEmpty() ? "None" : state.runbook())),
        Panel.state(
                "Firing alerts",
                10,
                "Click an alert to open its runbook. Requires Pontoon's alert rules in this"
                    + " Prometheus.")
            .with(firingAlerts(), SITE + " {{alertname}}")
            .scaled(
                Scale.of(GREEN)
                    .from(1, ORANGE)
                    .from(2, RED)
                    .word(0, "None", GREEN)
                    .word(1, "Warning", ORANGE)
                    .word(2, "Critical", RED)),
        Panel.state(
                "Nodes",
                24,
                "Each node's most serious problem. Click a node to open its runbook. On Kubernetes,"
                    + " node N is the pod with ordinal N-1.")
            .with(firstState(NODE, NODE_STATES), NODE_NAME)
            .scaled(words(NODE_STATES, State::text)));
  }

  /**
   * Builds the query that returns the first matching state as a number: 0 for the last state of the
   * list, which is the healthy one, 1 for the state before it, and so on.
   */
  private static String firstState(String by, List<State> states) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < states.size(); i++) {
      State state = states.get(i);
      String value = group(by, state.expression()) + " * " + (states.size() - 1 - i);
      parts.add(
          state.runbook().isEmpty()
              ? value
              : "label_replace(%s, \"runbook\", \"%s\", \"\", \"\")"
                  .formatted(value, Runbooks.panelId(state.runbook())));
    }
    return String.join(" or on (" + by + ") ", parts);
  }

  private static Scale words(List<State> states, Function<State, String> text) {
    Scale scale = Scale.NONE;
    List<State> ascending = states.reversed();
    for (int value = 0; value < ascending.size(); value++) {
      State state = ascending.get(value);
      if (value == 0 || ascending.get(value - 1).color() != state.color()) {
        scale = scale.from(value, state.color());
      }
      scale = scale.word(value, text.apply(state), state.color());
    }
    return scale;
  }

  private static String firingAlerts() {
    String by = CLUSTER + ", alertname";
    String firing =
        "ALERTS{alertstate=\"firing\",alertname=~\"Pontoon.+\","
            + String.join(",", Dashboards.SELECTED);
    String alerts =
        group(by, firing + ",severity=\"critical\"}") + " * 2 or " + group(by, firing + "}");
    return current(alerts, HEALTH.nodeCount() + " * 0");
  }

  /** For each known cluster, the first of these expressions with a result, or else "no data". */
  private static String current(String... expressions) {
    List<String> parts = new ArrayList<>();
    for (String expression : expressions) {
      parts.add("(" + expression + ")");
    }
    parts.add(HEALTH.clusters() + " * " + Scale.NO_DATA);
    return String.join(" or on (" + CLUSTER + ") ", parts);
  }

  private static List<Panel> traffic() {
    String clients = sum(CLUSTER, Q.gauge(MetricName.CLIENTS));
    return List.of(
        Panel.number("Commands", Unit.PER_SECOND, "Completed commands, including errors.")
            .with(whileServing(HEALTH.commands(RECENT) + " > 0"), SITE)
            .scaled(Scale.of(BLUE).word(Scale.NOT_APPLICABLE, "No traffic", BLUE)),
        Panel.number(
                "Error ratio",
                Unit.SHARE,
                "Share of commands that fail with a server-side error. Client errors do not count.")
            .with(whileServing(FAILURE_RATIO), SITE)
            .scaled(
                Scale.of(GREEN)
                    .from(0.001, ORANGE)
                    .from(Thresholds.FAILURE_RATIO, RED)
                    .word(Scale.NOT_APPLICABLE, "No traffic", BLUE)),
        Panel.number(
                "p99 latency", Unit.SECONDS, "Measured in the router, excluding blocking commands.")
            .with(whileServing(HEALTH.latency(0.99, RECENT) + " >= 0"), SITE)
            .scaled(
                Scale.of(GREEN)
                    .from(Health.LATENCY_SECONDS, ORANGE)
                    .from(1, RED)
                    .word(Scale.NOT_APPLICABLE, "No traffic", BLUE)),
        Panel.number("Clients", Unit.COUNT, "Connected to routers or directly to nodes.")
            .with(current(clients), SITE)
            .scaled(Scale.of(BLUE)),
        Panel.number(
                "Keys", Unit.COUNT, "Each key counts once. Unknown while a group has no leader.")
            .with(current(fromLeaders(MetricName.KEYS_LED)), SITE)
            .scaled(Scale.of(BLUE)),
        Panel.number("Routers up", Unit.COUNT, "Routers that Prometheus scrapes.")
            .with(
                current(
                    HEALTH.routerCount(),
                    "(" + HEALTH.routersDown() + ") * 0",
                    HEALTH.nodeCount() + " * " + Scale.NOT_APPLICABLE),
                SITE)
            .scaled(Scale.of(RED).from(1, GREEN).word(Scale.NOT_APPLICABLE, "Not used", BLUE)));
  }

  /**
   * Hides a rate when its process is gone. Otherwise the rate would outlive the process and look
   * current.
   */
  private static String whileServing(String rate) {
    String serving =
        on(CLUSTER, group(CLUSTER, Q.gauge(MetricName.CLIENTS)), "unless", HEALTH.routersDown());
    String idle = "(" + serving + ") * " + Scale.NOT_APPLICABLE;
    return current(on(CLUSTER, rate, "and", serving), idle);
  }

  /**
   * Sums a metric that only leaders report. The sum is hidden while a group has no leader, because
   * it would be misleadingly low.
   */
  private static String fromLeaders(MetricName name) {
    return on(CLUSTER, sum(CLUSTER, Q.gauge(name)), "unless", NO_LEADER);
  }

  private static List<Panel> redundancy() {
    String leaderless =
        on(
            CLUSTER,
            HEALTH.groupsNotLed()
                + " > 0 or "
                + max(CLUSTER, Q.gauge(MetricName.GROUPS_LEADERLESS)),
            "and",
            NO_LEADER);
    Scale noneIsGood = Scale.of(GREEN).from(1, ORANGE);
    return List.of(
        Panel.number(
                "Nodes down", Unit.COUNT, "Nodes of the cluster that Prometheus cannot scrape.")
            .with(
                current(
                    count(CLUSTER, HEALTH.nodesDown()),
                    "clamp_min(" + HEALTH.nodeShortfall() + ", 0)"),
                SITE)
            .scaled(noneIsGood.from(2, RED)),
        Panel.number(
                "Groups without a leader",
                Unit.COUNT,
                "Their keys cannot be read or written. Group counts include the meta group, so they"
                    + " can be one more than SHARDS lists.")
            .with(current(leaderless, HEALTH.nodesWithoutLeader() + " * 0"), SITE)
            .scaled(Scale.of(GREEN).from(1, RED)),
        Panel.number(
                "Groups at minimum quorum",
                Unit.COUNT,
                "They lose their majority if one more node fails. Includes the meta group. Unknown"
                    + " while a group has no leader.")
            .with(current(fromLeaders(MetricName.GROUPS_CRITICAL)), SITE)
            .scaled(noneIsGood),
        Panel.number(
                "Under-replicated groups",
                Unit.COUNT,
                "Groups with an unreachable replica; expected during a restart. Includes the meta"
                    + " group. Unknown while a group has no leader.")
            .with(current(fromLeaders(MetricName.GROUPS_DEGRADED)), SITE)
            .scaled(noneIsGood));
  }

  private static List<Panel> capacity() {
    String unlimited =
        group(CLUSTER, Q.gauge(MetricName.MEMORY_LIMIT)) + " * " + Scale.NOT_APPLICABLE;
    return List.of(
        Panel.number("Lowest free disk space", Unit.SHARE, "Among the nodes that are up.")
            .with(current(min(CLUSTER, HEALTH.diskFree())), SITE)
            .scaled(Dashboards.DISK_FREE),
        Panel.number(
                "Highest memory use",
                Unit.SHARE,
                "Data size as a share of the limit above which writes are rejected. There is no"
                    + " such limit if memory.policy may evict any key.")
            .with(current(max(CLUSTER, HEALTH.memoryUsed()), unlimited), SITE)
            .scaled(Dashboards.MEMORY_USED.word(Scale.NOT_APPLICABLE, "No limit", BLUE)));
  }

  private static List<Panel> history() {
    return List.of(
        graph("Command rate", Unit.PER_SECOND, "Completed commands, including errors.")
            .with(HEALTH.commands(WINDOW), SITE),
        graph(
                "Failed commands",
                Unit.PER_SECOND,
                "Server-side errors by error code. After INDETERMINATE, a write may or may not have"
                    + " been executed.")
            .with(
                sum(CLUSTER + ", reason", Q.rate(MetricName.COMMAND_FAILURES, WINDOW)),
                SITE + " {{reason}}"),
        graph(
                "Command latency",
                Unit.SECONDS,
                "Measured in the router, excluding blocking commands.")
            .with(HEALTH.latency(0.5, WINDOW), SITE + " p50")
            .with(HEALTH.latency(0.99, WINDOW), SITE + " p99")
            .scaled(Dashboards.LATENCY),
        graph("Node availability", Unit.COUNT, "1 while Prometheus scrapes the node, otherwise 0.")
            .with(HEALTH.nodesUp() + " or (" + HEALTH.nodesDown() + ") * 0", NODE_NAME),
        graph(
                "Free disk space",
                Unit.SHARE,
                "Writes are rejected before it reaches 0, because snapshots need space.")
            .with(HEALTH.diskFree(), NODE_NAME)
            .scaled(Dashboards.DISK_FREE),
        graph(
                "Memory use",
                Unit.SHARE,
                "Data size as a share of the limit. Empty without a limit, or if memory.policy may"
                    + " evict any key.")
            .with(HEALTH.memoryUsed(), NODE_NAME)
            .scaled(Dashboards.MEMORY_USED),
        Dashboards.crossGroupShare(HEALTH));
  }

  private static List<Panel> backups() {
    String last = max(CLUSTER, "max_over_time(" + Q.over(MetricName.BACKUP_SUCCESS, "15d") + ")");
    return List.of(
        graph(
                "Age of the last backup",
                Unit.SECONDS,
                "Time since a backup was last saved and verified. Empty if there was none in 15"
                    + " days.")
            .with("time() - (" + last + " > 0)", SITE),
        graph(
                "Failed backups",
                Unit.COUNT,
                "In the preceding 24 hours. The backup job's log has the cause.")
            .with(sum(CLUSTER, Q.increase(MetricName.BACKUP_FAILURES, "1d")), SITE),
        graph(
                "Age of the archive's newest base",
                Unit.SECONDS,
                "A restore replays the log since a base. 0 while archiving is off.")
            .with(max(CLUSTER, Q.gauge(MetricName.ARCHIVE_BASE_AGE)), SITE));
  }

  private static List<Panel> archive() {
    return Stream.of(
            graph(
                    "Archive lag",
                    Unit.SECONDS,
                    "Age of the newest point that can be restored. 0 while archiving is off.")
                .with(max(CLUSTER, Q.gauge(MetricName.ARCHIVE_LAG)), SITE)
                .scaled(Scale.of(GREEN).from(Health.ARCHIVE_LAG_SECONDS, ORANGE)),
            graph(
                    "Archive gaps and errors",
                    Unit.COUNT,
                    "In the preceding hour. Times inside a gap cannot be restored. A few void cuts"
                        + " are normal during a failover.")
                .with(lastHour(MetricName.ARCHIVE_GAPS), SITE + " gaps")
                .with(lastHour(MetricName.ARCHIVE_STORE_ERRORS), SITE + " store errors")
                .with(lastHour(MetricName.ARCHIVE_VOID_CUTS), SITE + " void cuts"),
            graph(
                    "Log waiting for the archive",
                    Unit.BYTES,
                    "When it reaches wal.bytes-max, the archive gets a gap.")
                .with(max(NODE, Q.gauge(MetricName.ARCHIVE_RETAINED)), NODE_NAME),
            graph(
                    "p99 write pause for the archive",
                    Unit.SECONDS,
                    "Writes wait briefly while all groups agree on a restorable point.")
                .with(Q.quantile(0.99, MetricName.ARCHIVE_HOLD, WINDOW, CLUSTER), SITE))
        .map(panel -> panel.wide(6))
        .toList();
  }

  private static List<Panel> mirror() {
    String name = SITE + " mirror {{mirror}}";
    return Stream.of(
            graph(
                    "Mirror lag",
                    Unit.SECONDS,
                    "Age of the last replayed cut; up to a minute without writes. The row is empty"
                        + " without a mirror.")
                .with(max(MIRROR, Q.gauge(MetricName.MIRROR_LAG)), name)
                .scaled(Scale.of(GREEN).from(Health.MIRROR_LAG_SECONDS, ORANGE)),
            graph(
                    "Mirror followers and resets",
                    Unit.COUNT,
                    "Resets are those of the preceding hour. After one, all followers load a dump.")
                .with(max(MIRROR, Q.gauge(MetricName.MIRROR_FOLLOWERS)), name + " followers")
                .with(max(MIRROR, Q.increase(MetricName.MIRROR_RESETS, "1h")), name + " resets"),
            graph(
                    "Mirror backlog",
                    Unit.BYTES,
                    "A follower that falls out of the backlog must load a dump.")
                .with(max(MIRROR, Q.gauge(MetricName.MIRROR_BACKLOG)), name + " backlog")
                .with(
                    max(MIRROR, Q.gauge(MetricName.MIRROR_FOLLOWER_LAG)),
                    name + " slowest follower"),
            graph("Mirror memory use", Unit.SHARE, "The mirror stops when its data reaches 100 %.")
                .with(
                    max(MIRROR, Q.gauge(MetricName.MIRROR_MEMORY))
                        + " / "
                        + max(MIRROR, Q.gauge(MetricName.MIRROR_MEMORY_LIMIT)),
                    name)
                .scaled(Dashboards.MEMORY_USED))
        .map(panel -> panel.wide(6))
        .toList();
  }

  private static List<Panel> search() {
    String queries = "command=~\"ft.(search|aggregate)\"";
    return Stream.of(
            graph(
                    "Search indexes",
                    Unit.BYTES,
                    "Every replica has its own. They count against maxmemory.")
                .with(max(NODE, Q.gauge(MetricName.SEARCH_INDEX_BYTES)), NODE_NAME),
            graph(
                    "Slots left to index",
                    Unit.COUNT,
                    "A backfill follows FT.CREATE, a restart or a slot move. Queries wait for it.")
                .with(max(NODE, Q.gauge(MetricName.SEARCH_UNINDEXED_SLOTS)), NODE_NAME),
            graph(
                    "Vectors not yet in a graph",
                    Unit.COUNT,
                    "Queries compare each of them, so they are slower until this is near 0.")
                .with(max(NODE, Q.gauge(MetricName.SEARCH_PENDING_VECTORS)), NODE_NAME),
            graph(
                    "p99 search latency",
                    Unit.SECONDS,
                    "In the router, with any wait for a backfill.")
                .with(
                    Q.quantile(0.99, MetricName.COMMAND, WINDOW, CLUSTER + ", command", queries),
                    SITE + " {{command}}"))
        .map(panel -> panel.wide(6))
        .toList();
  }

  /**
   * The increase of a counter in the last hour. It is not summed over nodes, because every node
   * counts the same events.
   */
  private static String lastHour(MetricName counter) {
    return max(CLUSTER, Q.increase(counter, "1h"));
  }
}
