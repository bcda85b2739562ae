package io.pontoon.node.heartbeat;

import java.util.Arrays;

/**
 * The time of day as the nodes have it together: by it keys expire. It goes on at the monotonic
 * clock's pace, so that it does not jump when a wall clock is set, and is slewed towards what most
 * wall clocks show, as NTP slews a clock. Nodes tell each other theirs: one that starts takes over
 * what the others have, and one that has been suspended catches up with them.
 *
 * <p>After all nodes were down, two may be the first to meet, and their wall clocks may differ. The
 * timestamps in their logs then tell which one is wrong: time has not gone back. They first wait
 * for their other peers, because one of those may have kept running and know the time. A node that
 * joins a group always waits for the time of a node that is already there.
 *
 * <p>Pure: readings of clocks come as arguments. Times of day are in milliseconds since 1970.
 */
public final class ClusterClock {
  /** Told by a node that has not heard most others yet: its time is only a guess. */
  public static final long UNSETTLED = Long.MIN_VALUE;

  private static final double MILLI = 1e6;

  /** How fast it is slewed towards the wall clocks: a span of time is off by no more than this. */
  private static final double SLEW = 0.001;

  /** How fast it follows the other nodes' when it has left them, which sound clocks never do. */
  private static final double FOLLOW = 0.1;

  /** Differences are made up for in about this time, as far as the two above allow, ms. */
  private static final double SOFTLY = 10_000;

  private static final double SOON = 1_000;

  /** Further from most others than this it is set, not slewed, ms. */
  private static final double FAR = 1_000;

  /** What is taken for the error of a heartbeat that echoes none of ours, ms. */
  private static final double ROUGH = 250;

  /** Rates of clocks differ by less than this: what was read a while ago is worth less by it. */
  private static final double AGING = 0.1;

  /** The shortest wait for missing peers, ms. It outlasts a peer's failed attempt to connect. */
  private static final double PEER_WAIT_MIN = 2_000;

  private static final double PEER_WAIT_MAX = 8_000;

  /**
   * The wait as a fraction of the distance between the wall clocks and the logs. That distance is
   * either the length of an outage, which the wait hardly extends, or an error worth waiting for.
   */
  private static final double PEER_WAIT_FRACTION = 0.05;

  /**
   * How it goes on until it is looked at the next time. Immutable, so that any thread may read it.
   *
   * @param at our monotonic clock, ns
   * @param millis what it showed then
   * @param rate how fast it goes
   * @param wallAhead how far most wall clocks were ahead of it, ms
   */
  public record Time(long at, double millis, double rate, double wallAhead) {
    /** What it shows at this moment of our monotonic clock. */
    public long millis(long now) {
      return (long) exact(now);
    }

    private double exact(long now) {
      return millis + (now - at) / MILLI * rate;
    }
  }

  /** What is known of another node's clocks: their difference to our monotonic one, ms. */
  private static final class Peer {
    private boolean known;
    private boolean settled;
    private boolean echoed;
    private double wall;
    private double time;
    private double error;
    private long at;

    /** Another lane may have stamped the heartbeat after the caller read {@code now}. */
    double error(long now) {
      return error + Math.max(0, now - at) / MILLI * AGING;
    }
  }

  private Peer[] peers = new Peer[8];
  private double[] sorted = new double[8];
  private boolean settled;
  private boolean isCompared;
  private long logged = Long.MIN_VALUE;

  /** When the first peer's clock was measured; valid once {@link #hasMetPeer}. */
  private long metPeerAt;

  private boolean hasMetPeer;
  private boolean isVoter = true;
  private Time time;

  /** Begins with what this machine's wall clock shows. */
  public ClusterClock(long now, long wallMillis) {
    time = new Time(now, wallMillis, 1, 0);
  }

  public Time time() {
    return time;
  }

  /** Whether the time rests on more than this machine's wall clock, or there is no other node. */
  public boolean isCompared() {
    return isCompared;
  }

  /** What to tell other nodes. */
  public long told(long now) {
    return settled ? time.millis(now) : UNSETTLED;
  }

  /**
   * A node has told its clocks.
   *
   * @param wallMillis its wall clock
   * @param toldMillis its {@link #told}
   * @param received our monotonic clock when it came, ns
   * @param roundTrip of this heartbeat and the one that it echoes, ns; negative when it echoes none
   */
  public void onHeartbeat(
      int node, long wallMillis, long toldMillis, long received, long roundTrip) {
    if (settled && roundTrip < 0) {
      return; // it may have been under way for long
    }
    if (node >= peers.length) {
      peers = Arrays.copyOf(peers, node * 2);
      sorted = new double[node * 2];
    }
    if (peers[node] == null) {
      peers[node] = new Peer();
    }
    Peer peer = peers[node];
    boolean tellsTime = toldMillis != UNSETTLED;
    double error = roundTrip < 0 ? ROUGH : roundTrip / 2 / MILLI + 1;
    if (peer.known && error > peer.error(received) && peer.settled == tellsTime) {
      return; // what is known is more exact
    }
    double way = roundTrip < 0 ? 0 : roundTrip / 2 / MILLI;
    peer.known = true;
    peer.settled = tellsTime;
    peer.echoed = roundTrip >= 0;
    peer.wall = wallMillis + way - received / MILLI;
    peer.time = toldMillis + way - received / MILLI;
    peer.error = error;
    peer.at = received;
  }

