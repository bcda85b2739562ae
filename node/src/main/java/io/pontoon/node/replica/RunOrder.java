package io.pontoon.node.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.BatchReply;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.RunState;
import io.pontoon.node.replica.machine.UnappliedWrites;
import io.pontoon.node.run.Reservations;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of pipelines that span several groups, on one group's leader. It grants {@link
 * Reservations} of keys, and delays the batches, quorum reads and leadership transfers that must
 * not overtake a reserved batch.
 */
@NullMarked
public final class RunOrder {
  private static final long OPEN_MILLIS = Reservations.OPEN_NANOS / 1_000_000;

  /**
   * The longest that a batch waits for room in a later log entry. Batches wait like this when
   * entries are kept small, so that the search indexes can keep up.
   */
  private static final long DEFERRED_NANOS = 1_000_000_000;

  private final Replica replica;
  private final ReplicaConfig config;
  private final ReplicaHost host;
  private final RaftCore raft;
  private final Proposals proposals;
  private final ArrayDeque<Parked> parked = new ArrayDeque<>();
  private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();
  private final ByteWriter refused = new ByteWriter(0);
  private final UnappliedWrites.Log log = this::forEachBatch;
  private final LogPayload.Reader reader = new LogPayload.Reader();

  /** The empty reservations of the meta group, which has no keys. */
  private final Reservations none = new Reservations();

  private long parkedBytes;
  private int transfers;

  /**
   * A batch that cannot be proposed yet. It waits for the reservations with serial numbers up to
   * {@code serial}, for room in a later log entry, or for an earlier batch of its session.
   */
  private record Parked(
      ClientBatch batch, EncodedCommands commands, BatchReply.Sink sink, long serial, long since) {}

  private record Deferred(long serial, Runnable action) {}

  RunOrder(
      Replica replica, ReplicaConfig config, ReplicaHost host, RaftCore raft, Proposals proposals) {
    this.host = host;
    this.replica = replica;
    this.config = config;
    this.raft = raft;
    this.proposals = proposals;
  }

  long parkedBytes() {
    return parkedBytes;
  }

  private @Nullable KeyspaceStateMachine machine() {
    return replica.machine() instanceof KeyspaceStateMachine keyspace ? keyspace : null;
  }

  private Reservations reservations() {
    KeyspaceStateMachine machine = machine();
    return machine == null ? none : machine.runs().reservations();
  }

  /**
   * Answers a {@link ReserveRequest}; reads exactly its bytes.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  void reserve(ClientBatch batch, ByteBuf body, BatchReply.Sink sink) {
    ReserveRequest request = ReserveRequest.read(body, batch.length(), Slots.COUNT);
    BatchOrigin origin = replica.origin(batch, sink);
    KeyspaceStateMachine machine = machine();
    if (machine == null || !replica.leads() || !raft.leads()) {
      origin.reply(Status.NOT_LEADER, replica.leaderNode());
      return;
    }
    cancel(request);
    if (request.keys() == 0) {
      return;
    }
    Status status = grant(machine, request, batch.epoch());
    if (status == Status.OK) {
      origin.reply(refused);
      host.expectRound();
    } else {
      origin.reply(status, 0);
    }
  }

  /** Reserves all keys of the request or none, without a reply. Returns whether it did. */
  public boolean reserveAll(ReserveRequest request, long epoch) {
    KeyspaceStateMachine machine = machine();
    boolean isGranted =
        machine != null
            && replica.leads()
            && raft.leads()
            && grant(machine, request, epoch) == Status.OK
            && refused.length() == 0;
    if (!isGranted) {
      cancel(request);
    }
    return isGranted;
  }

  /** Drops the reservations that a request replaces, unless their batches have arrived. */
  public void cancel(ReserveRequest request) {
    reservations().cancel(request);
  }

  /**
   * Tries to reserve the keys. If it returns OK, {@link #refused} has the keys that were left out.
   */
  private Status grant(KeyspaceStateMachine machine, ReserveRequest request, long epoch) {
    Reservations.Keys keys = mayReserve(request) ? keys(machine, request, epoch) : null;
    if (keys == null || reservations().awaitsRetry(request.session())) {
      return Status.BUSY;
    }
    if (request.sessionIsOpen() && !keeps(machine, request.session())) {
      return Status.NO_SESSION;
    }

    machine.runs().unapplied().changed(log);
    refused.clear();
    reservations().reserve(request, keys, replica.now(), this::refuse);
    return Status.OK;
  }

  private void refuse(int access) {
    int at = refused.extend(Integer.BYTES);
    ByteBuffer.wrap(refused.array()).putInt(at, access);
  }

