package io.pontoon.node.raft;

import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.raft.quorum.Quorum;
import io.pontoon.node.raft.timing.Jitter;
import io.pontoon.node.raft.timing.Leases;

/**
 * Elections. Owns every change of role:
 *
 * <pre>
 *  FOLLOWER ──timeout──► PRE_CANDIDATE ──majority would──► CANDIDATE ──majority did──► LEADER
 *     │                        ▲──────────timeout──────────────┘                          │
 *     └──TimeoutNow──► CANDIDATE              any ──newer term, or its leader──► FOLLOWER ◄──┘
 *                                                           newer term, or no majority heard
 * </pre>
 *
 * <p>The voter's half of the lease is the <em>promise</em>: a voter that has heard from a leader
 * grants no vote for {@code promiseNanos}, whatever terms it learns of meanwhile. The promise is
 * kept in memory only, so a replica makes it anew when it starts, unless its disk shows that it
 * never heard from a leader.
 */
final class Election {
  private final RaftConfig config;
  private final RaftState raftState;
  private final RaftLog log;
  private final PendingPersists pendingPersists;
  private final Outbox outbox;
  private final LeaderRole leaderRole;
  private final ReadIndexes readIndexes;
  private final Jitter jitter;
  private final Pledge pledge;

  /**
   * The configuration whose voters are asked in the current election, and each one's vote by
   * position.
   */
  private GroupConfig electorate = GroupConfig.NONE;

  private byte[] votes = {};
  private int elapsed;
  private int timeout;
  private boolean promised;
  private long promiseEnd;

  /** The end of the leases that rest on this replica's replies, or on those before its start. */
  private long leasesEnd;

  /** Whether the leader's node is known to be lost, so that there is no reason to wait for it. */
  private boolean isLeaderLost;

  /**
   * Another replica counts this one as a voter but was refused its vote, since the log here is
   * newer. Until a leader is heard from, this replica may be the only one who can win.
   */
  private boolean wanted;

  Election(
      RaftConfig config,
      RaftState raftState,
      RaftLog log,
      PendingPersists pendingPersists,
      Outbox outbox,
      LeaderRole leaderRole,
      ReadIndexes readIndexes,
      Jitter jitter) {
    this.config = config;
    this.raftState = raftState;
    this.log = log;
    this.pendingPersists = pendingPersists;
    this.outbox = outbox;
    this.leaderRole = leaderRole;
    this.readIndexes = readIndexes;
    this.jitter = jitter;
    this.pledge = new Pledge(config);
    timeout = isNewborn() && config.preferred() ? 1 : followerTimeout();
  }

  /**
   * The first step after a start: a promise made before a crash is not remembered, so it is made
   * again in full.
   */
  void start(long now) {
    if (!isNewborn()) {
      promise(now);
    }
    leasesEnd = promised ? promiseEnd : now;
  }

  private boolean isNewborn() {
    return raftState.term == 0 && log.last() == 0;
  }

  Pledge pledge() {
    return pledge;
  }

  /** Whether the leader has been silent for so long that the pledge to it should end. */
  boolean doubtsLeader(long now, boolean leaderHeard) {
    return !leaderHeard || (!pledge.trusts(raftState.leader) && !isWithinPromise(now));
  }

  /** The pledge becomes a promise from the node's last support on, and an election follows it. */
  void onWithdrawn(long now, long supportedAt) {
    pledge.end();
    leasesLastUntil(supportedAt + Leases.ofSupport(config.promiseNanos()));
    if (!isWithinPromise(now) || supportedAt + config.promiseNanos() - promiseEnd > 0) {
      promise(supportedAt);
    }
    long left = Math.max(0, promiseEnd - now);
    elapsed = 0;
    timeout =
        (int) (left * config.electionTicks() / Math.max(1, config.promiseNanos()))
            + jitter.between(1, Math.max(2, config.electionTicks() / 4));
  }

