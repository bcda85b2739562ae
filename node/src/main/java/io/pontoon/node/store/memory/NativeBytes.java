package io.pontoon.node.store.memory;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A large, reference-counted byte array outside the heap. Only the part that has been written is
 * resident. A keyspace may hold one of the references, so that a long string is stored or sent
 * without being copied. Not thread-safe.
 */
@NullMarked
public final class NativeBytes {
  /** Spare room before and after the bytes, so that a part of them can become a cell in place. */
  private static final int MARGIN = NativeMemory.PAGE;

  /**
   * The keyspace can turn these bytes into a cell without copying them. It may then overwrite this
   * many leading bytes, even if other references to the bytes exist.
   */
  public static final int HEAD = 4 << 10;

  /** A block and its reference count. It is from the C library, unless a subclass maps a file. */
  public static class Block {
    public final long address;
    private int users = 1;

    protected Block(long address) {
      this.address = address;
    }

    public boolean isShared() {
      return users > 1;
    }

    Block retain() {
      users++;
      return this;
    }

    void release() {
      if (--users == 0) {
        free();
      }
    }

    /** Called before a range is read. */
    protected void load(long at, int count) {}

    protected void free() {
      NativeMemory.free(address);
    }
  }

  private final Block block;
  private final long address;
  private final int length;

  public NativeBytes(int length) {
    this.block = new Block(NativeMemory.allocate(length + 2L * MARGIN));
    this.address = block.address + MARGIN;
    this.length = length;
  }

  /** Wraps part of a block, on which the caller has already taken a reference. */
  public NativeBytes(Block block, long address, int length) {
    this.block = block;
    this.address = address;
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

  public Block block() {
    return block;
  }

  /**
   * The address of a range. The bounds are always checked, because a wrong range would access
   * unrelated memory.
   */
  public long address(int at, int count) {
    if (block.users == 0) {
      throw new IllegalStateException("the bytes have been freed");
    }
    long first = address + Objects.checkFromIndexSize(at, count, length);
    block.load(first, count);
    return first;
  }

  /** Adds a reference, which the caller must {@link #release}. */
  public NativeBytes retain() {
    block.retain();
    return this;
  }

  public void release() {
    block.release();
  }
}
