package io.pontoon.node.placement;

import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Pins;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which slots are pinned, and to which group. Pure; one instance makes one plan.
 *
 * <p>Pins cannot oscillate: use only creates, grows and merges them, and a slot is released only
 * when it has been idle for a long time.
 */
@NullMarked
public final class PinPlanner {
  static final long EXPIRY_MILLIS = 24 * 3_600_000;

  /**
   * The idle time after which a pinned slot is released while the pin table has no room for a
   * frequently used set of slots.
   */
  static final long CROWDED_EXPIRY_MILLIS = 10 * 60_000;

  /** A pin that was used this recently counts as load on its group. */
  private static final long ACTIVE_MILLIS = 60_000;

  /**
   * A command across groups costs about as much as this many commands within one group. A set of
   * slots may overlap several pins, as a monitoring query does. Those pins are merged only if the
   * set's uses, multiplied by this, reach the uses of all the pins except the busiest.
   */
  private static final int CROSS_GROUP_COST = 20;

  /**
   * The most slots that are pinned for rarely used (steady) sets, so that half of the pin table is
   * left for frequently used (hot) ones.
   */
  private static final int STEADY_SLOTS_MAX = Pins.SLOTS_MAX / 2;

  /**
   * The stride of the search for a pin's anchor, the slot whose group the pinned slots follow. It
   * is odd, so that the search visits every slot.
   */
  private static final int ANCHOR_STEP = 7_919;

  private final List<GroupInfo> groups;
  private final UsageHistory history;

  /** The ring, including the pins planned so far. */
  private ClusterMap.Ring ring;

  public PinPlanner(ClusterMap map, UsageHistory history) {
    this.groups =
        map.groups().stream()
            .filter(each -> each.id() != GroupInfo.META && !each.isLeaving())
            .toList();
    this.history = history;
    this.ring = map.ring();
  }

  /**
   * Pins the hot and the steady sets of slots (see {@link UsageHistory}) that would otherwise span
   * groups, and releases idle slots.
   */
  public List<MapChange> plan() {
    List<MapChange> changes = new ArrayList<>();
    List<SlotUsage> hot = history.hotSets();
    List<SlotUsage> steady = history.isEmpty() ? List.of() : history.steadySets();
    boolean crowded = false;
    // A new pin can separate a set that was in one group by coincidence, so repeat until stable.
    for (int before = -1; before < changes.size(); ) {
      before = changes.size();
      for (SlotUsage usage : hot) {
        if (spansGroups(usage.slots()) && isWorthMerging(usage)) {
          Optional<MapChange.Pin> pin = pin(usage.slots());
          pin.ifPresent(changes::add);
          crowded |= pin.isEmpty();
        }
      }
      for (SlotUsage usage : steady) {
        boolean fits = ring.pins().entries().size() + usage.slots().size() <= STEADY_SLOTS_MAX;
        if (fits && spansGroups(usage.slots()) && mergesNoBusyPins(usage)) {
          pin(usage.slots()).ifPresent(changes::add);
        }
      }
    }
    long expiry = crowded ? CROWDED_EXPIRY_MILLIS : EXPIRY_MILLIS;
    Set<Integer> inUse = new TreeSet<>();
    hot.forEach(usage -> inUse.addAll(usage.slots()));
    List<Integer> idle =
        ring.pins().slots().stream()
            .filter(slot -> !inUse.contains(slot) && history.idleMillis(slot) >= expiry)
            .toList();
    if (!idle.isEmpty()) {
      changes.add(new MapChange.Unpin(idle));
    }
    return changes;
  }

  private boolean spansGroups(List<Integer> slots) {
    int first = ring.target(slots.getFirst());
    return slots.stream().anyMatch(slot -> ring.target(slot) != first);
  }

  /**
   * Whether pinning a set would merge at most one busy pin. A monitor's rare query must not pull
   * busy queues into one group.
   */
  private boolean mergesNoBusyPins(SlotUsage usage) {
    return anchorsOf(usage.slots()).stream()
            .filter(anchor -> history.countWithin(slotsOf(anchor)) >= UsageHistory.HOT_COUNT)
            .count()
        < 2;
  }

