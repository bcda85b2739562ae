package io.pontoon.router.cluster.group;

import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.metrics.RoundTime;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplyTimes;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * One loop's requests to one group. Collects commands into batches, sends them to the leader, and
 * again to the next leader when that one is lost; each command gets exactly one reply. Batches with
 * a write carry a session and a sequence number, by which the group applies each once; batches of
 * plain reads carry none. Pure: time is an argument, and {@link NodeSender} sends.
 *
 * <p>The queue of ordered batches starts with those in flight. When a batch's deadline passes, its
 * clients get an error at once. If it may have been executed, it is still sent to the group, so
 * that the session has no gap, and its replies go to the sinks that {@linkplain ReplySink#onOverdue
 * follow} it; otherwise an empty batch takes its sequence number.
 */
public final class GroupLink {
  private static final int TRANSMISSION_BITS = 16;

  /** The serial numbers of a link for reserved runs begin here. */
  private static final long RESERVED_SERIALS = 1L << 44;

  private final int group;
  private final ClientSettings settings;
  private final NodeSender nodeSender;
  private final RouteMeters meters;
  private final Randomness randomness;
  private final LeaderCache leaderCache;

  private final GroupQueue groupQueue;
  private final BatchQueue reads;
  private final BatchQueue ordered;
  private final RequestErrors requestErrors;
  private final GroupSession groupSession;
  private final MovedCommands movedCommands;
  private final JointBatches joint;
  private final ParkedBatches parked;
  private RoundTime writeRound = RoundTime.ofWrites();
  private final RoundTime readRound = RoundTime.ofReads();
  private boolean isRemoved;

  private long notBefore = Long.MIN_VALUE; // monotonic time may be negative
  private long lastHeard = Long.MIN_VALUE;

  /** When the first ordered batch last had a reply. Replies to others do not count. */
  private long lastProgress = Long.MIN_VALUE;

  /** When a batch was last sent again. Those behind it have waited for that retry, too. */
  private long retriedAt = Long.MIN_VALUE;

  private int gaps;
  private boolean busy;

  /** Commands that wait at the group for a transaction. */
  private int waiting;

  public GroupLink(
      int group,
      int[] replicas,
      ClientSettings settings,
      NodeSender nodeSender,
      Randomness randomness,
      RouteMeters meters) {
    this(group, replicas, 0, settings, nodeSender, randomness, meters);
  }

  private GroupLink(
      int group,
      int[] replicas,
      long firstSerial,
      ClientSettings settings,
      NodeSender nodeSender,
      Randomness randomness,
      RouteMeters meters) {
    this.group = group;
    this.randomness = randomness;
    this.settings = settings;
    this.nodeSender = nodeSender;
    this.meters = meters;
    this.leaderCache = new LeaderCache(replicas, settings.backoffFirst(), settings.backoffMax());
    this.groupQueue = new GroupQueue(group, firstSerial, settings, meters);
    this.reads = groupQueue.reads;
    this.ordered = groupQueue.ordered;
    this.requestErrors =
        new RequestErrors(group, leaderCache, groupQueue, meters, nodeSender::outcomeKey);
    this.groupSession =
        new GroupSession(
            settings,
            groupQueue,
            requestErrors,
            randomness,
            (session, batch) -> nodeSender.keepReplies(group, session, batch));
    this.movedCommands = new MovedCommands(groupQueue, groupSession, requestErrors, nodeSender);
    this.joint = new JointBatches(groupQueue, meters);
    this.parked = new ParkedBatches(group, settings, nodeSender, leaderCache, requestErrors);
  }

  /**
   * Creates the group's second link, for runs whose keys are reserved. It has its own session, so
   * its batches never queue behind one that waits for another router's reservation.
   */
  GroupLink forReservedRuns(int[] replicas) {
    GroupLink link =
        new GroupLink(group, replicas, RESERVED_SERIALS, settings, nodeSender, randomness, meters);
    link.mapChanged(replicas, groupQueue.epoch());
    link.writeRound = writeRound;
    return link;
  }

  /** Whether a request id is from a link made by {@link #forReservedRuns}. */
  public static boolean isOfReservedRuns(long requestId) {
    return serialOf(requestId) > RESERVED_SERIALS;
  }

  private static long serialOf(long requestId) {
    return (requestId & ~ClientBatch.CONFIRM_WATCHES) >>> TRANSMISSION_BITS;
  }

