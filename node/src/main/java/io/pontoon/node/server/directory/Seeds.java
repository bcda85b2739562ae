package io.pontoon.node.server.directory;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.wire.NodeMessageHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the other nodes of a cluster most of which have moved: without a majority there is no new
 * map, and by the old one nobody finds anybody. The seeds are asked, who may be whichever node
 * stands behind their names now; gossip over those links then tells where the others are. Used on
 * one loop.
 */
public final class Seeds {
  private static final long PERIOD_NANOS = 1_000_000_000;

  private final List<HostPort> seeds;
  private final GossipNetwork network;
  private final CurrentMap maps;
  private final Hello self;
  private final PeerHandler handler;
  private final List<PeerLink> links = new ArrayList<>();
  private volatile boolean stopped;

  public Seeds(
      NodeConfig config,
      GossipNetwork network,
      CurrentMap maps,
      Hello self,
      NodeMessageHandler nodeMessageHandler) {
    this.seeds = config.get(NodeConfig.CLUSTER_SEEDS);
    this.network = network;
    this.maps = maps;
    this.self = self;
    this.handler =
        new PeerHandler() {
          @Override
          public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
            nodeMessageHandler.onFrame(from, kind, body);
          }

          @Override
          public void onUp(PeerChannel peer) {
            nodeMessageHandler.onUp(peer);
          }

          @Override
          public void onDown(PeerChannel peer) {
            nodeMessageHandler.onDown(peer);
          }
        };
  }

  public void start(Scheduler loop) {
    if (!seeds.isEmpty()) {
      loop.schedule(() -> look(loop), PERIOD_NANOS);
    }
  }

  private void look(Scheduler loop) {
    if (stopped) {
      links.forEach(PeerLink::close);
      links.clear();
      return;
    }
    // Those it has found are not enough: there may be others behind the same names.
    boolean allUp = links.stream().allMatch(PeerLink::isUp);
    if (isAlone() && allUp && links.size() < maps.map().nodes().size()) {
      for (HostPort seed : seeds) {
        links.add(network.connect(loop, new Seed(seed), self, handler));
      }
    }
    loop.schedule(() -> look(loop), PERIOD_NANOS);
  }

  /** Whether this node is connected to no majority of its neighbors, itself included. */
  private boolean isAlone() {
    ClusterMap map = maps.map();
    BitSet neighbors = Neighbors.ofNode(map, (int) self.id(), true);
    long there =
        neighbors.stream().filter(node -> node == self.id() || isConnected(map.node(node))).count();
    return there * 2 <= neighbors.cardinality();
  }

  /** A node that has lost its data directory does not count, because its gossip is ignored. */
  private boolean isConnected(NodeInfo node) {
    return node.store() == NodeInfo.UNKNOWN
        ? isConnected(node.id())
        : network.isConnected(Member.name(Hello.Role.NODE, node.id()), node.store());
  }

  private boolean isConnected(long node) {
    return network.isConnected(Member.name(Hello.Role.NODE, node));
  }

  /** Any thread. */
  public void stop() {
    stopped = true;
  }

  /** Some node that is not connected yet. */
  private final class Seed implements PeerTarget {
    private final InetSocketAddress address;

    Seed(HostPort seed) {
      address = InetSocketAddress.createUnresolved(seed.host(), seed.port());
    }

    @Override
    public InetSocketAddress next() {
      return isAlone() ? address : null;
    }

    @Override
    public boolean isRight(Hello theirs) {
      return theirs.id() != self.id() && !isConnected(theirs.id());
    }
  }
}
