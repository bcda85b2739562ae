package io.pontoon.tests.sim.work;

import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.KeyspaceMemory;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Puts most of a world's data into two slots, and keeps {@code maxmemory} a quarter above the data.
 * The data always fits, so whatever placement does, no leader may evict a key or refuse a write for
 * lack of memory.
 */
@NullMarked
final class TightMemory {
  /** One key of each of the large slots. */
  static final List<String> KEYS = List.of("{large0}0", "{large1}0");

  private static final long MILLI = 1_000_000;
  private static final long LOOK_NANOS = 200 * MILLI;
  private static final int CLIENT = 9_000;
  private static final int VALUES = 128;
  private static final String VALUE = "x".repeat(8 << 10);
  private static final double HEADROOM = 1.25;

  /** The limit is raised when its ratio to the data falls below this. */
  private static final double RAISED_BELOW = 1.2;

  /**
   * Extra room for the replies and locks that groups keep, which change between two measurements.
   */
  private static final long SLACK_BYTES = 128 << 10;

  private final SimWorld world;
  private final SimClient client;
  private String policy;
  private boolean mayNodesFill;
  private final Set<Integer> missing = new TreeSet<>();
  private final Set<Integer> excused = new TreeSet<>();
  private final LogPayload.Reader reader = new LogPayload.Reader();

  /** The largest size that each slot has had. */
  private final long[] slotBytes = new long[Slots.COUNT];

  private long dataBytes;
  private long limit;

  TightMemory(SimWorld world, Work work) {
    this.world = world;
    this.client = new SimClient(world, CLIENT, work, 0, 0);
    this.policy = client.chance().chance(0.5) ? "allkeys-lru" : "noeviction";
    client.rest();
    client.depth(4);
    for (int i = 0; i < VALUES; i++) {
      missing.add(i);
    }
    world.watch().onCommands(this::check);
  }

  SimClient client() {
    return client;
  }

  /**
   * Called before {@link SmallDisks} fills the nodes up to their own limits. Its refusals are
   * intended, and it must lose no key to eviction. The cluster's limit still follows the data.
   */
  void letNodesFill() {
    mayNodesFill = true;
    policy = "noeviction";
  }

  /** Writes the large slots, and then sets the limit. */
  void start() {
    if (world.nemesis().isHealed()) {
      return;
    }
    if (missing.isEmpty()) {
      world.after(LOOK_NANOS, this::look);
      return;
    }
    List<PendingCommand> writes = new ArrayList<>();
    for (int i : missing.stream().limit(16).toList()) {
      String line = "SET {large" + (i % 4 == 0 ? 1 : 0) + "}" + i + " " + VALUE;
      writes.add(
          new Exchange(line, reply -> missing.removeIf(each -> each == i && !reply.isError())));
    }
    client.askAt(world.router(client.chance()), writes, () -> world.after(MILLI, this::start));
  }

  private void look() {
    if (world.isOver()) {
      return;
    }
    world.after(LOOK_NANOS, this::look);
    ClusterMap map = newestMap();
    if (map == null) {
      return;
    }
    measure(map);
    long needed = world.plan().replicas() * (dataBytes + SLACK_BYTES);
    limit = limit < RAISED_BELOW * needed ? (long) (HEADROOM * needed) : limit;
    if (map.settings().number("maxmemory") != limit) {
      Map<String, String> values =
          Map.of("maxmemory", Long.toString(limit), "maxmemory-policy", policy);
      world
          .nemesis()
          .request(new MapChange.Configured(map.settings().revision(), new TreeMap<>(values)));
    }
  }

  private @Nullable ClusterMap newestMap() {
    return world.nodes().stream()
        .map(SimNode::core)
        .filter(core -> core != null && core.isInMap())
        .map(core -> core.map())
        .max(Comparator.comparingLong(ClusterMap::epoch))
        .orElse(null);
  }

  /** Measures the data, counting each slot once even if several groups hold it. */
  private void measure(ClusterMap map) {
    long bookkeeping = 0;
    for (GroupInfo group : map.groups()) {
      Replica newest =
          world.watch().replicasOf(group.id()).stream()
              .max(Comparator.comparingLong(Replica::appliedIndex))
              .orElse(null);
      if (newest != null && newest.machine() instanceof KeyspaceStateMachine machine) {
        KeyspaceMemory memory = machine.keyspace().memory();
        bookkeeping += machine.usedBytes() - memory.usedBytes();
        memory.forEachLargeSlot(
            1, slot -> slotBytes[slot] = Math.max(slotBytes[slot], memory.slotBytes(slot)));
      }
    }
    dataBytes = bookkeeping + Arrays.stream(slotBytes).sum();
  }

  /**
   * Whether an eviction or a refused write in this log entry is acceptable. It is acceptable if the
   * data really exceeded the {@code maxmemory} that was in force. That happens while the meta group
   * has no majority and cannot raise the limit, or while the group's leader cannot get the new
   * cluster map. Only the leader's map counts, not a follower's. Acceptable entries are remembered,
   * because followers may append them much later.
   */
  private boolean isExcused(int group, byte[] payload) {
    long needed = world.plan().replicas() * (dataBytes + SLACK_BYTES);
    Stream<ClusterMap> ofLeaders =
        world.nodes().stream().filter(node -> leads(node, group)).map(node -> node.core().map());
    boolean isExceeded =
        Stream.concat(Stream.ofNullable(newestMap()), ofLeaders)
            .mapToLong(map -> map.settings().number("maxmemory"))
            .anyMatch(inForce -> inForce > 0 && inForce < needed);
    if (isExceeded) {
      excused.add(Arrays.hashCode(payload));
    }
    return excused.contains(Arrays.hashCode(payload));
  }

  private boolean leads(SimNode node, int group) {
    return node.core() != null
        && world.watch().replicasOf(group).stream()
            .anyMatch(each -> each.leads() && each.leaderNode() == node.id());
  }

  private void check(int group, byte[] payload) {
    reader.reset(payload);
    boolean evicts = false;
    while (reader.next()) {
      evicts |= reader.kind() == LogPayload.EVICTION;
    }
    if ((evicts || (reader.overMemory() && !mayNodesFill)) && !isExcused(group, payload)) {
      throw new SimFailure(
          evicts ? "eviction below the limit" : "out of memory below the limit",
          "group "
              + group
              + ", with about "
              + dataBytes
              + " bytes of data in each of "
              + world.plan().replicas()
              + " replicas and maxmemory "
              + limit);
    }
  }
}
