package io.pontoon.node.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.BatchReply;
import io.pontoon.node.replica.batch.DelayedReplies;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.ReadKind;
import io.pontoon.node.replica.batch.Replies;
import io.pontoon.node.replica.machine.StateMachine;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The plain reads of one replica: what each needs before it is served, whether this replica can
 * provide that, and the reply. Reads of one cycle with the same need wait under one ticket; reads
 * that need nothing do not wait for those that do.
 */
final class LocalReads implements BatchOrigin.Position {
  /**
   * The bound on replies to reads of level ALL that wait until every voter has the state that they
   * show, in bytes.
   */
  private static final long HELD_MAX = 64 << 20;

  /** The last digit of a ticket for {@link DelayedReplies}; no {@link ReadKind} uses it. */
  private static final int HELD = ReadKind.TICKETS - 1;

  private static final ReadKind[] KINDS = ReadKind.values();
  private static final ReadTerms ANY = new ReadTerms(ReadTerms.Mode.LOCAL, 0, ReadTerms.NO_BOUND);

  private final Replica replica;
  private final ReplicaConfig config;
  private final ReplicaHost host;
  private final RaftCore raft;
  private final ReadQueue[] queues = new ReadQueue[KINDS.length];
  private final Proposals proposals;
  private final ArrayDeque<DelayedReplies> held = new ArrayDeque<>();
  private long lastHeld = HELD;
  private long steppedHeld = HELD;
  private long heldBytes;

  /** The heap of all queues; -1 when it has changed. It is read far more often than it changes. */
  private long queueBytes;

  private long countedRequests;
  private long rounds;

  /**
   * Whether a read has been proved here since the start. The commit index is not durable: after a
   * start the state may be older than what this very replica had applied, and was counted for,
   * before; and no later read of any level may be older than a read of level ALL. The leader's
   * reply to the first ReadIndex request since the start is not older: its index is at or above all
   * that was committed before.
   */
  private boolean proved;

  /**
   * The newest epoch of a map by which a read was sent that was proved here. A map shows a slot in
   * this group only after the slot has arrived, so the state then contained it; a read by a newer
   * map may be for a slot that this state does not contain yet, and whose keys are not missing for
   * that.
   */
  private long provedEpoch;

  /**
   * The state is known to have been current at this time, by the replica's own monotonic clock:
   * when the latest granted read sent its request, not when the reply arrived, since the leader may
   * have committed more in between.
   */
  private long currentAsOf;

  private boolean provesAhead;

  /** Whether reads may have been queued since the last {@link #step}. */
  private boolean hasNewReads;

  LocalReads(
      Replica replica, ReplicaConfig config, ReplicaHost host, RaftCore raft, Proposals proposals) {
    this.replica = replica;
    this.config = config;
    this.host = host;
    this.raft = raft;
    this.proposals = proposals;
    for (ReadKind kind : KINDS) {
      queues[kind.ordinal()] =
          kind == ReadKind.LEASE ? proposals.readsBefore() : new ReadQueue(kind);
    }
  }

  @Override
  public long appliedIndex() {
    return replica.appliedIndex();
  }

  @Override
  public boolean leads() {
    // A client that is refused because this replica no longer leads must not be told that it does.
    return raft.leads();
  }

  @Override
  public boolean isCurrent() {
    return raft.isLeased(replica.now())
        && raft.commitIndex() == replica.appliedIndex()
        && replica.clusterVersion() >= ClusterVersion.READ_MOMENTS;
  }

  @Override
  public int preferredBytes() {
    return replica.search().batchBytes();
  }

  @Override
  public int lagMillis() {
    if (raft.isLeased(replica.now())) {
      return 0;
    }
    if (!proved) {
      return ReplyBatch.UNKNOWN_LAG;
    }
    return (int) Math.min((replica.now() - currentAsOf + 999_999) / 1_000_000, Integer.MAX_VALUE);
  }

