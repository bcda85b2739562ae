package io.pontoon.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * A running estimate of the time that commands have taken, in steps of about one Lua instruction. A
 * write adds the same on every replica, so only the share of writes may decide anything.
 */
@NullMarked
public final class Work {
  private static final int BYTES_OF_STEP = 16;
  private static final int STEPS_OF_ELEMENT = 50;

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
    steps += bytes / BYTES_OF_STEP + elements * STEPS_OF_ELEMENT;
  }
}
