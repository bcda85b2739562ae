package io.pontoon.common.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Told when a connection could not be accepted, most often for want of file descriptors: says so
 * once, and waits a moment before the next, which would fail alike.
 */
public final class AcceptFailures extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(AcceptFailures.class);
  private static final long PAUSE_MILLIS = 1_000;

  private String last = "";

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    String why = String.valueOf(cause.getMessage());
    if (!why.equals(last)) {
      last = why;
      log.warn(
          "cannot accept connections on {}: {}; this is logged only once",
          context.channel().localAddress(),
          why);
    }
    if (context.channel().config().isAutoRead()) {
      context.channel().config().setAutoRead(false);
      context
          .channel()
          .eventLoop()
          .schedule(
              () -> context.channel().config().setAutoRead(true),
              PAUSE_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }
}