  /**
   * Whether keys may be reserved now. A new leader must first apply the entries of earlier terms,
   * which may freeze a slot.
   */
  private boolean mayReserve(ReserveRequest request) {
    return transfers == 0
        && !replica.hold().refusesReservations()
        && !raft.isTransferring()
        && replica.appliedTerm() == replica.softState().term()
        && !isParked(request.session());
  }

  /**
   * Describes which keys will be locked, moving or expiring when the next batch is applied; null if
   * any key may be locked.
   */
  private Reservations.@Nullable Keys keys(
      KeyspaceStateMachine machine, ReserveRequest request, long epoch) {
    RunState runs = machine.runs();
    runs.beginLocks();
    forEachBatch(replica.appliedIndex(), runs::addLocks);
    for (Parked each : parked) {
      runs.addParked(each.commands());
    }
    SlotOwnership slots = machine.slots().table();
    boolean freezing = replica.rules().isFreezing();
    long until = replica.stampNow() + OPEN_MILLIS;
    return runs.keys(
        slot -> !freezing && !slots.redirects(slot, epoch) && !replica.slots().isLeaving(slot),
        slot -> machine.keyspace().expiry().nextExpiryHint(slot) < until,
        reachesOthers(machine, request),
        replica.appliedIndex());
  }

  private IntPredicate reachesOthers(KeyspaceStateMachine machine, ReserveRequest request) {
    EncodedCommands commands =
        new EncodedCommands(
            request.array(), request.commandsFrom(), request.commandsTo(), request.commands());
    if (commands.count() > 0) {
      machine.check(commands);
    }
    long unixNow = replica.stampNow() + replica.unixAhead();
    // Allow for twice the reservation timeout, because a slow command on the lane can restart that
    // timeout once.
    DataType.Period applied = new DataType.Period(unixNow, unixNow + 2 * OPEN_MILLIS);
    return machine.runs().links().of(request, commands, applied);
  }

  private void forEachBatch(long after, Consumer<EncodedCommands> action) {
    for (long index = after + 1; index <= raft.lastIndex(); index++) {
      Entry entry = raft.entry(index);
      if (entry != null && entry.kind() == Entry.Kind.COMMANDS) {
        reader.reset(entry.payload());
        readBatches(action);
      }
    }
    reader.reset(proposals.builder());
    readBatches(action);
  }

  private void readBatches(Consumer<EncodedCommands> action) {
    while (reader.next()) {
      if (reader.kind() == LogPayload.BATCH) {
        action.accept(reader.commands());
      }
    }
    reader.forget();
  }

  /**
   * Adds a batch to the next log entry. If the batch conflicts with reservations, it first waits
   * until the batches of those reservations have arrived. Reads or skips exactly the batch's bytes.
   *
   * @throws IllegalArgumentException when the batch does not pass the state machine's check
   */
  void add(ClientBatch batch, ByteBuf body, BatchReply.Sink sink) {
    KeyspaceStateMachine machine = machine();
    if (machine == null) {
      proposals.add(batch, body, sink);
      return;
    }
    machine.runs().unapplied().changed(log);
    Reservations reservations = machine.runs().reservations();
    // No batch of a session with an open reservation waits, not even a resent batch. If it did, the
    // session's reserved batch would have to queue behind it.
    boolean isReserved = reservations.isOpen(batch.session());
    boolean behind = isParked(batch.session()) || proposals.defers(batch);
    if (isReserved || (!behind && !reservations.hasOpen())) {
      propose(reservations, batch, body, sink);
      return;
    }
    byte[] bytes = new byte[batch.length()];
    body.getBytes(body.readerIndex(), bytes);
    EncodedCommands commands = new EncodedCommands(bytes, 0, bytes.length, batch.count());
    machine.check(commands);
    if (!behind && !machine.runs().isBlocked(commands, reservations.newest())) {
      proposals.add(batch, body, sink);
      return;
    }
    body.skipBytes(bytes.length);
    if (parkedBytes > config.waitingBytesMax() || !replica.heap().admits(bytes.length)) {
      replica.origin(batch, sink).reply(Status.BUSY, replica.leaderNode());
      return;
    }
    parkedBytes += bytes.length + ClientBatch.HEADER;
    parked.add(new Parked(batch.copy(), commands, sink, reservations.newest(), replica.now()));
  }

