package io.pontoon.ops.transfer;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.source.ReplicaFeed;
import io.pontoon.ops.source.Sync;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.MovedSlots;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.standby.Rehearsal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replicates one server, or one shard of a cluster, into Pontoon: first a snapshot, then the stream
 * of writes. It starts over if the source cannot resume its stream, or if a failure may have
 * reordered the writes in Pontoon.
 */
@NullMarked
final class ShardFollower {
  private static final int POLL_MILLIS = 20;

  /** The follower gives up after this many restarts without catching up. */
  private static final int RESTARTS_MAX = 5;

  private final ImportRun run;
  private final int shard;
  private final MovedSlots moved;
  private final Admission admission;
  private final ReplicaFeed feed;
  private final AtomicInteger restarts = new AtomicInteger();
  private TransferReport report;
  private boolean hasWritten;
  private volatile boolean isSurveyed;
  private volatile boolean hasDeadlines;
  private volatile boolean isEnding;

  /** Whether the last replay has ended between transactions, and nothing was written since. */
  private volatile boolean hasEndedAtCut;

  private volatile @Nullable StreamReplay replay;

  /** Ends the reading of a snapshot that is no longer wanted. */
  private static final class Abandoned extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  ShardFollower(ImportRun run, int shard, Endpoint from, MovedSlots moved, Admission admission) {
    this.run = run;
    this.shard = shard;
    this.moved = moved;
    this.admission = admission;
    this.report = run.report().part();
    this.feed =
        new ReplicaFeed(
            from,
            run.options().tempDirectory(),
            run.options().retryMillis(),
            run.source().isMirror(),
            this::applied);
  }

  /** Replicates until {@link #end} is called. */
  void run() {
    feed.start();
    try (feed) {
      while (!isEnding) {
        Sync sync = feed.take();
        if (sync == null) {
          Timer.pause(POLL_MILLIS);
        } else {
          follow(sync);
        }
      }
    }
  }

  private void follow(Sync sync) {
    try (sync) {
      long keys = survey(sync);
      long database = load(sync, keys);
      hasEndedAtCut = true;
      if (run.fence() != null && report.isWhole()) {
        run.fence().loaded();
      }
      replay(sync, database);
      restart("the source cannot resume its stream where the link broke");
    } catch (Abandoned e) {
      restart("the source cannot resume its stream where the link broke");
    } catch (TargetFailure e) {
      replay = null;
      restart(String.valueOf(e.getMessage()));
      if (!isEnding) {
        run.awaitTarget(e);
      }
      feed.reconnect();
    } catch (RdbException e) {
      throw new TransferException("the data of " + place() + ": " + e.getMessage(), e);
    } finally {
      replay = null;
    }
  }

  private void replay(Sync sync, long database) {
    try (StreamReplay next = new StreamReplay(run, shard, moved, sync, report)) {
      replay = next;
      try {
        if (!isEnding) {
          next.run(database);
        }
      } finally {
        hasEndedAtCut = next.isAtCut();
      }
      hasDeadlines |= next.hasDeadlines();
    }
  }

  private void restart(String why) {
    if (isEnding) {
      return;
    } else if (restarts.incrementAndGet() > RESTARTS_MAX) {
      throw new TransferException(
          "giving up after "
              + RESTARTS_MAX
              + " new snapshots: "
              + why
              + "; check the network and the cluster, and raise the source's repl-backlog-size");
    }
    run.messages().say(place() + ": starting over with a new snapshot: " + why);
  }

  /** Checks the snapshot without writing anything, and returns its number of keys. */
  private long survey(Sync sync) {
    isSurveyed = false;
    run.report().discard(report);
    report = run.report().part();
    long keys;
    try (Survey survey = admission.survey(shard, report)) {
      if (run.fence() == null) {
        read(sync, survey);
        survey.moduleTypes().forEach(run.stale()::loaded);
      } else {
        admit(sync, survey, run.fence());
      }
      survey.finish();
      hasDeadlines |= survey.hasDeadlines();
      keys = survey.keys();
    }
    isSurveyed = true;
    while (!admission.isOpen()) {
      requireWanted(sync);
      Timer.pause(POLL_MILLIS);
    }
    return keys;
  }

