package io.pontoon.router.request;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.choice.CommandOrder;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.CommandQueue;
import io.pontoon.router.request.state.PipelineLimit;
import io.pontoon.router.request.state.Transaction;
import io.pontoon.router.request.state.WriteSession;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client as the gate and the handlers see it: its settings, its transaction and subscriptions,
 * and its replies in the order of its commands. It knows no socket; a front drives it through a
 * {@link ClientTransport}. Used on one loop.
 */
@NullMarked
public final class ClientContext {
  private static final Logger log = LoggerFactory.getLogger(ClientContext.class);

  private final RouterLoop loop;
  private final ClientTransport transport;
  private final ClientState state;
  private final ReplyQueue replies;
  private final PipelineLimit pipelineLimit;
  private final ClientAdmission admission;
  private final BlockedClient blocked;
  private final Transaction transaction = new Transaction();

  /** The session at the consistency level that the client has set for its reads. */
  private ClientSession session;

  /** The session for the last command that specified its own consistency level. */
  private ClientSession sessionOnce;

  /** The session for numbered writes; null if the client does not number its writes. */
  private @Nullable WriteSession numbers;

  /** Null until the client uses messages or tracking. */
  private @Nullable Pushes pushes;

  /** Null until the client sends a command for groups. */
  private @Nullable CommandQueue queue;

  /** How many commands that went into the queue have no reply yet. */
  private int queued;

  /**
   * The pending reply to the client's large command, if one is running, and the bytes of heap that
   * are reserved for that command.
   */
  private @Nullable PendingReply large;

  private long largeHeap;
  private boolean closed;

  /** This client's index in its loop's list of clients. */
  int place;

  ClientContext(RouterLoop loop, ClientTransport transport, ClientState state, ClientQuota quota) {
    this.loop = loop;
    this.transport = transport;
    this.state = state;
    this.replies = new ReplyQueue(loop.clusterClient().large());
    this.pipelineLimit = new PipelineLimit(loop.limits().pipelineMax());
    this.session = new ClientSession(loop, state, pipelineLimit);
    this.sessionOnce = session.at(Consistency.STRONG);
    this.admission = new ClientAdmission(loop, this, quota);
    this.blocked = new BlockedClient(loop, this);
  }

  /**
   * Releases everything that the client holds. Its front calls this once, when the client has left.
   */
  public void close() {
    closed = true;
    replies.close();
    loop.auditor().left(this);
    if (large != null) { // free its heap: if not started, the command gets no reply
      long heap = largeHeap;
      largeHeap = 0;
      loop.later(loop.clusterClient().deadline(), () -> clusterClient().large().giveBack(heap));
    }
    if (queue != null) {
      queue.close();
    }
    loop.dispatcher().release(this);
    endPushes();
    if (blocked.waiting() != null) {
      blocked.waiting().left();
    }
    admission.quota().close();
    loop.left(this);
  }

  public ClientTransport transport() {
    return transport;
  }

  /** Whether the front must wait before it dispatches the next command. Checked after each one. */
  public boolean mustPause() {
    return admission.mustPause(replies.size())
        || blocked.isHeld()
        || isQueueFull()
        || pipelineLimit.isReached(replies.size())
        || isCrowding()
        || loop.isFull();
  }

  /** Whether the front may dispatch commands again after a pause. */
  public boolean mayResume() {
    return admission.mayResume(replies.size())
        && replies.size() <= pipelineLimit.commands() / 2
        && !isQueueFull()
        && !isCrowding()
        && !loop.isFull();
  }

  private boolean isCrowding() {
    return loop.isCrowded() && replies.size() >= PipelineLimit.COMMANDS_MIN;
  }

  private boolean isQueueFull() {
    return large != null || (queue != null && queue.isFull());
  }

  /**
   * Holds back the client's next commands until {@code reply} is complete. The {@code heap} bytes
   * that are reserved for the command are then released.
   */
  public void awaitLarge(PendingReply reply, long heap) {
    large = reply;
    largeHeap += heap;
  }

