package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.PartHeader;
import io.pontoon.common.command.Refusal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.GroupLink;
import io.pontoon.router.cluster.OutcomeToken;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.scatter.TransactionParts.Part;
import io.pontoon.router.transaction.transfer.StagingPlan;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One attempt of a transaction, with a number of its own. Each group is asked to prepare its part;
 * when all have granted theirs, it is committed and its clients are answered. When one refuses, the
 * others are told to give up.
 *
 * <p>At first all groups are asked at once, and only the last one may let its part wait for keys:
 * so nobody who waits holds what another one in a lower group waits for. When that is refused they
 * are asked one after the other in their order, and all may wait.
 */
final class Attempt implements Endings.Listener {
  private static final long PAUSE_NANOS = 2_000_000;
  private static final int REPEATS_MAX = 20;

  private final TransactionContext context;
  private final Endings endings;
  private final JointTransaction of;
  private final TransactionParts parts;
  private final List<Integer> groups = new ArrayList<>();
  private final long number;

  /** Those that were not asked yet. */
  private final ArrayDeque<Part> left = new ArrayDeque<>();

  /**
   * Of each group an index of its log from before any was asked. A leader may have it give up the
   * attempt before its part is sent; by this it refuses the part though it has forgotten that.
   */
  private final List<Long> known = new ArrayList<>();

  /** Those that were, and have not refused. */
  private final List<Integer> asked = new ArrayList<>();

  private int askedFirst;
  private int granted;
  private boolean over;

  /** Whether the groups hold their keys until it is known what is to be done to them. */
  private boolean holds;

  /** Whether that was so at first: then a group that refuses may hold its keys still. */
  private final boolean held;

  /** The reply, when it is known before all has been granted. */
  private byte[] reply;

  /**
   * Whether the client's session, if it has one, will keep the reply. Until it is known, the part
   * that has the session only holds its keys.
   */
  private boolean remembers;

  /** Whether that part alone is still to be granted. */
  private boolean finishes;

  /** Null when no values are staged. */
  private final StagingPlan staging;

  /** How often a group was asked again since the last piece. */
  private int repeats;

  Attempt(
      TransactionContext context, Endings endings, JointTransaction of, TransactionParts parts) {
    this.context = context;
    this.endings = endings;
    this.number = endings.open();
    this.of = of;
    this.parts = parts;
    this.staging = of.first().staging;
    left.addAll(parts.parts());
    for (Part part : left) {
      GroupLink link = context.link(part.group);
      groups.add(part.group);
      known.add(link == null ? 0 : link.knownIndex());
    }
    holds = parts.carriesData();
    held = holds || isNumbered();
    remembers = !isNumbered();
  }

  private boolean isNumbered() {
    return of.first().numbered != null;
  }

  /**
   * A group that has no leader is asked before the others, so that nobody waits there for keys that
   * are held for as long as it has none.
   */
  void begin() {
    if (of.isInOrder()) {
      ask(left.poll());
      return;
    }
    List<Part> lost = left.stream().filter(part -> context.isLeaderless(part.group)).toList();
    if (lost.isEmpty()) {
      askAll();
    } else {
      left.removeAll(lost);
      askedFirst = lost.size();
      lost.forEach(this::ask);
    }
  }

  private void askAll() {
    while (!left.isEmpty()) {
      ask(left.poll());
    }
  }

  private void ask(Part part) {
    if (over) {
      return; // the one before was refused at once
    }
    if (parts.needsAllKeys() && (holds || !held) && parts.isOutdated(context.routes())) {
      refused(part, Refusal.MOVED); // a slot could be counted in two groups, or in none
      return;
    }
    GroupLink link = context.link(part.group);
    boolean waits = of.isInOrder() || part.group == groups.getLast();
    int flags = of.first().flags(holds) | (waits ? PartHeader.WAITS : 0);
    if (parts.needsAllKeys() && (holds || !isNumbered())) {
      flags |= PartHeader.ALL_KEYS; // a session has to agree, so the rest is tried with it
    }
    if (part.commands.changesReadKeys()
        && context.routes().map().version() >= ClusterVersion.QUEUES) {
      flags |= PartHeader.EXCLUSIVE;
    }
    if (part.hasSession()) {
      flags |= finishes ? PartHeader.AS_HELD : remembers ? 0 : PartHeader.HOLDS;
    }
    long index = known.get(groups.indexOf(part.group));
    long watch = part.watched.isEmpty() ? 0 : of.first().watch();
    PartHeader header =
        new PartHeader(flags, endings.self(), number, index, watch, part.watched.size(), groups);
    part.commands.write(context.compound, header.encode(), part.watched, context.args);
    boolean resp3 = of.first().session.resp3();
    if (!asked.contains(part.group)) {
      asked.add(part.group);
    }
    if (link == null) {
      refused(part, Failure.of("CLUSTERDOWN Hash slot not served"));
    } else if (!context.send(
        link, context.compound.part(), resp3, context.args, new Vote(this, part))) {
      refused(part, Failure.busy(part.group));
    }
  }

