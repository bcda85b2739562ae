package io.pontoon.node.lane.capacity;

import io.pontoon.common.env.WarmUp;
import io.pontoon.common.probe.LinkView;
import io.pontoon.common.probe.Reach;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.NodeCondition;
import io.pontoon.node.tier.NodeTier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link Fitness} of this node, and that of its peers as reported in their heartbeats.
 * Thread-safe: each lane writes only its own entry, and the heartbeat's lane those of the peers.
 */
@NullMarked
public final class NodeFitness implements NodeCondition {
  /** A node that has reached its memory limit counts as full until it is below this share. */
  private static final double RECOVERED = 0.95;

  private static final double TIGHT = 0.9;

  /** A full machine counts as full for this long, so that leaderships do not go back and forth. */
  private static final long MACHINE_FULL_NANOS = 10_000_000_000L;

  /** The leaders that an operator has asked for. */
  public interface Choices {
    boolean isChosen(int node, GroupInfo group);
  }

  private record LaneState(boolean behind, int stalledMillis) {}

  private final DiskSpace disk;
  private final SyncTimes syncs;
  private final MemoryLimit memory;
  private final LongSupplier nanos;
  private final Map<Object, LaneState> lanes = new ConcurrentHashMap<>();
  private final Map<Integer, Fitness> peers = new ConcurrentHashMap<>();
  private final Map<Object, Integer> indexing = new ConcurrentHashMap<>();
  private final AtomicBoolean memoryFull = new AtomicBoolean();
  private final WarmUp warmUp;
  private volatile boolean isCold;
  private volatile long machineFullUntil = Long.MIN_VALUE;
  private volatile Supplier<LinkView> links = () -> LinkView.EMPTY;
  private volatile Choices choices = (_, _) -> false;
  private volatile Predicate<Hello> missing = _ -> false;

  /**
   * The node is unfit at its own memory limit. Reaching the node's share of {@code maxmemory} does
   * not make it unfit, because {@code maxmemory} is meant to stop the writes of the whole cluster.
   */
  public NodeFitness(
      DiskSpace disk, SyncTimes syncs, MemoryLimit memory, LongSupplier nanos, WarmUp warmUp) {
    this.warmUp = warmUp;
    this.disk = disk;
    this.syncs = syncs;
    this.memory = memory;
    this.nanos = nanos;
  }

  /**
   * Records the state of one lane. {@code stalledMillis} is how long the lane has been waiting for
   * a stalled write.
   */
  public void lane(Object lane, boolean behind, int stalledMillis) {
    lanes.put(lane, new LaneState(behind, stalledMillis));
  }

  /** Sets whether a lane's voters, and its learners, are rebuilding search indexes. */
  public void restoresIndexes(Object lane, boolean voters, boolean learners) {
    // Also set COLD, which is the only flag that stops older builds from handing leadership back.
    indexing.put(
        lane,
        (voters ? Fitness.INDEXING | Fitness.COLD : 0) | (learners ? Fitness.INDEXING_LEARNER : 0));
  }

  /** Called by each lane from its first tick on. */
  public synchronized void measureWarmth() {
    isCold = !warmUp.isWarm();
  }

  /**
   * Whether this node is still warming up after its start, and the given node is not. If this holds
   * for its leader's node, a follower runs all scripts itself to get their code compiled. It does
   * not while the leader is cold too, because that would delay commits just when the leader is
   * slowest.
   */
  public boolean isColderThan(int node) {
    return isCold && !of(node).has(Fitness.COLD);
  }

  @Override
  public boolean isCold() {
    return isCold;
  }

  /** Sets the source of the link reports; before the node starts. */
  public void links(Supplier<LinkView> source, Choices chosen) {
    links = source;
    choices = chosen;
  }

  /** Sets the test for processes that gossip misses; before the node starts. */
  public void gossip(Predicate<Hello> isMissing) {
    missing = isMissing;
  }

