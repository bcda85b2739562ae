package io.pontoon.router.health;

import io.pontoon.common.membership.Member;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SampleHistory;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.protocol.RouterVitals.Traffic;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.RouterFacts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Measures this router's vitals, reports them to the nodes, and gathers the facts for a verdict.
 * The router's first loop calls {@link #tick}; any thread may call the other methods.
 */
@NullMarked
public final class HealthMonitor {
  public static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration WINDOW = Duration.ofSeconds(RouterVitals.WINDOW_SECONDS);
  private static final Duration LOGIN_WINDOW = Duration.ofMinutes(5);

  private record Counters(Traffic traffic, long loginsRefused) {}

  /** How many slots and replicas have to move, and since when moves have been pending. */
  private record PendingMoves(long count, long since) {}

  private final RouterFacts router;
  private final long id;
  private final Supplier<List<Member>> members;
  private final SampleHistory<Counters> history;
  private final Restarts restarts = new Restarts();
  private final AtomicLong lastBackup = new AtomicLong();
  private volatile LongSupplier certificateExpiry = () -> 0;
  private volatile List<String> restarting = List.of();
  private volatile PendingMoves moves = new PendingMoves(0, 0);
  private volatile @Nullable HealthGauges gauges;
  private volatile long ticks;

  public HealthMonitor(RouterFacts router, long id, Supplier<List<Member>> members) {
    this.router = router;
    this.id = id;
    this.members = members;
    this.history =
        new SampleHistory<>(router.startedNanos(), new Counters(Traffic.NONE, 0), LOGIN_WINDOW);
  }

  public void certificateExpiry(LongSupplier unixSeconds) {
    certificateExpiry = unixSeconds;
  }

  /** Adds the verdict to the router's metrics. From now on the nodes are polled for it. */
  public void exportMetrics() {
    HealthGauges exported = new HealthGauges(router, this::verdict);
    router.metrics().table(exported);
    gauges = exported;
  }

  /** The nodes and routers that gossip shows; none at a node's client port. */
  public List<Member> members() {
    return members.get();
  }

  /** Judges the cluster by a status that the nodes have just sent. */
  public Verdict verdict(ClusterStatus cluster) {
    List<String> versions =
        members.get().stream()
            .filter(member -> member.state() == Member.State.ALIVE)
            .map(member -> member.about().version())
            .toList();
    boolean evictsAnyKey =
        router.evictionPolicy().evicts() && !router.evictionPolicy().sparesLasting();
    long now = router.clock().wallMillis() / 1_000;
    Map<Long, String> routers = new TreeMap<>();
    for (Member member : members.get()) {
      if (member.role() == Hello.Role.ROUTER) {
        routers.put(member.id(), member.about().clientHostPort());
      }
    }
    Verdict verdict =
        Diagnosis.of(
            new HealthFacts(
                cluster, vitals(), router.isNodePort(), versions, evictsAnyKey, now, routers));
    // Remember the time of the last backup. Routers and nodes pass that time to each other, so it
    // survives a rolling restart.
    lastBackup.accumulateAndGet(verdict.lastBackup(), Math::max);
    return verdict;
  }

  /** Called every {@link #TICK}. */
  public void tick(ClusterClient cluster, long now) {
    restarting = restarts.observe(members.get(), now);
    long tick = ticks + 1;
    ticks = tick;
    if (tick % RouterVitals.REPORT_SECONDS == 0) {
      history.add(now, counters());
      if (cluster.table() != null) {
        long pending = pendingMoves(cluster.table().map());
        moves = pending == moves.count ? moves : new PendingMoves(pending, now);
        cluster.admin().report(vitals());
      }
    }
    HealthGauges exported = gauges;
    if (exported != null) {
      exported.refreshIfDue(cluster, now);
    }
  }

  private static long pendingMoves(ClusterMap map) {
    return map.slots().differentFrom(map.ring().targets()).length
        + map.groups().stream()
            .flatMap(group -> group.replicas().stream())
            .filter(replica -> replica.role() != GroupInfo.Role.VOTER)
            .count();
  }

  private RouterVitals vitals() {
    long now = router.clock().monotonicNanos();
    Metrics metrics = router.metrics();
    Counters counters = counters();
    PendingMoves pending = moves;
    return new RouterVitals(
        id,
        ticks,
        counters.traffic.minus(history.before(now, WINDOW).traffic),
        counters.loginsRefused - history.before(now, LOGIN_WINDOW).loginsRefused,
        certificateExpiry.getAsLong(),
        Math.max(lastBackup.get(), metrics.sum(MetricName.BACKUP_SUCCESS)),
        metrics.sum(MetricName.BACKUP_FAILURES),
        pending.count == 0 ? 0 : (now - pending.since) / 1_000_000,
        restarting);
  }

  private Counters counters() {
    Metrics metrics = router.metrics();
    long slowNanos = Duration.ofMillis(Traffic.SLOW_MILLIS).toNanos();
    Traffic traffic =
        new Traffic(
            metrics.sum(MetricName.COMMANDS),
            metrics.sum(MetricName.COMMAND_FAILURES),
            metrics.count(MetricName.COMMAND_FAILURES, "oom"),
            metrics.sum(MetricName.INDETERMINATE),
            router
                .statistics()
                .sum(loop -> SingleWriterHistogram.countFrom(loop.total().buckets(), slowNanos)),
            metrics.sum(MetricName.CROSS_GROUP_COMMANDS),
            metrics.sum(MetricName.CLIENTS_REFUSED));
    return new Counters(traffic, metrics.sum(MetricName.AUTH_FAILURES));
  }
}
