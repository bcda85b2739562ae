package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.SlowCall;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.TransactionCoordinator.Command;
import io.pontoon.router.transaction.transfer.TransferChooser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A client's command or MULTI block, or a run of several, all of whose commands are known in
 * advance.
 */
final class ClientTransaction extends QueuedTransaction<ClientTransaction> {
  private static final byte[] ZERO = ":0\r\n".getBytes(StandardCharsets.US_ASCII);

  private final TransactionContext context;

  final CommandSpec spec;
  final Args command;

  /** What it executes, each with its own reply. {@link #spec} is that of the first. */
  private final List<Command> commands;

  /** Null when the write has no number. */
  final NumberedWrite numbered;

  /** Decides how data travels between groups, if it must. */
  final TransferChooser transfers;

  private final Map<ByteBuffer, Boolean> keys;

  /** Whether it may be part of a larger one: nothing must be known before it is carried out. */
  private final boolean joins;

  /**
   * Whether it changes only the keys that {@link #keys} marks. Only such transactions may precede
   * one with a watch in a batch.
   */
  private final boolean isExact;

  private final Set<ByteBuffer> watched = new HashSet<>(0);

  /** Whether its slots have been gathered, which happens at most once. */
  boolean isGathered;

  /** Its parts from when it arrived, for an attempt that begins at once; else null. */
  private TransactionParts firstParts;

  ClientTransaction(
      TransactionContext context,
      Submitter session,
      CommandSpec spec,
      Args command,
      NumberedWrite numbered,
      ReplySink sink) {
    this(context, List.of(new Command(session, spec, command, sink)), numbered, sink);
  }

  /** See {@link TransactionCoordinator#runAsOne}. */
  static ClientTransaction of(TransactionContext context, List<Command> run) {
    return new ClientTransaction(context, run, null, new ToAll(run));
  }

  private ClientTransaction(
      TransactionContext context, List<Command> commands, NumberedWrite numbered, ReplySink sink) {
    super(commands.getFirst().session(), sink);
    this.context = context;
    this.commands = commands;
    this.spec = commands.getFirst().spec();
    this.command = commands.getFirst().args();
    this.numbered = numbered;
    this.transfers = new TransferChooser(context.rows, spec, command, session.resp3());
    this.firstParts = newParts();
    this.keys = firstParts.keys();
    firstParts
        .parts()
        .forEach(part -> part.watched.forEach(key -> watched.add(ByteBuffer.wrap(key))));
    this.isExact =
        commands.stream().allMatch(each -> KeyReach.STANDARD.isExact(each.spec(), each.args()))
            && firstParts.parts().stream().noneMatch(part -> part.commands.changesReadKeys());
    this.joins =
        numbered == null // its reply is kept, and its client's session could refuse it
            && firstParts.hasEveryKey()
            && !firstParts.carriesData()
            && !firstParts.needsAllKeys()
            && (watch() == 0
                || (isExact && context.routes().map().version() >= ClusterVersion.SHARED_WATCHES))
            && !TransactionParts.canBeVetoed(spec);
  }

  /** Adds its commands to those that the groups are to carry out. */
  void addTo(TransactionParts parts) {
    for (Command each : commands) {
      int flags = each.session().database() << CommandCodec.DATABASE_SHIFT;
      parts.join(each.spec(), flags, each.args(), context.compound);
    }
  }

  @Override
  void addTimings(List<JointTiming.Member> to) {
    if (!isRun()) {
      super.addTimings(to);
      return;
    }
    for (Command each : commands) {
      Predicate<SlowCall> causes =
          context.compound.isTransaction(each.spec())
              ? call -> commands.stream().noneMatch(other -> isCallOf(other, call))
              : call -> isCallOf(each, call);
      to.add(new JointTiming.Member(timingOf(each.session(), each.sink()), causes));
    }
  }

  /** A command that is split over groups may begin with any of its keys there. */
  private static boolean isCallOf(Command command, SlowCall call) {
    return call.command() == command.spec().id() && call.beginsWithOneOf(command.args());
  }

  private TransactionParts newParts() {
    TransactionParts parts = TransactionParts.withFewKeys(context.routes(), session.groups());
    addTo(parts);
    return parts;
  }

  /** New parts for which values can be fetched, whatever the number of keys. */
  TransactionParts partsWithEveryKey() {
    TransactionParts parts = TransactionParts.none(context.routes(), session.groups());
    addTo(parts);
    return parts;
  }

  /** Its parts for a new attempt, by the current cluster map. */
  TransactionParts takeParts() {
    TransactionParts parts = firstParts == null ? newParts() : firstParts;
    dropParts();
    return parts;
  }

  void dropParts() {
    firstParts = null;
  }

  /**
   * Whether it may take long, so that nobody who wants its keys should wait behind it. Only before
   * its first attempt.
   */
  boolean mayTakeLong() {
    for (Part part : firstParts.parts()) {
      if (context.lacksUsableLeader(part.group)) {
        return true;
      }
    }
    return firstParts.needsAllKeys()
        || numbered != null && context.lacksUsableLeader(groupOfSession());
  }

  private int groupOfSession() {
    return context.routes().groupOf(numbered.session());
  }

  /** Has the client's session say whether it will keep the reply. */
  void remember(TransactionParts parts) {
    if (numbered != null) {
      parts.remember(context.compound.remember(), numbered.remember(NumberedWrite.UNKNOWN));
    }
  }

