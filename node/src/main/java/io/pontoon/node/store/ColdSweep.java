package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.EntryVisitor;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.MappedCells;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.OverflowCells;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Moves values of one keyspace to files: idle ones, and those of sparse files. It walks the index
 * as a compaction does, and likewise changes nothing but handles. Runs only at safe points.
 */
@NullMarked
final class ColdSweep {
  /** A cutoff at which no hot value goes cold, so that the sweep only collects garbage. */
  static final int NO_CUTOFF = ColdTier.LEVELS;

  /** The size of one write. The C library serves a buffer of this size without a new mapping. */
  static final int BATCH_BYTES = 128 << 10;

  private static final int ENTRIES_OF_SCAN = 16;
  private static final int STEPS_OF_ENTRY = 10;
  private static final int HASHED_BYTES_OF_STEP = 8;

  /** The saved bytes from which only a value's idleness decides. */
  private static final long FULL_GAIN = 256;

  /**
   * From so many times the size of a first file, a mapped cell keeps its file when it goes cold.
   */
  private static final int OWN_FILE_FACTOR = 4;

  private final Keyspace keyspace;
  private final ColdTier tier;
  private final ColdValues values;
  private final CellArena arena;
  private final EntryVisitor visitor = this::visit;
  private final long[] sample = new long[ColdTier.LEVELS];
  private long position;
  private int cutoff;
  private boolean hasSparseFiles;
  private long visited;

  // The entries that the next write takes, and the total length of their values.
  private long[] batch = new long[ENTRIES_OF_SCAN];
  private int batched;
  private long batchBytes;

  ColdSweep(Keyspace keyspace, ColdTier tier, ColdValues values) {
    this.keyspace = keyspace;
    this.tier = tier;
    this.values = values;
    this.arena = keyspace.arena();
  }

  /**
   * Continues the walk until it has written about {@code bytes}, or has visited {@code entries}. It
   * also stops after one whole round, or if the disk takes nothing more.
   *
   * @param lowestLevel the lowest idleness level whose hot values go cold
   */
  void run(long bytes, long entries, int lowestLevel) {
    cutoff = lowestLevel;
    hasSparseFiles = values.collectableBytes() > 0;
    visited = 0;
    long written = 0;
    long visitsMax = Math.min(entries, values.entries());
    while (written + batchBytes < bytes && visited < visitsMax) {
      position = keyspace.index().walk().scan(position, ENTRIES_OF_SCAN, visitor);
      boolean wraps = position >= KeyIndex.END;
      position = wraps ? 0 : position;
      // A batch ends with its round, because the next round could add the same entries again.
      if (wraps || batchBytes >= BATCH_BYTES) {
        written += batchBytes;
        if (!flush()) {
          break;
        }
      }
    }
    flush();
    if (cutoff != NO_CUTOFF) {
      tier.sampled(sample);
    }
    Arrays.fill(sample, 0);
  }

  private void visit(long entry) {
    visited++;
    keyspace.effort().report(STEPS_OF_ENTRY);
    long cell = arena.address(entry);
    if (Cell.isStub(cell)) {
      if (hasSparseFiles && values.isInSparseFile(cell)) {
        values.prefetch(cell);
        add(entry);
      }
    } else if (values.isMovable(cell) && !CellArena.isMapped(entry)) {
      long gain = ColdValues.movableBy(cell);
      int idleness = keyspace.use().idlenessLevel(Cell.access(cell), ColdTier.LEVELS);
      int level = Math.max(0, idleness - handicap(gain));
      sample[level] += gain;
      if (level >= cutoff) {
        add(entry);
      }
    }
  }

  /**
   * A cold read costs the same for all short values, so one that saves half as much must be idle
   * for twice as long. That is two levels.
   */
  private static int handicap(long gain) {
    return gain >= FULL_GAIN
        ? 0
        : 2 * (Long.SIZE - 1 - Long.numberOfLeadingZeros(FULL_GAIN / gain));
  }

