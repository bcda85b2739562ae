package io.pontoon.node.raft;

/**
 * Whether this replica hibernates. A group without work costs nothing: its leader asks all
 * followers to rest; each one whose log is complete, durable and known as committed begins to
 * hibernate and says so in its reply; once all have, the leader does too. A hibernating replica
 * sends nothing and ignores ticks.
 *
 * <p>Any message that needs the replica wakes it; {@link #sleepsThrough} lists those that do not. A
 * leader that wakes sends an Append to every follower, which wakes them. A hibernating follower
 * learns that its leader is gone from the host, or from another replica's request for a vote.
 *
 * <p>Safety does not depend on this. Lease, promise and {@link Pledge} hold during hibernation as
 * usual, so a leader whose lease is renewed by node heartbeats serves reads without waking. If a
 * request to rest or its reply is lost, the worst case is one replica awake alone, and its messages
 * wake the others.
 */
final class Hibernation {
  private final RaftConfig config;
  private final RaftState raftState;
  private final RaftLog log;
  private final PendingPersists pendingPersists;

  private boolean asleep;
  private int idle;

  /** The first round whose Appends ask the followers to rest; 0: they are not being asked. */
  private long askedFrom;

  Hibernation(
      RaftConfig config, RaftState raftState, RaftLog log, PendingPersists pendingPersists) {
    this.config = config;
    this.raftState = raftState;
    this.log = log;
    this.pendingPersists = pendingPersists;
  }

  boolean isAsleep() {
    return asleep;
  }

  /** There is work: hibernation is put off. */
  void postpone() {
    idle = 0;
    askedFrom = 0;
  }

  /** Returns whether the replica was hibernating. */
  boolean wake() {
    postpone();
    boolean slept = asleep;
    asleep = false;
    return slept;
  }

  /** A leader's tick: asks the followers to rest, or begins to hibernate, when it is time. */
  void tick(LeaderRole leaderRole, ReadIndexes readIndexes) {
    idle++;
    if (config.hibernateTicks() == 0 || idle < config.hibernateTicks()) {
      return;
    }
    if (!isSettled() || !leaderRole.isSettled() || !readIndexes.isEmpty()) {
      askedFrom = 0;
    } else if (askedFrom == 0) {
      askedFrom = leaderRole.heartbeatRounds().current() + 1;
    } else {
      asleep = leaderRole.followersRest(askedFrom);
    }
  }

  /** Whether the whole log is durable and committed. */
  private boolean isSettled() {
    return log.commit() == log.last()
        && log.durable() == log.last()
        && pendingPersists.hardStateDurable();
  }

  /** Whether the leader's Appends now ask the followers to rest. */
  boolean asksForRest() {
    return askedFrom != 0;
  }

  /** The leader has asked to rest, in an Append that has been handled already. */
  void onRest(Message.Append asked, ReadIndexes readIndexes) {
    asleep = isNothingNew(asked) && isSettled() && readIndexes.isEmpty();
  }

  private boolean isNothingNew(Message.Append append) {
    return append.rest()
        && append.entries().isEmpty()
        && append.previousIndex() == log.last()
        && append.commit() == log.last();
  }

  /**
   * Whether a message leaves this replica hibernating: a repeated request to rest, the replies to
   * it, and messages that are too late to matter. A candidate's request always wakes it: the
   * candidate may know of no leader and must be told.
   */
  boolean sleepsThrough(Message message) {
    if (message.term() != raftState.term && !(message instanceof Message.PreVote)) {
      return message.term() < raftState.term;
    }
    return switch (message) {
      case Message.Append append -> append.from() == raftState.leader && isNothingNew(append);
      case Message.AppendReply reply -> reply.rest() || !raftState.isLeader();
      case Message.PreVoteReply _,
          Message.VoteReply _,
          Message.ReadIndexReply _,
          Message.Commit _ ->
          true;
      // Most likely a removed replica that does not know it: it gets a reply, and no other replica
      // needs to wake.
      case Message.PreVote asked -> !log.configHistory().latest().isMember(asked.from());
      case Message.Vote _, Message.InstallSnapshot _, Message.ReadIndex _, Message.TimeoutNow _ ->
          false;
    };
  }
}
