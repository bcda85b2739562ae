package io.pontoon.node.store.memory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Cells in writable mapped files, for a command that needs more memory than it may have. A running
 * command holds handles and addresses, so no cell can move; but the kernel can page these out. When
 * the command has ended, the owner takes over the files and frees every cell.
 *
 * <p>A word before each cell holds its capacity, which is negative while the cell is free.
 */
@NullMarked
public final class OverflowCells {
  /** The bit that tells these references from those of other large cells. */
  static final long MARK = 1L << (CellArena.REF_BITS - 2);

  private static final int UNIT_SHIFT = 3;
  private static final int OFFSET_BITS = 23;
  private static final long SEGMENT_MAX = 1L << (OFFSET_BITS + UNIT_SHIFT);
  private static final int HEADER = Long.BYTES;

  /** One file of cells. */
  public static final class Segment {
    public final ColdFiles.File file;
    public final long bytes;
    private final long address;
    private final long firstRef;
    private long end;

    private Segment(ColdFiles.File file, long bytes, long firstRef) {
      this.file = file;
      this.bytes = bytes;
      this.address = file.address();
      this.firstRef = firstRef;
    }

    /** Visits the cells in use, in the order of the file. The visitor may free them. */
    public void forEachCell(LongConsumer visitor) {
      file.prefetch(address, end);
      for (long at = 0; at < end; ) {
        long capacity = NativeMemory.getLong(address + at);
        if (capacity > 0) {
          visitor.accept(firstRef + ((at + HEADER) >>> UNIT_SHIFT));
        }
        at += HEADER + Math.abs(capacity);
      }
    }
  }

  private final LongFunction<ColdFiles.@Nullable File> files;
  private final long segmentMin;
  private final List<Segment> segments = new ArrayList<>();

  /** The first free cell of each capacity. Each free cell holds the next one's reference, or 0. */
  private final Map<Long, Long> firstFree = new LinkedHashMap<>();

  private long fileBytes;

  /** {@code files} creates a writable file of the given size, or returns null. */
  public OverflowCells(LongFunction<ColdFiles.@Nullable File> files, long segmentMin) {
    this.files = files;
    this.segmentMin = segmentMin;
  }

  public boolean isEmpty() {
    return segments.isEmpty();
  }

  /** Returns 0 if the disk has no space. */
  long allocate(long capacity) {
    long ref = firstFree.getOrDefault(capacity, 0L);
    if (ref != 0) {
      firstFree.put(capacity, NativeMemory.getLong(address(ref)));
    } else {
      Segment segment = withRoom(HEADER + capacity);
      if (segment == null) {
        return 0;
      }
      ref = segment.firstRef + ((segment.end + HEADER) >>> UNIT_SHIFT);
      segment.end += HEADER + capacity;
    }
    NativeMemory.putLong(address(ref) - HEADER, capacity);
    return ref;
  }

  private @Nullable Segment withRoom(long bytes) {
    Segment last = segments.isEmpty() ? null : segments.getLast();
    if (last != null && last.end + bytes + ColdFiles.MARGIN <= last.bytes) {
      return last;
    }
    if (last != null) {
      last.file.seal();
    }
    long size =
        Math.max(bytes + ColdFiles.MARGIN, Math.clamp(fileBytes / 8, segmentMin, SEGMENT_MAX));
    ColdFiles.File file = files.apply(size);
    if (file == null) {
      return null;
    }
    long firstRef = CellArena.LARGE | MARK | ((long) segments.size() << OFFSET_BITS);
    segments.add(new Segment(file, size, firstRef));
    fileBytes += size;
    return segments.getLast();
  }

  void free(long ref) {
    long capacity = capacity(ref);
    NativeMemory.putLong(address(ref), firstFree.getOrDefault(capacity, 0L));
    NativeMemory.putLong(address(ref) - HEADER, -capacity);
    firstFree.put(capacity, ref);
  }

  long address(long ref) {
    long offset = (ref & ((1L << OFFSET_BITS) - 1)) << UNIT_SHIFT;
    return segments.get((int) ((ref & (MARK - 1)) >>> OFFSET_BITS)).address + offset;
  }

  long capacity(long ref) {
    return NativeMemory.getLong(address(ref) - HEADER);
  }

  public List<Segment> segments() {
    return segments;
  }

  /** Forgets all cells. The caller has taken over the files. */
  public void forget() {
    segments.clear();
    firstFree.clear();
    fileBytes = 0;
  }

  /** Frees all cells, and deletes the files. */
  void clear() {
    segments.forEach(segment -> segment.file.delete());
    forget();
  }
}
