package io.pontoon.node.lane;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.PeerHealth;
import io.pontoon.node.lane.replicas.CatchUps;
import io.pontoon.node.lane.replicas.LaneChecksums;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.lane.replicas.LeaderTransfer;
import io.pontoon.node.replica.Replica;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * The lane's periodic work. Replicas that are awake are ticked. Hibernating ones are only checked
 * about once a second for housekeeping that their state needs. When a node becomes unreachable or
 * reachable, the replicas that share a group with it are told, a few at each tick, so that they do
 * not all wake at once.
 */
final class LaneTicker {
  private static final long LOOK_NANOS = 1_000_000_000;
  private static final long FITNESS_NANOS = 200_000_000;

  /** A write that has not completed after this long counts as a sync of that duration. */
  private static final long STALLED_NANOS = 500_000_000;

  /**
   * In how many ticks all replicas are told of a change, and at least how many of them in one tick.
   */
  private static final int TOLD_IN_TICKS = 8;

  private static final int TOLD_AT_LEAST = 64;

  private final LaneContext parts;
  private final LaneReplicas replicas;
  private final LaneSnapshots snapshots;
  private final MembershipChanger configs;
  private final LeaderTransfer leads;
  private final LeaderHandover handover;
  private final CatchUps catchUps;
  private final LongUnaryOperator stalledNanos;
  private long fitnessAt;
  private final LaneChecksums checksums;
  private final LaneReports reports;
  private final boolean runsHeartbeat;

  private boolean begun;
  private long now;
  private long wallMillis;
  private int next;
  private int untold;
  private PeerHealth view = PeerHealth.ALL_WELL;

  /** The state of the peers that each replica was last told, by group. */
  private PeerHealth[] told = {};

  private final LaneMemory memory;

  /** {@code stalledNanos}: see {@link LaneLog#stalledNanos}. */
  LaneTicker(
      int nodeId,
      LaneContext parts,
      LaneReplicas replicas,
      LaneSnapshots snapshots,
      LaneReports reports,
      LongUnaryOperator stalledNanos) {
    this.parts = parts;
    this.replicas = replicas;
    this.snapshots = snapshots;
    this.reports = reports;
    this.checksums = new LaneChecksums(parts.heartbeat()::onChecksum);
    this.configs = new MembershipChanger(nodeId, parts, replicas);
    this.leads = new LeaderTransfer(nodeId, replicas, parts.fitness());
    this.handover = new LeaderHandover(nodeId, parts, replicas);
    this.catchUps = new CatchUps(replicas, snapshots::received);
    this.stalledNanos = stalledNanos;
    this.memory = new LaneMemory(parts.memory(), replicas, parts.heartbeat().intervalNanos());
    this.runsHeartbeat = parts.heartbeat().usesLinks(parts.links());
  }

  /** One tick; activates the replicas that have work. */
  void tick(long now, long wallMillis) {
    if (!begun) {
      begun = true;
      fitnessAt = now;
      this.now = now;
      measureIndexing();
    }
    long since = now - this.now;
    this.now = now;
    this.wallMillis = wallMillis;
    parts.heartbeat().leases().laneTicked(this, now);
    parts.links().findBusy(node -> parts.heartbeat().leases().onBusyLink(node, now));
    checksums.tick(now);
    memory.tick(now, wallMillis);
    if (runsHeartbeat) {
      memory.announce(parts.links(), parts.allocator());
    }
    snapshots.tick(now);
    pollPeers();
    measureFitness();
    handover.tick(now, wallMillis);
    long logged = Long.MIN_VALUE;
    for (int i = 0; i < replicas.awake(); i++) {
      Replica replica = replicas.awake(i);
      logged = Math.max(logged, replica.machine().stamp());
      replica.time(now, wallMillis);
      replica.onTick();
      replicas.activate(replica);
    }
    parts.heartbeat().onLogged(logged);
    checkHibernating(since);
    tickEvicting();
    configs.tick(now, wallMillis);
    leads.tick(now, wallMillis);
    reports.tick(now);
  }

  /** The coldest keys are often in hibernating groups, which must not wait for their next look. */
  private void tickEvicting() {
    for (int i = 0; memory.isEvicting() && i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      if (replica.isAsleep() && replica.leads() && memory.evictionOf(replica).part() > 0) {
        look(replica);
      }
    }
  }

