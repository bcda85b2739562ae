package io.pontoon.node.server;

import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.Pins;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.migration.SlotTraffic;
import io.pontoon.node.placement.LoadReport;
import io.pontoon.node.replica.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the load of one lane's replicas, on the lane's thread. The lane's processor time is
 * shared among them by their counted work, so that no command has to read a clock.
 */
@NullMarked
final class LaneLoad {
  private static final long PERIOD_MIN_NANOS = 500_000_000;

  /**
   * How many of the busiest groups, and how many of the largest, get a breakdown by slot in the
   * load report.
   */
  private static final int DESCRIBED = 4;

  /** A slot is reported separately if it takes at least 1/n of the node's memory. */
  private static final int LARGE_SLOTS_MAX = 256;

  private record Measured(Replica replica, SlotStateMachine slots) {
    long work() {
      return slots.traffic().servedPerSecond();
    }
  }

  private final Lane lane;
  private final long largeBytes;
  private final long largeSlotBytes;
  private final AtomicBoolean asked = new AtomicBoolean();
  private volatile Map<Integer, LoadReport.Group> latest = Map.of();
  private volatile long executed;
  private volatile int busyMillis;
  private boolean begun;
  private long measuredAt;
  private long threadNanos;

  /**
   * @param largeBytes the size from which a group may be split
   * @param memoryMax the node's limit; 0 for none
   */
  LaneLoad(Lane lane, long largeBytes, long memoryMax) {
    this.largeSlotBytes =
        memoryMax == 0 ? Long.MAX_VALUE : Math.ceilDiv(memoryMax, LARGE_SLOTS_MAX);
    this.lane = lane;
    this.largeBytes = largeBytes;
  }

  /**
   * The groups that have work or are large, by ID, as of the last measurement. May be called on any
   * thread.
   */
  Map<Integer, LoadReport.Group> latest() {
    return latest;
  }

  /**
   * The work per second that the lane executes, as leader or follower. May be called on any thread.
   */
  long executed() {
    return executed;
  }

  /**
   * The processor time that the lane takes in a second, if it executes commands. May be called on
   * any thread.
   */
  int busyMillis() {
    return busyMillis;
  }

  /** Asks the lane for a new measurement. May be called on any thread. */
  void refresh(Pins pins) {
    if (asked.compareAndSet(false, true)) {
      lane.call(() -> measure(pins));
    }
  }

  private void measure(Pins pins) {
    asked.set(false);
    long now = lane.monotonicNanos();
    if (begun && now - measuredAt < PERIOD_MIN_NANOS) {
      return;
    }
    // Exclude the time of search queries. Every lane with a group works on every query, so
    // splitting a group would not reduce that time.
    long used = lane.threadNanos() - lane.searchIndexes().queryNanos();
    long period = begun ? now - measuredAt : 2 * PERIOD_MIN_NANOS;
    double busy = begun ? Math.clamp((double) (used - threadNanos) / period, 0, 1) : 0;
    begun = true;
    measuredAt = now;
    threadNanos = used;
    List<Measured> all = new ArrayList<>();
    for (int i = 0; i < lane.replicas().size(); i++) {
      Replica replica = lane.replicas().at(i);
      SlotStateMachine slots = replica.slots().slots();
      if (slots != null) {
        slots.traffic().endPeriod(period);
        all.add(new Measured(replica, slots));
      }
    }
    latest = describe(all, busy, pins);
    busyMillis = executed > 0 ? (int) Math.round(1000 * busy) : 0;
  }

  private Map<Integer, LoadReport.Group> describe(List<Measured> all, double busy, Pins pins) {
    executed = all.stream().mapToLong(each -> each.slots.traffic().executedPerSecond()).sum();
    all.removeIf(each ->
        each.work() == 0 && !isLarge(each) && !mayHaveLargeSlots(each) && !hasLateReplies(each));
    all.sort(Comparator.comparingLong(Measured::work).reversed());
    Map<Integer, LoadReport.Group> groups = new TreeMap<>();
    List<Measured> largest =
        all.stream()
            .filter(this::isLarge)
            .sorted(Comparator.comparingLong(each -> -each.replica.machine().usedBytes()))
            .limit(DESCRIBED)
            .toList();
    for (Measured each : all) {
      double share = (double) each.slots.traffic().executedPerSecond() / Math.max(1, executed);
      LoadReport.Group group =
          new LoadReport.Group(
              each.replica.group(),
              each.replica.machine().usedBytes(),
              each.work(),
              (int) Math.round(1000 * busy * share),
              groups.size() < DESCRIBED ? workQuantiles(each.slots.traffic(), pins) : List.of(),
              largest.contains(each) ? sizeQuantiles(each.slots, pins) : List.of(),
              mayHaveLargeSlots(each) ? largeSlots(each.slots) : List.of(),
              hasLateReplies(each));
      groups.put(group.id(), group);
    }
    return groups;
  }

  /**
   * Whether a group that is being removed still has blocked commands or their undelivered replies.
   * Its removal waits for them.
   */
  private static boolean hasLateReplies(Measured each) {
    return each.replica.info().isLeaving() && each.replica.machine().hasBlockedCommands();
  }

  /** Whether a group is large. Leftover data of slots that have moved away does not count. */
  private boolean isLarge(Measured each) {
    return each.replica.leads()
        && each.replica.machine().usedBytes() > largeBytes
        && each.slots.isAtRest();
  }

  private boolean mayHaveLargeSlots(Measured each) {
    return each.replica.leads() && each.replica.machine().usedBytes() >= largeSlotBytes;
  }

  private List<LoadReport.SlotSize> largeSlots(SlotStateMachine slots) {
    List<LoadReport.SlotSize> large = new ArrayList<>();
    slots
        .keyspace()
        .memory()
        .forEachLargeSlot(
            largeSlotBytes,
            slot -> {
              if (slots.table().holds(slot)) {
                large.add(new LoadReport.SlotSize(slot, slots.keyspace().memory().slotBytes(slot)));
              }
            });
    return large;
  }

  private static List<Integer> workQuantiles(SlotTraffic traffic, Pins pins) {
    TreeMap<Integer, Long> work = new TreeMap<>();
    traffic.samples((slot, amount) -> work.merge(position(slot, pins), (long) amount, Long::sum));
    return LoadReport.quantiles(work);
  }

  /**
   * Computes the size quantiles from each slot's number of entries, which are its keys and the
   * pages of its large values.
   */
  private static List<Integer> sizeQuantiles(SlotStateMachine slots, Pins pins) {
    TreeMap<Integer, Long> entries = new TreeMap<>();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      long count = slots.keyspace().walk().slotEntries(slot);
      if (count > 0) {
        entries.merge(position(slot, pins), count, Long::sum);
      }
    }
    return LoadReport.quantiles(entries);
  }

  /**
   * The slot under which a slot's load is counted. A pinned slot counts under its pin's anchor
   * slot, because it moves with that slot.
   */
  private static int position(int slot, Pins pins) {
    if (slot == SlotTraffic.NO_SLOT) {
      return LoadReport.NO_SLOT;
    }
    int anchor = pins.anchorOf(slot);
    return anchor == Pins.NO_ANCHOR ? slot : anchor;
  }
}
