package io.pontoon.router.cluster.reply;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the keys of a router's transactions in flight, and admits transactions in the order of
 * their arrival. Keys count by their {@link #weight}. The last one admitted may exceed the bound,
 * so no transaction is too large. Shared by all loops, and thread-safe.
 */
@NullMarked
public final class KeyAllowance {
  /** The heap for each key of a transaction whose values are fetched or staged, about. */
  public static final long FETCHED_KEY_HEAP = 1536;

  /** A key's name is copied about a dozen times, so this many bytes take as much heap as a key. */
  private static final int NAME_BYTES_OF_KEY = 128;

  /** Nodes lock and release keys one by one, so more at once would only outlast the deadline. */
  private static final int KEYS_MAX = 1 << 16;

  private final long max;
  private final Queue<Object> line = new ConcurrentLinkedQueue<>();
  private final AtomicLong inFlight = new AtomicLong();
  private final AtomicLong successes = new AtomicLong();

  /** {@code heap} is the number of bytes that the keys may take. */
  public KeyAllowance(long heap) {
    this.max = Math.clamp(heap / FETCHED_KEY_HEAP, 1, KEYS_MAX);
  }

  /** The number of short keys that take as much heap as these keys with their names. */
  public static int weight(int keys, long nameBytes) {
    return keys + (int) (nameBytes / NAME_BYTES_OF_KEY);
  }

  /** Puts a transaction at the end of the line. */
  public void join(Object waiter) {
    line.add(waiter);
  }

  /** Removes a transaction that no longer waits. */
  public void leave(Object waiter) {
    line.remove(waiter);
  }

  /** Counts the keys of a transaction in the line if it may begin, and returns whether it may. */
  public boolean admits(Object waiter, int keys) {
    if (!waiter.equals(line.peek()) || inFlight.get() >= max) {
      return false;
    }
    // Only the first in the line adds keys, so it must do so before it leaves.
    inFlight.addAndGet(keys);
    line.remove();
    return true;
  }

  /** Stops counting the keys of an admitted transaction. */
  public void giveBack(int keys, boolean hasSucceeded) {
    inFlight.addAndGet(-keys);
    successes.addAndGet(hasSucceeded ? 1 : 0);
  }

  /** The number of transactions that have succeeded, which shows that the line moves. */
  public long successes() {
    return successes.get();
  }
}
