package io.pontoon.ops.backup;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.tier.TierLimits;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.disk.DiskReserve;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a tool load more data than fits into its memory, by moving values to unnamed files as a node
 * with tiering does. Data below half the memory limit creates no file, and the disk may be full as
 * long as the data fits into memory.
 */
@NullMarked
public final class ScratchTier extends NodeTier {
  /** The space that is left for the tool's output, and for a node on the same disk. */
  private static final long FREE_BYTES_MIN = 64 << 20;

  /** Work with keyspaces that use the tier. It must close them, which frees their files. */
  public interface Work<T, E extends Exception> {
    T run(NodeTier tier) throws IOException, E;
  }

  private ScratchTier(TierLimits limits, ColdDirectory files) {
    super(limits, files);
  }

  /**
   * Runs the work, and returns its result.
   *
   * @throws IOException also if the directory's disk fails, or is full when memory is full too
   */
  public static <T, E extends Exception> T run(Path directory, long memoryBytes, Work<T, E> work)
      throws IOException, E {
    return run(directory, memoryBytes, AnnouncedReserves.OF_HOST, work);
  }

  static <T, E extends Exception> T run(
      Path directory, long memoryBytes, DiskReserve reserve, Work<T, E> work)
      throws IOException, E {
    return run(Disk.unnamed(directory), memoryBytes, reserve.bytesAt(directory), work);
  }

  static <T, E extends Exception> T run(
      Disk disk, long memoryBytes, long reservedBytes, Work<T, E> work) throws IOException, E {
    ScratchTier tier = open(disk, memoryBytes, reservedBytes);
    try {
      return work.run(tier);
    } catch (IOError failed) {
      throw new IOException(
          "cannot keep values in temporary files in %s: %s; name a directory with enough free space with --temp-dir"
              .formatted(disk.describe(), Objects.requireNonNull(failed.getCause()).getMessage()),
          failed);
    }
  }

  /** A tier for a process that keeps running. Its keyspaces throw {@link IOError} on a bad disk. */
  public static ScratchTier open(Path directory, long memoryBytes) throws IOException {
    return open(Disk.unnamed(directory), memoryBytes, AnnouncedReserves.OF_HOST.bytesAt(directory));
  }

  private static ScratchTier open(Disk disk, long memoryBytes, long reservedBytes)
      throws IOException {
    TierLimits limits = TierLimits.of(memoryBytes, Long.MAX_VALUE);
    return new ScratchTier(
        limits,
        ColdDirectory.open(
            disk,
            Runnable::run,
            Clock.system(),
            Math.max(FREE_BYTES_MIN, reservedBytes),
            limits.unsyncedMax(),
            failure -> stop(ErrorText.of(failure).replaceFirst("; .*", ""))));
  }

  /** Whether a sweep would free memory that is short, or the files' garbage. */
  public boolean needsSweep() {
    return files().hasSpace() && (isShort() || usage().collectableBytes() > 0);
  }

  /** A node refuses writes at this point. A tool cannot, and would be killed without a message. */
  @Override
  public void report(TierUsage before, TierUsage after) {
    super.report(before, after);
    long limit = limits().memoryMax();
    if (after.hotBytes() > before.hotBytes() && usage().hotBytes() > limit && files().isFull()) {
      stop(
          String.format(
              Locale.ROOT,
              "it is full or not writable, and the data exceeds %,d bytes of memory",
              limit));
    }
  }

  /** Throws an error, because a replay would take an exception for damaged data. */
  private static void stop(String reason) {
    throw new IOError(new IOException(reason));
  }
}
