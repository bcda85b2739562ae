package io.pontoon.router.cluster.reply;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The unread bytes of a reply that lies in several arrays. It is read once, from its beginning. */
@NullMarked
public final class ReplySlices {
  private final ArrayDeque<ByteBuffer> slices;
  private final long heap;
  private int remaining;

  ReplySlices(ArrayDeque<ByteBuffer> slices, int length, long heap) {
    this.heap = heap;
    this.slices = slices;
    this.remaining = length;
  }

  /** The array is kept, not copied. */
  public static ReplySlices of(byte[] reply) {
    return new ReplySlices(
        new ArrayDeque<>(List.of(ByteBuffer.wrap(reply))), reply.length, reply.length);
  }

  /** The heap that the reply takes until it has been read to its end. */
  public long heap() {
    return heap;
  }

  public int remaining() {
    return remaining;
  }

  /** Moves the next {@code count} bytes, at most those that remain, to the end of {@code to}. */
  public void read(ByteBuf to, int count) {
    remaining -= count;
    for (int left = count; left > 0; ) {
      ByteBuffer first = slices.getFirst();
      int length = Math.min(left, first.remaining());
      to.writeBytes(first.array(), first.arrayOffset() + first.position(), length);
      first.position(first.position() + length);
      left -= length;
      if (!first.hasRemaining()) {
        slices.removeFirst();
      }
    }
  }

  byte[] read(int count) {
    byte[] bytes = new byte[count];
    ByteBuf view = Unpooled.wrappedBuffer(bytes).clear();
    read(view, count);
    view.release();
    return bytes;
  }
}
