package io.pontoon.node.raft;

import io.pontoon.node.raft.config.ConfigChange;
import java.util.List;

/**
 * Every event that a replica's Raft core handles. Tickets are the caller's own ids for proposals
 * and reads; the core only returns them.
 */
public sealed interface Input {
  /** The host's regular tick. Late or missing ticks cost time, never safety. */
  record Tick() implements Input {}

  /** A {@link Tick} while a member has announced its silence: it brings no election nearer. */
  record PatientTick() implements Input {}

  /** A message arrived. It may be lost, repeated, late or out of order without harm. */
  record Received(Message message) implements Input {}

  /**
   * Append this batch as one entry. Unless the next {@code Ready} refuses it, its index is {@code
   * lastIndex()} right after this step, in the term of {@code status()}. It is committed if an
   * entry of that term is returned as committed at that index, and lost if an entry of another term
   * is.
   */
  record Propose(long ticket, byte[] payload) implements Input {}

  /**
   * Change the group's members. Unless the next {@code Ready} refuses it, the new configuration is
   * in the log, and in force, right after this step; it is final when {@code status()} shows it
   * committed and no longer joint. Until it is committed a new leader may undo it. The leader
   * leaves the joint configuration by itself.
   */
  record ProposeConfig(long ticket, ConfigChange.Enter change) implements Input {}

  /**
   * Serve the reads of this ticket once {@code mode} is proved and {@code atLeast} is applied (0:
   * no minimum).
   */
  record Read(long ticket, ReadMode mode, long atLeast) implements Input {}

  /** The time of {@link RaftCore#batchDue} has come. Without it a heartbeat sends the batch. */
  record BatchDue() implements Input {}

  /**
   * A client waits until more than a majority has its writes: batching is suspended for a while.
   */
  record AwaitFollowers() implements Input {}

  /** The write {@code number} and all before it are durable. */
  record Persisted(long number) implements Input {}

  /** A snapshot of the state at {@code index} is durable: the log up to there may be dropped. */
  record SnapshotTaken(long index, long term) implements Input {}

  /**
   * The snapshot transfer to a follower that {@code Ready.Transfer} asked for has ended.
   *
   * @param index of the snapshot that was sent; 0 stands for the one that was asked for
   */
  record TransferEnded(int to, boolean arrived, long index) implements Input {
    public TransferEnded(int to, boolean arrived) {
      this(to, arrived, 0);
    }
  }

  /** The answer to a {@code Ready.Fetch}. Without entries the follower needs a snapshot. */
  record Fetched(Ready.Fetch fetch, List<Entry> entries) implements Input {}

  /**
   * Whether another replica's node is reachable, as the host sees it. Only hibernation depends on
   * it ({@link RaftConfig#hibernateTicks}); wrong or late it costs time, never safety. A replica
   * counts as reachable until the host says otherwise.
   */
  record Heard(int replica, boolean heard) implements Input {}

  /**
   * For a leader: the support that a follower's node gives this node in its heartbeats.
   *
   * @param since when this unbroken span of support began; it covers a follower that has answered a
   *     round which began later
   * @param until up to when a lease may rely on it
   * @param vouched whether this node's heartbeats keep the follower from starting an election
   * @param linkBusy whether messages to the follower may be waiting behind much other data
   */
  record Supported(int replica, long since, long until, boolean vouched, boolean linkBusy)
      implements Input {}

  /** For a follower: whether the heartbeats of its leader's node vouch for the leaders there. */
  record Vouched(boolean vouched) implements Input {}

  /**
   * The host has ended the support that {@link RaftCore#doubtedLeader} asked it to end. It was last
   * given at {@code supportedAt}.
   */
  record Withdrawn(long supportedAt) implements Input {}

  /**
   * In place of {@link Withdrawn}, if the leader's node is unreachable and all leaders keep to
   * {@link Leases}: the promise ends as soon as those have.
   */
  record LeaderLost(long supportedAt) implements Input {}

  /**
   * Whether leases may rely on this replica's clock: false while it is known to run faster than
   * ours by more than leases allow for. Clocks are trusted until the host says otherwise.
   */
  record ClockTrusted(int replica, boolean trusted) implements Input {}

  /**
   * Transfer leadership to this replica, a voter of the newest configuration (thesis 3.10).
   * Proposals are refused until it leads or an election timeout has passed.
   */
  record TransferLeadership(int to) implements Input {}

  /**
   * This replica must not take part in its group any more. A leader hands over; after that every
   * message is ignored and no election is started.
   */
  record Halt() implements Input {}
}
