package io.pontoon.node.lane;

import io.pontoon.common.probe.GrowingWait;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.raft.Status;
import io.pontoon.node.replica.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up a lane's leaderships while its node cannot serve well, and keeps its replicas from
 * winning elections meanwhile. The cluster map does not change, so this works without the
 * controller, and {@link LeaderTransfer} brings the leaderships back. Owned by the lane's thread.
 */
@NullMarked
final class LeaderHandover {
  private static final Logger log = LoggerFactory.getLogger(LeaderHandover.class);

  /** How long slowness must last before a handover, and the pause after one that has failed. */
  private static final long PATIENCE_NANOS = 1_000_000_000;

  /**
   * An unfit replica's election timer is slower by this factor. It still wins if no other replica
   * can.
   */
  private static final int ELECTION_SLOWDOWN = 3;

  /**
   * After a leader's death, how long an unfit node delays its own campaign, so that fitter nodes
   * can win the election.
   */
  private static final long HEAD_START_NANOS = 300_000_000;

  private static final long CAUGHT_UP_ENTRIES = 128;

  private static final long SLOW_LINK_PATIENCE_NANOS_MAX = 300_000_000_000L;

  private final int self;
  private final LaneContext parts;
  private final LaneReplicas replicas;

  /** When each group's next handover is due. */
  private final TreeMap<Integer, Pending> pending = new TreeMap<>();

  private record Pending(long due, long dueIfOnlySlow) {}

  /** Since when the node of each group's leader has been unreachable. */
  private final TreeMap<Integer, Long> leaderLostAt = new TreeMap<>();

  /**
   * How long links must be slow before a handover. It grows, because the leader's own traffic may
   * be the cause, and would then follow it from node to node.
   */
  private final GrowingWait slowLinkPatience =
      new GrowingWait(PATIENCE_NANOS, SLOW_LINK_PATIENCE_NANOS_MAX);

  private Fitness own = Fitness.FIT;
  private boolean mayBeUnfit;
  private long ticks;

  LeaderHandover(int self, LaneContext parts, LaneReplicas replicas) {
    this.self = self;
    this.parts = parts;
    this.replicas = replicas;
  }

