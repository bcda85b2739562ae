package io.pontoon.ops.monitoring;

import static io.pontoon.ops.monitoring.PromQl.CLUSTER;
import static io.pontoon.ops.monitoring.PromQl.MIRROR;
import static io.pontoon.ops.monitoring.PromQl.NODE;
import static io.pontoon.ops.monitoring.PromQl.count;
import static io.pontoon.ops.monitoring.PromQl.max;
import static io.pontoon.ops.monitoring.PromQl.min;
import static io.pontoon.ops.monitoring.PromQl.on;
import static io.pontoon.ops.monitoring.PromQl.sum;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.monitoring.Alert.Severity;
import io.pontoon.router.health.Thresholds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The alerts. They rest on sums by cluster, node or process, since series for each group end at
 * {@code metrics.groups-max}, and name no scrape job, which everybody calls otherwise. What a
 * rolling restart or a change of nodes brings with it is shorter than what they wait for.
 */
final class Alerts {
  private static final PromQl Q = new PromQl(List.of(), List.of());

  /** The cluster, in a summary. */
  private static final String NAME =
      "{{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }}";

  private static final String OF_NODE = "node {{ $labels.node }} of cluster " + NAME;

  /** In minutes. */
  private static final int DAY = 24 * 60;

  private final List<Alert> all = new ArrayList<>();
  private final int speed;
  private final Health health;

  private Alerts(int speed) {
    this.speed = speed;
    this.health = new Health(Q, window(DAY));
  }

  /**
   * All of them.
   *
   * @param speed 1, or by how much every duration is shortened, for tests
   */
  static List<Alert> all(int speed) {
    Alerts alerts = new Alerts(speed);
    alerts.outages();
    alerts.leaders();
    alerts.members();
    alerts.commands();
    alerts.locality();
    alerts.disks();
    alerts.machines();
    alerts.replicas();
    alerts.versions();
    alerts.backups();
    alerts.archive();
    alerts.mirror();
    alerts.security();
    return List.copyOf(alerts.all);
  }

  private Duration minutes(int minutes) {
    return Duration.ofMinutes(minutes).dividedBy(speed);
  }

  private String window(int minutes) {
    return PromQl.time(minutes(minutes));
  }

  private void critical(String name, int minutes, Condition condition, String summary) {
    all.add(new Alert(name, Severity.CRITICAL, condition, minutes(minutes), summary));
  }

  private void warning(String name, int minutes, Condition condition, String summary) {
    all.add(new Alert(name, Severity.WARNING, condition, minutes(minutes), summary));
  }

  /** The second rule takes over before the history ends, and covers a cluster never scraped. */
  private void outages() {
    critical(
        "ClusterDown",
        1,
        new Condition(health.clusterDown(), List.of(health.clusters())),
        "All nodes of cluster " + NAME + " are down or cannot be scraped.");
    warning(
        "ClusterDown",
        15,
        new Condition(
            "absent_over_time(" + Q.over(MetricName.GROUPS, window(DAY - 60)) + ")", List.of()),
        "Prometheus has no metrics from any Pontoon node{{ with $labels.namespace }} in namespace"
            + " {{ . }}{{ end }}.");
    critical(
        "RoutersDown",
        1,
        new Condition(
            on(CLUSTER, health.routersDown(), "and", health.nodeCount()),
            List.of(health.routerCount())),
        "All routers of cluster " + NAME + " are down or cannot be scraped.");
  }

