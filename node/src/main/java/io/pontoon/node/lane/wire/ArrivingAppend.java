package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Message.Append;
import java.util.List;

/**
 * An Append that comes in pieces, as {@link LongAppends} sends them. Term and index of an entry say
 * what its bytes are, so it does no harm when some come twice, or from another leader.
 */
public final class ArrivingAppend {
  private final long term;
  private final long index;
  private final byte[] payload;
  private int arrivedBytes;
  private RaftWire.Piece latest;

  private ArrivingAppend(RaftWire.Piece first) {
    this.term = first.entryTerm();
    this.index = first.message().previousIndex() + 1;
    this.payload = new byte[first.length()];
  }

  /**
   * Takes the next piece.
   *
   * @param known what has come for its group so far, or null
   * @return what has come by now; null when the beginning is missing
   * @throws IllegalArgumentException when the bytes cannot be a piece
   */
  public static ArrivingAppend take(ArrivingAppend known, ByteBuf in) {
    RaftWire.Piece piece = RaftWire.readPiece(in);
    boolean more = known != null && known.isOf(piece);
    if (!more && piece.offset() > 0) {
      return known;
    }
    ArrivingAppend arriving = more ? known : new ArrivingAppend(piece);
    int bytes = in.readableBytes();
    if (piece.offset() == arriving.arrivedBytes) {
      in.readBytes(arriving.payload, piece.offset(), bytes);
      arriving.arrivedBytes += bytes;
      arriving.latest = piece;
    }
    return arriving;
  }

  private boolean isOf(RaftWire.Piece piece) {
    return piece.entryTerm() == term
        && piece.message().previousIndex() + 1 == index
        && piece.length() == payload.length;
  }

  /** The message, once all of it is here; null before. */
  public Append whole() {
    if (arrivedBytes < payload.length) {
      return null;
    }
    Append m = latest.message();
    Entry entry = new Entry(term, index, Entry.Kind.COMMANDS, payload);
    return new Append(
        m.from(),
        m.to(),
        m.term(),
        m.previousIndex(),
        m.previousTerm(),
        List.of(entry),
        m.commit(),
        m.round());
  }
}
