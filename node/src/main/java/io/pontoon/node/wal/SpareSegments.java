package io.pontoon.node.wal;

import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Files on their way into and out of the log: some are kept ready, freed ones are used again or
 * deleted. Another thread does that work, so that whoever writes the log neither writes zeros nor
 * waits for the file system to free blocks; hence the lock, which is never held while a file is
 * filled. When the log is quicker than that thread it goes on in a small file, made in no time.
 *
 * <p>A disk without space is no failure here: nothing is made in advance then, and what has been is
 * given up but for the last, which lets the log, and the next start, go on when there is no byte
 * left.
 *
 * <p>Freed files go in order, each made durable before the next, so that after a crash the segments
 * present are still without a gap.
 */
final class SpareSegments {
  private static final String PREFIX = "spare-";
  private static final String UNFINISHED = "unfinished-spare";
  private static final String MAKESHIFT = "unfinished-makeshift";
  private static final int MAKESHIFT_BYTES = 4 << 20;
  private static final int MADE_AHEAD = 2;

  /** For what follows a large record, until the next large one begins a file anyway. */
  private static final int BEHIND_LARGE_BYTES = 1 << 20;

  /** So many freed files are kept for reuse, or more when {@link #keepSpare} allows it. */
  private static final int KEPT_MAX = 16;

  /** Each ready file is held open. */
  private static final int OPEN_MAX = 256;

  /**
   * Zeros spare each sync an update of metadata, but double the bytes that reach the disk. They are
   * left out while the average sync writes at least this much.
   */
  private static final int BULK_SYNC_BYTES = 16 << 10;

  /** Room for less than this is not worth a file, unless there is no more. */
  private static final int LEAST_BYTES = 64 << 10;

  private final Disk disk;
  private final int segmentBytes;
  private final ArrayDeque<Segment> freed = new ArrayDeque<>();
  private final ArrayDeque<Spare> ready = new ArrayDeque<>();
  private long nextName;
  private int keptMax = KEPT_MAX;
  private volatile boolean bulk;

  /** Bytes of the disk that are not for the log's files. */
  private volatile long leftFree;

  record Spare(String name, DiskFile file) {}

  SpareSegments(Disk disk, int segmentBytes) {
    this.disk = disk;
    this.segmentBytes = segmentBytes;
  }

  static boolean isOwn(String name) {
    return name.matches(PREFIX + "\\d+") || name.equals(UNFINISHED) || name.equals(MAKESHIFT);
  }

  /** Takes over what an earlier run had prepared, if it fits. */
  synchronized void recover() throws IOException {
    for (String name : disk.list()) {
      if (name.matches(PREFIX + "\\d{1,18}") && ready.size() < KEPT_MAX) {
        DiskFile file = disk.open(name);
        if (file.size() == segmentBytes) {
          ready.add(new Spare(name, file));
          nextName = Math.max(nextName, 1 + Long.parseLong(name.substring(PREFIX.length())));
          continue;
        }
        file.close();
      }
      if (isOwn(name)) {
        disk.delete(name);
      }
    }
  }

  synchronized void free(Segment segment) {
    freed.addLast(segment);
  }

  /** Says how many bytes of the disk are for others than the log. Any thread. */
  void leaveFree(long bytes) {
    leftFree = bytes;
  }

  synchronized void keepSpare(long bytes) {
    keptMax = Math.clamp(bytes / segmentBytes, KEPT_MAX, OPEN_MAX);
  }

  /** A segment was filled with so many bytes, in so many syncs. Any thread. */
  void filled(long bytes, long syncs) {
    bulk = bytes >= syncs * BULK_SYNC_BYTES;
  }

  /** What the log can still write without asking the disk for space. Any thread. */
  synchronized long readyBytes() {
    return (long) ready.size() * segmentBytes;
  }

