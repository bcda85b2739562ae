package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.capacity.NodeFitness;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.server.directory.CurrentMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Whether this node has caught up with its groups since it started, and whether they can do without
 * it now. Only while one of the two is open, it asks the leaders of its groups how they stand.
 * Everything is done on the thread of the node's files; the two answers are read on any.
 */
final class GroupStanding {
  private static final long PERIOD_NANOS = 500_000_000;

  /** What was heard longer ago says nothing of now: several rounds. */
  private static final long FRESH_NANOS = 4 * PERIOD_NANOS;

  /** Groups of fewer voters never can do without one: to wait would help nobody. */
  private static final int VOTERS_MIN = 3;

  /**
   * What a group's leader told last.
   *
   * @param before the commit index that it had told before
   */
  private record Heard(int leader, ReplicaStatus status, long before, long at) {}

  private final int self;
  private final Lanes lanes;
  private final CurrentMap maps;
  private final NodeIdentity identity;
  private final Clock clock;
  private final Scheduler thread;
  private final IntPredicate alive;
  private final IntUnaryOperator leaders;

  /** By group. */
  private final Map<Integer, Heard> heard = new TreeMap<>();

  /** By group: the first commit index that a leader has told since this node started. */
  private final Map<Integer, Long> targets = new TreeMap<>();

  /** By node that wants to stop, too: when it said so last. */
  private final Map<Integer, Long> stopping = new TreeMap<>();

  private boolean ticking;
  private int rounds;
  private volatile boolean caughtUp;
  private volatile boolean leaving;
  private volatile boolean dispensable;
  private volatile boolean stopped;

  /**
   * @param alive whether gossip knows a node to be there
   * @param leaders the node that leads a group, 0 when unknown
   */
  GroupStanding(
      int self,
      Lanes lanes,
      CurrentMap maps,
      NodeIdentity identity,
      NodePorts ports,
      IntPredicate alive,
      IntUnaryOperator leaders) {
    this.self = self;
    this.lanes = lanes;
    this.maps = maps;
    this.identity = identity;
    this.clock = ports.clock();
    this.thread = ports.files();
    this.alive = alive;
    this.leaders = leaders;
  }

  static boolean takes(byte kind) {
    return kind == Frame.STATUS || kind == Frame.STOPPING;
  }

  void start() {
    thread.execute(this::begin);
  }

  void stop() {
    stopped = true;
  }

  /**
   * Whether each replica here has applied all that its group had committed when this node came, and
   * has built its search indexes; once so, always so. Any thread.
   */
  boolean isCaughtUp() {
    return caughtUp;
  }

  /** This node would like to stop: from now on {@link #isDispensable} is found out. Any thread. */
  void leave() {
    if (!leaving) {
      leaving = true;
      thread.execute(this::begin);
    }
  }

  /**
   * Whether every group here keeps a majority that has all it committed when this node stops now,
   * and no other node that wants to stop goes first. Any thread.
   */
  boolean isDispensable() {
    return dispensable;
  }

  /** A frame of another node. On its event loop. */
  void read(PeerChannel from, byte kind, ByteBuf body) {
    int node = Math.toIntExact(from.hello().id());
    if (kind == Frame.STOPPING) {
      thread.execute(() -> stopping.put(node, clock.monotonicNanos()));
    } else {
      NodeStatus.Part part = Frame.message(NodeStatus.Part.class, body);
      thread.execute(() -> learn(node, part.status().replicas()));
    }
  }

  private void begin() {
    if (!ticking) {
      ticking = true;
      rounds = 0;
      tick();
    }
  }

  private void tick() {
    if (stopped || caughtUp && !leaving) {
      ticking = false;
      return;
    }
    List<ReplicaStatus> own = new ArrayList<>();
    for (Lane lane : lanes.all()) {
      own.addAll(lane.report().replicas());
    }
    learn(self, own);
    caughtUp = caughtUp || hasCaughtUp(own) && !fitness().own().has(Fitness.INDEXING);
    if (leaving) {
      lanes.sendAll(Frame.STOPPING, new byte[0]);
      // In the first rounds others may not have been heard yet that want to stop, too.
      dispensable = ++rounds > 2 && isMyTurn() && groupsHere().stream().allMatch(this::canSpareMe);
    }
    ask();
    thread.schedule(this::tick, PERIOD_NANOS);
  }

  private NodeFitness fitness() {
    return lanes.all().getFirst().parts().fitness();
  }

  private List<GroupInfo> groupsHere() {
    return maps.map().groups().stream().filter(group -> group.replicaOn(self) != null).toList();
  }

  private void ask() {
    byte[] request = MessageCodec.encode(new NodeStatus.Request(1, false));
    TreeSet<Integer> asked = new TreeSet<>();
    for (GroupInfo group : groupsHere()) {
      int leader = leaders.applyAsInt(group.id());
      if (leader != 0 && leader != self && asked.add(leader)) {
        lanes.send(leader, Frame.STATUS_REQUEST, request);
      }
    }
  }

  private void learn(int node, List<ReplicaStatus> replicas) {
    for (ReplicaStatus replica : replicas) {
      if (replica.role() == ReplicaStatus.Role.LEADER) {
        Heard last = heard.get(replica.group());
        boolean same = last != null && last.leader == node;
        if (same && last.status.term() > replica.term()) {
          continue;
        }
        long before = same ? last.status.commit() : Long.MAX_VALUE;
        heard.put(replica.group(), new Heard(node, replica, before, clock.monotonicNanos()));
        targets.putIfAbsent(replica.group(), replica.commit());
      }
    }
  }

  private boolean hasCaughtUp(List<ReplicaStatus> own) {
    ClusterMap map = maps.map();
    if (!identity.isMember() || map.node(self) == null || identity.joining() > 0) {
      return false;
    }
    Map<Integer, Long> applied = new TreeMap<>();
    own.forEach(replica -> applied.put(replica.group(), replica.applied()));
    for (GroupInfo group : groupsHere()) {
      Long target = targets.get(group.id());
      if (target == null || applied.getOrDefault(group.id(), -1L) < target) {
        return false;
      }
    }
    return true;
  }

  /** Of several that want to stop, the one with the lowest number goes first. */
  private boolean isMyTurn() {
    long now = clock.monotonicNanos();
    stopping.values().removeIf(at -> now - at > FRESH_NANOS);
    return stopping.keySet().stream().noneMatch(node -> node < self);
  }

  private boolean canSpareMe(GroupInfo group) {
    Heard last = heard.get(group.id());
    if (last == null || clock.monotonicNanos() - last.at > FRESH_NANOS) {
      return group.replicas().size() < VOTERS_MIN;
    }
    int voters = 1;
    int left = last.leader == self ? 0 : 1;
    boolean canSearch = last.leader != self || fitness().own().has(Fitness.INDEXING);
    for (ReplicaStatus.Follower follower : last.status.followers()) {
      if (follower.votes()) {
        voters++;
        boolean there =
            follower.node() != self && follower.answering() && alive.test(follower.node());
        canSearch |= there && !fitness().of(follower.node()).has(Fitness.INDEXING);
        left += there && hasAll(follower, last) ? 1 : 0;
      }
    }
    return voters < VOTERS_MIN || left > voters / 2 && canSearch;
  }

  /** Up to what was committed a round ago: the newest is always on its way. */
  private static boolean hasAll(ReplicaStatus.Follower follower, Heard last) {
    return follower.match() >= Math.min(last.before, last.status.commit());
  }
}
