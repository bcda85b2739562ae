package io.pontoon.common.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.pontoon.common.tls.Handshakes.Outcome;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * One connection until its other end is known. Two handlers stand around Netty's {@link
 * SslHandler}: {@link Wire} sees the socket's bytes, {@link Gate} keeps the handlers behind it from
 * reading and writing. Both leave the pipeline when the handshake has succeeded; after a failure
 * they stay, and let nothing pass. Used on the channel's event loop.
 */
final class Handshake {
  /** The first byte of a TLS record: no command and no frame begins so. */
  private static final int ALERT_RECORD = 21;

  private static final int HANDSHAKE_RECORD = 22;

  /** More than any handshake has. What follows waits in the socket until it is complete. */
  private static final int BYTES_MAX = 64 << 10;

  /** A peer without TLS waits to be greeted; one with TLS speaks at once. */
  private static final long PLAIN_PEER_SILENCE_MILLIS = 250;

  /** A client with TLS sends its hello sooner than this. */
  private static final long PLAIN_CLIENT_SILENCE_MILLIS = 1_000;

  private static final long LOOP_PATIENCE_MILLIS = 10;

  /**
   * BoringSSL's words, also when the other end has a certificate of a kind that it does not ask
   * for.
   */
  private static final String NO_CERTIFICATE = "PEER_DID_NOT_RETURN_A_CERTIFICATE";

  private static final String OTHER_KEYS =
      " (a key of EdDSA, P-521 or RSA-PSS needs tls.engine: jdk here)";

  private static final String TLS_ONLY =
      "-ERR this port takes TLS only; connect with TLS, as redis-cli --tls does\r\n";

  private final TlsLayer layer;
  private final Channel channel;

  /** Null at the end that has accepted the connection. */
  private final Runnable tryPlain;

  private final Wire wire = new Wire();
  private final Gate gate = new Gate();

  /** Made when the first byte has come: a connection that says nothing costs no engine. */
  private SslHandler tls;

  private SocketAddress other;
  private Future<?> timeout;
  private long received;
  private int tasks;
  private boolean inputEnded;
  private boolean ended;

  Handshake(TlsLayer layer, Channel channel, Runnable tryPlain) {
    this.layer = layer;
    this.channel = channel;
    this.tryPlain = tryPlain;
  }

  void install() {
    channel.pipeline().addFirst(wire, gate);
  }

  static boolean isIn(ChannelPipeline pipeline) {
    return pipeline.get(Gate.class) != null;
  }

  private boolean connects() {
    return tryPlain != null;
  }

  private void begin() {
    other = channel.remoteAddress();
    if (layer.use() == Use.CLIENTS && layer.allowsPlain()) {
      // Until its first byte it may be an idle plain client, which has no handshake to time.
      timeout = after(PLAIN_CLIENT_SILENCE_MILLIS, this::plainIfServerSpeaksFirst);
      return;
    }
    startTimeout();
    if (!connects() && layer.allowsPlain()) {
      after(PLAIN_PEER_SILENCE_MILLIS, this::plainIfSilent);
    }
  }

