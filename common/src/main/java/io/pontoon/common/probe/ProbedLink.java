package io.pontoon.common.probe;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Clock;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.State;
import io.pontoon.common.protocol.Probe;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The probe connection to one node. One probe is in flight at a time. A small probe measures the
 * round trip, and a large one follows it when that is due. Owned by the monitor's loop.
 */
@NullMarked
final class ProbedLink implements PeerHandler {
  /** Longer than a jumbo frame, and short enough for TCP's initial congestion window. */
  static final int PADDING_BYTES = 10_000;

  private static final long INTERVAL_NANOS = 300_000_000;
  private static final long INTERVAL_NANOS_PER_LINK = 20_000_000;
  private static final long INTERVAL_NANOS_MAX = 1_100_000_000;

  /** Large probes are rare while nothing is suspected, because traffic between zones is billed. */
  private static final long LARGE_INTERVAL_NANOS = 5_000_000_000L;

  private static final long LARGE_INTERVAL_NANOS_PER_LINK = 1_000_000_000;
  private static final long BYPASSED_LARGE_INTERVAL_NANOS = 500_000_000;

  /** Long enough for TCP to send a lost packet twice more. Round trips are added to it. */
  private static final long TIMEOUT_NANOS = 1_200_000_000;

  /** What a link needs of its monitor. */
  interface Owner {
    Probe probe(int node, long number, int paddingBytes);

    void onReply(int node, Probe reply, long now);

    /** Called when the link has become usable or unusable. */
    void onChange(int node, long now);
  }

  private final int node;
  private final Owner owner;
  private final Clock clock;
  private final LinkHistory history = new LinkHistory();
  private final PeerLink link;
  private @Nullable PeerChannel channel;
  private long number;
  private boolean isWaiting = true;
  private boolean isLarge;
  private boolean lostLarge;
  private boolean isSuspected = true;

  /** When the wait for a reply began, which may be before there was a connection. */
  private long waitingSince;

  private boolean wasClosedByNode;
  private long connectedAt;
  private long sentAt;
  private long largeAt;
  private long largeInterval = LARGE_INTERVAL_NANOS;

  ProbedLink(int node, Owner owner, Clock clock, Function<PeerHandler, PeerLink> connect) {
    this.node = node;
    this.owner = owner;
    this.clock = clock;
    this.waitingSince = clock.monotonicNanos();
    this.link = connect.apply(this);
  }

  LinkHistory history() {
    return history;
  }

  /**
   * The connection for heartbeats that must bypass much other data; null if the link does not work.
   * Large probes are frequent meanwhile, because such heartbeats must not hide a blocked link.
   */
  @Nullable PeerChannel bypass(long now) {
    isSuspected |= !isLarge && now - largeAt >= BYPASSED_LARGE_INTERVAL_NANOS;
    return usableChannel();
  }

  private @Nullable PeerChannel usableChannel() {
    return channel != null && history.isUsable() && channel.isWritable() ? channel : null;
  }

  /** Makes the next probe a large one. */
  void suspect() {
    isSuspected = true;
  }

  /**
   * Replaces an idle connection, because another one to the node has broken. A firewall may refuse
   * new connections and still carry old ones.
   */
  void renew(long now) {
    if (channel != null && !isWaiting && now - connectedAt >= TIMEOUT_NANOS) {
      channel.close();
      channel = null;
    }
  }

  /** Whether the link fails without a sign that the node has ended, as across a partition. */
  boolean isSilent() {
    return !history.isUsable() && !wasClosedByNode;
  }

  /** Restarts the timeout, because one of the two processes could not work. */
  void excuseWait(long now) {
    waitingSince = now;
  }

  /** The more {@code links} a process has, the more rarely it probes each that is not suspected. */
  private static long interval(int links) {
    return Math.clamp(links * INTERVAL_NANOS_PER_LINK, INTERVAL_NANOS, INTERVAL_NANOS_MAX);
  }

  /** The time between the probes of the process that has made this report. */
  static long interval(LinkReport report) {
    return report.omittedMicros() > 0 ? INTERVAL_NANOS_MAX : interval(report.links().size());
  }

  void tick(long now, int links) {
    long interval = interval(links);
    largeInterval = Math.max(LARGE_INTERVAL_NANOS, links * LARGE_INTERVAL_NANOS_PER_LINK);
    // A slowing link is probed at every tick, because writes queue up until its leader has moved.
    boolean isDue =
        history.isSlowing() || now - sentAt >= (isSuspected ? INTERVAL_NANOS : interval);
    if (!isWaiting && isDue) {
      waitingSince = now;
      send(false, now);
    } else if (isWaiting && now - waitingSince >= TIMEOUT_NANOS + 3 * history.roundTrip()) {
      timeOut(now);
    }
  }

  private void timeOut(long now) {
    boolean wasUsable = history.isUsable();
    boolean again = lostLarge;
    lostLarge = isLarge && channel != null;
    history.failed(lostLarge && again ? State.DROPS_LARGE : State.UNREACHABLE);
    waitingSince = now;
    if (channel != null) {
      // The connection may be blocked for good, and TCP would retry ever more rarely.
      channel.close();
      channel = null;
    }
    if (wasUsable) {
      owner.onChange(node, now);
    }
  }

  private void send(boolean large, long now) {
    isWaiting = true;
    isLarge = large;
    sentAt = now;
    if (channel != null) {
      Probe probe = owner.probe(node, ++number, large ? PADDING_BYTES : 0);
      channel.send(Frame.of(channel.alloc(), Frame.PROBE, probe));
    }
  }

  /** Sends the reports now, without waiting for the next probe. */
  void push() {
    PeerChannel usable = usableChannel();
    if (usable != null) {
      usable.send(Frame.of(usable.alloc(), Frame.PROBE, owner.probe(node, 0, 0)));
    }
  }

  @Override
  public void onUp(PeerChannel peer) {
    channel = peer;
    wasClosedByNode = false;
    long now = clock.monotonicNanos();
    connectedAt = now;
    if (!isWaiting || !history.isUsable()) {
      waitingSince = now;
    }
    send(false, now);
  }

  @Override
  public void onDown(PeerChannel peer) {
    wasClosedByNode = channel != null;
    channel = null;
    isSuspected = true;
  }

  @Override
  public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    if (kind != Frame.PROBE) {
      throw new IllegalArgumentException("a frame of kind " + kind + " is not for probes");
    }
    Probe reply = Frame.message(Probe.class, body);
    if (channel == null || !isWaiting || reply.number() != number) {
      return;
    }
    long now = clock.monotonicNanos();
    isWaiting = false;
    owner.onReply(node, reply, now);
    if (isLarge) {
      onLargeReply(now);
    } else {
      onSmallReply(reply, now);
    }
  }

  private void onSmallReply(Probe reply, long now) {
    history.answered(reply.run(), now - sentAt, now);
    if (lostLarge) {
      history.failed(State.DROPS_LARGE);
    }
    if (isSuspected || !history.isUsable() || now - largeAt >= largeInterval) {
      isSuspected = false;
      waitingSince = now;
      send(true, now);
    }
  }

  private void onLargeReply(long now) {
    boolean wasUsable = history.isUsable();
    largeAt = now;
    lostLarge = false;
    history.works(now);
    if (!wasUsable) {
      owner.onChange(node, now);
    }
  }

  void close() {
    channel = null;
    link.close();
  }
}
