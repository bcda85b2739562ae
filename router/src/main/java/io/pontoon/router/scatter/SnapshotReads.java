package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.TransactionParts.Part;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Reads over several groups that show one moment without locks: a {@link ScatterGather} with the
 * snapshot check. When that fails a few times, the read becomes a transaction. One for each loop.
 */
@NullMarked
public final class SnapshotReads {
  private static final int TRIES = 3;

  /** Executes a read as a transaction, which locks its keys. */
  @FunctionalInterface
  public interface Locking {
    void run(Submitter session, CommandSpec spec, Args command, ReplySink sink);
  }

  private final LoopClock clock;
  private final FanOut fanOut;
  private final Locking locking;
  private final CompoundCommand compound;
  private final CommandSpec gather;
  private final Args args = new Args();
  private final RespWriter writer = new RespWriter(512);

  public SnapshotReads(CommandTable table, LoopClock clock, FanOut fanOut, Locking locking) {
    this.clock = clock;
    this.fanOut = fanOut;
    this.locking = locking;
    this.compound = new CompoundCommand(table);
    this.gather = table.internal("gather");
  }

  /**
   * Runs a read that is to show one moment; {@code command} is kept.
   *
   * @return false, and nothing is done, when only a transaction can execute the command
   */
  public boolean tryRun(Submitter session, CommandSpec spec, Args command, ReplySink sink) {
    return tryRun(session, spec, command, sink, TRIES);
  }

  /**
   * Runs a read that is computed from fetched values of one moment; {@code command} is kept. If the
   * values are too large to be fetched, a transaction stages them.
   */
  public void runGathered(Submitter session, CommandSpec spec, Args command, ReplySink sink) {
    ReplySink orStaged =
        new ReplySink() {
          @Override
          public void onReply(byte[] from, int offset, int length) {
            sink.onReply(from, offset, length);
          }

          @Override
          public void onError(Failure failure) {
            if (failure.is(Failure.Kind.TOO_LARGE)) {
              locking.run(session, spec, command, sink);
            } else {
              sink.onError(failure);
            }
          }
        };
    fanOut.gather(
        spec,
        command,
        session,
        orStaged,
        (keys, values) -> runOrLock(session, gather, keys.copy(), values, TRIES));
  }

  private void runOrLock(
      Submitter session, CommandSpec spec, Args command, ReplySink sink, int tries) {
    if (tries == 0 || !tryRun(session, spec, command, sink, tries)) {
      locking.run(session, spec, command, sink);
    }
  }

  private boolean tryRun(
      Submitter session, CommandSpec spec, Args command, ReplySink sink, int tries) {
    TransactionParts parts =
        TransactionParts.of(spec, command, compound, session.clusterClient().table());
    if (parts.carriesData() || !parts.fits()) {
      return false;
    }
    if (tries == TRIES) {
      session.readsAgain();
    }
    ScatterGather reads =
        new ScatterGather()
            .asSnapshot(clock, () -> runOrLock(session, spec, command, sink, tries - 1));
    for (Part part : parts.parts()) {
      part.commands.write(compound, new byte[0], List.of(), args);
      reads.send(session, part.group, compound.snapshotRead(), args, 0);
    }
    reads.gather(
        replies -> {
          int next = 0;
          for (Part part : parts.parts()) {
            part.replies = replies[next++];
          }
          writer.truncate(0);
          parts.write(compound.isTransaction(spec), null, writer.protocol(session.resp3()));
          byte[] reply = writer.toBytes();
          sink.onReply(reply, 0, reply.length);
        },
        sink::onError);
    return true;
  }
}
