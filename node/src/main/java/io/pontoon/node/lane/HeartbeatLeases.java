package io.pontoon.node.lane;

import io.pontoon.node.heartbeat.Heartbeat;
import io.pontoon.node.replica.NodeLeases;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * {@link NodeLeases} carried by node heartbeats. A heartbeat with a token supports the receiver for
 * one promise, and vouches for the sender's leaders. The token changes at each withdrawal and each
 * start, which tells the receiver that its followers here may have voted meanwhile. Thread-safe.
 */
@NullMarked
final class HeartbeatLeases implements NodeLeases {
  /** The token of a heartbeat that neither supports nor vouches; older builds send only this. */
  static final long NO_TOKEN = 0;

  private static final class Peer {
    /** The support that this node gives; guarded by the lock. */
    long token = NO_TOKEN;

    boolean given;
    long givenAt;

    /** The latest token that came from the peer; guarded by the lock. */
    long theirToken = NO_TOKEN;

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

  void laneTicked(Object lane, long now) {
    laneTicks.put(lane, now);
  }

  /** The token for a heartbeat that is about to leave. */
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

  /** Support counts from when it is sent, but for a node that has fallen silent it stops moving. */
  private long held(Heartbeat heartbeat) {
    return Math.clamp(heartbeat.sent() - heartbeat.echoArrived(), 0, settings.interval());
  }

  /** A lane whose groups all hibernate ticks only once in an interval. */
  private boolean isAnyLaneStalled(long now) {
    return laneTicks.values().stream().anyMatch(at -> now - at > 2 * settings.interval());
  }

  /**
   * A heartbeat has come. It counts at once, because the next tick may be an interval away. The
   * sender's promise began after it had held the echoed heartbeat for some time. Both spans are by
   * its clock, so both shrink by the allowed drift.
   */
  synchronized void take(int node, Heartbeat heartbeat, long token, long at) {
    Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
    if (token != NO_TOKEN && heartbeat.echoes(settings.run())) {
      long promised = held(heartbeat) + settings.promise();
      long until = heartbeat.echoSent() + promised / 100 * (100 - settings.driftPercent());
      Support before = peer.received;
      long since = before != null && token == peer.theirToken ? before.since() : at;
      peer.theirToken = token;
      peer.received = new Support(since, until);
    }
  }

  /** The token of a node's latest heartbeat; on the first lane, in order with {@link #lost}. */
  void heard(int node, long token) {
    peers.computeIfAbsent(node, _ -> new Peer()).vouchedBy = token != NO_TOKEN;
  }

  /** A node is unreachable, or shares no group with this one any more; on the first lane. */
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
