package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.pontoon.node.snapshot.SnapshotId;

/**
 * A chunk of a snapshot's file, from the leader to a follower; one without bytes is an offer, which
 * asks how much of that very file the follower has already.
 *
 * @param from the leader's replica id
 * @param to the follower's
 * @param term the leader's term
 * @param fingerprint of the file
 * @param size of the whole file
 * @param offset of this chunk
 */
public record SnapshotChunk(
    int from,
    int to,
    long term,
    SnapshotId id,
    long fingerprint,
    long size,
    long offset,
    byte[] bytes) {
  public static final int BYTES_MAX = 256 << 10;
  public static final int HEADER = 4 + 4 + 4 + 8 + 8 + 8 + 8 + 8 + 8 + 4;
  private static final byte[] NOTHING = {};

  public static SnapshotChunk offer(
      int from, int to, long term, SnapshotId id, long fingerprint, long size) {
    return new SnapshotChunk(from, to, term, id, fingerprint, size, 0, NOTHING);
  }

  public boolean isOffer() {
    return bytes.length == 0;
  }

  public void write(ByteBuf out) {
    out.writeInt(id.group())
        .writeInt(from)
        .writeInt(to)
        .writeLong(term)
        .writeLong(id.index())
        .writeLong(id.term());
    out.writeLong(fingerprint)
        .writeLong(size)
        .writeLong(offset)
        .writeInt(bytes.length)
        .writeBytes(bytes);
  }

  public static SnapshotChunk read(ByteBuf in) {
    if (in.readableBytes() < HEADER) {
      throw new IllegalArgumentException("damaged snapshot chunk");
    }
    int group = in.readInt();
    int from = in.readInt();
    int to = in.readInt();
    long term = in.readLong();
    SnapshotId id = new SnapshotId(group, in.readLong(), in.readLong());
    long fingerprint = in.readLong();
    long size = in.readLong();
    long offset = in.readLong();
    int length = in.readInt();
    if (length < 0
        || length > BYTES_MAX
        || length != in.readableBytes()
        || offset < 0
        || offset > size - length) {
      throw new IllegalArgumentException(
          "damaged snapshot chunk: " + length + " bytes at " + offset + " of " + size);
    }
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return new SnapshotChunk(from, to, term, id, fingerprint, size, offset, bytes);
  }

  /**
   * The follower's progress.
   *
   * @param position bytes stored; the next chunk begins there
   */
  public record Reply(SnapshotId id, int follower, long position, State state) {
    /** The order is that of the wire. */
    public enum State {
      /** Stored up to the position. */
      GOING_ON,
      /** Stored up to the position, and later chunks were lost: continue from there. */
      GO_ON_FROM,
      /** Too many other snapshots are being received: offer it again later. */
      LATER,
      /** Completely received and being loaded. */
      LOADING,
      /** Installed: it is the follower's state now. */
      ARRIVED,
      /** The transfer failed. */
      FAILED
    }

    public Reply {
      if (position < 0) {
        throw new IllegalArgumentException("stored up to " + position);
      }
    }
  }
}
