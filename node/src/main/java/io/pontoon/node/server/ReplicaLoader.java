package io.pontoon.node.server;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.LaneLog;
import io.pontoon.node.lane.ReplicaOpener;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.replica.MetaStateMachine;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.ReplicaFactory;
import io.pontoon.node.replica.ReplicaRecovery;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.server.thread.StartupWorkers;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalGroup;
import io.pontoon.node.wal.WalReplay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's replicas: at a start from what the disk holds, later those that a map gives it.
 */
final class ReplicaLoader implements ReplicaOpener {
  private static final Logger log = LoggerFactory.getLogger(ReplicaLoader.class);

  private final NodeConfig config;
  private final ClusterMap first;
  private final int node;
  private final Randomness randomness;
  private final SnapshotStore snapshots;
  private final ReplicaFactory factory;
  private final Consumer<ClusterMap> agreed;
  private final KeyspaceStateMachines machines;

  /** The cluster's id as of the start, or 0; see {@link Replica#shareSeed}. */
  private long clusterId;

  /**
   * @param first the map that the meta group begins with
   * @param machines makes the states of data groups
   * @param agreed is told each map that the meta group agrees on
   */
  ReplicaLoader(
      NodeConfig config,
      ClusterMap first,
      Randomness randomness,
      SnapshotStore snapshots,
      KeyspaceStateMachines machines,
      Consumer<ClusterMap> agreed) {
    this.config = config;
    this.first = first;
    this.node = config.get(NodeConfig.NODE_ID);
    this.randomness = randomness;
    this.snapshots = snapshots;
    this.factory = new ReplicaFactory(snapshots, NodeSettings.shard(config));
    this.agreed = agreed;
    this.machines = machines;
  }

  @Override
  public Replica begin(GroupInfo info, Lane lane) {
    return factory.begin(info, lane, raft(info), machine(info), randomness::nextLong);
  }

  private RaftConfig raft(GroupInfo info) {
    return NodeSettings.raft(config, info, randomness.nextLong());
  }

  private StateMachine machine(GroupInfo info) {
    return info.id() == GroupInfo.META
        ? new MetaStateMachine(first, agreed)
        : machines
            .create(info, clusterId == 0 ? randomness.nextLong() : clusterId)
            .sweepingEvery(config.get(NodeConfig.SWEEP_INTERVAL));
  }

  /**
   * Opens what this node held when it stopped. What a replica left that has gone since is deleted:
   * a map that says so is on disk before anything else is done by it, but what had to be done may
   * have been cut short.
   */
  void openAll(ClusterMap map, Lanes lanes, Wal wal, StartupWorkers workers, StartProgress progress)
      throws IOException {
    clusterId = map.clusterId();
    List<WalGroup> recovered = wal.takeRecovered();
    Map<Integer, WalGroup> found = new TreeMap<>();
    for (WalGroup group : recovered) {
      found.put(group.group(), group);
    }
    for (WalGroup group : recovered) {
      if (isOver(map.group(group.group()), group)) {
        log.info("group {}: deleting the files of a former replica", group.group());
        lanes.of(group.group()).log().forget(group.group());
        snapshots.deleteBefore(group.group(), Long.MAX_VALUE);
        found.remove(group.group());
      }
    }
    List<GroupInfo> here = new ArrayList<>();
    for (GroupInfo group : map.groups()) {
      ReplicaInfo replica = group.replicaOn(node);
      WalGroup left = found.get(group.id());
      if (replica != null && (left == null || LaneLog.owner(left) <= replica.id())) {
        here.add(group);
        claim(group, replica, lanes.of(group.id()), left);
      } else if (left != null) {
        log.warn("group {}: waiting for a map that lists its replica", group.id());
      }
    }
    open(here, lanes, wal.replay(), found, workers, progress);
  }

  /** Reads back what the disk holds of these groups, and makes their replicas of it. */
  private void open(
      List<GroupInfo> groups,
      Lanes lanes,
      WalReplay replay,
      Map<Integer, WalGroup> found,
      StartupWorkers workers,
      StartProgress progress)
      throws IOException {
    Map<Integer, List<SnapshotId>> held = snapshots.list();
    List<ReplicaRecovery> recoveries = new ArrayList<>();
    for (GroupInfo group : groups) {
      recoveries.add(
          factory.recover(
              group,
              group.replicaOn(node).id(),
              machine(group),
              found.get(group.id()),
              held.getOrDefault(group.id(), List.of()),
              NodeSettings.bufferBytes(config) / 4 / groups.size()));
    }
    GroupRecovery.run(recoveries, replay, workers, progress);
    for (ReplicaRecovery read : recoveries) {
      Lane lane = lanes.of(read.info().id());
      lane.add(factory.open(read, lane, raft(read.info()), randomness::nextLong));
      lane.parts().heartbeat().onLogged(read.lastStamp());
    }
  }

  /** Sees to it that what is on disk of the group is this replica's. */
  private void claim(GroupInfo group, ReplicaInfo replica, Lane lane, WalGroup left)
      throws IOException {
    if (left == null) {
      // No log, so nothing was ever promised: a snapshot here is what another replica left.
      snapshots.deleteBefore(group.id(), Long.MAX_VALUE);
      lane.log().belongs(group.id(), replica.id());
    }
  }

  /** Whether the map has taken this group's replica away from this node, or put another here. */
  private boolean isOver(GroupInfo group, WalGroup left) {
    if (group == null) {
      return false;
    }
    ReplicaInfo replica = group.replicaOn(node);
    int owner = LaneLog.owner(left);
    return replica == null ? owner < group.nextReplica() : owner < replica.id();
  }
}
