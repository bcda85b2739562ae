package io.pontoon.router.transaction;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.ReplyRecipe;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.PrepareRound.Order;
import io.pontoon.router.transaction.transfer.Transfer;
import io.pontoon.router.transaction.transfer.TransferChooser;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The attempt of commands that are known in advance. It decides what the parts contain in each
 * {@link Stage}, and makes the replies of the groups' votes.
 */
final class CommandAttempt extends Attempt<ClientTransaction> implements Endings.Listener {
  private static final Failure TOO_LARGE =
      new Failure(
          Failure.Kind.TOO_LARGE,
          "ERR the transaction is larger than 16 MiB in one shard group, which is the limit;"
              + " split it into smaller transactions");

  /** How often parts are sent again between two staged pieces. */
  private static final int REPEATS_MAX = 20;

  /** After so many attempts with failed watches, a batch no longer keeps the queue waiting. */
  private static final int FAILED_WATCHES_MAX = 3;

  /** A fetched value that is stored again is also copied into a part, and that into a batch. */
  private static final int STORED_COPIES = LargeLimits.COPIES + 2;

  /** What the parts are for. Most transactions only {@link #EXECUTE}. */
  private enum Stage {
    /** The groups hold the keys, and answer what the {@link Transfer} asks. */
    TRANSFER,
    /**
     * The reply to a numbered write is not known yet, so its session's part only holds its keys.
     */
    LEARN_REPLY,
    /** Follows {@link #LEARN_REPLY}: the session's part alone, with the reply to keep. */
    KEEP_REPLY,
    /** All parts are final. */
    EXECUTE
  }

  private final CommandBatch history;
  private final TransactionParts parts;
  private Stage stage;

  /** Null when no command needs in one group what another holds. */
  private Transfer transfer;

  /** The reply, when it is known before all parts are granted. */
  private byte[] reply;

  private int repeats;

  /** After a commit that executes the commands: the groups whose replies are awaited. */
  private int unanswered;

  /** After such a commit: the groups whose replies have arrived, or wait at their nodes. */
  private final Set<Integer> announced = new TreeSet<>();

  CommandAttempt(Endings endings, CommandBatch history, TransactionParts parts) {
    super(endings, history.batch);
    this.history = history;
    this.parts = parts;
  }

  void begin() {
    if (parts.carriesData()) {
      transfer = first.transfers.choose(parts, this::name);
      transfer.ask();
    }
    first.remember(parts);
    if (!parts.fits()) {
      first.sink.onError(TOO_LARGE);
      batch.release();
      return;
    }
    account.copies(copies());
    parts.parts().forEach(part -> round.enlist(part.group));
    ask(
        transfer != null
            ? Stage.TRANSFER
            : first.numbered != null ? Stage.LEARN_REPLY : Stage.EXECUTE,
        history.contended ? Order.ASCENDING : Order.LARGEST_FIRST);
  }

  /** Whether the groups' replies make up one reply, which may then refer to them. */
  private boolean hasOneReply() {
    return batch.members().size() == 1 && !first.isRun();
  }

  private int copies() {
    if (transfer != null || first.numbered != null) {
      return transfer != null && parts.writes() ? STORED_COPIES : LargeLimits.COPIES;
    }
    int copies = hasOneReply() && !parts.hasScan() ? 1 : 2;
    for (ClientTransaction each : batch.members()) {
      copies = Math.max(copies, each.copies());
    }
    return copies;
  }

  @Override
  protected boolean writes() {
    return parts.writes() || first.numbered != null;
  }

  /** Asks again; the groups hold the keys. */
  private void ask(Stage next) {
    ask(next, Order.NO_WAIT);
  }

  private void ask(Stage next, Order order) {
    if (next == Stage.TRANSFER) {
      account.resize(0); // The new replies replace those of the last round.
    } else if (next != Stage.KEEP_REPLY) {
      account.reuseReservation();
    }
    stage = next;
    switch (next) {
      case TRANSFER -> round.lock(order, () -> take(transfer.next()));
      case LEARN_REPLY -> round.lock(order, this::keepReply);
      case KEEP_REPLY ->
          round.prepare(List.of(parts.partOf(first.numbered.session()).group), order, this::commit);
      case EXECUTE -> round.prepare(round.groups(), order, this::commit);
    }
  }

