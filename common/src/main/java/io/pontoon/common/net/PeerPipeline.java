package io.pontoon.common.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.TooLongFrameException;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks frames, greets, and hands them on. The same at both ends of a connection. */
final class PeerPipeline extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(PeerPipeline.class);

  /** Above the high mark a peer that does not read is sent nothing more that can be said again. */
  static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(8 << 20, 32 << 20);

  /**
   * Who has not said by then who it is, is disconnected. Its machine may have lost power right
   * after it took the connection: nothing would ever come, and nothing is sent that would find that
   * out.
   */
  private static final long GREETING_MILLIS = 2_000;

  /** Those of other clusters, each told of once: they try again twice a second. */
  private static final Set<Hello> STRANGERS = ConcurrentHashMap.newKeySet();

  private static final int STRANGERS_MAX = 1_000;

  /**
   * Acknowledgements and entries alternate on a link. Netty would shrink its buffer to the size of
   * the former, and then need several system calls for each of the latter.
   */
  private static final int READ_BYTES_MIN = 8 << 10;

  private static final int READ_BYTES_MAX = 64 << 10;

  private final PeerTarget target;
  private final Hello self;
  private final PeerHandler handler;
  private final FrameDecoder decoder;
  private NettyPeerChannel peer;

  private PeerPipeline(FrameDecoder decoder, PeerTarget target, Hello self, PeerHandler handler) {
    this.decoder = decoder;
    this.target = target;
    this.self = self;
    this.handler = handler;
  }

  /** {@code target}: whom this end wants; null where connections are taken. */
  static void install(Channel channel, PeerTarget target, Hello self, PeerHandler handler) {
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    Transport.giveUpSoon(channel);
    channel.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX)
                .maxMessagesPerRead(channel.metadata().defaultMaxMessagesPerRead()));
    FrameDecoder decoder = new FrameDecoder();
    channel.pipeline().addLast(decoder, new PeerPipeline(decoder, target, self, handler));
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    peer = new NettyPeerChannel(context.channel());
    if (target == null) { // who connects greets second, once it knows whom it has found
      peer.send(Frame.of(context.alloc(), Frame.HELLO, self));
    }
    if (!TlsLayer.isInHandshake(context.channel())) {
      awaitGreeting(context);
    }
  }

  /** A handshake has a time limit of its own: when many begin at once, it may take longer. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof TlsLayer.Opened) {
      awaitGreeting(context);
    }
  }

  private void awaitGreeting(ChannelHandlerContext context) {
    context
        .executor()
        .schedule(() -> awaitNoLonger(context), GREETING_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void awaitNoLonger(ChannelHandlerContext context) {
    if (peer.hello() == null && context.channel().isActive()) {
      refuse(context, "its handshake timed out");
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf frame = (ByteBuf) message;
    try {
      if (!Frame.intact(frame)) {
        refuse(context, "frame checksum mismatch");
        return;
      }
      frame.skipBytes(4);
      byte kind = frame.readByte();
      if (peer.hello() == null) {
        greet(context, kind, frame);
      } else {
        handler.onFrame(peer, kind, frame);
      }
    } finally {
      frame.release();
    }
  }

  private void greet(ChannelHandlerContext context, byte kind, ByteBuf body) {
    Hello theirs = kind == Frame.HELLO ? Frame.message(Hello.class, body) : null;
    if (theirs == null) {
      refuse(context, "it sent no handshake");
      return;
    }
    boolean ours = theirs.cluster().equals(self.cluster());
    if (target != null) {
      if (ours && !target.isRight(theirs)) {
        context.close();
        return;
      }
      peer.send(Frame.of(context.alloc(), Frame.HELLO, self));
    }
    if (!ours) {
      refuseStranger(context, theirs);
    } else {
      peer.hello(theirs);
      decoder.trust();
      handler.onUp(peer);
    }
  }

  private void refuseStranger(ChannelHandlerContext context, Hello theirs) {
    if (STRANGERS.size() < STRANGERS_MAX && STRANGERS.add(theirs)) {
      refuse(
          context,
          "it belongs to cluster '" + theirs.cluster() + "', this is '" + self.cluster() + "'");
    } else {
      context.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (peer != null && peer.hello() != null) {
      handler.onDown(peer);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    switch (cause) {
      case java.io.IOException gone -> log.debug("{}: {}", peer, gone.getMessage());
      case TooLongFrameException tooLong -> log.warn("{}: {} refused", peer, tooLong.getMessage());
      case IllegalArgumentException damaged -> log.warn("{}: {}", peer, damaged.getMessage());
      default -> log.error("{}: link closed", peer, cause);
    }
    context.close();
  }

  private void refuse(ChannelHandlerContext context, String why) {
    log.warn("{} refused: {}", peer, why);
    context.close();
  }
}