  /** Whether the links of a node could make it unfit in some group. */
  public boolean hasDoubtfulLinks(int node) {
    return links.get().isDoubtful(node);
  }

  /** See {@link LinkView#isLost}. */
  @Override
  public boolean isRouterLost(Hello router) {
    return links.get().isLost(router);
  }

  @Override
  public boolean isRouterSilent(Hello router) {
    return links.get().isSilent(router) || missing.test(router.prober());
  }

  @Override
  public boolean hasBrokenLink(Hello router) {
    return links.get().hasBrokenLink(router);
  }

  /** Adds to a node's fitness how well the routers and a group's replicas can use that node. */
  public Fitness inGroup(Fitness fitness, int node, GroupInfo group) {
    LinkView view = links.get();
    Reach reach = view.reach(node, group);
    // An operator may choose a distant node. That choice yields only to links that have slowed.
    boolean isExcused =
        reach.delayMicros() > 0 && !view.hasSlowed(node) && choices.isChosen(node, group);
    return fitness.with(isExcused ? reach.withoutDelay() : reach);
  }

  /** The fitness of another node to lead this group. */
  public Fitness of(int node, GroupInfo group) {
    return inGroup(of(node), node, group);
  }

  public void told(int node, Fitness fitness) {
    peers.put(node, fitness);
  }

  public void forget(int node) {
    peers.remove(node);
  }

  public Fitness own() {
    NodeTier tier = memory.tier();
    boolean isFull = !disk.takesCommands(0, 0) || (tier != null && tier.hasWaiters());
    int troubles = (isFull ? Fitness.DISK_FULL : 0) | memoryTroubles();
    troubles |= memory.hasWaiters() ? Fitness.MEMORY_FULL | Fitness.BEHIND : 0;
    long now = nanos.getAsLong();
    if (memory.isMachineFull()) {
      machineFullUntil = now + MACHINE_FULL_NANOS;
    }
    troubles |= now < machineFullUntil ? Fitness.MEMORY_FULL | Fitness.MEMORY_TIGHT : 0;
    troubles |= isCold ? Fitness.COLD : 0;
    for (int ofLane : indexing.values()) {
      troubles |= ofLane;
    }
    int stalled = 0;
    for (LaneState lane : lanes.values()) {
      troubles |= lane.behind ? Fitness.BEHIND : 0;
      stalled = Math.max(stalled, lane.stalledMillis);
    }
    SyncTimes.Range range = syncs.range(now);
    return new Fitness(troubles, Math.max(range.min(), stalled), Math.max(range.max(), stalled));
  }

  /**
   * The trouble flags for this node's memory. Only leaders evict, so a node with an eviction policy
   * must keep leading at its limit.
   */
  private int memoryTroubles() {
    long max = memory.max();
    if (max == 0 || memory.policy().evicts()) {
      return 0;
    }
    long used = memory.settledBytes();
    long memoryMax = memory.ownMax();
    if (memoryMax > 0 && used > memoryMax) {
      memoryFull.set(true);
    } else if (used < RECOVERED * memoryMax) {
      memoryFull.set(false);
    }
    return (memoryFull.get() ? Fitness.MEMORY_FULL : 0)
        | (used > TIGHT * max ? Fitness.MEMORY_TIGHT : 0);
  }

  /** Older builds report only the state of their disks, in a separate frame. */
  public Fitness of(int node) {
    Fitness told = peers.getOrDefault(node, Fitness.FIT);
    return disk.peers().of(node) == PeerDiskSpace.ENOUGH
        ? told
        : new Fitness(
            told.troubles() | Fitness.DISK_FULL, told.syncMinMillis(), told.syncMaxMillis());
  }

  /** Whether some peer is so much fitter that this node gives up its leaderships. */
  public boolean isUnfit() {
    Fitness own = own();
    return own.isTroubled() && peers.keySet().stream().anyMatch(node -> own.yieldsTo(of(node)));
  }
}
