package io.pontoon.ops.process;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.server.Node;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.RouterClient;
import io.pontoon.ops.kubernetes.Pod;
import io.pontoon.router.auth.AccessControl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does between the signal to stop and its end: it waits while its going would cost a
 * group its majority. One whose pod is scaled away leaves the cluster first, and takes its data
 * with it, so that it can come back as a new one.
 */
final class NodeDeparture {
  private static final Logger log = LoggerFactory.getLogger(NodeDeparture.class);

  /** In a data directory: its node has left the cluster, and nothing in it counts any more. */
  private static final String LEFT = "left";

  /** How answers begin that may be others in a moment. */
  private static final List<String> MAY_PASS =
      List.of("CLUSTERDOWN", "INDETERMINATE", "no router answers");

  private static final int ASK_MILLIS = 200;
  private static final int ASK_MILLIS_MAX = 30_000;

  /** As long as a node that was started again may need to hear of the map. */
  private static final int RETURN_MILLIS = 120_000;

  /** Others on its machine may be starting still, and clients wait for them. */
  private static final int SETTLED_MILLIS = 10_000;

  private final NodeConfig config;
  private final Tls tls;
  private final Node node;
  private final Pod pod;
  private final Shutdown shutdown;

  /** {@code pod}: null outside of a StatefulSet. */
  NodeDeparture(NodeConfig config, Tls tls, Node node, Pod pod, Shutdown shutdown) {
    this.config = config;
    this.tls = tls;
    this.node = node;
    this.pod = pod;
    this.shutdown = shutdown;
  }

  /** Deletes a node's files if it has left the cluster; before its data directory is opened. */
  static void wipeIfLeft(Path data) throws StartupException {
    if (!Files.exists(data.resolve(LEFT))) {
      return;
    }
    try (Disk disk = Disk.lock(data)) {
      new NodeFiles(disk).wipe();
      disk.delete(LEFT); // The mark goes last, so that an interrupted wipe is repeated.
      disk.syncDirectory();
      log.info("{} was emptied: its node has left the cluster", data);
    } catch (IOException | UncheckedIOException e) {
      throw StartupException.storage("cannot empty " + data + ": " + ErrorText.of(e), e);
    }
  }

  /** Whoever is started is wanted: a node that was leaving stays. Returns at once. */
  void stayIfLeaving() {
    if (pod == null) {
      return;
    }
    Thread.ofVirtual()
        .name("stay")
        .start(() -> {
          for (int waited = 0; waited < RETURN_MILLIS && !node.isReady(); waited += 1_000) {
            pause(1_000);
          }
          pause(SETTLED_MILLIS);
          pod.wanted(); // logs a missing permission long before the answer is needed
          if (isLeaving() && !shutdown.isAsked()) {
            log.info("node {} was leaving, but the StatefulSet was scaled up again", id());
            ask("NODE", "RECOMMISSION", Integer.toString(id()));
          }
        });
  }

  /** Returns when the node may stop. */
  void await() {
    OptionalInt wanted = pod == null ? OptionalInt.empty() : pod.wanted();
    if (wanted.isPresent() && wanted.getAsInt() == 0) {
      return; // all of them stop: there is nobody to wait for
    }
    if (wanted.isPresent() && pod.ordinal() >= wanted.getAsInt()) {
      ScaleDown scaleDown = new ScaleDown(wanted.getAsInt(), node::map);
      if (scaleDown.removes(id()) && scaleDown.leave(id(), new Steps())) {
        return;
      }
      log.info("node {} stays a member, and stops when the surplus nodes have left", id());
      scaleDown.awaitOthers(id(), NodeDeparture::pause);
    }
    int most = config.get(NodeConfig.STOP_WAIT);
    boolean told = false;
    for (int waited = 0; waited < most && !node.mayStop(); waited += ASK_MILLIS) {
      if (!told && waited >= 2_000) {
        told = true;
        log.info("node {} delays its shutdown: a group would lose its majority", id());
      }
      pause(ASK_MILLIS);
    }
  }

  private int id() {
    return config.get(NodeConfig.NODE_ID);
  }

  private boolean isLeaving() {
    NodeInfo self = node.map().node(id());
    return self != null && self.state() == NodeInfo.State.LEAVING;
  }

  /** The steps of {@link ScaleDown#leave} for this process. */
  private final class Steps implements ScaleDown.Steps {
    @Override
    public RouterClient.Told ask(String verb) {
      return NodeDeparture.this.ask("NODE", verb, Integer.toString(id()));
    }

    @Override
    public boolean isWantedAgain() {
      OptionalInt wanted = pod.wanted();
      return wanted.isPresent() && wanted.getAsInt() > pod.ordinal();
    }

    @Override
    public void markLeft(boolean hasLeft) {
      Path mark = config.get(NodeConfig.DATA_DIR).resolve(LEFT);
      try {
        if (hasLeft) {
          shutdown.endsOnPurpose(); // a node that the map no longer names stops by itself
          Files.writeString(mark, "");
        } else {
          Files.deleteIfExists(mark);
        }
      } catch (IOException e) {
        log.warn("node {} cannot change {}: {}", id(), mark, ErrorText.of(e));
      }
    }

    @Override
    public void pause(int millis) {
      NodeDeparture.pause(millis);
    }
  }

  /** By a router of its own, which lives as long as the question. */
  private RouterClient.Told ask(String... words) {
    ClusterMap map = node.map();
    List<NodeAddress> nodes =
        map.nodes().stream()
            .map(one -> new NodeAddress(one.id(), one.host(), one.port(), one.zone()))
            .toList();
    RouterConfig own =
        RouterConfig.defaults()
            .with(RouterConfig.PORT, 0)
            .with(RouterConfig.LOOPS, 1)
            .with(RouterConfig.CLUSTER_NAME, config.get(NodeConfig.CLUSTER_NAME))
            .with(RouterConfig.CLUSTER_FORK, config.get(NodeConfig.CLUSTER_FORK))
            .with(RouterConfig.CLUSTER_NODES, nodes);
    try (Components.RunningRouter router =
        Components.router(own, new Tls(null, tls.peers(), tls.secret()))) {
      Access access =
          new Access(null, AccessControl.OWN_USER, router.router().access().ownPassword());
      RouterClient client =
          new RouterClient(List.of(new InetSocketAddress("127.0.0.1", router.port())), access);
      RouterClient.Told told = client.ask(words);
      // It has to find the cluster first, and the cluster may be without a controller for a moment.
      for (int waited = 0; waited < ASK_MILLIS_MAX && mayPass(told); waited += ASK_MILLIS) {
        pause(ASK_MILLIS);
        told = client.ask(words);
      }
      return told;
    } catch (StartupException e) {
      return new RouterClient.Told(false, List.of(e.getMessage()));
    }
  }

  /** What is asked here may be asked twice, so it may also have been done the first time. */
  static boolean mayPass(RouterClient.Told told) {
    return !told.done() && MAY_PASS.stream().anyMatch(told.first()::startsWith);
  }

  private static void pause(int millis) {
    LockSupport.parkNanos(millis * 1_000_000L);
  }
}
