package io.pontoon.node.recover;

import io.pontoon.common.topology.ClusterRules;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.raft.quorum.Quorum;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.transaction.Transactions;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * What the most up-to-date survivor has of a data group, apart from the keys.
 *
 * @param node that survivor
 * @param time of its last entry, ms since 1970; 0 when nothing was ever written
 * @param complete whether it has every write that was acknowledged
 * @param slots of which it has all keys
 */
public record SurvivingGroup(
    int id,
    int node,
    long time,
    boolean complete,
    BitSet slots,
    SlotOwnership ownership,
    Transactions transactions,
    ClusterRules rules)
    implements SlotHolder {
  @Override
  public boolean hasKeysOf(int slot) {
    return slots.get(slot);
  }

  /**
   * {@code survives}: whether the log of the replica with this id is among those that were
   * compared.
   */
  public static SurvivingGroup of(int id, int node, OfflineReplica replica, IntPredicate survives) {
    boolean complete =
        replica.configs().stream().allMatch(config -> isInEveryQuorum(survives, config));
    return new SurvivingGroup(
        id,
        node,
        replica.time(),
        complete,
        replica.slots(),
        replica.ownership(),
        replica.transactions(),
        replica.rules());
  }

  /** Whether the lost replicas cannot have committed anything among themselves. */
  static boolean isInEveryQuorum(IntPredicate survives, GroupConfig config) {
    return isInEveryMajority(survives, config.voters())
        || isInEveryMajority(survives, config.outgoing());
  }

  private static boolean isInEveryMajority(IntPredicate survives, int[] voters) {
    long lost = Arrays.stream(voters).filter(survives.negate()).count();
    return voters.length > 0 && lost < Quorum.majority(voters.length);
  }
}