  /** Whether this reply belongs to the client's running large command. */
  public boolean isLarge(PendingReply reply) {
    return reply == large;
  }

  private void endLarge() {
    loop.clusterClient().large().giveBack(largeHeap);
    largeHeap = 0;
    large = null;
  }

  public @Nullable CommandQueue queue() {
    return queue;
  }

  /** Records that the command of this reply has entered the client's queue. */
  public void queued(CommandQueue own, PendingReply reply) {
    queue = own;
    queued += reply.whole().queued ? 0 : 1;
    reply.whole().queued = true;
  }

  /** Whether a command that went into the client's queue has no reply yet. */
  public boolean hasQueued() {
    return queued > 0;
  }

  /** Whether the client's commands take effect in the order sent, even across groups. */
  public boolean keepsOrder() {
    return (state.order == null ? loop.order() : state.order) == CommandOrder.CONNECTION;
  }

  /** Whether the client's recent replies have been short. */
  public boolean areRepliesShort() {
    return pipelineLimit.areRepliesShort();
  }

  /** See {@link PipelineLimit#areRepliesLong}. */
  public boolean areRepliesLong() {
    return pipelineLimit.areRepliesLong();
  }

  /** Makes the front dispatch the commands that it has held back, if there is room. */
  public void resume() {
    transport.resume();
  }

  /** Closes the connection when all replies, including the current one, have been written. */
  public void closeWhenWritten() {
    transport.closeWhenWritten();
  }

  public boolean isClosing() {
    return transport.isClosing();
  }

  /**
   * Creates the pending reply for one part of the command that {@code whole} answers. The part's
   * reply goes to {@code sink} instead of the client.
   */
  public PendingReply partOf(PendingReply whole, ReplySink sink) {
    PendingReply part = new PendingReply();
    part.partOf(this, whole, sink);
    return part;
  }

  /**
   * Disconnects a client at {@code POST} or {@code Host:}, as Redis does against cross-protocol
   * scripting; returns whether it has.
   */
  public boolean closesAtHttp(byte[] name, int offset, int length) {
    String word = length > 5 ? "" : new String(name, offset, length, StandardCharsets.ISO_8859_1);
    if (!word.equalsIgnoreCase("post") && !word.equalsIgnoreCase("host:")) {
      return false;
    }
    disconnect("it sent HTTP, which may be a cross-protocol attack through a browser");
    return true;
  }

  /**
   * Called when the client's user has lost its access. No further command is executed, and no
   * message is pushed.
   */
  void dismiss() {
    endPushes();
    loop.clients().monitors().remove(this);
    if (replies.size() == 0 || blocked.waiting() != null) {
      transport.closeNow();
    } else {
      closeWhenWritten();
    }
  }

  /** Closes at once, and logs why. */
  public void disconnect(String why) {
    log.warn("client {} at {} disconnected: {}", state.id(), state.address(), why);
    transport.closeNow();
  }

  public ReplyQueue replies() {
    return replies;
  }

  public ClientAdmission admission() {
    return admission;
  }

  /** Ends the wait of the client's blocking command if the client has left. */
  public void endWaitIfLeft() {
    if (closed && blocked.waiting() != null) {
      blocked.waiting().left();
    } else if (transport.isInputEnded()) {
      blocked.inputEnded();
    }
  }

