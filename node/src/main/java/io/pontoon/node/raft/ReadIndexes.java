package io.pontoon.node.raft;

import io.pontoon.node.raft.timing.Jitter;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Pending reads (thesis 6.4). First the index that a read must see is proved; a read of {@link
 * ReadMode#ALL} then waits until every voter knows that index as committed; once the index is
 * applied, the read is granted. A leader proves the index by its lease or a round; a follower by a
 * ReadIndex request to its leader. After two election timeouts a read is refused.
 */
final class ReadIndexes {
  /**
   * One read, or one cycle's reads under one ticket. {@code from} is the replica that sent the
   * ReadIndex request, or this one. {@code need}: at a leader the round that proves the read, at a
   * follower the ReadIndex request that does.
   */
  private record Waiting(
      long ticket, int from, boolean all, long index, long need, long order, long since) {
    static int byIndex(Waiting a, Waiting b) {
      return a.index != b.index ? Long.compare(a.index, b.index) : Long.compare(a.order, b.order);
    }
  }

  private final RaftConfig config;
  private final RaftState raftState;
  private final RaftLog log;
  private final Outbox outbox;
  private final LeaderRole leaderRole;

  /** In the order of {@code need}: later reads need a later proof. */
  private final ArrayDeque<Waiting> unproved = new ArrayDeque<>();

  /** At a leader: reads whose index is proved, but which some voter is not known to have yet. */
  private final PriorityQueue<Waiting> unspread = new PriorityQueue<>(Waiting::byIndex);

  private final PriorityQueue<Waiting> unapplied = new PriorityQueue<>(Waiting::byIndex);

  private long ticks;
  private long order;
  private boolean asking;
  private boolean askingAll;
  private long indexOfAllVoters;
  private long readIndexRequests;

  /**
   * The number of the latest ReadIndex request. Begins at a random number at each start: a reply to
   * a request from before a crash must not match one sent after it.
   */
  private long request;

  ReadIndexes(
      RaftConfig config,
      RaftState raftState,
      RaftLog log,
      Outbox outbox,
      LeaderRole leaderRole,
      Jitter jitter) {
    this.config = config;
    this.raftState = raftState;
    this.log = log;
    this.outbox = outbox;
    this.leaderRole = leaderRole;
    this.request = jitter.next() >>> 2;
  }

  void read(long now, long ticket, ReadMode mode, long atLeast) {
    switch (mode) {
      case LOCAL -> await(ticket, atLeast);
      case INDEX -> prove(ticket, false, atLeast);
      case ALL -> {
        int silent = raftState.isLeader() ? silentVoter() : HardState.NOBODY;
        if (silent != HardState.NOBODY) {
          outbox.refuseMissing(ticket, raftState.leader, silent);
        } else {
          prove(ticket, true, atLeast);
        }
      }
      case LEASE -> {
        if (!raftState.isLeader()) {
          outbox.refuseRead(ticket, Ready.Reason.NOT_LEADER, raftState.leader);
        } else if (leaderRole.heartbeatRounds().leaseValid(now) && leaderRole.ownTermCommitted()) {
          await(ticket, Math.max(atLeast, log.commit()));
        } else {
          prove(ticket, false, atLeast);
        }
      }
    }
  }

  private void prove(long ticket, boolean all, long atLeast) {
    if (isFull()) {
      outbox.refuseRead(ticket, Ready.Reason.BUSY, raftState.leader);
    } else if (raftState.isLeader()) {
      confirmByRound(ticket, config.self(), all, atLeast);
    } else {
      unproved.add(new Waiting(ticket, config.self(), all, atLeast, ++request, order++, ticks));
      asking |= !all;
      askingAll |= all;
      outbox.markDirty();
    }
  }

  private void confirmByRound(long ticket, int from, boolean all, long atLeast) {
    long index = Math.max(atLeast, leaderRole.readIndex());
    unproved.add(
        new Waiting(ticket, from, all, index, leaderRole.heartbeatRounds().next(), order++, ticks));
    outbox.markDirty();
  }

  /**
   * Waits until the index is applied, then grants the read; entries committed now are applied with
   * the next Ready.
   */
  private void await(long ticket, long index) {
    if (index <= log.commit()) {
      outbox.grantRead(ticket);
    } else if (isFull()) {
      outbox.refuseRead(ticket, Ready.Reason.BUSY, raftState.leader);
    } else {
      unapplied.add(new Waiting(ticket, config.self(), false, index, 0, order++, ticks));
    }
  }

  /** Whether no read is pending. */
  boolean isEmpty() {
    return unproved.isEmpty() && unspread.isEmpty() && unapplied.isEmpty();
  }

  private boolean isFull() {
    return unproved.size() + unspread.size() + unapplied.size() >= config.readsMax();
  }

  /**
   * A follower's ReadIndex request for its own reads. When there is no room the request is dropped;
   * the follower repeats it.
   */
  void onReadIndex(Message.ReadIndex asked) {
    if (!raftState.isLeader() || isFull()) {
      return;
    }
    int silent = asked.all() ? silentVoter() : HardState.NOBODY;
    if (silent == HardState.NOBODY && leaderRole.progressTracker().decidesWith(asked.from())) {
      confirmByReadIndex(asked);
    } else if (silent == HardState.NOBODY) {
      confirmByRound(asked.ticket(), asked.from(), asked.all(), 0);
    } else {
      reply(asked.from(), asked.ticket(), 0, true, silent);
    }
  }

  /**
   * The follower was still in this term when it sent the request, which was after its reads had
   * arrived. Together with this leader, in the same term now, that is a majority that had elected
   * nobody else by then; a round (thesis 6.4) would prove no more.
   */
  private void confirmByReadIndex(Message.ReadIndex asked) {
    long index = leaderRole.readIndex();
    confirmed(new Waiting(asked.ticket(), asked.from(), asked.all(), index, 0, order++, ticks));
  }

  /**
   * A reply proves every read that had arrived when its request was sent; reads of {@link
   * ReadMode#ALL} only if the request was for them.
   */
  void onReadIndexReply(Message.ReadIndexReply reply) {
    if (raftState.isLeader() || reply.ticket() > request) {
      return;
    }
    boolean missing = reply.missing() != HardState.NOBODY;
    if (reply.all() && !missing) {
      indexOfAllVoters = Math.max(indexOfAllVoters, reply.index());
    }
    for (Iterator<Waiting> i = unproved.iterator(); i.hasNext(); ) {
      Waiting read = i.next();
      if (read.need > reply.ticket()) {
        return;
      }
      if (read.all ? reply.all() : !missing) {
        i.remove();
        if (missing) {
          outbox.refuseMissing(read.ticket, raftState.leader, reply.missing());
        } else {
          await(read.ticket, Math.max(read.index, reply.index()));
        }
      }
    }
  }

  /** A leader's part of a Ready: sends what is due, and advances the reads that this proves. */
  void lead(long now) {
    if (!unspread.isEmpty()) {
      // A read of {@link ReadMode#ALL} need not wait for the next heartbeat as well.
      leaderRole.scheduleCommits();
    }
    leaderRole.flush(now);
    roundsConfirmed(leaderRole.heartbeatRounds().confirmed());
    broadcastIndex();
  }

  /** A majority has acknowledged this round. */
  void roundsConfirmed(long round) {
    while (!unproved.isEmpty() && unproved.peek().need <= round) {
      confirmed(unproved.poll());
    }
  }

  /** This replica was still the leader when the read arrived. */
  private void confirmed(Waiting read) {
    if (read.all) {
      unspread.add(read);
      outbox.markDirty();
    } else {
      proved(read);
    }
  }

  private void broadcastIndex() {
    if (!unspread.isEmpty()) {
      indexOfAllVoters =
          Math.max(indexOfAllVoters, leaderRole.progressTracker().knownToAll(log.commit()));
      while (!unspread.isEmpty() && unspread.peek().index <= indexOfAllVoters) {
        proved(unspread.poll());
      }
    }
  }

  private void proved(Waiting read) {
    if (read.from == config.self()) {
      await(read.ticket, read.index);
    } else {
      reply(read.from, read.ticket, read.index, read.all, HardState.NOBODY);
      leaderRole.scheduleCommit(read.from);
    }
  }

  private void reply(int to, long ticket, long index, boolean all, int missing) {
    outbox.send(
        new Message.ReadIndexReply(config.self(), to, raftState.term, ticket, index, all, missing));
  }

  private int silentVoter() {
    return leaderRole.progressTracker().silentVoter();
  }

  /** How many ReadIndex requests this replica has sent to its leaders. */
  long readIndexRequests() {
    return readIndexRequests;
  }

  /** See {@link RaftCore#indexOfAllVoters}; updated only while a read waits for it. */
  long indexOfAllVoters() {
    return indexOfAllVoters;
  }

  /**
   * Grants the reads whose index the commit index has reached; the same Ready carries those
   * entries.
   */
  void grantApplied() {
    while (!unapplied.isEmpty() && unapplied.peek().index <= log.commit()) {
      outbox.grantRead(unapplied.poll().ticket);
    }
  }

  void tick() {
    ticks++;
    if (isEmpty()) {
      return;
    }
    long expired = ticks - 2L * config.electionTicks();
    while (!unproved.isEmpty() && unproved.peek().since < expired) {
      refuse(unproved.poll(), Ready.Reason.NO_QUORUM);
    }
    for (Iterator<Waiting> i = unapplied.iterator(); i.hasNext(); ) {
      Waiting read = i.next();
      if (read.since < expired) {
        i.remove();
        refuse(read, Ready.Reason.NO_QUORUM);
      }
    }
    if (raftState.isLeader()) {
      giveUpWaitingForAll(expired);
    }
    if (ticks % config.heartbeatTicks() == 0) {
      askAgain();
    }
  }

  private void giveUpWaitingForAll(long expired) {
    int silent = unspread.isEmpty() ? HardState.NOBODY : silentVoter();
    for (Iterator<Waiting> i = unspread.iterator(); i.hasNext(); ) {
      Waiting read = i.next();
      // A read from another replica times out by that one's own clock, which by then should have
      // been told the missing voter.
      boolean own = read.from == config.self();
      boolean late = read.since < expired + (own ? 0 : config.electionTicks() / 2);
      if (late || silent != HardState.NOBODY) {
        i.remove();
        int missing = silent != HardState.NOBODY ? silent : lacking(read.index);
        if (own) {
          outbox.refuseMissing(read.ticket, raftState.leader, missing);
        } else {
          reply(read.from, read.ticket, 0, true, missing);
        }
      }
    }
  }

  /**
   * A voter that is not known to have the index; this replica, when its own log is not there yet.
   */
  private int lacking(long index) {
    int lacking = leaderRole.progressTracker().lacking(index);
    return lacking != HardState.NOBODY ? lacking : config.self();
  }

  /** Repeats ReadIndex requests, since they and their replies get lost, and leaders change. */
  void askAgain() {
    for (Waiting read : unproved) {
      asking |= !read.all;
      askingAll |= read.all;
    }
    outbox.markDirty();
  }

  /**
   * Sends one ReadIndex request for all of this cycle's reads at a follower, and a second one for
   * reads of {@link ReadMode#ALL}.
   */
  void flush() {
    if (raftState.isLeader()) {
      asking = false;
      askingAll = false;
    } else if (raftState.leader != HardState.NOBODY) {
      ask(asking, false);
      ask(askingAll, true);
      asking = false;
      askingAll = false;
    }
  }

  private void ask(boolean due, boolean all) {
    if (due) {
      readIndexRequests++;
      outbox.send(
          new Message.ReadIndex(config.self(), raftState.leader, raftState.term, request, all));
    }
  }

  /** Reads that were waiting for a leader's reply are now proved here. */
  void leadershipGained() {
    for (int left = unproved.size(); left > 0; left--) {
      Waiting read = unproved.poll();
      long index = Math.max(read.index, leaderRole.readIndex());
      long need = leaderRole.heartbeatRounds().next();
      unproved.add(
          new Waiting(read.ticket, read.from, read.all, index, need, read.order, read.since));
    }
  }

  /**
   * Refuses the reads here: they wait for rounds that will not be confirmed, or follow writes whose
   * outcome is open. Other replicas send their requests to the new leader themselves.
   */
  void leadershipLost() {
    refuseAll(unproved);
    refuseAll(unspread);
    refuseAll(unapplied);
  }

  private void refuseAll(Queue<Waiting> waiting) {
    while (!waiting.isEmpty()) {
      refuse(waiting.poll(), Ready.Reason.NOT_LEADER);
    }
  }

  private void refuse(Waiting read, Ready.Reason reason) {
    if (read.from == config.self()) {
      outbox.refuseRead(read.ticket, reason, raftState.leader);
    }
  }
}
