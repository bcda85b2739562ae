package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.transaction.transfer.Transfer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * One attempt of a batch of transactions, in the checked phases of a {@link PrepareRound}. This
 * class ends every attempt that does not commit: after a veto, a failed watch or a missing vote.
 * Subclasses only decide what the parts contain.
 */
@NullMarked
public abstract class Attempt<T extends QueuedTransaction<T>> implements PrepareRound.Owner {
  private static final Failure REPLIES_REFUSED =
      Failure.of(
          "INDETERMINATE the transaction may have been executed, but its replies do not fit the"
              + " router's heap (-Xmx)");

  private final Endings endings;
  protected final TransactionContext context;
  protected final TransactionBatch<T> batch;
  protected final T first;
  protected final PrepareRound round;

  /** Counts the replies that this attempt holds. */
  protected final HeldReplies account;

  /** The joint timing of all commands of the batch. */
  final Timing ofMembers;

  /** When the attempt began, in monotonic nanoseconds. */
  protected final long began;

  /** The kind of delay to which the time between this attempt and the next one is attributed. */
  private Timing.Wait waitsFor = Timing.Wait.RETRY;

  private boolean hasCopied;

  @SuppressWarnings("this-escape") // The round calls its owner only after a part has been sent.
  protected Attempt(Endings endings, TransactionBatch<T> batch) {
    this.endings = endings;
    this.context = endings.context();
    this.batch = batch;
    this.first = batch.first();
    this.ofMembers = JointTiming.of(batch.members());
    this.began = context.loop.now();
    this.account =
        new HeldReplies(
            context.loop.clusterClient().large(), ReplyConsumer.COPYING, LargeLimits.COPIES);
    this.round = new PrepareRound(endings, this);
    context.migrationPauses.renew(batch.aborts, first.deadline, round::isOver);
  }

  @Override
  public final void onSent(int group) {
    if (batch.members().size() == 1) {
      first.session.sentPart(group, context.args);
    }
  }

  /**
   * The timing that receives the times of the groups' replies. Once the attempt is over it discards
   * them, because late replies say nothing about the next attempt.
   */
  @Override
  public final Timing timing() {
    return isOver() ? Timing.NONE : ofMembers;
  }

  @Override
  public final HeldReplies account() {
    return account;
  }

  /** Whether another attempt follows if the fetched values are too large. */
  protected abstract boolean mayAvoidFetch();

  /** Whether a commit may change anything. */
  protected abstract boolean writes();

  /**
   * Once the final parts are sent, the groups may commit by themselves. The refusal is then true
   * only for a transaction that changes nothing.
   */
  @Override
  public final void onRepliesRefused(int group, Failure refusal) {
    if (!round.isPreparing()) {
      failed(refusal);
    } else if (writes()) {
      onNoVote(group, REPLIES_REFUSED);
    } else {
      round.resolve();
      batch.fail(refusal);
    }
  }

  /** Called when another transaction holds some keys of the group's part. */
  protected abstract void conflict(int group);

  /**
   * Returns the recipe from which {@code CLIENT OUTCOME} can later compose the reply to one
   * transaction. {@code place} is that transaction's index in the batch.
   */
  protected abstract byte[] recipe(T member, int place, boolean isExec);

  /** Called when the group's command with this index has a reply other than the expected one. */
  protected void stale(int group, int index) {
    refused(group, Refusal.ENDED);
  }

  /** Called when a group has answered with an error, or could not be asked; nothing was done. */
  protected void failed(Failure failure) {
    fail(failure);
  }

  /** Called when the attempt has been aborted, before the batch continues. */
  protected void aborted() {}

  /**
   * Called for each reply to a request of this attempt that is not a transaction part, such as a
   * trial.
   */
  protected void progressed() {}

  @Override
  public final void onPieceStored() {
    progressed();
  }

  public final boolean isOver() {
    return round.isOver();
  }

  /**
   * Aborts this attempt and runs {@code then}, unless the attempt is already over. Some group must
   * be certain never to grant its part.
   */
  protected final void giveUp(Runnable then) {
    if (!isOver()) {
      round.abort();
      ofMembers.restarts(waitsFor);
      aborted();
      then.run();
    }
  }

  /** Aborts, and answers with an error. */
  public final void fail(Failure error) {
    giveUp(() -> batch.fail(error));
  }

  /** Aborts, and attempts again after a pause. Past the deadline the answer is {@code late}. */
  public final void retry(long nanos, Failure late) {
    giveUp(() -> batch.retry(nanos, late));
  }

  /** Retries with the next cluster map. */
  protected final void moved(int group) {
    context.loop.clusterClient().mapIsStale();
    long lost = isOver() ? 0 : context.loop.now() - began;
    long refund = context.migrationPauses.aborted(batch.aborts, first.deadline, lost);
    batch.members().forEach(each -> each.deadline += refund);
    retry(
        PrepareRound.PAUSE_NANOS,
        late("CLUSTERDOWN The cluster is down: slots kept leaving", group));
  }

  /**
   * Returns the error for an obstacle at this group that has lasted beyond the deadline. {@code
   * cause} is the beginning of the error text.
   */
  protected static Failure late(String cause, int group) {
    return Failure.of(cause + " group " + group + " for longer than the deadline; not executed");
  }

