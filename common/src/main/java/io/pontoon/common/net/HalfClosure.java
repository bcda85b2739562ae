package io.pontoon.common.net;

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
  private static final HalfClosure HANDLER = new HalfClosure();

  private static final Method SET_FLAG;

  static {
    try {
      SET_FLAG =
          Class.forName("io.netty.channel.epoll.AbstractEpollChannel")
              .getDeclaredMethod("setFlag", int.class);
      SET_FLAG.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private HalfClosure() {}

  /** For a channel that allows half-closure, after all else that goes to its pipeline's head. */
  public static void install(Channel channel) {
    if (channel instanceof EpollSocketChannel) {
      channel.pipeline().addFirst(HANDLER);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event)
      throws ReflectiveOperationException {
    if (event == ChannelInputShutdownEvent.INSTANCE && context.channel().isOpen()) {
      SET_FLAG.invoke(context.channel(), Native.EPOLLET);
    }
    context.fireUserEventTriggered(event);
  }
}
