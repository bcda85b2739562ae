package io.pontoon.tests.sim;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Sets {@code maxmemory} below the data for a while, so that groups evict or refuse writes. */
@NullMarked
final class MemoryFaults {
  private static final long MILLI = 1_000_000;
  private static final long LOOK_NANOS = 100 * MILLI;

  /**
   * The time allowed for eviction to start, which takes up to 0.75 s after a node has reached its
   * limit.
   */
  private static final long EVICTION_STARTS_NANOS = 1_000 * MILLI;

  /**
   * The maximum number of bytes by which the data exceeds {@code maxmemory}. All keys with a TTL
   * together take fewer bytes, so a volatile policy sometimes runs out of keys to evict.
   */
  private static final long EXCESS_BYTES_MAX = 100 << 10;

  private static final List<String> VOLATILE =
      List.of("volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl");
  private static final List<String> ALLKEYS =
      List.of("allkeys-lru", "allkeys-lfu", "allkeys-random");

  private final SimWorld world;
  private long limit;
  private String policy = "noeviction";
  private int strikes;
  private long limitedAt = Long.MIN_VALUE;

  MemoryFaults(SimWorld world) {
    this.world = world;
  }

  void strike(Fault fault, SimRandom random) {
    ClusterMap map = world.newestMap();
    if (map == null) {
      return;
    }
    long used = usedBytes(map);
    long excess = world.plan().replicas() * random.between(0, EXCESS_BYTES_MAX);
    boolean evicts = fault.kind() != FaultKind.OUT_OF_MEMORY;
    limit = Math.max(used - excess, 1 + used / 2);
    policy =
        evicts
            ? random.pick(fault.kind() == FaultKind.ALLKEYS_EVICTION ? ALLKEYS : VOLATILE)
            : "noeviction";
    int strike = ++strikes;
    world.after(
        fault.lasts() + (evicts ? EVICTION_STARTS_NANOS : 0),
        () -> limit = strike == strikes ? 0 : limit);
    if (strike == 1) {
      look();
    }
  }

  private long usedBytes(ClusterMap map) {
    long used = 0;
    for (GroupInfo group : map.groups()) {
      long largest = 0;
      for (Replica replica : world.watch().replicasOf(group.id())) {
        largest = Math.max(largest, replica.machine().usedBytes());
      }
      used += group.id() == GroupInfo.META ? 0 : largest * group.replicas().size();
    }
    return used;
  }

  /**
   * Sets {@code maxmemory} again if it differs from {@link #limit}. Repeats until the world ends,
   * because a request to change the option can be lost or executed late.
   */
  private void look() {
    if (world.isOver()) {
      return;
    }
    world.after(LOOK_NANOS, this::look);
    ClusterMap map = world.newestMap();
    if (limit != 0 || map == null || map.settings().number("maxmemory") != 0) {
      limitedAt = world.now();
    }
    if (map != null && map.settings().number("maxmemory") != limit) {
      Map<String, String> values =
          Map.of("maxmemory", Long.toString(limit), "maxmemory-policy", policy);
      world
          .nemesis()
          .request(new MapChange.Configured(map.settings().revision(), new TreeMap<>(values)));
    }
  }

  long limitedAt() {
    return limitedAt;
  }

  void heal() {
    limit = 0;
  }
}
