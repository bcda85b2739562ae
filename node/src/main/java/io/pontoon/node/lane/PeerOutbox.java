package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.raft.Message;
import java.util.Arrays;

/**
 * Gathers the messages of all groups of a lane to each node in one cycle, heartbeats included, into
 * one frame per node.
 */
final class PeerOutbox {
  private static final int FRAME_BYTES = 2048;

  /** A frame is sent before it grows beyond this. */
  private static final int FULL_BYTES = 4 << 20;

  /** A message this long gets a frame of its own, of the right size. */
  private static final int LARGE_BYTES = 256 << 10;

  private final ByteBufAllocator allocator;
  private final PeerLinks links;
  private final LongAppends longOnes;
  private final CommitNotices commits;
  private ByteBuf[] frames = new ByteBuf[8];
  private int[] open = new int[8];
  private int openCount;
  private final SingleWriterCounter messages;

  /** {@code messages} counts all messages sent. */
  PeerOutbox(ByteBufAllocator allocator, PeerLinks links, SingleWriterCounter messages) {
    this.allocator = allocator;
    this.links = links;
    this.longOnes = new LongAppends(allocator, links);
    this.commits = new CommitNotices(allocator, links);
    this.messages = messages;
  }

  void add(int node, int group, Message added) {
    if (!links.isWritable(node)) {
      return; // the same as a message lost on the way, which Raft handles
    }
    if (added instanceof Message.Commit commit) {
      commits.add(node, group, commit);
      return;
    }
    Message message = longOnes.pass(node, group, added);
    if (message == null) {
      messages.increment();
      return;
    }
    if (node >= frames.length) {
      frames = Arrays.copyOf(frames, node * 2);
    }
    ByteBuf frame = frames[node];
    int size = RaftWire.sizeBound(message);
    if (frame != null && size > LARGE_BYTES) {
      links.send(node, Frame.finish(frame)); // short messages do not wait for long ones
      frame = Frame.begin(allocator, Frame.RAFT, size);
      frames[node] = frame;
    } else if (frame == null) {
      frame = Frame.begin(allocator, Frame.RAFT, Math.max(FRAME_BYTES, size));
      frames[node] = frame;
      if (openCount == open.length) {
        open = Arrays.copyOf(open, openCount * 2);
      }
      open[openCount++] = node;
    }
    RaftWire.write(frame, group, message);
    messages.increment();
    if (size > LARGE_BYTES || frame.readableBytes() > FULL_BYTES) {
      frames[node] = null;
      links.send(node, Frame.finish(frame));
    }
  }

  void flush() {
    for (int i = 0; i < openCount; i++) {
      ByteBuf frame = frames[open[i]];
      if (frame != null) {
        frames[open[i]] = null;
        links.send(open[i], Frame.finish(frame));
      }
    }
    openCount = 0;
    messages.add(commits.flush());
    longOnes.flush();
  }
}
