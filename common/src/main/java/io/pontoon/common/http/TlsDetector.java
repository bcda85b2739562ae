package io.pontoon.common.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.pontoon.common.socket.HalfClosure;
import org.jspecify.annotations.NullMarked;

/**
 * Distinguishes HTTPS from HTTP by a connection's first byte, then removes itself from the Netty
 * pipeline.
 */
@NullMarked
final class TlsDetector extends ChannelInboundHandlerAdapter {
  private static final int HANDSHAKE_RECORD = 22;

  private final HttpEndpoint.Handler handler;

  TlsDetector(HttpEndpoint.Handler handler) {
    this.handler = handler;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    boolean isTls = bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
    ChannelPipeline pipeline = context.pipeline().remove(this);
    if (isTls && handler.startTls(context.channel())) {
      pipeline.fireChannelActive(); // starts the handshake's timeout
    }
    HalfClosure.install(context.channel());
    pipeline.fireChannelRead(bytes);
  }
}