  private void measureFitness() {
    if (now - fitnessAt >= FITNESS_NANOS) {
      fitnessAt = now;
      parts.fitness().measureWarmth();
      measureIndexing();
      CatchUps.Summary behind = catchUps.look(now);
      long stalled = stalledNanos.applyAsLong(now);
      int millis =
          stalled < STALLED_NANOS ? 0 : Math.clamp(stalled / 1_000_000, 0, Integer.MAX_VALUE);
      parts.fitness().lane(this, behind.voters() > 0, millis);
      parts.progress().lane(this, behind, now);
    }
  }

  private void measureIndexing() {
    boolean voters = false;
    boolean learners = false;
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      if (replica.search().isRestoring()) {
        boolean votes = replica.config().isVoter(replica.replica());
        voters |= votes;
        learners |= !votes;
      }
    }
    parts.fitness().restoresIndexes(this, voters, learners);
  }

  /** Between two ticks: tells the replicas concerned at once. */
  void listen(long now, long wallMillis) {
    if (begun) {
      long since = now - this.now;
      this.now = now;
      this.wallMillis = wallMillis;
      pollPeers();
      checkHibernating(since);
    }
  }

  private void pollPeers() {
    if (runsHeartbeat) {
      parts.heartbeat().tick(now);
    }
    PeerHealth current = parts.heartbeat().view();
    if (current == view) {
      return;
    }
    boolean sameClocks = current.trustsSameClocksAs(view);
    view = current;
    untold = replicas.size();
    if (!sameClocks) {
      tellAll(); // all at once: an untrusted lease must end now
    }
  }

  private void tellAll() {
    for (int i = 0; i < replicas.size(); i++) {
      updatePeers(replicas.at(i), now, wallMillis);
    }
    untold = 0;
  }

  private void checkHibernating(long since) {
    int size = replicas.size();
    long share = (size * Math.min(since, LOOK_NANOS) + LOOK_NANOS - 1) / LOOK_NANOS;
    int atOnce = Math.min(untold, Math.max(TOLD_AT_LEAST, size / TOLD_IN_TICKS));
    untold -= atOnce;
    for (int left = Math.max((int) share, atOnce); left > 0; left--) {
      next = next + 1 < size ? next + 1 : 0;
      look(replicas.at(next));
    }
  }

  private void look(Replica replica) {
    updatePeers(replica, now, wallMillis);
    if (replica.isAsleep()) {
      replica.time(now, wallMillis);
      if (replica.onTick()) {
        replicas.activate(replica);
      } else {
        replicas.recount(replica); // its tick may have returned idle memory to the system
      }
    }
  }

  /** A new replica, which knows nothing of the other nodes yet. */
  void added(Replica replica) {
    if (replica.group() >= told.length) {
      told = Arrays.copyOf(told, Math.max(replica.group() + 1, told.length * 2));
    }
    told[replica.group()] = PeerHealth.ALL_WELL;
    untold = replicas.size();
    configs.replicaAdded();
  }

  /** Tells a replica what has changed about the nodes of its group. */
  void updatePeers(Replica replica, long now, long wallMillis) {
    if (told[replica.group()] == view) {
      return;
    }
    told[replica.group()] = view;
    replica.time(now, wallMillis);
    for (GroupInfo.ReplicaInfo member : replica.info().replicas()) {
      int node = member.node();
      boolean heard = node != GroupInfo.ReplicaInfo.NOWHERE && view.isHeard(node);
      replica.onNode(member.id(), heard, view.isClockTrusted(node));
    }
    replicas.activate(replica);
  }

  /** The map has changed: groups may have replicas on other nodes now. */
  void mapChanged(ClusterMap map, long now) {
    if (runsHeartbeat) {
      parts.heartbeat().follow(map, now);
    }
    configs.mapChanged(map);
    memory.mapChanged(map);
    Arrays.fill(told, null);
    untold = replicas.size();
  }

  /** A replica has begun to compute a checksum. */
  void digesting(Replica replica) {
    checksums.add(replica);
  }

  /** Values have changed that users may wait to see. */
  void reportSoon() {
    reports.soon();
  }

  LaneReport report() {
    return reports.latest();
  }

  LeaderHandover handover() {
    return handover;
  }

  LaneMemory memory() {
    return memory;
  }
}
