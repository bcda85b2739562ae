package io.pontoon.common.command.wire;

import org.jspecify.annotations.NullMarked;

/**
 * The format of the internal command {@code private_sizes}. Its arguments are names of private
 * keyspaces, or identities of users, which represent their retry sessions. The reply is one array
 * with the same number of integers for each name.
 */
@NullMarked
public final class KeyspaceSizes {
  /** As the first argument, from cluster version 9, it asks for {@link #ALL_FIGURES}. */
  public static final String DETAILED = "*";

  /** A longer identity is cut to this length. */
  public static final int NAME_MAX = 128;

  /** The index of the figure for the bytes of keys, scripts and indexes. */
  public static final int BYTES = 0;

  /** The index of a figure that is 1 if some keys are not counted yet. */
  public static final int INCOMPLETE = 1;

  /**
   * The index of the figure for the bytes that indexes are expected to add when they have read all
   * keys.
   */
  public static final int PENDING = 2;

  /** The index of an upper bound on the bytes of the largest value. */
  public static final int LARGEST = 3;

  /** The index of the number of search indexes. */
  public static final int INDEXES = 4;

  public static final int BASIC_FIGURES = 2;
  public static final int ALL_FIGURES = 5;

  private KeyspaceSizes() {}
}