  /** Surveys a mirror's dump, and throws unless it may replace the standby's keys. */
  private void admit(Sync sync, Survey survey, StandbyFence fence) {
    Rehearsal rehearsal = run.state().rehearse(run.options().tempDirectory());
    survey.rehearseWith(rehearsal);
    read(sync, survey);
    if (admission.isOpen() && !report.isWhole()) {
      throw new TransferException(
          "Pontoon keeps its keys, because it cannot hold the data of the new dump listed above");
    }
    fence.admit(rehearsal, survey.keys(), hasWritten || run.has(ImportOptions.Flag.FLUSH));
  }

  private void read(Sync sync, Snapshots.Keys to) {
    RdbInput.Source bytes = sync.snapshot().reader();
    RdbInput.Source whileWanted =
        (into, at, most) -> {
          requireWanted(sync);
          return bytes.read(into, at, most);
        };
    Snapshots.read(new RdbInput(whileWanted, DumpInput.STRING_MAX), true, to);
  }

  /** A mirror's dump is loaded even if it is superseded, because the next may never arrive. */
  private void requireWanted(Sync sync) {
    if (isEnding || (sync.isSuperseded() && !run.source().isMirror())) {
      throw new Abandoned();
    }
  }

  /**
   * Writes the snapshot's keys to Pontoon, and returns the database that is selected when the
   * stream of writes begins.
   */
  private long load(Sync sync, long keys) {
    boolean isAgain = hasWritten;
    requireWanted(sync);
    if (isAgain) {
      removeEarlierKeys(keys);
    }
    hasWritten = true;
    try (KeyWriter writer = run.writer(report).sharedWith(moved).whileExpiryIsPaused(true)) {
      writer.replacingFunctions(isAgain || run.options().overwrites());
      SnapshotLoad load = new SnapshotLoad(writer, key -> isReplayed(sync, key));
      try {
        read(sync, load);
        writer.finish();
      } finally {
        writer.settle();
      }
      sync.snapshot().close();
      return load.streamDatabase();
    }
  }

  private boolean isReplayed(Sync sync, Key key) {
    if (!run.source().isCluster()) {
      return true;
    }
    while (moved.isFull()) {
      requireWanted(sync);
      Timer.pause(POLL_MILLIS);
    }
    return moved.replays(shard, List.of(key));
  }

  /**
   * Deletes the keys imported so far, before a new snapshot is loaded. The source may have deleted
   * some of them meanwhile. Neither the new snapshot nor the stream after it would remove those
   * keys from Pontoon.
   */
  private void removeEarlierKeys(long newKeys) {
    if (!admission.isExclusive()) {
      throw new TransferException(
          place()
              + " must be read again, but keys deleted there cannot be distinguished from keys"
              + " that Pontoon already had; raise the source's repl-backlog-size, remove the"
              + " imported keys and import again");
    } else if (run.source().isCluster()) {
      ShardFlush.run(run, moved, shard, database -> true);
      return;
    } else if (newKeys == 0 && !run.source().isMirror() && run.state().keys() > 0) {
      throw new TransferException(
          place()
              + " has come back empty, as after a restart without persistence. Pontoon keeps its"
              + " keys; to delete them, import again with --flush");
    }
    if (!run.beginLoad(() -> isEnding)) {
      throw new Abandoned();
    }
    hasEndedAtCut = false;
    run.state().flushImported();
  }

  private long applied() {
    StreamReplay current = replay;
    return current == null ? 0 : current.applied();
  }

  /** The running replay, or null while a snapshot is awaited or being loaded. */
  @Nullable StreamReplay replay() {
    StreamReplay current = replay;
    return current == null || current.sync().isSuperseded() ? null : current;
  }

  /** While the replay runs, this also requires that no whole transaction is waiting. */
  boolean holdsCut() {
    StreamReplay current = replay;
    return current == null ? hasEndedAtCut : current.applied() >= current.sync().readable();
  }

  boolean isReplayingMirror() {
    return replay != null && run.source().isMirror();
  }

  ReplicaFeed feed() {
    return feed;
  }

  HostPort place() {
    return feed.server().place();
  }

  int shard() {
    return shard;
  }

  boolean isSurveyed() {
    return isSurveyed;
  }

  /** Whether a key or a field with a deadline has been seen. */
  boolean hasDeadlines() {
    StreamReplay current = replay;
    return hasDeadlines || (current != null && current.hasDeadlines());
  }

  void hasCaughtUp() {
    restarts.set(0);
  }

  /** Makes {@link #run} return once the transaction that is being replayed has ended. */
  void end() {
    isEnding = true;
    StreamReplay current = replay;
    if (current != null) {
      current.end();
    }
  }
}
