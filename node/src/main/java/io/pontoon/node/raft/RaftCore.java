package io.pontoon.node.raft;

import io.pontoon.node.raft.config.ConfigChange;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.raft.timing.Jitter;
import io.pontoon.node.raft.timing.PeerReachability;
import java.util.List;

/**
 * The Raft consensus of one replica, and nothing else. No thread, clock, file, socket or random
 * source: the same inputs give the same outputs.
 *
 * <p>{@link #step} only updates state; {@link #takeReady} builds messages, writes and granted
 * reads, once per duty cycle. To be used by one thread. An {@code AssertionError} means that this
 * replica can no longer be trusted and must stop.
 */
public final class RaftCore {
  private final RaftConfig config;
  private final RaftLog log;
  private final RaftState raftState;
  private final Outbox outbox = new Outbox();
  private final PendingPersists pendingPersists = new PendingPersists();
  private final PeerReachability peerReachability = new PeerReachability();
  private final Hibernation hibernation;
  private final LeaderRole leaderRole;
  private final FollowerRole followerRole;
  private final ReadIndexes readIndexes;
  private final Election election;

  private boolean started;
  private boolean halted;
  private long now;

  /**
   * @throws IllegalArgumentException when the entries do not follow the snapshot without a gap and
   *     in order of terms, or when one is a configuration that cannot be read
   */
  public RaftCore(RaftConfig config, RestoredState restoredState) {
    this(config, restoredState, new ConfigHistory());
  }

  /**
   * {@code configHistory}: a different one only in tests that break which configuration is in
   * force.
   */
  RaftCore(RaftConfig config, RestoredState restoredState, ConfigHistory configHistory) {
    this.config = config;
    log =
        new RaftLog(
            config.logBytesMax(), configHistory, restoredState.snapshot(), restoredState.entries());
    raftState = new RaftState(restoredState.hardState(), log.lastTerm());
    Jitter jitter = new Jitter(config.seed());
    hibernation = new Hibernation(config, raftState, log, pendingPersists);
    leaderRole = new LeaderRole(config, raftState, log, outbox, hibernation, peerReachability);
    followerRole = new FollowerRole(config, raftState, log, pendingPersists, outbox, hibernation);
    readIndexes = new ReadIndexes(config, raftState, log, outbox, leaderRole, jitter);
    election =
        new Election(
            config, raftState, log, pendingPersists, outbox, leaderRole, readIndexes, jitter);
  }

  /**
   * Entries up to this index are committed and were already applied by whoever restored the state.
   * Only before the first step.
   */
  public void alreadyApplied(long index) {
    assert !started : "what is applied later is given out by takeReady";
    log.alreadyApplied(index);
  }

  /**
   * The host's heartbeats support other nodes, so this replica keeps a {@link Pledge} to its
   * leader. Only before the first step.
   */
  public void useNodeLeases() {
    assert !started : "a leader relies on every reply";
    election.pledge().enable();
  }

  /**
   * The leader for whose node the host must now end its support, and then step {@link
   * Input.Withdrawn}; 0 for none.
   */
  public int doubtedLeader() {
    int leader = election.pledge().leader();
    return leader != HardState.NOBODY
            && !hibernation.isAsleep()
            && election.doubtsLeader(now, peerReachability.isHeard(leader))
        ? leader
        : HardState.NOBODY;
  }

  /** The leader whose lease may rely on this replica through its node's support; 0 for none. */
  public int pledgedLeader() {
    return election.pledge().leader();
  }

  /**
   * The host can read the entries after this position from disk; see {@link Ready.Fetch}. Until it
   * says so, a follower that needs entries which have left memory gets a snapshot.
   */
  public void storedAfter(long index, long term) {
    log.storedAfter(index, term);
  }

  /**
   * Drops entries up to the latest {@code SnapshotTaken} from memory, until the log costs no more
   * than {@code keptBytes}.
   *
   * @param sparesFollowers whether a leader keeps those that a follower which replies still lacks
   */
  public void shrinkLog(long keptBytes, boolean sparesFollowers) {
    boolean spares = sparesFollowers && raftState.isLeader();
    log.shrink(
        keptBytes, spares ? leaderRole.progressTracker().matchedByAllAnswering() : Long.MAX_VALUE);
  }