  /**
   * Names the next batch in the request, if that batch could be sent to {@code leader} at once.
   * Returns whether it could.
   *
   * @param earlier the batches that will precede it, whose reservations are still open
   */
  public boolean prepare(ReserveRequest request, int leader, int earlier) {
    if (groupQueue.waits()
        || ordered.open != null
        || ordered.inFlight + earlier >= settings.inFlight()
        || joint.hasEmptyBatch()
        || groupSession.isForgotten()
        || (ordered.size() > 0 && leaderCache.leader() != leader)) {
      return false;
    }
    long seq = groupSession.nextSeq();
    request.batch(groupSession.id(), seq + earlier, seq > 1 && ordered.size() == 0);
    if (earlier > 0) {
      request.keepEarlier();
    }
    return true;
  }

  /** Whether the next batch will have the sequence number that the request has named. */
  public boolean isNext(ReserveRequest request) {
    return !groupQueue.waits()
        && ordered.open == null
        && groupSession.id() == request.session()
        && groupSession.nextSeq() == request.seq();
  }

  /** {@code node} has reserved keys for the next batch, at this applied index. */
  public void reserved(int node, long index) {
    groupSession.beforeNext(index);
    if (ordered.size() == 0) {
      sendNextTo(node);
    }
  }

  private void sendNextTo(int node) {
    leaderCache.lost();
    leaderCache.proved(node);
    notBefore = Long.MIN_VALUE; // the tick's time is earlier than that of this reply
  }

  /** Whether a joint round may use the link. A session's first batch needs a leader's index. */
  public boolean mayJoinRound() {
    return groupSession.nextSeq() > 1 && movedCommands.isEmpty();
  }

  /** The batches that were sent in joint rounds. */
  public JointBatches joint() {
    return joint;
  }

  /** Sends all waiting batches to the node for which {@link #prepare} has succeeded. */
  public void sendJointly(long round, int node, long now) {
    sendNextTo(node);
    while (ordered.inFlight < ordered.size()) {
      Batch batch = ordered.get(ordered.inFlight);
      batch.jointRound = round;
      batch.decideBy = now + JointBatches.DECISION_NANOS;
      if (!transmit(batch, now)) {
        throw new IllegalStateException("the frame has no room for a joint round");
      }
    }
  }

  /** The group does not know the session, in which nothing is in flight. */
  public void sessionExpired() {
    if (ordered.isEmpty()) {
      groupSession.begin();
    }
  }

  public boolean hasOpenBatch() {
    return ordered.open != null;
  }

  /** The next ordered commands, of at most so many bytes, go into the same batch. */
  public void keepTogether(int bytes) {
    groupQueue.makeRoom(bytes);
  }

  /** Whether {@link #add} takes commands of so many bytes. */
  public boolean hasRoom(int bytes) {
    return groupQueue.waitingBytes() + bytes <= settings.waitingBytes();
  }

  /** The rounds of ordered batches on both links of the group. */
  public RoundTime writeRound() {
    return writeRound;
  }

  /** The rounds of plain reads. */
  public RoundTime readRound() {
    return readRound;
  }

  /** The position of an ordered command: the serial of its batch, and its place in that. */
  public record Position(long serial, int place) {}

  /** The position of the ordered command that has just been added. */
  public Position lastAdded() {
    return new Position(ordered.open.serial, ordered.open.count() - 1);
  }

  /**
   * Names a command to the group. Returns null unless its batch is in flight for the first time,
   * and a later batch can follow it.
   */
  public Predecessor predecessor(Position position, boolean isWrite) {
    int at = ordered.find(position.serial);
    Batch batch = at < 0 ? null : ordered.get(at);
    boolean isHealthy = batch != null && batch.isInFirstFlight() && movedCommands.isEmpty();
    return isHealthy
        ? new Predecessor(groupSession.id(), batch.seq, position.place, isWrite)
        : null;
  }

  /** The next ordered command begins a new batch if the open one has so many bytes. */
  public void endBatchAt(int bytes) {
    if (ordered.open != null && ordered.open.length() >= bytes) {
      groupQueue.sealOrdered();
    }
  }

  /**
   * Asks the leader whether the keys of the plain read just added have changed after an index,
   * which is at most the {@link #knownIndex}. If not, its sink gets {@link ReplySink#onUnchanged}.
   */
  public void markChanges(long since) {
    if (reads.open != null && (reads.open.since < 0 || since < reads.open.since)) {
      reads.open.since = since;
    }
  }

  public int group() {
    return group;
  }

