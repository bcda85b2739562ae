package io.pontoon.node.store.memory;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Counts and frees the heap buffers that a keyspace's collections reuse. Each grows with the
 * longest element that it has held, and its content is valid for one command. Owned by the
 * keyspace's lane.
 */
@NullMarked
public final class ReusedBuffers {
  private final List<Runnable> shrinkers = new ArrayList<>();
  private long grownBytes;

  /** Registers an action that returns one buffer to its initial size. */
  public void add(Runnable shrinker) {
    shrinkers.add(shrinker);
  }

  /**
   * Counts the growth of a buffer whose array {@code old} is replaced by {@code next}, and returns
   * {@code next}.
   */
  public byte[] replace(byte[] old, byte[] next) {
    count(next.length - old.length);
    return next;
  }

  /** Counts a buffer's growth in bytes, which is negative if it has shrunk. */
  public void count(long bytes) {
    grownBytes += bytes;
  }

  public long grownBytes() {
    return grownBytes;
  }

  public void shrink() {
    if (grownBytes > 0) {
      shrinkers.forEach(Runnable::run);
    }
  }
}
