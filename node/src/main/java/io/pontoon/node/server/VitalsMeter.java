package io.pontoon.node.server;

import io.pontoon.common.membership.Member;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SampleHistory;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.protocol.NodeVitals.Syncs;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.placement.Plan;
import java.time.Duration;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Builds this node's {@link NodeVitals} from the same series that the alerts read. The file thread
 * takes the samples, so that no lane waits for the disk; lanes call the other methods.
 */
@NullMarked
final class VitalsMeter implements Lanes.Vitals {
  private static final Duration STEP = Duration.ofSeconds(RouterVitals.REPORT_SECONDS);
  private static final Duration WINDOW = Duration.ofSeconds(RouterVitals.WINDOW_SECONDS);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DISK_TREND = Duration.ofMinutes(30);
  private static final Duration ELECTION_WINDOW = Duration.ofMinutes(15);

  /** The wait for cold values is averaged over longer than most snapshots, which read them all. */
  private static final Duration COLD_WAIT_WINDOW = Duration.ofMinutes(5);

  /** Elections are expected for this long after a node has started. */
  private static final Duration RESTART = Duration.ofSeconds(30);

  private static final double HOT_SLOT_BUSY = 0.5;

  private record Counters(
      Syncs syncs,
      long elections,
      long mismatches,
      long gaps,
      long diskFree,
      double coldReadSeconds) {}

  private final NodePorts ports;
  private final Metrics metrics;
  private final Lanes lanes;
  private final LinkMonitor links;
  private final Supplier<List<Member>> members;
  private final Supplier<List<Plan.HotSlot>> hotSlots;
  private final SampleHistory<Counters> history;
  private final RouterReports routers = new RouterReports();
  private volatile long diskSize;
  private volatile long diskFree;
  private volatile double coldWait;
  private volatile LongSupplier certificateExpiry = () -> 0;
  private volatile long routersExpectedUntil;
  private volatile long lastRestartAt;
  private long newestIncarnation;
  private volatile boolean stopped;

  VitalsMeter(
      NodePorts ports,
      Metrics metrics,
      Lanes lanes,
      LinkMonitor links,
      Supplier<List<Member>> members,
      Supplier<List<Plan.HotSlot>> hotSlots) {
    this.ports = ports;
    this.metrics = metrics;
    this.lanes = lanes;
    this.links = links;
    this.members = members;
    this.hotSlots = hotSlots;
    measureDisk();
    long now = ports.clock().monotonicNanos();
    this.routersExpectedUntil = now;
    this.lastRestartAt = now;
    this.history = new SampleHistory<>(now, counters(), HOUR);
    metrics.reading(MetricName.TIERING_WAIT, "", () -> coldWait);
    metrics.gauge(MetricName.LINKS_FAULTY, () -> links.faultyLinks(members.get()));
  }

  void certificateExpiry(LongSupplier unixSeconds) {
    certificateExpiry = unixSeconds;
  }

  void start() {
    ports.files().schedule(this::sample, STEP.toNanos());
  }

  void stop() {
    stopped = true;
  }

  private void sample() {
    if (stopped) {
      return;
    }
    start();
    long now = ports.clock().monotonicNanos();
    measureDisk();
    Counters counters = counters();
    history.add(now, counters);
    measureColdWait(
        counters.coldReadSeconds - history.before(now, COLD_WAIT_WINDOW).coldReadSeconds);
    List<Member> all = members.get();
    if (hasRouter(all)) {
      routersExpectedUntil = now + Duration.ofDays(1).toNanos();
    }
    for (Member member : all) {
      if (member.role() == Hello.Role.NODE && member.about().incarnation() > newestIncarnation) {
        newestIncarnation = member.about().incarnation();
        lastRestartAt = now;
      }
    }
  }

  /** Measures the disk's size again, because a volume can be enlarged while the node runs. */
  private void measureDisk() {
    long size = ports.disk().totalBytes();
    diskFree = ports.disk().freeBytes();
    diskSize = size == Long.MAX_VALUE ? 0 : size;
  }

  /** Lanes without keys do not count, or they would hide a single group that waits for the disk. */
  private void measureColdWait(double seconds) {
    long used = lanes.all().stream().filter(lane -> lane.report().keys() > 0).count();
    coldWait = Math.min(1, seconds / (COLD_WAIT_WINDOW.toSeconds() * Math.max(1, used)));
  }

