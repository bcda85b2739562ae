package io.pontoon.router.cluster.group;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntConsumer;

/** Reads of one group that are not sent yet, one open batch for each kind of terms. */
final class OpenReads {
  private static final int POOLED = 32;
  private static final int KINDS = ReadTerms.Mode.values().length + 1;

  /**
   * LOCAL reads with a bound on their age have a batch of their own, so that others need not meet
   * it.
   */
  private static final int BOUNDED = KINDS - 1;

  /** Longest time that reads wait to share one confirmation. */
  private static final long SHARED_NANOS = 1_000_000;

  /** Deadlines are compared in intervals of 67 ms. */
  private static final int DEADLINE_BITS = 26;

  private final ClientSettings settings;
  private final IntConsumer forwarded;
  private final List<ReadBatch> underWay;
  private final ReadBatch[] open = new ReadBatch[KINDS];
  private final ArrayDeque<ReadBatch> pool = new ArrayDeque<>();
  private long serials;
  private long waitingBytes;

  /** {@code underWay}: batches that are closed are added there. */
  OpenReads(ClientSettings settings, IntConsumer forwarded, List<ReadBatch> underWay) {
    this.settings = settings;
    this.forwarded = forwarded;
    this.underWay = underWay;
  }

  boolean isEmpty() {
    for (ReadBatch batch : open) {
      if (batch != null) {
        return false;
      }
    }
    return true;
  }

  /** Bytes of commands that wait or are in flight. */
  long waitingBytes() {
    return waitingBytes;
  }

  /** So many bytes of commands have been replied to. */
  void left(int bytes) {
    waitingBytes -= bytes;
  }

  /** Returns false, and does nothing, when too much waits already. */
  boolean add(
      ReadTerms.Mode mode,
      long atLeast,
      int lagMillis,
      int id,
      int flags,
      Args args,
      ReplySink sink,
      long now,
      long deadline,
      long epoch) {
    int bound = CommandCodec.sizeBound(args);
    if (waitingBytes > 0 && waitingBytes + bound > settings.waitingBytes()) {
      return false;
    }
    int kind = lagMillis != ReadTerms.NO_BOUND ? BOUNDED : mode.ordinal();
    ReadBatch batch = open[kind];
    if (batch != null
        && (batch.commands.length() + bound > settings.batchBytes()
            || !sharesDeadline(batch, deadline))) {
      seal(kind);
      batch = null;
    }
    if (batch == null) {
      batch = pool.isEmpty() ? new ReadBatch() : pool.poll();
      batch.open(mode, ++serials, now, deadline, epoch);
      open[kind] = batch;
    }
    batch.commands.deadline = Math.min(batch.commands.deadline, deadline);
    batch.demand(atLeast, lagMillis);
    int before = batch.commands.length();
    batch.commands.add(id, flags, args, bound, sink);
    waitingBytes += batch.commands.length() - before;
    if (mode == ReadTerms.Mode.DURABLE) {
      seal(kind); // each has a log index of its own
    }
    return true;
  }

  /**
   * A batch has the earliest deadline of its reads, and those that are sent again keep it. Fixed
   * intervals bound the time that a read loses, however many batches it joins.
   */
  private static boolean sharesDeadline(ReadBatch batch, long deadline) {
    return batch.commands.deadline >> DEADLINE_BITS == deadline >> DEADLINE_BITS;
  }

  /** The next read that is added gets a batch of its own; {@link #endAlone} must follow. */
  void beginAlone() {
    sealAll();
  }

  void endAlone(int preferred) {
    for (ReadBatch batch : open) {
      if (batch != null) {
        batch.isAlone = true;
        batch.preferred = preferred;
      }
    }
    sealAll();
  }

  void markChanges(long known) {
    markChanges(open[ReadTerms.Mode.LEASE.ordinal()], known);
    markChanges(open[ReadTerms.Mode.INDEX.ordinal()], known);
    markChanges(open[ReadTerms.Mode.ALL.ordinal()], known);
  }

  private static void markChanges(ReadBatch batch, long known) {
    if (batch != null && batch.commands.since < 0) {
      batch.commands.since = known;
    }
  }

  private void seal(int kind) {
    forwarded.accept(open[kind].commands.count());
    underWay.add(open[kind]);
    open[kind] = null;
  }

  void sealAll() {
    for (int kind = 0; kind < KINDS; kind++) {
      if (open[kind] != null) {
        seal(kind);
      }
    }
  }

  /** Closes batches whose deadline has passed; {@link GroupReads} then ends them. */
  void sealLate(long now) {
    for (int kind = 0; kind < KINDS; kind++) {
      if (open[kind] != null && now >= open[kind].commands.deadline) {
        seal(kind);
      }
    }
  }

  void sealRipe(long now) {
    for (int kind = 0; kind < KINDS; kind++) {
      if (open[kind] != null && isRipe(open[kind], now)) {
        seal(kind);
      }
    }
  }

  /**
   * A confirmed read costs messages between the replicas. So while one batch is being confirmed,
   * later reads collect for the next one, for a moment at most.
   */
  private boolean isRipe(ReadBatch batch, long now) {
    long waited = now - batch.commands.opened;
    boolean confirmed = batch.mode == ReadTerms.Mode.INDEX || batch.mode == ReadTerms.Mode.ALL;
    return confirmed
        ? waited >= SHARED_NANOS || !isUnderWay(batch.mode)
        : waited >= settings.backoffFirst() || underWay.size() < settings.inFlight();
  }

  private boolean isUnderWay(ReadTerms.Mode mode) {
    for (int i = 0; i < underWay.size(); i++) {
      if (underWay.get(i).mode == mode && !underWay.get(i).isAlone) {
        return true;
      }
    }
    return false;
  }

  void recycle(ReadBatch batch) {
    batch.commands.recycle();
    if (pool.size() < POOLED) {
      pool.add(batch);
    }
  }
}
