package io.pontoon.node.store.cold;

import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The space for the records of an {@link UndoJournal}, outside the heap. One script can change far
 * more cold data than fits in memory, so with tiering a long log continues in mapped files.
 */
@NullMarked
public final class JournalLog {
  private static final int KEPT_BYTES = 64 << 10;
  private static final long SEGMENT_BYTES_MAX = 32 << 20;

  /** Decides where the log's next segment is. */
  public interface Overflow {
    /**
     * Creates a writable file, or returns null if the segment belongs in memory.
     *
     * @param residentBytes the memory that the log takes so far
     */
    ColdFiles.@Nullable File file(long bytes, long residentBytes);
  }

  private record Segment(long address, long bytes, ColdFiles.@Nullable File file) {
    boolean holds(long at) {
      return at >= address && at < address + bytes;
    }
  }

  private final Overflow overflow;
  private final List<Segment> segments = new ArrayList<>(0);
  private long next;
  private long limit;
  private long capacity;
  private long residentBytes;

  public JournalLog(Overflow overflow) {
    this.overflow = overflow;
  }

  /** Returns the address of so many new bytes, which stays valid until {@link #clear}. */
  public long append(long bytes) {
    if (bytes > limit - next) {
      addSegment(bytes);
    }
    next += bytes;
    return next - bytes;
  }

  /** Copies bytes from an address into the space that was appended last. */
  public void fill(long at, long from, int count) {
    if (segments.getLast().file == null) {
      NativeMemory.copySparse(from, at, count);
    } else {
      NativeMemory.copy(from, at, count);
    }
  }

  private void addSegment(long needed) {
    ColdFiles.File full = segments.isEmpty() ? null : segments.getLast().file;
    if (full != null) {
      full.seal();
    }
    long bytes = Math.max(needed, Math.clamp(capacity / 2, KEPT_BYTES, SEGMENT_BYTES_MAX));
    boolean isKept = segments.isEmpty() && bytes == KEPT_BYTES;
    ColdFiles.File file = isKept ? null : overflow.file(bytes + ColdFiles.MARGIN, residentBytes);
    next = file == null ? NativeMemory.allocate(bytes) : file.address();
    limit = next + bytes;
    capacity += bytes;
    residentBytes += file == null ? bytes : 0;
    segments.add(new Segment(next, bytes, file));
  }

  public long residentBytes() {
    return residentBytes;
  }

  /** Frees the segments after that of a record. Only {@link #clear} may follow. */
  public void freeAfter(long address) {
    while (segments.size() > 1 && !segments.getLast().holds(address)) {
      free(segments.removeLast());
    }
  }

  private void free(Segment segment) {
    if (segment.file == null) {
      NativeMemory.free(segment.address);
      residentBytes -= segment.bytes;
    } else {
      segment.file.delete();
    }
  }

  /** Forgets all records. A short log keeps its memory for the next use. */
  public void clear() {
    if (capacity > KEPT_BYTES) {
      close();
    } else {
      next = limit - capacity;
    }
  }

  public void close() {
    segments.forEach(this::free);
    segments.clear();
    next = 0;
    limit = 0;
    capacity = 0;
    residentBytes = 0;
  }
}
