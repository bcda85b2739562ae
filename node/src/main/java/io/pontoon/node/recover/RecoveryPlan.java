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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which group each slot is taken from, and how the transactions end that were under way. The
 * groups' logs end at different moments, so they may disagree on both. Pure.
 */
public final class RecoveryPlan {
  private final ClusterMap map;
  private final Map<Integer, SurvivingGroup> groups = new TreeMap<>();
  private final Map<Integer, BitSet> taken = new TreeMap<>();
  private final BitSet lost = new BitSet();
  private final Map<Transactions.Id, Boolean> committed;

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
    Map<Integer, Transactions> transactions = new TreeMap<>();
    surviving.forEach(group -> transactions.put(group.id(), group.transactions()));
    committed = outcomes(transactions);
  }

  private void assign(int slot) {
    SurvivingGroup owner = owner(map, groups, slot);
    (owner == null ? lost : taken.get(owner.id())).set(slot);
  }

  /**
   * Of the groups that have a slot, the one where it arrived last has its newest keys. Returns null
   * if the slot is lost.
   */
  public static <G extends SlotHolder> @Nullable G owner(
      ClusterMap map, Map<Integer, G> groups, int slot) {
    G newest = null;
    boolean moved = false;
    for (G group : groups.values()) {
      long since = group.ownership().since(slot);
      moved |= since > 0;
      if (group.hasKeysOf(slot) && (newest == null || since > newest.ownership().since(slot))) {
        newest = group;
      }
    }
    G owner = groups.get(map.slots().of(slot));
    boolean isEmpty = !moved && owner != null && owner.ownership().holds(slot);
    return newest == null && isEmpty ? owner : newest;
  }

  /** Each transaction that is under way in these groups, and whether it is committed. */
  public static Map<Transactions.Id, Boolean> outcomes(Map<Integer, Transactions> groups) {
    Map<Transactions.Id, Boolean> outcomes = new TreeMap<>();
    for (Transactions group : groups.values()) {
      for (Transactions.Part part : group.parts()) {
        outcomes.merge(part.id(), isCommitted(part, groups), Boolean::logicalOr);
      }
    }
    return outcomes;
  }

  /** The rule of a running cluster: committed exactly when all groups have granted. */
  private static boolean isCommitted(Transactions.Part part, Map<Integer, Transactions> groups) {
    boolean allGranted = true;
    boolean anyCommitted = false;
    for (int id : part.groups()) {
      State state = groups.containsKey(id) ? groups.get(id).state(part.id()) : null;
      allGranted &= state == State.GRANTED;
      anyCommitted |= state == State.COMMITTED;
    }
    return part.isGranted() && (allGranted || anyCommitted);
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
    return newestRules(map, groups().stream().map(SurvivingGroup::rules));
  }

  /** The same for groups with these rules. */
  public static ClusterRules newestRules(ClusterMap map, Stream<ClusterRules> ofGroups) {
    return ofGroups.reduce(
        map.rules(), (one, other) -> other.revision() > one.revision() ? other : one);
  }

  /** Whether every write is there that was acknowledged. */
  public boolean isComplete() {
    return lost.isEmpty()
        && lostGroups().isEmpty()
        && groups().stream().allMatch(SurvivingGroup::complete);
  }
}
