package io.pontoon.node.lane.capacity;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.replica.machine.Eviction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The memory that the data of all of the node's lanes uses, against its bound. Thread-safe: each
 * lane reports its own at every tick.
 */
public final class MemoryLimit {
  private static final int SAMPLES_MAX = 64;

  private record Terms(long max, EvictionPolicy policy, int samples) {}

  /** What the node was started with. */
  private final Terms own;

  private final int node;
  private final SizeLimits sizeLimits;
  private volatile Terms terms;
  private long configuredEpoch;
  private long hostedEpoch;
  private final EvictionBoard board = new EvictionBoard();
  private final Map<Object, Long> used = new ConcurrentHashMap<>();
  private final Map<Object, Long> held = new ConcurrentHashMap<>();
  private final Map<Object, Boolean> evicting = new ConcurrentHashMap<>();

  /** {@code max} in bytes, 0 for none; {@code samples}: see {@link Eviction}. */
  public MemoryLimit(int node, long max, EvictionPolicy policy, int samples) {
    this.node = node;
    this.own = new Terms(max, policy, samples);
    this.terms = own;
    this.sizeLimits = SizeLimits.of(Runtime.getRuntime().maxMemory(), max);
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
    ClusterSettings settings = map.settings();
    long max = share(settings.number("maxmemory"), map);
    terms =
        new Terms(
            max == 0 || own.max > 0 && own.max < max ? own.max : max,
            settings.find("maxmemory-policy").map(EvictionPolicy::of).orElse(own.policy),
            Math.min(
                SAMPLES_MAX,
                settings.find("maxmemory-samples").map(Integer::valueOf).orElse(own.samples)));
  }

  /**
   * {@code maxmemory} bounds all nodes together, as {@code used_memory} counts them; each has the
   * part that it has of the replicas. Those that are only joining make no other part smaller.
   */
  private long share(long whole, ClusterMap map) {
    int here = 0;
    long all = 0;
    for (GroupInfo group : map.groups().subList(1, map.groups().size())) {
      here += group.replicaOn(node) == null ? 0 : 1;
      all +=
          group.replicas().stream().filter(each -> each.role() != GroupInfo.Role.JOINING).count();
    }
    return (long) Math.ceil((double) whole * here / all);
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
    return terms.max;
  }

  /** Bytes of data above which writes are refused; 0: never, since all keys may be evicted. */
  public long refusedAbove() {
    return policy().evicts() && !policy().sparesLasting() ? 0 : max();
  }

  /** What is evicted above the bound. */
  public EvictionPolicy policy() {
    return terms.policy;
  }

  /** What is to go so that a part of the data is gone. */
  public Eviction eviction(double part) {
    return new Eviction(terms.policy, part, terms.samples);
  }

  /**
   * What a lane's data takes.
   *
   * @param heldBytes of these, copies that go with the snapshot under way and not before
   */
  public void uses(long laneBytes, long heldBytes, Object lane) {
    used.put(lane, laneBytes);
    held.put(lane, heldBytes);
  }

  /** Whether the data takes more than the bound and this part of it. */
  public boolean isOver(double part) {
    long max = max();
    return max > 0 && usedBytes() - max > (long) (part * max);
  }

  /** Which part of the data is too much, without copies for snapshots; 0: none. */
  public double excess() {
    long max = max();
    long bytes = usedBytes();
    long tooMuch = bytes - sum(held) - max;
    return max > 0 && tooMuch > 0 ? (double) tooMuch / bytes : 0;
  }

  /** A lane has something to evict, or not. */
  public void canEvict(boolean can, Object lane) {
    evicting.put(lane, can);
  }

  /** Whether any lane has something to evict. */
  public boolean canEvict() {
    return evicting.containsValue(true);
  }

  public long usedBytes() {
    return sum(used);
  }

  private static long sum(Map<Object, Long> lanes) {
    long bytes = 0;
    for (long lane : lanes.values()) {
      bytes += lane;
    }
    return bytes;
  }
}
