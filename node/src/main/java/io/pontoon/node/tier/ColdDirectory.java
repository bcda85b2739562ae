package io.pontoon.node.tier;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.common.env.FileFailure;
import io.pontoon.common.env.FileMapping;
import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.store.memory.NativeMemory;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a process's cold values. The owner of a file writes it, and another thread syncs
 * and deletes it. Nothing here needs to be durable; syncs only bound the dirty pages, which count
 * against a container's memory. Thread-safe.
 */
@NullMarked
public final class ColdDirectory implements ColdFiles, AutoCloseable {
  /** The name of this directory within a node's data directory. */
  public static final String NAME = "cold";

  private static final Logger log = LoggerFactory.getLogger(ColdDirectory.class);
  private static final long MEASURED_NANOS = 100_000_000;
  private static final long RETRY_NANOS = 1_000_000_000;

  /** The space at which a full disk takes values again: more than one write of the sweep. */
  private static final long RESUME_BYTES = 256 << 10;

  private static final Pattern OWN = Pattern.compile("[0-9]{1,19}\\.values");

  private final Disk disk;
  private final Executor thread;
  private final Clock clock;
  private final long floorBytes;
  private final long unsyncedMax;
  private final Consumer<Exception> fatal;
  private final AtomicLong names = new AtomicLong();
  private final Queue<MappedFile> unsyncedFiles = new ConcurrentLinkedQueue<>();
  private final Queue<MappedFile> unusedFiles = new ConcurrentLinkedQueue<>();
  private final AtomicLong unsyncedBytes = new AtomicLong();
  private final AtomicBoolean isSyncing = new AtomicBoolean();
  private final AtomicBoolean isFull = new AtomicBoolean();
  private final LongAdder diskBytes = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder readNanos = new LongAdder();

  /** The free space at the last measurement, less what has been written since. */
  private final AtomicLong freeBytes = new AtomicLong();

  private volatile long leftFree;
  private volatile long nextMeasurement;
  private volatile boolean isStopped;

  private ColdDirectory(
      Disk disk,
      Executor thread,
      Clock clock,
      long floorBytes,
      long unsyncedMax,
      Consumer<Exception> fatal) {
    this.disk = disk;
    this.thread = thread;
    this.clock = clock;
    this.floorBytes = floorBytes;
    this.unsyncedMax = unsyncedMax;
    this.fatal = fatal;
    this.nextMeasurement = clock.monotonicNanos();
  }

  /**
   * Opens a directory, and deletes what an earlier process has left there.
   *
   * @param thread syncs and deletes files
   * @param floorBytes the disk space that cold values leave free, so that the WAL can go on
   * @param fatal is told when the disk fails, after which the process must stop
   */
  public static ColdDirectory open(
      Disk disk,
      Executor thread,
      Clock clock,
      long floorBytes,
      long unsyncedMax,
      Consumer<Exception> fatal)
      throws IOException {
    empty(disk);
    return new ColdDirectory(disk, thread, clock, floorBytes, unsyncedMax, fatal);
  }

  /** Whether this is the name of a cold file. */
  public static boolean isOwn(String name) {
    return OWN.matcher(name).matches();
  }

  /** Deletes the cold files of a directory, and no others. */
  public static void empty(Disk disk) throws IOException {
    for (String name : disk.list()) {
      if (isOwn(name)) {
        disk.delete(name);
      }
    }
  }

  /** Deletes all files at once, and creates and syncs no more. Their mappings stay readable. */
  @Override
  public void close() throws IOException {
    isStopped = true;
    empty(disk);
  }

  /** Whether the disk took no more cold values when it was last measured or written. */
  public boolean isFull() {
    return isFull.get();
  }

  /** The opposite of {@link #isFull}, after measuring the disk if that is due. */
  public boolean hasSpace() {
    long now = clock.monotonicNanos();
    if (now - nextMeasurement >= 0) {
      nextMeasurement = now + MEASURED_NANOS;
      long free = disk.freeBytes();
      freeBytes.set(free);
      if (free <= floorBytes + (isFull() ? RESUME_BYTES : 0)) {
        refuse(disk.describe() + " has " + (free >> 20) + " MiB free");
      } else if (isFull.compareAndSet(true, false)) {
        log.info("{} takes cold values again", disk.describe());
      }
    }
    return !isFull();
  }