  /**
   * @param now monotonic nanoseconds, read once per duty cycle: leases and promises never run by
   *     ticks
   */
  public void step(long now, Input input) {
    assert !started || now - this.now >= 0 : "monotonic time never falls";
    this.now = now;
    if (!started) {
      started = true;
      election.start(now);
    }
    switch (input) {
      case Input.Tick() -> tick(true);
      case Input.PatientTick() -> tick(false);
      case Input.Received(Message message) -> receive(message);
      case Input.Propose(long ticket, byte[] payload) -> propose(ticket, payload);
      case Input.ProposeConfig(long ticket, ConfigChange.Enter change) ->
          proposeConfig(ticket, change);
      case Input.Read(long ticket, ReadMode mode, long atLeast) -> read(ticket, mode, atLeast);
      case Input.BatchDue() -> outbox.markDirty();
      case Input.AwaitFollowers() -> awaitFollowers();
      case Input.Persisted(long number) -> persisted(number);
      case Input.SnapshotTaken(long index, long term) -> log.snapshotTaken(index, term);
      case Input.TransferEnded ended -> transferEnded(ended);
      case Input.Fetched fetched -> fetched(fetched);
      case Input.Heard(int replica, boolean heard) -> heard(replica, heard);
      case Input.ClockTrusted(int replica, boolean trusted) -> clockTrusted(replica, trusted);
      case Input.Supported support -> supported(support);
      case Input.Vouched(boolean vouched) -> election.pledge().vouched(vouched);
      case Input.Withdrawn(long supportedAt) -> election.onWithdrawn(now, supportedAt);
      case Input.LeaderLost(long supportedAt) -> election.onLeaderLost(now, supportedAt);
      case Input.TransferLeadership(int to) -> transferLeadership(to);
      case Input.Halt() -> halt();
    }
  }

  private void tick(boolean counts) {
    if (hibernation.isAsleep()) {
      return;
    }
    if (counts && !halted) {
      election.tick(now);
    }
    if (raftState.isLeader()) {
      hibernation.tick(leaderRole, readIndexes);
      if (hibernation.isAsleep()) {
        return;
      }
      leaderRole.tick(now);
    }
    readIndexes.tick();
  }

  /** Ends hibernation, if any: there is work. */
  private void wake() {
    if (hibernation.wake()) {
      awake(peerReachability.isHeard(raftState.leader));
    }
  }

  private void awake(boolean leaderHeard) {
    if (raftState.isLeader()) {
      election.wakeLeader();
      leaderRole.wake(now);
    } else {
      election.wake(now, leaderHeard);
    }
  }

  private void halt() {
    halted = true;
    hibernation.wake();
    if (raftState.isLeader()) {
      election.stepDown();
    } else {
      election.becomeFollower(raftState.term, HardState.NOBODY);
    }
  }

  private void heard(int replica, boolean heard) {
    if (!peerReachability.heard(replica, heard) || !hibernation.isAsleep()) {
      return;
    }
    // A follower that is back may lack entries; a leader that can reach no majority must notice;
    // and followers whose leader is gone must elect another.
    if (raftState.isLeader()
        ? heard || !leaderRole.majorityHeard()
        : !heard && replica == raftState.leader) {
      wake();
    }
  }

  private void clockTrusted(int replica, boolean trusted) {
    if (peerReachability.clockTrusted(replica, trusted) && raftState.isLeader()) {
      leaderRole.clocksJudged();
    }
  }

  private void supported(Input.Supported support) {
    if (raftState.isLeader()) {
      leaderRole.onSupported(now, support);
    }
  }

  private void read(long ticket, ReadMode mode, long atLeast) {
    boolean granted =
        switch (mode) {
          case LOCAL -> atLeast <= log.commit();
          case INDEX, ALL -> false;
          case LEASE -> !raftState.isLeader() || (isLeased(now) && atLeast <= log.commit());
        };
    if (!granted) {
      wake();
    }
    readIndexes.read(now, ticket, mode, atLeast);
  }

  private void propose(long ticket, byte[] payload) {
    if (raftState.isLeader()) {
      wake();
      leaderRole.propose(ticket, payload);
    } else {
      outbox.refuse(ticket, Ready.Reason.NOT_LEADER, raftState.leader);
    }
  }

