package io.pontoon.node.command;

import io.pontoon.node.distance.Sums;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Buffers that commands reuse, so that they allocate nothing. Their contents are valid for one
 * command.
 */
@NullMarked
public final class Scratch {
  private static final int SCRATCH_KEPT = 64 << 10; // the largest buffer that is reused

  private static final int FOUND_KEPT = 8 << 10;

  private static final int FIRST_BYTES = 1024;
  private static final int FIRST_FOUND = 64;

  private byte[] scratch = new byte[FIRST_BYTES];

  private long[] found = new long[FIRST_FOUND];

  private int foundCount;
  private @Nullable Sums sums;

  Scratch() {}

  /** A buffer of at least {@code size} bytes. The call invalidates the buffer returned before. */
  public byte[] bytes(int size) {
    if (size <= scratch.length) {
      return scratch;
    }
    byte[] larger = new byte[Math.max(size, (int) Math.min(scratch.length * 2L, SCRATCH_KEPT))];
    if (larger.length <= SCRATCH_KEPT) {
      scratch = larger;
    }
    return larger;
  }

  /** Computes distances between vectors, with the same results on every processor. */
  public Sums sums() {
    if (sums == null) {
      sums = new Sums();
    }
    return sums;
  }

  long grownBytes() {
    return scratch.length - FIRST_BYTES + (long) Long.BYTES * (found.length - FIRST_FOUND);
  }

  public void forgetFound() {
    foundCount = 0;
    if (found.length > FOUND_KEPT) {
      found = new long[FIRST_FOUND];
    }
  }

  public void addFound(long entry) {
    if (foundCount == found.length) {
      found = Arrays.copyOf(found, foundCount * 2);
    }
    found[foundCount++] = entry;
  }

  public int foundCount() {
    return foundCount;
  }

  public long found(int i) {
    return found[i];
  }
}
