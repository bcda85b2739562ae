package io.pontoon.node.server;

import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.node.lane.NodeHeartbeat;
import io.pontoon.node.lane.wire.LeaderBroadcast;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A node as its {@link LinkMonitor} sees it. It probes all nodes of a small cluster, and otherwise
 * those with which it shares a group. Used on the first lane, which also runs the heartbeat.
 */
@NullMarked
public record ProbedPeers(
    int self, Supplier<ClusterMap> maps, NodeHeartbeat heartbeat, LeaderBroadcast broadcast)
    implements LinkMonitor.Local {
  @Override
  public BitSet nodes(long now) {
    ClusterMap map = maps.get();
    BitSet nodes = new BitSet();
    if (map.version() >= ClusterVersion.LINK_PROBES && map.node(self) != null) {
      if (Neighbors.isMesh(map)) {
        nodes.or(Neighbors.all(map));
      } else {
        heartbeat.peers().forEach(nodes::set);
      }
      nodes.clear(self);
    }
    return nodes;
  }

  @Override
  public boolean isPaused(int node, long now) {
    return heartbeat.isPaused(node, now);
  }

  @Override
  public List<Integer> leaders(long now) {
    return broadcast.dataLeaders();
  }
}