  private void startTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
    layer.handshakes().begun(this);
    timeout = after(layer.timeoutMillis(), this::timeOut);
  }

  /** A refusal or the text port's prompt cannot wait for a client that is itself waiting. */
  private void plainIfServerSpeaksFirst() {
    if (!gate.held.isEmpty()) {
      plainIfSilent();
    }
  }

  private void timeOut() {
    fail(
        Outcome.TIMEOUT,
        received == 0 ? "it sent no data; it may not be using TLS" : "the handshake timed out");
  }

  private Future<?> after(long millis, Runnable task) {
    return channel.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  private void startTls() {
    tls = layer.newHandler(channel, connects(), this::offload);
    tls.setHandshakeTimeoutMillis(0); // there is one, from the connection's beginning
    channel.pipeline().addAfter(wire.context.name(), null, tls);
  }

  /** Verifying takes milliseconds; for a connection that is gone they are left out. */
  private void offload(Runnable task) {
    layer.handshakes().offload(() -> runOffLoop(task));
    tasks++;
  }

  /**
   * BoringSSL signs on the event loop, behind a task. The worker waits for that, so that of a flood
   * of handshakes only one at a time stands between the loop and those who are connected.
   */
  private void runOffLoop(Runnable task) {
    try {
      if (channel.isActive()) {
        task.run();
        channel.eventLoop().submit(this::taskDone).awaitUninterruptibly(LOOP_PATIENCE_MILLIS);
      }
    } catch (RejectedExecutionException stopped) {
      // The event loop has ended meanwhile, and the connection with it.
    }
  }

  private void taskDone() {
    tasks--;
    passEndOfInput();
  }

  /**
   * A client may send its last handshake message, its commands and the end of its output at once.
   * The end waits while a task runs: Netty would drop what it has not decoded yet.
   */
  private void passEndOfInput() {
    if (!inputEnded || tasks > 0) {
      return;
    }
    inputEnded = false;
    if (ended) {
      channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    } else {
      brokenOff();
    }
  }

  private void onFirstByte(int first) {
    if (first == HANDSHAKE_RECORD || first == ALERT_RECORD) {
      if (layer.use() == Use.CLIENTS && layer.allowsPlain()) {
        startTimeout();
      }
      if (!connects()) {
        startTls();
      }
    } else if (!layer.allowsPlain()) {
      if (layer.use() == Use.CLIENTS) {
        wire.context.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), TLS_ONLY));
      }
      fail(Outcome.FAILED, "it does not speak TLS; see " + layer.use().mode.name());
    } else if (connects()) {
      end(Outcome.PLAIN);
      tryPlain.run();
      wire.context.close();
    } else {
      end(Outcome.PLAIN);
      open(null);
    }
  }

  private void plainIfSilent() {
    if (!ended && received == 0) {
      end(Outcome.PLAIN);
      open(null);
    }
  }

  private void onComplete() {
    SSLSession session = tls.engine().getSession();
    String refusal = layer.refusal(session);
    if (refusal != null) {
      fail(Outcome.FAILED, refusal);
      return;
    }
    end(Outcome.OK);
    channel.pipeline().addAfter(gate.context.name(), null, new TlsStream(tls));
    if (received > BYTES_MAX) {
      channel.config().setAutoRead(true);
    }
    open(layer.user(session));
  }

  private void open(String certificateName) {
    gate.context.fireUserEventTriggered(new TlsLayer.Opened(certificateName));
    channel.pipeline().remove(wire);
    channel.pipeline().remove(gate);
    if (gate.held.removeAndWriteAll() != null) {
      gate.context.flush();
    }
  }

  /** Who connects and leaves without a byte has only looked whether the port is open. */
  private void brokenOff() {
    if (received > 0) {
      fail(Outcome.FAILED, "it closed the connection");
    } else if (!ended) {
      forget();
      wire.context.close();
    }
  }

  void fail(Outcome outcome, String why) {
    if (!ended) {
      end(outcome);
      layer.handshakes().logFailure(other, why);
      wire.context.close();
    }
  }

  /** After Netty has sent the alert that tells the other end why. */
  private void failed(Throwable cause) {
    if (cause instanceof ClosedChannelException) {
      brokenOff();
    } else if (!ended) {
      end(Outcome.FAILED);
      String why = TlsClient.reason(cause);
      layer.handshakes().logFailure(other, why.contains(NO_CERTIFICATE) ? why + OTHER_KEYS : why);
      channel.eventLoop().execute(wire.context::close);
    }
  }

  private void end(Outcome outcome) {
    forget();
    layer.handshakes().count(outcome);
  }

  private void forget() {
    ended = true;
    layer.handshakes().ended(this);
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  /** Between the socket and TLS. */
  private final class Wire extends ChannelDuplexHandler {
    ChannelHandlerContext context;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      this.context = context;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      begin();
      if (connects()) {
        startTls();
      }
      context.fireChannelActive();
      context.read(); // also for a client that is refused: it is told so after the handshake
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      boolean first = received == 0 && bytes.isReadable();
      received += bytes.readableBytes();
      if (first && !ended) {
        onFirstByte(bytes.getByte(bytes.readerIndex()));
      }
      if (ended && !context.isRemoved()) {
        bytes.release();
        return;
      }
      if (received > BYTES_MAX && !ended) {
        channel.config().setAutoRead(false);
      }
      context.fireChannelRead(bytes);
    }

    @Override
    public void read(ChannelHandlerContext context) {
      if (received <= BYTES_MAX || ended) {
        context.read();
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event == ChannelInputShutdownEvent.INSTANCE && !ended) {
        inputEnded = true;
        passEndOfInput();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      brokenOff();
      context.fireChannelInactive();
    }
  }

  /** Between TLS and the handlers that serve the connection. */
  private final class Gate extends ChannelDuplexHandler {
    ChannelHandlerContext context;
    PendingWriteQueue held;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      this.context = context;
      this.held = new PendingWriteQueue(context);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      held.add(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {}

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
      wire.context.close(promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent complete && !ended) {
        if (complete.isSuccess()) {
          onComplete();
        } else {
          failed(complete.cause());
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failed(received == 0 ? new ClosedChannelException() : cause);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      if (!channel.isOpen()) {
        held.removeAndFailAll(new ClosedChannelException());
      }
    }
  }
}
