package io.pontoon.router.cluster.reply;

import io.pontoon.common.resp.RespWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * Composes one reply from the replies of several groups. A long reply refers to their arrays
 * instead of copying them, so it needs no more heap than the same reply from a single group.
 */
@NullMarked
public final class ReplyComposer {
  /** A reply is copied until it has this length. */
  private static final int COPIED_MAX = 128 << 10;

  /** The heap for a reference to a range. A shorter range is always copied. */
  private static final int SLICE_HEAP = 64;

  /** The bytes that a sink gets of a reply in slices. They include the first line. */
  private static final int HEAD_BYTES = 32;

  private final RespWriter copied;
  private final ArrayDeque<ByteBuffer> slices = new ArrayDeque<>(0);
  private int slicedBytes;

  /** Of these, the bytes that are copies. Their originals may stay on the heap too. */
  private int copiedBytes;

  /** {@code scratch} must be empty and have the client's protocol. It is empty again afterwards. */
  public ReplyComposer(RespWriter scratch) {
    this.copied = scratch;
  }

  /** The heap for each byte of the parts, if the reply is sent to this consumer. */
  public static int copiesFor(ReplyConsumer consumer) {
    return consumer.takesSlices() ? 1 : Math.max(2, consumer.copies(false));
  }

  /** The writer for headers and other short pieces. */
  public RespWriter writer() {
    return copied;
  }

  public int length() {
    return slicedBytes + copied.length();
  }

  public void add(byte[] reply) {
    add(reply, 0, reply.length);
  }

  /** Appends a range, whose bytes must not change afterwards. */
  @SuppressWarnings("ReferenceEquality") // Only ranges of the same array can be merged.
  public void add(byte[] from, int offset, int length) {
    ByteBuffer last = copied.length() == 0 ? slices.peekLast() : null;
    if (last != null && last.arrayOffset() + last.limit() == offset && last.array() == from) {
      last.limit(offset + length);
      slicedBytes += length;
    } else if (length < SLICE_HEAP || (slices.isEmpty() && length <= COPIED_MAX - length())) {
      copied.raw(from, offset, length);
    } else {
      endCopied();
      slices.add(ByteBuffer.wrap(from, offset, length));
      slicedBytes += length;
    }
  }

  private void endCopied() {
    if (copied.length() > 0) {
      slicedBytes += copied.length();
      copiedBytes += copied.length();
      slices.add(ByteBuffer.wrap(copied.take()));
    }
  }

  /** Ends the reply, and returns it in one array. */
  public byte[] toBytes() {
    return slices.isEmpty() ? copied.take() : end().read(slicedBytes);
  }

  /** Ends the reply and passes it to the sink, without a copy if the sink's consumer allows. */
  public void sendTo(ReplySink sink) {
    byte[] bytes;
    if (!slices.isEmpty() && sink.consumer().takesSlices()) {
      ReplySlices all = end();
      bytes = all.read(HEAD_BYTES);
      sink.consumer().continueWith(all);
    } else {
      bytes = toBytes();
    }
    sink.onReply(bytes, 0, bytes.length);
  }

  private ReplySlices end() {
    endCopied();
    return new ReplySlices(
        slices, slicedBytes, (long) slicedBytes + copiedBytes + (long) SLICE_HEAP * slices.size());
  }
}
