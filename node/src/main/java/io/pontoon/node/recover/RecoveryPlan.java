package io.pontoon.node.recover;

import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.node.transaction.Transactions.State;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which group each slot is taken from, and how the transactions end that were under way. The
 * groups' logs end at different moments, so they may disagree on both. Pure.
 */
public final class RecoveryPlan {
  private final ClusterMap map;
  private final Map<Integer, SurvivingGroup> groups = new TreeMap<>();
  private final Map<Integer, BitSet> taken = new TreeMap<>();
  private final BitSet lost = new BitSet();
  private final Map<Transactions.Id, Boolean> committed = new TreeMap<>();

  /** {@code map}: the newest that a survivor has. */
  public RecoveryPlan(ClusterMap map, List<SurvivingGroup> surviving) {
    this.map = map;
    for (SurvivingGroup group : surviving) {
      groups.put(group.id(), group);
      taken.put(group.id(), new BitSet());
    }
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      assign(slot);
    }
    for (SurvivingGroup group : surviving) {
      group.transactions().parts().forEach(this::resolve);
    }
  }

  /** Of the groups that have a slot, the one where it arrived last has its newest keys. */
  private void assign(int slot) {
    SurvivingGroup newest = null;
    boolean moved = false;
    for (SurvivingGroup group : groups.values()) {
      long since = group.ownership().since(slot);
      moved |= since > 0;
      if (group.slots().get(slot) && (newest == null || since > newest.ownership().since(slot))) {
        newest = group;
      }
    }
    SurvivingGroup owner = groups.get(map.slots().of(slot));
    if (newest != null) {
      taken.get(newest.id()).set(slot);
    } else if (!moved && owner != null && owner.ownership().holds(slot)) {
      taken.get(owner.id()).set(slot); // it is empty
    } else {
      lost.set(slot);
    }
  }

  /** The rule of a running cluster: committed exactly when all groups have granted. */
  private void resolve(Transactions.Part part) {
    boolean allGranted = true;
    boolean anyCommitted = false;
    for (int id : part.groups()) {
      State state = groups.containsKey(id) ? groups.get(id).transactions().state(part.id()) : null;
      allGranted &= state == State.GRANTED;
      anyCommitted |= state == State.COMMITTED;
    }
    committed.merge(
        part.id(), part.isGranted() && (allGranted || anyCommitted), Boolean::logicalOr);
  }

  /** The name of the cluster that was. */
  public String cluster() {
    return map.cluster();
  }

  /** Ascending. */
  public Collection<SurvivingGroup> groups() {
    return groups.values();
  }

  /** The data groups of which no survivor has anything. */
  public List<Integer> lostGroups() {
    return map.groups().stream()
        .map(GroupInfo::id)
        .filter(id -> id != GroupInfo.META && !groups.containsKey(id))
        .toList();
  }

  /** The slots whose keys are taken from this group. */
  public BitSet slots(int group) {
    return taken.get(group);
  }

  /** The slots whose keys no survivor has. */
  public BitSet lostSlots() {
    return lost;
  }

  /** Each transaction that was under way, and whether it is committed. */
  public Map<Transactions.Id, Boolean> transactions() {
    return committed;
  }

  /** The newest prefix rules that the map or any group shows: their change is committed. */
  public ClusterRules rules() {
    return groups().stream()
        .map(SurvivingGroup::rules)
        .reduce(map.rules(), (one, other) -> other.revision() > one.revision() ? other : one);
  }

  /** Whether every write is there that was acknowledged. */
  public boolean isComplete() {
    return lost.isEmpty()
        && lostGroups().isEmpty()
        && groups().stream().allMatch(SurvivingGroup::complete);
  }
}
