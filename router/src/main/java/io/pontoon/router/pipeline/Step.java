package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.request.ClientTracking;
import io.pontoon.router.request.Request;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One command in a {@link Pipeline}. Its handler supplies a subclass that says where it can run and
 * what a group gets; the pipeline decides with which neighbours it travels. A step that a group has
 * not executed is routed again.
 */
@NullMarked
public abstract class Step implements ReplySink {
  /** A result of {@link #route}: the step's keys are in several groups. */
  protected static final int SEVERAL = -1;

  /** A result of {@link #route}: only {@link #runAlone} can execute the step. */
  protected static final int ALONE = -2;

  /** A result of {@link #target}: the step begins a planned run. */
  static final int PLANNED = -3;

  private static final int DEFERRABLE_BYTES_MAX = 8 << 10;

  /** The client's command, with its own copy of the arguments. */
  protected final Request request;

  @Nullable Pipeline pipeline;

  /** The run in which the step was last sent. */
  @Nullable Run run;

  /** The result of the last {@link #route}. */
  int group;

  /** Whether the step has left the pipeline. */
  boolean done;

  /** Whether {@link #finish} must be called for this step once the steps before it are done. */
  boolean finishes;

  /**
   * Set when a run could not execute the step, and the next attempt must be by {@link #runAlone}.
   */
  boolean goesAlone;

  /** Set when a {@link ReadRun} could not read this step's linked keys as one snapshot. */
  boolean hasMissedLinks;

  /** The number of the part of its run in which the step was last sent. */
  int part;

  /** The round of reservations that awaits this step's result; null for none. */
  ReservedRuns.@Nullable Sent round;

  /** Whether the step was sent to a group's log, and has no result yet. */
  boolean isInFlight;

  private @Nullable StepTraits traits;
  private boolean needsPlan;
  private boolean isWrite;
  private boolean mayBeContinued;

  /** Whether the step was last sent as {@link CommandCodec#DEFERRABLE}. */
  private boolean mayBeDeferred;

  protected Step(Request request) {
    this.request = request.keep();
  }

  /** The outcome of handling a group's reply. */
  protected enum Result {
    /** The step has answered the client. */
    ANSWERED,
    /** The step was executed, and answers in {@link #finish}. */
    EXECUTED,
    /** The group has refused the step, so it is routed again. */
    REFUSED
  }

  /** Returns the group that can execute the step, {@link #SEVERAL} or {@link #ALONE}. */
  protected abstract int route(RouteTable routes);

  /** Returns the step's traits after the latest {@link #route}, if there has been one. */
  protected abstract StepTraits describe();

  /** Sets {@link #group} by {@link #route} and the step's earlier attempts. */
  final void target(RouteTable routes) {
    traits = null;
    if (goesAlone || finishes) {
      group = ALONE;
    } else if (needsPlan) {
      group = is(StepTrait.JOINS_PLAN) ? PLANNED : ALONE;
    } else {
      group = route(routes);
    }
  }

  /** The traits at the time of the latest {@link #target}. */
  final StepTraits traits() {
    if (traits == null) {
      traits = describe();
    }
    return traits;
  }

  final boolean is(StepTrait trait) {
    return traits().has(trait);
  }

  /** Marks the step for planning, because it needs keys that it does not name. */
  protected final void fallBack() {
    needsPlan = true;
  }

  /** Whether {@link #fallBack} was called, so that the router must plan the step. */
  protected final boolean needsPlan() {
    return needsPlan;
  }

  /**
   * Executes and answers the step outside a run. All earlier commands of its client have their
   * replies, and the later ones wait for its own.
   */
  protected abstract void runAlone();

  /**
   * Returns the command that is sent to the step's group; by default, the step's own request.
   *
   * @param reserved whether the step is in a reserved run, in which later commands for other groups
   *     are executed even if this one is refused
   */
  protected Request command(boolean reserved) {
    return request;
  }

  /** Whether other steps were sent after this one. Valid only in {@link #take}. */
  protected final boolean isFollowed() {
    return !equals(run().steps().getLast());
  }

  /** The command whose keys are reserved for this step. */
  protected Request keys() {
    return request;
  }

  /** An upper bound on the bytes that are sent to the step's group. */
  protected int bytes() {
    return CommandCodec.sizeBound(request.args());
  }

  /** The size above which a step may be sent in pieces, which are not part of a run's batch. */
  final int largeFrom() {
    return request.client().clusterClient().large().largeFrom();
  }

  /** Whether steps that arrive after this one was sent may follow it in its run. */
  final boolean mayBeContinued() {
    return mayBeContinued && request.reply().whole().delay == null;
  }

  /** Whether the step was last sent as a write. */
  final boolean isWrite() {
    return isWrite;
  }

  /** Handles the group's reply. */
  protected Result take(byte[] from, int offset, int length) {
    answer(from, offset, length);
    return Result.ANSWERED;
  }