  /** Tells the clients' sessions which replica has granted a part. */
  protected final void granted() {
    batch.members().forEach(each -> each.session.granted());
  }

  @Override
  public final void onVeto(int group, Veto veto) {
    switch (veto) {
      case Veto.Refused(Refusal why) -> refused(group, why);
      case Veto.WatchesFailed(List<Long> watches) -> changed(group, watches);
      case Veto.Stale(int index) -> stale(group, index);
      case Veto.Rejected(Failure failure) when failure.isCrowded() ->
          giveUp(() -> batch.backOff(failure));
      case Veto.Rejected(Failure failure) -> failed(failure);
      case Veto.Failed(Failure failure) -> failed(failure);
      case Veto.QueueFull _ -> fail(Failure.busy(group));
      case Veto.Outdated _, Veto.NoGroup _ -> moved(group);
    }
  }

  protected final void refused(int group, Refusal why) {
    switch (why) {
      case LOCKED -> {
        waitsFor = Timing.Wait.LOCK;
        conflict(group);
      }
      case MOVED -> moved(group);
      case ENDED -> retry(0, late("BUSY the transaction kept being aborted by", group));
      case CHANGED -> changed(group, List.of());
    }
  }

  /**
   * Called when a condition of the group's part does not hold.
   *
   * @param watches the failed ones, if the part has several
   */
  protected void changed(int group, List<Long> watches) {
    giveUp(() -> {
      first.conditionFailed();
      batch.release();
    });
  }

  @Override
  public final void onNoVote(int group, Failure failure) {
    if (!round.isPreparing()) {
      fail(TransactionContext.silent(group));
      return;
    }
    round.resolve();
    int[] place = {0};
    for (T each : batch.members()) {
      each.inDoubt(
          isExec -> round.inDoubt(failure, each.session.resp3(), recipe(each, place[0]++, isExec)));
    }
    batch.release();
  }

  /**
   * Returns the sink for the reply to a trial, an evaluation on fetched values, or a staged piece
   * of a value. The transaction cannot commit while such a request is in flight, so a failure
   * leaves no effect.
   *
   * @param rejected receives the error with which the group replies
   */
  protected final ReplySink answer(int group, Consumer<byte[]> then, Consumer<Failure> rejected) {
    return new ReplySink() {
      @Override
      public Timing timing() {
        return Attempt.this.timing();
      }

      @Override
      public ReplyConsumer consumer() {
        return new ReplyConsumer() {
          @Override
          public HeldReplies account() {
            return account;
          }
        };
      }

      @Override
      public void onReply(byte[] from, int offset, int length) {
        if (isOver()) {
          return;
        }
        Veto veto = Veto.in(from, offset, length);
        progressed();
        Failure refusal = veto == null ? account.add(length) : null;
        if (refusal != null) {
          failed(refusal);
        } else if (veto == null) {
          then.accept(HeldReplies.keep(from, offset, length));
        } else if (veto instanceof Veto.Rejected(Failure failure)) {
          rejected.accept(failure);
        } else {
          onVeto(group, veto);
        }
      }

      @Override
      public void onError(Failure failure) {
        if (!isOver()) {
          Failure cause = Objects.requireNonNullElse(account.refusal(), failure.withValues());
          failed(cause.isIndeterminate() ? TransactionContext.silent(group) : cause);
        }
      }

      @Override
      public void onPieceStored() {
        progressed();
      }

      @Override
      public void onMoved() {
        moved(group);
      }

      @Override
      public boolean isForClient() {
        return false;
      }
    };
  }

  /** The transaction's ID as the groups know it; only once a group has been asked. */
  public final byte[] name() {
    return endings.name(round.number()).bytes(0);
  }

  /** Has groups that hold keys for this attempt keep pieces; {@code then} takes the last reply. */
  public final void stage(CommandSpec row, Transfer.Stage step, Consumer<byte[]> then) {
    if (!hasCopied) {
      hasCopied = true;
      batch.members().forEach(each -> each.copyingAttempts++);
    }
    context.loop.clusterClient().copies().note(context.loop.now());
    int[] awaited = {step.pieces().size()};
    for (Transfer.Piece piece : step.pieces()) {
      int group = piece.group();
      GroupLink link = context.link(group);
      Consumer<byte[]> staged =
          reply -> {
            if (reply[0] != '+') {
              refused(group, Refusal.ENDED);
            } else if (--awaited[0] == 0) {
              then.accept(reply);
            }
          };
      if (link == null
          || !context.send(link, row, false, piece.args(), answer(group, staged, this::failed))) {
        fail(Failure.busy(group));
        return;
      }
    }
  }

  /** Runs a command on fetched values, at any replica of the group. */
  public final void evaluate(int group, boolean resp3, Args command, Consumer<byte[]> then) {
    // The size of pieces is a setting, with which tests reach the paths for large values cheaply.
    if (mayAvoidFetch() && context.loop.clusterClient().large().isSplit(command)) {
      failed(Failure.of(Signal.TooLarge.VALUES));
    } else {
      context.evaluate(group, resp3, command, answer(group, then, this::failed));
    }
  }
}