  private void leaders() {
    all.add(
        new Alert(
            "NoLeader",
            Severity.CRITICAL,
            health.noLeader(),
            Duration.ofSeconds(30).dividedBy(speed),
            "Cluster "
                + NAME
                + " has groups without a leader; their keys cannot be read or written."));
    warning(
        "NodeAlone",
        2,
        Condition.of(PromQl.aggregate("avg", NODE, Q.gauge(MetricName.PEER_HEARD)), "< 0.5")
            .or(
                Condition.of(max(NODE, Q.gauge(MetricName.GROUPS_LEADERLESS)), "> 0")
                    .and(Condition.of(health.nodesWithoutLeader(), "== 1"))),
        "Node {{ $labels.node }} of cluster " + NAME + " cannot reach most other nodes.");
    warning(
        "LinkFaulty",
        2,
        Condition.of(sum(CLUSTER, Q.gauge(MetricName.LINKS_FAULTY)), "> 0")
            .or(Condition.of(sum(CLUSTER, Q.gauge(MetricName.ROUTER_LINKS_FAULTY)), "> 0")),
        "Cluster " + NAME + " has a faulty link between running processes.");
    warning(
        "ZoneRisk",
        15,
        Condition.of(max(CLUSTER, Q.gauge(MetricName.GROUPS_ZONE_RISK)), "> 0"),
        "The loss of one zone would stop {{ $value }} groups of cluster " + NAME + ".");
    critical(
        "NextFailureStops",
        15,
        // While a group changes its leader nobody tells of it: that must not begin the wait anew.
        Condition.of(
            sum(CLUSTER, "max_over_time(" + Q.over(MetricName.GROUPS_CRITICAL, window(2)) + ")"),
            "> 0"),
        "Groups of cluster " + NAME + " will lose their majority if one more node fails.");
    Condition many =
        Condition.of(
            sum(CLUSTER, Q.increase(MetricName.ELECTIONS, window(15)))
                + " / clamp_min("
                + sum(CLUSTER, Q.gauge(MetricName.GROUPS_LED))
                + ", 1)",
            "> 3");
    warning(
        "Elections",
        5,
        many.and(
            Condition.of(
                "time() - " + max(CLUSTER, Q.gauge(MetricName.START_TIME)),
                "> " + minutes(20).toSeconds())),
        "Cluster "
            + NAME
            + " had {{ $value | humanize }} elections per group in 15 minutes without a restart.");
  }

  /** Nodes of an older release do not list the map's nodes; then missing ones are only counted. */
  private void members() {
    String down = on(CLUSTER, health.nodesMissingFromMap(), "or", health.nodeShortfall() + " > 0");
    warning(
        "NodeDown",
        5,
        new Condition(down, List.of(Q.gauge(MetricName.MAP_NODE_ACTIVE), health.nodeShortfall())),
        "{{ with $labels.node }}Node {{ . }}{{ else }}A node{{ end }} of cluster "
            + NAME
            + " is down or cannot be scraped.");
    warning(
        "Restarts",
        0,
        Condition.of(
            "changes(" + Q.over(MetricName.START_TIME, window(15)) + ")",
            ">= " + Thresholds.RESTARTS),
        "Process {{ $labels.process }} of cluster "
            + NAME
            + " restarted {{ $value }} times in 15 minutes.");
  }

  private void commands() {
    String unknown = sum(CLUSTER, Q.increase(MetricName.INDETERMINATE, window(5)));
    String text = "Writes to cluster " + NAME + " timed out with an unknown outcome.";
    critical(
        "WritesUnknown",
        2,
        Condition.of(
            unknown + " / " + sum(CLUSTER, Q.increase(MetricName.COMMANDS, window(5))),
            "> " + Thresholds.INDETERMINATE_RATIO),
        text);
    warning("WritesUnknown", 2, Condition.of(unknown, "> 0"), text);
    critical(
        "Failures",
        5,
        Condition.of(
                health.failures(window(5)) + " / " + health.commands(window(5)),
                "> " + Thresholds.FAILURE_RATIO)
            .and(health.hasTraffic(window(5))),
        "{{ $value | humanizePercentage }} of the commands to cluster "
            + NAME
            + " fail with server-side errors.");
    warning(
        "Slow",
        10,
        health.slow(window(5)),
        "p99 command latency of cluster " + NAME + " is {{ $value | humanizeDuration }}.");
    warning(
        "ClientsRefused",
        0,
        Condition.of(Q.increase(MetricName.CLIENTS_REFUSED, window(5)), "> 0"),
        "Router {{ $labels.instance }} of cluster "
            + NAME
            + " has reached maxclients and rejects connections.");
  }