  /**
   * Takes a batch of plain reads; reads or skips exactly its bytes.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  void add(ClientBatch batch, ByteBuf body, BatchReply.Sink sink) {
    ReadTerms terms = batch.terms();
    if (terms.mode() == ReadTerms.Mode.DURABLE) {
      body.skipBytes(batch.length());
      replyWhenDurable(terms.atLeast(), replica.origin(batch, sink));
      return;
    }
    queueBytes = -1;
    hasNewReads = true;
    ReadKind kind = kind(terms, batch.epoch());
    BatchOrigin batchOrigin = replica.origin(batch, sink);
    Status refusal = refusal(terms, kind, batch.length());
    if (refusal == Status.OK
        && !queues[kind.ordinal()].add(
            batchOrigin, terms, batch.count(), batch.length(), body, replica.machine())) {
      refusal = Status.BUSY;
    }
    if (refusal != Status.OK) {
      body.skipBytes(batch.length());
      batchOrigin.reply(refusal, replica.leaderNode());
    }
  }

  /** Proves a read for a query that has come to another group; mostly {@code then} runs at once. */
  void prove(ReadTerms terms, long epoch, Consumer<Boolean> then) {
    replica.catchUp();
    ReadKind kind = kind(terms, epoch);
    if (kind == ReadKind.LEASE) {
      replica.renewLease();
    }
    if (kind == ReadKind.LOCAL || kind == ReadKind.LEASE && isCurrent()) {
      then.accept(true);
      return;
    }
    queueBytes = -1;
    hasNewReads = true;
    BatchOrigin origin =
        new BatchOrigin(new Proof(then), this, replica.group(), 0, epoch, false, -1);
    if (kind == null
        || kind == ReadKind.ALL
        || !queues[kind.ordinal()].add(
            origin, terms, 0, 0, Unpooled.EMPTY_BUFFER, replica.machine())) {
      then.accept(false);
    }
  }

  /**
   * Proves the state after a start and after slots have moved, before any read needs that. A read
   * of level ANY can then be served when the majority is gone. Returns whether there is work.
   */
  boolean proveAhead(long slotsEpoch) {
    if (provesAhead || (proved && slotsEpoch <= provedEpoch) || !raft.hearsLeader()) {
      return false;
    }
    provesAhead = true;
    prove(ANY, slotsEpoch, _ -> provesAhead = false);
    return provesAhead;
  }

  /** Takes the reply to a batch without commands. */
  private record Proof(Consumer<Boolean> then) implements BatchReply.Sink {
    @Override
    public void reply(BatchReply reply) {
      then.accept(reply.status() == Status.OK);
    }
  }

  private Status refusal(ReadTerms terms, ReadKind kind, int length) {
    if (kind == null) {
      return terms.mode() == ReadTerms.Mode.LEASE ? Status.NOT_LEADER : Status.BEHIND;
    }
    if (length > config.entryBytesMax()) {
      return Status.TOO_BIG;
    }
    return host.admitsBatch(replica, length) ? Status.OK : Status.BUSY;
  }

  /** The heap that waiting reads, delayed replies and their buffers take. */
  long heapBytes() {
    if (queueBytes < 0) {
      queueBytes = 0;
      for (ReadQueue queue : queues) {
        queueBytes += queue.heapBytes();
      }
    }
    return heldBytes + queueBytes;
  }

  void shrink() {
    queueBytes = -1;
    for (ReadQueue queue : queues) {
      queue.shrink();
    }
  }

  /** What a read needs; null when it cannot be served here, or not soon. */
  private ReadKind kind(ReadTerms terms, long epoch) {
    return switch (terms.mode()) {
      case LEASE -> replica.leads() ? ReadKind.LEASE : null;
      case INDEX -> mayAsk() ? ReadKind.INDEX : null;
      case ALL -> mayAsk() ? ReadKind.ALL : null;
      case LOCAL -> local(terms, epoch);
      case DURABLE -> null;
    };
  }

  /**
   * Without a known leader an election may be over soon; a leader whose node is not reachable will
   * not reply.
   */
  private boolean mayAsk() {
    return raft.hearsLeader() || !raft.isLeaderKnown();
  }

  private ReadKind local(ReadTerms terms, long epoch) {
    // A learner may lag by any amount, and no read of level ALL waits for it. A replica that has
    // not applied the configuration that makes it a voter still counts as a learner.
    if (!raft.isVoterAsOf(replica.appliedIndex())) {
      return null;
    }
    boolean bounded = terms.maxLagMillis() >= 0;
    if (bounded && replica.leads()) {
      return ReadKind.LEASE;
    }
    if (proved
        && epoch <= provedEpoch
        && terms.atLeast() <= replica.appliedIndex()
        && (!bounded || replica.now() - currentAsOf <= terms.maxLagMillis() * 1_000_000L)) {
      return ReadKind.LOCAL;
    }
    // The router goes to another replica when it gets this refusal, not when it gets no reply.
    return raft.hearsLeader() ? ReadKind.CATCH_UP : null;
  }

