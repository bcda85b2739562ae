package io.pontoon.node.lane;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.replica.Replica;
import java.io.IOException;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the replicas of a lane as the cluster map says. New ones start, those that the
 * map has removed stop, and their data on disk is deleted before another replica of the same group
 * may start here. Owned by the lane's thread.
 */
final class ReplicaLifecycle {
  private static final Logger log = LoggerFactory.getLogger(ReplicaLifecycle.class);

  private final int nodeId;
  private final Lane lane;
  private final LaneContext parts;
  private final LaneReplicas replicas;
  private final LaneSnapshots snapshots;
  private final LaneLog wal;

  /** Groups for which the disk still has data of a former replica. */
  private final TreeSet<Integer> leaving = new TreeSet<>();

  private ClusterMap map;
  private boolean hosts;

  ReplicaLifecycle(Lane lane, LaneSnapshots snapshots, ClusterMap map) {
    this.nodeId = lane.nodeId();
    this.lane = lane;
    this.parts = lane.parts();
    this.replicas = lane.replicas();
    this.snapshots = snapshots;
    this.wal = lane.log();
    this.map = map;
  }

  ClusterMap map() {
    return map;
  }

  /**
   * The cluster map has changed.
   *
   * @param mayHost whether this node is certain to be the one that the map names: until then it
   *     holds no replicas
   */
  void follow(ClusterMap changed, boolean mayHost) {
    map = changed;
    hosts = mayHost;
    for (int i = replicas.size() - 1; i >= 0; i--) {
      if (map.group(replicas.at(i).group()) == null) {
        end(replicas.at(i));
      }
    }
    for (GroupInfo group : map.groups()) {
      if (!replicas.elsewhere(group.id())) {
        follow(group);
      }
    }
  }

  private void follow(GroupInfo group) {
    ReplicaInfo here = group.replicaOn(nodeId);
    Replica replica = replicas.find(group.id());
    if (replica != null && (here == null || here.id() != replica.replica())) {
      end(replica);
    } else if (replica != null) {
      replica.info(group);
      QuarantineHalt.halts(parts.nodeMessageHandler().quarantine(), lane, replica);
    } else if (here != null && hosts && !leaving.contains(group.id())) {
      log.info("group {}: replica {} was created on this node", group.id(), here.id());
      belongs(group.id(), here.id());
      Replica begun = parts.opener().begin(group, lane);
      lane.add(begun);
      QuarantineHalt.halts(parts.nodeMessageHandler().quarantine(), lane, begun);
    }
  }

  /** Records which replica the group's log belongs to from here on. */
  void belongs(int group, int replica) {
    wal.belongs(group, replica);
  }

  private void end(Replica replica) {
    int group = replica.group();
    log.info("group {}: replica {} was removed from this node", group, replica.replica());
    lane.remove(replica);
    snapshots.drop(replica);
    replica.close();
    wal.forget(group);
    leaving.add(group);
    parts.disk().execute(() -> deleteSnapshots(group));
  }

  private void deleteSnapshots(int group) {
    try {
      parts.snapshots().deleteBefore(group, Long.MAX_VALUE);
      lane.call(() -> ended(group));
    } catch (IOException failed) {
      parts.fatal().accept(failed);
    }
  }

  private void ended(int group) {
    leaving.remove(group);
    GroupInfo info = map.group(group);
    if (info != null) {
      follow(info);
    }
  }
}
