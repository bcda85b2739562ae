package io.pontoon.common.topology;

import io.pontoon.common.codec.RecordEdits;
import java.util.ArrayList;
import java.util.List;

/**
 * The difference between a cluster map and a later one: about a hundred bytes, where a map has up
 * to a megabyte. It is sent to nodes and routers, and stored in the meta group's log.
 *
 * <p>A patch has one of two forms. Every cluster version understands {@code slotsEpoch}, {@code
 * owners} and {@code moves}, which describe slot moves only. From {@link ClusterVersion.MAP_EDITS}
 * on, {@code edits} can describe any change, and those three are then unused.
 *
 * @param base the epoch of the map that it follows
 * @param epoch of the map that it makes
 * @param owners the slots that have others than before
 */
public record MapPatch(
    long clusterId,
    long base,
    long epoch,
    long slotsEpoch,
    List<Owner> owners,
    List<SlotMove> moves,
    List<RecordEdits.Edit> edits) {

  /** The first form repeats all moves, so edits are shorter when there are more than this. */
  private static final int MOVES_REPEATED_MAX = 8;

  /** Which group owns a slot now. */
  public record Owner(int slot, int group) {
    public Owner {
      if (slot < 0 || slot >= SlotOwners.SLOTS || group < 0 || group > GroupInfo.ID_MAX) {
        throw new IllegalArgumentException("slot " + slot + " of group " + group);
      }
    }
  }

  public MapPatch {
    if (epoch <= base) {
      throw new IllegalArgumentException("from epoch " + base + " to " + epoch);
    }
  }

  /** A patch that moves slots only. */
  public MapPatch(
      long clusterId,
      long base,
      long epoch,
      long slotsEpoch,
      List<Owner> owners,
      List<SlotMove> moves) {
    this(clusterId, base, epoch, slotsEpoch, owners, moves, List.of());
  }

  /**
   * Null when the whole map must be sent: {@code after} is no later map of the same cluster, or the
   * cluster's version has no patch for this change.
   */
  public static MapPatch between(ClusterMap before, ClusterMap after) {
    if (after.epoch() <= before.epoch() || after.clusterId() != before.clusterId()) {
      return null;
    }
    // Until the cluster has its ID, a receiver's map may be one that a node's settings produced.
    boolean editable = before.version() >= ClusterVersion.MAP_EDITS && before.clusterId() != 0;
    if (!editable || after.moves().size() <= MOVES_REPEATED_MAX) {
      MapPatch slots = ofSlots(before, after);
      if (after.hasSamePlaces(before) && slots.on(before).equals(after)) {
        return slots;
      }
    }
    if (!editable) {
      return null;
    }
    List<RecordEdits.Edit> edits = RecordEdits.between(before, after);
    return new MapPatch(
        after.clusterId(), before.epoch(), after.epoch(), 0, List.of(), List.of(), edits);
  }

  private static MapPatch ofSlots(ClusterMap before, ClusterMap after) {
    List<Owner> owners = new ArrayList<>();
    for (int slot : after.slots().differentFrom(before.slots())) {
      owners.add(new Owner(slot, after.slots().of(slot)));
    }
    return new MapPatch(
        after.clusterId(),
        before.epoch(),
        after.epoch(),
        after.slotsEpoch(),
        owners,
        after.moves());
  }

  /** Whether it makes the next map of this one; of no other may it be asked. */
  public boolean follows(ClusterMap map) {
    return map.epoch() == base && map.clusterId() == clusterId;
  }

  /**
   * The map that follows {@code map}.
   *
   * @throws IllegalArgumentException when the edits are damaged
   */
  public ClusterMap on(ClusterMap map) {
    assert follows(map) : "a patch for epoch " + base + " on " + map.epoch();
    if (!edits.isEmpty()) {
      return RecordEdits.apply(ClusterMap.class, map, edits);
    }
    return new ClusterMap(
        epoch,
        map.cluster(),
        map.clusterId(),
        map.ring(),
        map.nodes(),
        map.groups(),
        map.slots().with(owners),
        moves,
        slotsEpoch,
        map.nextGroup(),
        map.version(),
        map.settings(),
        map.users(),
        map.rules());
  }
}
