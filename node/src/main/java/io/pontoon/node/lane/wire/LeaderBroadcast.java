package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.topology.GroupInfo;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The leader of each group, as far as this node knows, sent to every connected router at each
 * change. Thread-safe: all lanes share it.
 */
public final class LeaderBroadcast {
  private final Map<Integer, LeaderInfo> byGroup = new ConcurrentSkipListMap<>();
  private final List<PeerChannel> routers = new CopyOnWriteArrayList<>();

  private volatile int lanes;

  /** Sets the node's number of lanes, before the first router connects. */
  public void lanes(int count) {
    lanes = count;
  }

  public void changed(LeaderInfo leaderInfo) {
    if (leaderInfo.equals(byGroup.put(leaderInfo.group(), leaderInfo))) {
      return;
    }
    routers.forEach(router -> send(router, List.of(leaderInfo)));
  }

  /** Called when a group's replica leaves this node, which hears of no later leader. */
  public void forget(int group) {
    byGroup.remove(group);
  }

  private void send(PeerChannel router, List<LeaderInfo> groups) {
    router.send(Frame.of(router.alloc(), Frame.LEADER_INFO, new LeaderInfo.Groups(groups, lanes)));
  }

  /** A router has connected: it gets all leaders now, and every change from now on. */
  public void joined(PeerChannel router) {
    routers.add(router);
    send(router, List.copyOf(byGroup.values()));
  }

  public void left(PeerChannel router) {
    routers.remove(router);
  }

  /** Sends a frame to every router. */
  public void tell(java.util.function.Function<PeerChannel, ByteBuf> frame) {
    for (PeerChannel router : routers) {
      router.send(frame.apply(router));
    }
  }

  /** The node that leads a group, as far as this node knows; 0 when unknown. */
  public int leader(int group) {
    LeaderInfo leaderInfo = byGroup.get(group);
    return leaderInfo == null ? 0 : leaderInfo.leader();
  }

  /** The nodes that lead data groups, and 0 if some such group has no known leader. */
  public List<Integer> dataLeaders() {
    return byGroup.values().stream()
        .filter(info -> info.group() != GroupInfo.META)
        .map(LeaderInfo::leader)
        .distinct()
        .toList();
  }

  public boolean leadsAny(int node) {
    return byGroup.values().stream().anyMatch(group -> group.leader() == node);
  }
}