  void tick(long now, long wallMillis) {
    ticks++;
    own = parts.fitness().own();
    mayBeUnfit = own.isTroubled() || parts.fitness().hasDoubtfulLinks(self);
    if (!mayBeUnfit) {
      pending.clear();
      leaderLostAt.clear();
      return;
    }
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      int successor = successor(replica, own);
      if (successor == 0) {
        pending.remove(replica.group());
      } else {
        handOverIfDue(replica, successor, now, wallMillis);
      }
    }
  }

  private void handOverIfDue(Replica replica, int successor, long now, long wallMillis) {
    Fitness fitness = inGroup(own, replica);
    int node = replica.info().nodeOf(successor);
    boolean isOnlySlow = fitness.hasOnlySlowerLinksThan(parts.fitness().of(node, replica.info()));
    Pending handover =
        pending.computeIfAbsent(
            replica.group(),
            _ ->
                new Pending(
                    own.refusesWrites() ? now : now + PATIENCE_NANOS,
                    now + slowLinkPatience.nanos(now)));
    if (now - (isOnlySlow ? handover.dueIfOnlySlow : handover.due) < 0) {
      return;
    }
    log.warn(
        "group {}: handing leadership to node {}, because this node cannot serve well: {}",
        replica.group(),
        node,
        fitness.describe());
    if (isOnlySlow) {
      slowLinkPatience.failed(now);
    }
    pending.put(
        replica.group(), new Pending(now + PATIENCE_NANOS, now + slowLinkPatience.nanos(now)));
    replica.time(now, wallMillis);
    replica.leadership().transfer(successor);
    replicas.activate(replica);
  }

  /**
   * Hands over all leaderships, because the lane is about to wait for disk space. It cannot bring a
   * follower up to date any more, so it chooses the one with the longest log.
   */
  void abdicateAll() {
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      if (replica.isClosed() || replica.raftStatus().role() != Ready.Role.LEADER) {
        continue;
      }
      Optional<Status.Follower> heir =
          replica.raftStatus().followers().stream()
              .filter(each -> each.votes() && isHeard(replica, each))
              .max(
                  Comparator.comparingLong(Status.Follower::match)
                      .thenComparing(each -> !isFull(replica, each)));
      if (heir.isPresent()) {
        log.warn(
            "group {}: handing leadership to node {}, because this lane waits for room",
            replica.group(),
            replica.info().nodeOf(heir.get().replica()));
        replica.leadership().abdicate(heir.get().replica());
      }
    }
  }

  private boolean isHeard(Replica replica, Status.Follower follower) {
    return parts.heartbeat().view().isHeard(replica.info().nodeOf(follower.replica()));
  }

  private boolean isFull(Replica replica, Status.Follower follower) {
    return parts.fitness().of(replica.info().nodeOf(follower.replica())).has(Fitness.DISK_FULL);
  }

  private Fitness inGroup(Fitness ofNode, Replica replica) {
    return parts.fitness().inGroup(ofNode, self, replica.info());
  }

  /**
   * Whether leadership will soon move to a node that can accept the writes which this node refuses.
   */
  boolean isImminent(Replica replica) {
    Fitness current = parts.fitness().own();
    return current.refusesWrites() && successor(replica, current) != 0;
  }

  /** Whether this tick should not count towards the replica's election timeout. */
  boolean defersElection(Replica replica) {
    return mayBeUnfit
        && (givesHeadStart(replica) || ticks % ELECTION_SLOWDOWN != 0)
        && !replica.leads()
        && anyBetterOff(replica, inGroup(own, replica));
  }

  /**
   * Whether this unfit replica should delay its campaign, so that other replicas can win. Slowing
   * its election timer is not enough, because the dead leader's lease may already have expired.
   */
  private boolean givesHeadStart(Replica replica) {
    int leader = replica.leaderNode();
    if (!(own.refusesWrites() || own.has(Fitness.INDEXING))
        || replica.leads()
        || leader <= 0
        || parts.heartbeat().view().isHeard(leader)) {
      leaderLostAt.remove(replica.group());
      return false;
    }
    long now = parts.clock().monotonicNanos();
    return now - leaderLostAt.computeIfAbsent(replica.group(), _ -> now) < HEAD_START_NANOS;
  }

  private boolean anyBetterOff(Replica replica, Fitness fitness) {
    if (!fitness.isTroubled()) {
      return false;
    }
    for (GroupInfo.ReplicaInfo other : replica.info().replicas()) {
      if (isBetterOff(replica, other, fitness)) {
        return true;
      }
    }
    return false;
  }

  private boolean isBetterOff(Replica replica, GroupInfo.ReplicaInfo other, Fitness fitness) {
    return parts.heartbeat().view().isHeard(other.node()) && isFitter(replica, other, fitness);
  }

  /**
   * Whether the other replica would serve more clients, even if its node's heartbeats are missing.
   * Their connection can be blocked while the group's own works, so that the leader keeps its
   * majority and no election replaces it. The links are still reported, unlike the node's troubles.
   */
  private boolean servesMore(Replica replica, GroupInfo.ReplicaInfo other, Fitness fitness) {
    return isFitter(replica, other, fitness)
        && fitness
            .reach()
            .servesFewerThan(parts.fitness().of(other.node(), replica.info()).reach());
  }

  private boolean isFitter(Replica replica, GroupInfo.ReplicaInfo other, Fitness fitness) {
    return other.id() != replica.replica()
        && other.role() != GroupInfo.Role.LEAVING
        && replica.config().isVoter(other.id())
        && fitness.yieldsTo(parts.fitness().of(other.node(), replica.info()));
  }

  /**
   * The replica that should lead instead; 0 if there is none. Equally fit candidates are spread
   * over the groups.
   */
  private int successor(Replica replica, Fitness ofNode) {
    if (!replica.leads()) {
      return 0;
    }
    Fitness fitness = inGroup(ofNode, replica);
    if (!fitness.isTroubled()
        || (fitness.has(Fitness.DISK_FULL)
            && fitness.reach().routersCut() == 0
            && !othersCanCommit(replica))) {
      return 0;
    }
    List<Integer> heard = caughtUp(replica, other -> isBetterOff(replica, other, fitness));
    List<Integer> able =
        heard.isEmpty() ? caughtUp(replica, other -> servesMore(replica, other, fitness)) : heard;
    if (able.isEmpty()) {
      return 0;
    }
    List<Integer> best = able.stream().filter(id -> !yieldsToAny(replica, id, able)).toList();
    List<Integer> chosen = best.isEmpty() ? able : best;
    int first = replica.info().replicas().getFirst().id();
    return chosen.contains(first)
        ? first
        : chosen.get(Integer.bitCount(replica.group()) % chosen.size());
  }

  /** The replicas that match, reply to the leader, and have nearly all of its log. */
  private static List<Integer> caughtUp(Replica replica, Predicate<GroupInfo.ReplicaInfo> filter) {
    return replica.info().replicas().stream()
        .filter(other -> replica.isCaughtUp(other.id(), CAUGHT_UP_ENTRIES) && filter.test(other))
        .map(GroupInfo.ReplicaInfo::id)
        .toList();
  }

  /** Whether a candidate would have to hand the leadership on to one of the others. */
  private boolean yieldsToAny(Replica replica, int candidate, List<Integer> others) {
    GroupInfo group = replica.info();
    Fitness theirs = parts.fitness().of(group.nodeOf(candidate), group);
    return others.stream()
        .anyMatch(id -> theirs.yieldsTo(parts.fitness().of(group.nodeOf(id), group)));
  }

  /** Whether a majority has disk space. Otherwise another leader could not accept writes either. */
  private boolean othersCanCommit(Replica replica) {
    int able = 0;
    for (Status.Follower follower : replica.raftStatus().followers()) {
      boolean isThere = follower.answering() && isHeard(replica, follower);
      able += follower.votes() && isThere && !isFull(replica, follower) ? 1 : 0;
    }
    return able * 2 > replica.config().voterCount();
  }
}
