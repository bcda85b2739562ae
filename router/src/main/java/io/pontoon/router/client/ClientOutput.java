package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplySlices;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Pushes;
import io.pontoon.router.request.ReplyQueue;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.state.ClientState;
import java.util.ArrayDeque;

/** Writes one client's replies to its socket and counts the bytes that it has not read. */
final class ClientOutput {
  /** Bytes of replies that are made for a client that has gone; then its commands are dropped. */
  private static final int DROPPED_MAX = 4 << 20;

  private static final int PIECE_BYTES = 512 << 10;
  private static final int STUCK_BYTES = 64 << 10;

  private final Connections connections;
  private final RouterLoop loop;
  private final ChannelHandlerContext context;
  private final Runnable drained;

  /**
   * Long replies, which stay on the heap, and what follows them. They go to the socket piece by
   * piece, as it takes them.
   */
  private final ArrayDeque<Unsent> backlog = new ArrayDeque<>(0);

  private long backlogBytes;

  /** Of these, the bytes of replies that are exempt from the limits on output buffers. */
  private long longBytes;

  private sealed interface Unsent {}

  private record Buffered(ByteBuf bytes) implements Unsent {}

  /** {@code heap} is taken from {@link LargeLimits} until the last piece has been written. */
  private record OnHeap(ReplySlices reply, long heap, boolean isExempt) implements Unsent {}

  private boolean writing;
  private long counted;

  /** When the socket last took bytes, or the output began to pile up. */
  private long movedAt;

  /** How much of its present buffer the socket had taken at the last {@link #isStuck}. */
  private long seenProgress;

  private boolean discarded;
  private long dropped;

  ClientOutput(Connections connections, ChannelHandlerContext context, Runnable drained) {
    this.drained = drained;
    this.connections = connections;
    this.loop = connections.loop();
    this.context = context;
  }

  /** Bytes that the socket has not taken. */
  long unsent() {
    ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
    return backlogBytes + (buffer == null ? 0 : buffer.totalPendingWriteBytes());
  }

  /** Bytes of exempt replies, unsent or ready. One that no frame could carry is never too long. */
  long longBytes(ReplyQueue replies) {
    return longBytes + replies.readyLongBytes(LongReply.FROM);
  }

  /** Whether it holds heap for a reply that does not count for {@code maxmemory-clients}. */
  boolean hasLongReply() {
    return longBytes > 0;
  }

  boolean hasBacklog() {
    return !backlog.isEmpty();
  }

  /** Updates the sum over all clients; returns {@link #unsent}. */
  long count() {
    long now = unsent() - longBytes;
    if (now != counted) {
      movedAt = now < counted || counted == 0 ? loop.now() : movedAt;
      loop.clients().unsentChanged(now - counted);
      loop.clusterClient().large().outputChanged(now - counted);
      counted = now;
    }
    return now;
  }

  /** Whether the client has much to read, and has read nothing for so many nanoseconds. */
  boolean isStuck(long now, long nanos) {
    ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
    long progress = buffer == null ? 0 : buffer.currentProgress();
    movedAt = progress == seenProgress ? movedAt : now; // A slow link needs long for one piece.
    seenProgress = progress;
    return count() + longBytes > STUCK_BYTES && now - movedAt > nanos;
  }

  /**
   * Writes all replies that are ready, {@code ready} bytes, and the pushes, if not null, at once.
   */
  void write(ClientState client, ReplyQueue replies, long ready, Pushes pushes) {
    if (unsent() == 0) {
      client.caughtUpNanos = loop.now();
    }
    byte[] gathered = connections.gatherRoom();
    long copied = ready > gathered.length ? ready - replies.readyLongBytes(0) : ready;
    int size = Math.toIntExact(pushes == null ? copied : copied + pushes.bytes());
    ByteBuf out = ready > 0 || pushes != null ? context.alloc().directBuffer(size) : null;
    int used = 0;
    for (PendingReply pendingReply = replies.poll();
        pendingReply != null;
        pendingReply = replies.poll()) {
      if (!pendingReply.silent) {
        int length = pendingReply.length;
        if (pendingReply.isLong() || length > gathered.length - used) {
          out.writeBytes(gathered, 0, used);
          used = 0;
        }
        if (pendingReply.isLong()) {
          send(out.readRetainedSlice(out.readableBytes()));
          client.bytesOut += pendingReply.totalLength();
          sendLong(pendingReply);
        } else if (length > gathered.length) {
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
      client.bytesOut += out.writerIndex();
      send(out);
      count();
    }
  }

  private void send(ByteBuf bytes) {
    loop.counters().socketWrites.increment();
    loop.counters().bytesOut().add(bytes.readableBytes());
    if (backlog.isEmpty()) {
      context.writeAndFlush(bytes, context.voidPromise());
    } else {
      backlog.add(new Buffered(bytes));
      backlogBytes += bytes.readableBytes();
    }
  }

  private void sendLong(PendingReply pendingReply) {
    boolean isExempt = pendingReply.totalLength() > LongReply.FROM;
    ReplySlices reply = pendingReply.rest;
    if (reply == null) {
      reply = ReplySlices.of(pendingReply.reply);
    } else {
      ByteBuf head = context.alloc().directBuffer(pendingReply.length);
      send(head.writeBytes(pendingReply.reply, pendingReply.offset, pendingReply.length));
    }
    loop.counters().socketWrites.increment();
    loop.counters().bytesOut().add(reply.remaining());
    backlog.add(new OnHeap(reply, pendingReply.takenHeap, isExempt));
    pendingReply.takenHeap = 0;
    backlogBytes += reply.remaining();
    longBytes += isExempt ? reply.remaining() : 0;
    writeNext();
  }

  /** Writes one piece of the backlog, and the next in a later turn of the loop. */
  private void writeNext() {
    if (writing || backlog.isEmpty()) {
      return;
    }
    ByteBuf piece = nextPiece(backlog.getFirst());
    backlogBytes -= piece.readableBytes();
    writing = true;
    context
        .writeAndFlush(piece)
        .addListener(written -> loop.scheduler().executeLast(() -> written(written.isSuccess())));
  }

  private ByteBuf nextPiece(Unsent first) {
    ByteBuf piece;
    int left;
    switch (first) {
      case Buffered(ByteBuf bytes) -> {
        piece = bytes.readRetainedSlice(Math.min(PIECE_BYTES, bytes.readableBytes()));
        left = bytes.readableBytes();
      }
      case OnHeap(ReplySlices reply, long _, boolean isExempt) -> {
        int count = Math.min(PIECE_BYTES, reply.remaining());
        piece = context.alloc().directBuffer(count);
        reply.read(piece, count);
        longBytes -= isExempt ? count : 0;
        left = reply.remaining();
      }
    }
    if (left == 0) {
      free(backlog.remove());
    }
    return piece;
  }

  private void written(boolean success) {
    writing = false;
    movedAt = loop.now();
    if (success) {
      writeNext();
    } else {
      dropBacklog();
    }
    count();
    if (backlog.isEmpty()) {
      drained.run();
    }
  }

  private void free(Unsent unsent) {
    switch (unsent) {
      case Buffered buffered -> buffered.bytes().release();
      case OnHeap onHeap -> loop.clusterClient().large().giveBack(onHeap.heap());
    }
  }

  void dropBacklog() {
    backlog.forEach(this::free);
    backlog.clear();
    backlogBytes = 0;
    longBytes = 0;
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
      dropped += each.totalLength();
      loop.recycle(each);
    }
    return dropped <= DROPPED_MAX;
  }
}
