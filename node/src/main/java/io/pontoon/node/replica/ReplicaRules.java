package io.pontoon.node.replica;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a group's prefix rules in sync with the cluster map, while this replica leads the group.
 */
@NullMarked
public final class ReplicaRules {
  private final Replica replica;
  private final ReplicaHost host;
  private final Proposals proposals;
  private @Nullable RuleMigration migration;

  /**
   * An upper bound on the log index of the freeze that this replica has proposed for a rule change.
   */
  private long freezeIndex;

  ReplicaRules(Replica replica, ReplicaHost host, Proposals proposals) {
    this.replica = replica;
    this.host = host;
    this.proposals = proposals;
  }

  /**
   * Whether the cluster map has new rules, or the outcome of a rule change, that this leader must
   * log before any command.
   */
  boolean isBehind() {
    ClusterMap map = replica.slots().map();
    return map != null
        && replica.leads()
        && replica.machine() instanceof KeyspaceStateMachine machine
        && machine.slots().rules().isBehind(map);
  }

  /** Whether there is work that hibernation must not interrupt. */
  public boolean isBusy() {
    ClusterMap map = replica.slots().map();
    return migration != null || (map != null && map.rules().change().isInProgress()) || isBehind();
  }

  /** Whether the group may be frozen before the next batch is applied. */
  boolean isFreezing() {
    ClusterMap map = replica.slots().map();
    return replica.appliedIndex() < freezeIndex
        || (map != null && map.rules().change().phase() == RuleChange.Phase.COPY);
  }

  /** Continues a change of the rules, if there is one. */
  void advance() {
    ClusterMap map = replica.slots().map();
    RuleChange change = map == null ? RuleChange.NONE : map.rules().change();
    if (migration != null && !migration.isCurrent(change)) {
      migration.close();
      migration = null;
    }
    if (migration == null
        && change.isInProgress()
        && replica.leads()
        && replica.machine() instanceof KeyspaceStateMachine machine) {
      migration = new RuleMigration(replica, host, proposals, machine, change.number());
    }
    if (migration != null) {
      migration.advance(map);
      if (change.phase() == RuleChange.Phase.COPY) {
        freezeIndex = replica.lastIndex() + (proposals.isEmpty() ? 0 : 1);
      }
    }
  }

  /** Handles a transfer piece from another group's leader on {@code node}. */
  public void onPiece(int node, RuleStep.Piece piece) {
    advance();
    if (migration != null) {
      migration.onPiece(node, piece);
    } else {
      host.replyToRulePiece(
          node,
          piece.from(),
          new RuleReply(piece.number(), replica.group(), replica.leaderNode(), 0, 0, false));
    }
  }

  /** Handles a reply from a replica of a transfer's destination on {@code node}. */
  public void onReply(int node, RuleReply reply) {
    if (migration != null) {
      migration.onReply(node, reply);
    }
  }
}
