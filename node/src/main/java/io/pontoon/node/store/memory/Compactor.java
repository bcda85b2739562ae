package io.pontoon.node.store.memory;

import static io.pontoon.node.store.memory.SlabMemory.SLABS_OF_CHUNK;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Compacts one {@link CellArena} in short steps, between which its owner may change it freely. A
 * pass chooses the sparsest slabs, has the owner move their cells into the holes of the others, and
 * returns all idle pages to the system. It needs no memory beyond one slab for each size class.
 */
@NullMarked
public final class Compactor {
  /** Implemented by the arena's owner, to iterate in steps over all its references to cells. */
  @FunctionalInterface
  public interface Walk {
    long END = -1;

    /**
     * Passes a few references to {@link CellArena#relocate}, and replaces those that have changed.
     * Returns the position of the next ones, or {@link #END}. The first position is 0.
     */
    long relocate(long position);
  }

  private enum Phase {
    IDLE,
    CHOOSE,
    MOVE,
    RELEASE,
    TRIM
  }

  /** The approximate number of slabs that one {@link #step} examines. */
  private static final int SLABS_OF_STEP = 1024;

  private final CellArena arena;
  private final Slabs slabs;
  private final Walk walk;
  private final LongSupplier otherSlack;
  private Phase phase = Phase.IDLE;

  /**
   * Where the current phase continues: at a size class, a position of the {@link Walk}, or a slab.
   */
  private long cursor;

  public Compactor(CellArena arena, Walk walk) {
    this(arena, walk, () -> 0);
  }

  /**
   * {@code otherSlack} supplies the owner's unused bytes outside the arena, which no pass frees.
   */
  public Compactor(CellArena arena, Walk walk, LongSupplier otherSlack) {
    this.otherSlack = otherSlack;
    this.arena = arena;
    this.slabs = arena.slabs;
    this.walk = walk;
  }

  /** The resident bytes that hold no data. */
  public long slackBytes() {
    return arena.residentBound() - arena.usedBytes() + otherSlack.getAsLong();
  }

  /** The part of {@link #slackBytes} that a pass can return to the system. */
  public long reclaimableBytes() {
    return arena.reclaimableBytes();
  }

  public long usedBytes() {
    return arena.usedBytes();
  }

  /** The number of cells that all passes have moved. */
  public long movedCells() {
    return arena.movedCells();
  }

  /** Begins a pass, unless one is running. */
  public void begin() {
    if (phase == Phase.IDLE) {
      enter(Phase.CHOOSE, 0);
    }
  }

  public boolean isRunning() {
    return phase != Phase.IDLE;
  }

  /** Works for some microseconds; returns whether the pass needs more steps. */
  public boolean step() {
    if (arena.isClosed()) {
      phase = Phase.IDLE;
    }
    switch (phase) {
      case IDLE -> {}
      case CHOOSE -> choose();
      case MOVE -> move();
      case RELEASE -> {
        if (!arena.releaseOne()) {
          enter(Phase.TRIM, SLABS_OF_CHUNK);
        }
      }
      case TRIM -> trim();
    }
    return phase != Phase.IDLE;
  }

  /**
   * Runs an entire compaction pass without interruption. Use it only where no client can be
   * delayed.
   */
  public void run() {
    begin();
    while (isRunning()) {
      step();
    }
  }

  /**
   * Moves every small cell in one call, and returns whether the {@link Walk} has reached all of
   * them. Tests use this to find references that the walk misses.
   */
  public boolean moveAll() {
    slabs.evacuateAll();
    enter(Phase.MOVE, 0);
    while (phase == Phase.MOVE) {
      move();
    }
    boolean isComplete = slabs.evacuatedSlabs() == 0;
    run();
    return isComplete;
  }

  private void enter(Phase next, long first) {
    phase = next;
    cursor = first;
  }

  /**
   * Performs one step of choosing the slabs to evacuate. The first steps only return idle memory to
   * the system, which is possible without moving any cell.
   */
  private void choose() {
    if (cursor == 0 && arena.releaseOne()) {
      return;
    }
    int examined = 0;
    while (cursor < SizeClasses.COUNT && examined < SLABS_OF_STEP) {
      examined += slabs.evacuateSparse((int) cursor++);
    }
    if (cursor == SizeClasses.COUNT) {
      enter(Phase.MOVE, 0);
    }
  }

  private void move() {
    cursor = slabs.evacuatedSlabs() == 0 ? Walk.END : walk.relocate(cursor);
    if (cursor == Walk.END) {
      enter(Phase.RELEASE, 0);
    }
  }

  private void trim() {
    long end = Math.min(cursor + SLABS_OF_STEP, slabs.memory.end());
    boolean hasTrimmed = false;
    while (cursor < end && !hasTrimmed) {
      hasTrimmed = slabs.settle((int) cursor++);
    }
    if (cursor >= slabs.memory.end()) {
      phase = Phase.IDLE;
    }
  }
}
