package io.pontoon.node.replica;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Replicates the effects of scripts: a leader sends them after it has applied an entry, and a
 * follower keeps them until it applies that entry. They travel ahead of the commit index, so a
 * follower never waits for them. Owned by the replica's lane.
 */
@NullMarked
final class ReplicaEffects {
  /**
   * Followers run the scripts of every n-th entry themselves, which keeps their script code
   * JIT-compiled for a failover. They begin to do so only after the leader has warmed up, so that a
   * new cluster's processes do not all compile at once.
   */
  private static final int EXECUTED_EVERY = 16;

  /** A follower that lags by more entries gets no effects, because it could not buffer them. */
  private static final long LAG_ENTRIES_MAX = 128;

  private static final long KEPT_BYTES_MAX = 4 << 20;
  private static final int OVERHEAD_BYTES = 128;

  private final Replica replica;
  private final ReplicaHost host;
  private final TreeMap<Long, EntryEffects> received = new TreeMap<>();
  private long bytes;

  ReplicaEffects(Replica replica, ReplicaHost host) {
    this.replica = replica;
    this.host = host;
  }

  /**
   * Takes a leader's message.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  void receive(EntryEffects effects) {
    if (effects.to() == replica.replica()
        && effects.index() > replica.appliedIndex()
        && !received.containsKey(effects.index())
        && bytes + cost(effects) <= KEPT_BYTES_MAX
        && !host.isWarmingUp(replica)
        && host.admitsBatch(replica, cost(effects))) {
      ScriptEffects.check(effects.bytes());
      received.put(effects.index(), effects);
      bytes += cost(effects);
    }
  }

  private static int cost(EntryEffects effects) {
    return effects.bytes().length + OVERHEAD_BYTES;
  }

  /** Called before an entry is applied. */
  void before(Entry entry) {
    if (!(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return;
    }
    while (!received.isEmpty() && received.firstKey() <= entry.index()) {
      Map.Entry<Long, EntryEffects> oldest = received.pollFirstEntry();
      EntryEffects effects = oldest.getValue();
      bytes -= cost(effects);
      if (effects.index() == entry.index() && effects.term() == entry.term()) {
        machine.effects().replay(effects.bytes());
      }
    }
    if (replica.leads()
        && replica.info().replicas().size() > 1
        && (entry.index() % EXECUTED_EVERY != 0 || host.condition().isCold())
        && replica.clusterVersion() >= ClusterVersion.SCRIPT_EFFECTS) {
      machine.effects().record();
    }
  }

  /** Called after an entry has been applied. Returns the steps of Lua that effects have saved. */
  long after(Entry entry) {
    if (!(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return 0;
    }
    host.meters().scriptEffects().add(machine.effects().takeReplayed());
    byte[] recorded = machine.effects().endEntry();
    if (recorded != null) {
      send(entry, recorded);
    }
    return machine.effects().takeSkippedSteps();
  }

  private void send(Entry entry, byte[] recorded) {
    for (GroupInfo.ReplicaInfo other : replica.info().replicas()) {
      if (other.id() != replica.replica() && replica.isCaughtUp(other.id(), LAG_ENTRIES_MAX)) {
        host.send(replica, new EntryEffects(other.id(), entry.term(), entry.index(), recorded));
      }
    }
  }

  long bytes() {
    return bytes;
  }

  void clear() {
    received.clear();
    bytes = 0;
  }
}
