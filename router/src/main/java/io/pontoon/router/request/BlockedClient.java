package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Blocks a connection: its next command runs only after the awaited event. It never runs at once,
 * since the caller may still use buffers that the next command would overwrite.
 */
public final class BlockedClient {
  private static final byte[] NIL = {'*', '-', '1', '\r', '\n'};

  /** A command that waits for its keys. */
  public interface Waiting {
    /** Another client has ended the wait; {@code text} is the error, null for nil. */
    void end(String text);

    /** The client has left. */
    void left();

    /** Whether its reply would be the only copy of an element. */
    boolean isPop();

    /** Whether it has found nothing, and waits at its groups. */
    boolean hasBlocked();
  }

  private final RouterLoop loop;
  private final ClientContext client;
  private boolean held;

  /** The command that waits for the replies to all before it, and the action that then runs. */
  private PendingReply awaiting;

  private Runnable whenNext;

  /**
   * Whether that action has yet to run. Earlier commands block and unblock the connection too, and
   * must not let the next command pass it.
   */
  private boolean isActionPending;

  /** Whether the connection was blocked before that, and stays so. */
  private boolean heldBefore;

  /** The command that waits for its keys; null for none. */
  private Waiting waiting;

  /** The latest command that may wait, as it was sent: its user may lose the right to it. */
  private CommandSpec command;

  private Args args;

  /** Its place among others, as a group has told it when its slot left; else 0. */
  private long ticket;

  /** Whether its latest blocking command has found its keys empty. */
  private boolean foundNothing;

  /** The replies to its next commands, which were executed with an earlier one; null for none. */
  private Queue<byte[]> executedAhead;

  private CommandSpec executedCommand;
  private boolean isStopped;

  /** Passes on a reply, then runs {@code passed}. */
  private record Barrier(ReplySink sink, Runnable passed) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
      passed.run();
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
      passed.run();
    }
  }

  BlockedClient(RouterLoop loop, ClientContext client) {
    this.loop = loop;
    this.client = client;
  }

  public boolean isHeld() {
    return held || waiting != null || isActionPending;
  }

  /** Blocks the connection while a command waits for its keys; its socket is read on. */
  public void await(Waiting call) {
    waiting = call;
    held = true;
  }

  /** Gives the waiting command its reply and unblocks the connection. */
  public void answer(PendingReply pendingReply, byte[] from, int offset, int length) {
    client.answer(pendingReply, from, offset, length);
    waiting = null;
    ticket = 0;
    loop.scheduler().execute(this::unblock);
  }

  /**
   * The client sends nothing more. As in Redis it gets what is there already and waits for nothing;
   * but it gets a popped element only while it is likely to read it.
   */
  void inputEnded() {
    if (waiting == null) {
      return;
    }
    if (waiting.isPop()) {
      if (waiting.hasBlocked() || client.transport().hasGivenUp()) {
        abandonPop();
        return;
      }
      long number = client.state().commands;
      loop.later(
          ClientTransport.HALF_CLOSE_PATIENCE_NANOS,
          () -> {
            if (client.state().commands == number) {
              abandonPop();
            }
          });
    }
    waiting.end(null);
  }

  /** If a pop waits: cancels it, and closes the connection behind the earlier replies. */
  public void abandonPop() {
    if (waiting != null && waiting.isPop() && !client.isClosed()) {
      waiting.left();
      closeWithoutReply(client.replies().last());
    }
  }

  /** Closes the connection behind the replies before this one. */
  public void closeWithoutReply(PendingReply pendingReply) {
    if (!client.isClosed()) {
      pendingReply.silent = true;
      client.closeWhenWritten();
      answer(pendingReply, NIL, 0, NIL.length);
    }
  }

  void command(CommandSpec spec, Args own) {
    command = spec;
    args = own;
  }

  CommandSpec command() {
    return command;
  }

  Args args() {
    return args;
  }

  public boolean foundNothing() {
    return foundNothing;
  }

  public void foundNothing(boolean found) {
    foundNothing = found;
  }

  public void executedAhead(CommandSpec spec, Queue<byte[]> replies) {
    executedAhead = replies;
    executedCommand = spec;
    answerExecutedIfStopped();
  }

  /** The router stops, and dispatches no more commands of this connection. */
  public void routerStops() {
    isStopped = true;
    abandonPop();
    answerExecutedIfStopped();
  }

  private void answerExecutedIfStopped() {
    while (isStopped && executedAhead != null && !client.isClosed()) {
      answerIfExecuted(executedCommand);
    }
  }

  /** Answers the command that is being dispatched if it was executed ahead; returns whether. */
  public boolean answerIfExecuted(CommandSpec spec) {
    byte[] reply = executedAhead == null ? null : executedAhead.poll();
    if (reply == null) {
      executedAhead = null;
      return false;
    }
    client.answer(client.pendingReply(spec.id()), reply, 0, reply.length);
    return true;
  }

  public long ticket() {
    return ticket;
  }

  public void ticket(long told) {
    ticket = told;
  }

  /** The command that waits for its keys; null when none does. */
  public Waiting waiting() {
    return waiting;
  }

  /** Blocks or unblocks the connection; {@link #unblock} also resumes it. */
  public void block(boolean hold) {
    held = hold;
    loop.wake();
  }

  /** Unblocks the connection and executes what it has sent meanwhile. */
  public void unblock() {
    block(false);
    client.resume();
    client.transport().resumeLater();
  }

  /**
   * Blocks the connection until the reply has come; whoever has blocked it before unblocks it
   * himself. A queued command needs no block: all behind it wait for its reply anyway.
   */
  public ReplySink until(ReplySink sink) {
    if (held || (sink instanceof PendingReply reply && reply.whole().queued)) {
      return sink;
    }
    held = true;
    return new Barrier(sink, () -> loop.scheduler().execute(this::unblock));
  }

  /** Blocks the connection for a time, then runs {@code then}. */
  public void during(long millis, Runnable then) {
    held = true;
    loop.scheduler().schedule(() -> resume(then, false), TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private void resume(Runnable then, boolean stays) {
    block(stays);
    then.run();
    client.resume();
  }

  /** Runs {@code then} when all commands before this one have their replies; blocks until then. */
  void afterAll(PendingReply pendingReply, ReplyQueue replies, Runnable then) {
    if (replies.isNext(pendingReply)) {
      then.run();
    } else {
      heldBefore = held;
      block(true);
      awaiting = pendingReply;
      isActionPending = true;
      whenNext =
          () -> {
            isActionPending = false;
            then.run();
          };
    }
  }

  /** A command got its reply. */
  void answered(ReplyQueue replies) {
    if (awaiting != null && replies.isNext(awaiting)) {
      Runnable then = whenNext;
      awaiting = null;
      whenNext = null;
      boolean stays = heldBefore;
      loop.scheduler().execute(() -> resume(then, stays));
    }
  }
}