  private void granted(Part part, byte[] replies) {
    of.granted();
    part.replies = replies;
    Failure ended = remembers ? null : part.sessionError();
    if (ended != null) {
      failed(ended);
    } else if (++granted < groups.size()) {
      if (of.isInOrder() && !left.isEmpty()) {
        ask(left.poll());
      } else if (granted == askedFirst) {
        askAll();
      }
    } else if (holds && staging != null) {
      stage();
    } else if (holds) {
      evaluate();
    } else if (!remembers) {
      RespWriter writer = context.writer(of.first().session.resp3());
      parts.write(of.first().isExec(), context.randomness, writer);
      finish(writer.toBytes());
    } else {
      over = true;
      if (parts.needsAllKeys() && parts.areAnswered()) {
        endings.commit(number, asked, parts.eventOrder(), this);
        return;
      }
      endings.commitSoon(number, asked, parts.eventOrder(), this::answer);
      of.end();
    }
  }

  private void answer() {
    if (reply == null) {
      of.members().forEach(each -> each.committed(parts, null));
    } else {
      of.first().sink.onReply(reply, 0, reply.length);
    }
  }

  @Override
  public void carriedOut(int group, byte[] replies) {
    for (Part part : parts.parts()) {
      if (part.group == group) {
        part.replies = replies;
      }
    }
    if (--granted == 0) {
      of.first().committed(parts, reply);
      of.end();
    }
  }

  @Override
  public void isSilent(int group) {
    if (granted > 0) {
      granted = 0;
      of.first()
          .sink
          .onError(
              Failure.of(
                  "INDETERMINATE the transaction is carried out, but group "
                      + group
                      + " does not tell the replies"));
      of.end();
    }
  }

  /** All but the client's session have granted their parts: it gets the reply to keep. */
  private void finish(byte[] result) {
    if (of.first().findsNothing(result)) {
      over = true;
      endings.abort(number, asked);
      of.first().changedNothing(result);
      of.end();
      return;
    }
    reply = result;
    remembers = true;
    finishes = true;
    granted = groups.size() - 1;
    ask(parts.remember(context.compound.remember(), of.first().numbered.remember(result)));
  }

  /** All groups hold the keys and have told what is in them: what does the command do to that? */
  private void evaluate() {
    ClientTransaction first = of.first();
    if (context.plan.takes(first.spec, first.command)) {
      RespWriter writer = context.writer(first.session.resp3());
      decided(context.plan.decide(first.spec, first.command, parts, writer));
      return;
    }
    Args all = parts.withValues(first.alone());
    int protocol = first.session.resp3() ? CommandCodec.RESP3 : 0;
    if (CommandCodec.sizeBound(all) > GatheredCommand.BYTES_MAX) {
      failed(Failure.of(GatheredCommand.TOO_LARGE));
    } else if (!context
        .loop
        .clusterClient()
        .compute(groups.getFirst(), context.evaluate, protocol, all, new Evaluated(this))) {
      failed(Failure.busy(groups.getFirst()));
    }
  }

  /** All groups hold the keys, and have told their sizes or a piece of a value. */
  private void stage() {
    if (!staging.hasBegun()) {
      staging.begin(endings.name(number).bytes(0));
      askPiece();
      return;
    }
    StagingPlan.Piece piece = staging.takePiece();
    GroupLink link = context.link(piece.to().group);
    if (link == null
        || !context.send(link, context.stage, false, piece.args(), new Staged(this, piece.to()))) {
      failed(Failure.busy(piece.to().group));
    }
  }

  /** All groups are asked each time, so that none takes the transaction for abandoned. */
  private void askPiece() {
    of.first().staged();
    repeats = 0;
    if (staging.askPiece()) {
      granted = 0;
      parts.parts().forEach(this::ask);
    } else {
      decided(null);
    }
  }

  private void evaluated(byte[] result) {
    if (ReplyScan.number(result, 0) == 1) {
      needs(TransactionParts.strings(result, ReplyScan.afterLine(result, 0)));
    } else {
      decided(parts.take(result, context.assign, context.notify));
    }
  }

  /** The command needs more keys than the groups have returned. */
  private void needs(List<ByteBuffer> keys) {
    of.first().needs(keys);
    if (parts.needsAllKeys()) {
      of.first().unnamed.forEach(parts::needs);
      parts.fetch(context.fetch);
      of.first().remember(parts);
      granted = 0;
      List.copyOf(parts.parts()).forEach(this::ask);
    } else {
      over = true;
      endings.abort(number, asked);
      of.beginLater(0, "BUSY the command needs other keys each time; not executed");
    }
  }

