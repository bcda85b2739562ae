package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyScan;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.scatter.TransactionParts.Part;
import io.pontoon.router.transaction.PrepareRound.Order;
import io.pontoon.router.transaction.transfer.Transfer;
import java.util.Arrays;
import java.util.List;

/**
 * One attempt of a batch of {@link ClientTransaction}s. It decides what the parts of a {@link
 * PrepareRound} contain in each {@link Stage}, and replies to the clients or has the batch retried.
 */
final class Attempt implements PrepareRound.Owner, Endings.Listener {
  private static final Failure TOO_LARGE =
      new Failure(
          Failure.Kind.TOO_LARGE,
          "ERR the transaction is larger than 16 MiB in one shard group, the most that one may"
              + " bring");

  /** How often parts are sent again between two staged pieces. */
  private static final int REPEATS_MAX = 20;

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

  private final TransactionContext context;
  private final Endings endings;
  private final CommandBatch history;
  private final TransactionBatch<ClientTransaction> batch;
  private final ClientTransaction first;
  private final TransactionParts parts;
  private final PrepareRound round;
  private Stage stage;

  /** Null when no command needs in one group what another holds. */
  private Transfer transfer;

  /** The reply, when it is known before all parts are granted. */
  private byte[] reply;

  private int repeats;

  /** After a commit that executes the commands: the groups whose replies are awaited. */
  private int unanswered;

  Attempt(Endings endings, CommandBatch history, TransactionParts parts) {
    this.context = endings.context();
    this.endings = endings;
    this.history = history;
    this.batch = history.batch;
    this.first = batch.first();
    this.parts = parts;
    this.round = new PrepareRound(endings, this);
  }

  void begin() {
    if (parts.carriesData()) {
      transfer = first.transfers.choose(parts, () -> endings.name(round.number()).bytes(0));
      transfer.ask();
    }
    first.remember(parts);
    if (!parts.fits()) {
      first.sink.onError(TOO_LARGE);
      batch.release();
      return;
    }
    parts.parts().forEach(part -> round.enlist(part.group));
    ask(
        transfer != null
            ? Stage.TRANSFER
            : first.numbered != null ? Stage.LEARN_REPLY : Stage.EXECUTE,
        history.contended ? Order.ASCENDING : Order.LEADERLESS_FIRST);
  }

  /** Asks again; the groups hold the keys. */
  private void ask(Stage next) {
    ask(next, history.contended ? Order.ALREADY_LOCKED : Order.PARALLEL);
  }

  private void ask(Stage next, Order order) {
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
    if (!parts.needsMemory()) {
      // The destination of RENAME or SMOVE gets a command that would be refused on its own.
      part.commands.addFlags(CommandCodec.ALLOW_OOM);
    }
    return new PartRequest(
        flags, part.commands, List.of(), first.watch(), part.watched, first.session.resp3());
  }

  @Override
  public int bytesFor(int group) {
    return parts.part(group).commands.length();
  }

  @Override
  public void onGranted(int group, byte[] replies) {
    batch.members().forEach(each -> each.session.granted());
    Part part = parts.part(group);
    part.replies = replies;
    Failure ended = round.isPreparing() ? null : part.sessionError();
    if (ended != null) {
      fail(ended);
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
      case Transfer.Evaluate evaluate -> {
        int group = round.groups().getFirst();
        context.evaluate(
            group, first.session.resp3(), evaluate.command(), new StepReply(group, true));
      }
      case Transfer.Stage(int group, Args piece) -> {
        GroupLink link = context.link(group);
        CommandSpec row = context.rows.stageFor(parts);
        if (link == null || !context.send(link, row, false, piece, new StepReply(group, false))) {
          fail(Failure.busy(group));
        }
      }
    }
  }

  private void fetchMoreKeys() {
    if (parts.needsAllKeys()) {
      transfer.ask();
      first.remember(parts);
      ask(Stage.TRANSFER);
    } else {
      retry(0, "BUSY the keys that the command needs keep changing; not executed");
    }
  }

