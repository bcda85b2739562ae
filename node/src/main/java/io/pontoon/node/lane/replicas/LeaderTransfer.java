package io.pontoon.node.lane.replicas;

import io.pontoon.common.probe.GrowingWait;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.capacity.NodeFitness;
import io.pontoon.node.raft.Status;
import io.pontoon.node.replica.Replica;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of each group that is led on this lane, but should be led elsewhere, to
 * the replica that the cluster map names first. At once when the map has just changed to name it,
 * since then a user or the controller wants it; otherwise only after that replica has been healthy
 * for a while and its process is warm, so that an unstable one does not move the leadership to and
 * fro. A replica whose node is unfit to lead gets nothing. Owned by the lane's thread.
 */
public final class LeaderTransfer {
  private static final Logger log = LoggerFactory.getLogger(LeaderTransfer.class);
  private static final long LOOK_NANOS = 200_000_000;
  private static final long HEALTHY_NANOS = 5_000_000_000L;
  private static final long HEALTHY_NANOS_MAX = 300_000_000_000L;
  private static final long CAUGHT_UP_ENTRIES = 128;

  private final int self;
  private final LaneReplicas replicas;
  private final NodeFitness fitness;
  private long lookedAt = Long.MIN_VALUE;

  /**
   * For groups that should be led elsewhere: the replica that the map names, and when it will have
   * been healthy for long enough.
   */
  private final TreeMap<Integer, Candidate> candidates = new TreeMap<>();

  private record Candidate(int replica, long due) {}

  /** How long each node must be healthy. It grows each time that leadership returns to the node. */
  private final TreeMap<Integer, GrowingWait> waits = new TreeMap<>();

  /** The preferred node of each group that it has led, and whether it has lost that leadership. */
  private final TreeMap<Integer, Tenure> tenures = new TreeMap<>();

  private record Tenure(int node, boolean isLost) {}

  /** The replica that the map named first at the last check, by group. */
  private final TreeMap<Integer, Integer> named = new TreeMap<>();

  public LeaderTransfer(int self, LaneReplicas replicas, NodeFitness fitness) {
    this.self = self;
    this.fitness = fitness;
    this.replicas = replicas;
  }

  /** Called at every tick. */
  public void tick(long now, long wallMillis) {
    if (lookedAt != Long.MIN_VALUE && now - lookedAt < LOOK_NANOS) {
      return;
    }
    lookedAt = now;
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      GroupInfo.ReplicaInfo first = replica.info().replicas().getFirst();
      countReturn(replica, first.node(), now);
      if (first.id() == replica.replica() || !replica.leads() || !replica.info().isSteady()) {
        forget(replica, first);
      } else {
        look(replica, first.id(), now, wallMillis);
      }
    }
  }

  /** Every replica counts the returns to the preferred node, since any may lead after a failure. */
  private void countReturn(Replica replica, int preferred, long now) {
    int leader = replica.leaderNode();
    Tenure known = tenures.get(replica.group());
    boolean hasLed = known != null && known.node == preferred;
    if (leader == preferred && (!hasLed || known.isLost)) {
      if (hasLed) {
        waitFor(preferred).failed(now);
      }
      tenures.put(replica.group(), new Tenure(preferred, false));
    } else if (leader != preferred && leader > 0 && known != null) {
      tenures.compute(replica.group(), (_, _) -> hasLed ? new Tenure(preferred, true) : null);
    }
  }

  private GrowingWait waitFor(int node) {
    return waits.computeIfAbsent(node, _ -> new GrowingWait(HEALTHY_NANOS, HEALTHY_NANOS_MAX));
  }

  private void forget(Replica replica, GroupInfo.ReplicaInfo first) {
    candidates.remove(replica.group());
    named.put(replica.group(), first.id());
  }

  private void look(Replica replica, int target, long now, long wallMillis) {
    replica.time(now, wallMillis);
    int node = replica.info().nodeOf(target);
    Fitness theirs = fitness.of(node, replica.info());
    Fitness own = fitness.inGroup(fitness.own(), self, replica.info());
    GrowingWait wait = waitFor(node);
    if (!isWell(replica, target) || !theirs.mayTakeOverFrom(own)) {
      wait.keep(now);
      candidates.remove(replica.group());
      return;
    }
    Integer before = named.put(replica.group(), target);
    boolean wanted = before != null && before != target;
    Candidate known = candidates.get(replica.group());
    if (wanted) {
      known = new Candidate(target, now);
    } else if (known == null || known.replica != target) {
      known = new Candidate(target, now + wait.nanos(now));
    }
    boolean isColder = theirs.has(Fitness.COLD) && !fitness.isCold();
    if (now - known.due >= 0 && (wanted || !isColder)) {
      log.info("group {}: transferring leadership to replica {}", replica.group(), target);
      replica.leadership().transfer(target);
      replicas.activate(replica);
      known = new Candidate(target, now + wait.nanos(now));
    }
    candidates.put(replica.group(), known);
  }

  private static boolean isWell(Replica replica, int target) {
    if (!replica.config().isVoter(target) || !replica.isCaughtUp(target, CAUGHT_UP_ENTRIES)) {
      return false;
    }
    for (Status.Follower follower : replica.raftStatus().followers()) {
      if (follower.replica() == target) {
        return follower.answering();
      }
    }
    return false;
  }
}
