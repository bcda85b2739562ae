package io.pontoon.node.command;

import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/**
 * A running estimate of the time that commands have taken, in steps of about one Lua instruction.
 * Only writes add the same amount on every replica, so replicated decisions may depend only on the
 * steps that writes add.
 */
@NullMarked
public final class Work {
  /**
   * The steps of each command that {@link #addExcess} does not count. A log entry's size already
   * limits the number of its commands.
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
