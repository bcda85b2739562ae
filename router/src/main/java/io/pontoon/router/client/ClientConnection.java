package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.resp.RespReader.Outcome;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientTransport;
import io.pontoon.router.request.Pushes;
import io.pontoon.router.request.ReplyQueue;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.state.ClientState;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of one client: parses its commands, hands them to the dispatcher and writes the
 * replies in order. Decides when the socket is read. Used on one loop.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter implements ClientTransport {
  private static final Logger log = LoggerFactory.getLogger(ClientConnection.class);
  private static final int ANONYMOUS_UNREAD_MAX = 64 << 10;

  private static final CommandSpec PING = CommandTable.standard().find("ping");

  /** The client's last command when replies were last written during a drain; else null. */
  private CommandSpec lastWritten;

  private final RouterLoop loop;
  private final ClientInput input;
  private final Connections connections;
  private final ClientQuota quota;
  private ChannelHandlerContext context;
  private ClientOutput output;

  /** Null until the channel is active, as are the three below, which belong to it. */
  private ClientContext client;

  private ClientState state;
  private ReplyQueue replies;
  private BlockedClient blocked;

  /** Index in the loop's list of connections. */
  int place;

  boolean dirty;

  /** Whether it is in the loop's list of paused connections. */
  boolean waiting;

  /** Whether its commands wait. */
  private boolean paused;

  /** From when on it is to end, in monotonic nanoseconds; 0: it may stay. */
  long endsFrom;

  private boolean closing;
  private boolean closed;

  /** Whether the router has closed it, and drops its unexecuted commands. */
  private boolean dropped;

  private final GracefulClose gracefulClose = new GracefulClose();
  private final HalfClose halfClose = new HalfClose();

  /** Null unless it came by the text port. */
  private final TextDialogue dialogue;

  ClientConnection(Connections connections, ClientQuota quota, boolean speaksText) {
    this.connections = connections;
    this.loop = connections.loop();
    this.quota = quota;
    this.dialogue = speaksText ? new TextDialogue(this) : null;
    this.input = new ClientInput(connections, this);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    this.output = new ClientOutput(connections, context, this::flushSoon);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    client = connections.joined(this, quota);
    state = client.state();
    replies = client.replies();
    blocked = client.blocked();
    loop.logins().admit(client);
    if (dialogue != null && !closing) {
      dialogue.greet();
    }
  }

  ClientContext client() {
    return client;
  }

  @Override
  public boolean isLocal() {
    return !(context.channel().remoteAddress() instanceof InetSocketAddress from)
        || from.getAddress().isLoopbackAddress();
  }

  @Override
  public void limitInput(boolean anonymous) {
    input.command().unauthenticated(anonymous);
  }

  @Override
  public String protocol() {
    return dialogue == null ? "resp" : "text";
  }

  @Override
  public UnaryOperator<byte[]> rendering() {
    return dialogue == null ? null : dialogue.rendering();
  }

  @Override
  public long unsentBytes() {
    return output.unsent();
  }

  @Override
  public long queryBytes() {
    return input.bytes();
  }

  @Override
  public byte[] rawCommand() {
    return input.raw();
  }

  @Override
  public int repeats(byte[] command, int max) {
    return dialogue == null ? input.repeats(command, max) : 0;
  }

  @Override
  public boolean isInputEnded() {
    return gracefulClose.isInputEnded();
  }

  @Override
  public void flushSoon() {
    connections.dirty(this);
  }

  @Override
  public void resumeLater() {
    if (isPaused()) {
      connections.paused(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    boolean unexecuted = (paused && !closing) || (client != null && client.hasQueued() && !dropped);
    if (unexecuted && blocked.waiting() == null) {
      // Redis would have executed all that it had received. So that goes on, without replies.
      output.discard();
      inputEnded();
      connections.leaving(this);
      if (!paused || closing) {
        closeWhenWritten();
      }
    } else {
      leave();
    }
  }

  private void leave() {
    if (state != null && !closed) {
      closed = true;
      input.close();
      output.dropBacklog();
      output.count();
      connections.left(this);
      client.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (!closing && !closed) {
        loop.wake();
        state.lastNanos = loop.now();
        halfClose.received(loop.now());
        loop.counters().socketReads.increment();
        loop.counters().bytesIn().add(bytes.readableBytes());
        state.reads++;
        state.bytesIn += bytes.readableBytes();
        take(bytes);
      }
    } finally {
      bytes.release();
    }
  }

  private void take(ByteBuf bytes) {
    if (!paused) {
      input.feed(bytes);
      work();
      if (input.command().awaitsArray()) {
        chooseReading();
      }
    } else if (!input.keep(bytes)) {
      sentTooMuch();
    } else {
      chooseReading();
    }
  }

  /** Executes received commands until there are no more, or too many wait for their replies. */
  private void work() {
    Args args = connections.args();
    Outcome outcome = input.next(args);
    state.batches += outcome == Outcome.COMMAND ? 1 : 0;
    while (outcome == Outcome.COMMAND || outcome == Outcome.REFUSED) {
      RespReader command = input.command();
      int name = command.nameOffset();
      if (outcome == Outcome.REFUSED) {
        String error = loop.clusterClient().large().refusal(command.refusedBytes());
        loop.dispatcher().refuse(client, command.refusedName(), error);
      } else if (dialogue == null) {
        loop.dispatcher().dispatch(client, command.array(), name, command.nameLength(), args);
      } else {
        dialogue.take(Arrays.copyOfRange(command.array(), name, name + command.nameLength()), args);
      }
      args = connections.trimmedArgs();
      if (closing || client.mustPause()) {
        if (!closing) {
          input.pause();
          pause();
        }
        return;
      }
      outcome = input.next(args);
    }
    switch (outcome) {
      case COMMAND, REFUSED -> throw new AssertionError();
      case NEED_MORE -> {
        if (gracefulClose.isInputEnded()) {
          closeWhenWritten();
        }
      }
      case ERROR -> {
        loop.counters().protocolErrors().increment();
        client.fail(client.pendingReply(0), "ERR " + input.command().error());
        closeWhenWritten();
      }
      case OVERFLOW -> sentTooMuch();
    }
  }

  private void sentTooMuch() {
    loop.counters().inputOverruns.increment();
    client.disconnect(
        "its query buffer exceeds client-query-buffer-limit, or all query buffers exceed a quarter"
            + " of the heap");
  }

  private void pause() {
    if (!paused) {
      paused = true;
      connections.paused(this);
    }
    chooseReading();
  }

  /** The array for its large command is there. */
  void readOn() {
    if (!closing && !closed) {
      chooseReading();
    }
  }

  Channel channel() {
    return context.channel();
  }

  /**
   * Turns reading from the socket on or off. While commands wait for the cluster the socket is not
   * read. But a client that does not read its replies may first be writing a long pipeline, so its
   * socket is read on; and so is that of one that waits for a key, to notice when it leaves.
   */
  private void chooseReading() {
    context
        .channel()
        .config()
        .setAutoRead(
            !closing
                && !gracefulClose.isInputEnded()
                && !input.command().awaitsArray()
                && (!paused || !takesReplies() || blocked.waiting() != null || isHeldAndSilent()));
  }

  /**
   * Most send nothing behind a transaction: to stop reading and begin again is two system calls.
   */
  private boolean isHeldAndSilent() {
    return blocked.isHeld() && input.waitingBytes() == 0;
  }

  /**
   * Whether its unread replies allow more commands: there are few, or fewer bytes than commands
   * that wait. So the smaller of both is kept in memory, the pipeline or its replies.
   */
  private boolean takesReplies() {
    return (context.channel().isWritable() && !output.hasBacklog())
        || output.isDiscarded()
        || output.unsent() < input.waitingBytes();
  }

  ClientOutput output() {
    return output;
  }

  /** Received commands that were not executed yet. */
  ClientInput input() {
    return input;
  }

  @Override
  public void resume() {
    if (!paused || closed || closing || blocked.isHeld()) {
      return;
    }
    if (client.mayResume() && takesReplies()) {
      paused = false;
      loop.wake();
      input.resume();
      work();
    }
    if (!closing && !closed) {
      chooseReading();
    }
  }

  /**
   * The client has closed its output and may still read, as {@code nc -N} does. A full close looks
   * the same until something is written.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof TlsLayer.Opened opened && opened.certificateName() != null && !closing) {
      state.certificateName = opened.certificateName();
      loop.logins().admit(client);
    }
    if (event != ChannelInputShutdownEvent.INSTANCE || closed || gracefulClose.isInputEnded()) {
      return;
    }
    inputEnded();
    context.channel().config().setAutoRead(false);
    if (gracefulClose.isLingering() || replies.size() == 0 && !paused && output.unsent() == 0) {

      context.close();
    } else if (!paused && !closing) {
      closeWhenWritten();
    } else {
      connections.leaving(this);
      client.endWaitIfLeft();
    }
  }

  private void inputEnded() {
    loop.wake();
    if (!gracefulClose.isInputEnded()) {
      gracefulClose.inputEnded();
      halfClose.inputEnded(loop.now());
    }
  }

  @Override
  public boolean hasGivenUp() {
    return closed || gracefulClose.isInputEnded() && halfClose.hasGivenUp(loop.now());
  }

  @Override
  public boolean isConnected() {
    return !closed && !dropped && context.channel().isActive();
  }

  /**
   * For a connection that is closing: returns whether it is closed. Closes it when for a long time
   * no command got its reply and the client has read none.
   */
  boolean hasLeft() {
    if (!closed
        && gracefulClose.isOverdue(
            output.unsent() + replies.size(), loop.now(), loop.isStopping())) {
      closeNow();
    }
    return closed;
  }

  @Override
  public boolean isClosing() {
    return closing || closed;
  }

  /** Whether a command of its is under way, which may take any time. */
  boolean isServed() {
    return replies.size() > 0 || blocked.isHeld() || state.monitors;
  }

  /** Whether it is to be closed at the next moment when nothing is under way. */
  boolean mayEnd(long now) {
    return endsFrom != 0 && now - endsFrom >= 0;
  }

  /** Whether its client would lose nothing if it were closed now. */
  boolean isQuiet() {
    return replies.size() == 0 && output.unsent() == 0 && isBetweenCommands();
  }

  /** Whether what it has sent is carried out, and belongs to nothing that is still to come. */
  private boolean isBetweenCommands() {
    return !paused
        && !blocked.isHeld()
        && !input.isWithinCommand()
        && !client.transaction().isOpen()
        && client.transaction().watch() == null;
  }

  /**
   * Tells the client to connect again, to the same address, within so many seconds. In between
   * replies; see {@code CLIENT MAINT_NOTIFICATIONS}.
   *
   * @param number of what it is told
   */
  void announceMove(long number, long seconds) {
    String push = ">4\r\n$6\r\nMOVING\r\n:" + number + "\r\n:" + seconds + "\r\n_\r\n";
    byte[] bytes = push.getBytes(StandardCharsets.US_ASCII);
    context.writeAndFlush(context.alloc().buffer(bytes.length).writeBytes(bytes));
  }

  boolean isPaused() {
    return paused && !closed;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (!closed) {
      output.count();
    }
    loop.wake();
  }

  @Override
  public void closeWhenWritten() {
    end();
    connections.dirty(this);
  }

  private void end() {
    closing = true;
    context.channel().config().setAutoRead(false);
    connections.leaving(this);
  }

  private void linger() {
    client.endPushes();
    input.close();
    gracefulClose.linger(context);
  }

  @Override
  public void closeNow() {
    closing = true;
    dropped = true;
    input.close();
    if (output.isDiscarded()) {
      loop.later(0, this::leave);
    } else if (!dirty) {
      // Otherwise this tick's flush closes it, since a reply may be the only copy of an element.
      context.close();
    }
  }

  /** Writes all replies that are ready at once. */
  void flush() {
    dirty = false;
    if (closed) {
      return;
    }
    state.lastNanos = loop.now();
    halfClose.replied(loop.now());
    Pushes pushes = client.pushesIfAny();
    if (pushes != null && !pushes.admit()) {
      client.disconnect(pushes.whyDisconnected());
      return;
    }
    if (output.isDiscarded()) {
      if (!output.drop(replies) || closing && replies.size() == 0) {
        closeNow();
      }
      return;
    }
    long ready = replies.readyBytes();
    if (ready + output.unsent() > loop.limits().outputMax()
        && ready + output.unsent() - output.longBytes(replies) > loop.limits().outputMax()) {
      loop.counters().outputOverruns.increment();
      client.disconnect("its output buffer exceeds client-output-limit");
      return;
    }
    if (state.standing() == ClientState.Standing.ANONYMOUS
        && output.unsent() > ANONYMOUS_UNREAD_MAX) {
      client.disconnect("it has not logged in, and does not read its replies");
      return;
    }
    // A pool's PING vouches for the connection, so the command behind it must still succeed.
    boolean isValidated = PING.equals(state.lastCommand) && !PING.equals(lastWritten);
    lastWritten = mayEnd(loop.now()) ? state.lastCommand : null;
    if (!closing
        && mayEnd(loop.now())
        && !isValidated
        && replies.isComplete()
        && isBetweenCommands()) {
      Transport.holdUntilEnd(context.channel());
      end();
    }
    if (replies.isReady() || pushes != null && pushes.bytes() > 0) {
      output.write(state, replies, ready, pushes);
      if (!closing && !closed && !takesReplies()) {
        pause();
      }
    }
    if (dropped) {
      context.close();
    } else if (closing && replies.size() == 0 && !output.hasBacklog()) {
      context.writeAndFlush(context.alloc().buffer(0)).addListener(written -> linger());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof java.io.IOException) {
      log.debug("client gone: {}", cause.getMessage());
    } else {
      log.error("client connection closed", cause);
      closing = true;
    }
    context.close();
  }
}