  @Override
  public PartRequest partFor(int group) {
    Part part = parts.part(group);
    int flags =
        stage == Stage.TRANSFER
            ? PartHeader.HOLDS | (transfer.expectsErrors() ? 0 : PartHeader.NO_ERRORS)
            : first.flags();
    if (parts.needsAllKeys() && (stage == Stage.TRANSFER || first.numbered == null)) {
      flags |= PartHeader.ALL_KEYS; // a session has to agree, so the rest is tried with it
    }
    if (part.hasSession() && stage != Stage.EXECUTE) {
      flags |= stage == Stage.KEEP_REPLY ? PartHeader.AS_HELD : PartHeader.HOLDS;
    }
    if (transfer != null && stage != Stage.TRANSFER && first.spec.across() == Across.POP) {
      flags |= PartHeader.AS_HELD; // The key that it has chosen may have expired since.
    }
    if (!parts.needsMemory()) {
      // The destination of RENAME or SMOVE gets a command that would be refused on its own.
      part.commands.addFlags(CommandCodec.ALLOW_OOM);
    } else if (first.spec.across() == Across.MOVE_ELEMENT) {
      part.commands.addFlags(CommandCodec.ALLOW_FULL_DISK);
    }
    return new PartRequest(
        flags, part.commands, part.unnamed, part.watches, part.watched, first.session.resp3());
  }

  @Override
  public int bytesFor(int group) {
    return parts.part(group).commands.length();
  }

  @Override
  public void onGranted(int group, byte[] replies) {
    granted();
    Part part = parts.part(group);
    part.replies = replies;
    Failure ended = round.isPreparing() ? null : part.sessionError();
    if (ended != null) {
      failed(ended);
    }
  }

  private void take(Transfer.Step step) {
    if (transfer.isStreaming() && !(step instanceof Transfer.Stage)) {
      first.staged();
      repeats = 0;
    }
    switch (step) {
      case Transfer.AskAgain _ -> ask(Stage.TRANSFER);
      case Transfer.NeedsKeys _ -> fetchMoreKeys();
      case Transfer.Decided decided -> execute(decided.reply());
      case Transfer.Evaluate(Args command) -> {
        account.reuseReservation();
        evaluate(round.groups().getFirst(), first.session.resp3(), command, this::resume);
      }
      case Transfer.Stage pieces -> stage(context.rows.stageFor(parts), pieces, this::resume);
    }
  }

  private void resume(byte[] reply) {
    take(transfer.resume(reply));
  }

  private void fetchMoreKeys() {
    if (parts.needsAllKeys()) {
      transfer.ask();
      first.remember(parts);
      ask(Stage.TRANSFER);
    } else {
      batch.refundAttempt(); // After a few such attempts, the next one locks all keys.
      retry(0, CommandBatch.TIMED_OUT);
    }
  }

  /**
   * The parts now hold what is to be done. {@code result}: null when it is made of their replies.
   */
  private void execute(byte[] result) {
    reply = result;
    if (!parts.fits()) {
      failed(TOO_LARGE);
    } else if (!parts.changes()) {
      endUnchanged(result);
    } else if (first.numbered == null) {
      ask(Stage.EXECUTE);
    } else if (result == null) {
      first.remember(parts);
      ask(Stage.LEARN_REPLY);
    } else {
      parts.remember(context.compound.remember(), first.numbered.remember(result));
      ask(Stage.EXECUTE);
    }
  }

  /** All but the client's session have granted their parts: it gets the reply to keep. */
  private void keepReply() {
    ReplyComposer writer = new ReplyComposer(context.writer(first.session.resp3()));
    parts.replies().write(first.isExec(), context.randomness, writer);
    byte[] result = writer.toBytes();
    if (first.findsNothing(result)) {
      endUnchanged(result);
    } else {
      reply = result;
      parts.remember(context.compound.remember(), first.numbered.remember(result));
      ask(Stage.KEEP_REPLY);
    }
  }

  private void endUnchanged(byte[] result) {
    round.abort();
    first.changedNothing(result);
    batch.release();
  }