  private void disks() {
    String sync = Q.quantile(0.99, MetricName.WAL_FSYNC, window(5), NODE);
    String slow = "p99 WAL fsync latency on " + OF_NODE + " is {{ $value | humanizeDuration }}.";
    critical("LogSyncSlow", 10, Condition.of(sync, "> " + Health.FSYNC_CRITICAL_SECONDS), slow);
    warning("LogSyncSlow", 10, Condition.of(sync, "> " + Health.FSYNC_SLOW_SECONDS), slow);
    String free = health.diskFree();
    String ahead =
        min(
            NODE,
            "predict_linear("
                + Q.over(MetricName.DISK_FREE, window(180))
                + ", "
                + minutes(240).toSeconds()
                + ")");
    // On a disk that is half empty, a short trend means nothing.
    String filling = on(NODE, ahead + " < 0", "and", free + " < 0.5");
    critical(
        "DiskFull",
        1,
        Condition.of(free, "< " + Thresholds.DISK_FULL),
        "The disk of " + OF_NODE + " has {{ $value | humanizePercentage }} free space.");
    // The gauges cover neither the volume of tiering.dir nor the large reserve of a small disk.
    critical(
        "DiskFull",
        1,
        Condition.of(health.failures(window(5), "reason=\"misconf\""), "> 0"),
        "Cluster " + NAME + " lacks disk space and rejects writes.");
    warning(
        "DiskFull",
        10,
        Condition.of(free, "< " + Thresholds.DISK_LOW).or(new Condition(filling, List.of(ahead))),
        "The disk of " + OF_NODE + " is nearly full, or will be full within 4 hours.");
    warning(
        "ColdReadsSlow",
        15,
        Condition.of(max(NODE, Q.gauge(MetricName.TIERING_WAIT)), "> " + Thresholds.COLD_WAIT),
        "The lanes of "
            + OF_NODE
            + " wait for cold values {{ $value | humanizePercentage }} of the time.");
  }

  private void machines() {
    critical(
        "MemoryFull",
        1,
        Condition.of(health.failures(window(5), "reason=\"oom\""), "> 0"),
        "Cluster " + NAME + " has reached its memory limit and rejects writes.");
    warning(
        "MemoryFull",
        10,
        Condition.of(health.memoryUsed(), "> " + Thresholds.MEMORY_HIGH),
        "Data on " + OF_NODE + " uses {{ $value | humanizePercentage }} of the memory limit.");
    String slack = max(NODE, Q.gauge(MetricName.MEMORY_SLACK));
    String data =
        "(%s > 0 or %s)"
            .formatted(
                max(NODE, Q.gauge(MetricName.TIERING_HOT)),
                max(NODE, Q.gauge(MetricName.DATA_BYTES)));
    warning(
        "MemoryFragmented",
        10,
        new Condition(slack + " > 2^27 > " + data + " / 2", List.of(slack, data)),
        "The store of "
            + OF_NODE
            + " keeps {{ $value | humanize1024 }}B of unused memory resident.");
    warning(
        "Clock",
        5,
        Condition.of(Q.gauge(MetricName.LEASE_TRUSTED), "== 0"),
        "The clock of "
            + OF_NODE
            + " runs slower than most others, so reads need an extra round trip.");
  }

  private void replicas() {
    warning(
        "ReplicaBehind",
        10,
        Condition.of(
            Q.gauge(MetricName.FOLLOWER_LAG_SECONDS),
            "> " + Duration.ofSeconds(60).dividedBy(speed).toSeconds()),
        "Replication lag is {{ $value | humanizeDuration }} in a group led by " + OF_NODE + ".");
    critical(
        "ReplicasDiffer",
        0,
        Condition.of(sum(CLUSTER, Q.increase(MetricName.CHECKSUM_MISMATCHES, window(60))), "> 0"),
        "Replicas in cluster " + NAME + " have different checksums; the node logs name the group.");
    warning(
        "NoRoom",
        5,
        Condition.of(max(CLUSTER, sum(NODE, Q.gauge(MetricName.PLACEMENT_BLOCKED))), "> 0"),
        "No node of cluster "
            + NAME
            + " has room for {{ $value }} replicas and slots that have to move.");
    warning(
        "HotSlot",
        10,
        Condition.of(max(CLUSTER + ", slot", Q.gauge(MetricName.HOT_SLOT)), "> 0.5"),
        "Slot {{ $labels.slot }} of cluster "
            + NAME
            + " takes more than half of a lane's time, and cannot be split.");
    critical(
        "ReplicaQuarantined",
        1,
        Condition.of(Q.gauge(MetricName.REPLICAS_QUARANTINED), "> 0"),
        "Replicas on " + OF_NODE + " have stopped serving: their data is old or conflicting.");
    String moved =
        sum(CLUSTER, Q.increase(MetricName.SLOTS_MIGRATED, window(30)))
            + " + "
            + sum(CLUSTER, "changes(" + Q.over(MetricName.REPLICAS_JOINING, window(30)) + ")");
    warning(
        "MoveStuck",
        30,
        Condition.of(max(CLUSTER, sum(NODE, Q.gauge(MetricName.PLACEMENT_PENDING))), "> 0")
            .and(Condition.of(moved, "== 0")),
        "Rebalancing of cluster "
            + NAME
            + " is stuck with {{ $value }} slots and replicas left to move.");
  }

