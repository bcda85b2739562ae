package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** Compares top-k sketches. Their counts depend on random numbers that Redis does not replicate. */
@NullMarked
final class TopKTransfer extends ModuleTransfer {
  private static final int ENTRY_BYTES = 24;
  private static final int COUNT = 16;

  TopKTransfer() {
    super(ModuleType.TOP_K);
  }

  /** Adds k, the width, the depth and the decay. */
  @Override
  void summarize(ModuleInput fields, Digest content) {
    content.add(fields.readBits(), fields.readBits(), fields.readBits(), fields.readBits());
  }

  /** Adds the buckets, the heap's counts and the items. Redis also dumps the items' addresses. */
  @Override
  void summarizeUnreplicated(ModuleInput fields, Digest state) {
    state.add(fields.readString());
    ByteBuffer heap = ByteBuffer.wrap(fields.readString());
    for (int at = 0; at + ENTRY_BYTES <= heap.capacity(); at += ENTRY_BYTES) {
      state.add(at, heap.getInt(at + COUNT), fields.readString());
    }
  }
}
