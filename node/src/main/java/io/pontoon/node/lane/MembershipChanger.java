package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.replicas.ConfigReached;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.placement.ConfigSteps;
import io.pontoon.node.placement.ConfigSteps.Step;
import io.pontoon.node.raft.Status;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.Replica;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the configuration of each group that is led on this lane to what the cluster map says, one
 * step at a time. Only a few groups at once: a new replica takes disk and network capacity from the
 * others. Owned by the lane's thread.
 */
final class MembershipChanger {
  private static final Logger log = LoggerFactory.getLogger(MembershipChanger.class);

  private static final long LOOK_NANOS = 50_000_000;
  private static final long TELL_NANOS = 500_000_000;

  /** How many groups of one lane may have new replicas catching up at the same time. */
  private static final int CATCHING_UP_MAX = 4;

  /** A replica that lacks at most this many entries counts as caught up. */
  private static final long CAUGHT_UP_ENTRIES = 128;

  /** A learner that lags for this long is promoted anyway, so that a move under load ends. */
  private static final long LAG_WAIT_NANOS = 10_000_000_000L;

  /** A smaller index is built before a query would notice. */
  private static final long AWAITED_INDEX_BYTES = 1 << 20;

  /** Within this time a node's heartbeats tell that its learner is building indexes. */
  private static final long REPORT_NANOS = 1_000_000_000;

  /** By group and replica ID: since when a learner has had the log. */
  private final Map<Long, Long> caughtUpAt = new TreeMap<>();

  private final int nodeId;
  private final LaneContext parts;
  private final LaneReplicas replicas;
  private long lookedAt = Long.MIN_VALUE;
  private long toldAt = Long.MIN_VALUE;

  /** Whether some group's configuration differs from the map, or the map is new. */
  private boolean anyUnsteady;

  private ClusterMap map;

  MembershipChanger(int nodeId, LaneContext parts, LaneReplicas replicas) {
    this.nodeId = nodeId;
    this.parts = parts;
    this.replicas = replicas;
  }

  void mapChanged(ClusterMap changed) {
    map = changed;
    anyUnsteady = true;
  }

  /** A replica can start later than the map that names it, once its predecessor is deleted. */
  void replicaAdded() {
    anyUnsteady = map != null;
  }

  /** Called at every tick. */
  void tick(long now, long wallMillis) {
    if (!anyUnsteady || lookedAt != Long.MIN_VALUE && now - lookedAt < LOOK_NANOS) {
      return;
    }
    lookedAt = now;
    boolean tell = toldAt == Long.MIN_VALUE || now - toldAt >= TELL_NANOS;
    boolean told = false;
    int catchingUp = -1;
    boolean unsteady = false;
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      boolean isSteady = replica.info().isSteady();
      unsteady |= !isSteady;
      if (isSteady || !replica.leads()) {
        continue;
      }
      catchingUp = catchingUp < 0 ? catchingUp() : catchingUp;
      replica.time(now, wallMillis); // a hibernating replica's time may be old
      Step step = next(replica);
      switch (step) {
        case Step.Rest() -> {}
        case Step.Begin begin -> {
          if (!begin.addsLearners() || catchingUp < CATCHING_UP_MAX) {
            catchingUp += begin.addsLearners() ? 1 : 0;
            begin(replica, begin);
          }
        }
        case Step.TransferLeadership(int to) -> {
          replica.leadership().transfer(to);
          replicas.activate(replica);
        }
        case Step.Tell(GroupConfig config) -> {
          if (tell) {
            tell(map, replica.group(), config);
            told = true;
          }
        }
      }
    }
    anyUnsteady = unsteady;
    if (!unsteady) {
      caughtUpAt.clear();
    }
    toldAt = told ? now : toldAt;
  }

  private int catchingUp() {
    int groups = 0;
    for (int i = 0; i < replicas.size(); i++) {
      groups += replicas.at(i).leads() && isCatchingUp(replicas.at(i)) ? 1 : 0;
    }
    return groups;
  }

  /**
   * A replica that is not reachable takes no capacity, and one to be removed need not be waited
   * for.
   */
  private static boolean isCatchingUp(Replica replica) {
    int[] learners = replica.config().learners();
    Status status = learners.length == 0 ? null : replica.raftStatus();
    for (int learner : learners) {
      Status.Follower follower = find(status, learner);
      if (follower != null
          && follower.answering()
          && ConfigSteps.isWanted(replica.info(), learner)) {
        return true;
      }
    }
    return false;
  }

  /**
   * A learner that lacks few entries gets its vote when it could serve reads, unless the group
   * needs that vote now. Few entries can still be seconds of replication lag if they are large, and
   * reads at {@code ALL} would time out on such a voter.
   */
  private boolean mayVote(Replica leader, Status status, int learner) {
    if (status.followers().stream().anyMatch(each -> each.votes() && !each.answering())) {
      return true;
    }
    long since = caughtUpAt.computeIfAbsent((long) leader.group() << 32 | learner, _ -> lookedAt);
    long waited = lookedAt - since;
    return (waited >= LAG_WAIT_NANOS || !leader.tail().isLagging(learner))
        && hasIndexes(leader, learner, waited);
  }

  private boolean hasIndexes(Replica leader, int learner, long waitedNanos) {
    return leader.search().bytes() < AWAITED_INDEX_BYTES
        || (waitedNanos >= REPORT_NANOS
            && !parts.fitness().of(leader.info().nodeOf(learner)).has(Fitness.INDEXING_LEARNER));
  }

  private Step next(Replica replica) {
    Status status = replica.raftStatus();
    return ConfigSteps.next(
        replica.info(),
        status.config(),
        status.settled(),
        replica.replica(),
        new ConfigSteps.Peers() {
          @Override
          public boolean isReachable(int id) {
            return id == replica.replica()
                || find(status, id) != null && find(status, id).answering();
          }

          @Override
          public boolean isCaughtUp(int id) {
            return replica.isCaughtUp(id, CAUGHT_UP_ENTRIES) && mayVote(replica, status, id);
          }

          @Override
          public long match(int id) {
            return find(status, id) == null ? 0 : find(status, id).match();
          }
        });
  }

  private static Status.Follower find(Status status, int replica) {
    for (Status.Follower follower : status.followers()) {
      if (follower.replica() == replica) {
        return follower;
      }
    }
    return null;
  }

  private void begin(Replica replica, Step.Begin begin) {
    if (replica.proposeConfig(begin.change()).isEmpty()) {
      log.info(
          "group {}: {}, target configuration {}",
          replica.group(),
          begin.change(),
          replica.config());
      replicas.activate(replica);
    }
  }

  /** Sent to every node that may lead the meta group, and repeated until the map shows it. */
  private void tell(ClusterMap map, int group, GroupConfig config) {
    ConfigReached reached = new ConfigReached(group, config.encode());
    for (GroupInfo.ReplicaInfo replica : map.group(GroupInfo.META).replicas()) {
      if (replica.node() == nodeId) {
        parts.nodeMessageHandler().request(reached.change());
      } else if (replica.node() != GroupInfo.ReplicaInfo.NOWHERE) {
        ByteBuf frame = Frame.of(parts.allocator(), Frame.CONFIG_REACHED, reached);
        parts.links().send(replica.node(), frame);
      }
    }
  }
}