  private boolean isWorthMerging(SlotUsage usage) {
    List<Integer> anchors = anchorsOf(usage.slots());
    if (anchors.size() < 2) {
      return true;
    }
    long sum = 0;
    long busiest = 0;
    for (int anchor : anchors) {
      long count = history.countWithin(slotsOf(anchor));
      sum += count;
      busiest = Math.max(busiest, count);
    }
    return (long) usage.count() * CROSS_GROUP_COST >= sum - busiest;
  }

  /**
   * The change that keeps these slots together; empty if it would exceed a limit. Slots that join
   * existing pins go to the largest of them, so that few slots move.
   */
  public Optional<MapChange.Pin> pin(List<Integer> slots) {
    SortedSet<Integer> merged = ring.pins().closure(slots);
    long added =
        slots.stream().filter(slot -> ring.pins().anchorOf(slot) == Pins.NO_ANCHOR).count();
    if (merged.size() > Pins.PIN_SLOTS_MAX
        || ring.pins().entries().size() + added > Pins.SLOTS_MAX) {
      return Optional.empty();
    }
    List<GroupInfo> withRoom = groups.stream().filter(group -> hasRoom(group, merged)).toList();
    List<Integer> existing = anchorsOf(slots);
    Optional<Integer> anchor =
        existing.isEmpty()
            ? leastLoaded(withRoom, slots).flatMap(group -> freeAnchor(group.id(), slots))
            : existing.stream()
                .filter(each ->
                    withRoom.stream().anyMatch(group -> group.id() == ring.wanted().of(each)))
                .max(Comparator.comparingInt(each -> slotsOf(each).size()));
    anchor.ifPresent(chosen -> ring = ring.with(ring.pins().with(chosen, slots)));
    return anchor.map(chosen -> new MapChange.Pin(chosen, slots));
  }

  private List<Integer> anchorsOf(List<Integer> slots) {
    return slots.stream()
        .map(ring.pins()::anchorOf)
        .filter(anchor -> anchor != Pins.NO_ANCHOR)
        .distinct()
        .toList();
  }

  private Set<Integer> slotsOf(int anchor) {
    return new TreeSet<>(ring.pins().byAnchor().getOrDefault(anchor, List.of()));
  }

  /**
   * Whether a group can take these pinned slots. A group's limit is twice its proportional share of
   * the pin table. The limit is always large enough for one pin of the maximum size.
   */
  private boolean hasRoom(GroupInfo group, Set<Integer> pin) {
    long weights = groups.stream().mapToLong(GroupInfo::weight).sum();
    long limit = Math.max(Pins.PIN_SLOTS_MAX, 2L * Pins.SLOTS_MAX * group.weight() / weights);
    long others =
        ring.pins().entries().stream()
            .filter(
                each -> ring.wanted().of(each.anchor()) == group.id() && !pin.contains(each.slot()))
            .count();
    return others + pin.size() <= limit;
  }

  /**
   * The group with the fewest recently used pins relative to its weight. Ties go to the group that
   * already has the most of these slots.
   */
  private Optional<GroupInfo> leastLoaded(List<GroupInfo> candidates, List<Integer> slots) {
    Map<Integer, Integer> active = new TreeMap<>();
    ring.pins()
        .byAnchor()
        .forEach((anchor, its) -> {
          if (its.stream().anyMatch(slot -> history.idleMillis(slot) < ACTIVE_MILLIS)) {
            active.merge(ring.wanted().of(anchor), 1, Integer::sum);
          }
        });
    return candidates.stream()
        .min(
            Comparator.<GroupInfo>comparingDouble(
                    group -> active.getOrDefault(group.id(), 0) / (double) group.weight())
                .thenComparingLong(group ->
                    slots.stream().filter(slot -> ring.target(slot) != group.id()).count()));
  }

  /**
   * Finds an anchor for a new pin: a slot that the hash ring assigns to the group and that anchors
   * no other pin, preferably one of the given slots.
   */
  private Optional<Integer> freeAnchor(int group, List<Integer> slots) {
    Set<Integer> taken = ring.pins().byAnchor().keySet();
    Stream<Integer> scattered =
        IntStream.range(0, Slots.COUNT)
            .mapToObj(i -> (slots.getFirst() + i * ANCHOR_STEP) % Slots.COUNT);
    return Stream.concat(slots.stream(), scattered)
        .filter(slot -> ring.wanted().of(slot) == group && !taken.contains(slot))
        .findFirst();
  }
}
