package io.pontoon.ops.process;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.ops.client.RouterClient;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes leave when a StatefulSet shrinks. Below the replication factor some stopping
 * nodes must remain members. They are those with the lowest IDs, because their pods return first.
 */
@NullMarked
final class ScaleDown {
  /** A surplus node may need this long to ask the Kubernetes API and then the controller. */
  static final int IDLE_MILLIS = 60_000;

  private static final int POLL_MILLIS = 200;

  /** How often a leaving node checks that it should leave, and that the cluster knows so. */
  private static final int REVIEW_MILLIS = 5_000;

  private static final Logger log = LoggerFactory.getLogger(ScaleDown.class);

  /** What a leaving node does outside of the map. */
  interface Steps {
    /** Sends {@code NODE verb} with the node's own ID. */
    RouterClient.Told ask(String verb);

    boolean isWantedAgain();

    /** Sets whether the next start discards the node's data. */
    void markLeft(boolean hasLeft);

    void pause(int millis);
  }

  private final Supplier<ClusterMap> maps;
  private final int highestKept;

  ScaleDown(int pods, Supplier<ClusterMap> maps) {
    this.maps = maps;
    this.highestKept = Math.max(pods, maps.get().ring().replication());
  }

  boolean removes(int node) {
    return node > highestKept;
  }

  /** Sends all replicas elsewhere, however long it takes. Returns false if it stays a member. */
  boolean leave(int self, Steps steps) {
    log.info("node {} was scaled down: it is leaving the cluster", self);
    while (decommission(self, steps) && awaitNoReplicas(self, steps)) {
      steps.markLeft(true);
      RouterClient.Told told = remove(self, steps);
      // The node's own map may have lagged behind the one that gave it another replica.
      if (told.done() || !told.first().contains("holds replicas")) {
        log.info("node {} has left the cluster{}", self, told.done() ? "" : ": " + told.first());
        return true;
      }
      steps.markLeft(false);
      steps.pause(POLL_MILLIS);
    }
    return false;
  }

  /** Repeats the request during an outage, because nobody else would remove this member. */
  private RouterClient.Told remove(int self, Steps steps) {
    RouterClient.Told told = steps.ask("REMOVE");
    while (NodeDeparture.mayPass(told) && maps.get().node(self) != null && !steps.isWantedAgain()) {
      steps.pause(POLL_MILLIS);
      told = steps.ask("REMOVE");
    }
    return told;
  }

  private static boolean decommission(int self, Steps steps) {
    RouterClient.Told told = steps.ask("DECOMMISSION");
    if (!told.done()) {
      log.warn("node {} stays a member: {}", self, told.first());
    }
    return told.done();
  }

  /** Returns false if the node stays a member instead. */
  private boolean awaitNoReplicas(int self, Steps steps) {
    long logged = -1;
    for (int waited = POLL_MILLIS; ; waited = (waited + POLL_MILLIS) % REVIEW_MILLIS) {
      ClusterMap map = maps.get();
      long held = map.groups().stream().filter(group -> group.replicaOn(self) != null).count();
      if (held == 0) {
        return true;
      }
      if (held != logged) {
        logged = held;
        log.info("node {} holds replicas of {} groups", self, held);
      }
      if (waited == 0 && steps.isWantedAgain()) {
        log.info("node {} stays a member: the StatefulSet was scaled up again", self);
        steps.ask("RECOMMISSION");
        return false;
      }
      if (waited == 0 && map.node(self).isActive() && !decommission(self, steps)) {
        return false;
      }
      steps.pause(POLL_MILLIS);
    }
  }

  /**
   * Returns when the other surplus nodes have left, since their replicas need the remaining members
   * as targets and as voters. It does not wait for a node that never asks to leave.
   */
  void awaitOthers(int self, IntConsumer pause) {
    for (int idle = 0; idle < IDLE_MILLIS; idle += POLL_MILLIS) {
      ClusterMap map = maps.get();
      List<NodeInfo> surplus =
          map.nodes().stream().filter(node -> node.id() != self && removes(node.id())).toList();
      if (surplus.isEmpty()) {
        return;
      }
      if (surplus.stream().anyMatch(node -> isMovingData(map, node))) {
        idle = 0;
      }
      pause.accept(POLL_MILLIS);
    }
  }

  private static boolean isMovingData(ClusterMap map, NodeInfo node) {
    return node.state() == NodeInfo.State.LEAVING
        && map.groups().stream().anyMatch(group -> group.replicaOn(node.id()) != null);
  }
}
