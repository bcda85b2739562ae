package io.pontoon.node.lane;

import io.pontoon.common.env.Clock;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.wire.SnapshotRateLimiter;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.SnapshotFromLog;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.snapshot.SnapshotWriter;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots of this lane's own replicas to disk. Blocks are made on the lane, a few at a
 * time between its other work and no faster than the node's {@link SnapshotRateLimiter} allows, and
 * written by the disk thread. Snapshots under way take turns.
 */
final class SnapshotTaker {
  private static final Logger log = LoggerFactory.getLogger(SnapshotTaker.class);

  /** Bytes made and not yet written, for each snapshot; one block may exceed it. */
  private static final int AHEAD_MAX = 512 << 10;

  /** Blocks made in one cycle of the lane; each takes some tenths of a millisecond. */
  private static final int BLOCKS_A_CYCLE = 4;

  /** A cycle makes no further block after this time, as when cold values come from the disk. */
  private static final long CYCLE_NANOS = 1_000_000;

  private static final int TASKS_MAX = 8;

  /** How long to wait with the next snapshot after the disk was full. */
  private static final long FULL_NANOS = 1_000_000_000;

  /**
   * Snapshots of states from this size on are written one at a time, since each holds memory while
   * it is written.
   */
  private static final long LARGE_BYTES = 8L << 20;

  private final LaneContext parts;
  private final SnapshotStore store;
  private final Executor disk;
  private final Clock clock;
  private final SnapshotRateLimiter share;
  private final DiskSpace diskSpace;
  private final Consumer<LaneMessage> tell;
  private final LinkedHashMap<SnapshotId, Task> tasks = new LinkedHashMap<>();

  private boolean full;
  private long fullSince;

  private static final class Task {
    final Replica replica;
    final SnapshotId id;
    final byte[] metadata;
    final StateMachine.SnapshotSource source;
    final boolean large;
    final long begun;
    final DiskSpace.Claim claim;
    SnapshotCopy copy; // null unless the blocks come from the disk; used by the disk thread
    SnapshotWriter writer; // used by the disk thread
    boolean failed; // used by the disk thread
    int ahead;
    long bytes;
    long heldMost;
    boolean allMade;

    Task(
        Replica replica,
        SnapshotId id,
        StateMachine.SnapshotSource source,
        DiskSpace.Claim claim,
        long now) {
      this.replica = replica;
      this.id = id;
      this.metadata = replica.configAt(id.index()).encode();
      this.source = source;
      this.large = replica.machine().storedBytes() >= LARGE_BYTES;
      this.begun = now;
      this.claim = claim;
    }
  }

  SnapshotTaker(LaneContext parts, Consumer<LaneMessage> tell) {
    this.parts = parts;
    this.store = parts.snapshots();
    this.disk = parts.disk();
    this.clock = parts.clock();
    this.share = parts.share();
    this.diskSpace = parts.diskSpace().own();
    this.tell = tell;
  }

  void begin(Replica replica, SnapshotId id, StateMachine.SnapshotSource source) {
    DiskSpace.Claim claim = diskSpace.claim(replica.snapshots().expectedBytes());
    Task task = new Task(replica, id, source, claim, clock.monotonicNanos());
    if (source instanceof SnapshotFromLog(SnapshotId base)) {
      task.copy = new SnapshotCopy(parts, base, id.index(), replica.machine()::fresh);
    }
    Task replaced = tasks.put(id, task);
    if (replaced != null) {
      replaced.claim.release(false);
    }
  }

  boolean isWriting(SnapshotId id) {
    return tasks.containsKey(id);
  }

  /** Whether a snapshot of a state of so many bytes may begin. */
  boolean mayBegin(long bytes) {
    full = full && clock.monotonicNanos() - fullSince < FULL_NANOS;
    if (tasks.size() >= TASKS_MAX || full || !diskSpace.takesSnapshot(bytes)) {
      return false;
    }
    for (Task task : tasks.values()) {
      if (task.large && bytes >= LARGE_BYTES) {
        return false;
      }
    }
    return true;
  }

  /** The disk was full while a snapshot was being written. */
  void onFull() {
    full = true;
    fullSince = clock.monotonicNanos();
  }

  /** Memory held for snapshots under way. */
  long heldBytes() {
    long bytes = 0;
    for (Task task : tasks.values()) {
      bytes += task.source.heldBytes();
    }
    return bytes;
  }

  /**
   * Makes some blocks where the disk has caught up. Called once in each cycle; costs nothing when
   * no snapshot is under way.
   */
  void pump(long now) {
    long began = tasks.isEmpty() ? now : clock.monotonicNanos();
    for (int i = 0; i < BLOCKS_A_CYCLE && !tasks.isEmpty() && share.mayDraw(now); i++) {
      Task next = nextReady();
      if (next == null) {
        return;
      }
      make(next);
      if (clock.monotonicNanos() - began > CYCLE_NANOS) {
        return;
      }
    }
  }