  /** The highest index of the group's log that is known here; 0 when none is. */
  public long knownIndex() {
    return groupSession.known();
  }

  /** A replica has applied the log up to this index. */
  public void heard(long index) {
    groupSession.heard(index);
  }

  /** The map no longer has this group, which can therefore return no command itself. */
  void removed() {
    isRemoved = true;
  }

  /** The map has changed. */
  public void mapChanged(int[] nodes, long epoch) {
    leaderCache.replicas(nodes);
    groupQueue.epoch(epoch);
  }

  /** Marks the last command added so far; see {@link #hasPassed}. */
  long mark() {
    return groupQueue.lastSerial();
  }

  /** Whether all commands up to the mark have been replied to or sent to other groups. */
  boolean hasPassed(long mark) {
    return waiting == 0
        && movedCommands.isEmpty()
        && !ordered.owesReplyUpTo(mark)
        && !reads.hasUpTo(mark);
  }

  /** A command that waited for a transaction has its reply. */
  public void waitEnded() {
    waiting--;
  }

  /** The group keeps the replies to these batches for clients. */
  public void kept(long session, Collection<Long> batches) {
    groupSession.kept(session, batches);
  }

  /** The node believed to lead; 0 when none is known. */
  public int leader() {
    return leaderCache.leader();
  }

  /** Sets the node to try first; only while the link is idle. */
  public void assumeLeader(int node) {
    leaderCache.assume(node);
  }

  /** Bytes of commands that wait or are in flight. */
  public long waitingBytes() {
    return groupQueue.waitingBytes() + parked.bytes();
  }

  public boolean idle() {
    return groupQueue.idle()
        && movedCommands.isEmpty()
        && !groupSession.owesConfirmation()
        && parked.isEmpty();
  }

  /**
   * Adds a command to the next batch.
   *
   * @param ordered a write, or a read that must not overtake a write of its connection
   * @param client whose plain reads an ordered command must not overtake; null if it is not known,
   *     then no ordered command overtakes a plain one
   * @return false, and nothing is done, when too much waits already
   */
  public boolean add(
      int id, int flags, boolean ordered, ClientReads client, Args args, ReplySink sink, long now) {
    becomeBusy();
    return groupQueue.add(id, flags, ordered, client, args, sink, now, now + settings.deadline());
  }

  /** Adds a command that was sent to another group before; it keeps its deadline. */
  public boolean addMoved(
      int id, int flags, boolean ordered, Args args, ReplySink sink, long now, long deadline) {
    becomeBusy();
    return groupQueue.add(id, flags, ordered, null, args, sink, now, deadline);
  }

  /**
   * See {@link NodeSender#readThroughLog}. The reads get a batch of their own, so that no write
   * shares their deadline.
   */
  public void addLockedReads(List<MovedCommand> reads, long now) {
    groupQueue.sealOrdered();
    Args args = new Args();
    for (MovedCommand read : reads) {
      read.args(args);
      int flags = read.flags() | CommandCodec.ORDERED_READ;
      if (!addMoved(read.id(), flags, true, args, read.sink(), now, read.deadline())) {
        read.sink().onError(Failure.busy(group()));
      }
    }
    groupQueue.sealOrdered();
  }

  private void becomeBusy() {
    if (!busy) {
      busy = true;
      nodeSender.hasWork(this);
    }
  }

  /** Returns whether the link is idle; its next command is then reported to the sender again. */
  boolean restIfIdle() {
    busy = !idle();
    return !busy;
  }

  /**
   * At the end of a tick: sends what was added, unless so much is in flight that waiting makes
   * larger batches.
   */
  public void flush(long now) {
    groupQueue.sealRipe(now);
    pump(now);
  }

  private void pump(long now) {
    if (now < notBefore || !groupQueue.waits() || joint.holdsBack(now)) {
      return;
    }
    if (leaderCache.leader() == 0) {
      probe(now);
      return;
    }
    // Reads first: a node serves or queues them before it proposes the writes behind them in the
    // same frame.
    long leader = leaderCache.bit(leaderCache.leader());
    Batch read = groupQueue.nextRead(leader);
    while (read != null && transmit(read, now)) {
      read = groupQueue.nextRead(leader);
    }
    Batch write = read == null ? groupQueue.nextOrdered() : null;
    while (write != null && maySend(write) && transmit(write, now)) {
      write = groupQueue.nextOrdered();
    }
  }

