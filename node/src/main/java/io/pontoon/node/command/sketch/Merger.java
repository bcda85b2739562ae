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

  /** Initializes the result of the merge from the destination sketch in argument {@code key}. */
  void begin(int key, long compression, long highest, boolean keepsOwn);

  /** Continues the merge from the partial result that an earlier step has encoded. */
  void resume(ByteBuffer state);

  void add(SketchValue source, long word);

  /**
   * Merges a source from another group into the result. {@code state} is what {@link #export} has
   * returned in that group.
   */
  void add(ByteBuffer state);

  /**
   * Encodes a source sketch, to be sent to the group that owns the destination. An implementation
   * may instead combine the sources. It then returns no bytes for each source but the last, and the
   * combined state for the last.
   */
  byte[] export(SketchValue source, long word, boolean isLast);

  byte[] state();

  /** Writes the result to the destination in argument 0. */
  void store();

  /** Allocates the buffer for an encoded state that holds {@code numbers} 64-bit values. */
  static ByteBuffer allocate(int numbers) {
    return ByteBuffer.allocate(1 + numbers * Long.BYTES).put(LongMerge.STATE);
  }
}
