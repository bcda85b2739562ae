package io.pontoon.node.raft;

/**
 * The Raft settings of one replica. All sizes are in bytes, all times in ticks of the host or in
 * nanoseconds of {@code step}'s {@code now}.
 *
 * @param self this replica's id within its group, above 0; 0 means nobody wherever a replica is
 *     named
 * @param electionTicks a follower that hears from no leader for this long (to twice this, drawn
 *     from the seed) starts an election; a leader that gets no replies from a majority for this
 *     long steps down
 * @param heartbeatTicks a leader sends to every follower at least this often; well below {@code
 *     electionTicks}
 * @param appendBytesMax an Append carries at most this much, though always at least one entry
 * @param inflightMax how many Appends to each follower may be unacknowledged
 * @param inflightBytesMax and how many bytes
 * @param logBytesMax the end of the log kept in memory; a leader refuses proposals at this bound
 *     ({@code LOG_FULL}), and entries that a snapshot covers are kept for slow followers up to half
 *     of it
 * @param readsMax how many reads may wait
 * @param leaseNanos how long a leader serves LEASE reads after it began a round that a majority has
 *     acknowledged; 0: never without a round
 * @param promiseNanos a voter that has heard from its leader (or has just been started) grants no
 *     vote for this long by its own clock. Clocks may differ in rate as far as {@code leaseNanos}
 *     is below {@code promiseNanos}. Should be about {@code electionTicks}, or elections wait for
 *     it
 * @param preferred starts the first election of a brand new group, so that leaders spread over
 *     nodes; has no effect later
 * @param hibernateTicks a group that has had no work for this long hibernates: it sends nothing,
 *     and ignores ticks, until a message, a request, or a change in a node's reachability wakes it;
 *     0: never
 * @param batchNanos a leader sends entries to the voters that a majority does not need at most once
 *     in this time; 0: always at once
 * @param seed the only source of jitter, and of ids that must not repeat: a fresh one at each start
 */
public record RaftConfig(
    int self,
    int electionTicks,
    int heartbeatTicks,
    int appendBytesMax,
    int inflightMax,
    long inflightBytesMax,
    long logBytesMax,
    int readsMax,
    long leaseNanos,
    long promiseNanos,
    boolean preferred,
    int hibernateTicks,
    long batchNanos,
    long seed) {

  public RaftConfig {
    require(self > 0, "self must be above 0");
    require(
        heartbeatTicks > 0 && electionTicks > 2 * heartbeatTicks,
        "electionTicks must be above twice heartbeatTicks");
    require(appendBytesMax > 0 && inflightMax > 0 && readsMax > 0, "limits must be above 0");
    require(inflightBytesMax >= appendBytesMax, "inflightBytesMax must hold one Append");
    require(logBytesMax >= appendBytesMax, "logBytesMax must hold one Append");
    require(
        leaseNanos >= 0 && leaseNanos <= promiseNanos, "leaseNanos must not be above promiseNanos");
    require(batchNanos >= 0, "batchNanos must not be below 0");
    require(hibernateTicks >= 0, "hibernateTicks must not be below 0");
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
