package io.pontoon.node.lane;

import com.codahale.metrics.Counter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.heartbeat.ChecksumComparison;
import io.pontoon.node.heartbeat.ClockGuard;
import io.pontoon.node.heartbeat.ClusterClock;
import io.pontoon.node.heartbeat.ElectionGate;
import io.pontoon.node.heartbeat.FailureDetector;
import io.pontoon.node.heartbeat.GroupChecksum;
import io.pontoon.node.heartbeat.Heartbeat;
import io.pontoon.node.lane.capacity.EvictionBoard;
import io.pontoon.node.lane.capacity.EvictionDemand;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.capacity.GrowthClaims;
import io.pontoon.node.lane.capacity.NodeFitness;
import io.pontoon.node.lane.capacity.PeerHealth;
import io.pontoon.node.lane.capacity.PolicyComparison;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.lane.wire.PeerLinks;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heartbeat between this node and those that it shares groups with: one small frame each way
 * per interval, however many groups and lanes there are. One lane runs it and sends on its own
 * connections; heartbeats received on any lane are queued for that lane with their time of arrival.
 * Of the public methods only {@link #follow} and {@link #tick} belong to that lane's thread.
 */
public final class NodeHeartbeat {
  private static final Logger log = LoggerFactory.getLogger(NodeHeartbeat.class);

  /**
   * More than a thousand peers send in one interval; further heartbeats are dropped, and repeated
   * by their senders.
   */
  private static final int WAITING_MAX = 4096;

  /**
   * Settings of the heartbeat; times in nanoseconds.
   *
   * @param interval between two heartbeats to one node
   * @param silence after which a node counts as unreachable
   * @param promise how long a voter keeps from voting after it has supported a leader
   * @param driftPercent how far clocks' rates may differ
   * @param run a number that tells this node's runs apart, not 0
   */
  public record Settings(long interval, long silence, long promise, int driftPercent, long run) {}

  /** A wall clock that differs from the cluster's time by more than this is logged, ms. */
  private static final long FAR = 1_000;

  /** A reading of both clocks that takes longer was interrupted, and is not used. */
  private static final long READING_NANOS = 2_000_000;

  /**
   * Body of {@link Frame#HEARTBEAT}.
   *
   * @param told the cluster's time as the sender has it
   * @param checksums those that the sender has taken since the last one
   * @param troubles the sender's {@link Fitness}, with the two fields after it; older builds skip
   *     them
   * @param demand what the sender needs evicted
   * @param samples of the groups that the sender leads and the receiver hosts
   * @param token see {@link HeartbeatLeases}
   * @param logged the latest timestamp in the sender's logs; 0 from older builds
   * @param promise the sender's {@link Settings#promise}; 0 from older builds
   * @param growth the sender's room and claims
   * @param policy the sender's {@link PolicyComparison#code}; 0 from older builds
   */
  private record Message(
      Heartbeat heartbeat,
      long wallMillis,
      long told,
      List<GroupChecksum> checksums,
      int troubles,
      int syncMinMillis,
      int syncMaxMillis,
      EvictionDemand demand,
      List<EvictionBoard.Sample> samples,
      long token,
      long logged,
      long promise,
      GrowthClaims.Report growth,
      int policy) {}

  /** {@code message} is null when the connection broke. */
  private record Arrival(int node, Message message, long at) {}

  private final int self;
  private final Settings settings;
  private final Clock clock;
  private final ByteBufAllocator allocator;
  private final PeerLinks links;
  private final Metrics metrics;
  private final Quarantine quarantine;
  private ClusterMap followed;
  private final SingleWriterHistogram roundTrip;
  private final Counter mismatches;
  private final ChecksumComparison checksums = new ChecksumComparison();
  private final FailureDetector failureDetector;
  private final PeerPauses pauses = new PeerPauses();
  private final ClockGuard guard;
  private final HeartbeatLeases leases;
  private final ClusterClock time;
  private volatile ClusterClock.Time shown;
  private final ElectionGate electionGate = new ElectionGate();

  /** Whether this machine's wall clock was far off when that was last logged. */
  private boolean wallIsFar;

  /** The latest timestamp in this node's logs, on any lane. */
  private final AtomicLong logged = new AtomicLong(Long.MIN_VALUE);

  private final ArrayBlockingQueue<Arrival> arrived = new ArrayBlockingQueue<>(WAITING_MAX);

  /** Checksums that lanes have taken; one that finds no room is not compared. */
  private final ArrayBlockingQueue<GroupChecksum> taken = new ArrayBlockingQueue<>(WAITING_MAX);

  /** Replaced as a whole, so that any thread can read it. */
  private volatile TreeSet<Integer> peers = new TreeSet<>();

  /** Peers with a shorter election timeout. They could vote while a lease of this node lasts. */
  private final TreeSet<Integer> shorterPromises = new TreeSet<>();

  private long sentAt = Long.MIN_VALUE;
  private Runnable onLoss = () -> {};
  private @Nullable NodeFitness fitness;
  private @Nullable GrowthClaims growth;
  private IntFunction<@Nullable PeerChannel> bypass = _ -> null;
  private EvictionBoard evictions = new EvictionBoard();
  private volatile PeerHealth view = PeerHealth.ALL_WELL;

  /** How much faster each node's clock runs, in millionths; for status reports. */
  private volatile long[] rates = {};

  private volatile boolean leaseTrusted = true;

  /**
   * @param links of the lane that runs it
   */
  public NodeHeartbeat(
      int self,
      Settings settings,
      Clock clock,
      ByteBufAllocator allocator,
      PeerLinks links,
      Quarantine quarantine,
      Metrics metrics) {
    this.quarantine = quarantine;
    this.self = self;
    this.settings = settings;
    this.clock = clock;
    this.allocator = allocator;
    this.links = links;
    this.metrics = metrics;
    this.roundTrip = metrics.histogram(MetricName.HEARTBEAT_ROUND_TRIP);
    this.mismatches = metrics.sharedCounter(MetricName.CHECKSUM_MISMATCHES, "");
    this.failureDetector = new FailureDetector(settings.silence());
    this.leases = new HeartbeatLeases(settings);
    this.guard = new ClockGuard(settings.run(), settings.driftPercent());
    this.time = new ClusterClock(clock.monotonicNanos(), clock.wallMillis());
    this.shown = time.time();
    time.setVoter(false); // The first map tells.
    metrics.gauge(MetricName.LEASE_TRUSTED, () -> leaseTrusted ? 1 : 0);
  }

  /**
   * Sets what asks for an early call of {@link #tick} when a node may be lost; before the first
   * one.
   */
  public void onLoss(Runnable onLoss) {
    this.onLoss = onLoss;
  }

  /** Sets the state that heartbeats carry and keep current; before the first tick. */
  public void exchange(NodeFitness fitness, EvictionBoard evictions, GrowthClaims growth) {
    this.growth = growth;
    this.evictions = evictions;
    this.fitness = fitness;
  }

  /**
   * Sets where to find a second connection to a node; before the first tick. It gets a copy of each
   * heartbeat while large entries or snapshots may delay those on the first.
   */
  public void bypass(IntFunction<@Nullable PeerChannel> channels) {
    bypass = channels;
  }

  /** Whether the node has announced a pause that has not ended. Any thread. */
  public boolean isPaused(int node, long now) {
    return pauses.isPaused(node, now);
  }

  /** Whether these are the connections that heartbeats are sent on. */
  boolean usesLinks(PeerLinks links) {
    return this.links == links;
  }

  /** The nodes that this one exchanges heartbeats with. Any thread. */
  public IntStream peers() {
    return peers.stream().mapToInt(Integer::intValue);
  }

  /** Those of the {@link #peers} whose heartbeats arrive. Any thread. */
  public List<Integer> heardPeers() {
    return peers().filter(view::isHeard).boxed().toList();
  }

  /** The state of the other nodes, as of the last {@link #tick}. */
  public PeerHealth view() {
    return view;
  }

  /** The cluster's time, as of the last {@link #tick}. */
  ClusterClock.Time time() {
    return shown;
  }

  ElectionGate electionGate() {
    return electionGate;
  }

  /** The map has changed, and with it perhaps the nodes that this one shares groups with. */
  public void follow(ClusterMap map, long now) {
    followed = map;
    TreeSet<Integer> changed = new TreeSet<>();
    boolean isVoter = false;
    for (GroupInfo group : map.groups()) {
      GroupInfo.ReplicaInfo own = group.replicaOn(self);
      if (own != null) {
        checksums.hosts(group.id(), own.id());
        group.replicas().forEach(replica -> changed.add(replica.node()));
        isVoter |= own.role() != GroupInfo.Role.JOINING;
      }
    }
    time.setVoter(isVoter);
    changed.remove(self);
    changed.remove(GroupInfo.ReplicaInfo.NOWHERE);
    for (int node : peers) {
      if (!changed.contains(node)) {
        failureDetector.forget(node);
        guard.forget(node);
        shorterPromises.remove(node);
        leases.lost(node);
        forgetReports(node);
        time.forget(node);
        view = view.heard(node, true).clockTrusted(node, true);
      }
    }
    for (int node : changed) {
      failureDetector.expect(node, now);
      metrics.gauge(MetricName.CLOCK_RATE, Integer.toString(node), () -> rate(node));
      metrics.gauge(
          MetricName.PEER_HEARD, Integer.toString(node), () -> view.isHeard(node) ? 1 : 0);
    }
    peers = changed;
    judgeLease();
  }

  /** A heartbeat from another node, on any lane's thread. */
  public void onFrame(int node, ByteBuf body) {
    long at = clock.monotonicNanos();
    Message message = Frame.message(Message.class, body);
    if (leases.take(node, message.heartbeat, message.token, at)) {
      arrived.offer(new Arrival(node, message, at));
    }
  }

  /** Another node begins or ends a pause, on any lane's thread. */
  public void onPause(int node, ByteBuf body) {
    pauses.onPause(node, Frame.message(PeerPauses.Pause.class, body), clock.monotonicNanos());
  }

  /** Only on the lane that runs the heartbeat. */
  public ChecksumComparison checksums() {
    return checksums;
  }

  HeartbeatLeases leases() {
    return leases;
  }

  PeerPauses pauses() {
    return pauses;
  }

  /** A lane's logs hold timestamps up to this one, on any lane's thread. */
  public void onLogged(long stampMillis) {
    if (stampMillis > logged.get()) {
      logged.accumulateAndGet(stampMillis, Math::max);
    }
  }

  /** A replica of this node has taken a checksum, on any lane's thread. */
  void onChecksum(GroupChecksum checksum) {
    taken.offer(checksum);
  }

  /** A connection from another node broke, on any lane's thread. */
  public void onBroken(int node) {
    pauses.onBroken(node);
    arrived.offer(new Arrival(node, null, 0));
    onLoss.run();
  }

  long intervalNanos() {
    return settings.interval();
  }

  /** Handles the heartbeats received, and sends those that are due. Called at every tick. */
  public void tick(long now) {
    failureDetector.tick(now);
    for (GroupChecksum own = taken.poll(); own != null; own = taken.poll()) {
      checksums.taken(own);
      quarantineIfOutvoted(own);
    }
    for (Arrival arrival = arrived.poll(); arrival != null; arrival = arrived.poll()) {
      if (arrival.message == null) {
        if (failureDetector.broken(arrival.node)) {
          heard(arrival.node, false, "its connection closed");
        }
      } else if (peers.contains(arrival.node)) {
        onHeartbeat(arrival);
      }
    }
    tellTime(now);
    boolean due = sentAt == Long.MIN_VALUE || now - sentAt >= settings.interval() * 3 / 4;
    due |= growth != null && growth.tick();
    List<GroupChecksum> news = due ? checksums.next() : List.of();
    List<EvictionBoard.Sample> samples = due ? evictions.takeUnsent() : List.of();
    for (int node : peers) {
      if (pauses.isPaused(node, now) && failureDetector.isAlive(node)) {
        failureDetector.onHeartbeat(node, now);
      }
      if (failureDetector.expired(node, now)) {
        heard(node, false, "no heartbeat for " + settings.silence() / 1_000_000 + " ms");
      }
      if (due) {
        send(node, news, samples);
      }
    }
    if (due) {
      sentAt = now;
      publishRates();
    }
  }

  private void publishRates() {
    long[] current = new long[peers.isEmpty() ? 0 : peers.last() + 1];
    for (int node : peers) {
      current[node] = guard.rate(node);
    }
    rates = current;
  }

  private long rate(int node) {
    long[] current = rates;
    return node < current.length ? current[node] : 0;
  }

  private void tellTime(long now) {
    // The lane may have stalled since it read now, so the wall clock's reading is dated back.
    long before = clock.monotonicNanos();
    long wall = clock.wallMillis() - (before - now) / 1_000_000;
    if (clock.monotonicNanos() - before > READING_NANOS) {
      return;
    }
    time.onLogged(logged.get());
    double set = time.adjust(now, wall, peers.size());
    shown = time.time();
    if (time.isCompared()) {
      electionGate.open();
    }
    if (Math.abs(set) > FAR) {
      log.warn("the expiry clock was adjusted by {} ms to match the majority of nodes", set);
    }
    long ahead = wall - shown.millis(now);
    if (Math.abs(ahead) > FAR != wallIsFar) {
      wallIsFar = !wallIsFar;
      if (wallIsFar) {
        log.warn(
            "this machine's wall clock is {} s {} the expiry clock: it was changed, or differs from"
                + " most nodes. TTLs are not affected; check this machine's time synchronisation",
            Math.abs(ahead) / 1_000.0,
            ahead > 0 ? "ahead of" : "behind");
      } else {
        log.info("this machine's wall clock matches the expiry clock again");
      }
    }
  }

  private void onHeartbeat(Arrival arrival) {
    int node = arrival.node;
    Message message = arrival.message;
    Heartbeat heartbeat = message.heartbeat;
    long at = arrival.at;
    if (failureDetector.onHeartbeat(node, at)) {
      heard(node, true, "");
    }
    if (guard.onHeartbeat(node, heartbeat, at)) {
      judged(node, guard.trusts(node));
    }
    comparePromise(node, message.promise);
    long way = heartbeat.echoes(settings.run()) ? heartbeat.roundTrip(at) : -1;
    if (way >= 0) {
      roundTrip.record(way);
    }
    time.onHeartbeat(node, message.wallMillis, message.told, at, way);
    time.onLogged(message.logged);
    if (fitness != null) {
      fitness.told(
          node, new Fitness(message.troubles, message.syncMinMillis, message.syncMaxMillis));
    }
    if (growth != null) {
      growth.told(node, message.growth);
    }
    leases.heard(node, message.token);
    evictions.told(node, message.demand, message.samples, at);
    evictions.policies().compare(node, message.policy, at).ifPresent(log::warn);
    for (GroupChecksum told : message.checksums) {
      compare(node, told);
    }
  }

  private void comparePromise(int node, long promise) {
    boolean isShorter = promise != 0 && promise < settings.promise();
    if (isShorter ? shorterPromises.add(node) : shorterPromises.remove(node)) {
      view = view.clockTrusted(node, isTrusted(node));
      judgeLease();
      if (isShorter) {
        log.warn(
            "node {} has a shorter raft.election-timeout than this node: leases do not rely on it"
                + " until both have the same",
            node);
      }
    }
  }

  /** Whether leases may rely on this node's promises. */
  private boolean isTrusted(int node) {
    return guard.trusts(node) && !shorterPromises.contains(node);
  }

  private void compare(int node, GroupChecksum told) {
    if (checksums.differs(told)) {
      mismatches.inc();
      log.error(
          "the replicas of group {} here and on node {} have different data at index {}: do not"
              + " stop them, keep a copy of both data directories, and report a bug",
          told.group(),
          node,
          told.index());
    }
    GroupInfo group = hosted(told.group());
    GroupInfo.ReplicaInfo theirs = group == null ? null : group.replicaOn(node);
    if (theirs != null && theirs.role() != GroupInfo.Role.JOINING) {
      checksums.voted(node, told);
      quarantineIfOutvoted(told);
    }
  }

  /** A group with a replica on this node; null for any other. */
  private GroupInfo hosted(int id) {
    GroupInfo group = followed == null || id < 0 ? null : followed.group(id);
    return group == null || group.replicaOn(self) == null ? null : group;
  }

  private boolean isHostedBy(int node, int id) {
    GroupInfo group = hosted(id);
    return group != null && group.replicaOn(node) != null;
  }

  private void quarantineIfOutvoted(GroupChecksum at) {
    GroupInfo group = hosted(at.group());
    if (group != null && checksums.isOutvoted(at, group.replicas().size())) {
      quarantine.conflict(
          group.id(),
          group.replicaOn(self).id(),
          "a majority of its group has another checksum at index " + at.index());
    }
  }

  private void send(int node, List<GroupChecksum> news, List<EvictionBoard.Sample> samples) {
    long now = clock.monotonicNanos();
    PeerChannel second = leases.isLinkBusy(node, now) ? bypass.apply(node) : null;
    leases.bypassed(node, second != null);
    boolean isWritable = links.isWritable(node);
    if (isWritable || second != null) {
      Heartbeat heartbeat = guard.next(node, now);
      Fitness own = fitness == null ? Fitness.FIT : fitness.own();
      Message message =
          new Message(
              heartbeat,
              clock.wallMillis(),
              time.told(heartbeat.sent()),
              news,
              own.troubles(),
              own.syncMinMillis(),
              own.syncMaxMillis(),
              evictions.own(),
              samples.stream().filter(each -> isHostedBy(node, each.group())).toList(),
              leases.give(node, heartbeat, view.isHeard(node)),
              logged.get(),
              settings.promise(),
              growth == null ? GrowthClaims.Report.NONE : growth.reportTo(node),
              evictions.policies().code());
      if (second != null) {
        second.send(Frame.of(allocator, Frame.HEARTBEAT, message));
      }
      if (isWritable) {
        links.send(node, Frame.of(allocator, Frame.HEARTBEAT, message));
      }
    }
  }

  private void heard(int node, boolean heard, String why) {
    view = view.heard(node, heard);
    if (!heard) {
      leases.lost(node);
      time.forget(node);
      forgetReports(node);
    }
    if (heard) {
      log.info("node {} is reachable again", node);
    } else {
      log.info("node {} is unreachable: {}", node, why);
    }
  }

  private void forgetReports(int node) {
    if (fitness != null) {
      fitness.forget(node);
    }
    if (growth != null) {
      growth.told(node, GrowthClaims.Report.NONE);
    }
  }

  private void judged(int node, boolean trusted) {
    view = view.clockTrusted(node, isTrusted(node));
    judgeLease();
    String leases =
        leaseTrusted
            ? ""
            : "; most clocks drift from this one, so each STRONG read needs a round trip to a"
                + " majority";
    if (trusted) {
      log.info("node {}'s clock is trusted again{}", node, leases);
    } else {
      log.warn(
          "node {}'s clock has run at least {} % faster than this one's, more than raft.lease-drift"
              + " allows: leases do not rely on it{}",
          node, guard.fasterAtLeast(node) / 10_000.0, leases);
    }
  }

  private void judgeLease() {
    int trusted = 1;
    for (int node : peers) {
      trusted += isTrusted(node) ? 1 : 0;
    }
    leaseTrusted = trusted * 2 > peers.size() + 1;
  }
}