  private void proposeConfig(long ticket, ConfigChange.Enter change) {
    if (raftState.isLeader()) {
      wake();
      leaderRole.proposeConfig(ticket, change);
    } else {
      outbox.refuse(ticket, Ready.Reason.NOT_LEADER, raftState.leader);
    }
  }

  private void awaitFollowers() {
    if (raftState.isLeader()) {
      leaderRole.suspendBatching(now);
    }
  }

  private void persisted(long number) {
    pendingPersists.persisted(number, log);
    election.onPersisted(now);
    if (raftState.isLeader()) {
      leaderRole.commitReached();
    }
  }

  private void transferEnded(Input.TransferEnded ended) {
    if (raftState.isLeader()) {
      wake();
      leaderRole.onTransferEnded(ended);
    }
  }

  private void fetched(Input.Fetched fetched) {
    if (raftState.isLeader()) {
      wake();
      leaderRole.onFetched(fetched);
    }
  }

  /**
   * Gives up the lease, and returns the message that makes a voter campaign. It is for a leader
   * that is about to fall silent, and so cannot take another {@link Ready}.
   */
  public Message abdicate(int to) {
    assert raftState.isLeader();
    return leaderRole.abdicate(to);
  }

  private void transferLeadership(int to) {
    if (raftState.isLeader()) {
      wake();
      leaderRole.transferLeadership(to);
    }
  }

  /**
   * The one check of terms (thesis 3.3): a message that passes it is of the current term, or is a
   * pre-vote or its reply, which change no term.
   */
  private void receive(Message message) {
    if (halted) {
      return;
    }
    if (message.to() != config.self() || message.from() == config.self() || message.term() < 0) {
      return;
    }
    if (hibernation.isAsleep() && !hibernation.sleepsThrough(message)) {
      wakeFor(message);
    }
    election.pledge().notice(message);
    if (message instanceof Message.Vote vote
        && !vote.leadershipTransfer()
        && vote.term() >= raftState.term
        && election.ignoresVoteRequests(now)) {
      return;
    }
    if (message.term() > raftState.term) {
      switch (message) {
        case Message.PreVote _ -> {}
        case Message.PreVoteReply reply when reply.granted() -> {}
        case Message.Append _, Message.InstallSnapshot _, Message.Commit _ ->
            election.becomeFollower(message.term(), message.from());
        case Message.PreVoteReply _,
            Message.Vote _,
            Message.VoteReply _,
            Message.AppendReply _,
            Message.ReadIndex _,
            Message.ReadIndexReply _,
            Message.TimeoutNow _ ->
            election.becomeFollower(message.term(), HardState.NOBODY);
      }
    } else if (message.term() < raftState.term) {
      switch (message) {
        case Message.Append _ -> followerRole.rejectStaleLeader(message.from());
        case Message.PreVote asked -> election.onPreVote(now, asked);
        case Message.InstallSnapshot _,
            Message.Commit _,
            Message.PreVoteReply _,
            Message.Vote _,
            Message.VoteReply _,
            Message.AppendReply _,
            Message.ReadIndex _,
            Message.ReadIndexReply _,
            Message.TimeoutNow _ -> {}
      }
      return;
    }
    dispatch(message);
    if (followerRole.conflictIndex() > 0) {
      halt();
    }
  }

  private void wakeFor(Message message) {
    hibernation.wake();
    boolean leaderHeard =
        switch (message) {
          case Message.Append _, Message.InstallSnapshot _ -> true;
          case Message.Vote _ -> false; // A majority has already granted a pre-vote.
          // The leader itself would not ask for votes if it still led.
          case Message other ->
              other.from() != raftState.leader && peerReachability.isHeard(raftState.leader);
        };
    awake(leaderHeard);
    if (message instanceof Message.PreVote && leaderHeard && !raftState.isLeader()) {
      followerRole.announceAwake();
    }
  }

