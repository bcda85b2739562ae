package io.pontoon.node.raft;

import io.pontoon.node.raft.config.ConfigChange;
import io.pontoon.node.raft.timing.HeartbeatRounds;
import io.pontoon.node.raft.timing.PeerReachability;
import java.util.List;

/**
 * A leader's side of replication: which entries to send to which follower, what a majority has,
 * which followers still reply. Nothing is sent during a step; {@link #flush} sends once per Ready,
 * so all proposals of a cycle share one Append. Meaningful only while this replica leads.
 */
final class LeaderRole {
  private final RaftConfig config;
  private final RaftState raftState;
  private final RaftLog log;
  private final Outbox outbox;
  private final Hibernation hibernation;
  private final HeartbeatRounds heartbeatRounds;
  private final ProgressTracker progressTracker;
  private final ConfigChanges configChanges;
  private final FollowerBatching batching;
  private final StoredEntries stored;

  private int heartbeatElapsed;

  /**
   * The last index when a heartbeat was last due, and the ticks since all followers got an Append.
   */
  private long lastAtHeartbeat;

  private int silentTicks;
  private long readRounds;

  /** The first entry of the leader's own term. */
  private long firstIndex;

  private int successor = HardState.NOBODY;
  private int transferElapsed;

  LeaderRole(
      RaftConfig config,
      RaftState raftState,
      RaftLog log,
      Outbox outbox,
      Hibernation hibernation,
      PeerReachability peerReachability) {
    this.config = config;
    this.raftState = raftState;
    this.log = log;
    this.outbox = outbox;
    this.hibernation = hibernation;
    this.heartbeatRounds = new HeartbeatRounds(config.leaseNanos());
    this.progressTracker = new ProgressTracker(config, peerReachability);
    this.batching = new FollowerBatching(config, log, progressTracker);
    this.stored = new StoredEntries(config, raftState, log, outbox, heartbeatRounds);
    this.configChanges = new ConfigChanges(config.self(), raftState, log, outbox, progressTracker);
  }

  /**
   * Begins a term as leader with a no-op of that term, without which no older entry could be known
   * as committed (thesis 3.6.2, 6.4).
   */
  void begin(long now) {
    configChanges.begin();
    heartbeatElapsed = 0;
    successor = HardState.NOBODY;
    hibernation.postpone();
    heartbeatRounds.reset();
    beginRound(now);
    firstIndex = log.last() + 1;
    log.append(configChanges.opening(firstIndex));
    configChanges.adopt();
    outbox.markDirty();
  }

  void propose(long ticket, byte[] payload) {
    if (successor != HardState.NOBODY || configChanges.leaving()) {
      outbox.refuse(ticket, Ready.Reason.TRANSFERRING_LEADERSHIP, successor);
      return;
    }
    Entry entry = new Entry(raftState.term, log.last() + 1, Entry.Kind.COMMANDS, payload);
    if (!log.hasRoom()) {
      outbox.refuse(ticket, Ready.Reason.LOG_FULL, config.self());
      return;
    }
    log.append(entry);
    silentTicks = 0;
    outbox.markDirty();
  }

  /**
   * Why this change cannot begin now; null when it can. One change at a time, and none before an
   * entry of the leader's own term is committed: until then an older change may still be pending
   * (thesis 4.1).
   */
  Ready.Reason refusal(ConfigChange.Enter change) {
    if (successor != HardState.NOBODY || configChanges.leaving()) {
      return Ready.Reason.TRANSFERRING_LEADERSHIP;
    }
    return ownTermCommitted() ? configChanges.refusal(change) : Ready.Reason.CONFIG_PENDING;
  }

  void proposeConfig(long ticket, ConfigChange.Enter change) {
    Ready.Reason refusal = refusal(change);
    if (refusal == null) {
      configChanges.take(change);
    } else {
      outbox.refuse(ticket, refusal, successor == HardState.NOBODY ? config.self() : successor);
    }
  }

