package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/**
 * The protocol for fetching a reply that is too long for one frame, or for the router's {@link
 * InlineLimit}. The node holds the reply and says so with {@code Signal.InPieces}; the router
 * fetches it with {@link Frame#REPLY_FETCH}.
 */
@NullMarked
public final class LongReply {
  /** The length in bytes above which a reply is fetched in pieces. */
  public static final int FROM = 16 << 20;

  public static final int PIECE_BYTES = 1 << 20;

  /**
   * An offset value meaning that the router needs no more of the reply, or that the node no longer
   * has it.
   */
  public static final int GONE = -1;

  /** The error for a read whose reply its node cannot hold. */
  public static final String NO_ROOM =
      "BUSY unfetched large replies take as much memory as a node's heap (-Xmx); not executed, try"
          + " again";

  private LongReply() {}

  /**
   * The reply bytes that each lane may send unasked on this connection in one cycle. The lane holds
   * further replies for the router to fetch, unless they are short.
   */
  public record InlineLimit(int bytes) {
    /** The limit of a new connection. */
    public static final int NONE = Integer.MAX_VALUE;
  }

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

  /** The header before the bytes in a {@link Frame#REPLY_PIECE}. */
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
}
