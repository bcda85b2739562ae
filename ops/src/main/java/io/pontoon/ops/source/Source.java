package io.pontoon.ops.source;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A single server, the master behind a Sentinel, or a whole Redis Cluster that was found through
 * one node. One thread may refresh it; any thread may read its state.
 */
@NullMarked
public final class Source implements AutoCloseable {
  private final SentinelLookup lookup;
  private final Endpoint seed;
  private final boolean isCluster;
  private final boolean isMirror;
  private SourceServer asked;
  private volatile ClusterNodes nodes;

  /**
   * The ID of the cluster node that the user named. The import always connects to that node at the
   * address that the user gave.
   */
  private volatile String seedId = "";

  private Source(SentinelLookup lookup, SourceServer asked, boolean isCluster, boolean isMirror) {
    this.lookup = lookup;
    this.seed = lookup.firstMaster();
    this.asked = asked;
    this.isCluster = isCluster;
    this.isMirror = isMirror;
    this.nodes = alone(seed.place());
  }

  private static ClusterNodes alone(HostPort master) {
    BitSet all = new BitSet();
    all.set(0, Slots.COUNT);
    return new ClusterNodes(List.of(new ClusterNodes.Node("", master, "", false, all)), false);
  }

  /** A source that is a single server, which is known to serve all slots. */
  public static Source single(Endpoint server) {
    return new Source(SentinelLookup.none(server), new SourceServer(server), false, false);
  }

  /** Connects to the source, and finds out whether it is a single server or a Redis Cluster. */
  public static Source discover(SentinelLookup lookup) {
    SourceServer server = new SourceServer(lookup.firstMaster());
    try {
      Source source = new Source(lookup, server, server.isCluster(), server.isMirror());
      if (source.isCluster) {
        source.refresh();
      }
      return source;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** The same source with a connection of its own, for another thread. */
  Source copy() {
    Source copy = new Source(lookup, new SourceServer(seed), isCluster, isMirror);
    copy.nodes = nodes;
    copy.seedId = seedId;
    return copy;
  }

  public boolean isCluster() {
    return isCluster;
  }

  /** Whether the source is {@code pontoon mirror}, which can be replicated but not read. */
  public boolean isMirror() {
    return isMirror;
  }

  /**
   * The nodes as of the last {@link #refresh}. A single server counts as one master with all slots.
   */
  public ClusterNodes nodes() {
    return nodes;
  }

  /** Downloads a new snapshot of a master, for a user that may replicate but not read. */
  public void snapshot(ClusterNodes.Node master, SpoolFile to) {
    try (ReplicaLink link = new ReplicaLink(at(master.place()))) {
      link.start("?", 0);
      link.download(to);
    } catch (IOException e) {
      throw new SourceException(
          "no snapshot of " + master.place() + " for the comparison: " + e.getMessage(), e);
    }
  }

  /** The endpoint for a node's address, with the source's login. */
  public Endpoint at(HostPort place) {
    return new Endpoint(place, seed.access());
  }

  /**
   * Reads the list of the cluster's nodes again.
   *
   * @throws ServerException if no node answers
   */
  public ClusterNodes refresh() {
    if (!isCluster) {
      nodes = alone(lookup.currentMaster());
      return nodes;
    }
    Iterator<ClusterNodes.Node> others = nodes.nodes().iterator();
    while (true) {
      try {
        ClusterNodes found = ask();
        // A node that has been removed from the cluster knows only itself, and no slots.
        if (found.unassignedSlots() < Slots.COUNT) {
          nodes = found;
          return found;
        } else if (!others.hasNext()) {
          throw new SourceException(
              "no node of the Redis Cluster at "
                  + seed.place()
                  + " names a master with slots; check it with redis-cli --cluster check");
        }
      } catch (ServerException e) {
        if (!others.hasNext()) {
          throw e;
        }
      }
      asked.close();
      asked = new SourceServer(at(others.next().place()));
    }
  }

  /**
   * The cluster as each of its reachable masters sees it; empty if the source is not a cluster. One
   * node's view is not enough: a node shows only its own slot migrations, and a partitioned master
   * does not know that it has been replaced.
   */
  List<ClusterNodes> viewsOfMasters() {
    List<ClusterNodes> views = new ArrayList<>();
    for (ClusterNodes.Node master : isCluster ? nodes.masters() : List.<ClusterNodes.Node>of()) {
      try (SourceServer server = new SourceServer(at(master.place()))) {
        Reply reply = server.call("CLUSTER", "NODES");
        ClusterNodes view = ClusterNodes.parse(reply.utf8(), master.place(), false);
        if (!reply.isError() && view.unassignedSlots() < Slots.COUNT) {
          views.add(view);
        }
      } catch (ServerException unreachable) {
        // If this master has keys, reading them will report the failure.
      }
    }
    return views;
  }

  private ClusterNodes ask() {
    Reply reply = asked.call("CLUSTER", "NODES");
    if (reply.isError() && !seedId.isEmpty()) {
      return new ClusterNodes(List.of(), false);
    } else if (reply.isError()) {
      throw new SourceException(
          seed.place()
              + " is a node of a Redis Cluster and answers CLUSTER NODES with: "
              + reply.utf8()
              + "; the source's user needs +cluster|nodes +info +dump +pttl +asking and all keys");
    }
    ClusterNodes found =
        ClusterNodes.parse(reply.utf8(), asked.endpoint().place(), seed.access().tls() != null);
    List<ClusterNodes.Node> reachable = new ArrayList<>();
    for (ClusterNodes.Node node : found.nodes()) {
      if (seedId.isEmpty() && node.place().equals(seed.place())) {
        seedId = node.id();
      }
      HostPort place = node.id().equals(seedId) ? seed.place() : node.place();
      reachable.add(
          new ClusterNodes.Node(node.id(), place, node.masterId(), node.hasFailed(), node.slots()));
    }
    return new ClusterNodes(List.copyOf(reachable), found.isMigrating());
  }

  @Override
  public void close() {
    asked.close();
  }
}