  private static boolean hasRouter(List<Member> members) {
    return members.stream()
        .anyMatch(each -> each.role() == Hello.Role.ROUTER && each.state() == Member.State.ALIVE);
  }

  private Counters counters() {
    return new Counters(
        new Syncs(syncsFrom(0), syncsFrom(Syncs.SLOW_MILLIS), syncsFrom(Syncs.VERY_SLOW_MILLIS), 0),
        metrics.sum(MetricName.ELECTIONS),
        metrics.sum(MetricName.CHECKSUM_MISMATCHES),
        metrics.sum(MetricName.ARCHIVE_GAPS),
        diskFree,
        metrics.read(MetricName.TIERING_READ_TIME).getSum());
  }

  private long syncsFrom(int millis) {
    return metrics.countFrom(MetricName.WAL_FSYNC, Duration.ofMillis(millis).toNanos());
  }

  @Override
  public void add(RouterVitals report, long now) {
    routers.add(report, now);
  }

  @Override
  public NodeVitals measure(NodeStatus status, long now) {
    Counters counters = counters();
    return new NodeVitals(
        Member.About.ownVersion(),
        lanes.memoryVitals(),
        disk(counters.syncs, now),
        raft(counters, now),
        placement(status.replicas()),
        counters.gaps - history.before(now, HOUR).gaps,
        certificateExpiry.getAsLong(),
        routersExpectedUntil - now > 0 && !hasRouter(members.get()),
        routers.lastBackup(),
        routers.recent(now),
        new NodeVitals.Links(lanes.heardPeers(), links.faults()));
  }

  private NodeVitals.Disk disk(Syncs syncs, long now) {
    Fitness fitness = lanes.fitness().own();
    Syncs before = history.before(now, WINDOW).syncs;
    boolean hasTrend = history.age(now).compareTo(DISK_TREND) > 0;
    long shrunk = hasTrend ? history.before(now, DISK_TREND).diskFree - diskFree : 0;
    return new NodeVitals.Disk(
        diskFree,
        diskSize,
        shrunk * HOUR.dividedBy(DISK_TREND),
        fitness.has(Fitness.DISK_FULL),
        new Syncs(
            syncs.count() - before.count(),
            syncs.slow() - before.slow(),
            syncs.verySlow() - before.verySlow(),
            fitness.syncMinMillis()),
        (int) (100 * coldWait));
  }

  private NodeVitals.Raft raft(Counters counters, long now) {
    DoubleSummaryStatistics heard = metrics.read(MetricName.PEER_HEARD);
    long calmNanos = now - lastRestartAt - RESTART.toNanos();
    Duration calm = Duration.ofNanos(Math.min(calmNanos, ELECTION_WINDOW.toNanos()));
    return new NodeVitals.Raft(
        (int) heard.getCount(),
        (int) heard.getSum(),
        (int) metrics.sum(MetricName.GROUPS_LEADERLESS),
        (int) metrics.sum(MetricName.GROUPS_CRITICAL),
        calm.isNegative() ? 0 : counters.elections - history.before(now, calm).elections,
        Math.round(1_000 * metrics.read(MetricName.FOLLOWER_LAG_SECONDS).getSum()),
        (int) metrics.sum(MetricName.REPLICAS_QUARANTINED),
        // Ignore untrusted leases right after a start, because the nodes' clocks are first compared
        // a few seconds later.
        !calm.isNegative() && metrics.sum(MetricName.LEASE_TRUSTED) == 0,
        counters.mismatches - history.before(now, HOUR).mismatches);
  }

  private NodeVitals.Placement placement(List<ReplicaStatus> replicas) {
    Optional<ReplicaStatus> largest =
        replicas.stream()
            .filter(replica -> replica.group() != GroupInfo.META)
            .max(Comparator.comparingLong(ReplicaStatus::dataBytes));
    return new NodeVitals.Placement(
        (int) metrics.sum(MetricName.PLACEMENT_BLOCKED),
        hotSlots.get().stream()
            .filter(hot -> hot.busy() > HOT_SLOT_BUSY)
            .map(Plan.HotSlot::slot)
            .toList(),
        largest.map(ReplicaStatus::group).orElse(0),
        largest.map(ReplicaStatus::dataBytes).orElse(0L));
  }
}
