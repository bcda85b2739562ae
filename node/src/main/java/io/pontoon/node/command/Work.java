package io.pontoon.node.command;

import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/**
 * A running estimate of the time that commands have taken. The unit is a step, which takes about as
 * long as one Lua instruction. A write adds the same number of steps on every replica, but a read
 * does not. So replicated decisions may depend only on the steps of writes.
 */
@NullMarked
public final class Work {
  /**
   * The number of steps that each command may take without being counted by {@link #addExcess}.
   * Cheap commands need no counting, because the size of a log entry already limits their number.
   */
  public static final int STEPS_OF_COMMAND = 2_000;

  /** The cost in steps of looking up, adding or removing one element or key. */
  public static final int STEPS_OF_ELEMENT = 50;

  /**
   * The cost in steps of visiting one element in a scan, comparing two, or writing one to a reply.
   */
  public static final int STEPS_OF_VISIT = 10;

  private static final int BYTES_OF_STEP = 16;

  private static final int STEPS_OF_INSERTION = 250;

  private long steps;

  public long steps() {
    return steps;
  }

  public void add(long more) {
    steps += more;
  }

  /** Counts an insertion into a sorted set, which costs far more than reading the member. */
  public void addInsertion() {
    steps += STEPS_OF_INSERTION;
  }

  /** Counts the keyspace bytes that a command has touched and the elements that it has examined. */
  public void add(long bytes, long elements) {
    steps += of(bytes, elements);
  }

  /** Adds the amount by which one command's steps exceed {@link #STEPS_OF_COMMAND}. */
  public void addExcess(long ofCommand) {
    steps += Math.max(0, ofCommand - STEPS_OF_COMMAND);
  }

  /** The estimated cost in steps of copying {@code bytes} and examining {@code elements}. */
  public static long of(long bytes, long elements) {
    return bytes / BYTES_OF_STEP + elements * STEPS_OF_ELEMENT;
  }

  /**
   * The estimated cost in steps of using each argument once: hashing or parsing its bytes, and
   * copying them.
   */
  public static long of(Args args) {
    long bytes = 0;
    for (int i = 0; i < args.count(); i++) {
      bytes += args.length(i);
    }
    return of(4 * bytes, args.count());
  }

  /** The estimated cost in steps of sorting {@code count} elements. */
  public static long ofSorting(long count) {
    return count * (Long.SIZE - Long.numberOfLeadingZeros(count)) * STEPS_OF_VISIT;
  }
}
