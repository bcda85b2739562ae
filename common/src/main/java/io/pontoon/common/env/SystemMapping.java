package io.pontoon.common.env;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A mapping by the operating system. Outside Linux it gives no advice, so reads are page faults.
 */
@NullMarked
final class SystemMapping implements FileMapping {
  private static final int MADV_RANDOM = 1;
  private static final int MADV_WILLNEED = 3;

  /** Linux has this advice from 5.14 on. */
  private static final int MADV_POPULATE_READ = 22;

  private static final int EIO = 5;
  private static final int EFAULT = 14;
  private static final int EHWPOISON = 133;

  private static final long PAGE = FileSpace.pageBytes();

  /** Linux accepts any advice that it knows for an empty range. */
  private static final boolean POPULATES = FileSpace.advise(0, 0, MADV_POPULATE_READ);

  /** Linux ignores the part of one hint that exceeds the device's read-ahead, often this much. */
  private static final long HINT_MAX = 128 << 10;

  private final Path path;
  private final Arena arena;
  private final long address;

  private SystemMapping(Path path, Arena arena, long address) {
    this.path = path;
    this.arena = arena;
    this.address = address;
  }

  @SuppressWarnings("MustBeClosedChecker") // The mapping owns the arena, and closes it.
  static SystemMapping of(Path path, FileChannel channel, long size, boolean isWritable)
      throws IOException {
    Arena arena = Arena.ofShared();
    MapMode mode = isWritable ? MapMode.READ_WRITE : MapMode.READ_ONLY;
    long address = channel.map(mode, 0, size, arena).address();
    // Without this advice, each fault would also read the surrounding pages.
    FileSpace.advise(address, size, MADV_RANDOM);
    return new SystemMapping(path, arena, address);
  }

  @Override
  public long address() {
    return address;
  }

  @Override
  public void load(long offset, int length) throws IOException {
    long first = offset & -PAGE;
    long bytes = offset + length - first;
    if (bytes > PAGE) {
      prefetch(offset, length); // Populating reads one page at a time.
    }
    if (POPULATES
        && !FileSpace.advise(address + first, bytes, MADV_POPULATE_READ)
        && isUnreadable(FileSpace.adviceError(address + first, bytes, MADV_POPULATE_READ))) {
      throw new IOException(path + ": Input/output error at byte " + offset);
    }
  }

  /**
   * Whether an error of populating means that a read of the pages would fail too. After others,
   * such as a signal or a lack of memory, page faults read them.
   */
  static boolean isUnreadable(int errno) {
    return errno == EFAULT || errno == EIO || errno == EHWPOISON;
  }

  @Override
  public void prefetch(long offset, long length) {
    long end = offset + length;
    for (long at = offset & -PAGE; at < end; at += HINT_MAX) {
      FileSpace.advise(address + at, Math.min(HINT_MAX, end - at), MADV_WILLNEED);
    }
  }

  @Override
  public void close() {
    arena.close();
  }
}
