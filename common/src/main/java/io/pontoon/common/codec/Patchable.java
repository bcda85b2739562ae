package io.pontoon.common.codec;

import org.jspecify.annotations.NullMarked;

/** A {@link Packed} component that {@link RecordEdits} changes in part instead of replacing it. */
@NullMarked
public interface Patchable extends Packed {
  /**
   * Encodes the differences between this value and {@code before}, which must have the same class.
   */
  byte[] changesSince(Patchable before);

  /**
   * Applies the result of {@link #changesSince}.
   *
   * @throws IllegalArgumentException when the bytes are damaged
   */
  Patchable withChanges(byte[] changes);
}