  /** Whether so many bytes fit above the floor. */
  public boolean hasSpace(long bytes) {
    return hasSpace() && (freeBytes.get() - floorBytes >= bytes || roomBytes() >= bytes);
  }

  /** Whether the disk has space beyond {@link #leaveFree}, for values that could stay in memory. */
  public boolean hasSpareSpace() {
    return hasSpace() && freeBytes.get() - floorBytes > leftFree;
  }

  /** Sets the space above the floor that is kept for snapshots, unless memory is nearly full. */
  public void leaveFree(long bytes) {
    leftFree = bytes;
  }

  /** Measures the free space above the floor; it is negative below that. */
  public long roomBytes() {
    long free = disk.freeBytes();
    freeBytes.set(free);
    return Math.min(free, Long.MAX_VALUE / 2) - floorBytes;
  }

  /** The disk space that cold values leave free. */
  public long floorBytes() {
    return floorBytes;
  }

  /** False if the other directory is certainly on another file system. */
  public boolean mayShare(Disk other) {
    return disk.totalBytes() == other.totalBytes();
  }

  public String describe() {
    return disk.describe();
  }

  /** Counts a write in advance, because a disk can fill between two measurements. */
  private boolean take(long bytes) {
    if (!hasSpace(bytes)) {
      refuse(disk.describe() + " has " + (freeBytes.get() >> 20) + " MiB free");
      return false;
    }
    freeBytes.addAndGet(-bytes);
    return true;
  }

  private void refuse(String reason) {
    if (isFull.compareAndSet(false, true)) {
      log.warn("{}: values stay in memory, up to memory.max; free disk space", reason);
    }
  }

  private void refuse(IOException failure) {
    nextMeasurement = clock.monotonicNanos() + RETRY_NANOS;
    refuse(FileFailure.describe(failure));
  }

  @Override
  public @Nullable File create(long bytes, boolean isWritable) {
    if (isStopped || !take(isWritable ? bytes : 0)) {
      return null;
    }
    String name = names.incrementAndGet() + ".values";
    DiskFile file = null;
    try {
      file = disk.open(name);
      if (isWritable) {
        file.reserve(bytes); // A write to a mapping has no way to report a full disk.
      }
      return new MappedFile(file, file.map(bytes, isWritable), isWritable ? bytes : 0);
    } catch (IOException failed) {
      refuse(failed);
      discard(name, file);
      return null;
    }
  }

  private void discard(String name, @Nullable DiskFile file) {
    try {
      if (file != null) {
        file.close();
      }
      disk.delete(name);
    } catch (IOException failed) {
      fatal.accept(failed);
    }
  }

  @Override
  public boolean isBehind() {
    return unsyncedBytes.get() > unsyncedMax;
  }

  @Override
  public void catchUp() {
    for (MappedFile file : unsyncedFiles) {
      if (isBehind()) {
        file.sync();
      }
    }
  }

  private boolean deleteNext() {
    MappedFile file = unusedFiles.poll();
    if (file != null) {
      file.deleteNow();
    }
    return file != null;
  }

  /** Deletes the unused files without waiting for the other thread, and measures the disk anew. */
  void reclaim() {
    while (deleteNext()) {
      // Each call deletes one file.
    }
    nextMeasurement = clock.monotonicNanos();
  }

  /** Lets the calling thread wait for a moment; false if it cannot. */
  boolean pause() {
    return clock.pause(MEASURED_NANOS);
  }

  /** Stops the process; the caller throws the result. */
  ColdReadError stop(IOException failure) {
    fatal.accept(failure);
    return new ColdReadError(failure);
  }

  private void syncIfDue() {
    if (unsyncedBytes.get() > unsyncedMax / 8 && isSyncing.compareAndSet(false, true)) {
      thread.execute(this::syncNext);
    }
  }

  /** Syncs one file, so that the thread's other tasks run in between. */
  private void syncNext() {
    MappedFile file = unsyncedFiles.peek();
    if (file != null) {
      file.sync();
    }
    isSyncing.set(false);
    if (file != null) {
      syncIfDue();
    }
  }