  private void replyWhenDurable(long index, BatchOrigin batchOrigin) {
    if (!replica.leads()) {
      batchOrigin.reply(Status.NOT_LEADER, replica.leaderNode());
      return;
    }
    raft.step(replica.now(), new Input.AwaitFollowers());
    RespWriter reply = new RespWriter(32);
    reply.array(2);
    reply.integer(raft.isDurable(index) ? 1 : 0);
    reply.integer(raft.durableVoters(index));
    Replies replies = new Replies();
    replies.add(reply);
    batchOrigin.reply(replies);
  }

  /** Requests proof for the reads gathered in this cycle, or serves them when they need none. */
  void step() {
    if (!hasNewReads && steppedHeld == lastHeld) {
      return;
    }
    hasNewReads = false;
    for (ReadKind kind : KINDS) {
      ReadQueue queue = queues[kind.ordinal()];
      if (queue.hasOpen()) {
        long ticket = queue.seal(replica.now());
        if (kind == ReadKind.LOCAL) {
          serve(kind, queue, queue.take(ticket));
        } else if (kind == ReadKind.LEASE) {
          replica.renewLease();
          raft.step(replica.now(), new Input.Read(ticket, kind.mode(), queue.atLeast()));
        } else {
          Input read = new Input.Read(ticket, kind.mode(), queue.atLeast());
          replica.runs().afterReserved(() -> raft.step(replica.now(), read));
        }
      }
    }
    while (steppedHeld < lastHeld) {
      steppedHeld += ReadKind.TICKETS;
      raft.step(
          replica.now(),
          new Input.Read(steppedHeld, ReadKind.ALL.mode(), find(steppedHeld).index()));
    }
  }

  /** The core has granted a ticket: the index that its reads must see is applied. */
  void granted(long ticket) {
    if (CutHold.owns(ticket)) {
      replica.hold().onRead(ticket, true);
      return;
    }
    ReadKind kind = ReadKind.of(ticket);
    if (kind == null) {
      takeHeld(ticket).send();
      return;
    }
    ReadQueue queue = queues[kind.ordinal()];
    ReadQueue.Set set = queue.take(ticket);
    if (set == null) {
      return;
    }
    if (!proved || set.since - currentAsOf > 0) {
      currentAsOf = set.since;
    }
    proved = true;
    provedEpoch = Math.max(provedEpoch, set.epoch());
    serve(kind, queue, set);
  }

  private void serve(ReadKind kind, ReadQueue queue, ReadQueue.Set set) {
    queueBytes = -1;
    boolean hold = kind == ReadKind.ALL && replica.appliedIndex() > raft.indexOfAllVoters();
    if (hold && heldBytes > HELD_MAX) {
      queue.refuse(set, Status.BUSY, replica.leaderNode());
      return;
    }
    host.timer().replicated(replica.now() - set.since);
    host.meters().reads().served(kind, replica.leads(), set.commands());
    // Who asks for no more than some state of the group may see one from before a transaction.
    boolean locks = kind != ReadKind.LOCAL || set.isBound();
    replica.uses().beforeReads();
    if (hold) {
      // This replica may have applied more meanwhile than every voter is known to have, and the
      // replies show it: they wait until all voters have that too. No reply waits for more than it
      // shows, so continuing writes do not delay it.
      DelayedReplies replies =
          new DelayedReplies(lastHeld += ReadKind.TICKETS, replica.appliedIndex());
      queue.serve(
          set, (commands, batchOrigin) -> serve(kind, commands, locks, replies.hold(batchOrigin)));
      heldBytes += replies.bytes();
      held.add(replies);
    } else {
      queue.serve(set, (commands, batchOrigin) -> serve(kind, commands, locks, batchOrigin));
    }
    replica.uses().afterReads();
  }