  /** The election begins at the first tick after the lost leader's lease. */
  void onLeaderLost(long now, long supportedAt) {
    pledge.end();
    leasesLastUntil(supportedAt + Leases.ofSupport(config.promiseNanos()));
    promised = true;
    promiseEnd = leasesEnd;
    isLeaderLost = true;
    long left = Math.max(0, promiseEnd - now);
    elapsed = 0;
    timeout = (int) (left * config.electionTicks() / Math.max(1, config.promiseNanos()));
  }

  private void leasesLastUntil(long end) {
    leasesEnd += Math.max(0, end - leasesEnd);
  }

  void tick(long now) {
    elapsed++;
    pledge.tick();
    if (raftState.isLeader()) {
      if (elapsed >= config.electionTicks()) {
        elapsed = 0;
        if (!leaderRole.heardMajority()) {
          becomeFollower(raftState.term, HardState.NOBODY);
        }
      }
    } else if (elapsed >= timeout && !isPromised(now) && mayCampaign()) {
      becomePreCandidate();
    }
  }

  /**
   * A follower leaves hibernation. If its leader's node is reachable, the leader has the time of a
   * new promise to send something, as if it had just been heard from; if not, this replica soon
   * starts an election.
   */
  void wake(long now, boolean leaderHeard) {
    elapsed = 0;
    pledge.awaitLeader();
    if (leaderHeard) {
      timeout = followerTimeout();
      promise(now);
    } else {
      timeout = jitter.between(1, config.electionTicks() / 2 + 1);
    }
  }

  /** A leader leaves hibernation: followers have a whole election timeout to reply. */
  void wakeLeader() {
    elapsed = 0;
  }

  /** A message came from the leader of the current term. */
  void heardLeader(long now, int leader) {
    assert !raftState.isLeader() : "two leaders in one term (election safety, thesis 3.4)";
    if (raftState.leader != leader || raftState.role != Ready.Role.FOLLOWER) {
      becomeFollower(raftState.term, leader);
    }
    elapsed = 0;
    wanted = false;
    isLeaderLost = false;
    leasesLastUntil(now + Leases.ofRound(config.promiseNanos()));
    promise(now);
    pledge.heardLeader(leader, raftState.term);
  }

  private void promise(long now) {
    promised = true;
    promiseEnd = now + config.promiseNanos();
  }

  private boolean isPromised(long now) {
    return isWithinPromise(now) || pledge.leader() != HardState.NOBODY;
  }

  private boolean isWithinPromise(long now) {
    promised = promised && now - promiseEnd < 0;
    return promised;
  }

  /**
   * Thesis 4.2.3 and 6.4: a replica that leads, or has recently heard from a leader, ignores
   * requests for votes.
   */
  boolean ignoresVoteRequests(long now) {
    return raftState.isLeader() || isPromised(now);
  }

  void becomeFollower(long term, int leader) {
    assert term >= raftState.term : "terms never fall";
    boolean led = raftState.isLeader();
    if (term > raftState.term) {
      raftState.term = term;
      raftState.votedFor = HardState.NOBODY;
      pendingPersists.changeHardState();
    }
    raftState.role = Ready.Role.FOLLOWER;
    raftState.leader = leader;
    elapsed = 0;
    timeout = followerTimeout();
    if (led) {
      readIndexes.leadershipLost();
    } else if (leader != HardState.NOBODY) {
      readIndexes.askAgain();
    }
    outbox.markDirty();
  }

  private void becomePreCandidate() {
    assert !raftState.isLeader() : "a leader steps down first";
    raftState.role = Ready.Role.PRE_CANDIDATE;
    raftState.leader = HardState.NOBODY;
    elapsed = 0;
    // A pre-vote disturbs nobody, so it is repeated soon: the voters' promises may last just a
    // little longer than this timeout.
    timeout =
        jitter.between(
            config.heartbeatTicks(), config.heartbeatTicks() + config.electionTicks() / 2);
    resetVotes();
    for (int i = 0; i < electorate.size(); i++) {
      if (asksForVote(electorate.member(i))) {
        outbox.send(
            new Message.PreVote(
                config.self(),
                electorate.member(i),
                raftState.term + 1,
                log.last(),
                log.lastTerm()));
      }
    }
    outbox.markDirty();
    count(config.self(), true);
  }

