package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.request.Request;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Redirects clients at a node's own client port, as a node of a Redis Cluster does: it serves the
 * slots whose groups its node leads, and replies {@code -MOVED} with the leader's address for the
 * others. A node with several lanes looks like several nodes: each lane serves the groups that it
 * owns.
 *
 * <p>There are two exceptions. While no leader is known the command waits, as at a router, until
 * there is one or its deadline has passed. And commands for a leader without a client port are
 * forwarded to it.
 *
 * <p>Slots here are plain ones, as clients compute them. A key that a prefix rule stores in another
 * slot is forwarded to its group by the node that serves its plain slot.
 */
final class Redirects {
  private static final String CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";

  private final int self;
  private final int lane;
  private final int lanes;
  private final ClusterClient clusterClient;
  private final KeyCursor keys = new KeyCursor();

  /**
   * @param self the node with this client port
   * @param lane the lane on whose thread this runs, of {@code lanes}
   */
  Redirects(int self, int lane, int lanes, ClusterClient clusterClient) {
    this.self = self;
    this.lane = lane;
    this.lanes = lanes;
    this.clusterClient = clusterClient;
  }

  private boolean isHere(int group) {
    return ClientPorts.lane(group, lanes) == lane;
  }

  /** Returns the error for a command that is not served here; null when it is. */
  String of(Request request, RouteTable routes) {
    CommandSpec spec = request.spec();
    keys.reset(spec, request.args());
    if (!keys.next()) {
      return spec.across() == Across.SWAP
          ? "ERR " + spec.title() + " is not allowed in cluster mode"
          : null;
    }
    int slot = keys.plainSlot();
    while (keys.next()) {
      if (keys.plainSlot() != slot) {
        keys.forget();
        return CROSS_SLOT;
      }
    }
    int group = routes.groupOf(slot);
    int leader = clusterClient.leader(group);
    if (leader == 0 || leader == self && isHere(group)) {
      return null;
    }
    if (request.session().takesReplica(spec) && routes.map().group(group).replicaOn(self) != null) {
      return null;
    }
    NodeInfo node = routes.map().node(leader);
    return node == null || node.clients().isNone()
        ? null
        : "MOVED " + slot + " " + node.host() + ":" + node.clients().ofGroup(group);
  }

  /** Whether clients take this port for the master of a key, or know no other. */
  boolean isMasterOf(String key) {
    RouteTable routes = clusterClient.table();
    int group = routes.groupOf(Slots.plain(key.getBytes(StandardCharsets.ISO_8859_1)));
    int leader = clusterClient.leader(group);
    NodeInfo node = routes.map().node(leader);
    return leader == self ? isHere(group) : node == null || node.clients().isNone();
  }

  /** The groups for commands without keys: those that this lane leads. */
  int[] groups() {
    return Arrays.stream(clusterClient.table().owners())
        .filter(id -> clusterClient.leader(id) == self && isHere(id))
        .toArray();
  }
}
