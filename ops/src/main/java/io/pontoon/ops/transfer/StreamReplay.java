package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.ops.source.CommandReader;
import io.pontoon.ops.source.Sync;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.MovedSlots;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Replays the writes that follow one snapshot. One thread runs it; others read its progress. */
@NullMarked
final class StreamReplay implements AutoCloseable {
  private static final int POLL_MILLIS = 50;

  /**
   * A key's expiry time is read from the source again if its relative TTL was replayed with a
   * longer delay than this.
   */
  private static final int LATE_MILLIS = 700;

  private final ImportRun run;
  private final int shard;
  private final MovedSlots moved;
  private final Sync sync;
  private final WriteStream writes;
  private final LateTtls lateTtls;
  private final LargeRestore large;
  private final boolean isMirror;
  private final AtomicLong dataWrites = new AtomicLong();

  /** The time since the replay was last known to have caught up with the source. */
  private final Timer sinceLevel = new Timer();

  private volatile boolean wasLevel;
  private volatile boolean hasDeadlines;
  private volatile boolean isEnding;

  /** The replication offsets up to which commands have been sent to Pontoon, and answered by it. */
  private volatile long sentTo;

  private volatile long answeredTo;
  private long receivedTo;
  private boolean isInTransaction;

  StreamReplay(ImportRun run, int shard, MovedSlots moved, Sync sync, TransferReport report) {
    this.run = run;
    this.shard = shard;
    this.moved = moved;
    this.sync = sync;
    this.isMirror = run.source().isMirror();
    this.writes =
        new WriteStream(run.target().place(), run.state(), run.options(), report, run.stale());
    if (isMirror) {
      writes.expectMirror();
    }
    this.large = new LargeRestore(writes.pipeline(), run.options().tempDirectory(), report);
    this.lateTtls = new LateTtls(run);
    sentTo = sync.start();
    answeredTo = sync.start();
    receivedTo = sync.start();
  }

  /** Replays writes until a new snapshot supersedes this one, or {@link #end} is called. */
  void run(long database) {
    writes.select(database);
    RdbInput in = new RdbInput(this::receive, 0);
    try {
      while (!isOver() && !in.isAtEnd() && awaitRelease()) {
        List<byte[]> words = CommandReader.next(in, isMirror ? large : CommandReader.WHOLE);
        long end = sync.start() + in.position();
        if (!words.isEmpty()) {
          replay(new SourceCommand(words), end);
        }
        sentTo = end;
      }
    } catch (RdbException e) {
      if (!sync.isSuperseded()) {
        throw e;
      }
    } finally {
      writes.pipeline().settle();
    }
  }

  /** Waits between batches while a promotion holds the standby. Returns false to end instead. */
  private boolean awaitRelease() {
    while (!isInTransaction && run.fence() != null && run.fence().isHeld()) {
      if (isOver()) {
        return false;
      }
      writes.pipeline().flush();
      Timer.pause(POLL_MILLIS);
    }
    return true;
  }

  private boolean isOver() {
    // A mirror's transaction is read only when it is whole, so it can always be finished.
    return isInTransaction ? sync.isSuperseded() && !isMirror : sync.isSuperseded() || isEnding;
  }

  /** Whether {@link #run} has ended outside a transaction, with all its writes answered. */
  boolean isAtCut() {
    return !isInTransaction && writes.pipeline().isIdle();
  }

  private int receive(byte[] to, int at, int most) {
    int count = sync.read(to, at, most, 0);
    while (count == 0) {
      boolean isBetweenCommands = receivedTo == sentTo;
      if (sync.isSuperseded() || (isBetweenCommands && isOver())) {
        return -1;
      } else if (isBetweenCommands && !lateTtls.isEmpty()) {
        lateTtls.correct(this::setDeadline, writes.pipeline()::await);
      }
      writes.pipeline().flush();
      count = sync.read(to, at, most, lateTtls.isEmpty() || !isBetweenCommands ? POLL_MILLIS : 0);
    }
    receivedTo += count;
    return count;
  }