  /**
   * The parts now hold what is to be done. {@code result}: null when it is made of their replies.
   */
  private void execute(byte[] result) {
    reply = result;
    if (!parts.fits()) {
      fail(TOO_LARGE);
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
    RespWriter writer = context.writer(first.session.resp3());
    parts.write(first.isExec(), context.randomness, writer);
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
    if (parts.needsAllKeys() && parts.areAnswered()) {
      unanswered = parts.parts().size();
      round.commitForReplies(parts.eventOrder(), this);
    } else {
      round.commit(parts.eventOrder(), this::answer);
      batch.release();
    }
  }

  private void answer() {
    if (reply == null) {
      batch.members().forEach(each -> each.committed(parts, null));
    } else {
      first.sink.onReply(reply, 0, reply.length);
    }
  }

  @Override
  public void carriedOut(int group, byte[] replies) {
    parts.part(group).replies = replies;
    if (--unanswered == 0) {
      first.committed(parts, reply);
      batch.release();
    }
  }

  @Override
  public void isSilent(int group) {
    if (unanswered > 0) {
      unanswered = 0;
      first.sink.onError(
          Failure.of(
              "INDETERMINATE the transaction was executed, but group "
                  + group
                  + " did not return the replies"));
      batch.release();
    }
  }

  /** Held keys do not move: the part was turned away behind a command for another slot. */
  @Override
  public boolean repeatsMovedPart() {
    return transfer != null && transfer.isStreaming() && repeats++ < REPEATS_MAX;
  }

  @Override
  public void onVeto(int group, Veto veto) {
    switch (veto) {
      case Veto.Refused(Refusal why) -> refused(group, why);
      case Veto.Outdated _ -> refused(group, Refusal.MOVED);
      case Veto.Rejected(Failure failure) -> fail(failure);
      case Veto.Failed(Failure failure) -> fail(failure);
      case Veto.QueueFull _ -> fail(Failure.busy(group));
      case Veto.NoGroup _ -> fail(Failure.of("CLUSTERDOWN Hash slot not served"));
      case Veto.Stale _ -> refused(group, Refusal.ENDED); // not expected: it sends no conditions
    }
  }

  private void refused(int group, Refusal why) {
    String late = "group " + group + " for longer than the deadline; not executed";
    switch (why) {
      case LOCKED -> {
        long pause = history.contended ? PrepareRound.PAUSE_NANOS : 0;
        history.contended = true;
        retry(pause, "BUSY transactions hold keys of " + late);
      }
      case CHANGED -> {
        round.abort();
        first.changed();
        batch.release();
      }
      case ENDED -> retry(0, "BUSY the transaction was aborted by " + late);
      case MOVED -> {
        context.loop.clusterClient().mapIsStale();
        retry(PrepareRound.PAUSE_NANOS, "CLUSTERDOWN The cluster is down: a slot has left " + late);
      }
    }
  }

  private void retry(long nanos, String late) {
    round.abort();
    batch.retry(nanos, Failure.of(late));
  }

  private void fail(Failure failure) {
    round.abort();
    if (first.transfers.stagesAfter(failure)) {
      context.loop.later(0, batch::begin);
    } else {
      batch.fail(failure);
    }
  }

  @Override
  public void onNoVote(int group, Failure failure) {
    round.resolve();
    int[] place = {0};
    for (ClientTransaction each : batch.members()) {
      each.inDoubt(
          isExec -> {
            byte[] recipe =
                stage == Stage.TRANSFER
                    ? NumberedWrite.UNKNOWN
                    : parts.recipe(place[0]++, isExec, reply);
            return round.inDoubt(failure, each.session.resp3(), recipe);
          });
    }
    batch.release();
  }

  /**
   * The reply to an evaluation or to a staged piece. No part is in flight meanwhile and none is
   * final, so whatever goes wrong, nothing is done.
   */
  private final class StepReply implements ReplySink {
    private final int group;
    private final boolean evaluates;

    StepReply(int group, boolean evaluates) {
      this.group = group;
      this.evaluates = evaluates;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
      } else if (evaluates || from[offset] == '+') {
        take(transfer.resume(Arrays.copyOfRange(from, offset, offset + length)));
      } else {
        refused(group, Refusal.ENDED);
      }
    }

    @Override
    public void onError(Failure failure) {
      fail(failure.isIndeterminate() ? TransactionContext.silent(group) : failure);
    }

    @Override
    public boolean isForClient() {
      return evaluates;
    }
  }
}
