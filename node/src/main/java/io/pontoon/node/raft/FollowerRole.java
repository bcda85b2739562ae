package io.pontoon.node.raft;

import java.util.List;

/**
 * A follower's side of replication: makes its log equal to the leader's and acknowledges entries
 * once they are durable. {@link #flush} sends one reply for all Appends accepted in a cycle, with
 * the highest index.
 */
final class FollowerRole {
  private final RaftConfig config;
  private final RaftState raftState;
  private final RaftLog log;
  private final PendingPersists pendingPersists;
  private final Outbox outbox;
  private final Hibernation hibernation;

  private boolean ackDue;
  private long ackTerm;
  private long ackIndex;
  private long ackRound;

  /** The latest round that was acknowledged, in the term of the latest reply. */
  private long ackedRound;

  private Ready.Snapshot install;
  private long conflictIndex;

  FollowerRole(
      RaftConfig config,
      RaftState raftState,
      RaftLog log,
      PendingPersists pendingPersists,
      Outbox outbox,
      Hibernation hibernation) {
    this.config = config;
    this.raftState = raftState;
    this.log = log;
    this.pendingPersists = pendingPersists;
    this.outbox = outbox;
    this.hibernation = hibernation;
  }

  void onAppend(Message.Append append) {
    long previous = append.previousIndex();
    List<Entry> entries = append.entries();
    long last = previous + entries.size();
    long differs = firstCommittedThatDiffers(append);
    if (differs > 0) {
      // Only an entry that the leader has committed is proof: it may be a deposed leader whose
      // successor's term this replica forgot in a crash. Either way nothing is acknowledged.
      conflictIndex = differs <= append.commit() ? differs : 0;
      return;
    }
    if (last <= log.commit()) {
      // A late message. The log up to the commit index equals the leader's (leader completeness,
      // thesis 3.6.3).
      accept(log.commit(), append.round());
      return;
    }
    if (previous > log.commit() && !log.matches(previous, append.previousTerm())) {
      reject(append);
      return;
    }
    long taken = take(entries, previous);
    if (log.commitTo(Math.min(append.commit(), taken)) || taken > previous) {
      outbox.markDirty();
    }
    accept(Math.max(taken, log.commit()), append.round());
  }

  /**
   * The first index at which an Append contradicts the committed log; 0 when there is none. That
   * can happen only after a majority has lost data.
   */
  private long firstCommittedThatDiffers(Message.Append append) {
    if (contradictsCommitted(append.previousIndex(), append.previousTerm())) {
      return append.previousIndex();
    }
    List<Entry> entries = append.entries();
    for (int i = 0; i < entries.size() && entries.get(i).index() <= log.commit(); i++) {
      if (contradictsCommitted(entries.get(i).index(), entries.get(i).term())) {
        return entries.get(i).index();
      }
    }
    return 0;
  }

  /** Of entries that are no longer in memory it is known only that terms never fall. */
  private boolean contradictsCommitted(long index, long term) {
    if (index <= 0 || index > log.commit()) {
      return false;
    }
    return index < log.floor() ? term > log.term(log.floor()) : term != log.term(index);
  }

  void onCommit(Message.Commit commit) {
    if (commit.index() > log.commit() && log.matches(commit.index(), commit.term())) {
      log.commitTo(commit.index());
      outbox.markDirty();
    }
  }

  long conflictIndex() {
    return conflictIndex;
  }

  /**
   * Appends the new entries and truncates those that conflict with the leader's (thesis 3.5).
   * Returns the index up to which the logs are now known to be equal.
   */
  private long take(List<Entry> entries, long previous) {
    long at = previous;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.index() != previous + 1 + i) {
        return at;
      }
      if (entry.index() > log.commit() && !log.matches(entry.index(), entry.term())) {
        if (entry.index() <= log.last()) {
          log.truncateFrom(entry.index());
          pendingPersists.truncated(log.last());
        }
        if (entry.term() < log.lastTerm() || !log.followerHasRoom()) {
          return at;
        }
        log.append(entry);
      }
      at = entry.index();
    }
    return at;
  }

  private void accept(long index, long round) {
    if (!ackDue || ackTerm != raftState.term) {
      ackedRound = ackTerm == raftState.term ? ackedRound : 0;
      ackDue = true;
      ackTerm = raftState.term;
      ackIndex = index;
      ackRound = round;
    } else {
      ackIndex = Math.max(ackIndex, index);
      ackRound = Math.max(ackRound, round);
    }
    outbox.markDirty();
  }

  private void reject(Message.Append append) {
    // A rejection promises nothing, so it may be sent before the write is durable. The hint skips
    // whole terms (thesis 3.5, as refined by etcd and others).
    long hint = log.lastNotAbove(append.previousIndex(), append.previousTerm());
    outbox.send(
        new Message.AppendReply(
            config.self(),
            append.from(),
            raftState.term,
            false,
            hint,
            log.term(hint),
            append.round(),
            false,
            log.commit()));
  }

  /** The leader is of an older term: the reply tells it the newer one, and it steps down. */
  void rejectStaleLeader(int leader) {
    outbox.send(new Message.AppendReply(config.self(), leader, raftState.term, false, 0, 0, 0));
  }

  void onInstallSnapshot(Message.InstallSnapshot arrived) {
    if (contradictsCommitted(arrived.index(), arrived.indexTerm())) {
      conflictIndex = arrived.index();
      return;
    }
    if (arrived.index() > log.commit()) {
      if (log.matches(arrived.index(), arrived.indexTerm())) {
        // The entries are in the log already: the snapshot only shows that they are committed.
        log.commitTo(arrived.index());
      } else {
        install = new Ready.Snapshot(arrived.index(), arrived.indexTerm(), arrived.config());
        log.restartAt(install);
        pendingPersists.restarted();
      }
    }
    accept(log.commit(), 0);
  }

  /**
   * Sends the reply to the leader. {@code writes}: this Ready has a write, and the reply is sent
   * when that is durable; without one, the reply covers only what is durable already.
   */
  void flush(boolean writes) {
    if (!ackDue) {
      return;
    }
    ackDue = false;
    if (ackTerm != raftState.term || raftState.leader == HardState.NOBODY || raftState.isLeader()) {
      return;
    }
    if (writes) {
      outbox.sendWhenDurable(accepted(ackIndex));
    }
    // The acknowledgement of a round confirms leadership, not the log, and reads wait for it: it is
    // sent before the write is durable. Term and vote must be durable, though.
    if (pendingPersists.hardStateDurable() && (!writes || ackRound > ackedRound)) {
      outbox.send(accepted(Math.min(ackIndex, log.durable())));
      ackedRound = Math.max(ackedRound, ackRound);
    }
  }

  private Message.AppendReply accepted(long index) {
    return new Message.AppendReply(
        config.self(),
        raftState.leader,
        raftState.term,
        true,
        index,
        0,
        ackRound,
        hibernation.isAsleep(),
        log.commit());
  }

  /**
   * Tells a hibernating leader that this replica is awake. The leader then sends Appends, from
   * which all replicas learn who leads.
   */
  void announceAwake() {
    long index = Math.min(log.commit(), log.durable());
    outbox.send(
        new Message.AppendReply(
            config.self(),
            raftState.leader,
            raftState.term,
            true,
            index,
            0,
            0,
            false,
            log.commit()));
  }

  boolean hasInstall() {
    return install != null;
  }

  Ready.Snapshot takeInstall() {
    Ready.Snapshot taken = install;
    install = null;
    return taken;
  }
}