  private void becomeCandidate(boolean leadershipTransfer) {
    assert !raftState.isLeader() : "a leader steps down first";
    raftState.role = Ready.Role.CANDIDATE;
    raftState.leader = HardState.NOBODY;
    raftState.term++;
    raftState.votedFor = config.self();
    pendingPersists.changeHardState();
    elapsed = 0;
    timeout = jitter.between(config.electionTicks() / 2 + 1, config.electionTicks());
    resetVotes();
    for (int i = 0; i < electorate.size(); i++) {
      if (asksForVote(electorate.member(i))) {
        // Sent only once the log is durable, since the request tells how long it is. Otherwise,
        // after a crash that lost the log's end, this replica could be a candidate in the same term
        // again, and a vote granted to the longer log would be counted for the shorter one.
        outbox.sendWhenDurable(
            new Message.Vote(
                config.self(),
                electorate.member(i),
                raftState.term,
                log.last(),
                log.lastTerm(),
                leadershipTransfer));
      }
    }
    outbox.markDirty();
  }

  private void becomeLeader(long now) {
    assert raftState.role == Ready.Role.CANDIDATE : "only a candidate can win";
    assert raftState.votedFor == config.self() && pendingPersists.hardStateDurable()
        : "the own vote stands on disk";
    raftState.role = Ready.Role.LEADER;
    raftState.leader = config.self();
    elapsed = 0;
    wanted = false;
    isLeaderLost = false;
    leaderRole.begin(now);
    readIndexes.leadershipGained();
  }

  /** The newest configuration counts; it cannot change while there is no leader (thesis 4.1). */
  private void resetVotes() {
    electorate = log.configHistory().inForce(log.commit());
    votes = new byte[electorate.size()];
  }

  private boolean asksForVote(int replica) {
    return replica != config.self() && electorate.votes(replica);
  }

  /** A leader that is no longer a voter steps down. */
  void stepDown() {
    leaderRole.nameSuccessor();
    becomeFollower(raftState.term, HardState.NOBODY);
  }

  /** Counts a voter's reply in the current election. */
  private Quorum.Outcome record(int voter, boolean granted) {
    int position = electorate.positionOf(voter);
    if (position >= 0 && votes[position] == 0) {
      votes[position] = (byte) (granted ? 1 : -1);
    }
    Quorum.Outcome outcome = outcome(false, electorate.voterCount());
    return electorate.isJoint()
        ? Quorum.both(outcome, outcome(true, electorate.outgoingCount()))
        : outcome;
  }

  private Quorum.Outcome outcome(boolean outgoing, int count) {
    int yes = 0;
    int no = 0;
    for (int i = 0; i < votes.length; i++) {
      int voter = electorate.member(i);
      if (outgoing ? electorate.isOutgoing(voter) : electorate.isVoter(voter)) {
        yes += votes[i] > 0 ? 1 : 0;
        no += votes[i] < 0 ? 1 : 0;
      }
    }
    return Quorum.outcome(yes, no, count);
  }

  private void count(int voter, boolean granted) {
    if (record(voter, granted) == Quorum.Outcome.WON) {
      becomeCandidate(false);
    }
  }

  void onPreVote(long now, Message.PreVote asked) {
    boolean shunned = ignoresVoteRequests(now);
    boolean upToDate = log.isUpToDate(asked.lastIndex(), asked.lastTerm());
    boolean granted = asked.term() > raftState.term && !shunned && upToDate;
    wanted |= !shunned && !upToDate;
    if (!upToDate && raftState.role == Ready.Role.FOLLOWER) {
      // A follower that got its entries in batches cannot win: do not wait longer than it did.
      timeout = Math.min(timeout, config.electionTicks());
    }
    outbox.send(
        new Message.PreVoteReply(
            config.self(), asked.from(), granted ? asked.term() : raftState.term, granted));
    if (granted && raftState.role == Ready.Role.PRE_CANDIDATE && yieldsTo(asked)) {
      becomeFollower(raftState.term, HardState.NOBODY);
    } else if (isLeaderLost && !upToDate && raftState.role == Ready.Role.PRE_CANDIDATE) {
      becomePreCandidate(); // the sender refused under a promise that has ended since
    }
  }

