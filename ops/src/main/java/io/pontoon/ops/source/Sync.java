package io.pontoon.ops.source;

import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One full synchronization: a snapshot and the writes after it, buffered on disk so that a slow
 * target never fills the source's output buffer. One thread appends, another reads.
 */
@NullMarked
public final class Sync implements AutoCloseable {
  private static final long SEGMENT_BYTES = 64 << 20;

  /**
   * The maximum number of unread segment files, 8 GiB in total. Beyond it, the importer stops
   * receiving until the reader catches up.
   */
  private static final int SEGMENTS_MAX = 128;

  private final Path directory;
  private final SpoolFile snapshot;
  private final long start;
  private final ConcurrentLinkedDeque<SpoolFile> segments = new ConcurrentLinkedDeque<>();

  /** Wakes the reader. */
  private final Semaphore arrived = new Semaphore(0);

  private volatile boolean isClosed;

  private long readInSegment;
  private final AtomicLong received;
  private volatile boolean isSuperseded;

  /** Null if bytes may be read as soon as they arrive. */
  private final @Nullable BatchEnds batches;

  private volatile long readable;
  private volatile long readTo;

  /** With {@code isBatched}, no part of a MULTI block can be read before its EXEC has arrived. */
  Sync(Path directory, SpoolFile snapshot, long start, boolean isBatched) {
    this.batches = isBatched ? new BatchEnds() : null;
    this.readable = start;
    this.readTo = start;
    this.directory = directory;
    this.snapshot = snapshot;
    this.start = start;
    this.received = new AtomicLong(start);
  }

  /** The snapshot's file. The reader closes it after loading it. */
  public SpoolFile snapshot() {
    return snapshot;
  }

  /** The replication offset of the snapshot. */
  public long start() {
    return start;
  }

  /** The replication offset up to which writes have arrived. */
  public long received() {
    return received.get();
  }

  /** The replication offset up to which {@link #read} returns bytes. */
  public long readable() {
    return readable;
  }

  /** Whether the source can no longer continue this sync. */
  public boolean isSuperseded() {
    return isSuperseded;
  }

  void supersede() {
    isSuperseded = true;
    arrived.release();
  }

  void append(byte[] bytes, int count) {
    // A single batch may exceed the limit, because the reader waits for its end.
    while (segments.size() > SEGMENTS_MAX && readTo < readable && !isSuperseded) {
      Timer.pause(100);
    }
    try {
      SpoolFile last = segments.peekLast();
      if (last == null || last.length() >= SEGMENT_BYTES) {
        last = new SpoolFile(directory);
        segments.add(last);
      }
      last.append(bytes, 0, count);
    } catch (SourceException e) {
      if (!isClosed) {
        throw e;
      }
    }
    long before = received.getAndAdd(count);
    int end = batches == null ? count : batches.scan(bytes, count);
    if (end >= 0) {
      readable = before + end;
    }
    if (isClosed) {
      close();
    } else if (arrived.availablePermits() == 0) {
      arrived.release();
    }
  }

  /**
   * Reads the next bytes of the replication stream, and returns their number; 0 if none arrive
   * within {@code millis}.
   */
  public int read(byte[] to, int at, int most, long millis) {
    arrived.drainPermits();
    int count = readBuffered(to, at, most);
    try {
      return count == 0 && arrived.tryAcquire(millis, TimeUnit.MILLISECONDS)
          ? readBuffered(to, at, most)
          : count;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SourceException("interrupted", e);
    }
  }

  private int readBuffered(byte[] to, int at, int most) {
    long position = readTo;
    // A segment that has a successor no longer grows.
    if (segments.size() > 1 && readInSegment == segments.getFirst().length()) {
      segments.removeFirst().close();
      readInSegment = 0;
    }
    SpoolFile first = segments.peekFirst();
    int wanted = (int) Math.min(most, readable - position);
    int count = first == null ? 0 : Math.max(0, first.read(readInSegment, to, at, wanted));
    readInSegment += count;
    readTo = position + count;
    return count;
  }

  @Override
  public void close() {
    isClosed = true;
    supersede();
    snapshot.close();
    for (SpoolFile segment = segments.poll(); segment != null; segment = segments.poll()) {
      segment.close();
    }
  }
}
