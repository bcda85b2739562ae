package io.pontoon.node.placement;

import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.ring.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/**
 * A node's report to the controller about its size, its memory, its disk and its replicas. Sizes
 * are in bytes.
 *
 * @param memoryMax the node's {@code memory.max}, or its capacity if it is tiered; 0 if it has no
 *     limit
 * @param evicts whether the node may evict any key, so that it accepts writes at its limit
 * @param diskTotal 0 if it is not known
 * @param unfitToLead whether the node gives up leaderships, and should be given none
 * @param lanes 0 if it is not known
 * @param replicasMax how many replicas the node has memory for, apart from their data
 * @param laneMillis the processor time that each lane takes in a second; empty if it is not known
 */
@NullMarked
public record LoadReport(
    long memoryUsed,
    long memoryMax,
    boolean evicts,
    long diskFree,
    long diskTotal,
    boolean unfitToLead,
    List<Group> groups,
    int lanes,
    int replicasMax,
    List<Integer> laneMillis,
    NodeTiering tiering) {

  /**
   * The report that is assumed if the cluster version has no reports. It has room for everything.
   */
  public static final LoadReport UNLIMITED = new LoadReport(0, 0, false, 0, 0, false, List.of());

  /** The slot number that quantiles use for commands without a key. */
  public static final int NO_SLOT = -1;

  private static final int QUANTILES = 128;

  /** The memory of one slot. */
  public record SlotSize(int slot, long bytes) {}

  /**
   * The node's replica of a group. Quantiles are the slots that divide the group's work or size
   * into equal parts, in ascending order; only the node's busiest and largest groups have them.
   *
   * @param bytes the memory that it uses
   * @param work what it has served as the leader in the last seconds, in plain commands per second
   * @param busyMillis its processor time on its lane per second
   * @param largeSlots the slots that take a notable part of the node's memory; only at the leader
   * @param hasLateReplies whether it is leaving, and keeps blocked commands or their replies
   */
  public record Group(
      int id,
      long bytes,
      long work,
      int busyMillis,
      List<Integer> workQuantiles,
      List<Integer> sizeQuantiles,
      List<SlotSize> largeSlots,
      boolean hasLateReplies) {
    public Group {
      workQuantiles = checked(workQuantiles);
      sizeQuantiles = checked(sizeQuantiles);
      largeSlots = List.copyOf(largeSlots);
    }

    /** A replica without large slots. */
    public Group(
        int id,
        long bytes,
        long work,
        int busyMillis,
        List<Integer> workQuantiles,
        List<Integer> sizeQuantiles) {
      this(id, bytes, work, busyMillis, workQuantiles, sizeQuantiles, List.of(), false);
    }

    /** An idle replica. */
    public Group(int id, long bytes) {
      this(id, bytes, 0, 0, List.of(), List.of());
    }

    private static List<Integer> checked(List<Integer> quantiles) {
      int previous = NO_SLOT;
      for (int slot : quantiles) {
        if (slot < previous || slot >= Slots.COUNT) {
          throw new IllegalArgumentException("slot " + slot + " after slot " + previous);
        }
        previous = slot;
      }
      return List.copyOf(quantiles);
    }
  }

  public LoadReport {
    if (lanes < 0 || lanes > 256) {
      throw new IllegalArgumentException("a node with " + lanes + " lanes");
    }
    groups = List.copyOf(groups);
    laneMillis = List.copyOf(laneMillis);
  }

  /** The report of a node whose size is not known. */
  public LoadReport(
      long memoryUsed,
      long memoryMax,
      boolean evicts,
      long diskFree,
      long diskTotal,
      boolean unfitToLead,
      List<Group> groups) {
    this(
        memoryUsed,
        memoryMax,
        evicts,
        diskFree,
        diskTotal,
        unfitToLead,
        groups,
        0,
        0,
        List.of(),
        NodeTiering.OFF);
  }

  /** Whether placement may put so many more bytes of keys on the node. */
  public boolean hasRoomFor(long bytes) {
    return memoryMax == 0 || memoryUsed + bytes <= NodeSpace.FILL_MAX * memoryMax;
  }

  /** The configured limit on the node's data, which unlike a capacity does not follow the data. */
  long configuredMax() {
    return tiering.isOn() ? tiering.dataMax() : memoryMax;
  }

  /** The quantiles of an amount that is given for each slot. */
  public static List<Integer> quantiles(SortedMap<Integer, Long> bySlot) {
    long total = bySlot.values().stream().mapToLong(Long::longValue).sum();
    List<Integer> quantiles = new ArrayList<>();
    long sum = 0;
    for (Map.Entry<Integer, Long> slot : bySlot.entrySet()) {
      sum += slot.getValue();
      while ((quantiles.size() + 0.5) * total < (double) sum * QUANTILES) {
        quantiles.add(slot.getKey());
      }
    }
    return quantiles;
  }
}
