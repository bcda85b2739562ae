package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.server.directory.Fork;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.server.directory.RunHistory.Mark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks, before a node starts, whether its data directory is a copy of one that another running
 * process uses. A copy and a node that has moved have the same files; only finding the original
 * process tells them apart.
 *
 * <p>The search tries the node's own address in the stored map, and asks some peers whether the
 * directory is in use. It introduces itself as a node without a directory, which every release
 * answers with {@link IdentityMessages.Noted} and no side effect. It runs on one event loop.
 */
@NullMarked
final class OriginalSearch {
  private static final int PEERS_MAX = 5;

  /**
   * How long an ordinary restart waits for the peers' answers. It is short, so that an unreachable
   * peer does not delay the start for long.
   */
  private static final long RESTART_WAIT_NANOS = 1_000_000_000;

  private static final long MOVE_WAIT_NANOS = 10_000_000_000L;

  /**
   * A connection attempt that fails within this time counts as refused. After a slower failure the
   * attempt is repeated, because the original process may only be busy.
   */
  private static final long REFUSED_NANOS = 900_000_000;

  private static final long REPEAT_NANOS = 250_000_000;

  /**
   * How long a peer must keep reporting the directory as in use before that is believed. It is
   * twice the time in which a peer notices that a node has lost power.
   */
  private static final long IN_USE_NANOS = 10_000_000_000L;

  private final NodeConfig config;
  private final NodePorts ports;
  private final NodeFiles files;
  private final ClusterMap map;
  private final NodeInfo self;
  private final long store;
  private final boolean hasMoved;
  private final Scheduler loop;
  private final List<Probe> probes = new ArrayList<>();
  private final List<PeerLink> links = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();
  private final CompletableFuture<List<Mark>> result = new CompletableFuture<>();
  private boolean isOverdue;

  private OriginalSearch(
      NodeConfig config, NodePorts ports, NodeFiles files, ClusterMap map, long store) {
    this.config = config;
    this.ports = ports;
    this.files = files;
    this.map = map;
    this.self = map.node(config.get(NodeConfig.NODE_ID));
    this.store = store;
    this.hasMoved = NodeMembership.ownMove(config, map).isPresent();
    this.loop = ports.loops().getFirst();
  }

  /**
   * Searches for the original process, and blocks until the search has ended.
   *
   * @param map the stored map, if there is one
   * @return the progress marks that running peers have stored for this directory, if the settings
   *     give those peers other addresses. If a mark is ahead of the directory, this is a copy whose
   *     original is down.
   * @throws IOException when the original runs
   */
  static List<Mark> run(NodeConfig config, NodePorts ports, @Nullable ClusterMap map)
      throws IOException {
    NodeFiles files = new NodeFiles(ports.disk());
    NodeFiles.Identity identity = files.identity();
    int id = config.get(NodeConfig.NODE_ID);
    if (identity == null || identity.node() != id || map == null || map.node(id) == null) {
      return List.of();
    }
    OriginalSearch search = new OriginalSearch(config, ports, files, map, identity.store());
    search.loop.execute(search::begin);
    try {
      return search.result.join();
    } catch (CompletionException copy) {
      throw new IOException(copy.getCause() == null ? "" : copy.getCause().getMessage(), copy);
    }
  }

  private void begin() {
    Set<HostPort> places = new LinkedHashSet<>(List.of(address(self)));
    map.nodes().stream()
        .sorted(Comparator.comparing(node -> !Neighbors.holdsMeta(map, node.id())))
        .limit(PEERS_MAX)
        .forEach(node -> places.add(address(node)));
    others().stream().limit(PEERS_MAX).forEach(node -> places.add(address(node)));
    config.get(NodeConfig.CLUSTER_SEEDS).stream().limit(PEERS_MAX).forEach(places::add);
    places.forEach(place -> probes.add(new Probe(place)));
    Hello hello = new Hello(Hello.Role.NODE, self.id(), config.clusterName(), NodeInfo.UNKNOWN);
    probes.forEach(probe -> links.add(ports.network().connect(loop, probe, hello, probe)));
    loop.schedule(
        () -> {
          isOverdue = true;
          endIfSettled();
        },
        hasMoved ? MOVE_WAIT_NANOS : RESTART_WAIT_NANOS);
  }