  /**
   * Whether the group would accept this ordered batch in the present session, and the reads before
   * it have their replies.
   */
  private boolean maySend(Batch batch) {
    return !groupSession.isForgotten()
        && (batch.seq != 0 || movedCommands.isEmpty())
        && !reads.hasUpTo(batch.afterReads);
  }

  /**
   * Without a known leader only the first batch is sent, to one replica after the other. One that
   * has not replied may be carrying out these very reads, and does not get them again.
   */
  private void probe(long now) {
    Batch write = ordered.size() > 0 && maySend(ordered.get(0)) ? ordered.get(0) : null;
    for (int i = 0; i < leaderCache.replicas(); i++) {
      int node = leaderCache.nextReplica();
      Batch first = write != null ? write : groupQueue.readToProbe(leaderCache.bit(node));
      long seq = write != null ? groupSession.seqOf(write) : 0;
      if (first != null && send(first, node, seq, now) == NodeSender.Sent.YES) {
        break;
      }
    }
    notBefore = now + leaderCache.backoff();
  }

  /** Sends a batch to the leader; returns whether the next one may follow. */
  private boolean transmit(Batch batch, long now) {
    long seq = batch.ordered ? groupSession.seqOf(batch) : 0;
    switch (send(batch, leaderCache.leader(), seq, now)) {
      case YES -> {
        groupQueue.sent(batch);
        return true;
      }
      case FULL -> notBefore = now + settings.backoffFirst();
      case DOWN -> {
        groupQueue.takeBack();
        leaderCache.lost();
        notBefore = now + leaderCache.backoff();
      }
    }
    return false;
  }

  static long nextRequestId(Batch batch) {
    return batch.serial << TRANSMISSION_BITS | batch.transmission + 1 & 0xffff;
  }

  private NodeSender.Sent send(Batch batch, int node, long seq, long now) {
    boolean confirms = batch.hasWatch && batch.transmission == 0 && writeRound.isSlow();
    long requestId = nextRequestId(batch) | (confirms ? ClientBatch.CONFIRM_WATCHES : 0);
    long terms = ReadTerms.LEADER.word() | (batch.since < 0 ? 0 : ClientBatch.MARK_CHANGES);
    NodeSender.Sent sent =
        batch.ordered
            ? nodeSender.send(
                node, group, requestId, groupSession.id(), seq, groupSession.acked(batch), batch)
            : nodeSender.send(node, group, requestId, terms, 0, Math.max(0, batch.since), batch);
    if (sent == NodeSender.Sent.YES) {
      groupSession.sent(batch, seq);
      if (batch.transmission > batch.outdated) {
        meters.retries().increment();
        retriedAt = now;
      }
      batch.sent(node, now);
      batch.asked |= leaderCache.bit(node);
    }
    return sent;
  }

  /**
   * {@code node} replied.
   *
   * @throws IllegalArgumentException when the replies are not as many as the commands
   */
  public void onReply(int node, GroupReply reply, long now) {
    groupSession.heard(reply.index());
    long requestId = reply.requestId();
    long serial = serialOf(requestId);
    int at = ordered.find(serial);
    if (reply.status() == Status.LOGGED) {
      if (at >= 0 && ordered.get(at).isInFirstFlight()) {
        ConfirmedWatches.answer(ordered.get(at), reply);
      }
      return;
    }
    BatchQueue queue = at >= 0 ? ordered : reads;
    at = at >= 0 ? at : reads.find(serial);
    if (at < 0) {
      Batch answered = parked.onReply(serial, node, reply);
      if (answered != null) {
        deliver(answered, reply, ReplyTimes.unreported(group, node, now, 0));
      }
      // The batch has expired, or another transmission of it was replied to before.
      if (reply.status() == Status.OK || reply.status() == Status.BUSY) {
        ledBy(node, now); // An idle link would otherwise never find a slow leader again.
      }
      return;
    }
    Batch batch = queue.get(at);
    lastHeard = now;
    if (queue == ordered && at == 0) {
      lastProgress = now;
    }
    batch.jointRound = 0;
    if ((requestId & 0xffff) <= batch.outdated) {
      return; // some of these reads have been replied to since
    }
    if (reply.status() == Status.OK) {
      gaps = 0;
      ledBy(node, now);
      leaderCache.proved(node);
      if (batch.transmission == 1) {
        (batch.ordered ? writeRound : readRound).add(now - batch.sentAt);
      }
      boolean wasDelayed = retriedAt > batch.opened && batch.isLast(requestId);
      long retries = wasDelayed ? Math.max(0, Math.min(retriedAt, batch.sentAt) - batch.opened) : 0;
      settle(batch, queue, at, reply, ReplyTimes.unreported(group, node, now, retries));
      resubmitMoved(now);
      pumpSoon(now);
      return;
    }
    if (!batch.isAwaited(requestId)) {
      return; // a duplicate refusal must not count for another transmission
    }
    batch.refused(requestId, reply.status());
    batch.asked &= ~leaderCache.bit(node);
    if (batch.isLast(requestId)) {
      refused(batch, at, node, reply.status(), reply.leaderHint(), now);
    }
  }

