package io.pontoon.node.server;

import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the progress of a long start, and sends it to the nodes of the meta group, which pass it to
 * routers with their own status. A loading node does not listen yet, because peers would treat it
 * as available. Runs on the first lane's event loop, which is idle until the node has loaded.
 */
@NullMarked
final class StartReporter {
  private static final Logger log = LoggerFactory.getLogger(Node.class);
  private static final long PERIOD_NANOS = 1_000_000_000;
  private static final int ROUNDS_PER_LINE = 3;

  private final StartProgress progress;
  private final NodePorts ports;
  private final Scheduler loop;
  private final List<PeerLink> links = new ArrayList<>();
  private int rounds;

  StartReporter(StartProgress progress, NodePorts ports) {
    this.progress = progress;
    this.ports = ports;
    this.loop = ports.loops().getFirst();
  }

  void start(ClusterMap map, NodeFinder finder, Hello self) {
    loop.schedule(
        () -> {
          if (progress.current().isPresent()) {
            connect(map, finder, self);
            report();
          }
        },
        PERIOD_NANOS);
  }

  private void connect(ClusterMap map, NodeFinder finder, Hello self) {
    if (map.version() < ClusterVersion.LOAD_REPORTS || map.groups().isEmpty()) {
      return;
    }
    for (GroupInfo.ReplicaInfo replica : map.group(GroupInfo.META).replicas()) {
      if (replica.node() != self.id() && replica.node() != GroupInfo.ReplicaInfo.NOWHERE) {
        links.add(
            ports.network().connect(loop, finder.node(replica.node()), self, (_, _, _) -> {}));
      }
    }
  }

  private void report() {
    Optional<NodeProgress> current = progress.current();
    if (current.isEmpty()) {
      links.forEach(PeerLink::close);
      return;
    }
    if (rounds++ % ROUNDS_PER_LINE == 0) {
      log.info("{}", progress.describe());
    }
    for (PeerLink link : links) {
      if (link.isWritable()) {
        link.send(Frame.of(ports.allocator(), Frame.PROGRESS, current.get()));
      }
    }
    loop.schedule(this::report, PERIOD_NANOS);
  }
}