  private void decided(byte[] result) {
    holds = false;
    reply = result;
    if (!parts.fits()) {
      failed(JointTransaction.TOO_LARGE);
    } else if (!parts.changes()) {
      over = true;
      endings.abort(number, asked);
      of.first().changedNothing(reply);
      of.end();
    } else {
      if (isNumbered()) {
        remembers = reply != null;
        parts.remember(
            context.compound.remember(),
            of.first().numbered.remember(remembers ? reply : NumberedWrite.UNKNOWN));
      }
      granted = 0;
      parts.parts().forEach(this::ask);
    }
  }

  /** It ends for a reason that no group has given. */
  private void failed(Failure error) {
    over = true;
    endings.abort(number, asked);
    of.failed(error);
  }

  /** A group has not granted its part, and never will. */
  private void giveUp(Part part) {
    over = true;
    if (!held) {
      asked.remove((Integer) part.group);
    }
    endings.abort(number, asked);
  }

  private void refused(Part part, Failure error) {
    giveUp(part);
    of.failed(error);
  }

  private void refused(Part part, Refusal why) {
    if (why == Refusal.MOVED && staging != null && staging.hasBegun() && repeats++ < REPEATS_MAX) {
      // Held keys do not move: it was turned away behind a command for another slot.
      context.loop.later(PAUSE_NANOS, () -> ask(part));
      return;
    }
    giveUp(part);
    String late = "group " + part.group + " for longer than the deadline; not executed";
    switch (why) {
      case LOCKED -> {
        boolean again = of.isInOrder();
        of.askInOrder();
        of.beginLater(again ? PAUSE_NANOS : 0, "BUSY transactions hold keys of " + late);
      }
      case CHANGED -> {
        of.first().changed();
        of.end();
      }
      case ENDED -> of.beginLater(0, "BUSY the transaction was given up by " + late);
      case MOVED -> {
        context.loop.clusterClient().mapIsStale();
        of.beginLater(PAUSE_NANOS, "CLUSTERDOWN The cluster is down: a slot has left " + late);
      }
    }
  }

  /** It is not known whether a group has granted its part: the groups find out. */
  private void unknown(Failure error) {
    over = true;
    endings.resolve(number, asked);
    for (int i = 0; i < of.members().size(); i++) {
      ClientTransaction each = of.members().get(i);
      byte[] recipe = holds ? NumberedWrite.UNKNOWN : parts.recipe(i, each.isExec(), reply);
      boolean resp3 = each.session.resp3();
      OutcomeToken token =
          new OutcomeToken.OfTransaction(resp3, endings.self(), number, groups, known, recipe);
      each.failed(token.error(error.detail()));
    }
    of.end();
  }

  /** What a command has done to the values that were fetched for it. */
  private record Evaluated(Attempt attempt) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (attempt.over) {
        return;
      }
      if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
      } else {
        attempt.evaluated(Arrays.copyOfRange(from, offset, offset + length));
      }
    }

    @Override
    public void onError(Failure failure) {
      if (!attempt.over) {
        attempt.failed(failure);
      }
    }
  }

  /**
   * What a group answers to a piece. Nothing is granted yet, so whatever went wrong, nothing is
   * done.
   */
  private record Staged(Attempt attempt, Part part) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (from[offset] == '+') {
        attempt.askPiece();
      } else if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
      } else {
        attempt.refused(part, Refusal.ENDED);
      }
    }

    @Override
    public void onError(Failure failure) {
      attempt.failed(
          failure.isIndeterminate()
              ? Failure.of(
                  "CLUSTERDOWN The cluster is down: group "
                      + part.group
                      + " does not answer; not executed")
              : failure);
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }

  /** What a group answers to its part. */
  private record Vote(Attempt attempt, Part part) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (attempt.over) {
        return; // it was told to give up
      }
      Refusal refusal = Refusal.of(from, offset, length);
      if (refusal != null) {
        attempt.refused(part, refusal);
      } else if (ReplyScan.isError(from, offset)) {
        attempt.refused(part, Failure.ofReply(from, offset));
      } else {
        attempt.granted(part, Arrays.copyOfRange(from, offset, offset + length));
      }
    }

    @Override
    public void onError(Failure failure) {
      if (attempt.over) {
        return;
      }
      if (failure.isIndeterminate()) {
        attempt.unknown(failure);
      } else {
        attempt.refused(part, failure);
      }
    }

    @Override
    public void onMoved() {
      if (!attempt.over) {
        attempt.refused(part, Refusal.MOVED);
      }
    }
  }
}
