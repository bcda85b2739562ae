package io.pontoon.router.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.pontoon.router.cluster.reply.LargeLimits;
import org.jspecify.annotations.NullMarked;

/** Counts a long response until its client has read it, so that further long replies wait. */
@NullMarked
final class UnsentResponses extends ChannelOutboundHandlerAdapter {
  private static final int UNCOUNTED_MAX = 64 << 10;

  private final LargeLimits limits;

  UnsentResponses(LargeLimits limits) {
    this.limits = limits;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    int bytes = message instanceof FullHttpResponse full ? full.content().readableBytes() : 0;
    if (bytes > UNCOUNTED_MAX) {
      limits.takeAnyway(bytes);
      limits.outputChanged(bytes);
      var _ =
          promise.addListener(_ -> {
            limits.giveBack(bytes);
            limits.outputChanged(-bytes);
          });
    }
    var _ = context.write(message, promise);
  }
}
