package io.pontoon.router.cluster.group;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Batches of one group: open ones, to which commands are added, those that wait to be sent, and
 * those in flight. Both queues start with the batches in flight, except for reads that were taken
 * back singly.
 */
final class GroupQueue {
  private static final int POOLED = 64;

  /** Batches of plain reads; their order does not matter. */
  final BatchQueue reads = new BatchQueue();

  /** Ordered batches, by sequence number. */
  final BatchQueue ordered = new BatchQueue();

  private final ClientSettings settings;
  private final RouteMeters meters;
  private final IntConsumer forwarded;
  private final Batch[] pool = new Batch[POOLED];
  private int pooled;
  private long serials;

  /** See {@link Batch#afterReads}: of ordered batches that are opened now. */
  private long afterReads;

  private long waitingBytes;
  private long epoch;

  GroupQueue(int group, long firstSerial, ClientSettings settings, RouteMeters meters) {
    this.serials = firstSerial;
    this.settings = settings;
    this.meters = meters;
    this.forwarded = meters.forwardedTo(group);
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Sets the epoch of the map by which commands are added from now on. */
  void epoch(long current) {
    if (epoch == current) {
      return;
    }
    epoch = current;
    seal(reads);
    seal(ordered);
  }

  long epoch() {
    return epoch;
  }

  /** Serial of the newest batch. */
  long lastSerial() {
    return serials;
  }

  /** No ordered batch is sent, also none that is opened later, before the plain reads so far. */
  private void orderedAfterReads() {
    afterReads = serials;
    for (int i = 0; i < ordered.size(); i++) {
      ordered.get(i).afterReads = afterReads;
    }
    if (ordered.open != null) {
      ordered.open.afterReads = afterReads;
    }
  }

  /** Whether the ordered batches before this one have no commands any more. */
  boolean isEmptyBefore(int at) {
    for (int i = 0; i < at; i++) {
      if (ordered.get(i).count() > 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether no ordered batch was ever sent. */
  boolean nothingSent() {
    return ordered.size() == 0 || ordered.get(0).seq == 0;
  }

  /** Removes all plain reads and passes them to {@code to}. */
  void giveBackReads(Consumer<MovedCommand> to) {
    seal(reads);
    while (reads.size() > 0) {
      Batch batch = reads.get(0);
      leaves(reads, 0);
      meters.settled().add(batch.count());
      batch.giveBack(to);
      recycle(batch);
    }
  }

  /** Removes all ordered batches that were never sent and passes their commands to {@code to}. */
  void giveBackUnsent(Consumer<MovedCommand> to) {
    seal(ordered);
    for (int i = 0; i < ordered.size(); ) {
      Batch batch = ordered.get(i);
      if (batch.seq != 0) {
        i++;
        continue;
      }
      leaves(ordered, i);
      meters.settled().add(batch.count());
      batch.giveBack(to);
      recycle(batch);
    }
  }

  boolean idle() {
    return reads.isEmpty() && ordered.isEmpty();
  }

  /** Whether a batch waits to be sent. */
  boolean waits() {
    return reads.inFlight < reads.size() || ordered.inFlight < ordered.size();
  }

  /** The next batch of reads for this node; null when there is none, or the most are in flight. */
  Batch nextRead(long node) {
    if (reads.inFlight < Math.min(reads.size(), settings.inFlight())) {
      for (int i = 0; i < reads.size(); i++) {
        if (!reads.get(i).inFlight && reads.get(i).mayGoTo(node)) {
          return reads.get(i);
        }
      }
    }
    return null;
  }

  /** The next ordered batch to send; null when there is none, or the most are in flight. */
  Batch nextOrdered() {
    return ordered.inFlight < Math.min(ordered.size(), settings.inFlight())
        ? ordered.get(ordered.inFlight)
        : null;
  }

  /** The batch returned by {@link #nextRead} or {@link #nextOrdered} was sent to the leader. */
  void sent(Batch next) {
    next.inFlight = true;
    queue(next.ordered).inFlight++;
  }

  private BatchQueue queue(boolean inOrder) {
    return inOrder ? ordered : reads;
  }

  /** See {@link GroupLink#add}. */
  boolean add(
      int id,
      int flags,
      boolean inOrder,
      ClientReads client,
      Args args,
      ReplySink sink,
      long now,
      long deadline) {
    int bound = CommandCodec.sizeBound(args);
    if (waitingBytes > 0 && waitingBytes + bound > settings.waitingBytes()) {
      return false;
    }
    if (inOrder && client != null && reads.open != null && reads.open.mayOrder(client)) {
      orderReads(now);
    }
    Batch open = openFor(queue(inOrder), bound, now);
    open.deadline = Math.min(open.deadline, deadline);
    if (!inOrder) {
      open.readFollows(client);
    } else if (client != null) {
      open.afterReads = Math.max(open.afterReads, client.batch);
    }
    int before = open.length();
    open.add(id, flags, args, bound, sink);
    waitingBytes += open.length() - before;
    if (!inOrder && client == null) {
      orderedAfterReads();
    }
    return true;
  }

  /**
   * Adds a read that must have its place in the log, before all that was never sent: some of that
   * may be a write of the same client that came behind it.
   *
   * @param routedBy the epoch of the map by which it was sent here: its slot may have left since
   */
  void addFirst(MovedCommand read, long routedBy, long now) {
    Args args = new Args();
    read.args(args);
    Batch first = open(true, now);
    first.afterReads = 0;
    first.epoch = routedBy;
    first.deadline = read.deadline();
    int flags = read.flags() | CommandCodec.ORDERED_READ;
    first.add(read.id(), flags, args, CommandCodec.sizeBound(args), read.sink());
    waitingBytes += first.length();
    forwarded.accept(1);
    int at = 0;
    while (at < ordered.size() && ordered.get(at).seq != 0) {
      at++;
    }
    ordered.insert(at, first);
  }

  /**
   * Makes the newest plain reads ordered ones: the group then repeats their replies if they must be
   * sent again, and the write behind them need not wait.
   */
  private void orderReads(long now) {
    openFor(ordered, reads.open.newestBytes(), now).takeNewest(reads.open);
    if (reads.open.count() == 0) {
      recycle(reads.open);
      reads.open = null;
    }
  }

  /** The queue's open batch, a new one if there is no room for so many bytes. */
  private Batch openFor(BatchQueue queue, int bytes, long now) {
    if (queue.open != null && queue.open.length() + bytes > settings.batchBytes()) {
      seal(queue);
    }
    if (queue.open == null) {
      queue.open = open(queue == ordered, now);
    }
    return queue.open;
  }

  private Batch open(boolean inOrder, long now) {
    Batch open = pooled > 0 ? pool[--pooled] : new Batch();
    open.open(++serials, inOrder, now, now + settings.deadline(), epoch);
    open.afterReads = afterReads;
    return open;
  }

  /** Adds an ordered batch without commands. */
  void addEmpty(long now) {
    Batch empty = open(true, now);
    empty.expired = true;
    ordered.add(empty);
  }

  /** Closes the queue's open batch, if there is one. */
  private void seal(BatchQueue queue) {
    if (queue.open != null) {
      forwarded.accept(queue.open.count());
      queue.add(queue.open);
      queue.open = null;
    }
  }

  /** Closes the open ordered batch; returns how many ordered batches are not in flight. */
  int sealOrdered() {
    seal(ordered);
    return ordered.size() - ordered.inFlight;
  }

  /** Starts a new ordered batch unless the open one has room for so many bytes. */
  void makeRoom(int bytes) {
    if (ordered.open != null && ordered.open.length() + bytes > settings.batchBytes()) {
      seal(ordered);
    }
  }

  /** Closes the open batches, unless so much is in flight that waiting makes larger ones. */
  void sealRipe(long now) {
    sealIfRipe(reads, now);
    sealIfRipe(ordered, now);
  }

  private void sealIfRipe(BatchQueue queue, long now) {
    boolean mayLeave = queue.inFlight == queue.size() && queue.inFlight < settings.inFlight();
    if (queue.open != null && (mayLeave || now - queue.open.opened >= settings.backoffFirst())) {
      seal(queue);
    }
  }

  /** Closes open batches whose deadline has passed. */
  void sealLate(long now) {
    sealIfLate(reads, now);
    sealIfLate(ordered, now);
  }

  private void sealIfLate(BatchQueue queue, long now) {
    if (queue.open != null && now >= queue.open.deadline) {
      seal(queue);
    }
  }

  /**
   * The first ordered batch in flight, or else the first batch of reads; null when none is in
   * flight.
   */
  Batch oldestInFlight() {
    return ordered.inFlight > 0 ? ordered.get(0) : reads.inFlight > 0 ? reads.get(0) : null;
  }

  /** The first batch of reads in flight; null when there is none. */
  Batch oldestRead() {
    for (int i = 0; i < reads.size() && reads.inFlight > 0; i++) {
      if (reads.get(i).inFlight) {
        return reads.get(i);
      }
    }
    return null;
  }

  /** The first batch of reads that this node has not got, or has replied to; or null. */
  Batch readToProbe(long node) {
    for (int i = 0; i < reads.size(); i++) {
      if ((reads.get(i).asked & node) == 0 && reads.get(i).mayGoTo(node)) {
        return reads.get(i);
      }
    }
    return null;
  }

  /** No reply comes from this node to what it has got. */
  void isGone(long node) {
    for (int i = 0; i < reads.size(); i++) {
      reads.get(i).asked &= ~node;
    }
  }

  /** Everything in flight must be sent again. */
  void takeBack() {
    takeBackOrdered(0);
    for (int i = 0; i < reads.size() && reads.inFlight > 0; i++) {
      takeBackRead(reads.get(i));
    }
  }

  void takeBackOrdered(int from) {
    while (ordered.inFlight > from) {
      ordered.get(--ordered.inFlight).inFlight = false;
    }
  }

  void takeBackRead(Batch read) {
    if (read.inFlight) {
      read.inFlight = false;
      reads.inFlight--;
    }
  }

  /** Removes a batch from its queue. The caller replies to its commands, then recycles it. */
  void leaves(BatchQueue queue, int at) {
    Batch batch = queue.get(at);
    if (queue == reads) {
      takeBackRead(batch);
    } else if (batch.inFlight) {
      ordered.inFlight--;
    }
    queue.remove(at);
    waitingBytes -= batch.length();
  }

  /** Removes the first commands of a batch of reads. */
  void dropFirst(Batch batch, int count) {
    int before = batch.length();
    batch.dropFirst(count);
    waitingBytes -= before - batch.length();
  }

  /** Empties a batch that was not executed and whose clients got an error; it keeps its number. */
  void expire(Batch batch) {
    waitingBytes -= batch.length();
    batch.empty();
    batch.expired = true;
  }

  void recycle(Batch batch) {
    batch.recycle();
    if (pooled < POOLED) {
      pool[pooled++] = batch;
    }
  }
}
