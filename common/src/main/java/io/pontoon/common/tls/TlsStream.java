package io.pontoon.common.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;

/**
 * Makes a connection with TLS end as a plain one does, so that the handlers behind it need not know
 * which they have. Used on the channel's event loop.
 */
final class TlsStream extends ChannelDuplexHandler {
  private final SslHandler tls;
  private boolean inputEnded;

  TlsStream(SslHandler tls) {
    this.tls = tls;
  }

  /** The other end's close_notify is the end of the input; since TLS 1.3 it may still read. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    boolean ends = event instanceof SslCloseCompletionEvent close && close.isSuccess();
    context.fireUserEventTriggered(ends ? ChannelInputShutdownEvent.INSTANCE : event);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete();
    if (!inputEnded && CloseNotify.hasComeUntold(tls.engine())) {
      inputEnded = true;
      context.pipeline().addFirst(new Discard());
      context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  /** The engine takes nothing behind a close_notify, and Netty would keep it all. */
  private static final class Discard extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf ignored) {}
  }

  /**
   * Closes at once, after a close_notify if the socket takes it. Netty would wait seconds for one
   * that does not read, and go on reading from it meanwhile.
   */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    ChannelHandlerContext beneath = context.pipeline().context(tls);
    if (beneath == null || !context.channel().isActive()) {
      context.close(promise);
    } else {
      tls.closeOutbound();
      beneath.close(promise);
    }
  }

  /** A damaged record is a broken connection, and no fault of this process. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.fireExceptionCaught(
        cause instanceof DecoderException ? new IOException(TlsClient.reason(cause)) : cause);
  }
}
