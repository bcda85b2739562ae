package io.pontoon.common.env;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The space of a directory's file system. Files on tmpfs take the memory of the machine or
 * container, so that memory bounds the space there, whatever size the file system reports.
 * Thread-safe.
 */
@NullMarked
public final class DirectorySpace {
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

  /**
   * The memory that files may not take. A node refuses writes when the machine has less than this
   * left, and only a short disk makes it free its log.
   */
  static final long MEMORY_KEPT = 112 << 20;

  private final File directory;

  /** Null for a file system on a disk. */
  private final @Nullable LongSupplier freeMemory;

  DirectorySpace(Path directory, @Nullable LongSupplier freeMemory) {
    this.directory = directory.toFile();
    this.freeMemory = freeMemory;
  }

  static DirectorySpace of(Path directory) {
    return new DirectorySpace(
        directory, isInMemory(directory) ? new SystemMemory(Path.of("/"))::freeBytes : null);
  }

  /** Whether the directory's files take memory that the kernel cannot reclaim. */
  public static boolean isInMemory(Path directory) {
    try {
      return IN_MEMORY.contains(Files.getFileStore(directory).type());
    } catch (IOException unknown) {
      return false; // Some containers hide the mount table.
    }
  }

  long freeBytes() {
    if (freeMemory == null) {
      return directory.getUsableSpace();
    }
    long memory = Math.max(0, freeMemory.getAsLong() - MEMORY_KEPT);
    // A file system in memory that has no size limit reports a size of 0.
    return directory.getTotalSpace() == 0 ? memory : Math.min(directory.getUsableSpace(), memory);
  }

  long totalBytes() {
    long total = directory.getTotalSpace();
    return freeMemory == null ? total : total - directory.getUsableSpace() + freeBytes();
  }
}
