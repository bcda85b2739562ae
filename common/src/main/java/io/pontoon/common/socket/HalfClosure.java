package io.pontoon.common.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.lang.reflect.Method;

/**
 * Keeps a socket writable whose input has ended. Netty 4.2.18 takes a socket out of its epoll set
 * when it waits for no event, and cannot put it back (ENOENT, since netty/netty#16689): the first
 * write that fills the socket would end the connection. The flag EPOLLET, which is no event, keeps
 * it in the set; no public method sets it. Used on the channel's event loop.
 */
@ChannelHandler.Sharable
public final class HalfClosure extends ChannelInboundHandlerAdapter {
  /** Null when this Netty version has no such method. */
  private static final HalfClosure HANDLER = using("setFlag");

  private final Method setFlag;

  private HalfClosure(Method setFlag) {
    this.setFlag = setFlag;
  }

  /** Null when Netty's channel has no method of this name. */
  static HalfClosure using(String method) {
    return PrivateMembers.method(
            "io.netty.channel.epoll.AbstractEpollChannel",
            method,
            int.class,
            "a client that closes its output early may lose replies that do not fit the socket")
        .map(HalfClosure::new)
        .orElse(null);
  }

  /** For a channel that allows half-closure, after all else that goes to its pipeline's head. */
  public static void install(Channel channel) {
    if (HANDLER != null && channel instanceof EpollSocketChannel) {
      channel.pipeline().addFirst(HANDLER);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event)
      throws ReflectiveOperationException {
    if (event == ChannelInputShutdownEvent.INSTANCE && context.channel().isOpen()) {
      setFlag.invoke(context.channel(), Native.EPOLLET);
    }
    context.fireUserEventTriggered(event);
  }
}
