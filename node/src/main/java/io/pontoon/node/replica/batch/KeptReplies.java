package io.pontoon.node.replica.batch;

import io.pontoon.node.store.memory.NativeBytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one batch while {@link Sessions} keep them. Long replies are stored off the heap.
 * They stay until their router's next batch, so every group of a node may hold megabytes of them.
 */
@NullMarked
final class KeptReplies {
  private static final int ON_HEAP_MAX = 4 << 10;
  private static final byte[] NONE = {};

  final long seq;
  final int count;
  final boolean alike;
  final int charge;
  final int length;
  private final byte[] onHeap;
  private final @Nullable NativeBytes offHeap;

  KeptReplies(Sessions.Recorded recorded) {
    seq = recorded.seq();
    count = recorded.count();
    alike = recorded.alike();
    charge = recorded.charge();
    length = recorded.replies().length;
    if (length <= ON_HEAP_MAX) {
      onHeap = recorded.replies();
      offHeap = null;
    } else {
      onHeap = NONE;
      offHeap = new NativeBytes(length);
      offHeap.write(0, recorded.replies(), 0, length);
    }
  }

  int heapBytes() {
    return onHeap.length;
  }

  byte[] bytes() {
    if (offHeap == null) {
      return onHeap;
    }
    byte[] copy = new byte[length];
    offHeap.read(0, copy, 0, length);
    return copy;
  }

  Sessions.Recorded recorded() {
    return new Sessions.Recorded(seq, count, alike, charge, bytes());
  }

  /** Frees the replies; they must not be read afterwards. */
  void release() {
    if (offHeap != null) {
      offHeap.release();
    }
  }
}
