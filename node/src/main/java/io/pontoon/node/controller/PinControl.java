package io.pontoon.node.controller;

import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.Pins;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.PinPlanner;
import io.pontoon.node.placement.UsageHistory;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Manages pins, which keep slots that are used together in one group. It receives the routers'
 * usage reports and the operator's requests, and plans changes once in each time window of the
 * {@link UsageHistory}.
 */
@NullMarked
final class PinControl {
  private final boolean automatic;
  private final LongSupplier monotonicNanos;
  private UsageHistory history;

  /**
   * If {@code automatic} is set, slots that are often used together are pinned to one group.
   * Otherwise the routers' reports only keep existing pins from expiring.
   */
  PinControl(boolean automatic, LongSupplier monotonicNanos) {
    this.automatic = automatic;
    this.monotonicNanos = monotonicNanos;
    this.history = new UsageHistory(now());
  }

  private long now() {
    return monotonicNanos.getAsLong() / 1_000_000;
  }

  /** Forgets the history; called while this node is not the controller. */
  void reset() {
    history = new UsageHistory(now());
  }

  /**
   * Returns the changes to pins that are due. {@code expected} supplies the cluster map with all
   * pending changes applied.
   */
  List<MapChange> tick(Pins pins, Supplier<ClusterMap> expected) {
    if (!history.endWindow(pins, now())) {
      return List.of();
    }
    ClusterMap map = expected.get();
    return map.version() < ClusterVersion.PINS ? List.of() : new PinPlanner(map, history).plan();
  }

  AdminOutcome report(List<String> words, Pins pins) {
    try {
      for (SlotUsage usage : SlotUsage.fromReport(words)) {
        if (automatic || pins.holdsTogether(usage.slots())) {
          history.add(usage, pins, now());
        }
      }
      return AdminOutcome.told("");
    } catch (IllegalArgumentException malformed) {
      return AdminOutcome.refused("malformed usage report");
    }
  }

  /** {@code LOCALITY PIN slot…}. */
  AdminOutcome pin(ClusterMap map, List<String> words) {
    List<Integer> slots = words.stream().map(Integer::valueOf).distinct().toList();
    if (map.version() < ClusterVersion.PINS) {
      return AdminOutcome.refused(
          "pins need cluster version "
              + ClusterVersion.PINS
              + ": upgrade all members, then run UPGRADE FINISH");
    }
    if (slots.size() < 2) {
      return AdminOutcome.told(""); // the keys of one slot are always together
    }
    return new PinPlanner(map, history)
        .pin(slots)
        .map(pin -> AdminOutcome.of(pin, shown -> shown.ring().pins().holdsTogether(slots)))
        .orElseGet(() ->
            AdminOutcome.refused(
                "no room for this pin: the limits are "
                    + Pins.PIN_SLOTS_MAX
                    + " slots in a pin, "
                    + Pins.SLOTS_MAX
                    + " in the cluster and twice a group's share of those in the group; release"
                    + " some with LOCALITY UNPIN"));
  }

  /** {@code LOCALITY UNPIN anchor|ALL}. */
  AdminOutcome unpin(ClusterMap map, String which) {
    Pins pins = map.ring().pins();
    List<Integer> slots =
        which.equals("ALL") ? pins.slots() : pins.byAnchor().get(Integer.valueOf(which));
    if (slots == null) {
      return AdminOutcome.refused("no such pin '" + which + "'; LOCALITY PINS lists them");
    }
    history.suppress(slots, now());
    return AdminOutcome.of(
        new MapChange.Unpin(slots),
        shown ->
            slots.stream().allMatch(slot -> shown.ring().pins().anchorOf(slot) == Pins.NO_ANCHOR));
  }
}
