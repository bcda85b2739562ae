package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.resp.RespReader.Outcome;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.command.ClientState;
import io.pontoon.router.command.CommandCaller;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.read.Consistency;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection: reads commands, dispatches them and writes the replies in order. Decides
 * when its commands are executed and its socket is read. Used on one loop.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter implements CommandCaller {
  private static final Logger log = LoggerFactory.getLogger(ClientConnection.class);
  private static final int ANONYMOUS_UNREAD_MAX = 64 << 10;

  private final RouterLoop loop;
  private final ClientInput input;
  private final ReplyQueue replies = new ReplyQueue();
  private ChannelHandlerContext context;
  private ClientOutput output;
  private ClientState state;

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
  private final GracefulClose gracefulClose = new GracefulClose();
  private final HalfClose halfClose = new HalfClose();

  /** At the level that the client has set for its reads. */
  private ClientSession session;

  /** At the level of the last command that brought its own. */
  private ClientSession sessionOnce;

  private final PipelineLimit pipelineLimit;
  private final ClientAdmission admission;
  private final BlockedClient blocked;
  private final Transaction transaction = new Transaction();

  /** Null when it does not number its writes. */
  private WriteSession numbers;

  /** Null until it uses messages or tracking. */
  private Pushes pushes;

  /** Null unless it came by the text port. */
  private final TextDialogue dialogue;

  ClientConnection(RouterLoop loop, ClientQuota quota, boolean speaksText) {
    this.loop = loop;
    this.dialogue = speaksText ? new TextDialogue(this) : null;
    this.admission = new ClientAdmission(loop, this, quota);
    this.pipelineLimit = new PipelineLimit(loop.limits().pipelineMax());
    this.blocked = new BlockedClient(loop, this);
    this.input = new ClientInput(loop, this);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    this.output = new ClientOutput(loop, context);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    state = loop.joined(this, context.channel());
    session = new ClientSession(loop, state, pipelineLimit);
    sessionOnce = session.at(Consistency.STRONG);
    loop.dispatcher().logins().admit(this);
    if (dialogue != null && !closing) {
      dialogue.greet();
    }
  }

  /** Whether it comes from this machine by loopback, or by no network at all. */
  boolean isLocal() {
    return !(context.channel().remoteAddress() instanceof InetSocketAddress from)
        || from.getAddress().isLoopbackAddress();
  }

  /** Who has yet to log in cannot make the router hold large commands. */
  void limitInput() {
    input.command().unauthenticated(state.standing() == ClientState.Standing.ANONYMOUS);
  }

  /** Its user has lost the right to it: nothing more is executed, and nothing sent unasked. */
  void dismiss() {
    endPushes();
    loop.clients().monitors().remove(this);
    if (replies.size() == 0 || blocked.waiting() != null) {
      closeNow();
    } else {
      closeWhenWritten();
    }
  }

  @Override
  public void logIn(String user, byte[] password, Consumer<String> then) {
    loop.dispatcher().logins().logIn(this, user, password, then);
  }

  @Override
  public void changeUsers(Function<Users, UserChange> plan, Consumer<String> then) {
    loop.dispatcher().logins().changeUsers(this, plan, then);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (paused && !closing && blocked.waiting() == null) {
      // Redis would have carried out all that it had received. So that goes on, without replies.
      output.discard();
      inputEnded();
      loop.leaving(this);
    } else {
      leave();
    }
  }

  private void leave() {
    if (state != null && !closed) {
      closed = true;
      loop.dispatcher().transactions().end(this);
      loop.dispatcher().numberedWrites().left(this);
      endPushes();
      if (blocked.waiting() != null) {
        blocked.waiting().left();
      }
      input.close();
      output.count();
      admission.quota().close();
      loop.left(this);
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
        loop.counters().bytesIn().add(bytes.readableBytes());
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
    } else if (!input.keep(bytes)) {
      sentTooMuch();
    } else {
      chooseReading();
    }
  }

  /** Executes received commands until there are no more, or too many wait for their replies. */
  private void work() {
    Args args = loop.args();
    Outcome outcome = input.next(args);
    while (outcome == Outcome.COMMAND) {
      RespReader command = input.command();
      int name = command.nameOffset();
      if (dialogue == null) {
        loop.dispatcher().dispatch(this, command.array(), name, command.nameLength(), args);
      } else {
        dialogue.take(Arrays.copyOfRange(command.array(), name, name + command.nameLength()), args);
      }
      args = loop.trimmedArgs();
      if (closing
          || admission.mustPause(replies.size())
          || blocked.isHeld()
          || pipelineLimit.isReached(replies.size())
          || loop.isFull()) {
        if (!closing) {
          input.pause();
          pause();
        }
        return;
      }
      outcome = input.next(args);
    }
    switch (outcome) {
      case COMMAND -> throw new AssertionError();
      case NEED_MORE -> {
        if (gracefulClose.isInputEnded()) {
          closeWhenWritten();
        }
      }
      case ERROR -> {
        loop.counters().protocolErrors().increment();
        fail(pendingReply(0), "ERR " + input.command().error());
        closeWhenWritten();
      }
      case OVERFLOW -> sentTooMuch();
    }
  }

  private void sentTooMuch() {
    disconnect(
        "what it has sent and nobody could carry out yet is more than client-query-buffer-limit, or"
            + " with that of all clients more than a quarter of the heap");
  }

  /** Closes at once, and logs why. */
  void disconnect(String why) {
    log.warn("client {} at {} disconnected: {}", state.id(), state.address(), why);
    closeNow();
  }

  private void pause() {
    if (!paused) {
      paused = true;
      loop.paused(this);
    }
    chooseReading();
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
    return context.channel().isWritable()
        || output.isDiscarded()
        || output.unsent() < input.waitingBytes();
  }

  ClientOutput output() {
    return output;
  }

  ReplyQueue replies() {
    return replies;
  }

  ClientAdmission admission() {
    return admission;
  }

  /** Received commands that were not executed yet. */
  ClientInput input() {
    return input;
  }

  /** At the end of a tick, if paused: continues when there is room again. */
  void resume() {
    if (!paused || closed || closing || blocked.isHeld()) {
      return;
    }
    if (admission.mayResume(replies.size())
        && replies.size() <= pipelineLimit.commands() / 2
        && !loop.isFull()
        && takesReplies()) {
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
      loop.dispatcher().logins().admit(this);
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
      loop.leaving(this);
      endWaitIfLeft();
    }
  }

  private void inputEnded() {
    loop.wake();
    if (!gracefulClose.isInputEnded()) {
      gracefulClose.inputEnded();
      halfClose.inputEnded(loop.now());
    }
  }

  /** Whether it has left, or its input has ended and it probably reads no more replies. */
  boolean hasGivenUp() {
    return closed || gracefulClose.isInputEnded() && halfClose.hasGivenUp(loop.now());
  }

  /** Ends the wait of its blocking command if the client has left. */
  void endWaitIfLeft() {
    if (closed && blocked.waiting() != null) {
      blocked.waiting().left();
    } else if (gracefulClose.isInputEnded()) {
      blocked.inputEnded();
    }
  }

  /** Whether replies can still be written to its socket. */
  boolean isConnected() {
    return !closed && context.channel().isActive();
  }

  /**
   * A wait ends with nothing; if by {@link #endWaitIfLeft}, the connection ends before this reply.
   */
  void waitedInVain(PendingReply pendingReply) {
    if (!closed && gracefulClose.isInputEnded()) {
      pendingReply.silent = true;
      closeWhenWritten();
    }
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

  boolean isClosing() {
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
        && !transaction.isOpen()
        && transaction.watch() == null;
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

  boolean isClosed() {
    return closed;
  }

  boolean isPaused() {
    return paused && !closed;
  }

  /** Blocks its next commands. */
  BlockedClient blocked() {
    return blocked;
  }

  @Override
  public void block(long millis, Runnable then) {
    blocked.during(millis, then);
  }

  @Override
  public void alone(ReplySink sink, Consumer<ReplySink> command) {
    afterAll((PendingReply) sink, () -> command.accept(blocked.until(sink)));
  }

  @Override
  public Submitter leaders() {
    return session(Consistency.STRONG);
  }

  @Override
  public void keyspace(Consumer<long[]> then) {
    loop.dispatcher().keyspace(this, then);
  }

  @Override
  public void endWait(long client, String error, Consumer<Boolean> then) {
    loop.clients().endWait(loop, client, error, then);
  }

  @Override
  public void clientLines(Predicate<ClientState> wanted, Consumer<String> then) {
    loop.clients().lines(loop, wanted, then);
  }

  @Override
  public void kill(Predicate<ClientState> wanted, IntConsumer then) {
    AtomicInteger killed = new AtomicInteger();
    loop.clients()
        .onEachLoop(
            loop,
            each -> killed.addAndGet(each.kill(wanted, this)),
            () -> then.accept(killed.get()));
  }

  @Override
  public void pauseClients(long millis, boolean all, Runnable then) {
    loop.clients().onEachLoop(loop, each -> each.pause().begin(millis, all), then);
  }

  @Override
  public void unpauseClients(Runnable then) {
    loop.clients().onEachLoop(loop, each -> each.pause().end(), then);
  }

  @Override
  public long now() {
    return loop.now();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    loop.wake();
  }

  /** Adds a pending reply for a command that is about to be executed. */
  PendingReply pendingReply(int command) {
    PendingReply pendingReply = loop.newPendingReply();
    pendingReply.owner = this;
    pendingReply.command = command;
    pendingReply.since = loop.now();
    pendingReply.writes = -1;
    pendingReply.level = null;
    pendingReply.rendering = dialogue == null ? null : dialogue.rendering();
    pendingReply.silent = state.replies != ClientState.ReplyMode.ON;
    if (state.replies == ClientState.ReplyMode.SKIP_NEXT) {
      state.replies = ClientState.ReplyMode.ON;
    }
    replies.add(pendingReply);
    pendingReply.ahead = replies.size();
    state.commands++;
    return pendingReply;
  }

  /** The command, or part of one, no longer counts as in flight. */
  void settle(PendingReply pendingReply) {
    session.answered();
    if (pendingReply.writes >= 0) {
      session.settled(pendingReply.writes);
    }
  }

  void answer(PendingReply pendingReply, byte[] from, int offset, int length) {
    settle(pendingReply);
    if (pendingReply.parts() != null) {
      pendingReply.parts().onReply(from, offset, length);
      return;
    }
    if (closed) {
      return;
    }
    pipelineLimit.replied(length);
    boolean failed = length > 0 && ReplyScan.isError(from, offset);
    long took = Math.max(0, loop.now() - pendingReply.since);
    if (pendingReply.writes >= 0 || pendingReply.level != null) {
      pipelineLimit.took(took, pendingReply.ahead);
    }
    loop.counters().count(pendingReply.command, took, failed);
    loop.slowCommands()
        .answered(pendingReply.command, pendingReply.excerpt, state, took, loop.now());
    if (failed) {
      loop.counters().countFailure(from, offset, length);
      admission.failed(pendingReply, took);
    } else {
      admission.succeeded(pendingReply, length, took);
    }
    if (pendingReply.rendering != null) {
      byte[] shown =
          pendingReply.rendering.apply(Arrays.copyOfRange(from, offset, offset + length));
      deliver(pendingReply, shown, 0, shown.length, failed ? -1 : took);
    } else {
      deliver(pendingReply, from, offset, length, failed ? -1 : took);
    }
  }

  /** {@code took}: nanoseconds; negative for a command that has failed. */
  private void deliver(PendingReply pendingReply, byte[] from, int offset, int length, long took) {
    if (pendingReply.level != null && took >= 0) {
      loop.cachedReads().note(state, pendingReply.level, loop.clusterClient().replySource(), took);
      if (state.trace && state.resp3) {
        byte[] traced = loop.cachedReads().traced(state, from, offset, length);
        replies.answer(pendingReply, traced, 0, traced.length);
      }
    }
    if (!pendingReply.answered) {
      replies.answer(pendingReply, from, offset, length);
    }
    blocked.answered(replies);
    if (replies.isComplete()) {
      admission.caughtUp();
    }
    if (!dirty && replies.isReady()) {
      loop.dirty(this);
    }
  }

  void answerError(PendingReply pendingReply, String text) {
    byte[] line = ("-" + text + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    answer(pendingReply, line, 0, line.length);
  }

  /**
   * Replies with an error to a command that was not executed. Line ends become spaces, as in Redis.
   */
  void fail(PendingReply pendingReply, String text) {
    loop.counters().reject(pendingReply.command);
    answerError(pendingReply, text.replace('\r', ' ').replace('\n', ' '));
  }

  /** See {@link BlockedClient#afterAll}. */
  void afterAll(PendingReply pendingReply, Runnable then) {
    blocked.afterAll(pendingReply.whole(), replies, then);
  }

  @Override
  public ClusterClient clusterClient() {
    return loop.clusterClient();
  }

  /** Sends commands to groups at the level that the client has set for its reads. */
  ClientSession session() {
    Consistency level = served(state.consistency);
    if (session.consistency() != level || session.database() != state.database) {
      session = session.at(level);
    }
    return session;
  }

  /** Sends a command to groups at a level of its own. */
  ClientSession session(Consistency asked) {
    Consistency consistency = served(asked);
    if (sessionOnce.consistency() != consistency || sessionOnce.database() != state.database) {
      sessionOnce = session.at(consistency);
    }
    return sessionOnce;
  }

  private Consistency served(Consistency asked) {
    return tracking() == null ? asked : ClientTracking.atLeastCurrent(asked);
  }

  @Override
  public ClientState state() {
    return state;
  }

  /** What the client has queued and watches. */
  Transaction transaction() {
    return transaction;
  }

  /** The session in which it numbers its writes; null when it does not. */
  WriteSession numbers() {
    return numbers;
  }

  void numbers(WriteSession session) {
    numbers = session;
  }

  /** What it is sent unasked. */
  Pushes pushes() {
    if (pushes == null) {
      pushes = new Pushes(this);
    }
    return pushes;
  }

  /** Null while {@code CLIENT TRACKING} is off. */
  ClientTracking tracking() {
    return pushes == null ? null : pushes.tracking;
  }

  /** Ends its subscriptions and its tracking. */
  void endPushes() {
    if (pushes != null) {
      loop.dispatcher().messages().end(this);
      loop.dispatcher().tracking().end(this);
    }
  }

  boolean isSubscribed() {
    return pushes != null && pushes.subscriber != null && pushes.subscriber.isSubscribed();
  }

  /** Whether it is a subscriber in RESP2, where replies cannot be told from messages. */
  boolean onlyListens() {
    return isSubscribed() && !state.resp3;
  }

  /** How many of its commands have had their replies written. */
  long replied() {
    return state.commands - replies.size();
  }

  RouterLoop loop() {
    return loop;
  }

  /** The client's state with current buffer sizes, for {@code CLIENT LIST}. */
  ClientState currentState() {
    state.outputBytes = output.unsent();
    state.queryBytes = input.bytes();
    state.waiting = replies.size();
    state.queued = transaction.queued();
    state.blocked = blocked.waiting() != null;
    return state;
  }

  /** Stops reading, and closes when the replies so far have been written. */
  @Override
  public void closeWhenWritten() {
    end();
    loop.dirty(this);
  }

  private void end() {
    closing = true;
    context.channel().config().setAutoRead(false);
    loop.leaving(this);
  }

  private void linger() {
    endPushes();
    input.close();
    gracefulClose.linger(context);
  }

  /** Closes at once and drops unexecuted commands. */
  void closeNow() {
    closing = true;
    input.close();
    if (output.isDiscarded()) {
      loop.later(0, this::leave);
    } else {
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
    if (pushes != null && !pushes.admit()) {
      disconnect(pushes.whyDisconnected());
      return;
    }
    if (output.isDiscarded()) {
      if (!output.drop(replies) || closing && replies.size() == 0) {
        closeNow();
      }
      return;
    }
    long ready = replies.readyBytes();
    if (ready + output.unsent() > loop.limits().outputMax()) {
      disconnect("the replies that it has not read are more than client-output-limit");
      return;
    }
    if (state.standing() == ClientState.Standing.ANONYMOUS
        && output.unsent() > ANONYMOUS_UNREAD_MAX) {
      disconnect("it has not logged in, and does not read its replies");
      return;
    }
    if (!closing && mayEnd(loop.now()) && replies.isComplete() && isBetweenCommands()) {
      Transport.holdUntilEnd(context.channel());
      end();
    }
    if (replies.isReady() || pushes != null && pushes.bytes() > 0) {
      output.write(replies, (int) ready, pushes);
      if (!closing && !closed && !takesReplies()) {
        pause();
      }
    }
    if (closing && replies.size() == 0) {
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