  /** The logs of this node or of a peer hold timestamps up to this one. */
  public void onLogged(long stampMillis) {
    logged = Math.max(logged, stampMillis);
  }

  /** Sets whether this node votes in some group. Only a voter may settle on wall clocks. */
  public void setVoter(boolean isVoter) {
    this.isVoter = isVoter;
  }

  /** This node is silent, or is no peer any more: its clocks do not count. */
  public void forget(int node) {
    if (node < peers.length) {
      peers[node] = null;
    }
  }

  /**
   * Looks at all clocks; answers by how much it was set, ms, which is 0 unless it was far off.
   *
   * @param others how many nodes there are besides this one, heard or not
   */
  public double adjust(long now, long wallMillis, int others) {
    if (!isVoter && others == 0) {
      // A node without replicas compares its time with no other, so it starts anew at its next
      // group.
      settled = false;
      hasMetPeer = false;
    }
    double shown = time.exact(now);
    double wall = wallMillis(now, wallMillis);
    int measured = measuredPeers(now, wallMillis);
    // A node that has compared its clock may lead, so it must not return to its own wall clock.
    double guess = isCompared && measured == 0 ? shown : wall;
    double most = settled ? agreed(now, shown, others) : first(now, guess);
    if (!hasMetPeer && measured > 0) {
      hasMetPeer = true;
      metPeerAt = now;
    }
    if (!settled && maySettle(now, most, measured >= others)) {
      settled = (measured + 1) * 2 > others + 1;
      isCompared |= settled || measured > 0;
    }
    double off = most - shown;
    boolean set = Math.abs(off) > FAR || !settled;
    double from = set ? most : shown;
    double follow = set ? 0 : Math.clamp(off / SOON, -FOLLOW, FOLLOW);
    double slew = Math.clamp((wall - from) / SOFTLY, -SLEW, SLEW);
    time = new Time(now, from, 1 + follow + slew, wall - from);
    return set ? off : 0;
  }

  private boolean maySettle(long now, double wall, boolean hasMetAll) {
    return hasSettledPeer() || (isVoter && (hasMetAll || hasWaitedForPeers(now, wall)));
  }

  private boolean hasSettledPeer() {
    return Arrays.stream(peers).anyMatch(peer -> peer != null && peer.settled);
  }

  private boolean hasWaitedForPeers(long now, double wall) {
    double distance = logged > 0 ? Math.abs(wall - logged) : 0;
    double wait = Math.clamp(distance * PEER_WAIT_FRACTION, PEER_WAIT_MIN, PEER_WAIT_MAX);
    return hasMetPeer && (now - metPeerAt) / MILLI >= wait;
  }

  /**
   * The peers whose wall clock is known well enough to settle on. A heartbeat without an echo may
   * have been delayed for any time, so it counts only if it agrees with our clock.
   */
  private int measuredPeers(long now, long own) {
    int heard = 0;
    for (Peer peer : peers) {
      if (peer != null && (peer.echoed || Math.abs(peer.wall + now / MILLI - own) <= ROUGH)) {
        heard++;
      }
    }
    return heard;
  }

  /**
   * What most wall clocks show; of two the one that is behind, lest anything end too early, unless
   * a node that begins sees that it is behind the log, and the other is not.
   */
  private double wallMillis(long now, long own) {
    int count = 0;
    sorted[count++] = own;
    for (Peer peer : peers) {
      if (peer != null) {
        double theirs = peer.wall + now / MILLI;
        double error = peer.error > ROUGH ? peer.error : 0; // after a slow round trip
        sorted[count++] = Math.clamp(own, theirs - error, theirs + error);
      }
    }
    return settled ? median(count) : medianAfterLog(count);
  }

  /** The lower median, unless the logs prove it wrong and allow the upper one. */
  private double medianAfterLog(int count) {
    double lower = median(count);
    double upper = sorted[count / 2];
    return lower < logged && upper >= logged ? upper : lower;
  }

  /** What to begin with: what those have who have been here for longer, else the wall clocks. */
  private double first(long now, double wall) {
    int count = 0;
    for (Peer peer : peers) {
      if (peer != null && peer.settled) {
        sorted[count++] = peer.time + now / MILLI;
      }
    }
    return count == 0 ? wall : medianAfterLog(count);
  }

  /**
   * What most nodes have, ours among them, as near to ours as messages' delays leave open; ours
   * when there is nothing that most have.
   */
  private double agreed(long now, double shown, int others) {
    int count = 0;
    sorted[count++] = shown;
    for (Peer peer : peers) {
      if (peer != null && peer.settled) {
        double theirs = peer.time + now / MILLI;
        double error = peer.error(now);
        sorted[count++] = Math.clamp(shown, theirs - error, theirs + error);
      }
    }
    double middle = median(count);
    int near = 0;
    for (int i = 0; i < count; i++) {
      near += Math.abs(sorted[i] - middle) < FAR ? 1 : 0;
    }
    return near * 2 > others + 1 ? middle : shown;
  }

  private double median(int count) {
    Arrays.sort(sorted, 0, count);
    return sorted[(count - 1) / 2];
  }
}