  /**
   * Two replicas that ask for pre-votes at the same time would both get them, become candidates in
   * the same term and split its votes, which costs another timeout. So one of them yields: the one
   * with the shorter log, or else the one with the smaller id.
   */
  private boolean yieldsTo(Message.PreVote asked) {
    boolean sameLog = asked.lastTerm() == log.lastTerm() && asked.lastIndex() == log.last();
    return !sameLog || asked.from() > config.self();
  }

  void onPreVoteReply(Message.PreVoteReply reply) {
    if (raftState.role == Ready.Role.PRE_CANDIDATE
        && reply.term() == raftState.term + (reply.granted() ? 1 : 0)) {
      count(reply.from(), reply.granted());
    }
  }

  void onVote(Message.Vote asked) {
    assert asked.term() == raftState.term : "the term gate has passed it";
    boolean free = raftState.votedFor == HardState.NOBODY && raftState.leader == HardState.NOBODY;
    boolean granted =
        (free || raftState.votedFor == asked.from())
            && log.isUpToDate(asked.lastIndex(), asked.lastTerm());
    if (granted && raftState.votedFor == HardState.NOBODY) {
      raftState.votedFor = asked.from();
      pendingPersists.changeHardState();
      elapsed = 0;
    }
    Message.VoteReply reply =
        new Message.VoteReply(config.self(), asked.from(), raftState.term, granted);
    if (pendingPersists.hardStateChanged()) {
      outbox.sendWhenDurable(reply);
    } else if (pendingPersists.hardStateDurable()) {
      outbox.send(reply);
    }
    // Otherwise the write that carries this reply is already under way.
  }

  void onVoteReply(long now, Message.VoteReply reply) {
    if (raftState.role != Ready.Role.CANDIDATE) {
      return;
    }
    if (record(reply.from(), reply.granted()) == Quorum.Outcome.WON) {
      winIfDurable(now);
    } else if (!reply.granted()) {
      // The vote went to another candidate: this term's votes may be split, so try again soon.
      timeout = Math.min(timeout, elapsed + jitter.between(1, config.electionTicks() / 2));
    }
  }

  /** The replica's own vote counts once it is durable, like every other vote. */
  void onPersisted(long now) {
    if (raftState.role == Ready.Role.CANDIDATE
        && pendingPersists.hardStateDurable()
        && record(config.self(), true) == Quorum.Outcome.WON) {
      winIfDurable(now);
    }
  }

  private void winIfDurable(long now) {
    // A majority of the others is enough to win, but what a leader sends assumes that its own log
    // and term are durable.
    if (pendingPersists.hardStateDurable()) {
      becomeLeader(now);
    }
  }

  void onTimeoutNow() {
    if (raftState.role == Ready.Role.FOLLOWER && mayCampaign()) {
      becomeCandidate(true);
    }
  }

  /**
   * Whether this replica may become a candidate. Not if it is a learner, was removed, or knows no
   * configuration yet; except when it is asked for its vote and cannot grant it. Then the
   * configuration that makes it a voter may be in others' logs only, while its own log ends with
   * entries that no other replica has any more: no voter could win against it, and the group would
   * stay without a leader. It is elected by the voters of its own log like any other, so this is as
   * safe; a leader that is not a voter commits what it has and steps down.
   */
  private boolean mayCampaign() {
    return wanted || log.configHistory().mayDecide(config.self(), log.commit());
  }

  private int followerTimeout() {
    return jitter.between(config.electionTicks(), 2 * config.electionTicks() - 1);
  }
}
