package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.PartHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.GroupLink;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.scatter.TransactionParts.Part;
import io.pontoon.router.transaction.transfer.StagingPlan;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** One client's transaction, through all its attempts. */
final class ClientTransaction implements TransactionQueue.Member<ClientTransaction> {
  private static final byte[] NIL = "*-1\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NIL3 = "_\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] ZERO = ":0\r\n".getBytes(StandardCharsets.US_ASCII);

  /**
   * So often a transaction begins again because it needs keys that its commands do not name (SORT
   * with BY and GET); then it gets all keys.
   */
  private static final int LARGER_MAX = 4;

  /** For so many attempts the time in which pieces of values travel does not count. */
  private static final int STAGINGS_MAX = 4;

  private final TransactionContext context;
  final Submitter session;
  final CommandSpec spec;
  final Args command;

  /** Null when the write has no number. */
  final NumberedWrite numbered;

  long deadline;
  final ReplySink sink;
  private Map<ByteBuffer, Boolean> keys;

  /** Whether it may be part of a larger one: nothing must be known before it is carried out. */
  private boolean joins;

  /** Keys that the commands need without naming them, as far as that has turned out. */
  final List<byte[]> unnamed = new ArrayList<>();

  /** How often more of them have. */
  private int larger;

  /** Whether its values could be staged, and whether they have turned out to need that. */
  private boolean mayStage;

  private boolean mustStage;
  private int stagings;

  /** Of the attempt under way; null when it stages nothing. */
  StagingPlan staging;

  ClientTransaction(
      TransactionContext context,
      Submitter session,
      CommandSpec spec,
      Args command,
      NumberedWrite numbered,
      long since,
      ReplySink sink) {
    this.context = context;
    this.session = session;
    this.spec = spec;
    this.command = command;
    this.numbered = numbered;
    this.deadline = since + context.loop.clusterClient().deadline();
    this.sink = sink;
  }

  /** Adds its commands to those that the groups are to carry out. */
  void addTo(TransactionParts parts) {
    parts.join(spec, session.database() << CommandCodec.DATABASE_SHIFT, command, context.compound);
  }

  /**
   * Its parts when it leaves alone, from which it learns its keys and whether it may join others.
   */
  TransactionParts firstParts() {
    TransactionParts parts = TransactionParts.none(context.routes(), session.groups());
    addTo(parts);
    keys = parts.keys();
    joins =
        numbered == null // its reply is kept, and its client's session could refuse it
            && !parts.carriesData()
            && !parts.needsAllKeys()
            && watch() == 0
            && !TransactionParts.isOfNewKeys(spec);
    return parts;
  }

  /** Whether it may take long, so that nobody who wants its keys should wait behind it. */
  boolean mayTakeLong(TransactionParts parts) {
    for (Part part : parts.parts()) {
      if (context.isLeaderless(part.group)) {
        return true;
      }
    }
    return parts.needsAllKeys() || numbered != null && context.isLeaderless(groupOfSession());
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

  /** What the groups are asked first, when the command needs in one what another holds. */
  void plan(TransactionParts parts) {
    if (context.plan.takes(spec, command)) {
      parts.clearCommands();
      context.plan.ask(spec, command, parts);
      return;
    }
    StagingPlan possible = StagingPlan.of(context, spec, command, parts);
    mayStage = possible != null;
    if (mayStage && mustStage) {
      staging = possible;
      stagings++;
      staging.askSizes();
      return;
    }
    if (larger > LARGER_MAX) {
      parts.needAllKeys();
    }
    unnamed.forEach(parts::needs);
    parts.fetch(mayStage && spec.isWrite() ? context.fetchSmall : context.fetch);
  }

  /** Whether the next attempt will get round this error, by staging the values. */
  boolean stagesAfter(Failure error) {
    boolean large = error.is(Failure.Kind.TOO_LARGE);
    if (!large || !mayStage || mustStage) {
      return false;
    }
    mustStage = true;
    return true;
  }

  /** A piece has arrived: the deadline is for what stands still. */
  void staged() {
    if (stagings <= STAGINGS_MAX) {
      deadline = context.loop.now() + context.loop.clusterClient().deadline();
    }
  }

  /** The command needs these keys, too. */
  void needs(List<ByteBuffer> more) {
    larger++;
    for (ByteBuffer key : more) {
      byte[] own = new byte[key.remaining()];
      key.duplicate().get(own);
      unnamed.add(own);
    }
  }

  @Override
  public Map<ByteBuffer, Boolean> keys() {
    return keys;
  }

  @Override
  public int bytes() {
    return command.array().length;
  }

  @Override
  public boolean mayJoin(ClientTransaction first) {
    return joins
        && first.joins
        && isExec() == first.isExec()
        && session.resp3() == first.session.resp3();
  }

  boolean isExec() {
    return context.compound.isTransaction(spec);
  }

  /** What the client watches; 0 for nothing. */
  long watch() {
    return isExec() && command.length(0) > 0
        ? ByteBuffer.wrap(command.array()).getLong(command.offset(0))
        : 0;
  }

  int flags(boolean holds) {
    if (holds) {
      return PartHeader.HOLDS | (context.plan.takes(spec, command) ? 0 : PartHeader.NO_ERRORS);
    }
    return isExec()
        ? 0
        : PartHeader.NO_ERRORS | (TransactionParts.isOfNewKeys(spec) ? PartHeader.NEW_KEYS : 0);
  }

  /** A condition did not hold. */
  void changed() {
    changedNothing(!isExec() ? ZERO : session.resp3() ? NIL3 : NIL);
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

  /** The command as a replica is to carry it out on values that were fetched. */
  byte[] alone() {
    Args alone = command;
    if (watch() != 0) {
      alone = new Args(); // the groups have seen to the watch
      alone.reset(command.array());
      alone.add(0, 0);
      for (int i = 1; i < command.count(); i++) {
        alone.add(command.offset(i), command.length(i));
      }
    }
    byte[] to = new byte[CommandCodec.sizeBound(alone)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), 0, alone));
  }

  /** {@code onValues}: what was answered on values that were fetched; null for none. */
  void committed(TransactionParts parts, byte[] onValues) {
    RespWriter writer = context.writer(session.resp3());
    if (onValues == null) {
      parts.write(isExec(), context.randomness, writer);
    } else {
      parts.write(onValues, context.randomness, writer);
    }
    byte[] reply = writer.toBytes();
    sink.onReply(reply, 0, reply.length);
  }

  void failed(Failure error) {
    boolean whole = error.isIndeterminate() || error.is(Failure.Kind.NOSESSION);
    Failure failure = isExec() ? error.ofExec() : error;
    if (numbered == null || whole) {
      sink.onError(failure);
    } else {
      changedNothing(failure.reply());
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
