package io.pontoon.node.store.memory;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The store's port to mapped scratch files, which no restart reads. All keyspaces of a process
 * share it, and each file belongs to one of them.
 */
@NullMarked
public interface ColdFiles {
  /**
   * The unused bytes at both ends of a file. Code that reads whole words may read a little beyond a
   * value, as it can in a cell.
   */
  int MARGIN = 64;

  /** One file. Positions in it are given as addresses of its mapping. */
  interface File {
    long address();

    /** Copies bytes from memory to the file; returns false if the disk does not take them. */
    boolean write(long from, long to, int count);

    /**
     * Waits until a range is in memory.
     *
     * @throws ColdReadError if the disk fails
     */
    void load(long address, int count);

    /** Starts reading a range, without waiting for it. */
    void prefetch(long address, long count);

    /** Reports that the value at this address has a wrong hash; the caller throws the result. */
    ColdReadError damaged(long address);

    /** Declares that the file is complete, so that it needs no descriptor once it is synced. */
    void seal();

    /** Deletes the file, after which its addresses must not be used. */
    void delete();
  }

  /**
   * Creates a file; returns null if the disk does not take it.
   *
   * @param isWritable whether it is written through its mapping, instead of by {@link File#write}
   */
  @Nullable File create(long bytes, boolean isWritable);

  /** Whether so much is waiting to be synced that a writer must call {@link #catchUp}. */
  boolean isBehind();

  /** Waits for the disk until it is no longer behind. */
  void catchUp();
}
