package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * In place of a reply that is too long for one frame: the node holds the reply, and the router
 * fetches it in pieces with {@link Frame#REPLY_FETCH}. No client sees this.
 *
 * @param id by which the replica that has replied knows it; replicas of other groups may use it too
 * @param length of the reply in bytes
 * @param ofWrite whether its command may have changed something
 * @param isString whether it is one bulk string
 */
@NullMarked
public record LongReply(long id, int length, boolean ofWrite, boolean isString) {
  /** Longer replies are fetched in pieces. */
  public static final int FROM = 16 << 20;

  public static final int PIECE_BYTES = 1 << 20;

  /** In place of an offset: the router needs no more of it, or the node no longer has it. */
  public static final int GONE = -1;

  private static final byte MARK = 29;
  private static final int BYTES = 1 + Long.BYTES + Integer.BYTES + 2;

  /** The body of a {@link Frame#REPLY_FETCH}. */
  public record Fetch(int group, long id, int offset, int count) {
    public static final int BYTES = Long.BYTES + 3 * Integer.BYTES;

    public ByteBuf write(ByteBuf to) {
      return to.writeInt(group).writeLong(id).writeInt(offset).writeInt(count);
    }

    /** Throws {@link IllegalArgumentException} for a damaged body. */
    public static Fetch read(ByteBuf body) {
      if (body.readableBytes() != BYTES) {
        throw new IllegalArgumentException("damaged request for a reply");
      }
      return new Fetch(
          body.readInt(),
          body.readLong(),
          body.readInt(),
          Math.clamp(body.readInt(), 0, PIECE_BYTES));
    }
  }

  /** What precedes the bytes in a {@link Frame#REPLY_PIECE}. */
  public record Piece(int group, long id, int offset) {
    public static final int BYTES = Long.BYTES + 2 * Integer.BYTES;

    public ByteBuf write(ByteBuf to) {
      return to.writeInt(group).writeLong(id).writeInt(offset);
    }

    /** Throws {@link IllegalArgumentException} for a damaged body. */
    public static Piece read(ByteBuf body) {
      if (body.readableBytes() < BYTES) {
        throw new IllegalArgumentException("damaged piece of a reply");
      }
      return new Piece(body.readInt(), body.readLong(), body.readInt());
    }
  }

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(MARK)
        .putLong(id)
        .putInt(length)
        .put((byte) (ofWrite ? 1 : 0))
        .put((byte) (isString ? 1 : 0))
        .array();
  }

  public static boolean is(byte[] reply, int offset, int length) {
    return length == BYTES && reply[offset] == MARK;
  }

  public static LongReply read(byte[] reply, int offset) {
    ByteBuffer from = ByteBuffer.wrap(reply, offset + 1, BYTES - 1);
    return new LongReply(from.getLong(), from.getInt(), from.get() != 0, from.get() != 0);
  }
}
