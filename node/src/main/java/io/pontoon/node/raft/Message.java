package io.pontoon.node.raft;

import io.pontoon.node.raft.config.GroupConfig;
import java.util.List;

/**
 * Messages between the replicas of one group. Any of them may be lost, repeated, late or out of
 * order.
 */
public sealed interface Message {
  int from();

  int to();

  /**
   * The sender's term; in a PreVote, and in the reply that grants it, the term in which the sender
   * of the PreVote would be a candidate.
   */
  long term();

  /** Asks whether the receiver would grant its vote. Changes nothing there (thesis 9.6). */
  record PreVote(int from, int to, long term, long lastIndex, long lastTerm) implements Message {}

  record PreVoteReply(int from, int to, long term, boolean granted) implements Message {}

  /**
   * {@code leadershipTransfer}: the leader itself started this election by a leadership transfer,
   * so its lease does not prevent it (thesis 4.2.3).
   */
  record Vote(
      int from, int to, long term, long lastIndex, long lastTerm, boolean leadershipTransfer)
      implements Message {}

  record VoteReply(int from, int to, long term, boolean granted) implements Message {}

  /**
   * Without entries it is a heartbeat. {@code round} is returned in the reply and confirms
   * leadership at the time the round began. {@code rest}: the leader has no work and will hibernate
   * once its followers do.
   */
  record Append(
      int from,
      int to,
      long term,
      long previousIndex,
      long previousTerm,
      List<Entry> entries,
      long commit,
      long round,
      boolean rest)
      implements Message {
    public Append(
        int from,
        int to,
        long term,
        long previousIndex,
        long previousTerm,
        List<Entry> entries,
        long commit,
        long round) {
      this(from, to, term, previousIndex, previousTerm, entries, commit, round, false);
    }

    /** The size of the entries' payloads. */
    public long bytes() {
      long bytes = 0;
      for (int i = 0; i < entries.size(); i++) {
        bytes += entries.get(i).payload().length;
      }
      return bytes;
    }
  }

  /**
   * Accepted: the follower's log equals the leader's up to {@code index}, durably. Not accepted:
   * the logs differ at the index asked about, and can match at most up to {@code index}, where the
   * follower's entry has {@code hintTerm}. {@code rest}: the follower hibernates. {@code commit}:
   * the follower knows all entries up to there as committed. The reply may be sent before they are
   * applied; but the owner of a replica applies those entries before it serves any further read, so
   * no later read there sees less.
   */
  record AppendReply(
      int from,
      int to,
      long term,
      boolean accepted,
      long index,
      long hintTerm,
      long round,
      boolean rest,
      long commit)
      implements Message {
    public AppendReply(
        int from, int to, long term, boolean accepted, long index, long hintTerm, long round) {
      this(from, to, term, accepted, index, hintTerm, round, false, 0);
    }
  }

  /**
   * Stepped by the follower's own host once a snapshot has arrived completely; {@code from} and
   * {@code term} are the leader's, {@code config} is the configuration in force at {@code index}.
   */
  record InstallSnapshot(
      int from, int to, long term, long index, long indexTerm, GroupConfig config)
      implements Message {}

  /**
   * A follower's request for the index that it must have applied to serve its reads up to {@code
   * ticket}. {@code all}: for reads of {@link ReadMode#ALL}, whose index every voter must have.
   */
  record ReadIndex(int from, int to, long term, long ticket, boolean all) implements Message {}

  /** {@code missing}: a voter whose absence prevents reads of {@link ReadMode#ALL}; 0: none. */
  record ReadIndexReply(
      int from, int to, long term, long ticket, long index, boolean all, int missing)
      implements Message {}

  /**
   * The entries up to {@code index} are committed, and the one at that index is of this term. It
   * has no reply, and goes only to followers whose nodes support the leader's.
   */
  record Commit(int from, int to, long term, long index) implements Message {}

  /** Start an election at once: the leader transfers leadership. */
  record TimeoutNow(int from, int to, long term) implements Message {}
}
