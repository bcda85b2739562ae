package io.pontoon.common.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.TooLongFrameException;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Greeting;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.PeerSecret;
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

  /**
   * Peers of other clusters or without the secret, each logged once: they try again twice a second.
   */
  private static final Set<Complaint> STRANGERS = ConcurrentHashMap.newKeySet();

  private record Complaint(Hello peer, String text) {}

  private static final int STRANGERS_MAX = 1_000;

  private static final String WRONG_SECRET =
      "has another peer secret, and is admitted only because cluster.secret-mode is optional; the"
          + " files cluster.secret-file need a common line";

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
  private final SecretHandshake handshake;
  private final ClusterIdCheck clusterId;
  private NettyPeerChannel peer;
  private long theirClusterId;

  /** The greeting of the end that accepted, while its proofs are awaited. */
  private Greeting unproven;

  private PeerPipeline(
      FrameDecoder decoder,
      PeerTarget target,
      Hello self,
      PeerSecret secret,
      ClusterIdCheck clusterId,
      PeerHandler handler) {
    this.handshake = new SecretHandshake(secret, self, target == null);
    this.clusterId = clusterId;
    this.decoder = decoder;
    this.target = target;
    this.self = self;
    this.handler = handler;
  }

  /** {@code target}: whom this end wants; null where connections are taken. */
  static void install(
      Channel channel,
      PeerTarget target,
      Hello self,
      PeerSecret secret,
      ClusterIdCheck clusterId,
      PeerHandler handler) {
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    Transport.giveUpSoon(channel);
    channel.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX)
                .maxMessagesPerRead(channel.metadata().defaultMaxMessagesPerRead()));
    addHandlers(channel, target, self, secret, clusterId, handler);
  }

  static void addHandlers(
      Channel channel,
      PeerTarget target,
      Hello self,
      PeerSecret secret,
      ClusterIdCheck clusterId,
      PeerHandler handler) {
    FrameDecoder decoder = new FrameDecoder();
    channel
        .pipeline()
        .addLast(decoder, new PeerPipeline(decoder, target, self, secret, clusterId, handler));
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    peer = new NettyPeerChannel(context.channel());
    if (target == null) { // who connects greets second, once it knows whom it has found
      peer.send(Frame.of(context.alloc(), Frame.HELLO, handshake.greeting(null, clusterId.id())));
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
      if (clusterId.isForeign(theirClusterId)) {
        context.close(); // This process has learnt its cluster's ID since the greeting.
      } else if (kind == Frame.CLIENT && clusterId.isEarlyFor(theirClusterId)) {
        context.close();
      } else if (peer.hello() != null) {
        handler.onFrame(peer, kind, frame);
      } else if (unproven != null) {
        admit(context, unproven, kind == Frame.PROOF ? ByteBufUtil.getBytes(frame) : null);
      } else {
        greet(context, kind, frame);
      }
    } finally {
      frame.release();
    }
  }

  private void greet(ChannelHandlerContext context, byte kind, ByteBuf body) {
    Greeting theirs = kind == Frame.HELLO ? Frame.message(Greeting.class, body) : null;
    if (theirs == null) {
      refuse(context, "it sent no handshake");
      return;
    }
    boolean ours = theirs.cluster().equals(self.cluster());
    if (target != null) {
      if (ours && clusterId.isForeign(theirs.clusterId())) {
        target.onOtherCluster();
      } else if (ours && !target.isRight(theirs.hello())) {
        context.close();
        return;
      }
      Greeting own = handshake.greeting(ours ? theirs : null, clusterId.id());
      peer.send(Frame.of(context.alloc(), Frame.HELLO, own));
    }
    if (!ours) {
      String why =
          "it belongs to cluster '" + theirs.cluster() + "', this is '" + self.cluster() + "'";
      refuseStranger(context, theirs.hello(), why);
    } else if (clusterId.isForeign(theirs.clusterId())) {
      refuseStranger(context, theirs.hello(), clusterId.refusal(theirs.clusterId()));
    } else if (!handshake.takesPlace(theirs)) {
      admit(context, theirs, null);
    } else if (target != null) {
      unproven = theirs;
    } else {
      // A peer that has proved nothing gets no proof to test its guesses against.
      boolean isProven = handshake.verifies(theirs, theirs.proofs());
      byte[] proofs = isProven ? handshake.proofs(theirs) : new byte[0];
      peer.send(
          Frame.finish(
              Frame.begin(context.alloc(), Frame.PROOF, proofs.length).writeBytes(proofs)));
      admit(context, theirs, theirs.proofs());
    }
  }

  private void admit(ChannelHandlerContext context, Greeting theirs, byte[] proofs) {
    boolean hasWrongSecret = handshake.countsAsWrong(theirs, proofs);
    String refusal = handshake.refusal(theirs, proofs);
    if (refusal != null) {
      refuseStranger(context, theirs.hello(), refusal);
      return;
    }
    theirClusterId = theirs.clusterId();
    clusterId.onGreeting(theirClusterId);
    if (clusterId.isForeign(theirClusterId)) {
      refuseStranger(context, theirs.hello(), clusterId.refusal(theirClusterId));
      return;
    }
    peer.hello(theirs.hello());
    if (hasWrongSecret && isNews(theirs.hello(), WRONG_SECRET)) {
      log.warn("{} {}", peer, WRONG_SECRET);
    }
    decoder.trust();
    handler.onUp(peer);
  }

  private static boolean isNews(Hello theirs, String text) {
    return STRANGERS.size() < STRANGERS_MAX && STRANGERS.add(new Complaint(theirs, text));
  }

  private void refuseStranger(ChannelHandlerContext context, Hello theirs, String why) {
    if (isNews(theirs, why)) {
      refuse(context, why);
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