  private void commit() {
    if (parts.needsAllKeys() && parts.replies().areAwaited()) {
      unanswered = parts.parts().size();
      account.resize(0);
      account.awaitsParts(true);
      round.commitForReplies(parts.eventOrder(), this);
    } else {
      batch.replied(account.heap());
      round.commit(parts.eventOrder(), this::answerAll);
      batch.release();
    }
  }

  private void answerAll() {
    if (reply == null) {
      batch.members().forEach(each -> each.committed(parts, null, hasOneReply()));
    } else {
      first.sink.onReply(reply, 0, reply.length);
    }
  }

  @Override
  public ReplyConsumer commitConsumer(int group) {
    return unanswered <= 0
        ? ReplyConsumer.IN_PLACE
        : new ReplyConsumer() {
          @Override
          public HeldReplies account() {
            return account;
          }

          @Override
          public void onHeldByNode() {
            announced(group);
          }
        };
  }

  private void announced(int group) {
    announced.add(group);
    account.awaitsParts(announced.size() < parts.parts().size());
  }

  @Override
  public void carriedOut(int group, byte[] replies) {
    announced(group);
    if (account.add(replies.length) != null) {
      isSilent(group);
      return;
    }
    parts.part(group).replies = replies;
    if (--unanswered == 0) {
      first.committed(parts, reply, reply == null);
      account.release();
      batch.release();
    }
  }

  @Override
  public Timing commitTiming() {
    return ofMembers;
  }

  @Override
  public void isSilent(int group) {
    if (unanswered > 0) {
      unanswered = 0;
      account.release();
      Failure refusal = account.refusal();
      if (refusal != null && !writes()) {
        first.fail(refusal);
      } else {
        first.sink.onError(
            Failure.of(
                "INDETERMINATE the transaction was executed, but "
                    + (refusal == null
                        ? "group " + group + " did not return the replies"
                        : "its replies do not fit the router's heap (-Xmx)")));
      }
      batch.release();
    }
  }

  /** Held keys do not move: the part was turned away behind a command for another slot. */
  @Override
  public boolean repeatsMovedPart() {
    return transfer != null && transfer.isStreaming() && repeats++ < REPEATS_MAX;
  }

  @Override
  protected void conflict(int group) {
    long pause = history.contended ? PrepareRound.PAUSE_NANOS : 0;
    history.contended = true;
    retry(pause, late("BUSY transactions hold keys of", group));
  }

  /** The transactions whose watches hold are attempted again without the others. */
  @Override
  protected void changed(int group, List<Long> watches) {
    if (batch.members().size() == 1) {
      super.changed(group, watches);
      return;
    }
    Set<Long> failed = Set.copyOf(watches.isEmpty() ? parts.part(group).watches : watches);
    giveUp(() -> {
      batch.remove(each -> failed.contains(each.watch())).forEach(each -> each.conditionFailed());
      if (++history.failedWatches > FAILED_WATCHES_MAX) {
        batch.release();
      }
      batch.refundAttempt(); // Each such attempt removes a member.
      batch.retry(0, CommandBatch.TIMED_OUT);
    });
  }

  @Override
  protected boolean mayAvoidFetch() {
    return TransferChooser.fetches(transfer)
        && parts.clusterVersion() >= ClusterVersion.LOCKED_TRIALS;
  }

  @Override
  protected void failed(Failure failure) {
    if (first.transfers.stagesAfter(failure)) {
      giveUp(() -> context.loop.later(0, batch::begin));
    } else if ((failure.is(Failure.Kind.TOO_LARGE) && mayAvoidFetch())
        || mayBeLaterError(failure)) {
      giveUp(() -> context.loop.later(0, history::handOver));
    } else {
      fail(failure);
    }
  }

  /** Whether another group may have refused an earlier key of the command. A plan finds that. */
  private boolean mayBeLaterError(Failure failure) {
    return first.spec.across() == Across.ALL_OR_NONE
        && (failure.is(Failure.Kind.ERR) || failure.is(Failure.Kind.WRONGTYPE))
        && parts.parts().size() > 1
        && parts.clusterVersion() >= ClusterVersion.LOCKED_TRIALS;
  }

  @Override
  protected byte[] recipe(ClientTransaction member, int place, boolean isExec) {
    return ReplyRecipe.of(parts, place, isExec, reply);
  }
}