  /** Adds a movable or cold entry to the next {@link #flush}, at most once. */
  void add(long entry) {
    if (batched == batch.length) {
      batch = Arrays.copyOf(batch, 2 * batched);
    }
    batch[batched++] = entry;
    batchBytes += length(entry);
  }

  private int length(long entry) {
    return Cell.valueLength(arena.address(entry));
  }

  /** Writes the added entries; returns false if the disk has not taken all of them. */
  boolean flush() {
    boolean isWritten = true;
    for (int first = 0; first < batched && isWritten; ) {
      int end = first + 1;
      int bytes = length(batch[first]);
      while (end < batched && bytes + length(batch[end]) <= 2 * BATCH_BYTES - NativeMemory.PAGE) {
        bytes += length(batch[end++]);
      }
      isWritten = write(first, end, bytes);
      first = end;
    }
    batched = 0;
    batchBytes = 0;
    return isWritten;
  }

  private boolean write(int first, int end, int bytes) {
    long address =
        end == first + 1
            ? values.append(keyspace.valueAddress(batch[first]), bytes)
            : appendTogether(first, end, bytes);
    if (address == 0) {
      return false;
    }
    for (int i = first; i < end; i++) {
      int length = length(batch[i]);
      place(batch[i], values.openFile(), address);
      address += length;
    }
    return true;
  }

  private long appendTogether(int first, int end, int bytes) {
    long buffer = NativeMemory.allocate(bytes);
    try {
      long at = buffer;
      for (int i = first; i < end; i++) {
        NativeMemory.copy(keyspace.valueAddress(batch[i]), at, length(batch[i]));
        at += length(batch[i]);
      }
      return values.append(buffer, bytes);
    } finally {
      NativeMemory.free(buffer);
    }
  }

  /** Makes an entry a stub whose value is at this address. */
  private void place(long entry, int file, long address) {
    long cell = arena.address(entry);
    int length = Cell.valueLength(cell);
    long source = values.isLong(length) ? keyspace.valueAddress(entry) : 0;
    long place = values.place(file, address, source, length);
    if (Cell.isStub(cell)) {
      values.count(entry, cell, -1);
      Stub.place(Stub.body(cell), place);
      values.count(entry, cell, 1);
      return;
    }
    if (values.isLong(length)) {
      keyspace.effort().announce(length / HASHED_BYTES_OF_STEP);
    }
    long stub = arena.allocate(Stub.size(cell));
    Stub.create(cell, arena.address(stub), place);
    keyspace.writer().exchange(entry, stub);
  }

  /**
   * Makes a mapped cell cold. A shorter one moves to a shared file if the disk takes it, so that
   * the files stay few.
   */
  void adopt(MappedCells.Mapped cell) {
    if (!values.isMovable(cell.address)) {
      moveToMemory(cell.ref);
      return;
    }
    if (cell.fileBytes() < OWN_FILE_FACTOR * tier.fileBytesMin()) {
      add(cell.ref);
      if (flush()) {
        return;
      }
    }
    cell.handOver();
    adopt(cell.ref, values.adopt(cell.file, cell.fileBytes()));
  }

  /**
   * Frees all overflowing cells. Their values stay where they are and become cold, so this needs no
   * disk space. The few that may not be cold move to memory.
   */
  void adopt(OverflowCells overflow) {
    for (OverflowCells.Segment segment : overflow.segments()) {
      int file = values.adopt(segment.file, segment.bytes);
      segment.forEachCell(entry -> adopt(entry, file));
    }
    overflow.forget();
  }

  private void adopt(long entry, int file) {
    long cell = arena.address(entry);
    keyspace.effort().report(STEPS_OF_ENTRY + Cell.valueLength(cell) / 2);
    if (values.isMovable(cell)) {
      place(entry, file, Cell.valueAt(cell));
    } else {
      moveToMemory(entry);
    }
  }

  private void moveToMemory(long entry) {
    long cell = arena.address(entry);
    long copy = arena.allocate(Cell.size(cell));
    NativeMemory.copy(cell, arena.address(copy), Cell.size(cell));
    keyspace.writer().exchange(entry, copy);
  }
}
