package io.pontoon.node.server;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.Limits;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.MemoryGuard;

/**
 * Makes the empty states of data groups. A node's settings reach them only as {@link
 * ReplaySettings}, which decide nothing that is replicated from cluster version 9 on. Any thread.
 */
public final class KeyspaceStateMachines {
  /**
   * A string and the reply that carries it fit a log entry and a frame. The same on every node of a
   * cluster.
   */
  private static final Limits LIMITS = new Limits(64 << 20, 64 << 20, 66 << 20);

  private final ReplaySettings settings;
  private final CommandTable table = CommandTable.standard();
  private final Commands commands;

  /** Null if all values stay in memory. */
  private final ColdTier tier;

  /** Null with a tier, and outside a node. */
  private final MemoryGuard guard;

  public KeyspaceStateMachines(NodeConfig config) {
    this(
        new ReplaySettings(
            config.get(NodeConfig.SESSION_MAX),
            config.get(NodeConfig.SESSION_EXPIRY),
            config.get(NodeConfig.MEMORY_POLICY).countsUse()));
  }

  public KeyspaceStateMachines(ReplaySettings settings) {
    this.settings = settings;
    this.commands = new Commands(table);
    this.tier = null;
    this.guard = null;
  }

  private KeyspaceStateMachines(KeyspaceStateMachines other, ColdTier tier, MemoryGuard guard) {
    this.settings = other.settings;
    this.commands = other.commands;
    this.tier = tier;
    this.guard = guard;
  }

  /** A factory whose states move idle values to this tier's files; null for none. */
  public KeyspaceStateMachines withTier(ColdTier shared) {
    return new KeyspaceStateMachines(this, shared, guard);
  }

  /** A factory whose states ask before they take more memory; null if they need not. */
  KeyspaceStateMachines withGuard(MemoryGuard shared) {
    return new KeyspaceStateMachines(this, tier, shared);
  }

  /** {@code seed}: of the index of keys; each replica may have another. */
  public KeyspaceStateMachine create(GroupInfo info, long seed) {
    return create(info.slotsAtFirst(), seed);
  }

  /** See {@link GroupInfo#slotsAtFirst}. */
  public KeyspaceStateMachine create(boolean slotsAtFirst, long seed) {
    Keyspace keyspace = new Keyspace(seed, settings.countsUse());
    keyspace.useTier(tier);
    keyspace.memory().useGuard(guard);
    return new KeyspaceStateMachine(
        table,
        commands,
        keyspace,
        LIMITS,
        settings.sessionMax(),
        settings.sessionExpiryMillis(),
        slotsAtFirst);
  }
}
