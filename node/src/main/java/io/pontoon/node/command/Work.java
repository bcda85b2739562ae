package io.pontoon.node.command;

import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/**
 * A running estimate of the time that commands have taken, in steps of about one Lua instruction. A
 * write adds the same on every replica, so only the share of writes may decide anything.
 */
@NullMarked
public final class Work {
  /** What any command may take without counting: the size of an entry bounds their number. */
  public static final int STEPS_OF_COMMAND = 2_000;

  /** For looking up, adding or removing one element or key. */
  public static final int STEPS_OF_ELEMENT = 50;

  /** For passing one element in a scan, comparing two, or writing one to a reply. */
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

  /** A command has put a member into a sorted set, which costs far more than reading it. */
  public void addInsertion() {
    steps += STEPS_OF_INSERTION;
  }

  /** A command has touched so many bytes of the keyspace and examined so many elements. */
  public void add(long bytes, long elements) {
    steps += of(bytes, elements);
  }

  /** Adds the part of one command's steps that exceeds {@link #STEPS_OF_COMMAND}. */
  public void addExcess(long ofCommand) {
    steps += Math.max(0, ofCommand - STEPS_OF_COMMAND);
  }

  /** The steps for copying so many bytes and examining so many elements. */
  public static long of(long bytes, long elements) {
    return bytes / BYTES_OF_STEP + elements * STEPS_OF_ELEMENT;
  }

  /** The steps for using each argument once: its bytes are hashed or parsed, and copied. */
  public static long of(Args args) {
    long bytes = 0;
    for (int i = 0; i < args.count(); i++) {
      bytes += args.length(i);
    }
    return of(4 * bytes, args.count());
  }

  /** The steps for sorting so many elements. */
  public static long ofSorting(long count) {
    return count * (Long.SIZE - Long.numberOfLeadingZeros(count)) * STEPS_OF_VISIT;
  }
}
