package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.MapRequest;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.server.directory.CurrentMap;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for an existing cluster before a founder with an empty data directory creates one.
 *
 * <p>The votes of the other founders cannot show that a cluster exists if there are no other
 * founders, or if they have lost their data too. So the search asks every address behind {@code
 * cluster.seeds}, and leaves time for nodes that know this one to connect. If any of them has a
 * map, this node takes it and rejoins like any node that has lost its disk.
 *
 * <p>A seed that refuses connections may not have had its first start, and a first start must
 * succeed without it, so the search waits only {@code cluster.seed-wait} for it. The wait has no
 * limit if there is any sign of a cluster: a router has a map, or a seed hangs or is cut off. Seeds
 * that are all empty end the search, unless a router knows a further node. The search runs on one
 * event loop.
 */
@NullMarked
final class ClusterSearch {
  private static final Logger log = LoggerFactory.getLogger(ClusterSearch.class);
  private static final long CHECK_NANOS = 50_000_000;

  /** A running node reconnects within this time, even if its last attempt has to time out. */
  private static final long LISTEN_NANOS = 1_500_000_000;

  /** On loopback a failed attempt is refused at once, and is repeated after 100 ms. */
  private static final long LISTEN_LOOPBACK_NANOS = 300_000_000;

  /** A seed is empty when every attempt has said so for this long. It exceeds the DNS cache's. */
  private static final long EMPTY_NANOS = 1_200_000_000;

  /** A seed is absent when no attempt has timed out for this long, and two attempts fit in it. */
  private static final long ABSENT_NANOS = 5_000_000_000L;

  private static final long REPORT_NANOS = 5_000_000_000L;

  private final NodeConfig config;
  private final NodePorts ports;
  private final CurrentMap maps;
  private final NodeIdentity identity;
  private final Scheduler loop;
  private final int self;
  private final List<Probe> probes = new ArrayList<>();
  private final List<PeerLink> links = new ArrayList<>();
  private long began;
  private long reportedAt;

  ClusterSearch(NodeConfig config, NodePorts ports, CurrentMap maps, NodeIdentity identity) {
    this.config = config;
    this.ports = ports;
    this.maps = maps;
    this.identity = identity;
    this.loop = ports.loops().getFirst();
    this.self = config.get(NodeConfig.NODE_ID);
  }

  /** Whether a node with these settings must search if its data directory is empty. */
  static boolean isNeeded(NodeConfig config) {
    return !config.joins()
        && (!config.get(NodeConfig.CLUSTER_SEEDS).isEmpty() || listenNanos(config) > 0);
  }

  /** Several founders on loopback are a local cluster, whose start should not be delayed. */
  private static long listenNanos(NodeConfig config) {
    if (!NodeSettings.isLoopback(config.ownHost())) {
      return LISTEN_NANOS;
    }
    return config.clusterNodes().size() == 1 ? LISTEN_LOOPBACK_NANOS : 0;
  }

  /** Starts the search if the identity waits for one. The node must already listen. */
  void start() {
    if (identity.awaitsSearch()) {
      loop.execute(this::begin);
    }
  }

  private void begin() {
    began = ports.clock().monotonicNanos();
    reportedAt = began;
    // A greeting without a data directory makes no peer register this one.
    Hello hello = new Hello(Hello.Role.NODE, self, config.clusterName(), NodeInfo.UNKNOWN);
    for (HostPort seed : config.get(NodeConfig.CLUSTER_SEEDS)) {
      Probe probe = new Probe(seed);
      probes.add(probe);
      links.add(ports.network().connect(loop, probe, hello, probe));
    }
    check();
  }

