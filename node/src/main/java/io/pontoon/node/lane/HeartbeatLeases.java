package io.pontoon.node.lane;

import io.pontoon.node.heartbeat.Heartbeat;
import io.pontoon.node.replica.NodeLeases;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link NodeLeases} with node heartbeats. A heartbeat with a token grants the receiver
 * lease support for one promise period, and confirms that the sender's leaders are alive. The token
 * changes at each withdrawal and each restart, which tells the receiver that its followers on this
 * node may have voted in between. Thread-safe.
 */
@NullMarked
final class HeartbeatLeases implements NodeLeases {
  /**
   * Marks a heartbeat that carries no lease support and confirms no leaders. Older builds send only
   * this token.
   */
  static final long NO_TOKEN = 0;

  /** How long data may stay in the system's buffers after a link has last been busy. */
  private static final long BUSY_NANOS = 4_000_000_000L;

  private static final class Peer {
    /** The token that this node sends to the peer to support its leases; guarded by the lock. */
    long token = NO_TOKEN;

    boolean given;
    long givenAt;

    /** The latest token that came from the peer; guarded by the lock. */
    long theirToken = NO_TOKEN;

    /** The latest heartbeat that came from the peer; guarded by the lock. */
    @Nullable Heartbeat latest;

    volatile boolean isBypassed;
    volatile boolean wasBusy;
    volatile long busyAt;
    volatile @Nullable Support received;
    volatile boolean vouchedBy;
    volatile boolean vouchedTo;
  }

  private final NodeHeartbeat.Settings settings;
  private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();
  private final Map<Object, Long> laneTicks = new ConcurrentHashMap<>();
  private long lastToken;
  private boolean interrupted;
  private long interruptedAt;

  HeartbeatLeases(NodeHeartbeat.Settings settings) {
    this.settings = settings;
    this.lastToken = settings.run();
  }

  /** Records that a lane is sending much data to the node. */
  void onBusyLink(int node, long now) {
    Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
    peer.busyAt = now;
    peer.wasBusy = true;
  }

  boolean isLinkBusy(int node, long now) {
    Peer peer = peers.get(node);
    return peer != null && peer.wasBusy && now - peer.busyAt < BUSY_NANOS;
  }

  /** Records whether the latest heartbeat to the node has taken the second connection. */
  void bypassed(int node, boolean isBypassed) {
    peers.computeIfAbsent(node, _ -> new Peer()).isBypassed = isBypassed;
  }

  @Override
  public boolean isBypassed(int node) {
    Peer peer = peers.get(node);
    return peer != null && peer.isBypassed;
  }

  void laneTicked(Object lane, long now) {
    laneTicks.put(lane, now);
  }

  /**
   * Returns the token for an outgoing heartbeat, or {@link #NO_TOKEN} if this node cannot support
   * the receiver's leases now.
   */
  synchronized long give(int node, Heartbeat heartbeat, boolean isHeard) {
    Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
    long now = heartbeat.sent();
    interrupted = interrupted && now - interruptedAt < 2 * settings.interval();
    peer.vouchedTo = isHeard && heartbeat.echoRun() != 0 && !interrupted && !isAnyLaneStalled(now);
    if (!peer.vouchedTo) {
      return NO_TOKEN;
    }
    if (peer.token == NO_TOKEN) {
      lastToken += lastToken == -1 ? 2 : 1;
      peer.token = lastToken;
    }
    long from = heartbeat.echoArrived() + held(heartbeat);
    peer.givenAt = peer.given && peer.givenAt - from > 0 ? peer.givenAt : from;
    peer.given = true;
    return peer.token;
  }

  /**
   * How long the sender of this heartbeat waited between receiving the other node's last heartbeat
   * and sending this one. The result is capped at one heartbeat interval, so that lease support for
   * a silent node is not extended.
   */
  private long held(Heartbeat heartbeat) {
    return Math.clamp(heartbeat.sent() - heartbeat.echoArrived(), 0, settings.interval());
  }

  /**
   * Whether any lane has stopped ticking. A lane whose groups all hibernate ticks only once per
   * interval, so two intervals are allowed.
   */
  private boolean isAnyLaneStalled(long now) {
    return laneTicks.values().stream().anyMatch(at -> now - at > 2 * settings.interval());
  }

  /**
   * Records the lease support in a received heartbeat. This is done immediately, because the next
   * tick may be an interval away.
   *
   * <p>The support is counted from the time when this node sent the heartbeat that the peer echoes.
   * It lasts for the peer's delay in answering (see {@link #held}), plus the peer's promise not to
   * vote. The peer's clock measures both periods, so both are reduced by the allowed clock drift.
   *
   * @return false if this heartbeat or a later one has already come on another connection
   */
  synchronized boolean take(int node, Heartbeat heartbeat, long token, long at) {
    Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
    Heartbeat latest = peer.latest;
    if (latest != null
        && latest.run() == heartbeat.run()
        && heartbeat.sent() - latest.sent() <= 0) {
      return false;
    }
    peer.latest = heartbeat;
    if (token != NO_TOKEN && heartbeat.echoes(settings.run())) {
      long promised = held(heartbeat) + settings.promise();
      long until = heartbeat.echoSent() + promised / 100 * (100 - settings.driftPercent());
      Support before = peer.received;
      long since = before != null && token == peer.theirToken ? before.since() : at;
      peer.theirToken = token;
      peer.received = new Support(since, until);
    }
    return true;
  }

  /**
   * Records whether a node's latest heartbeat had a token. A token confirms that the node's leaders
   * are alive. This method and {@link #lost} are both called on the first lane, so they cannot
   * race.
   */
  void heard(int node, long token) {
    peers.computeIfAbsent(node, _ -> new Peer()).vouchedBy = token != NO_TOKEN;
  }

  /**
   * Called on the first lane when a node is unreachable, or no longer shares a group with this one.
   */
  synchronized void lost(int node) {
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.vouchedBy = false;
      peer.vouchedTo = false;
      peer.received = null;
    }
  }

  @Override
  public Support supportOf(int node, long now) {
    Peer peer = peers.get(node);
    Support support = peer == null ? null : peer.received;
    return support == null ? new Support(now, now) : support;
  }

  @Override
  public boolean vouchesTo(int node) {
    Peer peer = peers.get(node);
    return peer != null && peer.vouchedTo;
  }

  @Override
  public boolean isVouchedBy(int node) {
    Peer peer = peers.get(node);
    return peer != null && peer.vouchedBy;
  }

  @Override
  public synchronized long withdraw(int node, long now) {
    long last = now - settings.promise();
    for (Map.Entry<Integer, Peer> each : peers.entrySet()) {
      Peer peer = each.getValue();
      if (node == 0 || each.getKey() == node) {
        peer.token = NO_TOKEN;
        last = peer.given && peer.givenAt - last > 0 ? peer.givenAt : last;
      }
    }
    return last;
  }

  @Override
  public synchronized void leaderEnded(long now) {
    interrupted = true;
    interruptedAt = now;
  }
}
