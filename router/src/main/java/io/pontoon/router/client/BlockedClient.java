package io.pontoon.router.client;

import io.pontoon.common.command.Args;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.router.cluster.ReplySink;
import java.util.concurrent.TimeUnit;

/**
 * Blocks a connection: its next command runs only after the awaited event. It never runs at once,
 * since the caller may still use buffers that the next command would overwrite.
 */
final class BlockedClient {
  /** A command that waits for its keys. */
  interface Waiting {
    /** Another client has ended the wait; {@code text} is the error, null for nil. */
    void end(String text);

    /** The client has left. */
    void left();
  }

  private final RouterLoop loop;
  private final ClientConnection client;
  private boolean held;

  /** The command that waits for the replies to all before it, and the action that then runs. */
  private PendingReply awaiting;

  private Runnable whenNext;

  /** Whether the connection was blocked before that, and stays so. */
  private boolean heldBefore;

  /** The command that waits for its keys; null for none. */
  private Waiting waiting;

  /** The latest command that may wait, as it was sent: its user may lose the right to it. */
  private CommandSpec command;

  private Args args;

  /** Its place among others, as a group has told it when its slot left; else 0. */
  private long ticket;

  /** Passes on a reply, then runs {@code passed}. */
  private record Barrier(ReplySink sink, Runnable passed) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
      passed.run();
    }

    @Override
    public void onError(String text) {
      sink.onError(text);
      passed.run();
    }
  }

  BlockedClient(RouterLoop loop, ClientConnection client) {
    this.loop = loop;
    this.client = client;
  }

  boolean isHeld() {
    return held || waiting != null;
  }

  /** Blocks the connection while a command waits for its keys; its socket is read on. */
  void await(Waiting call) {
    waiting = call;
    held = true;
  }

  /** The command has its reply; {@link #unblock} has yet to follow. */
  void awaitNothing() {
    waiting = null;
    ticket = 0;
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

  long ticket() {
    return ticket;
  }

  void ticket(long told) {
    ticket = told;
  }

  /** The command that waits for its keys; null when none does. */
  Waiting waiting() {
    return waiting;
  }

  /** Blocks or unblocks the connection; {@link #unblock} also resumes it. */
  void block(boolean hold) {
    held = hold;
    loop.wake();
  }

  /** Unblocks the connection and executes what it has sent meanwhile. */
  void unblock() {
    block(false);
    client.resume();
  }

  /**
   * Blocks the connection until the reply has come; whoever has blocked it before unblocks it
   * himself.
   */
  ReplySink until(ReplySink sink) {
    if (held) {
      return sink;
    }
    held = true;
    return new Barrier(sink, () -> loop.scheduler().execute(this::unblock));
  }

  /** Blocks the connection for a time, then runs {@code then}. */
  void during(long millis, Runnable then) {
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
      whenNext = then;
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