  private void dispatch(Message message) {
    switch (message) {
      case Message.Append append -> {
        election.heardLeader(now, append.from());
        followerRole.onAppend(append);
        // A sleeping follower is woken only when the leader's node goes from heard to unheard.
        if (append.rest() && peerReachability.isHeard(append.from())) {
          hibernation.onRest(append, readIndexes);
        }
      }
      case Message.AppendReply reply -> {
        if (raftState.isLeader() && leaderRole.onReply(reply)) {
          readIndexes.roundsConfirmed(leaderRole.heartbeatRounds().confirmed());
        }
      }
      case Message.PreVote asked -> {
        if (log.configHistory().latest().isMember(asked.from())) {
          hibernation.postpone();
        }
        election.onPreVote(now, asked);
      }
      case Message.PreVoteReply reply -> election.onPreVoteReply(reply);
      case Message.Vote asked -> election.onVote(asked);
      case Message.VoteReply reply -> election.onVoteReply(now, reply);
      case Message.InstallSnapshot arrived -> {
        election.heardLeader(now, arrived.from());
        followerRole.onInstallSnapshot(arrived);
      }
      case Message.ReadIndex asked -> {
        hibernation.postpone();
        awaitFollowers(); // it serves reads, which should find it up to date
        readIndexes.onReadIndex(asked);
      }
      case Message.ReadIndexReply reply -> readIndexes.onReadIndexReply(reply);
      case Message.Commit commit -> followerRole.onCommit(commit);
      case Message.TimeoutNow _ -> election.onTimeoutNow();
    }
  }

  /** Whether {@link #takeReady} has anything to return. Constant time. */
  public boolean hasReady() {
    return outbox.isDirty();
  }

  /** Returns everything collected since the last call. */
  public Ready takeReady() {
    outbox.settle();
    if (raftState.isLeader()) {
      readIndexes.lead(now);
      if (leaderRole.hasLeft()) {
        election.stepDown();
      }
    }
    readIndexes.flush();
    readIndexes.grantApplied();
    boolean writes =
        pendingPersists.hardStateChanged()
            || followerRole.hasInstall()
            || log.handed() < log.last();
    followerRole.flush(writes);
    Ready.Persist persist = writes ? write() : Ready.Persist.NOTHING;
    Ready ready =
        new Ready(
            persist,
            outbox.takeSend(),
            log.takeCommitted(),
            outbox.takeReads(),
            outbox.takeRefused(),
            outbox.takeRefusedReads(),
            outbox.takeTransfers(),
            outbox.takeFetches(),
            new Ready.SoftState(raftState.role, raftState.term, raftState.leader, log.commit()));
    outbox.settle();
    return ready;
  }

  private Ready.Persist write() {
    HardState hardState =
        pendingPersists.hardStateChanged()
            ? new HardState(raftState.term, raftState.votedFor)
            : null;
    long number = pendingPersists.begin(log.last());
    List<Entry> entries = log.takeUnwritten();
    return new Ready.Persist(
        number, hardState, followerRole.takeInstall(), entries, outbox.takeThenSend());
  }

  /**
   * Whether this replica hibernates: it ignores ticks, so they may be left out, and nothing becomes
   * ready until another input is stepped.
   */
  public boolean isAsleep() {
    return hibernation.isAsleep();
  }

  /** Whether the last {@link Ready} has left entries for a follower's next batch. */
  public boolean hasBatch() {
    return raftState.isLeader() && leaderRole.batching().hasDelayed();
  }

  /** When to step {@link Input.BatchDue}, if {@link #hasBatch}; monotonic nanoseconds. */
  public long batchDue() {
    return leaderRole.batching().due();
  }

  /** The index of the first entry in memory. */
  public long firstIndex() {
    return log.floor() + 1;
  }

  /** What the entries in memory cost. */
  public long logBytes() {
    return log.bytes();
  }

  /** The index up to which a follower has acknowledged the log; 0 unless this replica leads. */
  public long matchOf(int replica) {
    Progress follower = raftState.isLeader() ? leaderRole.progressTracker().find(replica) : null;
    return follower == null ? 0 : follower.match;
  }

  /** Whether the node of another member is reachable, as the host has reported it. */
  public boolean isHeard(int replica) {
    return peerReachability.isHeard(replica);
  }

  public long lastIndex() {
    return log.last();
  }

  /** The newest configuration in the log: it is in force, committed or not. */
  public GroupConfig config() {
    return log.configHistory().latest();
  }

  /**
   * Whether this replica is a voter in the newest configuration, and that configuration's entry is
   * among the {@code applied}.
   */
  public boolean isVoterAsOf(long applied) {
    return log.configHistory().latestIndex() <= applied
        && log.configHistory().latest().isVoter(config.self());
  }

  /** Whether it has left its group: by {@link Input.Halt}, or at a {@link #conflictIndex}. */
  public boolean isHalted() {
    return halted;
  }

