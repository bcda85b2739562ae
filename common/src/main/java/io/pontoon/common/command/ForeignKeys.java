package io.pontoon.common.command;

/**
 * What stands in the place of the keys that a command names and another group has. It is argument 2
 * of the internal row {@code with_staged}: for each argument of the command 4 bytes, the number of
 * a staged value or one of the constants.
 */
public final class ForeignKeys {
  /** The argument stays as it is. */
  public static final int OWN = -1;

  /** A key that is not there. */
  public static final int ABSENT = -2;

  /** A key that is there; what it holds does not matter. */
  public static final int PRESENT = -3;

  /** A key that is written in its own group, which also gives the reply: here it is OK. */
  public static final int WRITTEN = -4;

  /** The values that share one block of page IDs. */
  public static final int BLOCK_VALUES = 16_384;

  public static final int BLOCK_BITS = 8;

  /** Values that one transaction may stage; their numbers begin at 0. */
  public static final int VALUES_MAX = BLOCK_VALUES << BLOCK_BITS;

  private ForeignKeys() {}
}