  /** {@code node} replied as only a leader does. */
  private void ledBy(int node, long now) {
    if (leaderCache.leader() == 0) {
      leaderCache.proved(node);
      notBefore = now;
    }
  }

  /** Sends waiting batches with the frames of this tick, now that fewer are in flight. */
  private void pumpSoon(long now) {
    groupSession.renewIfForgotten();
    if (groupQueue.waits()) {
      pump(now);
    }
  }

  private void refused(Batch batch, int at, int node, Status status, int hint, long now) {
    switch (status) {
      case OK, LOGGED -> throw new IllegalArgumentException("not a refusal");
      case NOT_LEADER, UNSETTLED -> {
        if (leaderCache.leader() == node || leaderCache.leader() == 0) {
          groupQueue.takeBack();
          notBefore = leaderCache.refused(node, hint) ? now : now + leaderCache.backoff();
        }
      }
      case BUSY, NO_QUORUM -> {
        ledBy(node, now);
        holdBack(batch, at, now);
      }
      case BEHIND, VOTER_MISSING -> throw new IllegalArgumentException(status + " to a leader");
      case STALE_MAP -> {
        nodeSender.mapIsStale();
        holdBack(batch, at, now);
      }
      case GAP -> resendAll(node, now);
      case NO_SESSION -> {
        if (groupSession.mayBeUnopened(batch)) {
          resendAll(node, now);
        } else {
          groupSession.forgotten();
          batch.sessionLost();
          groupQueue.takeBackOrdered(0);
        }
      }
      case TOO_BIG -> requestErrors.tooBig(batch, at);
      case DISK_FULL -> {
        ledBy(node, now);
        if (!requestErrors.diskFull(batch, at, now)) {
          groupSession.abandonIfBlockedBy(batch);
          holdBack(batch, at, now); // it may have been executed: only the group knows
        }
      }
    }
    pumpSoon(now);
  }

  /** An earlier batch of the session has not reached the leader. */
  private void resendAll(int node, long now) {
    ledBy(node, now);
    groupQueue.takeBackOrdered(0);
    notBefore = gaps++ == 0 ? now : now + leaderCache.backoff();
  }

  private void holdBack(Batch batch, int at, long now) {
    if (batch.ordered) {
      groupQueue.takeBackOrdered(at);
    } else {
      groupQueue.takeBackRead(batch);
    }
    notBefore = now + leaderCache.backoff();
  }

  private void settle(Batch batch, BatchQueue queue, int at, GroupReply reply, ReplyTimes times) {
    long now = times.now();
    int count = reply.count();
    boolean partly = queue == reads && count > 0 && count < batch.count();
    if ((!batch.expired || batch.followed) && count != batch.count() && !partly) {
      throw new IllegalArgumentException(count + " replies to " + batch.count() + " commands");
    }
    if (partly) {
      settlePart(batch, reply, times);
      return;
    }
    groupQueue.leaves(queue, at);
    groupSession.received(batch, reply.length(), now);
    if (batch.expired && batch.ordered && hasMoved(reply)) {
      movedCommands.onReturned(batch, now);
    }
    if (!batch.expired || batch.followed) {
      deliver(batch, reply, times);
    }
    groupQueue.recycle(batch);
  }

  private static boolean hasMoved(GroupReply reply) {
    int offset = reply.offset();
    int end = offset + reply.length();
    for (int i = 0; i < reply.count(); i++) {
      int size = Varint.readLength(reply.bytes(), offset, end);
      offset += Varint.size(size);
      if (Signal.of(reply.bytes(), offset, size) instanceof Signal.Moved) {
        return true;
      }
      offset += size;
    }
    return false;
  }

