package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.ops.shell.Words;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads one client's commands and writes the replies. It stops reading while a reply is pending or
 * unread, so it holds little memory whatever the client sends. Owned by the event loop.
 */
@NullMarked
final class Connection extends ChannelInboundHandlerAdapter {
  private static final RespReader.Limits LIMITS =
      new RespReader.Limits(64 << 10, 1 << 10, 16 << 10, 256 << 10);

  /** After this many commands, the other connections get their turn. */
  private static final int COMMANDS_PER_TURN = 64;

  private static final int SHOWN_BYTES_MAX = 64;
  private static final byte[] NOTHING = {};

  private final SocketChannel channel;
  private final Commands commands;
  private final ClientLog log;
  private final String host;
  private final String name;
  private final SyncOptions options;
  private final RespReader reader = new RespReader(LIMITS, RespReader.Budget.UNBOUNDED);
  private final Args args = new Args();
  private boolean isAuthenticated;
  private @Nullable Feed feed;
  private @Nullable CompletableFuture<byte[]> pending;
  private boolean isEnding;
  private int endingTicks;

  Connection(SocketChannel channel, Commands commands, ClientLog log) {
    this.channel = channel;
    this.commands = commands;
    this.log = log;
    InetSocketAddress peer = Objects.requireNonNull(channel.remoteAddress());
    host = peer.getAddress().getHostAddress();
    name = HostPort.text(host, peer.getPort());
    options = new SyncOptions(host);
    isAuthenticated = !commands.needPassword();
  }

  /** A client's word for a reply or the log: shortened, and without control characters. */
  static String shown(String word) {
    return "'" + Words.escaped(word.substring(0, Math.min(word.length(), SHOWN_BYTES_MAX))) + "'";
  }

  static String describe(Throwable failure) {
    return failure instanceof IOException known ? ErrorText.of(known) : failure.toString();
  }

  static byte[] reply(Consumer<RespWriter> content) {
    RespWriter reply = new RespWriter(64);
    content.accept(reply);
    return reply.toBytes();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf input = (ByteBuf) message;
    byte[] bytes = ByteBufUtil.getBytes(input);
    input.release();
    if (feed != null) {
      feed.heard();
    }
    read(bytes);
  }

  private void read(byte[] bytes) {
    if (isEnding) {
      return;
    }
    reader.feed(bytes, 0, bytes.length);
    for (int executed = 0; !isEnding; executed++) {
      boolean isBlocked = feed == null && (pending != null || !channel.isWritable());
      if (isBlocked || executed == COMMANDS_PER_TURN) {
        reader.pause();
        channel.config().setAutoRead(false);
        if (!isBlocked) {
          later(() -> read(NOTHING));
        }
        break;
      } else if (!executeNext()) {
        channel.config().setAutoRead(true);
        break;
      }
    }
    channel.flush();
  }

  private boolean executeNext() {
    reader.unauthenticated(!isAuthenticated);
    RespReader.Outcome outcome = reader.next(args);
    switch (outcome) {
      case COMMAND ->
          commands.execute(
              new String(reader.array(), reader.nameOffset(), reader.nameLength(), ISO_8859_1),
              args,
              this);
      case NEED_MORE -> {}
      case ERROR -> refuse("ERR " + reader.error());
      case OVERFLOW, REFUSED ->
          refuse("ERR Protocol error: a request may have " + LIMITS.bufferMax() + " bytes");
    }
    return outcome == RespReader.Outcome.COMMAND;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (feed == null && channel.isWritable()) {
      later(() -> read(NOTHING));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (feed != null && !isEnding) {
      note("has disconnected");
    }
    isEnding = true;
    if (pending != null) {
      pending.cancel(false);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(cause);
  }

  /** Queues bytes, which the end of the current read or the caller flushes. */
  void send(byte[] bytes) {
    var _ = channel.write(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
  }

  void error(String text) {
    send(reply(to -> to.error(text)));
  }

  /** Sends a reply when it is ready. Later commands wait for it. */
  void await(CompletableFuture<byte[]> reply) {
    pending = reply;
    var _ =
        reply.whenCompleteAsync(
            (bytes, failure) -> {
              pending = null;
              if (!isEnding) {
                send(failure == null ? bytes : reply(to -> to.error("ERR " + describe(failure))));
                read(NOTHING);
              }
            },
            channel.eventLoop());
  }

  /** Runs a task after the loop has served its other sockets, which {@code execute} would not. */
  void later(Runnable task) {
    var _ = channel.eventLoop().schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  /** Ends the connection with an error. A follower gets none, since it would enter its stream. */
  void refuse(String error) {
    if (feed != null && feed.state() != Feed.State.ENDED) {
      feed.drop(error);
    } else {
      log.warn(name + " is refused: " + Words.escaped(error));
      error(error);
      end();
    }
  }

  /**
   * Ends the output after all that is queued, and lets the client close. Closing the socket here
   * would discard unsent bytes as soon as the client sends anything.
   */
  void end() {
    isEnding = true;
    channel.config().setAutoRead(true);
    Runnable shutDown =
        () -> {
          var _ = channel.shutdownOutput();
        };
    var _ =
        channel
            .writeAndFlush(Unpooled.EMPTY_BUFFER)
            .addListener(_ -> TlsLayer.closeOutput(channel, shutDown));
  }

  void drop(String why) {
    log.warn(name + " is disconnected: " + Words.escaped(why));
    isEnding = true;
    var _ = channel.close();
  }

  void fail(Throwable cause) {
    if (!isEnding && (feed != null || !(cause instanceof IOException))) {
      drop(describe(cause));
    } else {
      var _ = channel.close();
    }
  }

  /** Is called once a second. */
  void tick() {
    if (isEnding && ++endingTicks > Feed.TIMEOUT_TICKS) {
      var _ = channel.close();
    }
  }

  void warn(String problem) {
    log.warn("follower " + name + " " + problem);
  }

  void note(String event) {
    log.info("follower " + name + " " + event);
  }

  void becomeFollower(Feed its) {
    feed = its;
  }

  /** Null unless the client is a follower. */
  @Nullable Feed feed() {
    return feed;
  }

  void authenticate() {
    isAuthenticated = true;
  }

  boolean isAuthenticated() {
    return isAuthenticated;
  }

  SyncOptions options() {
    return options;
  }

  String host() {
    return host;
  }

  Channel channel() {
    return channel;
  }
}
