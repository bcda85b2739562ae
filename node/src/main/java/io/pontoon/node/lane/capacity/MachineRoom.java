package io.pontoon.node.lane.capacity;

import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.SystemMemory;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.MemoryGuard;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.tier.NoRoomException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that the machine has left for a node. Leaders respect the room of live replicas only,
 * so one that catches up may be told to store more than fits, and other programs may take memory at
 * any time. The kernel's figures decide, since an estimate would stop nodes that have room.
 * Thread-safe.
 */
@NullMarked
public final class MachineRoom implements MemoryGuard {
  private static final Logger log = LoggerFactory.getLogger(MachineRoom.class);

  private static final long MARGIN_MIN = 24 << 20;
  private static final long MARGIN_MAX = 256 << 20;
  private static final long PAUSE_NANOS = 100_000_000;

  /** The interval of measurements while there is room, which show what other programs take. */
  private static final long IDLE_NANOS = 1_000_000_000;

  /** A shared machine need not keep room for all of a heap that may never be used. */
  private static final long SHARED_HEAP_MAX = 128 << 20;

  /** The kernel counts a large block only once it is written, which takes up to this long. */
  private static final long WRITTEN_NANOS = 1_000_000_000;

  private final Machine machine;
  private final boolean isTiered;
  private final Clock clock;
  private final Consumer<Exception> fatal;

  /** What is left for the kernel's own needs, and for growth between two measurements. */
  private final long margin;

  private final AtomicInteger waiters = new AtomicInteger();
  private volatile boolean isStarting = true;
  private volatile boolean isStopping;

  /** The result of the last measurement, and its time. */
  private volatile long lastFree = Long.MAX_VALUE;

  private volatile long measuredAt;

  /** What may be taken before the next measurement. */
  private long credit;

  /** The last large block of each keyspace that has taken one lately. */
  private final Map<Object, Block> unwritten = new HashMap<>();

  private record Block(long bytes, long takenAt) {}

  public MachineRoom(Machine machine, boolean isTiered, Clock clock, Consumer<Exception> fatal) {
    this.machine = machine;
    this.isTiered = isTiered;
    this.clock = clock;
    this.fatal = fatal;
    this.margin = Math.clamp(machine.bytes() / 64, MARGIN_MIN, MARGIN_MAX);
  }

  /** Called when the node has read its data directory. */
  public void started() {
    isStarting = false;
  }

  /** Ends all waits with an error, so that the lanes can stop. */
  public void stopWaiting() {
    isStopping = true;
  }

  public boolean hasWaiters() {
    return waiters.get() > 0;
  }

  /**
   * What data may take. It may use the heap's memory during a start, or data that the node has held
   * might not load. So it may with tiering, which bounds it and needs that room only for a moment.
   */
  private long free() {
    return free(!isStarting && !isTiered);
  }

  private long free(boolean keepsHeap) {
    long used = machine.bytes() == 0 ? 0 : machine.anonymousBytes().getAsLong();
    if (used == 0) {
      return SystemMemory.UNKNOWN;
    }
    long heap = keepsHeap ? machine.idleHeapBytes().getAsLong() : 0;
    long shared = machine.freeBytes().getAsLong() - Math.min(heap, SHARED_HEAP_MAX);
    return Math.min(machine.bytes() - used - heap, shared) - margin;
  }

  private NoRoomException shortage(long bytes) {
    long others =
        machine.bytes() - machine.anonymousBytes().getAsLong() - machine.freeBytes().getAsLong();
    return NoRoomException.inMemory(
        machine.bytes(), others > margin ? others : 0, Math.max(1, bytes - free()), isTiered);
  }

  /**
   * Whether a leader must refuse writes, whatever {@code memory.max} says. A lane that has to wait
   * cannot delete keys any more.
   *
   * @param reusableBytes the resident memory that new data can take
   */
  public boolean isNearlyFull(LongSupplier reusableBytes) {
    long now = clock.monotonicNanos();
    if (Math.abs(now - measuredAt) > (lastFree < margin ? PAUSE_NANOS : IDLE_NANOS)) {
      measure(now);
    }
    long free = lastFree;
    return free < margin && free + reusableBytes.getAsLong() < margin;
  }

  private synchronized void measure(long now) {
    measuredAt = now;
    lastFree = free();
    credit = Math.clamp(lastFree, 0, credit);
  }

  /** What so many bytes of a snapshot lack. It must leave some room, so that no lane waits. */
  public long missingForSnapshot(long bytes) {
    return isTiered ? 0 : Math.max(0, bytes + margin / 2 - free());
  }

  /** Whether so many bytes fit, and leave so much room that no lane must wait. */
  public boolean hasSpare(long bytes) {
    return bytes + margin / 2 <= free(!isStarting);
  }

  @Override
  public synchronized boolean take(Object keyspace, long bytes) {
    if (bytes <= credit) {
      credit -= bytes;
      return true;
    }
    long now = clock.monotonicNanos();
    unwritten.remove(keyspace);
    unwritten.values().removeIf(block -> now - block.takenAt > WRITTEN_NANOS);
    measure(now);
    long left = lastFree - bytes - unwritten.values().stream().mapToLong(Block::bytes).sum();
    credit = Math.clamp(left, 0, margin / 4);
    if (left >= 0 && bytes > margin / 4) {
      unwritten.put(keyspace, new Block(bytes, now));
    }
    return left >= 0;
  }

  @Override
  public void awaitRoom(Object keyspace, long bytes, ColdTier.@Nullable Waiter waiter) {
    if (waiter == null && !isStarting) {
      return;
    }
    // Blocks that are written by now count twice for a moment, which is no lack of room.
    while (bytes <= free()) {
      if (take(keyspace, bytes) || !clock.pause(PAUSE_NANOS)) {
        return;
      }
    }
    NoRoomException full = shortage(bytes);
    if (isStarting || waiter == null) {
      throw new ColdReadError(full);
    }
    log.error("a lane waits, and hands its groups to other nodes: {}", full.getMessage());
    waiters.incrementAndGet();
    waiter.beginsWait(ColdTier.Shortage.MEMORY);
    while (!take(keyspace, bytes)) {
      if (isStopping || !clock.pause(PAUSE_NANOS)) {
        fatal.accept(full);
        throw new ColdReadError(full);
      }
    }
    waiters.decrementAndGet();
    waiter.endsWait();
    log.info("the lane goes on: the machine has memory again");
  }
}
