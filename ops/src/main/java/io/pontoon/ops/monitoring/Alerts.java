package io.pontoon.ops.monitoring;

import static io.pontoon.ops.monitoring.PromQl.count;
import static io.pontoon.ops.monitoring.PromQl.max;
import static io.pontoon.ops.monitoring.PromQl.min;
import static io.pontoon.ops.monitoring.PromQl.sum;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.monitoring.Alert.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The alerts. They rest on sums by cluster, node or process, since series for each group end at
 * {@code metrics.groups-max}, and name no scrape job, which everybody calls otherwise. What a
 * rolling restart or a change of nodes brings with it is shorter than what they wait for.
 */
final class Alerts {
  private static final PromQl Q = new PromQl(List.of(), List.of());
  private static final String CLUSTER = "cluster";
  private static final String NODE = "cluster, node";

  /** In minutes. */
  private static final int DAY = 24 * 60;

  /** Rates over fewer commands than that say nothing. */
  private static final String SOME_TRAFFIC = "> 1";

  private final List<Alert> all = new ArrayList<>();
  private final int speed;

  private Alerts(int speed) {
    this.speed = speed;
  }

  /**
   * All of them.
   *
   * @param speed 1, or by how much every duration is shortened, for tests
   */
  static List<Alert> all(int speed) {
    Alerts alerts = new Alerts(speed);
    alerts.leaders();
    alerts.members();
    alerts.commands();
    alerts.locality();
    alerts.machines();
    alerts.replicas();
    alerts.versions();
    alerts.backups();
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

  /**
   * One node that knows no leader among others that do is cut off; when they are two, or when
   * nobody else is left, the groups have none.
   */
  private void leaders() {
    String leaderless = Q.gauge(MetricName.GROUPS_LEADERLESS) + " > bool 0";
    String share = PromQl.aggregate("avg", CLUSTER, leaderless);
    all.add(
        new Alert(
            "NoLeader",
            Severity.CRITICAL,
            Condition.of(sum(CLUSTER, leaderless), ">= 2").or(Condition.of(share, "> 0.5")),
            Duration.ofSeconds(30).dividedBy(speed),
            "Cluster {{ $labels.cluster }} has groups without a leader: their keys can be neither"
                + " read nor written."));
    warning(
        "NodeAlone",
        2,
        Condition.of(PromQl.aggregate("avg", NODE, Q.gauge(MetricName.PEER_HEARD)), "< 0.5")
            .or(
                Condition.of(Q.gauge(MetricName.GROUPS_LEADERLESS), "> 0")
                    .and(Condition.of(sum(CLUSTER, leaderless), "== 1"))),
        "Node {{ $labels.node }} of cluster {{ $labels.cluster }} does not hear most of the"
            + " others.");
    critical(
        "NextFailureStops",
        15,
        // While a group changes its leader nobody tells of it: that must not begin the wait anew.
        Condition.of(
            sum(CLUSTER, "max_over_time(" + Q.over(MetricName.GROUPS_CRITICAL, window(2)) + ")"),
            "> 0"),
        "Groups of cluster {{ $labels.cluster }} stop when one more node fails.");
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
        "Groups of cluster {{ $labels.cluster }} have elected {{ $value | humanize }} leaders each"
            + " in 15 minutes, though nothing was restarted.");
  }

  private void members() {
    warning(
        "NodeDown",
        5,
        Condition.of(
            max(CLUSTER, Q.gauge(MetricName.MAP_NODES))
                + " - "
                + count(CLUSTER, Q.gauge(MetricName.GROUPS)),
            "> 0"),
        "{{ $value }} nodes of cluster {{ $labels.cluster }} are down, or not scraped.");
    warning(
        "Restarts",
        0,
        Condition.of("changes(" + Q.over(MetricName.START_TIME, window(15)) + ")", ">= 3"),
        "{{ $labels.process }} of cluster {{ $labels.cluster }} was restarted {{ $value }} times"
            + " in 15 minutes.");
  }

