package io.pontoon.tests.sim;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.net.LocalNetwork;
import io.pontoon.node.server.NodeCore;
import io.pontoon.router.RouterCore;
import io.pontoon.router.RouterPorts;
import io.pontoon.router.client.ClientGateway;
import java.util.List;

/** The clients that a node serves itself, on the threads that own the keys. */
final class NodeClients {
  private static final long MILLI = 1_000_000;

  private final SimNode node;
  private final ClientSockets sockets;
  private List<SimThread> lanes;

  /** Null when the node takes no clients, or is down. */
  private ClientGateway clientGateway;

  NodeClients(SimNode node) {
    this.node = node;
    this.sockets = new ClientSockets(node);
  }

  /**
   * From now on clients are taken, as at a node's own port, but for all keys: who is sent elsewhere
   * would see little.
   */
  void serve(NodeCore core, List<SimThread> threads) {
    lanes = threads;
    ProcessRun processRun = node.processRun();
    LocalNetwork within = new LocalNetwork(processRun.buffers());
    core.listen(within);
    RouterPorts ports =
        new RouterPorts(
            processRun.clock(),
            node.chance.stream(node.chance.nextLong()),
            node.world.network().of(processRun, lanes),
            id -> id == node.id() ? within : null,
            processRun.buffers(),
            List.copyOf(lanes),
            setup -> new SimMembership(setup, processRun.gossip()),
            Runnable::run);
    clientGateway =
        new RouterCore(
                node.world
                    .plan()
                    .routerConfig()
                    .with(RouterConfig.CLUSTER_NODES, node.world.names()),
                ports,
                () -> SimRouter.PORT,
                node.id())
            .clientGateway();
  }

  /** Null when nobody listens. */
  ClientSockets.Socket connect(SimClient client) {
    return clientGateway == null ? null : sockets.connect(client, clientGateway, lanes);
  }

  void worked(SimThread thread) {
    sockets.worked(thread);
  }

  /** The node is no more. */
  void lost() {
    clientGateway = null;
    sockets.lost();
  }

  /** Ends their connections in order; returns how long that takes. */
  long letGo() {
    if (clientGateway == null) {
      return 0;
    }
    ClientGateway served = clientGateway;
    SimThread lane = lanes.getFirst();
    clientGateway = null;
    lane.execute(served::close);
    node.world.after(100 * MILLI, () -> lane.execute(served::disconnect));
    return 200 * MILLI;
  }
}