  private List<NodeAddress> others() {
    return config.clusterNodes().stream().filter(node -> node.id() != self.id()).toList();
  }

  private static HostPort address(NodeInfo node) {
    return new HostPort(node.host(), node.port());
  }

  private static HostPort address(NodeAddress node) {
    return new HostPort(node.host(), node.port());
  }

  /** Whether the settings describe a separate cluster: they give every node a new address. */
  private boolean isConfiguredApart() {
    List<HostPort> inMap = map.nodes().stream().map(OriginalSearch::address).toList();
    return hasMoved
        && others().stream().map(OriginalSearch::address).noneMatch(inMap::contains)
        && config.get(NodeConfig.CLUSTER_SEEDS).stream().noneMatch(inMap::contains);
  }

  private void endIfSettled() {
    if (probes.stream().allMatch(probe -> probe.isSettled || (isOverdue && !probe.isInUse))
        && result.complete(List.copyOf(marks))) {
      links.forEach(PeerLink::close);
    }
  }

  private void found(String evidence) {
    if (result.completeExceptionally(Fork.copyError(self.id(), files, evidence))) {
      links.forEach(PeerLink::close);
    }
  }

  /** Tries to connect to the process at one address. */
  private final class Probe implements PeerTarget, PeerHandler {
    private final HostPort place;
    private boolean isTried;
    private long triedAt;
    private boolean isSettled;
    private boolean isInUse;
    private long inUseSince;
    private long answeredAt;

    Probe(HostPort place) {
      this.place = place;
    }

    /**
     * Returns the address to connect to, or null to give up. The link calls it again after each
     * failed attempt.
     */
    @Override
    public @Nullable InetSocketAddress next() {
      long now = ports.clock().monotonicNanos();
      if (isTried && (isSettled || isInUse || now - triedAt < REFUSED_NANOS)) {
        settle();
        return null;
      }
      isTried = true;
      triedAt = now;
      return InetSocketAddress.createUnresolved(place.host(), place.port());
    }

    @Override
    public boolean isRight(Hello theirs) {
      if (theirs.id() == self.id() && theirs.store() == store) {
        found("the original is running at " + place);
      }
      return theirs.id() != self.id();
    }

    /**
     * Announces the highest possible map epoch. The peer then believes that its own map is
     * outdated, and requests the map after its other replies. That request marks the end of its
     * answer.
     */
    @Override
    public void onUp(PeerChannel peer) {
      Record question =
          new IdentityMessages.Announce(
              false, Long.MAX_VALUE, ClientPorts.NONE, List.of(), List.of(), false);
      if (peer.isOpen()) {
        peer.send(Frame.of(peer.alloc(), Frame.ANNOUNCE, question));
      }
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (kind == Frame.ANNOUNCE && isConfiguredApart() && isConfiguredElsewhere(from.hello())) {
        marks.addAll(Frame.message(IdentityMessages.Announce.class, body).yours());
      } else if (kind == Frame.NOTED) {
        onNoted(from, Frame.message(IdentityMessages.Noted.class, body));
      } else if (kind == Frame.MAP || (kind == Frame.MAP_REQUEST && !isInUse)) {
        settle();
      }
    }

    private boolean isConfiguredElsewhere(Hello peer) {
      return others().stream()
          .anyMatch(node -> node.id() == peer.id() && !address(node).equals(place));
    }

    private void onNoted(PeerChannel from, IdentityMessages.Noted noted) {
      long now = ports.clock().monotonicNanos();
      inUseSince = isInUse ? inUseSince : now;
      isInUse = noted.inUse() && noted.store() == store;
      if (isInUse && now - inUseSince >= IN_USE_NANOS) {
        found("the original is connected to node " + from.hello().id());
      } else if (isInUse) {
        loop.schedule(() -> onUp(from), REPEAT_NANOS);
        loop.schedule(() -> settleIfSilent(now), IN_USE_NANOS);
        answeredAt = now;
      }
    }

    /** Gives up on a peer that hangs when it is asked again, so that it cannot block the start. */
    private void settleIfSilent(long lastAnswer) {
      if (answeredAt == lastAnswer) {
        settle();
      }
    }

    private void settle() {
      isSettled = true;
      endIfSettled();
    }
  }
}
