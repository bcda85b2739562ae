package io.pontoon.common.topology;

import java.util.ArrayList;
import java.util.List;

/**
 * What makes one ClusterMap of an earlier one when only slots have moved: some hundred bytes where
 * a map has thousands. While slots move there are dozens of maps a second. The meta group's log
 * holds it too.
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
    List<SlotMove> moves) {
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

  /** Null when more than slots is other than it was: then nothing less than the map will do. */
  public static MapPatch between(ClusterMap before, ClusterMap after) {
    boolean onlySlots =
        after.epoch() > before.epoch()
            && after.cluster().equals(before.cluster())
            && after.clusterId() == before.clusterId()
            && after.ring().equals(before.ring())
            && after.nextGroup() == before.nextGroup()
            && after.version() == before.version()
            && after.settings().equals(before.settings())
            && after.users().equals(before.users())
            && after.rules().equals(before.rules())
            && after.hasSamePlaces(before);
    if (!onlySlots) {
      return null;
    }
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

  /** The map that follows {@code map}. */
  public ClusterMap on(ClusterMap map) {
    assert follows(map) : "a patch for epoch " + base + " on " + map.epoch();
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