  /** A piece has arrived: the deadline is for what stands still. */
  void staged() {
    if (transfers.extendsDeadline()) {
      deadline = context.loop.now() + context.loop.clusterClient().deadline();
    }
  }

  @Override
  public Map<ByteBuffer, Boolean> keys() {
    return keys;
  }

  @Override
  public int bytes() {
    return commands.stream().mapToInt(each -> each.args().array().length).sum();
  }

  @Override
  public boolean mayJoin(ClientTransaction first) {
    return joins
        && first.joins
        && isExact == first.isExact
        && flags() == first.flags()
        && session.resp3() == first.session.resp3();
  }

  @Override
  public boolean watches(ByteBuffer key) {
    return watched.contains(key);
  }

  boolean isExec() {
    return context.compound.isTransaction(spec);
  }

  /** The heap that its clients need for each byte of the groups' replies. */
  int copies() {
    int copies = 1;
    for (Command each : commands) {
      copies = Math.max(copies, ReplyComposer.copiesFor(each.sink().consumer()));
    }
    return copies;
  }

  boolean isRun() {
    return commands.size() > 1;
  }

  /** What the client watches; 0 for nothing. */
  long watch() {
    return isExec() && command.length(0) > 0
        ? ByteBuffer.wrap(command.array()).getLong(command.offset(0))
        : 0;
  }

  /** Of {@link PartHeader}, for the parts that execute it. */
  int flags() {
    return isExec() || isRun()
        ? 0
        : PartHeader.NO_ERRORS | (TransactionParts.isOfNewKeys(spec) ? PartHeader.NEW_KEYS : 0);
  }

  @Override
  void conditionFailed() {
    changedNothing(!isExec() ? ZERO : nilArray());
  }

  /** The command may wait for its keys, and there was nothing in them. */
  boolean findsNothing(byte[] reply) {
    return spec.has(CommandSpec.Flag.BLOCKING) && ReplyScan.isNil(reply, 0);
  }

  /**
   * Answers a command that was carried out and has changed nothing. One with a number gets the same
   * reply when it is sent again.
   */
  void changedNothing(byte[] reply) {
    if (numbered == null
        || findsNothing(reply)
        || Signal.of(reply) instanceof Signal.NeedsOtherKeys
        || CommandErrors.isOfTheMoment(reply, 0, reply.length)) {
      sink.onReply(reply, 0, reply.length);
      return;
    }
    GroupLink link = context.link(groupOfSession());
    Args kept = numbered.remember(reply);
    ReplySink remembered = new Remembered(sink, reply);
    if (link == null
        || !context.send(link, context.compound.remember(), session.resp3(), kept, remembered)) {
      sink.onReply(reply, 0, reply.length);
    }
  }

  /**
   * @param onValues what was answered on values that were fetched; null for none
   * @param isSoleReply whether no other reply is in the parts' arrays, which it may then keep
   */
  void committed(TransactionParts parts, byte[] onValues, boolean isSoleReply) {
    for (Command each : commands) {
      ReplyComposer writer = new ReplyComposer(context.writer(session.resp3()));
      if (onValues == null) {
        parts
            .replies()
            .write(context.compound.isTransaction(each.spec()), context.randomness, writer);
      } else {
        parts.replies().write(onValues, context.randomness, writer);
      }
      if (isSoleReply) {
        writer.sendTo(each.sink());
      } else {
        byte[] reply = writer.toBytes();
        each.sink().onReply(reply, 0, reply.length);
      }
    }
  }

  @Override
  protected void inDoubt(Function<Boolean, Failure> errors) {
    for (Command each : commands) {
      each.sink().onError(errors.apply(context.compound.isTransaction(each.spec())));
    }
  }

  @Override
  protected void fail(Failure error) {
    if (isRun()) {
      failRun(error);
      return;
    }
    boolean whole =
        error.isIndeterminate()
            || error.is(Failure.Kind.NOSESSION)
            || error.is(Failure.Kind.NEEDS_OTHER_KEYS);
    Failure failure = isExec() ? error.ofExec() : error;
    if (numbered == null || whole) {
      sink.onError(failure);
    } else {
      changedNothing(failure.reply());
    }
  }

  /** An error that one of its commands may have caused must not reach the others. */
  private void failRun(Failure error) {
    boolean isForAll =
        error.is(Failure.Kind.CLUSTERDOWN)
            || error.isIndeterminate()
            || error.is(Failure.Kind.NEEDS_OTHER_KEYS); // They are then planned together.
    for (Command each : commands) {
      if (isForAll) {
        each.sink().onError(context.compound.isTransaction(each.spec()) ? error.ofExec() : error);
      } else {
        each.sink().onMoved();
      }
    }
  }

  /** The sink of a run as a whole, which gets only errors. */
  private record ToAll(List<Command> commands) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      throw new IllegalStateException("each command of a run has its own reply");
    }

    @Override
    public void onError(Failure failure) {
      commands.forEach(each -> each.sink().onError(failure));
    }
  }

  /** Passes on the reply that counts: the one kept before, or when none can be kept the new one. */
  private record Remembered(ReplySink sink, byte[] reply) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      sink.onReply(reply, 0, reply.length);
    }
  }
}
