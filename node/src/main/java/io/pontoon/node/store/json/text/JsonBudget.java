package io.pontoon.node.store.json.text;

import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the time and the heap of one command. A step is about the time to visit one value. Both
 * counts depend only on the command and the document, so all replicas refuse the same commands.
 */
@NullMarked
public final class JsonBudget {
  private static final int BYTES_OF_STEP = 64;
  private static final int STEPS_OF_CHARGE = 4096;

  private final LongConsumer charge;
  private final long heapMax;
  private long uncharged;
  private long heap;

  /**
   * @param charge receives the steps in batches, and throws when they are too many
   */
  public JsonBudget(LongConsumer charge, long heapMax) {
    this.charge = charge;
    this.heapMax = heapMax;
  }

  /** A budget without limits, for work that is linear in the size of its input. */
  public static JsonBudget unlimited() {
    return new JsonBudget(steps -> {}, Long.MAX_VALUE);
  }

  public long heapLeft() {
    return heapMax - heap;
  }

  public void step(long steps) {
    uncharged += steps;
    if (uncharged >= STEPS_OF_CHARGE) {
      settle();
    }
  }

  /** Charges for scanning {@code bytes} bytes of a value whose visit has already been charged. */
  public void passed(long bytes) {
    step(bytes / BYTES_OF_STEP);
  }

  /** Charges for visiting one value and scanning {@code bytes} bytes of it. */
  public void scanned(long bytes) {
    step(1 + bytes / BYTES_OF_STEP);
  }

  /**
   * Passes the steps that have accumulated since the last batch to the command's charge callback.
   */
  public void settle() {
    long steps = uncharged;
    uncharged = 0;
    charge.accept(steps);
  }

  /**
   * Charges the time for a temporary copy of {@code bytes} bytes, and checks that the copy fits the
   * heap limit.
   */
  public void borrow(int bytes) {
    scanned(bytes);
    hold(bytes);
    hold(-bytes);
  }

  /**
   * Returns a longer copy of an array. The copy is counted instead of the original until {@link
   * #release}.
   */
  public long[] grow(long[] array, int length) {
    hold((long) Long.BYTES * length);
    release(array);
    return Arrays.copyOf(array, length);
  }

  public void release(long[] array) {
    hold(-(long) Long.BYTES * array.length);
  }

  /** Counts bytes that stay on the heap until the command ends; negative ones are released. */
  public void hold(long bytes) {
    heap += bytes;
    if (heap > heapMax) {
      throw JsonException.tooLarge(
          "ERR the command needs more than "
              + heapMax
              + " bytes of working memory; change fewer values at a time, or raise the nodes' heap"
              + " (-Xmx)");
    }
  }
}
