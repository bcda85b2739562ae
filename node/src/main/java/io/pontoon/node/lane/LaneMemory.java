package io.pontoon.node.lane;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.EvictionBoard;
import io.pontoon.node.lane.capacity.EvictionDemand;
import io.pontoon.node.lane.capacity.EvictionTerms;
import io.pontoon.node.lane.capacity.GroupSizes;
import io.pontoon.node.lane.capacity.MemoryLimit;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.lane.wire.PeerLinks;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.replica.machine.KeyRanks;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * What a lane does while a node holds more data than it may: its leaders sample their keys for the
 * {@link EvictionBoard} and evict their share, or writes that need memory are refused.
 */
final class LaneMemory {
  /** With the copies for snapshots and migrations, data may take this multiple of its bound. */
  private static final double WITH_COPIES_MAX = 1.25;

  /**
   * Below this multiple of {@code memory.max} the copies decide nothing, and are not looked for.
   */
  private static final double NEARLY_FULL = 0.8;

  /** In so many ticks all leaders have sampled their keys once. */
  private static final int SAMPLING_TICKS = 6;

  private static final int SAMPLES_MAX = 64;

  /** Another node's demand is a heartbeat old, so only this part of it is followed. */
  private static final double OF_OTHERS = 1 / 3.0;

  /** A follower that lacks more entries has not seen the last evictions, and is not heeded. */
  private static final int LAG_MAX = 8;

  /** A slot's new group does not count it for twice this long after its arrival. */
  private static final long RECENT_MILLIS = 1_000;

  private static final long PAUSE_NANOS = 1_000_000_000;

  private record GroupLock(int group, long number) {}

  private final MemoryLimit limit;
  private final EvictionBoard board;
  private final LaneReplicas replicas;
  private final long idleTickNanos;

  private ClusterMap placed;
  private long now;
  private long wallMillis;
  private int nextSampled;

  /** After a pause, replicas do not know at once whether their groups have gone on without them. */
  private long outdatedUntil = Long.MIN_VALUE;

  /** What this lane has last told the limit that it uses. */
  private long reported;

  /** The map that the bound was last taken from; null as long as nothing is set. */
  private ClusterMap followed;

  private Eviction eviction = Eviction.NONE;
  private boolean full;

  /** The locks of all keys at the last tick; empty unless eviction was due. */
  private Set<GroupLock> groupLocks = Set.of();

  /** Whether copies take too much, which no eviction frees. */
  private boolean hopeless;

  /** {@code idleTickNanos}: the time between two ticks while all replicas hibernate. */
  LaneMemory(MemoryLimit limit, LaneReplicas replicas, long idleTickNanos) {
    this.idleTickNanos = idleTickNanos;
    this.limit = limit;
    this.board = limit.board();
    this.replicas = replicas;
  }

  void mapChanged(ClusterMap map) {
    if (placed == null || !map.hasSamePlaces(placed)) {
      placed = map;
      limit.follow(map);
    }
    boolean same =
        followed == null
            ? map.settings().revision() == 0
            : map.settings().equals(followed.settings())
                && map.version() == followed.version()
                && map.hasSamePlaces(followed);
    if (!same) {
      followed = map;
      limit.configure(map);
      measure(); // the very next write is under the new bound
    }
    limit.sizes().followSlots(map);
  }

  void tick(long now, long wallMillis) {
    if (limit.isShared() && this.wallMillis > 0 && now - this.now > idleTickNanos + PAUSE_NANOS) {
      outdatedUntil = now + PAUSE_NANOS;
    }
    this.now = now;
    this.wallMillis = wallMillis;
    limit.sizes().tick(now);
    if (!board.isIdle() && limit.policy().evicts()) {
      sample();
    }
    findBlockingLocks();
    EvictionTerms terms = measure();
    board.plan((long) Math.ceil(eviction.part() * limit.settledBytes()), terms, now);
  }

  /**
   * Only a lock that lasts from one tick to the next counts, so short ones keep writes throttled.
   */
  private void findBlockingLocks() {
    Set<GroupLock> held = new HashSet<>();
    for (int i = 0; eviction.part() > 0 && i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      long lock = replica.machine().lockOfAllKeys();
      if (lock >= 0 && expectsEviction(replica)) {
        held.add(new GroupLock(replica.group(), lock));
      }
    }
    limit.evictionBlocked(!Collections.disjoint(held, groupLocks), this);
    groupLocks = held;
  }

  private void sample() {
    for (int left = Math.ceilDiv(replicas.size(), SAMPLING_TICKS); left > 0; left--) {
      nextSampled = (nextSampled + 1) % replicas.size();
      Replica replica = replicas.at(nextSampled);
      if (replica.leads() && replica.group() != GroupInfo.META) {
        long time = Math.max(wallMillis, replica.machine().stamp());
        board.post(replica.group(), replica.machine().ranks(limit.policy(), time), now);
      }
    }
  }

  /** Between two ticks, because an index can multiply the memory that a write takes. */
  void measureIfLimited() {
    if (limit.isShared() || limit.exceeds(NEARLY_FULL, replicas.usedBytes() - reported)) {
      measure();
    }
  }