  /** Pins take seconds, so what still spans groups after minutes needs an operator. */
  private void locality() {
    String spanning = health.crossGroup(window(5));
    warning(
        "CrossGroupCommands",
        15,
        Condition.of(
                spanning + " / " + health.commands(window(5)), "> " + Thresholds.CROSS_GROUP_RATIO)
            .and(Condition.of(spanning, "> " + Thresholds.CROSS_GROUP_PER_SECOND)),
        "{{ $value | humanizePercentage }} of the commands to cluster "
            + NAME
            + " span shard groups and are slow; add a prefix rule (LOCALITY SUGGESTIONS, LOCALITY"
            + " ADD) or a hash tag.");
    warning(
        "GroupOversized",
        30,
        oversizedGroup(),
        "Group {{ $labels.group }} of cluster "
            + NAME
            + " holds {{ $value | humanize1024 }}B, far more than the others; a prefix rule or hash"
            + " tag may put too many keys into one slot.");
  }

  /**
   * Slots are spread evenly, so a group with three times the mean size of the others has a huge
   * slot. That matters from a quarter of a node's memory limit, or from 1 GiB without a limit.
   */
  private static Condition oversizedGroup() {
    String size = max(CLUSTER + ", group", Q.gauge(MetricName.GROUP_DATA_BYTES, "group!=\"0\""));
    // size > 3 * (sum - size) / (count - 1), solved for size
    String skewed = "3 * " + sum(CLUSTER, size) + " / (" + count(CLUSTER, size) + " + 2)";
    String limit = Q.gauge(MetricName.MEMORY_LIMIT);
    String large =
        min(CLUSTER, limit + " > 0") + " / 4 or " + PromQl.group(CLUSTER, limit) + " * 2^30";
    String above = " > on (" + CLUSTER + ") group_left () ";
    return new Condition(
        size + above + "(" + skewed + ")" + above + "(" + large + ")",
        List.of(size, skewed, large));
  }

  private void versions() {
    warning(
        "MixedVersions",
        120,
        Condition.of(
            count(CLUSTER, count(CLUSTER + ", version", Q.gauge(MetricName.BUILD_INFO))), "> 1"),
        "Cluster " + NAME + " runs {{ $value }} versions; finish or roll back the upgrade.");
  }

  /**
   * A router forgets its last backup when it is replaced, so Prometheus is asked for its own
   * memory. A cluster of which nobody has tried to take one is left in peace.
   */
  private void backups() {
    String remembered = window(15 * DAY);
    String last =
        max(CLUSTER, "max_over_time(" + Q.over(MetricName.BACKUP_SUCCESS, remembered) + ")");
    String failures = sum(CLUSTER, Q.increase(MetricName.BACKUP_FAILURES, window(2 * DAY)));
    warning(
        "BackupOld",
        10,
        Condition.of("time() - " + last, "> " + Thresholds.BACKUP_AGE.dividedBy(speed).toSeconds())
            .and(Condition.of(last + " + " + failures, "> 0")),
        "Cluster " + NAME + " has no recent backup.");
  }

  /** Every node reports the archiver's state, so these also fire when the archiver is dead. */
  private void archive() {
    warning(
        "ArchiveBehind",
        1,
        Condition.of(
            max(CLUSTER, Q.gauge(MetricName.ARCHIVE_LAG)), "> " + Health.ARCHIVE_LAG_SECONDS),
        "The archive of cluster " + NAME + " is {{ $value | humanizeDuration }} behind.");
    warning(
        "ArchiveGap",
        0,
        Condition.of(max(CLUSTER, Q.increase(MetricName.ARCHIVE_GAPS, window(60))), "> 0"),
        "The archive of cluster " + NAME + " has a new gap; times inside it cannot be restored.");
    warning(
        "ArchiveBaseOld",
        10,
        Condition.of(
            max(CLUSTER, Q.gauge(MetricName.ARCHIVE_BASE_AGE)),
            "> " + Thresholds.BACKUP_AGE.dividedBy(speed).toSeconds()),
        "The archive of cluster " + NAME + " has no recent base.");
    warning(
        "StandbyBehind",
        5,
        Condition.of(
            max(CLUSTER, Q.gauge(MetricName.HEALTH_PROBLEM, "runbook=\"StandbyBehind\"")), "> 0"),
        "The standby cluster " + NAME + " is more than two minutes behind its source.");
    warning(
        "ArchiveVerifyFailed",
        0,
        newestVerificationFailed(),
        "The verification of the archive of cluster " + NAME + " has failed.");
    warning(
        "ArchiverMissing",
        10,
        archiverHasNotStarted(),
        "Cluster " + NAME + " should be archived, but its archiver has not started.");
  }