  private void commands() {
    String answered = sum(CLUSTER, Q.rate(MetricName.COMMANDS, window(5)));
    Condition traffic = Condition.of(answered, SOME_TRAFFIC);
    String unknown = sum(CLUSTER, Q.increase(MetricName.INDETERMINATE, window(5)));
    String text =
        "Cluster {{ $labels.cluster }} could not tell clients what became of their writes.";
    critical(
        "WritesUnknown",
        2,
        Condition.of(
            unknown + " / " + sum(CLUSTER, Q.increase(MetricName.COMMANDS, window(5))), "> 0.001"),
        text);
    warning("WritesUnknown", 2, Condition.of(unknown, "> 0"), text);
    critical(
        "Failures",
        5,
        Condition.of(
                sum(CLUSTER, Q.rate(MetricName.COMMAND_FAILURES, window(5))) + " / " + answered,
                "> 0.01")
            .and(traffic),
        "{{ $value | humanizePercentage }} of the commands to cluster {{ $labels.cluster }} fail by"
            + " its own fault.");
    warning(
        "Slow",
        10,
        Condition.of(
                Q.quantile(
                    0.99,
                    MetricName.COMMAND,
                    window(5),
                    CLUSTER,
                    "command!~\"" + blocking() + "\""),
                "> 0.1")
            .and(traffic),
        "One in a hundred commands to cluster {{ $labels.cluster }} takes longer than"
            + " {{ $value | humanizeDuration }}.");
    warning(
        "ClientsRefused",
        0,
        Condition.of(Q.increase(MetricName.CLIENTS_REFUSED, window(5)), "> 0"),
        "Router {{ $labels.instance }} of cluster {{ $labels.cluster }} is at its limit and refuses"
            + " clients.");
  }

  /** Commands that may wait as long as their clients like. */
  static String blocking() {
    return CommandTable.standard().rows().stream()
        .filter(row -> row.has(CommandSpec.Flag.BLOCKING) && !row.isInternal())
        .map(row -> row.name().toLowerCase(Locale.ROOT))
        .sorted()
        .collect(Collectors.joining("|"));
  }

  private void machines() {
    String sync = Q.quantile(0.99, MetricName.WAL_FSYNC, window(5), NODE);
    String slow =
        "One in a hundred syncs of node {{ $labels.node }}'s log takes longer than"
            + " {{ $value | humanizeDuration }}; cluster {{ $labels.cluster }}.";
    critical("LogSyncSlow", 10, Condition.of(sync, "> 0.5"), slow);
    warning("LogSyncSlow", 10, Condition.of(sync, "> 0.1"), slow);
    String free =
        min(NODE, Q.gauge(MetricName.DISK_FREE)) + " / " + max(NODE, Q.gauge(MetricName.DISK_SIZE));
    String ahead =
        min(
            NODE,
            "predict_linear("
                + Q.over(MetricName.DISK_FREE, window(180))
                + ", "
                + minutes(240).toSeconds()
                + ")");
    String disk =
        "The disk of node {{ $labels.node }} of cluster {{ $labels.cluster }} is full, or will be.";
    critical("DiskFull", 1, Condition.of(free, "< 0.07"), disk);
    warning(
        "DiskFull",
        10,
        Condition.of(free, "< 0.2").or(new Condition(filling(free, ahead), List.of(free, ahead))),
        disk);
    String memory =
        max(NODE, Q.gauge(MetricName.DATA_BYTES))
            + " / ("
            + max(NODE, Q.gauge(MetricName.MEMORY_LIMIT))
            + " > 0)";
    critical(
        "MemoryFull",
        1,
        Condition.of(
            sum(CLUSTER, Q.increase(MetricName.COMMAND_FAILURES, window(5), "reason=\"oom\"")),
            "> 0"),
        "Cluster {{ $labels.cluster }} refuses writes, as its memory is full.");
    warning(
        "MemoryFull",
        10,
        Condition.of(memory, "> 0.85"),
        "The data of node {{ $labels.node }} of cluster {{ $labels.cluster }} takes"
            + " {{ $value | humanizePercentage }} of what it may.");
    warning(
        "Clock",
        5,
        Condition.of(Q.gauge(MetricName.LEASE_TRUSTED), "== 0"),
        "The clock of node {{ $labels.node }} of cluster {{ $labels.cluster }} runs slower than"
            + " most others: reads take longer.");
  }

