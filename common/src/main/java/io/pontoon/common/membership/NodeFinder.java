package io.pontoon.common.membership;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.NodeInfo;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Where a process finds the nodes: where the map has them or, when they are not there, where they
 * say that they are, and where this process's own configuration has them. A node that was started
 * again at another address is reached before the map can follow, which may need that node's vote.
 *
 * <p>Any thread.
 */
public final class NodeFinder {
  /**
   * A node is not where the map has it.
   *
   * @param missed where the map has it
   */
  public record Moved(int node, HostPort missed, HostPort at) {}

  private final Map<Integer, HostPort> configured = new TreeMap<>();
  private final Supplier<List<Member>> members;
  private final Map<Integer, Moved> moved = new ConcurrentHashMap<>();
  private final Map<Integer, HostPort> reached = new ConcurrentHashMap<>();
  private final Map<Integer, HostPort> hinted = new ConcurrentHashMap<>();
  private volatile Map<Integer, NodeInfo> map = Map.of();

  /** {@code members}: what gossip tells. */
  public NodeFinder(Collection<NodeAddress> nodes, Supplier<List<Member>> members) {
    this.members = members;
    nodes.forEach(node -> configured.put(node.id(), new HostPort(node.host(), node.port())));
  }

  /** What the map says of its nodes now; before the first map nobody is told from another. */
  public void follow(List<NodeInfo> nodes) {
    Map<Integer, NodeInfo> changed = new TreeMap<>();
    nodes.forEach(node -> changed.put(node.id(), node));
    map = changed;
    moved.values().removeIf(one -> !one.missed.equals(inMap(one.node)));
    hinted.keySet().retainAll(changed.keySet());
    reached.keySet().retainAll(changed.keySet());
  }

  /**
   * Adds an address to try. Its source need not be trusted, because each link checks whom it has
   * reached.
   */
  public void hint(int node, HostPort at) {
    if (map.containsKey(node)) {
      hinted.put(node, at);
    }
  }

  /** Nodes that were found elsewhere than the map has them, and not there. */
  public List<Moved> moved() {
    List<Moved> all = new ArrayList<>();
    for (Moved one : moved.values()) {
      HostPort told = told(one.node);
      Moved now = told == null ? one : new Moved(one.node, one.missed, told);
      if (now.missed.equals(inMap(one.node)) && !now.missed.equals(now.at)) {
        all.add(now);
      }
    }
    return all;
  }

  /**
   * Nodes that were last reached elsewhere than the map has them. Unlike {@link #moved}, this
   * includes links that are older than the map, so an address may be outdated.
   */
  public List<Moved> reachedElsewhere() {
    List<Moved> all = new ArrayList<>();
    reached.forEach((node, at) -> {
      HostPort missed = inMap(node);
      if (missed != null && !missed.equals(at)) {
        all.add(new Moved(node, missed, at));
      }
    });
    return all;
  }

  private HostPort inMap(int node) {
    NodeInfo info = map.get(node);
    return info == null ? null : new HostPort(info.host(), info.port());
  }

  /** Whether gossip has stopped hearing a node. It scans all members. */
  public boolean isSuspected(int node) {
    return member(node) instanceof Member known && known.state() != Member.State.ALIVE;
  }

  /** What a node says of itself; null when nothing was heard. */
  private HostPort told(int node) {
    return member(node) instanceof Member known ? parsed(known.about().peerAddress()) : null;
  }

  private Member member(int node) {
    for (Member member : members.get()) {
      if (member.role() == Hello.Role.NODE && member.id() == node) {
        return member;
      }
    }
    return null;
  }

  /** Never true in a node, which is a member itself. */
  private boolean hearsNoNode() {
    return !members.get().isEmpty()
        && members.get().stream()
            .noneMatch(
                member -> member.role() == Hello.Role.NODE && member.state() == Member.State.ALIVE);
  }

  private static HostPort parsed(String address) {
    try {
      return address.isEmpty() ? null : HostPort.parse(address);
    } catch (IllegalArgumentException damaged) {
      return null;
    }
  }

  /** A node, for a link to it. */
  public PeerTarget node(int id) {
    return new Target(id);
  }

  private final class Target implements PeerTarget {
    private final int id;
    private int tries;
    private HostPort tried;

    /** The attempts for which a greeting of another cluster still counts. */
    private int otherClusterTries;

    Target(int id) {
      this.id = id;
    }

    @Override
    public InetSocketAddress next() {
      Set<HostPort> places = new LinkedHashSet<>();
      places.add(inMap(id));
      places.add(told(id));
      places.add(configured.get(id));
      places.add(hinted.get(id));
      places.remove(null);
      if (places.isEmpty()) {
        return null;
      }
      tried = List.copyOf(places).get(tries++ % places.size());
      otherClusterTries = Math.clamp(otherClusterTries - 1, 0, places.size());
      return InetSocketAddress.createUnresolved(tried.host(), tried.port());
    }

    @Override
    public void onOtherCluster() {
      if (tried.equals(inMap(id))) {
        otherClusterTries = Integer.MAX_VALUE;
      }
    }

    @Override
    public boolean leadsToOtherCluster() {
      return otherClusterTries > 0;
    }

    @Override
    public boolean isRight(Hello theirs) {
      if (theirs.role() != Hello.Role.NODE || !map.isEmpty() && theirs.id() != id) {
        return false;
      }
      NodeInfo info = map.get(id);
      HostPort expected = inMap(id);
      if (expected == null || expected.equals(tried)) {
        moved.remove(id);
        hinted.remove(id);
      } else if (info.store() != NodeInfo.UNKNOWN && info.store() != theirs.store()) {
        // Another data directory may run under the same number by mistake. It may also have
        // replaced the one in the map, and a router that hears no node needs it to get a newer map.
        return hearsNoNode() && tried.equals(configured.get(id));
      } else {
        moved.put(id, new Moved(id, expected, tried));
      }
      reached.put(id, tried);
      tries = 0;
      otherClusterTries = 0;
      return true;
    }
  }
}
