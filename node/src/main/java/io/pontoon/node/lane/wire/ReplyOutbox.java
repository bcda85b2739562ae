package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.replica.batch.BatchReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Gathers the replies of all replicas of a lane to each router in one cycle into one frame per
 * router. Each reply carries the lane's load, so that routers can choose between replicas.
 */
public final class ReplyOutbox {
  private static final int FRAME_BYTES = 4096;
  private static final int FULL_BYTES = 4 << 20;

  /** A reply this long gets a frame of its own, of the right size. */
  private static final int LARGE_BYTES = 256 << 10;

  private static final byte[] NOTHING = {};

  private final IntSupplier inboxSize;
  private final List<Router> unsent = new ArrayList<>();

  /** Batches that the lane's replicas have accepted and not yet replied to. */
  private int pending;

  /** {@code inboxSize}: how many messages wait in the lane's inbox, which are part of its load. */
  public ReplyOutbox(IntSupplier inboxSize) {
    this.inboxSize = inboxSize;
  }

  /** For a new connection to a router. Any thread. */
  public Router router(PeerChannel channel) {
    return new Router(channel);
  }

  /** A replica has accepted a batch; its reply may already have been gathered. */
  public void accepted() {
    pending++;
  }

  /** Sends all frames. */
  public void flush() {
    for (int i = 0; i < unsent.size(); i++) {
      unsent.get(i).flush();
    }
    unsent.clear();
  }

  /** The replies to one router. */
  public final class Router implements BatchReply.Sink {
    private final PeerChannel channel;
    private ByteBuf frame;
    private long jointRound;
    private long sentInCycle;

    /** The lane that reads the connection sets it. */
    private volatile int inlineLimit = LongReply.InlineLimit.NONE;

    private Router(PeerChannel channel) {
      this.channel = channel;
    }

    /** Any thread. */
    public void limitInline(int bytes) {
      inlineLimit = bytes;
    }

    @Override
    public int inlineRoom() {
      return Math.clamp(inlineLimit - sentInCycle, 0, Integer.MAX_VALUE);
    }

    /** The request id of the latest joint round that the lane has taken from this connection. */
    public long jointRound() {
      return jointRound;
    }

    public void tookJointRound(long requestId) {
      jointRound = requestId;
    }

    @Override
    public void reply(BatchReply reply) {
      if (reply.status() != Status.LOGGED
          && reply.requestId() != ReplyBatch.LATE
          && reply.requestId() != ReplyBatch.NOTICES) {
        pending--;
      }
      if (!channel.isOpen()) {
        return; // the router sends the batch again, to another node, and the session knows whether
        // it was applied
      }
      int size = ReplyBatch.HEADER + reply.length();
      sentInCycle += size;
      if (frame != null && size > LARGE_BYTES) {
        send(); // short replies do not wait for long ones
        frame = Frame.begin(channel.alloc(), Frame.REPLY, size);
      } else if (frame == null) {
        frame = Frame.begin(channel.alloc(), Frame.REPLY, Math.max(FRAME_BYTES, size));
        unsent.add(this);
      }
      ReplyBatch.write(
          frame,
          reply.group(),
          reply.requestId(),
          reply.status(),
          reply.hint(),
          reply.index(),
          reply.lagMillis(),
          Math.max(pending, 0) + inboxSize.getAsInt(),
          reply.leads(),
          reply.count(),
          reply.bytes(),
          0,
          reply.length());
      if (size > LARGE_BYTES || frame.readableBytes() > FULL_BYTES) {
        send();
      }
    }

    /** The connection itself, for what is no reply to commands. */
    public PeerChannel channel() {
      return channel;
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public Hello router() {
      return channel.hello();
    }

    /** Refuses a batch for a group that is not here, or a joint round. */
    public void refuse(int group, long requestId) {
      accepted();
      int lag = ReplyBatch.UNKNOWN_LAG;
      reply(new BatchReply(group, requestId, Status.STALE_MAP, 0, 0, lag, false, 0, NOTHING, 0));
    }

    private void send() {
      ByteBuf full = frame;
      frame = null;
      channel.send(Frame.finish(full));
    }

    private void flush() {
      sentInCycle = 0;
      if (frame != null) {
        send();
      }
    }
  }
}
