package io.pontoon.node.store;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A long array of bytes outside the heap, freed when its last user releases it. Only the part that
 * has been written is resident. Not thread-safe.
 */
@NullMarked
public final class NativeBytes {
  private final long address;
  private final int length;
  private int users = 1;

  public NativeBytes(int length) {
    this.address = NativeMemory.allocate(length);
    this.length = length;
  }

  public int length() {
    return length;
  }

  public void write(int at, byte[] from, int offset, int count) {
    NativeMemory.copyIn(from, offset, address(at, count), count);
  }

  public void read(int at, byte[] to, int offset, int count) {
    NativeMemory.copyOut(address(at, count), to, offset, count);
  }

  /** Gives a view of a range to {@code to}, which must not keep it. */
  public void writeTo(int at, int count, Consumer<ByteBuffer> to) {
    to.accept(NativeMemory.view(address(at, count), count));
  }

  /** The address of a range. Always checked: a mistake would access foreign memory. */
  long address(int at, int count) {
    if (users == 0) {
      throw new IllegalStateException("the bytes have been freed");
    }
    return address + Objects.checkFromIndexSize(at, count, length);
  }

  /** Adds a user, who must call {@link #release}. */
  public NativeBytes retain() {
    users++;
    return this;
  }

  public void release() {
    if (--users == 0) {
      NativeMemory.free(address);
    }
  }
}
