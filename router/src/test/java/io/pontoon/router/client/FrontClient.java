package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** One client of a {@link RouterWorld}, with the router's end of its connection. */
final class FrontClient {
  /** Bytes that it may leave unread before it counts as one that does not read. */
  static final int PAUSE = 8 << 10;

  private final RouterWorld world;
  private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>();
  private final StringBuilder got = new StringBuilder();
  private final SocketAddress from;
  private final Socket socket;
  private boolean reading = true;
  private boolean inputEnded;

  /** Where the router's end writes to. */
  private final class Socket extends EmbeddedChannel {
    Socket(Consumer<Channel> accept) {
      super(
          new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel made) {
              made.config().setWriteBufferWaterMark(new WriteBufferWaterMark(PAUSE / 2, PAUSE));
              accept.accept(made);
            }
          });
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return from == null ? super.remoteAddress0() : from;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws Exception {
      if (reading) {
        super.doWrite(out);
      }
    }

    @Override
    protected void handleOutboundMessage(Object message) {
      super.handleOutboundMessage(RouterWorld.untracked((ByteBuf) message));
    }
  }

  /** {@code from}: null for no address of a network. */
  FrontClient(RouterWorld world, SocketAddress from, Consumer<Channel> accept) {
    this.from = from;
    this.world = world;
    this.socket = new Socket(accept);
  }

  /** Sends, and everything that can happen happens. */
  FrontClient send(String text) {
    unread.add(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
    settle();
    return this;
  }

  /** The router reads the text, but does not yet run the tasks that follow from it. */
  void write(String text) {
    socket.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
  }

  ClientConnection connection() {
    return socket.pipeline().get(ClientConnection.class);
  }

  /** Whether it reads its replies; at first it does. */
  FrontClient reading(boolean reads) {
    reading = reads;
    socket.flush();
    settle();
    return this;
  }

  /** It sends nothing more, and goes on reading. */
  FrontClient endInput() {
    inputEnded = true;
    settle();
    return this;
  }

  /** All replies since the last call, line ends as {@code |}. */
  String replies() {
    settle();
    String text = got.toString().replace("\r\n", "|");
    got.setLength(0);
    return text;
  }

  boolean isOpen() {
    settle();
    return socket.isOpen();
  }

  /** Pieces that the router has not read from the socket. */
  int unread() {
    return unread.size();
  }

  void close() {
    socket.close();
    world.run();
  }

  private void settle() {
    boolean more = true;
    while (more) {
      more = false;
      world.run();
      socket.runPendingTasks();
      while (socket.isOpen() && socket.config().isAutoRead() && !unread.isEmpty()) {
        socket.writeInbound(unread.poll());
        world.run();
        more = true;
      }
      if (inputEnded && unread.isEmpty() && socket.isOpen()) {
        inputEnded = false;
        socket.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        more = true;
      }
      for (ByteBuf out = socket.readOutbound(); out != null; out = socket.readOutbound()) {
        got.append(out.toString(StandardCharsets.ISO_8859_1));
        out.release();
        more = true;
      }
    }
  }
}
