package io.pontoon.node.raft.timing;

/**
 * A leader's heartbeat rounds and its lease (thesis 6.4). A round is a number that all Appends
 * carry from its beginning on; once a majority has replied with it, no other replica led at that
 * beginning. The lease runs from the round's beginning, never from the replies: the voters'
 * promises began no earlier.
 */
public final class HeartbeatRounds {
  /**
   * How many rounds may be open before the times of their beginnings are overwritten; reads begin
   * no new round beyond half of them.
   */
  private static final int REMEMBERED = 64;

  private final long leaseNanos;
  private final long[] began = new long[REMEMBERED];
  private long current;
  private long confirmed;

  /** The round that the lease runs from; 0: no lease. */
  private long leasedBy;

  private boolean wanted;
  private boolean forfeited;
  private long leaseEnd;

  /** Whether node heartbeats have given a lease as well, and up to when. */
  private boolean supported;

  private long supportEnd;

  public HeartbeatRounds(long leaseNanos) {
    this.leaseNanos = leaseNanos;
  }

  /** A new term as leader: no round is confirmed yet. */
  public void reset() {
    current = 0;
    confirmed = 0;
    wanted = false;
    leasedBy = 0;
    supported = false;
    forfeited = false;
  }

  public void begin(long now) {
    current++;
    began[slot(current)] = now;
    wanted = false;
  }

  /** The round that will confirm a read that arrives now: the next one to begin. */
  public long next() {
    wanted = true;
    return current + 1;
  }

  public boolean shouldBegin() {
    return wanted && current - confirmed < REMEMBERED / 2;
  }

  /**
   * A majority has acknowledged {@code round}; a majority that includes only replicas with trusted
   * clocks has acknowledged {@code trusted}, which is not later. Returns whether {@code round} is
   * newly confirmed.
   */
  public boolean confirm(long round, long trusted) {
    assert round <= current && trusted <= round : "only a round that began can be acknowledged";
    if (trusted > leasedBy && current - trusted < REMEMBERED) {
      leasedBy = trusted;
      leaseEnd = began[slot(trusted)] + leaseNanos;
    }
    if (round <= confirmed) {
      return false;
    }
    confirmed = round;
    return true;
  }

  /** The nodes of a majority support this leader for so much longer. */
  public void supportedFor(long now, long nanos) {
    supported = true;
    supportEnd = now + Math.min(nanos, leaseNanos);
  }

  /** Whether the beginning of this round is still known. */
  public boolean remembers(long round) {
    return current - round < REMEMBERED;
  }

  public long began(long round) {
    return began[slot(round)];
  }

  public boolean leaseValid(long now) {
    return !forfeited
        && ((leasedBy > 0 && now - leaseEnd < 0) || (supported && now - supportEnd < 0));
  }

  /** The set of trusted clocks has changed: the lease must be renewed by {@link #confirm}. */
  public void dropLease() {
    leasedBy = 0;
    supported = false;
  }

  /**
   * Gives up the lease before TimeoutNow is sent: the votes it leads to are exempt from the voters'
   * promise. For the rest of the term, since the message may be delayed and arrive long after this
   * leader has resumed its work; until then reads need rounds.
   */
  public void forfeitLease() {
    forfeited = true;
  }

  public long current() {
    return current;
  }

  public long confirmed() {
    return confirmed;
  }

  private static int slot(long round) {
    return (int) round & REMEMBERED - 1;
  }
}