  void tick(long now) {
    if (successor != HardState.NOBODY && ++transferElapsed >= config.electionTicks()) {
      successor = HardState.NOBODY;
    }
    silentTicks++;
    if (++heartbeatElapsed >= config.heartbeatTicks()) {
      heartbeatElapsed = 0;
      boolean omitted = mayOmitHeartbeat(now);
      lastAtHeartbeat = log.last();
      if (!omitted) {
        beginRound(now);
        return;
      }
    }
    // If no further write follows, followers learn of the commit by the next tick, not the next
    // heartbeat.
    for (Progress follower : progressTracker.all()) {
      if (follower.needsNoHeartbeat(now)) {
        notifyCommit(follower);
      } else if (Math.max(follower.commitSent, follower.commitNotified) < log.commit()
          && follower.state == Progress.State.REPLICATE) {
        scheduleAppend(follower);
      }
    }
  }

  /** Entries younger than one heartbeat interval may still be on their way. */
  private boolean mayOmitHeartbeat(long now) {
    return config.hibernateTicks() > 0
        && !hibernation.asksForRest()
        && silentTicks < Pledge.SILENT_TIMEOUTS_MAX * config.electionTicks()
        && isSettled()
        && progressTracker.all().length > 0
        && progressTracker.mayOmitHeartbeat(now, Math.max(firstIndex, lastAtHeartbeat))
        && heartbeatRounds.confirmed() == heartbeatRounds.current();
  }

  private void notifyCommit(Progress follower) {
    long index = Math.min(log.commit(), follower.match);
    if (index >= firstIndex && index > Math.max(follower.commitSent, follower.commitNotified)) {
      follower.commitNotified = index;
      outbox.send(new Message.Commit(config.self(), follower.replica, raftState.term, index));
    }
  }

  void onSupported(long now, Input.Supported support) {
    Progress follower = progressTracker.find(support.replica());
    if (follower != null) {
      follower.supports = follower.pledged && follower.pledgedAt - support.since() > 0;
      follower.supportsUntil = support.until();
      follower.vouched = support.vouched();
      follower.linkBusy = support.linkBusy();
      heartbeatRounds.supportedFor(now, progressTracker.supportedNanos(now));
    }
  }

  /** Begins a new round: every Append carries it from now on, and every follower is sent one. */
  private void beginRound(long now) {
    silentTicks = 0;
    heartbeatRounds.begin(now);
    for (Progress follower : progressTracker.all()) {
      scheduleAppend(follower);
    }
    confirmRounds();
  }

  private void scheduleAppend(Progress follower) {
    follower.owed = true;
    outbox.markDirty();
  }

  /**
   * The commit index that this follower waits for is sent without waiting for the next heartbeat.
   */
  void scheduleCommit(int replica) {
    Progress follower = progressTracker.find(replica);
    if (follower != null && follower.commitSent < log.commit()) {
      scheduleAppend(follower);
    }
  }

  /** Voters that may not know the newest commit index are sent it with this Ready. */
  void scheduleCommits() {
    for (Progress follower : progressTracker.all()) {
      if ((follower.voter || follower.outgoing) && follower.commitSent < log.commit()) {
        scheduleAppend(follower);
      }
    }
  }

  /** Returns whether the reply confirmed a round. */
  boolean onReply(Message.AppendReply reply) {
    Progress follower = progressTracker.find(reply.from());
    if (follower != null && reply.commit() > log.last()) {
      // It has committed entries that this log lacks. The probe is repeated, and shows it that.
      follower.paused = false;
    }
    if (follower == null
        || reply.index() < 0
        || reply.index() > log.last()
        || reply.commit() > log.last()
        || reply.round() > heartbeatRounds.current()) {
      return false;
    }
    follower.active = true;
    follower.rests = reply.rest();
    follower.commitKnown = Math.max(follower.commitKnown, reply.commit());
    if (reply.accepted()) {
      long before = follower.match;
      if (follower.accepted(reply.index(), stored.previousTerm(follower) >= 0)) {
        follower.matchRound = heartbeatRounds.current();
        batching.acknowledged(follower, before);
        commitReached();
      }
      transferIfCaughtUp(follower);
    } else {
      if (reply.index() < follower.match && reply.round() > follower.matchRound) {
        follower.lostEntries();
      }
      follower.rejected(stored.probeAfter(follower, reply));
    }
    outbox.markDirty();
    if (reply.round() <= follower.roundAnswered) {
      return false;
    }
    follower.roundAnswered = reply.round();
    if (heartbeatRounds.remembers(reply.round())) {
      follower.pledged = true;
      follower.pledgedAt = heartbeatRounds.began(reply.round());
    }
    return confirmRounds();
  }