  /** The disk space that the files take, including garbage. */
  public long diskBytes() {
    return diskBytes.sum();
  }

  public long writtenBytes() {
    return writtenBytes.sum();
  }

  /** The number of loads, including those that the page cache has served. */
  public long reads() {
    return reads.sum();
  }

  public long readBytes() {
    return readBytes.sum();
  }

  /** The time that threads have waited in loads. */
  public long readNanos() {
    return readNanos.sum();
  }

  private final class MappedFile implements File {
    private final DiskFile file;
    private final FileMapping mapping;
    private final AtomicLong unsynced = new AtomicLong();

    /** The bytes that are written through the mapping, until {@link #seal} counts them. */
    private long mappedBytes;

    private long size;
    private volatile boolean isSealed;
    private boolean isClosed;

    MappedFile(DiskFile file, FileMapping mapping, long mappedBytes) {
      this.file = file;
      this.mapping = mapping;
      this.mappedBytes = mappedBytes;
      grow(mappedBytes);
    }

    private void grow(long bytes) {
      size += bytes;
      diskBytes.add(bytes);
      writtenBytes.add(bytes);
    }

    @Override
    public long address() {
      return mapping.address();
    }

    @Override
    public boolean write(long from, long to, int count) {
      if (!take(count)) {
        return false;
      }
      try {
        file.write(NativeMemory.view(from, count), to - address());
      } catch (IOException failed) {
        refuse(failed);
        if (!(failed instanceof Disk.NoSpaceException)) {
          fatal.accept(failed);
        }
        return false;
      }
      grow(to - address() + count - size);
      dirtied(count);
      return true;
    }

    private void dirtied(long bytes) {
      unsyncedBytes.addAndGet(bytes);
      if (unsynced.getAndAdd(bytes) == 0) {
        unsyncedFiles.add(this);
      }
      syncIfDue();
    }

    @Override
    public void load(long address, int count) {
      long began = clock.monotonicNanos();
      try {
        mapping.load(address - address(), count);
      } catch (IOException failed) {
        throw stop(FileFailure.describe(failed));
      }
      reads.increment();
      readBytes.add(count);
      readNanos.add(clock.monotonicNanos() - began);
    }

    @Override
    public void prefetch(long address, long count) {
      mapping.prefetch(address - address(), count);
    }

    @Override
    public ColdReadError damaged(long address) {
      String place = disk.describe() + "/" + file.name() + " at byte " + (address - address());
      return stop("the cold value in " + place + " is damaged");
    }

    private ColdReadError stop(String reason) {
      IOException failure =
          new IOException(reason + "; check the disk, and restart: cold values are written again");
      return ColdDirectory.this.stop(failure);
    }

    @Override
    public void seal() {
      if (isSealed) {
        return;
      }
      if (mappedBytes > 0) {
        dirtied(mappedBytes);
        mappedBytes = 0;
      }
      isSealed = true;
      thread.execute(this::sync);
    }

    /** A second caller waits for the first, which slows a writer to the disk's speed. */
    synchronized void sync() {
      boolean isLast = isSealed;
      long bytes = unsynced.get();
      try {
        if (bytes > 0 && !isClosed && !isStopped) {
          syncUnlessFull();
        }
        if (isLast && !isClosed) {
          isClosed = true;
          file.close();
        }
      } catch (IOException failed) {
        fatal.accept(failed);
      }
      unsyncedFiles.remove(this);
      unsyncedBytes.addAndGet(-bytes);
      if (unsynced.addAndGet(-bytes) > 0 && !unsyncedFiles.contains(this)) {
        unsyncedFiles.add(this);
      }
    }

    /** Should the kernel drop the pages that it could not write, their hashes will show it. */
    private void syncUnlessFull() throws IOException {
      try {
        file.sync();
      } catch (Disk.NoSpaceException full) {
        refuse(full);
      }
    }

    @Override
    public void delete() {
      unusedFiles.add(this);
      thread.execute(ColdDirectory.this::deleteNext);
    }

    private synchronized void deleteNow() {
      mapping.close();
      discard(file.name(), isClosed ? null : file);
      isClosed = true;
      sync();
      diskBytes.add(-size);
    }
  }
}