  /** Uses freed files again or drops them, and fills a new one when few are ready. One thread. */
  void maintain() throws IOException {
    settleFreed();
    long free = disk.freeBytes();
    if (free < leftFree) {
      // If that would not be enough, the space is kept, because another program might take it.
      boolean helps = free + readyBytes() - segmentBytes >= leftFree;
      for (; helps && free < leftFree; free += segmentBytes) {
        dropOne();
      }
    } else if (hasSurplus()) {
      dropOne();
    } else if (count() < MADE_AHEAD
        && free - segmentBytes >= leftFree
        && fill(UNFINISHED, segmentBytes)) {
      keep();
    }
  }

  private synchronized void dropOne() throws IOException {
    if (ready.size() > 1) {
      Spare dropped = ready.pollLast();
      dropped.file.close();
      disk.delete(dropped.name);
    }
  }

  private synchronized void settleFreed() throws IOException {
    for (Segment segment = freed.peekFirst(); segment != null; segment = freed.peekFirst()) {
      boolean useful = ready.isEmpty() || ready.size() < keptMax && disk.freeBytes() >= leftFree;
      if (useful && segment.size == segmentBytes) {
        ready.add(rename(segment.name));
      } else {
        disk.delete(segment.name);
        disk.syncDirectory();
      }
      freed.removeFirst();
    }
  }

  private synchronized boolean hasSurplus() {
    return ready.size() > keptMax;
  }

  private synchronized int count() {
    return ready.size();
  }

  private synchronized void keep() throws IOException {
    ready.add(rename(UNFINISHED));
  }

  /**
   * A file of at least so many bytes for the next segment, made on the spot when none is ready;
   * null when there is no space for one.
   *
   * @param last whether it may be the last there is, though no other could be made
   */
  synchronized Spare take(long bytes, boolean last) throws IOException {
    if (bytes > MAKESHIFT_BYTES && ready.size() <= MADE_AHEAD) {
      Spare own = makeFor(bytes + BEHIND_LARGE_BYTES);
      if (own != null) {
        return own;
      }
    }
    Spare first = ready.peek();
    if (first != null && (last || ready.size() > 1 || disk.freeBytes() >= segmentBytes)) {
      if (!grow(first.file, bytes)) {
        return null;
      }
      return ready.poll();
    }
    long free = disk.freeBytes();
    long usual = Math.max(bytes, Math.min(segmentBytes, MAKESHIFT_BYTES));
    long least = Math.min(usual, Math.max(bytes, LEAST_BYTES));
    return free >= least && fill(MAKESHIFT, free >= usual ? usual : least)
        ? rename(MAKESHIFT)
        : null;
  }

  /**
   * A file for one large record, which fills it at once: zeros are not worth writing there, neither
   * now nor later for the file that it would use up. Null when there is little space.
   */
  private Spare makeFor(long bytes) throws IOException {
    if (disk.freeBytes() - bytes < leftFree) {
      return null;
    }
    try (DiskFile file = disk.open(MAKESHIFT)) {
      file.truncate(0);
      file.reserve(bytes);
    } catch (Disk.NoSpaceException full) {
      disk.delete(MAKESHIFT);
      return null;
    }
    return rename(MAKESHIFT);
  }

  private static boolean grow(DiskFile file, long bytes) throws IOException {
    long before = file.size();
    try {
      file.reserve(bytes);
      return true;
    } catch (Disk.NoSpaceException full) {
      file.truncate(before);
      return false;
    }
  }

  synchronized void close() throws IOException {
    for (Spare spare = ready.poll(); spare != null; spare = ready.poll()) {
      spare.file.close();
    }
  }

  /** Returns whether there was space; else nothing is left of it. */
  private boolean fill(String name, long bytes) throws IOException {
    try (DiskFile file = disk.open(name)) {
      file.truncate(0);
      if (bulk) {
        file.reserve(bytes);
        file.sync();
      } else {
        file.allocate(bytes);
      }
      return true;
    } catch (Disk.NoSpaceException full) {
      disk.delete(name);
      return false;
    }
  }

  private Spare rename(String from) throws IOException {
    String name = PREFIX + nextName++;
    disk.rename(from, name);
    disk.syncDirectory();
    return new Spare(name, disk.open(name));
  }
}