  /** On a disk that is half empty a line through a short past means nothing. */
  private static String filling(String free, String ahead) {
    return "(" + ahead + ") < 0 and on (cluster, node) (" + free + ") < 0.5";
  }

  private void replicas() {
    warning(
        "ReplicaBehind",
        10,
        Condition.of(
            Q.gauge(MetricName.FOLLOWER_LAG_SECONDS),
            "> " + Duration.ofSeconds(60).dividedBy(speed).toSeconds()),
        "A group that node {{ $labels.node }} of cluster {{ $labels.cluster }} leads has a replica"
            + " that is {{ $value | humanizeDuration }} behind.");
    critical(
        "ReplicasDiffer",
        0,
        Condition.of(sum(CLUSTER, Q.increase(MetricName.CHECKSUM_MISMATCHES, window(60))), "> 0"),
        "Replicas of a group of cluster {{ $labels.cluster }} hold different data; the nodes' logs"
            + " name it.");
    String moved =
        sum(CLUSTER, Q.increase(MetricName.SLOTS_MIGRATED, window(30)))
            + " + "
            + sum(CLUSTER, "changes(" + Q.over(MetricName.REPLICAS_JOINING, window(30)) + ")");
    warning(
        "MoveStuck",
        30,
        Condition.of(max(CLUSTER, sum(NODE, Q.gauge(MetricName.PLACEMENT_PENDING))), "> 0")
            .and(Condition.of(moved, "== 0")),
        "Cluster {{ $labels.cluster }} has {{ $value }} slots and replicas to move, and none"
            + " moves.");
  }

  /** Pins take seconds, so what still spans groups after minutes needs an operator. */
  private void locality() {
    String spanning = sum(CLUSTER, Q.rate(MetricName.CROSS_GROUP_COMMANDS, window(5)));
    warning(
        "CrossGroupCommands",
        15,
        Condition.of(
                spanning + " / " + sum(CLUSTER, Q.rate(MetricName.COMMANDS, window(5))), "> 0.1")
            .and(Condition.of(spanning, "> 100")),
        "{{ $value | humanizePercentage }} of the commands to cluster {{ $labels.cluster }} span"
            + " shard groups and are slow; add a prefix rule or a hash tag for their keys.");
  }

  private void versions() {
    warning(
        "MixedVersions",
        120,
        Condition.of(
            count(CLUSTER, count("cluster, version", Q.gauge(MetricName.BUILD_INFO))), "> 1"),
        "Cluster {{ $labels.cluster }} runs {{ $value }} versions: an upgrade was not finished.");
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
        Condition.of("time() - " + last, "> " + minutes(2 * DAY).toSeconds())
            .and(Condition.of(last + " + " + failures, "> 0")),
        "Cluster {{ $labels.cluster }} has no recent backup.");
  }

  /** A certificate's days are not shortened for tests: its end is no time that they could set. */
  private void security() {
    String ends = Q.gauge(MetricName.CERTIFICATE_EXPIRY);
    String left = min("cluster, use", ends + " != 0") + " - time()";
    String text =
        "A certificate for the {{ $labels.use }} of cluster {{ $labels.cluster }} ends within ";
    critical(
        "CertificateEnds",
        10,
        new Condition("(" + left + ") < " + Duration.ofDays(1).toSeconds(), List.of(ends)),
        text + "a day, or has ended.");
    warning(
        "CertificateEnds",
        60,
        new Condition("(" + left + ") < " + Duration.ofDays(7).toSeconds(), List.of(ends)),
        text + "a week.");
    warning(
        "LoginsRefused",
        10,
        Condition.of(sum(CLUSTER, Q.increase(MetricName.AUTH_FAILURES, window(5))), "> 10"),
        "Cluster {{ $labels.cluster }} keeps refusing logins: a client has an old password, or"
            + " somebody guesses.");
  }
}
