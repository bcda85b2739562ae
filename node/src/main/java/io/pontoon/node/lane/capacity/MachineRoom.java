package io.pontoon.node.lane.capacity;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.SystemMemory;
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
  private static final long SHARED_HEAP_MAX = 64 << 20;

  /** How much of the margin may be taken in all. As much must remain free. */
  private static final long OVERDRAFT_MAX = MARGIN_MIN / 4;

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
  private volatile Left last = Left.UNKNOWN;

  private volatile long measuredAt;

  /** What may be taken before the next measurement. */
  private long credit;

  /** What has been taken of the margin since the machine last had room. */
  private long overdrawn;

  /** The last large block of each keyspace that has taken one lately. */
  private final Map<Object, Block> unwritten = new HashMap<>();

  private record Block(long bytes, long takenAt) {}

  /**
   * The memory that is left by two measures. The shared one has the smallest margin, because a
   * large machine may always be nearly full of other programs, however little the node takes.
   *
   * @param own what the machine would have left if the node were alone
   * @param shared what the system reports
   */
  private record Left(long own, long ownMargin, long shared) {
    static final Left UNKNOWN = new Left(SystemMemory.UNKNOWN, 0, SystemMemory.UNKNOWN);

    /** What is left beyond so many margins. */
    long beyond(double margins) {
      return Math.min(own - (long) (margins * ownMargin), shared - (long) (margins * MARGIN_MIN));
    }
  }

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

  /** What data may take before a lane must wait. */
  private long free() {
    return measureLeft(keepsHeap()).beyond(1);
  }

  /**
   * Data may use the heap's memory during a start, or data that the node has held might not load.
   * So it may with tiering, which bounds it and needs that room only for a moment.
   */
  private boolean keepsHeap() {
    return !isStarting && !isTiered;
  }

  private Left measureLeft(boolean keepsHeap) {
    long used = machine.bytes() == 0 ? 0 : machine.anonymousBytes().getAsLong();
    if (used == 0) {
      return Left.UNKNOWN;
    }
    long heap = keepsHeap ? machine.idleHeapBytes().getAsLong() : 0;
    long shared = machine.freeBytes().getAsLong() - Math.min(heap, SHARED_HEAP_MAX);
    return new Left(machine.bytes() - used - heap, margin, shared);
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
    if (Math.abs(now - measuredAt) > (last.beyond(2) < 0 ? PAUSE_NANOS : IDLE_NANOS)) {
      measure(now);
    }
    long spare = last.beyond(2);
    return spare < 0 && spare + reusableBytes.getAsLong() < 0;
  }

  private synchronized void measure(long now) {
    measuredAt = now;
    last = measureLeft(keepsHeap());
    credit = Math.clamp(last.beyond(1), 0, credit);
    if (last.beyond(2) >= 0) {
      overdrawn = 0;
    }
  }

  /** What so many bytes of a snapshot lack. It must leave some room, so that no lane waits. */
  public long missingForSnapshot(long bytes) {
    return isTiered ? 0 : Math.max(0, bytes - measureLeft(keepsHeap()).beyond(1.5));
  }

  /** Whether so many bytes fit, and leave so much room that no lane must wait. */
  public boolean hasSpare(long bytes) {
    return bytes <= measureLeft(!isStarting).beyond(1.5);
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
    long left = last.beyond(1) - bytes - unwritten.values().stream().mapToLong(Block::bytes).sum();
    credit = Math.clamp(left, 0, margin / 4);
    if (left >= 0 && bytes > margin / 4) {
      unwritten.put(keyspace, new Block(bytes, now));
    }
    return left >= 0 || overdraw(bytes);
  }

  /**
   * A full node still admits commands such as EXPIRE, which may need a little memory. If its lane
   * waited for that, no deletion could follow.
   */
  private boolean overdraw(long bytes) {
    boolean fits =
        overdrawn + bytes <= OVERDRAFT_MAX && bytes <= measureLeft(false).beyond(0) - OVERDRAFT_MAX;
    overdrawn += fits ? bytes : 0;
    return fits;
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
