package io.pontoon.node.command.sketch;

import io.pontoon.common.command.LongMerge;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The type-specific part of a {@link LongMerge}: a partial result, which is passed between steps as
 * an encoded state.
 */
@NullMarked
interface Merger {
  /** The cost and size of merging a source; see {@link LongMerge.Step#INSPECT}. */
  record Size(long steps, long stateBytes, long compression) {}

  Size inspect(SketchValue source, long word);

  /** Starts the result from the destination, which is in argument {@code key}. */
  void begin(int key, long compression, long highest, boolean keepsOwn);

  /** Continues with the result of an earlier slice. */
  void resume(ByteBuffer state);

  void add(SketchValue source, long word);

  /** Adds what another group has exported. */
  void add(ByteBuffer state);

  /**
   * Prepares a source for the destination's group. Returns its state, or none if that of a later
   * source will include it.
   */
  byte[] export(SketchValue source, long word, boolean isLast);

  byte[] state();

  /** Writes the result to the destination in argument 0. */
  void store();

  /** The buffer for a state of this many numbers. */
  static ByteBuffer allocate(int numbers) {
    return ByteBuffer.allocate(1 + numbers * Long.BYTES).put(LongMerge.STATE);
  }
}