  private void setDeadline(Key key, long deadline) {
    writes.pipeline().select(key.database());
    writes
        .pipeline()
        .send(Words.of("PEXPIREAT", key.name(), deadline), reply -> moved.handOver(List.of(key)));
  }

  private void replay(SourceCommand command, long end) {
    if (command.name().equals("MULTI") || command.name().equals("EXEC")) {
      isInTransaction = command.name().equals("MULTI");
    }
    if (large.write(command, writes.database()) || writes.consumes(command)) {
      return;
    } else if (isMirror) {
      writes.execute(command, () -> true, () -> answeredTo = end);
      return;
    }
    dataWrites.addAndGet(command.isOfExpiry() ? 0 : 1);
    if (!hasDeadlines && command.setsDeadline()) {
      hasDeadlines = true;
    }
    run.stale().received(command);
    boolean isCluster = run.source().isCluster();
    if (isCluster && (command.affectsAllKeys() || command.affectsSlots())) {
      replayForShard(command);
      return;
    }
    List<Key> keys = isCluster ? command.keys(writes.database()) : List.of();
    while (isCluster && moved.isFull() && !sync.isSuperseded()) {
      writes.pipeline().flush();
      Timer.pause(POLL_MILLIS);
    }
    if (!moved.replays(shard, keys)) {
      run.stale().notReplayed(command);
      run.report().executed();
      return;
    }
    lateTtls.note(command, writes.database(), !wasLevel || sinceLevel.millis() > LATE_MILLIS);
    writes.execute(command, () -> !moved.handOver(keys), () -> answeredTo = end);
  }

  /** Replays a command of one shard. A command without keys affects only that shard's keys. */
  private void replayForShard(SourceCommand command) {
    writes.pipeline().await();
    switch (command.name()) {
      case "FLUSHALL" -> ShardFlush.run(run, moved, shard, database -> true);
      case "FLUSHDB" ->
          ShardFlush.run(run, moved, shard, database -> database == writes.database());
      case "SWAPDB" ->
          throw new TransferException("cannot follow SWAPDB in one shard of a cluster");
      default -> moved.move(slots(command)::get);
    }
    run.report().executed();
  }

  /** The slots named by {@code CLUSTER FLUSHSLOT}, {@code SFLUSH} or {@code TRIMSLOTS RANGES}. */
  private static BitSet slots(SourceCommand command) {
    BitSet slots = new BitSet();
    if (command.name().equals("CLUSTER")) {
      slots.set((int) command.number(2));
      return slots;
    }
    for (int i = command.is(1, "RANGES") ? 3 : 1; command.number(i + 1) >= 0; i += 2) {
      slots.set((int) command.number(i), (int) command.number(i + 1) + 1);
    }
    return slots;
  }

  /**
   * The replication offset up to which every write has been handled. A write is handled if Pontoon
   * has executed it, or if its keys are queued to be read from the source.
   */
  long applied() {
    long sent = sentTo;
    return writes.pipeline().isIdle() ? sent : answeredTo;
  }

  /**
   * Records that the replay had caught up with the source as of the moment when {@code measured}
   * was started.
   */
  void wasLevelAt(Timer measured) {
    sinceLevel.resetTo(measured);
    wasLevel = true;
  }

  boolean hasLateTtls() {
    return !lateTtls.isEmpty();
  }

  boolean hasDeadlines() {
    return hasDeadlines;
  }

  /** How many commands have arrived that are neither deletions nor changes of a TTL. */
  long dataWrites() {
    return dataWrites.get();
  }

  Sync sync() {
    return sync;
  }

  /** Stops before the next command that is not inside a transaction. */
  void end() {
    isEnding = true;
  }

  @Override
  public void close() {
    writes.close();
    large.close();
    lateTtls.close();
  }
}