  /**
   * Writes the uncommitted entries again, which frees their old place on disk. The host must
   * replace them atomically, or a crash during the write loses entries that were acknowledged.
   */
  public void rewriteUncommitted() {
    if (pendingPersists.isIdle()) {
      log.rewriteUncommitted();
      outbox.markDirty();
    }
  }

  /** Whether the log in memory takes another proposal. */
  public boolean hasRoom() {
    return log.hasRoom();
  }

  /** The size of the uncommitted entries. */
  public long uncommittedBytes() {
    return log.cost(log.commit() + 1, log.last());
  }

  public long commitIndex() {
    return log.commit();
  }

  /** An index at which this replica and its leader have committed different entries; 0: none. */
  public long conflictIndex() {
    return followerRole.conflictIndex();
  }

  public boolean leads() {
    return raftState.isLeader();
  }

  /**
   * Whether it leads under a valid lease, so that no other replica has acknowledged a write that
   * this one lacks.
   */
  public boolean isLeased(long now) {
    return raftState.isLeader()
        && leaderRole.heartbeatRounds().leaseValid(now)
        && leaderRole.ownTermCommitted();
  }

  /** Whether it leads, or knows the leader and can reach the leader's node. */
  public boolean hearsLeader() {
    return raftState.isLeader() || isLeaderKnown() && peerReachability.isHeard(raftState.leader);
  }

  /** Whether it leads, and is handing leadership over. */
  public boolean isTransferring() {
    return raftState.isLeader() && leaderRole.isTransferring();
  }

  public boolean isLeaderKnown() {
    return raftState.leader != HardState.NOBODY;
  }

  /**
   * An index that every voter has reached at some time. No voter serves older state, even after a
   * restart, provided that it sends its leader a ReadIndex request before it serves its first read.
   */
  public long indexOfAllVoters() {
    return readIndexes.indexOfAllVoters();
  }

  /** Whether the log is durable on this replica's own disk up to an index. */
  public boolean isDurable(long index) {
    return log.durable() >= index;
  }

  /** On how many voters the log is known to be durable up to an index; only at a leader. */
  public int durableVoters(long index) {
    return raftState.isLeader() ? leaderRole.progressTracker().durable(index, log.durable()) : 0;
  }

  /** How many ReadIndex requests this replica has sent to its leaders. */
  public long readIndexRequests() {
    return readIndexes.readIndexRequests();
  }

  /** How many rounds this replica has begun for reads as leader. */
  public long readRounds() {
    return leaderRole.readRounds();
  }

  /**
   * The configuration in force once the entry of this index was in the log, which a snapshot at
   * that index must carry.
   *
   * @param index from the latest {@code SnapshotTaken} on
   */
  public GroupConfig configAt(long index) {
    assert index >= log.snapshot() : "what is behind a snapshot stands in it";
    return log.configHistory().at(index);
  }

  /** Why this change would be refused now; null when it would not. */
  public Ready.Reason refusal(ConfigChange.Enter change) {
    return raftState.isLeader() ? leaderRole.refusal(change) : Ready.Reason.NOT_LEADER;
  }

  /** The minimum election timeout, which is also how long a voter's promise lasts. */
  public long electionTimeoutMillis() {
    return config.promiseNanos() / 1_000_000;
  }

  /**
   * Whether a replica replies, needs no snapshot and lacks at most so many log entries; a leader
   * checks this before it makes a learner a voter. False at followers.
   */
  public boolean isCaughtUp(int replica, long entries) {
    return raftState.isLeader()
        && (replica == config.self() || leaderRole.isCaughtUp(replica, entries));
  }

  /**
   * The entry at an index; null if it is not in memory. For checks only; callers must not keep it.
   */
  public Entry entry(long index) {
    return log.entry(index);
  }

  public Status status() {
    List<Status.Follower> followers = raftState.isLeader() ? leaderRole.status() : List.of();
    return new Status(
        config.self(),
        raftState.role,
        raftState.term,
        raftState.leader,
        log.floor() + 1,
        log.last(),
        log.durable(),
        log.commit(),
        log.snapshot(),
        log.bytes(),
        log.unsnapshottedBytes(),
        log.configHistory().latest(),
        log.configHistory().latestIndex(),
        hibernation.isAsleep(),
        followers);
  }
}
