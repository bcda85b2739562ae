package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.raft.Message;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Combines the commit indexes that a lane's groups announce at a tick into one message for each
 * node. A {@code COMMITS} frame is a list of group (4 bytes), from (4), to (4), term (8), index
 * (8).
 */
@NullMarked
public final class CommitNotices {
  public static final int BYTES = 4 + 4 + 4 + 8 + 8;

  private final ByteBufAllocator allocator;
  private final PeerLinks links;
  private final Map<Integer, ByteBuf> frames = new TreeMap<>();

  public CommitNotices(ByteBufAllocator allocator, PeerLinks links) {
    this.allocator = allocator;
    this.links = links;
  }

  public void add(int node, int group, Message.Commit commit) {
    frames
        .computeIfAbsent(node, _ -> Frame.begin(allocator, Frame.COMMITS, 8 * BYTES))
        .writeInt(group)
        .writeInt(commit.from())
        .writeInt(commit.to())
        .writeLong(commit.term())
        .writeLong(commit.index());
  }

  /** Returns the number of messages sent. */
  public int flush() {
    int count = frames.size();
    if (count > 0) {
      frames.forEach((node, frame) -> links.send(node, Frame.finish(frame)));
      frames.clear();
    }
    return count;
  }

  /**
   * Reads the next notice of a frame.
   *
   * @throws IllegalArgumentException when the frame ends within it
   */
  public static Message.Commit read(ByteBuf in) {
    if (in.readableBytes() < BYTES) {
      throw new IllegalArgumentException("damaged commit notice: " + in.readableBytes() + " bytes");
    }
    in.skipBytes(4);
    return new Message.Commit(in.readInt(), in.readInt(), in.readLong(), in.readLong());
  }
}