  /**
   * Serves reads. A reply may depend on a time that the log has not reached: a key looks expired by
   * this clock, and a later leader with a slower one could still show it. A leader's read then goes
   * through the log. Any other read is served as of the log's own time, by which the key exists.
   *
   * <p>That is linearizable where the index was proved: a client that was told that a key had
   * expired was told so as of an entry whose timestamp is past the expiry. That entry was committed
   * by then, so it is not above any index proved later, and this replica, which has applied all
   * entries up to there, has a timestamp past the expiry too.
   */
  private void serve(
      ReadKind kind, EncodedCommands commands, boolean locks, BatchOrigin batchOrigin) {
    if (batchOrigin.sink() instanceof Proof) {
      batchOrigin.reply(Status.OK, 0);
      return;
    }
    if (replica.search().serve(commands, batchOrigin, kind != ReadKind.ALL)) {
      return;
    }
    if (kind != ReadKind.ALL && ReplicaSearch.isLaterSlice(commands)) {
      replica
          .search()
          .serveInTurn(commands, batchOrigin, copy -> read(kind, copy, locks, batchOrigin));
    } else {
      read(kind, commands, locks, batchOrigin);
    }
  }

  private void read(
      ReadKind kind, EncodedCommands commands, boolean locks, BatchOrigin batchOrigin) {
    StateMachine machine = replica.machine();
    long ahead = replica.unixAhead();
    replica.runsReads();
    if (machine.read(commands, replica.stampNow(), ahead, locks, batchOrigin)) {
      return;
    }
    if (!replica.leads() || kind != ReadKind.LEASE && kind != ReadKind.INDEX) {
      boolean answered = machine.read(commands, machine.stamp(), ahead, locks, batchOrigin);
      assert answered : "the log has reached its own time";
    } else if (proposals.fit(commands.length(), config.waitingBytesMax())) {
      proposals.addReads(batchOrigin, commands);
      if (machine.isUrgent()) {
        replica.housekeeping();
      }
    } else {
      batchOrigin.reply(Status.BUSY, replica.leaderNode());
    }
  }

  /** The core has refused a ticket. */
  void refused(Ready.Refused refused) {
    if (CutHold.owns(refused.ticket())) {
      replica.hold().onRead(refused.ticket(), false);
      return;
    }
    queueBytes = -1;
    ReadKind kind = ReadKind.of(refused.ticket());
    Status status = status(kind, refused.reason());
    int hint =
        replica
            .info()
            .nodeOf(status == Status.VOTER_MISSING ? refused.missing() : refused.leaderHint());
    if (kind == null) {
      takeHeld(refused.ticket()).refuse(status, hint);
      return;
    }
    ReadQueue queue = queues[kind.ordinal()];
    ReadQueue.Set set = queue.take(refused.ticket());
    if (set != null) {
      queue.refuse(set, status, hint);
    }
  }

  /** {@code kind} is null for delayed replies. */
  private static Status status(ReadKind kind, Ready.Reason reason) {
    if (kind == ReadKind.LEASE) {
      return reason == Ready.Reason.NOT_LEADER ? Status.NOT_LEADER : Status.BUSY;
    }
    return switch (reason) {
      case BUSY -> Status.BUSY;
      case VOTER_MISSING -> Status.VOTER_MISSING;
      case NO_QUORUM -> kind == ReadKind.CATCH_UP ? Status.BEHIND : Status.NO_QUORUM;
      default -> Status.BEHIND;
    };
  }

  private DelayedReplies find(long ticket) {
    for (DelayedReplies replies : held) {
      if (replies.ticket() == ticket) {
        return replies;
      }
    }
    throw new IllegalStateException("nothing is held under ticket " + ticket);
  }

  private DelayedReplies takeHeld(long ticket) {
    DelayedReplies taken = find(ticket);
    held.remove(taken);
    heldBytes -= taken.bytes();
    return taken;
  }

  /** Updates the metrics with what the core has done for reads since the last call. */
  void count() {
    host.meters().reads().readIndexRequests().add(raft.readIndexRequests() - countedRequests);
    host.meters().reads().rounds().add(raft.readRounds() - rounds);
    countedRequests = raft.readIndexRequests();
    rounds = raft.readRounds();
  }

  /** The replica stops: refuses all waiting reads. */
  void close() {
    for (ReadQueue queue : queues) {
      queue.refuseAll(Status.NOT_LEADER, 0);
    }
    held.forEach(replies -> replies.refuse(Status.NOT_LEADER, 0));
    held.clear();
  }
}