  /** Between two ticks, so that the node's figures of used and slack bytes agree. */
  void measureIfChangedBy(long bytes) {
    if (Math.abs(replicas.usedBytes() - reported) >= bytes) {
      measure();
    }
  }

  /** Returns the settings under which it has computed {@link #eviction}. */
  private EvictionTerms measure() {
    followLogs();
    long used = replicas.usedBytes();
    boolean isTight = limit.isShared() || limit.exceeds(NEARLY_FULL, used - reported);
    limit.uses(isTight ? useWithoutCopies(used) : new MemoryLimit.Use(used, used), this);
    reported = used;
    EvictionTerms terms = limit.terms();
    boolean evicts = terms.policy().evicts();
    double excess = evicts ? limit.excess(terms) : 0;
    eviction = excess > 0 ? terms.eviction(excess) : Eviction.NONE;
    // Reported below the bound too: another lane may be the first to see the node exceed it.
    limit.canEvict(evicts && limit.max() > 0 && canEvict(), this);
    full = evicts ? excess > 0 && !limit.canEvict() : limit.excess(terms) > 0;
    full |= limit.isMachineFull();
    // While eviction is behind, as after a burst or a lowered bound, writes wait for it.
    hopeless = limit.exceeds(WITH_COPIES_MAX, 0) && !awaitsEviction();
    return terms;
  }

  private void followLogs() {
    for (int i = 0; i < replicas.size(); i++) {
      if (replicas.at(i).machine() instanceof KeyspaceStateMachine keyspace) {
        limit.followLog(keyspace.settings().newest());
      }
    }
  }

  private MemoryLimit.Use useWithoutCopies(long used) {
    long settled = 0;

    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      long bytes = replica.settledBytes();
      settled += bytes;
      if (limit.isShared()) {
        limit.sizes().measured(replica.group(), measurement(replica, bytes));
      }
    }
    return new MemoryLimit.Use(used, settled);
  }

  private GroupSizes.Measurement measurement(Replica replica, long bytes) {
    if (now < outdatedUntil) {
      return new GroupSizes.Measurement(bytes, 0, false);
    }
    long term = replica.appliedTerm();
    boolean isRecent = Math.abs(wallMillis - replica.machine().stamp()) < RECENT_MILLIS;
    return new GroupSizes.Measurement(
        bytes,
        replica.leads() && term == replica.softState().term() ? term : 0,
        isRecent || replica.isAsleep());
  }

  /** Tells the neighbors the sizes of the groups that this node leads, on one of its lanes. */
  void announce(PeerLinks links, ByteBufAllocator allocator) {
    GroupSizes.Announcement sizes = limit.announcement();
    if (sizes != null) {
      links.sendAll(() -> Frame.of(allocator, Frame.GROUP_SIZES, sizes));
    }
  }

  private boolean expectsEviction(Replica replica) {
    return replica.leads() || board.expectsEviction(replica.group(), now);
  }

  private boolean canEvict() {
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      if (replica.machine().canEvict(limit.policy()) && expectsEviction(replica)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether writes must wait for eviction. They must not while a lock blocks it, because a router
   * sends in order, and the commit that ends the lock may be behind a waiting write.
   */
  boolean awaitsEviction() {
    return eviction.isBehind() && !limit.isEvictionBlocked();
  }

  /** Whether any node that shares a group with this one is at its limit. */
  boolean isEvicting() {
    return !board.isIdle();
  }

  /** The share of a replica that leads: the largest that a node of its group demands. */
  Eviction evictionOf(Replica replica) {
    EvictionTerms terms = limit.terms();
    if (board.isIdle() || !terms.policy().evicts()) {
      return Eviction.NONE;
    }
    KeyRanks ranks = board.ranksOf(replica.group());
    EvictionDemand demand = terms.ifCurrent(board.own());
    double bytes = demand.bytesOf(ranks);
    for (GroupInfo.ReplicaInfo member : replica.info().replicas()) {
      EvictionDemand theirs = terms.ifCurrent(board.demandOf(member.node()));
      double wanted = theirs.bytesOf(ranks) * OF_OTHERS;
      if (wanted > bytes
          && member.role() != GroupInfo.Role.JOINING
          && replica.isCaughtUp(member.id(), LAG_MAX)) {
        demand = theirs;
        bytes = wanted;
      }
    }
    if (bytes == 0) {
      return Eviction.NONE;
    }
    // The fewer keys are below the cutoff, the more must be sampled to find one.
    long samples = ranks.size() / ranks.countUpTo(demand.cutoff());
    return new Eviction(
        terms.policy(),
        Math.min(1, bytes / Math.max(1, replica.machine().usedBytes())),
        Math.clamp(samples, terms.samples(), SAMPLES_MAX),
        demand.cutoff());
  }

  /** Whether the node is over its bound and evicting keys does not help. */
  boolean isFull() {
    // A replica may have come to lead since the tick.
    return hopeless || full && (eviction == Eviction.NONE || !canEvict());
  }
}