  private Task nextReady() {
    for (Task task : tasks.values()) {
      // A leader can apply an entry before its own WAL has it.
      boolean isReadable = task.copy == null || task.replica.isDurable(task.id.index());
      if (!task.allMade && task.ahead < AHEAD_MAX && isReadable) {
        return task;
      }
    }
    return null;
  }

  private void make(Task task) {
    if (task.copy != null) {
      List<Long> graphs = task.replica.search().graphKeys();
      handOver(task, AHEAD_MAX, () -> copy(task, graphs));
      return;
    }
    task.heldMost = Math.max(task.heldMost, task.source.heldBytes());
    byte[] block = task.source.next();
    if (block == null) {
      task.allMade = true;
      List<Long> graphs = task.replica.search().graphKeys();
      disk.execute(() -> finish(task, graphs));
      return;
    }
    handOver(task, block.length, () -> write(task, block));
  }

  /** Gives the disk thread work of so many bytes. */
  private void handOver(Task task, int bytes, Runnable work) {
    task.ahead += bytes;
    task.bytes += bytes;
    share.draw(bytes);
    disk.execute(work);
    tasks.remove(task.id);
    tasks.put(task.id, task); // after the others
  }

  private void write(Task task, byte[] block) {
    if (task.failed) {
      return; // a file with a block missing must not be taken for a whole snapshot
    }
    Exception failure = null;
    try {
      append(task, List.of(block));
    } catch (IOException failed) {
      task.failed = true;
      failure = failed;
    }
    tell.accept(new LaneMessage.BlockWritten(task.id, block.length, failure));
  }

  /** Copies the next blocks from the disk, and finishes the snapshot after the last. */
  private void copy(Task task, List<Long> graphs) {
    Exception failure = null;
    try {
      append(task, task.copy.next(AHEAD_MAX));
    } catch (IOException failed) {
      task.failed = true;
      failure = failed;
    }
    if (failure == null && task.copy.isComplete()) {
      finish(task, graphs);
    } else {
      tell.accept(new LaneMessage.BlockWritten(task.id, AHEAD_MAX, failure));
    }
  }

  private void append(Task task, List<byte[]> blocks) throws IOException {
    long before = clock.monotonicNanos();
    int bytes = 0;
    try {
      if (task.writer == null) {
        task.writer = store.write(task.id, task.metadata);
      }
      for (byte[] block : blocks) {
        bytes += block.length;
        task.writer.block(block, 0, block.length);
      }
    } finally {
      share.wrote(bytes, clock.monotonicNanos() - before);
    }
  }

  private void finish(Task task, List<Long> graphs) {
    if (task.failed) {
      return; // that has been reported, and the task is given up
    }
    Exception failure = null;
    try (SnapshotWriter writer = task.writer) {
      writer.commit();
      store.deleteBefore(task.id.group(), task.id.index());
      store.graphs().retain(task.id.group(), graphs);
    } catch (IOException failed) {
      failure = failed;
    }
    tell.accept(new LaneMessage.SnapshotWritten(task.id, failure));
  }

  /** Returns the replica whose snapshot failed to be written, or null when there was no error. */
  Replica onBlockWritten(LaneMessage.BlockWritten written) {
    Task task = tasks.get(written.id());
    if (task == null) {
      return null;
    }
    task.ahead -= written.bytes();
    task.claim.wrote(written.bytes());
    if (written.failure() == null) {
      return null;
    }
    task.source.cancel();
    task.claim.release(false);
    tasks.remove(written.id());
    disk.execute(() -> abandon(task));
    return task.replica;
  }

  /** Gives up this replica's snapshots under way. */
  void drop(Replica replica) {
    for (Task task : List.copyOf(tasks.values())) {
      if (task.replica == replica) {
        tasks.remove(task.id);
        task.claim.release(false);
        disk.execute(() -> abandon(task));
      }
    }
  }

  private static void abandon(Task task) {
    try {
      if (task.writer != null) {
        task.writer.close();
      }
      if (task.copy != null) {
        task.copy.close();
      }
    } catch (IOException failed) {
      log.warn(
          "an unfinished snapshot of group {} stays until the next start: {}",
          task.id.group(),
          failed.getMessage());
    }
  }

  /** Returns the replica whose snapshot was completed, or null when it had been given up. */
  Replica onWritten(SnapshotId id, boolean isComplete) {
    Task task = tasks.remove(id);
    if (task == null) {
      return null;
    }
    task.claim.release(isComplete);
    log.info(
        "group {}: snapshot of index {}, {} KiB in {} ms, peak copy-on-write memory {} KiB",
        id.group(),
        id.index(),
        task.bytes >> 10,
        (clock.monotonicNanos() - task.begun) / 1_000_000,
        task.heldMost >> 10);
    return task.replica;
  }
}