  /**
   * Called when a blocking command's wait ends without a result. If the client's input has ended,
   * the connection is closed without sending this reply.
   */
  public void waitedInVain(PendingReply pendingReply) {
    if (!closed && transport.isInputEnded()) {
      pendingReply.silent = true;
      closeWhenWritten();
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /** The state that holds back the client's next commands. */
  public BlockedClient blocked() {
    return blocked;
  }

  /**
   * Runs a command once all earlier commands of the client have their replies. Later commands wait
   * until this command has its reply.
   *
   * @param sink the sink that was passed to the {@link LocalCommand}
   * @param command receives the sink to which it must reply
   */
  public void alone(ReplySink sink, Consumer<ReplySink> command) {
    afterAll((PendingReply) sink, () -> command.accept(blocked.until(sink)));
  }

  /** Monotonic nanoseconds of this turn of the loop. */
  public long now() {
    return loop.now();
  }

  /** Adds a pending reply for a command that is about to be executed. */
  public PendingReply pendingReply(int command) {
    PendingReply pendingReply = loop.newPendingReply();
    pendingReply.owner = this;
    pendingReply.command = command;
    pendingReply.since = loop.now();
    pendingReply.writes = -1;
    pendingReply.level = null;
    pendingReply.queued = false;
    pendingReply.rendering = transport.rendering();
    pendingReply.silent = state.replies != ClientState.ReplyMode.ON;
    if (state.replies == ClientState.ReplyMode.SKIP_NEXT) {
      state.replies = ClientState.ReplyMode.ON;
    }
    replies.add(pendingReply);
    pendingReply.ahead = replies.size();
    pendingReply.number = ++state.commands;
    return pendingReply;
  }

  /** Stops counting a command, or a part of one, as in flight. */
  void settle(PendingReply pendingReply) {
    session.answered();
    if (pendingReply.writes >= 0) {
      session.settled(pendingReply.writes);
    }
  }

  public void answer(PendingReply pendingReply, byte[] from, int offset, int length) {
    settle(pendingReply);
    if (pendingReply.parts() != null) {
      pendingReply.parts().onReply(from, offset, length);
    } else if (!mayKeep(pendingReply, from, length)) {
      byte[] error = dropped(pendingReply, length).reply();
      complete(pendingReply, error, 0, error.length);
    } else if (pendingReply.delay == null || ReplyScan.isError(from, offset)) {
      complete(pendingReply, from, offset, length);
    } else {
      byte[] reply = HeldReplies.keep(from, offset, length);
      replies.parked().add(length);
      pendingReply.delay.accept(() -> {
        replies.parked().add(-length);
        complete(pendingReply, reply, 0, length);
      });
    }
  }

  /** A reply in an array of its own was admitted when it was fetched or composed. */
  private boolean mayKeep(PendingReply pendingReply, byte[] from, int length) {
    return replies.isNext(pendingReply)
        || length == from.length
        || clusterClient().large().mayPark(length);
  }

  private Failure dropped(PendingReply pendingReply, int length) {
    return CommandTable.standard().byId(pendingReply.command).has(CommandSpec.Flag.READONLY)
        ? clusterClient().large().failure(length)
        : Failure.replyLost(length);
  }

  private void complete(PendingReply pendingReply, byte[] from, int offset, int length) {
    if (pendingReply.audit != null) {
      pendingReply.audit.replied(from, offset);
      pendingReply.audit = null;
    }
    if (pendingReply == large) {
      endLarge();
    }
    if (closed) {
      return;
    }
    state.answered++;
    int total = pendingReply.rest == null ? length : length + pendingReply.rest.remaining();
    pipelineLimit.replied(total);
    boolean failed = length > 0 && ReplyScan.isError(from, offset);
    long took = Math.max(0, loop.replyTime(pendingReply) - pendingReply.since);
    // The reply to a transaction or a planned command names no group, but it was queued.
    if (pendingReply.writes >= 0 || pendingReply.level != null || pendingReply.queued) {
      pipelineLimit.took(took, pendingReply.ahead);
    }
    loop.counters().count(pendingReply.command, took, failed);
    if (pendingReply.sample != null) {
      pendingReply.sample.complete(took, total);
    }
    if (failed && CommandErrors.isOfTheMoment(from, offset, length)) {
      pendingReply.keep().failed();
    }
    loop.slowCommands()
        .answered(
            pendingReply.command,
            pendingReply.excerpt,
            loop.timingOf(pendingReply),
            state,
            took,
            loop.now());
    if (failed) {
      loop.counters().countFailure(from, offset, length);
      admission.failed(pendingReply, took);
    } else {
      admission.succeeded(pendingReply, total, took);
    }
    queued -= pendingReply.queued ? 1 : 0;
    if (queue != null) {
      boolean late = failed && took >= loop.clusterClient().deadline() / 2;
      queue.answered(late && CommandErrors.isOfTheMoment(from, offset, length));
    }
    if (pendingReply.rendering != null) {
      byte[] shown =
          pendingReply.rendering.apply(Arrays.copyOfRange(from, offset, offset + length));
      deliver(pendingReply, shown, 0, shown.length, failed ? -1 : took);
    } else {
      deliver(pendingReply, from, offset, length, failed ? -1 : took);
    }
  }

  /** Delivers a reply. {@code took} is in nanoseconds, and is negative for a failed command. */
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
    if (replies.isReady()) {
      transport.flushSoon();
    }
  }

  public void answerError(PendingReply pendingReply, String text) {
    byte[] line = ("-" + text + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    answer(pendingReply, line, 0, line.length);
  }

  /**
   * Replies with an error to a command that was not executed. Line ends become spaces, as in Redis.
   */
  public void fail(PendingReply pendingReply, String text) {
    loop.counters().reject(pendingReply.command);
    answerError(pendingReply, text.replace('\r', ' ').replace('\n', ' '));
  }

  /** See {@link BlockedClient#afterAll}. */
  public void afterAll(PendingReply pendingReply, Runnable then) {
    blocked.afterAll(pendingReply.whole(), replies, () -> pendingReply.execute(then));
  }

  public ClusterClient clusterClient() {
    return loop.clusterClient();
  }

  /** Sends commands to groups at the level that the client has set for its reads. */
  public ClientSession session() {
    Consistency level = served(state.consistency);
    if (!session.consistency().equals(level) || session.database() != state.database) {
      session = session.at(level);
    }
    return session;
  }

  /** Sends a command to groups at a level of its own. */
  public ClientSession session(Consistency asked) {
    Consistency consistency = served(asked);
    if (!sessionOnce.consistency().equals(consistency)
        || sessionOnce.database() != state.database) {
      sessionOnce = session.at(consistency);
    }
    return sessionOnce;
  }

  private Consistency served(Consistency asked) {
    // A client with CLIENT TRACKING must read current data. A lagging replica could return a value
    // whose invalidation the client has already received.
    return tracking() == null ? asked : asked.atLeastCurrent();
  }

  public ClientState state() {
    return state;
  }

  /** The client's queued commands and watched keys. */
  public Transaction transaction() {
    return transaction;
  }

  /** The session in which the client numbers its writes; null if it does not number them. */
  public @Nullable WriteSession numbers() {
    return numbers;
  }

  public void numbers(@Nullable WriteSession session) {
    numbers = session;
  }

  /** The client's messages and invalidations. */
  public Pushes pushes() {
    if (pushes == null) {
      pushes = new Pushes(this);
    }
    return pushes;
  }

  /** Like {@link #pushes}; null while it has never used messages. */
  public @Nullable Pushes pushesIfAny() {
    return pushes;
  }

  /** Null while {@code CLIENT TRACKING} is off. */
  public @Nullable ClientTracking tracking() {
    return pushes == null ? null : pushes.tracking;
  }

  /** Ends the client's subscriptions and its CLIENT TRACKING. */
  public void endPushes() {
    if (pushes != null) {
      pushes.unsubscribe();
      pushes.endTracking();
    }
  }

  public boolean isSubscribed() {
    return pushes != null && pushes.subscriber != null && pushes.subscriber.isSubscribed();
  }

  /** Whether it is a subscriber in RESP2, where replies cannot be distinguished from messages. */
  public boolean onlyListens() {
    return isSubscribed() && !state.resp3;
  }

  /** How many of the client's commands have had their replies written. */
  public long replied() {
    return state.commands - replies.size();
  }

  public RouterLoop loop() {
    return loop;
  }
}