  private void check() {
    long now = ports.clock().monotonicNanos();
    List<HostPort> silent =
        probes.stream().filter(probe -> !probe.isEmpty).map(probe -> probe.seed).toList();
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(config.get(NodeConfig.CLUSTER_SEED_WAIT));
    String sign = signOfCluster(now);
    List<Integer> missing = missingNodes();
    boolean mayFound =
        now - began >= listenNanos(config)
            && missing.isEmpty()
            && (silent.isEmpty() || (now - began >= waitNanos && sign == null))
            && probes.stream().noneMatch(probe -> probe.hasCluster);
    if (maps.agreedEpoch() > 0 || mayFound || identity.isStopped()) {
      if (mayFound && maps.agreedEpoch() == 0 && !silent.isEmpty()) {
        log.warn(
            "node {} assumes a first start, because the seeds {} have not answered within"
                + " cluster.seed-wait",
            self,
            silent);
      }
      links.forEach(PeerLink::close);
      ports.files().execute(identity::onSearchEnded);
      return;
    }
    if (now - reportedAt >= REPORT_NANOS) {
      reportedAt = now;
      log.warn(
          "node {} has no data, and waits for {}, which may hold its cluster; start them,"
              + " or, if this is the first start, {}",
          self,
          silent.isEmpty() ? "the nodes " + missing : "the seeds " + silent,
          sign == null ? "lower cluster.seed-wait" : sign);
    }
    loop.schedule(this::check, CHECK_NANOS);
  }

  /**
   * Returns the nodes that a router knows and that may still have data. The seeds need not lead to
   * them: a name for all nodes omits those that have no address at the moment.
   */
  private List<Integer> missingNodes() {
    return identity.feed().nodesOfRouter().stream()
        .filter(id -> id != self)
        .filter(id -> config.clusterNodes().stream().noneMatch(founder -> founder.id() == id))
        .filter(id -> probes.stream().noneMatch(probe -> probe.answering.contains((long) id)))
        .toList();
  }

  /** Returns how an operator removes a sign that a cluster exists, or null if there is none. */
  private @Nullable String signOfCluster(long now) {
    if (identity.feed().wasAskedByCluster()) {
      return "stop the routers that know an earlier cluster, and restart this node";
    }
    return probes.stream().anyMatch(probe -> probe.mayHideCluster(now))
        ? "remove those that hang or are unreachable from cluster.seeds"
        : null;
  }

  /**
   * Asks one seed repeatedly. A name may stand for many nodes, and its link takes their addresses
   * in turn, so only a series of answers without a failure covers them all.
   */
  private final class Probe implements PeerTarget, PeerHandler {
    private final HostPort seed;
    private final Set<Long> answering = new HashSet<>();
    private int answers;
    private long answersSince;
    private boolean isAnswered;
    private boolean isEmpty;
    private boolean hasCluster;
    private boolean wasRefused;
    private boolean isRefused = true;
    private long absentAt = began;

    Probe(HostPort seed) {
      this.seed = seed;
    }

    /** A founder never does, because a first start needs only a majority of the founders. */
    boolean mayHideCluster(long now) {
      return !isEmpty
          && (!wasRefused || now - absentAt < 0)
          && config.clusterNodes().stream()
              .noneMatch(node -> node.host().equals(seed.host()) && node.port() == seed.port());
    }

    @Override
    public void onRefused() {
      isRefused = true;
      wasRefused = true;
    }

    @Override
    public InetSocketAddress next() {
      if (!isAnswered) {
        answers = 0;
        isEmpty = false;
        if (!isRefused) {
          absentAt = ports.clock().monotonicNanos() + ABSENT_NANOS;
        }
      }
      isAnswered = false;
      isRefused = false;
      return InetSocketAddress.createUnresolved(seed.host(), seed.port());
    }

    @Override
    public boolean isRight(Hello theirs) {
      boolean isSelf = theirs.id() == self && theirs.store() == identity.store();
      if (isSelf) {
        onEmpty(self);
      }
      return !isSelf;
    }

    /** Every node announces the epoch of its map on a new connection. */
    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (kind == Frame.MAP) {
        identity.feed().read(from, kind, body);
      } else if (kind == Frame.ANNOUNCE) {
        if (Frame.message(IdentityMessages.Announce.class, body).epoch() > 0) {
          hasCluster = true;
          from.send(Frame.of(from.alloc(), Frame.MAP_REQUEST, MapRequest.WHOLE));
        } else {
          onEmpty(from.hello().id());
          from.close();
        }
      }
    }

    private void onEmpty(long node) {
      long now = ports.clock().monotonicNanos();
      isAnswered = true;
      answering.add(node);
      if (answers++ == 0) {
        answersSince = now;
      }
      isEmpty = answers > 2 * answering.size() && now - answersSince >= EMPTY_NANOS;
    }
  }
}
