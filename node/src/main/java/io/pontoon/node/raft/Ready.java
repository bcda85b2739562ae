package io.pontoon.node.raft;

import io.pontoon.node.raft.config.GroupConfig;
import java.util.List;

/**
 * The core's output, to be handled in this order: {@code send} may be sent at once, also before the
 * disk; {@code persist} goes to the WAL, and when it is durable its {@code thenSend} is sent and
 * {@code Persisted(number)} is stepped; a snapshot in {@code persist.install} is loaded; {@code
 * committed} is applied; {@code reads} are served; refusals are reported; {@code transfers} and
 * {@code fetches} are begun; {@code softState} updates leader hints and counters. The core counts
 * entries as applied once they are in a {@code Ready}; a follower may apply them later, but before
 * it serves a read. All lists are immutable and may go to other threads.
 *
 * @param reads tickets of reads that may be served once {@code committed} has been applied
 * @param refused proposals that were not appended and never will be
 * @param refusedReads reads that will not be served
 */
public record Ready(
    Persist persist,
    List<Message> send,
    List<Entry> committed,
    long[] reads,
    List<Refused> refused,
    List<Refused> refusedReads,
    List<Transfer> transfers,
    List<Fetch> fetches,
    SoftState softState) {

  /**
   * One WAL write; writes become durable in the order of their numbers. {@code thenSend} is sent
   * only when it is durable: votes and replies to Appends (thesis 3.8 and 10.2.1). An entry at an
   * index that was written before replaces that one and all after it.
   *
   * @param number counts up from 1 for this run of the replica; 0: nothing to write
   * @param hardState null if unchanged
   * @param install null, or the snapshot that arrived and replaces the whole log and state; entries
   *     follow it
   */
  public record Persist(
      long number,
      HardState hardState,
      Snapshot install,
      List<Entry> entries,
      List<Message> thenSend) {
    public static final Persist NOTHING = new Persist(0, null, null, List.of(), List.of());
  }

  /**
   * The position of a snapshot: the state after the entry at {@code index}, of {@code term}, with
   * {@code config} in force there.
   */
  public record Snapshot(long index, long term, GroupConfig config) {
    /**
     * The position of a log without a snapshot: with the group's founding voters, or, for a replica
     * that joined later, with {@link GroupConfig#NONE}.
     */
    public static Snapshot none(GroupConfig founding) {
      return new Snapshot(0, 0, founding);
    }
  }

  /**
   * {@code leaderHint} is {@link HardState#NOBODY} when no leader is known; {@code missing} is the
   * missing voter, with VOTER_MISSING, and otherwise nobody.
   */
  public record Refused(long ticket, Reason reason, int leaderHint, int missing) {
    public Refused(long ticket, Reason reason, int leaderHint) {
      this(ticket, reason, leaderHint, HardState.NOBODY);
    }
  }

  /**
   * Send the latest snapshot, of at least {@code index}, to a follower; then step {@code
   * TransferEnded}.
   */
  public record Transfer(int to, long index) {}

  /**
   * Read committed entries from disk for a follower, then step {@code Fetched}: those from {@code
   * first} on, at most up to {@code last}, until they cost {@code bytes}.
   */
  public record Fetch(int to, long first, long last, long bytes) {}

  public record SoftState(Role role, long term, int leader, long commit) {
    /** Whether it equals {@code other} except perhaps in the commit index; false for null. */
    public boolean isSameAs(SoftState other) {
      return other != null && role == other.role && term == other.term && leader == other.leader;
    }
  }

  /**
   * NO_QUORUM: a read waited for two election timeouts. BUSY: too many reads wait. CONFIG_PENDING:
   * another change is not finished, or the leader has committed nothing yet. CONFIG_INVALID: the
   * change cannot follow the configuration in force. VOTER_MISSING: a voter that a read of {@link
   * ReadMode#ALL} waits for is not reachable, or did not reach the index within two election
   * timeouts.
   */
  public enum Reason {
    NOT_LEADER,
    TRANSFERRING_LEADERSHIP,
    LOG_FULL,
    NO_QUORUM,
    BUSY,
    CONFIG_PENDING,
    CONFIG_INVALID,
    VOTER_MISSING
  }

  public enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }
}