  /**
   * Publishes the step's messages and replies to the client. Called after the step's run has ended,
   * in the order of the pipeline.
   */
  protected void finish() {
    throw new IllegalStateException("the step has been answered");
  }

  /** Whether some of the step's messages are still unsent after {@link #finish}. */
  protected boolean hasUnsentMessages() {
    return false;
  }

  /** Returns the error that the client gets if this step fails with {@code failure}. */
  protected Failure failure(Failure failure) {
    return failure;
  }

  /**
   * Called once for each request that {@link #command} has returned, when that request gets a reply
   * of any kind.
   */
  protected void landed() {}

  /** Replies to the client. */
  protected final void answer(byte[] from, int offset, int length) {
    if (isWrite) {
      request.session().wrote(request.reply(), group);
    }
    request.reply().onReply(from, offset, length);
  }

  /**
   * Puts the step back at the head of its pipeline. {@link #runAlone} may call this instead of
   * answering the client.
   */
  protected final void requeue() {
    done = false;
    pipeline().addFirst(this);
  }

  /**
   * Sends this step as a run of one. Unlike in a longer run, a read then need not go through the
   * log.
   */
  final void send(int flags) {
    Request command = prepare(false);
    mayBeDeferred = (flags & CommandCodec.DEFERRABLE) != 0;
    sent(command, request.session().submit(group, command.spec(), command.args(), this, flags));
  }

  /**
   * Whether the step may be slow, and is short enough to be sent again when its group defers it.
   */
  final boolean isDeferrable() {
    return CommandCost.isVariable(request.spec()) && bytes() <= DEFERRABLE_BYTES_MAX;
  }

  /** Adds the step to a link's ordered batch, with {@code flags} of {@link CommandCodec}. */
  final void send(GroupLink link, int flags, boolean reserved) {
    Request command = prepare(reserved);
    mayBeDeferred = (flags & CommandCodec.DEFERRABLE) != 0;
    sent(command, request.session().submitInRun(link, command.spec(), command.args(), this, flags));
  }

  /**
   * Builds the command. A script that only reads cannot be continued, because it could not be
   * retried after a refusal. Nor can a command that is sent in pieces.
   */
  private Request prepare(boolean reserved) {
    boolean isLast = is(StepTrait.ENDS_RUN);
    isInFlight = true;
    Request command = command(reserved);
    int wholeMax = request.client().clusterClient().large().largeFrom();
    mayBeContinued =
        !isLast
            && (is(StepTrait.PLAIN) || command.spec().isWrite())
            && CommandCodec.sizeBound(command.args()) <= wholeMax;
    return command;
  }

  private void sent(Request command, @Nullable String refused) {
    isWrite = refused == null && command.spec().isWrite();
    ClientTracking tracking = request.client().tracking();
    if (refused != null) {
      onError(Failure.of(refused));
    } else if (isWrite && tracking != null) {
      tracking.wrote(group, command.args());
    }
  }

  private void settle() {
    isInFlight = false;
    if (isWrite) {
      request.session().settled(group);
    }
    landed();
  }

  /**
   * Called when the step is sent as part of a transaction. The transaction reports the writes to
   * the client's session, so the step must not.
   */
  final void joined() {
    isWrite = false;
  }

  @Override
  public final Timing timing() {
    return request.reply().timing();
  }

  @Override
  public ReplyConsumer consumer() {
    return request.reply().consumer();
  }

  @Override
  public final void onReply(byte[] from, int offset, int length) {
    settle();
    if (Signal.of(from, offset, length) instanceof Signal.NotTried) {
      if (mayBeDeferred) {
        pipeline().deferred(this);
      } else {
        pipeline().notTried(this);
      }
      run().landed(this);
      return;
    }
    Result result = take(from, offset, length);
    if (result == Result.REFUSED) {
      timing().restarts(Timing.Wait.RETRY);
    }
    done = result == Result.ANSWERED;
    finishes = result == Result.EXECUTED;
    if (finishes) {
      request.session().answered();
    }
    run().landed(this);
  }

  @Override
  public final void onError(Failure failure) {
    if (failure.is(Failure.Kind.NEEDS_OTHER_KEYS)) { // from a shared transaction
      byte[] refusal = failure.reply();
      onReply(refusal, 0, refusal.length);
      return;
    }
    settle();
    if (failure.is(Failure.Kind.SLOTS_MOVED)) {
      timing().waits(Timing.Wait.RETRY);
      pipeline().notTried(this);
      run().landed(this);
      return;
    }
    done = true;
    run().close();
    pipeline().failing(this);
    if (isWrite) {
      request.session().wrote(request.reply(), group);
    }
    request.reply().onError(failure(failure));
    run().landed(this);
  }

  private Pipeline pipeline() {
    if (pipeline == null) {
      throw new IllegalStateException("the step is in no pipeline");
    }
    return pipeline;
  }

  private Run run() {
    if (run == null) {
      throw new IllegalStateException("the step is in no run");
    }
    return run;
  }
}
