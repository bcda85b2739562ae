package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;

/**
 * Commands of one router for one group, the unit of retry and of exactly-once. Read from a {@link
 * Frame#CLIENT} frame by moving this cursor; one instance serves many batches.
 *
 * <p>{@code seq} 0 marks a batch of plain reads: it changes nothing and may be sent again freely;
 * in place of {@code session} and {@code acked} it carries its {@link ReadTerms}. Otherwise the
 * batches of a session have the sequence numbers 1, 2, 3 … and are applied in that order, each
 * once. {@code acked}: the router has the answers to this sequence number and all before it, so the
 * group may forget them. The number 1 opens a session. As nothing was answered before it, it says
 * in place of {@code acked} up to which log index the router knew the group when the session began:
 * it can only have been opened behind that. So when the group has forgotten none that was opened
 * there, this one is new; else what it carries may have been done, and it opens nothing. {@code
 * epoch}: the one in which the sender's map last moved a slot. From cluster version 11 on, the
 * upper half of that field is the stamp of a standby's run for which the batch may write, or 0.
 */
public final class ClientBatch {
  /**
   * A bit in the request ID of an ordered batch, which asks the leader to confirm its watches
   * before the commit. Nodes before 0.8.0 only echo it.
   */
  public static final long CONFIRM_WATCHES = 1L << 61;

  /** Bytes of a batch besides its commands. */
  public static final int HEADER = 4 + 8 + 8 + 8 + 8 + 8 + 4 + 4;

  /**
   * The longest command that travels in one frame and stands in one log entry: both must pass a
   * link and a disk in well less than an election timeout. Longer ones are uploaded in pieces.
   */
  public static final int COMMAND_MAX = (16 << 20) + (128 << 10);

  /** In place of the terms of reads: the payload is a {@link ReserveRequest}. */
  public static final long RESERVE = 0x40;

  /**
   * In place of the terms of reads: a round for groups of one lane follows in the same frame. The
   * payload is the number of its {@link #RESERVE} batches, which come first, and of its ordered
   * ones, four bytes each. The lane takes the ordered batches only if it can reserve all keys and
   * has taken the round whose request id is in {@code acked}, unless that is 0. Otherwise it drops
   * them, and replies to this header alone.
   */
  public static final long JOINT = 0x41;

  /**
   * Added to the terms of reads that need no particular log index: the replica marks the replies
   * whose keys have changed after the index in {@code acked}.
   */
  public static final long MARK_CHANGES = 0x80;

  /** The position of the stamp in the field of the epoch. */
  public static final int STAMP_SHIFT = 32;

  public static final long EPOCH_MASK = (1L << STAMP_SHIFT) - 1;

  private int group;
  private long requestId;
  private long epoch;
  private long session;
  private long seq;
  private long acked;
  private int count;
  private int length;

  /**
   * Appends a batch to the body of a {@link Frame#CLIENT} frame. {@code commands} are as {@code
   * CommandCodec} writes them.
   */
  public static void write(
      ByteBuf frame,
      int group,
      long requestId,
      long epoch,
      long session,
      long seq,
      long acked,
      int count,
      byte[] commands,
      int length) {
    frame
        .writeInt(group)
        .writeLong(requestId)
        .writeLong(epoch)
        .writeLong(session)
        .writeLong(seq)
        .writeLong(acked);
    frame.writeInt(count).writeInt(length).writeBytes(commands, 0, length);
  }

  /**
   * Moves to the next batch of the frame; its commands are the next {@link #length} bytes of {@code
   * body}, which the caller reads or skips.
   *
   * @throws IllegalArgumentException when the bytes cannot be a batch
   */
  public boolean next(ByteBuf body) {
    if (!body.isReadable()) {
      return false;
    }
    if (body.readableBytes() < HEADER) {
      throw new IllegalArgumentException("damaged batch: " + body.readableBytes() + " bytes left");
    }
    group = body.readInt();
    requestId = body.readLong();
    epoch = body.readLong();
    session = body.readLong();
    seq = body.readLong();
    acked = body.readLong();
    count = body.readInt();
    length = body.readInt();
    if (length < 0
        || length > body.readableBytes()
        || count < 0
        || count > length
        || seq < 0
        || acked < 0) {
      throw new IllegalArgumentException(
          "damaged batch: "
              + count
              + " commands in "
              + length
              + " bytes, "
              + body.readableBytes()
              + " left");
    }
    return true;
  }

  /** A cursor that stays at the current batch. */
  public ClientBatch copy() {
    ClientBatch copy = new ClientBatch();
    copy.group = group;
    copy.requestId = requestId;
    copy.epoch = epoch;
    copy.session = session;
    copy.seq = seq;
    copy.acked = acked;
    copy.count = count;
    copy.length = length;
    return copy;
  }

  public int group() {
    return group;
  }

  /**
   * Tells transmissions apart: a batch that is sent again has the same {@link #seq} and another
   * request id.
   */
  public long requestId() {
    return requestId;
  }

  /** The epoch of the map by which the router chose the group. */
  public long epoch() {
    return epoch & EPOCH_MASK;
  }

  /** The epoch together with the stamp, as the log stores it. */
  public long stampedEpoch() {
    return epoch;
  }

  public long session() {
    return session;
  }

  /**
   * Of a batch with {@link #seq} 0.
   *
   * @throws IllegalArgumentException when the bytes cannot be terms
   */
  public ReadTerms terms() {
    return ReadTerms.of(session & ~MARK_CHANGES, changedSince() < 0 ? acked : 0);
  }

  /** The index after which changes are to be marked, see {@link #MARK_CHANGES}; -1 for none. */
  public long changedSince() {
    return seq == 0 && (session & MARK_CHANGES) != 0 ? acked : -1;
  }

  public long seq() {
    return seq;
  }

  public long acked() {
    return acked;
  }

  public int count() {
    return count;
  }

  public int length() {
    return length;
  }
}
