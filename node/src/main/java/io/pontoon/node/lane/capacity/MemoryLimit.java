package io.pontoon.node.lane.capacity;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.tier.NodeTier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The memory that the data of all of the node's lanes uses, against two bounds: the node's {@code
 * memory.max} and its share of the cluster's {@code maxmemory}. Thread-safe: each lane reports its
 * own at every tick.
 */
public final class MemoryLimit {
  private static final int SAMPLES_MAX = 64;

  /**
   * The memory of a lane's data, in bytes.
   *
   * @param settled without the copies for snapshots and migrations, which eviction does not free
   */
  public record Use(long all, long settled) {}

  /** What the node was started with. */
  private final EvictionTerms own;

  private final int node;
  private final long memoryMax;

  /** Null without tiering. */
  private final NodeTier tier;

  /** Null outside a node. */
  private final MachineRoom room;

  private final GroupSizes sizes;
  private final SizeLimits sizeLimits;
  private final ResidentMemory resident;
  private volatile EvictionTerms terms;

  /** The size of a cache when its machine became full; 0 while the machine has room. */
  private volatile long machineMax;

  /** The settings of the newest map. */
  private ClusterSettings mapped = ClusterSettings.DEFAULTS;

  /** The newest settings that a group has applied on this node. */
  private volatile ClusterSettings logged = ClusterSettings.DEFAULTS;

  private long configuredEpoch;
  private long hostedEpoch;
  private final EvictionBoard board = new EvictionBoard();
  private final Map<Object, Use> uses = new ConcurrentHashMap<>();
  private final Map<Object, Boolean> evicting = new ConcurrentHashMap<>();
  private final Map<Object, Boolean> blocked = new ConcurrentHashMap<>();

  /** {@code max} in bytes, 0 for none; {@code samples}: see {@link Eviction}. */
  public MemoryLimit(int node, long max, EvictionPolicy policy, int samples) {
    this(node, max, policy, samples, null, null);
  }

  public MemoryLimit(
      int node, long max, EvictionPolicy policy, int samples, NodeTier tier, MachineRoom room) {
    this.node = node;
    this.memoryMax = max;
    this.tier = tier;
    this.room = room;
    this.resident = new ResidentMemory(max);
    this.sizes = new GroupSizes(node);
    this.own = new EvictionTerms(0, policy, samples);
    this.terms = own;
    this.sizeLimits = SizeLimits.of(Runtime.getRuntime().maxMemory(), max);
  }

  /** Null without tiering. */
  public NodeTier tier() {
    return tier;
  }

  public MachineRoom room() {
    return room;
  }

  /**
   * See {@link MachineRoom#isNearlyFull}. A cache stops growing instead, and evicts keys for new
   * ones. It does not shrink, because another program's peak would then empty it.
   */
  public boolean isMachineFull() {
    boolean isFull = room != null && room.isNearlyFull(resident::slackBytes);
    if (!isFull || tier != null || !policy().evicts()) {
      machineMax = 0;
      return isFull;
    } else if (machineMax == 0) {
      machineMax = Math.max(1, settledBytes());
    }
    return false;
  }

  /** Whether some lane waits until the machine has memory. */
  boolean hasWaiters() {
    return room != null && room.hasWaiters();
  }

  /** The node's own bound on its data: {@code memory.max}, or with tiering its capacity. */
  public long ownMax() {
    long reached = machineMax;
    if (reached > 0 && (memoryMax == 0 || reached < memoryMax)) {
      return reached;
    }
    return tier == null ? memoryMax : tier.capacity(settledBytes(), usedBytes());
  }

  /** How large commands and values may be on this node, whatever {@code CONFIG SET} says. */
  public SizeLimits sizeLimits() {
    return sizeLimits;
  }

  /**
   * Follows {@code CONFIG SET}. It can only lower the node's own bound, which is what fits the
   * machine.
   */
  public synchronized void configure(ClusterMap map) {
    if (map.epoch() < configuredEpoch) {
      return; // from a lane that is behind the others
    }
    configuredEpoch = map.epoch();
    mapped = map.settings();
    sizes.follow(map);
    updateTerms();
  }

  /**
   * Follows the settings that a group has applied, if they are newer than the map's. A restarted
   * node would otherwise evict keys under a policy or limit that {@code CONFIG SET} has replaced.
   */
  public void followLog(ClusterSettings ofGroup) {
    if (ofGroup.revision() > logged.revision()) {
      synchronized (this) {
        logged = logged.newer(ofGroup);
        updateTerms();
      }
    }
  }

