package io.pontoon.common.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A link that connects when it is used and disconnects when it has been idle, unless it is
 * {@linkplain #keep kept}. Frames that are sent while it opens wait for the connection. Before it
 * disconnects it sends {@link Frame#IDLE}, so that the other end does not see a failure.
 */
@NullMarked
public final class OnDemandLink implements PeerLink {
  /**
   * A node that has not answered within this time counts as unreachable, and waiting frames are
   * lost.
   */
  private static final long OPENING_NANOS = 1_000_000_000;

  private static final long QUEUED_BYTES_MAX = 1 << 20;
  private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

  private final PeerNetwork network;
  private final Scheduler loop;
  private final PeerTarget target;
  private final Hello self;
  private final PeerHandler handler;
  private final long idleNanos;

  /**
   * The frames that wait for the connection. They are copies, so that no pooled buffer outlives a
   * stopping loop.
   */
  private final List<byte[]> queued = new ArrayList<>();

  private long queuedBytes;
  private @Nullable PeerLink link;
  private boolean kept;
  private boolean used;
  private boolean opening;
  private boolean watched;
  private boolean closed;

  /** The link disconnects between one and two times {@code idleNanos} after its last use. */
  public OnDemandLink(
      PeerNetwork network,
      Scheduler loop,
      PeerTarget target,
      Hello self,
      PeerHandler handler,
      long idleNanos) {
    this.network = network;
    this.loop = loop;
    this.target = target;
    this.self = self;
    this.handler = handler;
    this.idleNanos = idleNanos;
  }

  /** Sets whether the link stays connected even while it is idle. */
  public void keep(boolean standing) {
    kept = standing;
    if (standing && link == null && !closed) {
      link = network.connect(loop, target, self, new Events());
    }
    watch();
  }

  public boolean isKept() {
    return kept;
  }

  /** Opens the link if it is not open, and postpones its closing. */
  public void use() {
    used = true;
    if (link == null && !closed) {
      open();
    }
  }

  private void open() {
    opening = true;
    link = network.connect(loop, target, self, new Events());
    loop.schedule(this::endOpening, Math.min(OPENING_NANOS, idleNanos));
    watch();
  }

  private void endOpening() {
    opening = false;
    queued.clear();
    queuedBytes = 0;
  }

  private void watch() {
    if (link != null && !kept && !watched) {
      watched = true;
      loop.schedule(this::closeIfIdle, idleNanos);
    }
  }

  private void closeIfIdle() {
    PeerLink idle = link;
    if (idle != null && !kept && !used && idle.waitingBytes() == 0) {
      link = null;
      idle.send(Frame.finish(Frame.begin(HEAP, Frame.IDLE, 0)));
      idle.close();
    }
    used = false;
    watched = false;
    watch();
  }

  /** Whether the link is connected or trying to connect. */
  public boolean isOpen() {
    return link != null;
  }

  /** Whether the link has just been opened by {@link #use}, and is not connected yet. */
  public boolean isOpening() {
    return opening;
  }

  @Override
  public boolean isUp() {
    return link != null && link.isUp();
  }

  @Override
  public boolean isWritable() {
    return opening ? queuedBytes < QUEUED_BYTES_MAX : link != null && link.isWritable();
  }

  @Override
  public boolean send(ByteBuf frame) {
    use();
    return (link == null || opening) ? queue(frame) : link.send(frame);
  }

  @Override
  public boolean send(ByteBuf frame, Runnable taken) {
    use();
    return (link == null || opening) ? PeerLink.super.send(frame, taken) : link.send(frame, taken);
  }

  /** Sends a frame if the link is connected, without postponing its idle timeout. */
  public void sendIfUp(ByteBuf frame) {
    if (link != null && link.isUp()) {
      link.send(frame);
    } else {
      frame.release();
    }
  }

  private boolean queue(ByteBuf frame) {
    boolean accepted = isWritable();
    if (accepted) {
      queued.add(ByteBufUtil.getBytes(frame));
      queuedBytes += frame.readableBytes();
    }
    frame.release();
    return accepted;
  }

  @Override
  public long waitingBytes() {
    return queuedBytes + (link == null ? 0 : link.waitingBytes());
  }

  @Override
  public void close() {
    closed = true;
    endOpening();
    if (link != null) {
      link.close();
      link = null;
    }
  }

  private final class Events implements PeerHandler {
    @Override
    public void onUp(PeerChannel peer) {
      List<byte[]> waiting = List.copyOf(queued);
      endOpening();
      handler.onUp(peer); // must be first, so that its greeting precedes all other frames
      waiting.forEach(frame -> peer.send(Unpooled.wrappedBuffer(frame)));
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      handler.onFrame(from, kind, body);
    }

    @Override
    public void onDown(PeerChannel peer) {
      handler.onDown(peer);
    }
  }
}