  /**
   * Advances the commit index. Thesis 3.6.2: only entries of the leader's own term are committed by
   * counting replicas; older ones are committed along with them.
   */
  void commitReached() {
    // The leader counts itself only once the entry is durable on its own disk (thesis 10.2.1).
    long index = progressTracker.matched(log.durable());
    if (index > log.commit() && log.term(index) == raftState.term && log.commitTo(index)) {
      outbox.markDirty();
      configChanges.committed();
    }
  }

  /**
   * Whether this leader should step down: it is no longer a voter, and that configuration is
   * committed (thesis 4.2.2).
   */
  boolean hasLeft() {
    return configChanges.leaving() && ownTermCommitted() && configChanges.settled();
  }

  /**
   * The last message of a leader that was removed: TimeoutNow to a voter. A majority of the voters
   * has the whole log, since no entry was accepted after the configuration that is committed now.
   */
  void nameSuccessor() {
    int voter = progressTracker.voterAt(log.last());
    if (voter != HardState.NOBODY) {
      outbox.send(abdicate(voter));
    }
  }

  /** Forfeits the lease, which must precede the returned TimeoutNow. */
  Message abdicate(int voter) {
    heartbeatRounds.forfeitLease();
    return new Message.TimeoutNow(config.self(), voter, raftState.term);
  }

  private boolean confirmRounds() {
    long answered = progressTracker.roundAnswered(heartbeatRounds.current());
    long trusted =
        progressTracker.allClocksTrusted()
            ? answered
            : progressTracker.roundAnsweredByTrustedClocks(heartbeatRounds.current());
    return heartbeatRounds.confirm(answered, trusted);
  }

  /** The set of trusted clocks has changed. */
  void clocksJudged() {
    heartbeatRounds.dropLease();
    confirmRounds();
  }

  /** Leaves hibernation: every follower is sent an Append, which wakes it. */
  void wake(long now) {
    heartbeatElapsed = 0;
    beginRound(now);
  }

  /**
   * Whether no leadership transfer or membership change is under way, and an entry of the leader's
   * own term is committed.
   */
  boolean isSettled() {
    return successor == HardState.NOBODY
        && !configChanges.leaving()
        && ownTermCommitted()
        && !progressTracker.anyRemoved()
        && !progressTracker.config().isJoint();
  }

  boolean followersRest(long round) {
    return progressTracker.rest(round, log.last());
  }

  boolean majorityHeard() {
    return progressTracker.majorityHeard();
  }

  boolean heardMajority() {
    return progressTracker.heardMajority();
  }

  boolean isTransferring() {
    return successor != HardState.NOBODY || configChanges.leaving();
  }

  void transferLeadership(int to) {
    Progress follower = progressTracker.find(to);
    if (follower == null || !follower.voter || successor == to) {
      return;
    }
    successor = to;
    transferElapsed = 0;
    transferIfCaughtUp(follower);
    scheduleAppend(follower);
  }

  private void transferIfCaughtUp(Progress follower) {
    if (follower.replica == successor && follower.match == log.last()) {
      heartbeatRounds.forfeitLease();
      outbox.send(new Message.TimeoutNow(config.self(), successor, raftState.term));
    }
  }

  void onTransferEnded(Input.TransferEnded ended) {
    Progress follower = progressTracker.find(ended.to());
    if (follower != null) {
      follower.transferEnded(ended.arrived(), ended.index());
    }
  }

  void onFetched(Input.Fetched fetched) {
    Progress follower = progressTracker.find(fetched.fetch().to());
    if (follower != null) {
      stored.onFetched(follower, fetched.fetch().first(), fetched.entries());
    }
  }