  /** A stricter {@code maxmemory} waits for the map, which starts the measuring of group sizes. */
  private void updateTerms() {
    ClusterSettings settings = mapped.newer(logged);
    long ofMap = mapped.number("maxmemory");
    long newest = settings.number("maxmemory");
    terms =
        new EvictionTerms(
            ofMap == 0 || newest == 0 ? 0 : Math.max(ofMap, newest),
            settings.find("maxmemory-policy").map(EvictionPolicy::of).orElse(own.policy()),
            Math.min(
                SAMPLES_MAX,
                settings.find("maxmemory-samples").map(Integer::valueOf).orElse(own.samples())));
  }

  /** This node's share of {@code maxmemory}; 0 for none. */
  private long share() {
    EvictionTerms now = terms;
    return now.maxmemory() == 0 ? 0 : sizes.share(now.maxmemory(), now.policy().evicts());
  }

  public ResidentMemory resident() {
    return resident;
  }

  public GroupSizes sizes() {
    return sizes;
  }

  /** Whether {@code maxmemory} is set. */
  public boolean isShared() {
    return terms.maxmemory() > 0;
  }

  /** The sizes to send to the node's neighbors now; null if none are due. */
  public GroupSizes.Announcement announcement() {
    long whole = terms.maxmemory();
    return whole == 0 ? null : sizes.next(whole);
  }

  /** Tells the board which groups this node hosts. */
  public synchronized void follow(ClusterMap map) {
    if (map.epoch() > hostedEpoch) {
      hostedEpoch = map.epoch();
      board.hosts(
          map.groups().stream()
              .filter(group -> group.id() != GroupInfo.META && group.replicaOn(node) != null)
              .map(GroupInfo::id)
              .collect(Collectors.toSet()));
    }
  }

  public EvictionBoard board() {
    return board;
  }

  /** In bytes; 0 for none. */
  public long max() {
    long share = share();
    long ownMax = ownMax();
    return share == 0 || ownMax > 0 && ownMax < share ? ownMax : share;
  }

  /** Whether {@code maxmemory} is the limit that applies, instead of {@code memory.max}. */
  public boolean isLimitedByShare() {
    long share = share();
    long ownMax = ownMax();
    return share > 0 && (ownMax == 0 || share < ownMax) && excess(settledBytes(), ownMax) == 0;
  }

  /** Whether the data exceeds a limit, and no lane can evict a key. */
  public boolean isFull() {
    return refusedAbove() > 0 && excess() > 0 && !canEvict();
  }

  /** Bytes of data above which writes are refused; 0: never, since all keys may be evicted. */
  public long refusedAbove() {
    return policy().evicts() && !policy().sparesLasting() ? 0 : max();
  }

  /** What is evicted above the bound. */
  public EvictionPolicy policy() {
    return terms.policy();
  }

  public EvictionTerms terms() {
    return terms;
  }

  /** What a lane's data takes. */
  public void uses(Use use, Object lane) {
    uses.put(lane, use);
  }

  /** Whether all data and copies, and so many more bytes, exceed a multiple of {@link #ownMax}. */
  public boolean exceeds(double multiple, long more) {
    long ownMax = ownMax();
    return ownMax > 0 && usedBytes() + more > multiple * ownMax;
  }

  /** Which part of the data is too much for one of the bounds; 0: none. */
  public double excess() {
    return excess(terms);
  }

  /** The same under the given settings. */
  public double excess(EvictionTerms now) {
    return Math.max(
        excess(settledBytes(), ownMax()),
        now.maxmemory() == 0 ? 0 : sizes.excess(now.maxmemory(), now.policy().evicts()));
  }

  static double excess(long bytes, long max) {
    return max > 0 && bytes > max ? (double) (bytes - max) / bytes : 0;
  }

  /** A lane has something to evict, or not. */
  public void canEvict(boolean can, Object lane) {
    evicting.put(lane, can);
  }

  /** Whether any lane has something to evict. */
  public boolean canEvict() {
    return evicting.containsValue(true);
  }

  /** Records whether a lock keeps one of a lane's groups from evicting. */
  public void evictionBlocked(boolean isBlocked, Object lane) {
    blocked.put(lane, isBlocked);
  }

  public boolean isEvictionBlocked() {
    return blocked.containsValue(true);
  }

  public long usedBytes() {
    return sum(Use::all);
  }

  /** See {@link Use}. */
  public long settledBytes() {
    return sum(Use::settled);
  }

  private long sum(ToLongFunction<Use> part) {
    long bytes = 0;
    for (Use lane : uses.values()) {
      bytes += part.applyAsLong(lane);
    }
    return bytes;
  }
}
