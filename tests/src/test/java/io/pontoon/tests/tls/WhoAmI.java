package io.pontoon.tests.tls;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.tests.harness.TlsConnection;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;

/** A server that answers each read with the certificate's name that was known by then. */
final class WhoAmI extends SimpleChannelInboundHandler<Object> {
  private String name = "nobody";

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof TlsLayer.Opened opened && opened.certificateName() != null) {
      name = opened.certificateName();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Object bytes) {
    context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), name + "\n"));
  }

  /** As whom this client is taken; "refused" when not at all. */
  static String ask(Tls tls, TlsClient asking) {
    NettyLoops loops = new NettyLoops(1, "who-am-i");
    Channel server =
        new ServerBootstrap()
            .group(loops.group())
            .channel(Transport.serverChannel())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    tls.clients().accept(channel);
                    channel.pipeline().addLast(new WhoAmI());
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly()
            .channel();
    int port = ((InetSocketAddress) server.localAddress()).getPort();
    try (TlsConnection client = TlsConnection.open(port, asking)) {
      String answer = client.call("?");
      return answer == null ? "refused" : answer;
    } catch (UncheckedIOException refused) {
      return "refused";
    } finally {
      loops.shutdown(0);
    }
  }
}