  /** Nodes learn of an archiver only when it starts, so Kubernetes must tell that one is wanted. */
  private static Condition archiverHasNotStarted() {
    String wanted =
        "label_replace(kube_deployment_spec_replicas{deployment=~\".+-archiver\"} > 0, \"service\","
            + " \"$1-metrics\", \"deployment\", \"(.+)-archiver\")";
    String enabled = max(CLUSTER, Q.gauge(MetricName.ARCHIVE_ENABLED));
    return new Condition(
        on("namespace, service", enabled + " == 0", "and", wanted), List.of(enabled));
  }

  /**
   * A verification needs no cluster, so only Kubernetes knows its result. The Job's name begins
   * like that of its release's metrics Service.
   */
  private static Condition newestVerificationFailed() {
    String starts = "kube_job_status_start_time{job_name=~\".+-verify-.+\"}";
    String failed =
        starts + " and on (namespace, job_name) kube_job_failed{condition=\"true\"} == 1";
    String newest =
        "max by (namespace, service) (label_replace(%s, \"service\", \"$1-metrics\","
            + " \"job_name\", \"(.+)-verify-.+\"))";
    String enabled = max(CLUSTER, Q.gauge(MetricName.ARCHIVE_ENABLED));
    return new Condition(
        on(
            "namespace, service",
            enabled + " > 0",
            "and",
            newest.formatted(failed) + " >= " + newest.formatted(starts)),
        List.of(enabled));
  }

  /**
   * The alert's value names the cause. A label would restart the wait whenever the cause changes,
   * as it does for a mirror that keeps failing while it loads.
   */
  private void mirror() {
    String ready = Q.gauge(MetricName.MIRROR_READY);
    String lag = Q.gauge(MetricName.MIRROR_LAG);
    String diskFull = Q.gauge(MetricName.MIRROR_DISK_FULL);
    String dumpErrors = Q.increase(MetricName.MIRROR_DUMP_ERRORS, window(2));
    String wasReady = "max_over_time(" + Q.over(MetricName.MIRROR_READY, window(60)) + ")";
    String isOld =
        "last_over_time(%s offset %s)"
            .formatted(Q.over(MetricName.MIRROR_READY, window(DAY)), window(60));
    List<String> causes =
        List.of(
            on(MIRROR, health.mirrors(), "unless", ready),
            diskFull + " > 0 or " + dumpErrors + " > 0",
            on(MIRROR, max(MIRROR, wasReady) + " == 0", "and", isOld),
            lag + " > " + Health.MIRROR_LAG_SECONDS + " and " + ready + " == 1");
    List<String> numbered = new ArrayList<>();
    for (String cause : causes) {
      numbered.add(PromQl.group(MIRROR, cause) + " * " + (numbered.size() + 1));
    }
    warning(
        "MirrorBehind",
        5,
        new Condition(
            String.join(" or ", numbered), List.of(ready, lag, diskFull, dumpErrors, wasReady)),
        "The mirror of cluster "
            + NAME
            + " {{ if eq $value 1.0 }}is down or cannot be scraped"
            + "{{ else if eq $value 2.0 }}is out of disk"
            + "{{ else if eq $value 3.0 }}has been loading for over an hour"
            + "{{ else }}is more than two minutes behind{{ end }}.");
  }

  /** A certificate's days are not shortened for tests: its end is no time that they could set. */
  private void security() {
    String ends = Q.gauge(MetricName.CERTIFICATE_EXPIRY);
    String left = min(CLUSTER + ", use", ends + " != 0") + " - time()";
    String text = "A TLS certificate for {{ $labels.use }} of cluster " + NAME + " expires within ";
    critical(
        "CertificateEnds",
        10,
        new Condition(
            "(" + left + ") < " + Thresholds.CERTIFICATE_CRITICAL.toSeconds(), List.of(ends)),
        text + "24 hours, or has expired.");
    warning(
        "CertificateEnds",
        60,
        new Condition(
            "(" + left + ") < " + Thresholds.CERTIFICATE_WARNING.toSeconds(), List.of(ends)),
        text + "7 days.");
    warning(
        "LoginsRefused",
        10,
        Condition.of(
            sum(CLUSTER, Q.increase(MetricName.AUTH_FAILURES, window(5))),
            "> " + Thresholds.LOGINS_REFUSED),
        "Authentication to cluster "
            + NAME
            + " keeps failing: an outdated password or a brute-force attempt.");
  }
}
