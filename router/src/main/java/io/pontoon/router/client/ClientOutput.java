package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Pushes;
import io.pontoon.router.request.ReplyQueue;
import io.pontoon.router.request.RouterLoop;

/** Writes one client's replies to its socket and counts the bytes that it has not read. */
final class ClientOutput {
  /** Bytes of replies that are made for a client that has gone; then its commands are dropped. */
  private static final int DROPPED_MAX = 4 << 20;

  private final Connections connections;
  private final RouterLoop loop;
  private final ChannelHandlerContext context;
  private long counted;
  private boolean discarded;
  private long dropped;

  ClientOutput(Connections connections, ChannelHandlerContext context) {
    this.connections = connections;
    this.loop = connections.loop();
    this.context = context;
  }

  /** Bytes in the channel's write buffer. */
  long unsent() {
    ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes();
  }

  /** Updates the sum over all clients; returns {@link #unsent}. */
  long count() {
    long now = unsent();
    if (now != counted) {
      loop.clients().unsentChanged(now - counted);
      counted = now;
    }
    return now;
  }

  /**
   * Writes all replies that are ready, {@code ready} bytes, and the pushes, if not null, at once.
   */
  void write(ReplyQueue replies, int ready, Pushes pushes) {
    byte[] gathered = connections.gatherRoom();
    int size = pushes == null ? ready : Math.toIntExact(ready + pushes.bytes());
    ByteBuf out = ready > 0 || pushes != null ? context.alloc().directBuffer(size) : null;
    int used = 0;
    for (PendingReply pendingReply = replies.poll();
        pendingReply != null;
        pendingReply = replies.poll()) {
      if (!pendingReply.silent) {
        int length = pendingReply.length;
        if (length > gathered.length - used) {
          out.writeBytes(gathered, 0, used);
          used = 0;
        }
        if (length > gathered.length) {
          out.writeBytes(pendingReply.reply, pendingReply.offset, length);
        } else {
          System.arraycopy(pendingReply.reply, pendingReply.offset, gathered, used, length);
          used += length;
        }
      }
      loop.recycle(pendingReply);
    }
    if (out != null) {
      out.writeBytes(gathered, 0, used);
      if (pushes != null) {
        pushes.writeTo(out::writeBytes);
      }
      loop.counters().bytesOut().add(out.readableBytes());
      context.writeAndFlush(out, context.voidPromise());
      count();
    }
  }

  /** The socket is closed: replies are to be dropped from now on. */
  void discard() {
    discarded = true;
  }

  boolean isDiscarded() {
    return discarded;
  }

  /** Drops the replies that are ready; returns false when there have been too many. */
  boolean drop(ReplyQueue replies) {
    for (PendingReply each = replies.poll(); each != null; each = replies.poll()) {
      dropped += each.length;
      loop.recycle(each);
    }
    return dropped <= DROPPED_MAX;
  }
}
