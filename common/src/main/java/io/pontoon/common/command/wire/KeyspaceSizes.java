package io.pontoon.common.command.wire;

import org.jspecify.annotations.NullMarked;

/**
 * The format of the internal command {@code private_sizes}. Its arguments are names of private
 * keyspaces, or identities of users, which stand for those users' retry sessions. The reply is one
 * array with the same number of integers for each name.
 */
@NullMarked
public final class KeyspaceSizes {
  /**
   * A first argument that asks for {@link #ALL_FIGURES} for each name, from cluster version 9 on.
   */
  public static final String DETAILED = "*";

  /** The length to which a longer user identity is truncated. */
  public static final int NAME_MAX = 128;

  /**
   * The position, among one name's integers in the reply, of the bytes used by keys, scripts and
   * indexes.
   */
  public static final int BYTES = 0;

  /** The position in the reply of a flag that is 1 if some keys are not counted yet. */
  public static final int INCOMPLETE = 1;

  /**
   * The position in the reply of the bytes that search indexes are expected to add once they have
   * read all keys.
   */
  public static final int PENDING = 2;

  /** The position in the reply of an upper bound on the bytes of the largest value. */
  public static final int LARGEST = 3;

  /** The position in the reply of the number of search indexes. */
  public static final int INDEXES = 4;

  public static final int BASIC_FIGURES = 2;
  public static final int ALL_FIGURES = 5;

  private KeyspaceSizes() {}
}
