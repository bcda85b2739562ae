package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.JoinRequest;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.wire.NodeMessageHandler;
import io.pontoon.node.server.directory.CurrentMap;
import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node comes to a cluster that there is. It asks its seeds, and with the first map its
 * neighbors, again and again until the map names it. Whoever is asked tells the map or why not; the
 * leader of the meta group changes it. Used on one loop.
 */
final class ClusterJoin {
  private static final Logger log = LoggerFactory.getLogger(ClusterJoin.class);
  private static final long PERIOD_NANOS = 500_000_000;

  /**
   * One name may stand for many nodes, this one and others on their way in among them, who know no
   * map. So many questions without one, and somebody else behind the name is asked.
   */
  private static final int ASKED_IN_VAIN_MAX = 6;

  private final NodeConfig config;
  private final NodePorts ports;
  private final PeerNetwork network;
  private final CurrentMap maps;
  private final Hello hello;
  private final PeerHandler handler;
  private final BooleanSupplier isIn;
  private final Map<HostPort, PeerLink> links = new LinkedHashMap<>();
  private volatile boolean stopped;
  private boolean asking;
  private int askedInVain;

  /**
   * @param neighbours is told what those who are asked say
   * @param isIn whether the map names this node
   */
  ClusterJoin(
      NodeConfig config,
      NodePorts ports,
      PeerNetwork network,
      CurrentMap maps,
      Hello hello,
      NodeMessageHandler nodeMessageHandler,
      BooleanSupplier isIn) {
    this.config = config;
    this.ports = ports;
    this.network = network;
    this.maps = maps;
    this.hello = hello;
    this.isIn = isIn;
    this.handler =
        new PeerHandler() {
          @Override
          public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
            nodeMessageHandler.onFrame(from, kind, body);
          }

          @Override
          public void onUp(PeerChannel up) {
            up.send(request());
          }

          @Override
          public void onDown(PeerChannel down) {
            // the link tries again
          }
        };
  }

  /** Begins to ask, if this node is to join and is not in the map. */
  void start(Scheduler loop) {
    if (config.joins() && !isIn.getAsBoolean()) {
      join(loop);
    }
  }

  /** Asks until the map names this node. Any thread. */
  void join(Scheduler loop) {
    loop.execute(() -> {
      if (!asking) {
        asking = true;
        log.info("node {} asks {} to join", hello.id(), config.get(NodeConfig.CLUSTER_SEEDS));
        ask(loop);
      }
    });
  }

  private void ask(Scheduler loop) {
    if (stopped || isIn.getAsBoolean()) {
      closeLinks();
      asking = false;
      return;
    }
    if (askedInVain >= ASKED_IN_VAIN_MAX && maps.map().nodes().isEmpty()) {
      closeLinks();
    }
    for (HostPort seed : config.get(NodeConfig.CLUSTER_SEEDS)) {
      connect(loop, seed);
    }
    ClusterMap map = maps.map();
    BitSet neighbors = Neighbors.ofNode(map, (int) hello.id(), true);
    for (NodeInfo node : map.nodes()) {
      // Seeds may be but a few; whoever leads must be among those asked.
      if (node.id() != hello.id() && neighbors.get(node.id())) {
        connect(loop, new HostPort(node.host(), node.port()));
      }
    }
    boolean asked = false;
    for (PeerLink link : links.values()) {
      if (link.isUp()) {
        asked |= link.send(request());
      }
    }
    askedInVain += asked ? 1 : 0;
    loop.schedule(() -> ask(loop), PERIOD_NANOS);
  }

  private void closeLinks() {
    links.values().forEach(PeerLink::close);
    links.clear();
    askedInVain = 0;
  }

  private void connect(Scheduler loop, HostPort place) {
    links.computeIfAbsent(
        place,
        to -> {
          InetSocketAddress address = InetSocketAddress.createUnresolved(to.host(), to.port());
          return network.connect(loop, PeerTarget.anybodyAt(address), hello, handler);
        });
  }

  private ByteBuf request() {
    return Frame.of(
        ports.allocator(),
        Frame.JOIN,
        new JoinRequest(
            config.ownHost(),
            config.get(NodeConfig.NODE_PORT),
            config.clientPorts(),
            config.get(NodeConfig.NODE_ZONE),
            maps.map().clusterId()));
  }

  /** Any thread. */
  void stop() {
    stopped = true;
  }
}