  /**
   * Sends what is due. {@code now} is that of the latest step: a lease may begin earlier than its
   * round is sent, never later.
   */
  void flush(long now) {
    if (heartbeatRounds.shouldBegin()) {
      beginRound(now);
      readRounds++;
    }
    batching.begin(now);
    for (Progress follower : progressTracker.all()) {
      flush(follower);
    }
    configChanges.told();
  }

  private void flush(Progress follower) {
    switch (follower.state) {
      case PROBE -> {
        if (!follower.paused && follower.next <= log.last() && canServe(follower)) {
          sendEntries(follower);
        }
      }
      case REPLICATE -> {
        boolean served = canServe(follower) && !batching.delays(follower);
        while (served && follower.next <= log.last() && !follower.inflight.isFull()) {
          sendEntries(follower);
        }
      }
      case SNAPSHOT -> {}
    }
    if (follower.owed) {
      sendAppend(follower, List.of());
    }
  }

  /**
   * Whether the log in memory still has the entries that this follower needs next. If not, and the
   * follower is there to receive them, they are requested from disk.
   */
  private boolean canServe(Progress follower) {
    if (follower.next > log.floor()) {
      return true;
    }
    if (follower.active) {
      stored.request(follower);
    }
    return false;
  }

  private void sendEntries(Progress follower) {
    long previous = follower.next - 1;
    long last = log.lastWithin(follower.next, config.appendBytesMax());
    sendAppend(follower, log.slice(follower.next, last));
    follower.sent(previous, log.term(previous), last, log.term(last));
    follower.entriesSent(last, log.cost(follower.next, last));
  }

  private void sendAppend(Progress follower, List<Entry> entries) {
    follower.owed = false;
    long previous = follower.next - 1;
    long previousTerm = stored.previousTerm(follower);
    if (follower.state == Progress.State.SNAPSHOT || previousTerm < 0) {
      // Where the logs match is unknown or no longer in memory: refer to the log's beginning, where
      // all logs are equal.
      outbox.send(
          new Message.Append(
              config.self(),
              follower.replica,
              raftState.term,
              0,
              0,
              List.of(),
              0,
              heartbeatRounds.current()));
      return;
    }
    follower.commitSent = log.commit();
    boolean rest = hibernation.asksForRest() && previous == log.commit() && entries.isEmpty();
    outbox.send(
        new Message.Append(
            config.self(),
            follower.replica,
            raftState.term,
            previous,
            previousTerm,
            entries,
            log.commit(),
            heartbeatRounds.current(),
            rest));
  }

  /** A client waits for a follower that a majority may not need: none is delayed for a while. */
  void suspendBatching(long now) {
    if (batching.suspend(now)) {
      outbox.markDirty();
    }
  }

  FollowerBatching batching() {
    return batching;
  }

  HeartbeatRounds heartbeatRounds() {
    return heartbeatRounds;
  }

  /** How many rounds were begun for reads. */
  long readRounds() {
    return readRounds;
  }

  ProgressTracker progressTracker() {
    return progressTracker;
  }

  /**
   * An index at or above every acknowledged write, even before the first commit of the term (thesis
   * 6.4).
   */
  long readIndex() {
    // A log that was committed to its end holds no entry of which the no-op could tell more.
    if (log.commit() == firstIndex - 1) {
      return log.commit();
    }
    return Math.max(log.commit(), firstIndex);
  }

  boolean ownTermCommitted() {
    return log.commit() >= firstIndex;
  }

  /**
   * Whether the follower replies and lacks at most so many entries. One that needs a snapshot lacks
   * the whole state, however close its log is.
   */
  boolean isCaughtUp(int replica, long entries) {
    Progress follower = progressTracker.find(replica);
    return follower != null
        && (follower.active || follower.wasActive)
        && follower.state != Progress.State.SNAPSHOT
        && log.last() - follower.match <= entries;
  }

  List<Status.Follower> status() {
    return progressTracker.status();
  }
}
