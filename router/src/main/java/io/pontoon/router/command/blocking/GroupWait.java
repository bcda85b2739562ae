package io.pontoon.router.command.blocking;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.RouterLoop;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a command that may block at one group, until the group no longer stores the command.
 *
 * <p>This object can outlive the client. Once the wait is {@linkplain #abandon abandoned}, the
 * object cancels it at the group. The cancellation is retried without a deadline until the group
 * has applied it. Any elements that the command has popped meanwhile are put back.
 */
@NullMarked
final class GroupWait implements PendingReply.Follower, LateCommands.Receiver {
  private static final long RETRY_NANOS = 50_000_000;

  /** What the command does when it is served. */
  enum Effect {
    /**
     * The command reports the key at which it is the client's turn, and keeps waiting unless it
     * fails.
     */
    TURN,
    /** The command only reads. */
    NONE,
    /** The command removes elements, which are put back if the client cannot get them. */
    POP,
    /** The command has an effect that is not undone: BLMOVE, XREADGROUP. */
    LASTING
  }

  /**
   * Receives the wait's events for the client. No call follows {@link #finished}, {@link #ended} or
   * {@link #failed}.
   */
  interface Owner {
    /** Called when the command has blocked at its group. */
    default void blocked(Signal.Blocked signal) {}

    /** See {@link ReplySink#consumer}. */
    default ReplyConsumer consumer() {
      return ReplyConsumer.IN_PLACE;
    }

    /** See {@link Effect#TURN}. */
    default void turn(byte[] from, int offset, int length) {}

    /** Receives {@link Signal.PushProposed} or {@link Signal.TokenReturned}. */
    default void notified(Signal signal) {}

    /** Receives {@link Signal.Copying}. */
    default void waitsForCopy() {}

    /** Receives the command's reply, or {@link Signal.Resend} if it must be sent again. */
    void finished(byte[] from, int offset, int length);

    /**
     * Called after {@link #end} if the group has cancelled the wait without executing the command.
     */
    void ended();

    /** Called after {@link #end} if the group has no record of the wait, or is gone. */
    default void forgotten() {
      ended();
    }

    /**
     * Called when the group does not respond. The wait is then abandoned, unless {@link #follows}
     * returns true.
     */
    void failed(Failure failure);

    /**
     * Whether the owner still wants the result after a call of {@link #failed}. If so, {@link
     * #failed} may be called again.
     */
    default boolean follows() {
      return false;
    }

    /** See {@link ReplySink#isForClient}. Called only for a command with {@link Effect#LASTING}. */
    default boolean isForClient() {
      return true;
    }
  }

  private final RouterLoop loop;
  private final LateCommands late;
  private final long id;
  private final boolean resp3;
  private final Effect effect;

  /** Null unless the group may pop for this wait. */
  private PutBacks.@Nullable Pop pop;

  /** Null once the wait is abandoned. */
  private @Nullable Owner owner;

  /** The group at which the command waits; 0 until that group has confirmed it. */
  private int group;

  private boolean ending;
  private boolean unblockInFlight;
  private boolean done;

  /** Whether the client has a token with which it may ask for the outcome. */
  private boolean outcomeWanted;

  GroupWait(
      RouterLoop loop,
      LateCommands late,
      long id,
      boolean resp3,
      Effect effect,
      PutBacks.@Nullable Pop pop,
      Owner owner) {
    this.loop = loop;
    this.late = late;
    this.id = id;
    this.resp3 = resp3;
    this.effect = effect;
    this.pop = pop;
    this.owner = owner;
    late.expect(id, this);
  }

  long id() {
    return id;
  }

  PutBacks.@Nullable Pop pop() {
    return pop;
  }

  /** Says whether the group may execute the pop that is stored with this wait; null if not. */
  void mayPop(PutBacks.@Nullable Pop attempt) {
    if (isOpen()) {
      pop = attempt;
    }
  }

  /** The group at which the command waits; 0 until that group has confirmed it. */
  int group() {
    return group;
  }

  /** Whether its owner still awaits a result. */
  boolean isOpen() {
    return !done && owner != null;
  }

  boolean isBlocked() {
    return group != 0;
  }

  /** Takes over a command that is known to wait at this group. */
  void blockedAt(int at) {
    group = at;
    late.waits(group, id);
  }

  /** Cancels the wait; the owner still gets the reply if the group has one already. */
  void end() {
    ending = true;
    cancel();
  }

  /** Cancels the wait; the owner gets no further calls. */
  void abandon() {
    if (isOpen()) {
      owner = null;
      if (pop != null) {
        pop.abandon();
      }
      end();
    }
  }

  /**
   * Resumes waiting after the group had announced an element for this command, but another client
   * took it first.
   */
  void waitOn() {
    // Retry later if the group is still unknown: the notice of the turn may have overtaken the
    // reply that names the group.
    if (isOpen() && !(isBlocked() && late.waitOn(group, id, new WaitOn()))) {
      loop.later(RETRY_NANOS, this::waitOn);
    }
  }

  /**
   * Cancels the wait at its group. Does nothing while the command is in flight, because its reply
   * calls this again.
   */
  private void cancel() {
    if (done || !isBlocked()) {
      return;
    }
    loop.wake();
    if (owner == null && pop == null) { // nobody needs the reply
      close();
      release();
    } else if (late.isRemoved(group)) {
      cancelled(Owner::forgotten);
    } else if (!unblockInFlight) {
      unblockInFlight = late.end(group, id, new Unblock());
      if (!unblockInFlight) {
        loop.later(RETRY_NANOS, this::cancel);
      }
    }
  }

  private void release() {
    if (outcomeWanted) {
      late.endKeepingOutcome(group, id);
    } else {
      late.mayForget(group, id);
    }
  }

  /** Stops waiting for a result, without sending a cancellation to the group. */
  void close() {
    done = true;
    late.over(group, id);
  }

  @Override
  public ReplyConsumer consumer() {
    return owner == null ? ReplyConsumer.IN_PLACE : owner.consumer();
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    if (!(Signal.of(from, offset, length) instanceof Signal.Blocked blocked)) {
      finish(from, offset, length);
      return;
    }
    group = loop.clusterClient().replySource().group();
    if (done) {
      release(); // the result arrived before this reply
      return;
    }
    late.waits(group, id);
    if (owner != null) {
      owner.blocked(blocked);
    }
    if (ending) {
      cancel();
    }
  }

  @Override
  public boolean onLate(byte[] from, int offset, int length) {
    Signal signal = Signal.of(from, offset, length);
    if (signal instanceof Signal.PushProposed || signal instanceof Signal.TokenReturned) {
      if (owner != null) {
        owner.notified(signal);
      }
      return false;
    }
    if (signal instanceof Signal.Copying) {
      if (owner != null) {
        owner.waitsForCopy();
      }
      return false;
    }
    if (signal instanceof Signal.Resend && unblockInFlight) {
      return false; // the reply to the cancellation may bring an element
    }
    if (effect == Effect.TURN && ReplyScan.isString(from, offset)) {
      if (owner != null) {
        owner.turn(from, offset, length);
      }
      return false;
    }
    finish(from, offset, length);
    return !outcomeWanted;
  }

  private void finish(byte[] from, int offset, int length) {
    if (done) {
      return;
    }
    close();
    if (owner != null) {
      owner.finished(from, offset, length);
    } else if (pop != null) {
      pop.undo(from, offset);
    }
  }

  private void cancelled(Consumer<Owner> callback) {
    close();
    if (owner != null) {
      callback.accept(owner);
    } else if (pop != null) {
      pop.end();
    }
  }

  @Override
  public ReplySink onOverdue(Failure failure) {
    fail(failure, false);
    return this;
  }

  /** Called if the command was not executed, or it was abandoned and its reply is lost. */
  @Override
  public void onError(Failure failure) {
    if (failure.token() instanceof OutcomeToken.OfCommand token) {
      fail(failure, false);
      if (pop != null && !done) {
        pop.lost(failure.text());
      }
      group = token.group(); // the command may be blocked at this group
      cancel();
    } else {
      byte[] line = failure.reply();
      finish(line, 0, line.length);
    }
  }

  @Override
  public boolean isForClient() {
    return effect == Effect.LASTING && (owner == null || owner.isForClient());
  }

  /**
   * Reports a failure to the owner. {@code unblocking} is true if it was the cancellation that
   * failed.
   */
  private void fail(Failure cause, boolean unblocking) {
    Owner currentOwner = owner;
    if (done || currentOwner == null) {
      return;
    }
    if (currentOwner.follows()) {
      currentOwner.failed(cause);
      return;
    }
    int at = cause.token() instanceof OutcomeToken.OfCommand sent ? sent.group() : group;
    outcomeWanted = effect == Effect.LASTING;
    Failure error =
        outcomeWanted
            ? OutcomeToken.ofWaiting(cause.token(), at, resp3, id, unblocking)
                .error(
                    loop.clusterClient().outcomeKey(),
                    "group "
                        + at
                        + " did not confirm within the deadline; the wait is cancelled, but the"
                        + " command may or may not be executed before that")
            : late.cancelledError(at, resp3);
    abandon();
    currentOwner.failed(error);
  }

  /** The group's reply to the cancellation. */
  private final class Unblock implements ReplySink {
    @Override
    public ReplyConsumer consumer() {
      return GroupWait.this.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      unblockInFlight = false;
      if (done) {
        return;
      }
      Signal signal = Signal.of(from, offset, length);
      if (signal instanceof Signal.Cancelled) {
        cancelled(Owner::ended);
      } else if (signal instanceof Signal.Resend) {
        cancelled(Owner::forgotten);
      } else if (owner == null && ReplyScan.isError(from, offset)) {
        onMoved(); // the error may be for the cancellation itself
      } else {
        finish(from, offset, length);
      }
    }

    @Override
    public @Nullable ReplySink onOverdue(Failure failure) {
      fail(failure, true);
      return done && owner != null && owner.follows() ? null : this;
    }

    @Override
    public void onError(Failure failure) {
      fail(failure, true);
      onMoved();
    }

    @Override
    public void onMoved() {
      unblockInFlight = false;
      loop.later(RETRY_NANOS, GroupWait.this::cancel);
    }

    @Override
    public boolean isForClient() {
      return GroupWait.this.isForClient();
    }
  }

  /** The group's reply to {@link #waitOn}. */
  private final class WaitOn implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      // Nothing to do: the command keeps its place in the key's queue at the group.
    }

    @Override
    public void onError(Failure failure) {
      loop.later(RETRY_NANOS, GroupWait.this::waitOn);
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
