package io.pontoon.node.raft;

/**
 * A leader's view of one follower.
 *
 * <pre>
 * PROBE      one Append at a time, to find where the logs match; then waits for the reply or the next heartbeat
 * REPLICATE  the logs match: Appends are sent without waiting for replies, up to the window
 * SNAPSHOT   the follower needs entries no longer on disk: only heartbeats until the snapshot has arrived
 * </pre>
 */
final class Progress {
  enum State {
    PROBE,
    REPLICATE,
    SNAPSHOT
  }

  final int replica;
  final Inflight inflight;

  State state;

  /**
   * The follower's log is known to equal the leader's, durably, up to here. Only grows within a
   * term, except by {@link #lostEntries}.
   */
  long match;

  /** The leader's round when match last grew: an Append of a later round was sent after that. */
  long matchRound;

  /** The next entry to send; always above match. */
  long next;

  /** A probe is waiting for its reply. */
  boolean paused;

  /** The last entry that the probe carries, if any, and what its entries cost. */
  private long probed;

  private long probedCost;

  /** An Append must be sent even without entries, for a round, the commit index or a probe. */
  boolean owed;

  /**
   * Whether it is a voter, and, while the configuration is joint, whether it is one of the outgoing
   * voters.
   */
  boolean voter;

  boolean outgoing;

  /** It has replied since the last check for a majority (thesis 6.2), and in the period before. */
  boolean active;

  boolean wasActive;

  long roundAnswered;
  long commitSent;

  /** When the round {@link #roundAnswered} began, or an earlier one; only if {@link #pledged}. */
  long pledgedAt;

  boolean pledged;

  /** Whether its node's support covers it, and up to when; see {@link Input.Supported}. */
  boolean supports;

  long supportsUntil;

  /** Whether its node hears this one, and is being sent so much that its replies may be late. */
  boolean linkBusy;

  /** The election timeouts in a row in which it has not replied. */
  private int silentTimeouts;

  boolean vouched;

  /** The index of the latest {@link Message.Commit}. */
  long commitNotified;

  /** The commit index that the follower knows, by its replies. */
  long commitKnown;

  /** Its last reply said that it hibernates. */
  boolean rests;

  /** The index of the snapshot being transferred, in state SNAPSHOT. */
  long transferring;

  /** The first of the entries that are being read from disk for it; 0 for none. */
  long fetching;

  /**
   * The positions before and at the end of the latest Append with entries. Heartbeats refer to them
   * when the entries have left memory, so that the loss of that Append is still detected.
   */
  private long sentAfter;

  private long sentAfterTerm;
  private long sentTo;
  private long sentToTerm;

  /** It gets every entry at once; see {@link FollowerBatching}. */
  boolean prompt;

  /** If not: the interval of its last batch, and how often in a row it has replied first. */
  long batchInterval = Long.MIN_VALUE;

  int wins;

  Progress(int replica, RaftConfig config) {
    this.replica = replica;
    this.inflight = new Inflight(config.inflightMax(), config.inflightBytesMax());
  }

  /**
   * A new term as leader: nothing is known, so probing begins at the end of the leader's log
   * (thesis 3.5).
   */
  void reset(long lastIndex) {
    match = 0;
    owed = false;
    active = false;
    wasActive = false;
    rests = false;
    roundAnswered = 0;
    commitSent = 0;
    commitNotified = 0;
    pledged = false;
    supports = false;
    silentTimeouts = 0;
    commitKnown = 0;
    fetching = 0;
    sent(0, -1, 0, -1);
    probeFrom(lastIndex + 1);
  }

  /**
   * Ends an election timeout, and returns whether the follower counts as having replied in it. On a
   * busy link, the node heartbeats stand in for its replies for a while.
   */
  boolean endTimeout() {
    silentTimeouts = active ? 0 : Math.min(silentTimeouts + 1, Pledge.SILENT_TIMEOUTS_MAX);
    wasActive = active;
    active = false;
    return wasActive
        || (linkBusy && supports && vouched && silentTimeouts < Pledge.SILENT_TIMEOUTS_MAX);
  }

  /** Whether the heartbeats of the two nodes stand in for those of the group. */
  boolean needsNoHeartbeat(long now) {
    return supports && vouched && now - supportsUntil < 0 && state == State.REPLICATE;
  }

  private void probeFrom(long index) {
    assert index > match : "what matches is not sent again";
    state = State.PROBE;
    next = index;
    paused = false;
    probed = 0;
    inflight.clear();
  }

  /** Entries from {@code next} to {@code last} have been sent. */
  void entriesSent(long last, long cost) {
    if (state == State.PROBE) {
      probe(last, cost);
    } else {
      inflight.add(last, cost);
      next = last + 1;
    }
  }

  /** Entries from {@code next} to {@code last} have been sent as a probe. */
  void probe(long last, long cost) {
    paused = true;
    probed = last;
    probedCost = cost;
  }

  void sent(long previous, long previousTerm, long last, long lastTerm) {
    sentAfter = previous;
    sentAfterTerm = previousTerm;
    sentTo = last;
    sentToTerm = lastTerm;
  }

  /** The term of the entry before {@link #next} if the latest Append shows it, else -1. */
  long previousTerm() {
    return next - 1 == sentTo ? sentToTerm : next - 1 == sentAfter ? sentAfterTerm : -1;
  }

  private void replicate() {
    state = State.REPLICATE;
    next = match + 1;
    paused = false;
    inflight.clear();
  }

  void awaitSnapshot(long index) {
    assert index > match : "a follower that has the snapshot's entries needs no snapshot";
    state = State.SNAPSHOT;
    transferring = index;
    inflight.clear();
  }

  /**
   * Returns whether match has grown.
   *
   * @param probes whether heartbeats name the entry before {@link #next}, and so act as probes
   */
  boolean accepted(long index, boolean probes) {
    boolean grown = index > match;
    if (grown) {
      match = index;
      next = Math.max(next, index + 1);
    }
    switch (state) {
      case REPLICATE -> inflight.answeredTo(index);
      case PROBE -> {
        // A reply below the probe belongs to an earlier message, or to entries that are not durable
        // yet.
        if (index >= next - 1) {
          boolean carries = probed > match;
          replicate();
          if (carries) {
            // Its entries are on their way, or on their way to the follower's disk: not once more.
            inflight.add(probed, probedCost);
            next = probed + 1;
          }
        } else if (!probes) {
          // The follower is alive, and heartbeats cannot find where its log ends: the log in
          // memory begins after it.
          paused = false;
        }
      }
      case SNAPSHOT -> {
        if (match >= transferring) {
          replicate();
        }
      }
    }
    return grown;
  }

  /**
   * The logs match at most up to {@code index}. Moves next strictly back, or does nothing when the
   * reply is stale.
   */
  void rejected(long index) {
    if (index >= match && index < next - 1 && state != State.SNAPSHOT) {
      probeFrom(index + 1);
    }
  }

  /**
   * The follower no longer has entries that it has acknowledged, as after a power failure without
   * {@code wal.fsync: always}. It could never catch up if probing stopped at the old match.
   */
  void lostEntries() {
    match = 0;
  }

  /** {@code index}: of the snapshot that was sent, which may be newer than the one asked for. */
  void transferEnded(boolean arrived, long index) {
    if (state == State.SNAPSHOT) {
      probeFrom(arrived ? Math.max(match, Math.max(transferring, index)) + 1 : match + 1);
      // Not at once but with the next heartbeat, so that a failing transfer is not repeated without
      // pause.
      paused = true;
    }
  }
}
