package io.pontoon.node.store.memory;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Cells of memory outside the heap, named by references of {@link #REF_BITS} bits; 0 names none.
 * Small cells lie in {@link Slabs}, longer ones in {@link PageRuns}, and the longest are blocks of
 * the C library. {@link #tidy} gives what lies idle back to the system, and a {@link Compactor} the
 * holes of sparse slabs.
 *
 * <p>A cell's content is undefined until written. Not thread-safe; owned by one {@link Keyspace}.
 */
public final class CellArena {
  public static final int REF_BITS = 44;

  static final long LARGE = 1L << REF_BITS - 1;

  /**
   * Idle slabs kept resident, so that a keyspace that breathes does not fault its pages in again
   * and again: 1 MiB.
   */
  private static final int WARM_KEPT = 16;

  private static final int TIDY_SLABS = 64;

  /** Unmapping this much takes long enough to be left to {@link #tidy}. */
  private static final long RETIRE_FROM = 4L << 20;

  final Slabs slabs = new Slabs();
  private final PageRuns runs = new PageRuns();

  private long[] largeAddress = new long[1];

  /** Negative while retired: no longer in use, but not yet given back. */
  private long[] largeBytes = new long[1];

  /** The blocks of large cells that came from, or were lent as, {@link NativeBytes}; by id. */
  private final Map<Integer, NativeBytes.Block> lent = new LinkedHashMap<>();

  /** Where the next large cell is to lie, and in which block; else null. */
  private NativeBytes.Block offered;

  private long offeredAt;
  private int largeCount = 1;
  private final IntStack largeIdle = new IntStack();
  private final IntStack largeRetired = new IntStack();

  private long largeUsed;
  private long largeHeld;
  private long movedCells;

  // Null without tiering. They take the cells of values from the lengths that follow.
  private OverflowCells overflow;
  private MappedCells mapped;
  private int overflowingMin;
  private int mappedMin;
  private long overflowAbove = Long.MAX_VALUE;

  /** A cell of at least {@code bytes}; {@link #capacity} tells how many it has. */
  public long allocate(long bytes) {
    return bytes <= SizeClasses.MAX
        ? slabs.allocate(SizeClasses.classOf((int) bytes))
        : allocateLarge(bytes);
  }

  /** As {@link #allocate}, for an entry with a value of this length. The cell may overflow. */
  public long allocate(long bytes, int valueLength) {
    return usedBytes() + bytes > overflowAbove && valueLength >= overflowingMin && offered == null
        ? overflow(bytes, valueLength)
        : allocate(bytes);
  }

  /** Allocates a cell in a file, unless the disk takes none. */
  public long overflow(long bytes, int valueLength) {
    long capacity = capacityFor(bytes);
    long ref = valueLength >= mappedMin ? mapped.allocate(capacity) : overflow.allocate(capacity);
    return ref != 0 ? ref : allocate(bytes);
  }

  public void overflowInto(OverflowCells cells, int valueMin, MappedCells longer, int longerMin) {
    overflow = cells;
    overflowingMin = valueMin;
    mapped = longer;
    mappedMin = longerMin;
  }

  /** Sets who is told of memory before it is taken from the system, and may wait for it. */
  public void beforeGrowth(LongConsumer listener) {
    slabs.memory.beforeGrowth = listener;
  }

  /** Gives back the large blocks that {@link #tidy} has yet to free; even within an allocation. */
  public void releaseRetired() {
    while (largeRetired.size() > 0) {
      release(largeRetired.pop());
    }
  }

  /** Sets the {@link #usedBytes} above which cells overflow. Those are not counted as used. */
  public void overflowAbove(long bytes) {
    overflowAbove = bytes;
  }

  /** Whether the cell is in a file: one of {@link OverflowCells} or of {@link MappedCells}. */
  public static boolean isOverflow(long ref) {
    return (ref & (LARGE | OverflowCells.MARK)) == (LARGE | OverflowCells.MARK);
  }

  public static boolean isMapped(long ref) {
    return isOverflow(ref) && (ref & MappedCells.MARK) != 0;
  }

  /** Whether the cell is in the tables of large cells. */
  private static boolean isLarge(long ref) {
    return (ref & (LARGE | OverflowCells.MARK)) == LARGE;
  }

  public void free(long ref) {
    assert holds(ref);
    if ((ref & LARGE) == 0) {
      slabs.free(ref);
    } else if (isMapped(ref)) {
      mapped.free(ref);
    } else if (isOverflow(ref)) {
      overflow.free(ref);
    } else {
      freeLarge((int) ref);
    }
  }

  public long address(long ref) {
    if ((ref & LARGE) != 0) {
      return isOverflow(ref) ? addressInFile(ref) : largeAddress[(int) ref];
    }
    return slabs.address(ref);
  }

  public long capacity(long ref) {
    if ((ref & LARGE) != 0) {
      return isOverflow(ref) ? capacityInFile(ref) : largeBytes[(int) ref];
    }
    return slabs.capacity(ref);
  }

  private long addressInFile(long ref) {
    return isMapped(ref) ? mapped.get(ref).address : overflow.address(ref);
  }

  private long capacityInFile(long ref) {
    return isMapped(ref) ? mapped.capacity(ref) : overflow.capacity(ref);
  }

  /** What a cell for {@code bytes} would have. */
  public static long capacityFor(long bytes) {
    return bytes <= SizeClasses.MAX
        ? SizeClasses.bytes(SizeClasses.classOf((int) bytes))
        : wholePages(bytes);
  }

  /** Whether the cell can get so many bytes without being copied. */
  public boolean stretches(long ref, long bytes) {
    if (!isLarge(ref)) {
      return false;
    }
    long has = largeBytes[(int) ref];
    return has <= PageRuns.MAX ? bytes <= PageRuns.rangeOf(has) : !isLent(ref);
  }

  /** Has the next large cell lie at this address of a block with room for it; null for none. */
  public void offer(NativeBytes.Block block, long address) {
    offered = block;
    offeredAt = address;
  }

  public boolean hasOffer() {
    return offered != null;
  }

  /** Whether the cell is a block of its own, which can be lent. */
  public boolean isBlock(long ref) {
    return isLarge(ref) ? largeBytes[(int) ref] > PageRuns.MAX : isMapped(ref);
  }

  /** Lends a block's memory, which the caller must release. See {@link #isLent}. */
  public NativeBytes.Block lend(long ref) {
    assert isBlock(ref);
    if (isMapped(ref)) {
      return mapped.get(ref).retain();
    }
    return lent.computeIfAbsent((int) ref, id -> new NativeBytes.Block(largeAddress[id])).retain();
  }

  /** Whether the cell's value must not change. The cell may be freed all the same. */
  public boolean isLent(long ref) {
    if (isMapped(ref)) {
      return mapped.get(ref).isShared();
    }
    NativeBytes.Block block = !isLarge(ref) || lent.isEmpty() ? null : lent.get((int) ref);
    return block != null && block.isShared();
  }

  /** Lengthens a cell for which {@link #stretches}; its reference stays, its address may not. */
  public void stretch(long ref, long bytes) {
    int id = (int) ref;
    long wanted = wholePages(bytes);
    slabs.memory.beforeGrowth.accept(wanted - largeBytes[id]);
    if (isBlock(ref)) {
      NativeBytes.Block block = lent.isEmpty() ? null : lent.get(id);
      long base = block == null ? largeAddress[id] : block.address;
      long skew = largeAddress[id] - base;
      base = NativeMemory.reallocate(base, skew + wanted);
      largeAddress[id] = base + skew;
      if (block != null) {
        lent.put(id, new NativeBytes.Block(base));
      }
    }
    largeUsed += wanted - largeBytes[id];
    largeHeld += wanted - largeBytes[id];
    largeBytes[id] = wanted;
  }

  /** Bytes of all cells in use, each with what rounding up adds. */
  public long usedBytes() {
    return slabs.usedBytes() + largeUsed;
  }

  /** Bytes of all pages that were written and not given back: at the most this much is resident. */
  public long residentBound() {
    return slabs.memory.residentBytes() + largeHeld + runs.warmBytes();
  }

  /** The part of {@link #residentBound} that a {@link Compactor} can give back. */
  long reclaimableBytes() {
    return slabs.reclaimableBytes() + largeHeld - largeUsed + runs.warmBytes();
  }

  /**
   * For a {@link Compactor.Walk}: moves a cell whose slab is being evacuated, and returns the
   * reference that is valid now.
   */
  public long relocate(long ref) {
    if ((ref & LARGE) != 0 || !slabs.isEvacuated(ref)) {
      return ref;
    }
    assert holds(ref);
    int bytes = slabs.capacity(ref);
    long moved = slabs.allocate(SizeClasses.classOf(bytes));
    NativeMemory.copy(slabs.address(ref), slabs.address(moved), bytes);
    assert overwrite(ref, bytes);
    slabs.free(ref);
    movedCells++;
    return moved;
  }

  /** With assertions on, a stale reference to a moved cell reads no plausible content. */
  private boolean overwrite(long ref, int bytes) {
    NativeMemory.zero(slabs.address(ref), bytes);
    return true;
  }

  long movedCells() {
    return movedCells;
  }

  /**
   * Gives a bounded amount of idle memory back to the system (4 MiB of slabs, as many runs, one
   * retired block); returns whether there is more to give.
   */
  public boolean tidy() {
    for (int i = 0; i < TIDY_SLABS && slabs.memory.warmSlabs() > WARM_KEPT; i++) {
      slabs.memory.coolOne();
    }
    for (int i = 0; i < TIDY_SLABS && hasSpareRuns(); i++) {
      runs.coolOne();
    }
    if (largeRetired.size() > 0) {
      release(largeRetired.pop());
    }
    return slabs.memory.warmSlabs() > WARM_KEPT || hasSpareRuns() || largeRetired.size() > 0;
  }

  /** Free runs share the allowance of idle slabs. */
  private boolean hasSpareRuns() {
    int slabsLeft = Math.max(0, WARM_KEPT - slabs.memory.warmSlabs());
    return runs.warmBytes() > (long) slabsLeft * SlabMemory.SLAB;
  }

  /** Gives all idle memory back to the system at once; even within an allocation. */
  public void releaseIdle() {
    while (releaseOne()) {
      // Each call releases one block, run or slab.
    }
  }

  /** Gives one idle block, run or slab back to the system; returns false if there is none. */
  boolean releaseOne() {
    if (largeRetired.size() > 0) {
      release(largeRetired.pop());
    } else if (runs.warmBytes() > 0) {
      runs.coolOne();
    } else if (slabs.memory.warmSlabs() > 0) {
      slabs.memory.coolOne();
    } else {
      return false;
    }
    return true;
  }

  /** Frees every cell. Quick: pages go back to the system by and by, through {@link #tidy}. */
  public void clear() {
    slabs.clear();
    if (overflow != null) {
      overflow.clear();
      mapped.clear();
    }
    for (int id = 1; id < largeCount; id++) {
      if (largeBytes[id] > PageRuns.MAX) {
        retire(id);
      } else if (largeBytes[id] > 0) {
        release(id);
      }
    }
    largeUsed = 0;
  }

  /** Gives all memory back. Nothing may be called afterwards but this again. */
  public void close() {
    clear();
    releaseRetired();
    slabs.memory.close();
    runs.close();
    // A later access then throws, instead of reading memory that may belong to another keyspace.
    largeAddress = new long[0];
  }

  boolean isClosed() {
    return largeAddress.length == 0;
  }

  /**
   * Whether the reference may name a cell in use. For assertions: what it refuses is certainly
   * wrong.
   */
  public boolean holds(long ref) {
    if (isOverflow(ref)) {
      return capacityInFile(ref) > 0;
    }
    if ((ref & LARGE) != 0) {
      return (int) ref > 0 && (int) ref < largeCount && largeBytes[(int) ref] > 0;
    }
    return slabs.holds(ref);
  }

  private long allocateLarge(long bytes) {
    long rounded = wholePages(bytes);
    assert offered == null || rounded > PageRuns.MAX;
    slabs.memory.beforeGrowth.accept(offered == null ? rounded : 0);
    long address =
        offered != null
            ? offeredAt
            : rounded > PageRuns.MAX ? NativeMemory.allocate(rounded) : runs.allocate(rounded);
    if (largeIdle.size() == 0) {
      if (largeCount == largeAddress.length) {
        largeAddress = Arrays.copyOf(largeAddress, largeCount * 2);
        largeBytes = Arrays.copyOf(largeBytes, largeCount * 2);
      }
      largeIdle.push(largeCount++);
    }
    int id = largeIdle.pop();
    if (offered != null) {
      lent.put(id, offered.retain());
      offered = null;
    }
    largeAddress[id] = address;
    largeBytes[id] = rounded;
    largeUsed += rounded;
    largeHeld += rounded;
    return LARGE | id;
  }

  private void freeLarge(int id) {
    largeUsed -= largeBytes[id];
    if (largeBytes[id] >= RETIRE_FROM) {
      retire(id);
    } else {
      release(id);
    }
  }

  private void retire(int id) {
    largeBytes[id] = -largeBytes[id];
    largeRetired.push(id);
  }

  private void release(int id) {
    NativeBytes.Block block = lent.isEmpty() ? null : lent.remove(id);
    if (block != null) {
      block.release();
    } else if (Math.abs(largeBytes[id]) > PageRuns.MAX) {
      NativeMemory.free(largeAddress[id]);
    } else {
      runs.free(largeAddress[id], largeBytes[id]);
    }
    largeHeld -= Math.abs(largeBytes[id]);
    largeBytes[id] = 0;
    largeIdle.push(id);
  }

  private static long wholePages(long bytes) {
    return bytes + NativeMemory.PAGE - 1 & -NativeMemory.PAGE;
  }
}
