package io.pontoon.tests.sim.tenant;

import io.pontoon.common.config.LimitConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.QuotaOverride;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.sim.Scenario;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A cluster with two private keyspaces. The user {@code ann} has a quota of 1 MiB. The user {@code
 * full} shares the keyspace of {@code ann}, with a quota of only 1 KiB. The user {@code anna} has
 * the second keyspace, and a name that begins with "ann".
 */
abstract class TenantScenario extends Scenario {
  static final long QUOTA = 1 << 20;

  Connection admin;

  private int connections;

  final void startWithTenants(long seed, int groups) {
    startWithTenants(seed, groups, config -> config);
  }

  final void startWithTenants(long seed, int groups, UnaryOperator<NodeConfig> settings) {
    routerSettings =
        config ->
            config.with(LimitConfig.OVERRIDES, List.of(quota("ann", QUOTA), quota("full", 1024)));
    start(
        seed,
        groups,
        config ->
            settings.apply(
                config
                    .with(NodeConfig.WAL_MAX_RECORD_BYTES, 4L << 20)
                    .with(NodeConfig.WAL_SEGMENT_BYTES, 8L << 20)
                    .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                    .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                    .with(NodeConfig.RAFT_LOG_BYTES_MAX, 16L << 20)));
    admin = new Connection(this, 1000, 1);
    for (String user : List.of("ann", "full")) {
      admin.run("ACL SETUSER " + user + " on nopass keyspace=ann allkeys &own.* &__key* +@all");
    }
    admin.run("ACL SETUSER anna on nopass keyspace=anna allkeys allchannels +@all");
    pass(SECOND / 2);
  }

  private static QuotaOverride quota(String user, long bytes) {
    return new QuotaOverride(user, null, Map.of("memory", bytes));
  }

  final Connection connect(String user) {
    return connect(user, 1);
  }

  final Connection connect(String user, int router) {
    Connection connection = new Connection(this, 1000 + ++connections, router);
    connection.run("AUTH " + user + " any");
    return connection;
  }

  /** The state machine of each group's leader. */
  final List<KeyspaceStateMachine> leaders() {
    return world.watch().map().groups().stream()
        .map(GroupInfo::id)
        .filter(id -> id != GroupInfo.META)
        .map(id ->
            (KeyspaceStateMachine) leader(id).core().lanes().of(id).replicas().find(id).machine())
        .toList();
  }

  /** The memory that nodes count against their limit, for one replica of each group. */
  final long usedBytes() {
    return leaders().stream().mapToLong(KeyspaceStateMachine::usedBytes).sum();
  }
}
