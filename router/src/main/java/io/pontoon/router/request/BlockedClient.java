package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Blocks a connection: its next command runs only after the awaited event. It never runs at once,
 * since the caller may still use buffers that the next command would overwrite.
 */
public final class BlockedClient {
  private static final byte[] NIL = {'*', '-', '1', '\r', '\n'};

  /** A command that waits for its keys, or for replicas. */
  public interface Waiting {
    /** Another client has ended the wait; {@code text} is the error, null for nil. */
    void end(String text);

    /** The client has left. */
    void left();

    /** Whether its reply would be the only copy of an element. */
    boolean isPop();

    /** Whether it has found nothing, and waits at its groups. */
    boolean hasBlocked();

    /** Whether it waits for keys, which its user may lose the right to. */
    default boolean hasKeys() {
      return true;
    }

    /** Adds the keys for which it waits. */
    default void addTo(ClientCensus census) {}
  }

  /** Commands that were sent to their group while they are still in the client's input. */
  public interface SentAhead {
    /** Answers the next one, now or when its reply arrives. Returns false if none is left. */
    boolean takeNext();
  }

  private final RouterLoop loop;
  private final ClientContext client;

  /** How many holds have not been released. */
  private int holds;

  /** The commands that wait for the replies to all before them; null while there is none. */
  private List<Deferred> deferred;

  /** The hold of the command that waits for its keys; null for none. */
  private Hold waitingHold;

  /** The command that waits for its keys; null for none. */
  private Waiting waiting;

  /** The latest command that may wait, as it was sent: its user may lose the right to it. */
  private CommandSpec command;

  private Args args;

  /** Its place among others, as a group has told it when its slot left; else 0. */
  private long ticket;

  /** Whether its latest blocking command has found its keys empty. */
  private boolean foundNothing;

  /** How many batches of moves are tried even so, because its elements come in bursts. */
  private int batchesLeft;

  /** Has the outcomes of its next commands; null for none. */
  private SentAhead sentAhead;

  private boolean isStopped;

  /**
   * One reason to block the connection. Several commands of a pipeline can have one at the same
   * time, so each releases only its own.
   */
  public final class Hold {
    private boolean isReleased;

    private Hold() {}

    /** Releases the hold, runs the action, and then executes what the client has sent meanwhile. */
    public void release(Runnable action) {
      if (!isReleased) {
        isReleased = true;
        holds--;
      }
      loop.wake();
      action.run();
      client.resume();
    }

    /** Releases the hold once the current task has finished with its buffers. */
    public void releaseSoon() {
      loop.scheduler().execute(this::releaseNow);
    }

    private void releaseNow() {
      release(() -> {});
      client.transport().resumeLater();
    }
  }

  private record Deferred(PendingReply reply, Hold hold, Runnable action) {}

  /** Passes on a reply, then releases the hold. */
  private record Barrier(ReplySink sink, Hold hold) implements ReplySink {
    @Override
    public Timing timing() {
      return sink.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
      hold.releaseSoon();
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
      hold.releaseSoon();
    }
  }

  BlockedClient(RouterLoop loop, ClientContext client) {
    this.loop = loop;
    this.client = client;
  }

  public boolean isHeld() {
    return holds > 0;
  }

  /** Blocks the connection while a command waits for its keys; its socket is read on. */
  public void await(Waiting call) {
    waiting = call;
    if (waitingHold == null) {
      waitingHold = hold();
    }
  }

  /** Gives the waiting command its reply and unblocks the connection. */
  public void answer(PendingReply pendingReply, byte[] from, int offset, int length) {
    client.answer(pendingReply, from, offset, length);
    waiting = null;
    ticket = 0;
    if (waitingHold != null) {
      waitingHold.releaseSoon();
      waitingHold = null;
    }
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

  /** The error if the user may no longer run the latest command that may wait; otherwise null. */
  public String refusal() {
    return loop.authorization().refusal(client, command, args);
  }

  /** Whether a batch of moves is likely to find elements. */
  public boolean expectsElements() {
    return !foundNothing || batchesLeft > 0;
  }

  /** After a burst, one batch finds the list empty, and the second follows the next wake-up. */
  public void batchEnded(int found, int wanted) {
    foundNothing = found < wanted;
    batchesLeft = found > 1 ? 2 : Math.max(0, batchesLeft - 1);
  }

  public void foundNothing(boolean found) {
    foundNothing = found;
  }

  public void sentAhead(SentAhead commands) {
    sentAhead = commands;
  }

  /** The router stops, and dispatches no more commands of this connection. */
  public void routerStops() {
    isStopped = true;
    abandonPop();
    answerAheadIfStopped();
  }

  /** A stopped router still owes the replies to the commands that it has sent ahead. */
  public void answerAheadIfStopped() {
    boolean isTaken = isStopped;
    while (isTaken && waiting == null && !client.isClosed()) {
      isTaken = takeIfSentAhead();
    }
  }

  /** Handles the command that is being dispatched if it was sent ahead; returns whether it was. */
  public boolean takeIfSentAhead() {
    if (sentAhead != null && !sentAhead.takeNext()) {
      sentAhead = null;
    }
    return sentAhead != null;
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

  /** Blocks the connection until the returned hold, and every other one, is released. */
  public Hold hold() {
    holds++;
    loop.wake();
    return new Hold();
  }

  /**
   * Blocks the connection until the reply has come. A queued command needs no block: all behind it
   * wait for its reply anyway.
   */
  public ReplySink until(ReplySink sink) {
    if (sink instanceof PendingReply reply && reply.whole().queued) {
      return sink;
    }
    return new Barrier(sink, hold());
  }

  /** Blocks the connection for a time, then runs {@code then}. */
  public void during(long millis, Runnable then) {
    Hold hold = hold();
    loop.scheduler().schedule(() -> hold.release(then), TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Runs {@code then} when all commands before this one have their replies; blocks until then. */
  void afterAll(PendingReply pendingReply, ReplyQueue replies, Runnable then) {
    if (replies.isNext(pendingReply)) {
      then.run();
      return;
    }
    if (deferred == null) {
      deferred = new ArrayList<>(1);
    }
    deferred.add(new Deferred(pendingReply, hold(), then));
  }

  /** A command got its reply. */
  void answered(ReplyQueue replies) {
    if (deferred == null) {
      return;
    }
    for (Iterator<Deferred> all = deferred.iterator(); all.hasNext(); ) {
      Deferred each = all.next();
      if (replies.isNext(each.reply())) {
        all.remove();
        loop.scheduler().execute(() -> each.hold().release(each.action()));
      }
    }
    if (deferred.isEmpty()) {
      deferred = null;
    }
  }
}