  private void deliver(Batch batch, GroupReply reply, ReplyTimes times) {
    long now = times.now();
    meters.settled().add(batch.expired ? 0 : reply.count());
    batch.deliver(
        reply,
        times,
        new Batch.NotDone() {
          @Override
          public void moved(int place, MovedCommand command) {
            movedCommands.add(batch, place, command, now);
          }

          @Override
          public void waits(long id, MovedCommand command) {
            waiting++;
            nodeSender.waits(group, id, command, batch.transmission > 1);
          }

          @Override
          public void isLong(Signal.InPieces held, ReplySink sink) {
            nodeSender.download(held, sink);
          }

          @Override
          public void needsOrder(MovedCommand command) {
            groupQueue.addFirst(command, batch.epoch, now);
          }
        });
  }

  /** Sends commands of moved slots on to their new groups, when that keeps their order. */
  public void resubmitMoved(long now) {
    movedCommands.resubmitIfReady(now);
  }

  /** Only the first reads of a batch were replied to; the others are sent again at once. */
  private void settlePart(Batch batch, GroupReply reply, ReplyTimes times) {
    deliver(batch, reply, times);
    batch.deadline = times.now() + settings.deadline(); // the rest had to wait for these replies
    int end = reply.count();
    // Reads that nobody needs any more must not keep the node busy. One stays, for the batch's end.
    while (end < batch.count() - 1 && batch.sink(end).consumer().isDiscarded()) {
      meters.settled().add(1);
      batch.sink(end++).onError(Failure.busy(group));
    }
    groupQueue.dropFirst(batch, end);
    groupQueue.takeBackRead(batch);
  }

  /** A node announced the group's leader; 0 when it knows none. */
  public void onLeaderInfo(long term, int leader, long now) {
    if (leaderCache.told(term, leader)) {
      groupQueue.takeBack();
      notBefore = now;
      pump(now);
    }
  }

  public void onNodeUp(int node, long now) {
    if (!idle() && (leaderCache.leader() == 0 || leaderCache.leader() == node)) {
      notBefore = now;
      pump(now);
    }
  }

  public void onNodeDown(int node, long now) {
    ordered.connectionLost(node);
    joint.connectionLost(node);
    reads.connectionLost(node);
    groupQueue.isGone(leaderCache.bit(node));
    if (leaderCache.leader() == node) {
      groupQueue.takeBack();
      leaderCache.lost();
      notBefore = now;
      pump(now);
    }
  }

  public boolean hasReplica(IntPredicate onNode) {
    return leaderCache.anyReplica(onNode);
  }

  /** A replica's node was busy for so long, as it had announced: that time does not count. */
  public void postpone(long nanos, long now) {
    lastHeard = now;
    lastProgress = now;
    reads.postpone(nanos);
    ordered.postpone(nanos);
  }

  /** Every few milliseconds while the link is not idle: deadlines, silent leaders, and retries. */
  public void onTimer(long now) {
    requestErrors.expireReads(now);
    movedCommands.expire(now);
    groupSession.expire(now);
    passBlockedBatch();
    parked.onTimer(now);
    if (isRemoved) {
      groupSession.forgotten();
    }
    groupSession.renewIfForgotten();
    if (isRemoved) {
      movedCommands.resubmitAll(now);
    }
    Batch oldest = groupQueue.oldestInFlight();
    if (oldest != null && isUnanswered(oldest, lastHeard, now)) {
      nodeSender.onSilence(oldest.node);
      requestErrors.silent();
      groupQueue.takeBack();
      leaderCache.lost();
    } else if (oldest != null && oldest.ordered && isUnanswered(oldest, lastProgress, now)) {
      groupQueue.takeBackOrdered(0); // The leader answers other batches, so it stays the leader.
    }
    resubmitMoved(now);
    flush(now);
  }

  /**
   * Begins a new session if the oldest batch has expired on a link that drops large packets. It
   * would block every new connection, and the commands of all other clients behind it.
   */
  private void passBlockedBatch() {
    Batch oldest = ordered.size() == 0 ? null : ordered.get(0);
    if (oldest == null || !oldest.expired || oldest.count() == 0) {
      return;
    }
    int node = leaderCache.leader() != 0 ? leaderCache.leader() : oldest.node;
    if (nodeSender.dropsLarge(node)) {
      groupQueue.takeBack();
      groupSession.begin(parked);
      nodeSender.reconnect(node);
    }
  }

  private boolean isUnanswered(Batch batch, long since, long now) {
    return batch.inFlight
        && now - Math.max(since, batch.sentAt) > settings.silence(batch.length()) << batch.silences;
  }
}
