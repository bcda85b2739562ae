package io.pontoon.common.env;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A file's bytes at a fixed address. They include what is later written to the file. */
@NullMarked
public interface FileMapping extends AutoCloseable {
  long address();

  /**
   * Reads a range from the disk unless it is cached. A thread that waits here does not delay the
   * JVM's safepoints, as it would in a page fault, and it gets an exception instead of a signal.
   */
  void load(long offset, int length) throws IOException;

  /** Starts reading a range from the disk, without waiting for it. */
  void prefetch(long offset, long length);

  /** Unmaps the file, after which its addresses must not be used. Any thread. */
  @Override
  void close();
}
