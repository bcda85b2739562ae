package io.pontoon.tests.sim.base;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.util.ArrayList;
import java.util.List;

/** Buffers on the heap, counted: what a run of a process has not given back shows at its end. */
public final class HeapBuffers extends AbstractByteBufAllocator {
  private static final int POOLED_BYTES_MIN = 1 << 10;
  private static final int POOLED_BYTES_MAX = 128 << 10;
  private static final int POOLED_MAX = 8;

  private long inUse;

  /**
   * The arrays that were freed last. Most frames are far shorter than their buffers, which are
   * expensive to clear. As in Netty's pool, a new buffer has an old one's content.
   */
  private final List<byte[]> pool = new ArrayList<>();

  private final class Counted extends UnpooledHeapByteBuf {
    Counted(int initialCapacity, int maxCapacity) {
      super(HeapBuffers.this, initialCapacity, maxCapacity);
    }

    @Override
    protected byte[] allocateArray(int initialCapacity) {
      inUse += initialCapacity;
      for (int i = pool.size() - 1; i >= 0 && initialCapacity >= POOLED_BYTES_MIN; i--) {
        if (pool.get(i).length == initialCapacity) {
          return pool.remove(i);
        }
      }
      return super.allocateArray(initialCapacity);
    }

    @Override
    protected void freeArray(byte[] array) {
      inUse -= array.length;
      if (array.length >= POOLED_BYTES_MIN && array.length <= POOLED_BYTES_MAX) {
        if (pool.size() == POOLED_MAX) {
          pool.removeFirst();
        }
        pool.add(array);
      }
    }
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return new Counted(initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return newHeapBuffer(initialCapacity, maxCapacity);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return false;
  }

  /** Bytes that nobody has given back. */
  public long inUse() {
    return inUse;
  }
}