  private void propose(
      Reservations reservations, ClientBatch batch, ByteBuf body, BatchReply.Sink sink) {
    boolean awaited = batch.count() > 0 && reservations.awaits(batch.session(), batch.seq());
    if (awaited && reservations.passesRefused(batch.session(), batch.seq())) {
      body.skipBytes(batch.length());
      reservations.awaitRetry(batch.session(), batch.seq());
      replica.origin(batch, sink).reply(Status.BUSY, replica.leaderNode());
      return;
    }
    Status status = proposals.add(batch, body, sink);
    if (awaited && status == Status.OK) {
      reservations.gathered(batch.session(), batch.seq());
    } else if (awaited && status == Status.BUSY) {
      reservations.awaitRetry(batch.session(), batch.seq());
      // Do not extend the reservation during a leadership handover, which would have to wait for
      // it.
      if (!host.isHandingOver(replica)) {
        reservations.extend(batch.session(), replica.now());
      }
    }
  }

  /**
   * Whether refusing this batch could lose its reservation. That is the case if the batch has a
   * reservation, and the group may drop the batch's session before the router retries.
   */
  boolean mayLoseSession(ClientBatch batch) {
    KeyspaceStateMachine machine = machine();
    return machine != null
        && reservations().awaits(batch.session(), batch.seq())
        && !keeps(machine, batch.session());
  }

  /** Whether the session outlasts the entries that are under way. */
  boolean keeps(KeyspaceStateMachine machine, long session) {
    return machine.keepsSession(session, replica.stampNow(), OPEN_MILLIS, config.sessionLimits());
  }

  private boolean isParked(long session) {
    for (Parked each : parked) {
      if (each.batch().session() == session) {
        return true;
      }
    }
    return false;
  }

  /** Runs the action once the batches of all current reservations have been applied. */
  void afterReserved(Runnable action) {
    if (deferred.isEmpty() && reservations().isEmpty()) {
      action.run();
    } else {
      deferred.add(new Deferred(reservations().newest(), action));
    }
  }

  /**
   * Runs a leadership transfer once the reserved batches have been applied, and grants no
   * reservation meanwhile.
   */
  void beforeTransfer(Runnable transfer) {
    transfers++;
    afterReserved(() -> {
      transfers--;
      transfer.run();
    });
  }

  /** Whether a slot has a reserved key, and so must not be frozen for a migration yet. */
  boolean pins(int slot) {
    return reservations().pins(slot);
  }

  /** Whether the next log entry contains the batch of a reservation that has not timed out. */
  boolean hasGathered() {
    return reservations().hasGathered(replica.now());
  }

  /**
   * Whether some reservation's batch is not in this group's log yet. Its pipeline may already have
   * written to other groups.
   */
  boolean hasUnproposed() {
    return reservations().hasUnproposed();
  }

  /**
   * Called when the batches that were collected for the next log entry have been proposed or
   * refused.
   */
  void proposed() {
    reservations().proposed(raft.lastIndex());
  }

  /** Whether there is work that hibernation must not interrupt. */
  boolean isBusy() {
    return !parked.isEmpty() || !deferred.isEmpty() || !reservations().isEmpty();
  }

  /** See {@link Reservations#renew}. */
  public void renew(long now) {
    reservations().renew(now);
  }

  /** Ends the finished reservations, and resumes the work that waited for them. */
  void advance() {
    KeyspaceStateMachine machine = machine();
    if (machine == null || !isBusy()) {
      return;
    }
    Reservations reservations = machine.runs().reservations();
    if (replica.leads()) {
      reservations.expire(replica.appliedIndex(), replica.now());
    } else {
      reservations.clear();
    }
    if (!parked.isEmpty()) {
      unpark(machine.runs());
    }
    while (!deferred.isEmpty() && reservations.haveEnded(deferred.getFirst().serial())) {
      deferred.removeFirst().action().run();
    }
  }

  private boolean isDeferred(Parked each) {
    return replica.now() - each.since() < DEFERRED_NANOS && proposals.defers(each.batch());
  }

  private void unpark(RunState runs) {
    Set<Long> waiting = new HashSet<>();
    for (Iterator<Parked> all = parked.iterator(); all.hasNext(); ) {
      Parked each = all.next();
      ClientBatch batch = each.batch();
      if (waiting.contains(batch.session())
          || isDeferred(each)
          || runs.isBlocked(each.commands(), each.serial())) {
        waiting.add(batch.session());
      } else {
        assert runs.reservations().hasLinked() || !runs.isBlocked(each.commands(), Long.MAX_VALUE)
            : "a batch passes the reservation of its key";
        all.remove();
        runs.unapplied().changed(log);
        parkedBytes -= batch.length() + ClientBatch.HEADER;
        ByteBuf body = Unpooled.wrappedBuffer(each.commands().bytes());
        proposals.add(batch, body, each.sink());
      }
    }
  }

  /** Called when the replica stops. */
  void close() {
    for (Parked each : parked) {
      replica.origin(each.batch(), each.sink()).reply(Status.NOT_LEADER, 0);
    }
    parked.clear();
    deferred.clear();
  }
}
