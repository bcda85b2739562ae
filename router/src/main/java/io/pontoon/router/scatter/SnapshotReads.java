package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Executes snapshot reads over several groups without locks, validated by {@link MarkedParts}. When
 * that fails a few times, the read becomes a transaction. One for each loop.
 */
@NullMarked
public final class SnapshotReads {
  private static final int TRIES = 3;

  /** A read for whose replies there is no room is repeated for so many deadlines. */
  private static final int WAITS_DEADLINES = 6;

  private static final long PAUSE_NANOS_MIN = 50_000_000;

  /** Executes a read as a transaction, which locks its keys. */
  @FunctionalInterface
  public interface Locking {
    void run(Submitter session, CommandSpec spec, Args command, ReplySink sink);
  }

  /** Runs an action on the loop after so many nanoseconds. */
  @FunctionalInterface
  public interface Timer {
    void later(long nanos, Runnable action);
  }

  private final FanOut fanOut;
  private final Locking locking;
  private final LoopClock clock;
  private final Timer timer;
  private final CompoundCommand compound;
  private final Args args = new Args();
  private final RespWriter writer = new RespWriter(512);

  public SnapshotReads(
      CommandTable table, FanOut fanOut, LoopClock clock, Timer timer, Locking locking) {
    this.clock = clock;
    this.timer = timer;
    this.fanOut = fanOut;
    this.locking = locking;
    this.compound = new CompoundCommand(table);
  }

  /**
   * Runs a snapshot read; {@code command} is kept.
   *
   * @return false, and nothing is done, when only a transaction can execute the command
   */
  public boolean tryRun(Submitter session, CommandSpec spec, Args command, ReplySink sink) {
    return tryRun(session, spec, command, sink, TRIES, clock.now());
  }

  private boolean tryRun(
      Submitter session, CommandSpec spec, Args command, ReplySink sink, int tries, long began) {
    if (session.clusterClient().transfers().isSplit(command)) {
      return false; // a large read is uploaded through the log, which reports no key changes
    }
    MarkedParts marked = new MarkedParts(session, session::submitMarked);
    ReplySink checked =
        new ReplySink() {
          @Override
          public ReplyConsumer consumer() {
            return sink.consumer();
          }

          @Override
          public void onReply(byte[] from, int offset, int length) {
            sink.onReply(from, offset, length);
          }

          @Override
          public void onError(Failure failure) {
            if (MarkedParts.mustRepeat(failure)) {
              if (tries == 1 || !tryRun(session, spec, command, sink, tries - 1, began)) {
                locking.run(session, spec, command, sink);
              }
            } else if (spec.across() == Across.GATHER && failure.is(Failure.Kind.TOO_LARGE)) {
              locking.run(session, spec, command, sink); // a transaction can copy values in pieces
            } else if (failure.isOutOfRoom()
                && clock.now() - began < WAITS_DEADLINES * session.clusterClient().deadline()) {
              timer.later(
                  PAUSE_NANOS_MIN + (clock.now() - began) / 8,
                  () -> {
                    if (!tryRun(session, spec, command, sink, tries, began)) {
                      locking.run(session, spec, command, sink);
                    }
                  });
            } else {
              sink.onError(failure);
            }
          }
        };
    if (tries == TRIES) {
      session.readsAgain();
    }
    if (spec.route() != CommandSpec.Route.SPLIT_KEYS) {
      return tryEachGroup(marked, spec, command, checked);
    }
    fanOut.split(spec, command, marked, checked);
    return true;
  }

  /**
   * Sends each group its commands as one read-only transaction, and validates nothing.
   *
   * @return as {@link #tryRun}
   */
  public boolean tryEachGroup(Submitter session, CommandSpec spec, Args command, ReplySink sink) {
    TransactionParts parts =
        TransactionParts.of(spec, command, compound, session.clusterClient().table());
    if (parts.carriesData() || !parts.fits()) {
      return false;
    }
    ScatterGather reads = new ScatterGather().composedFor(sink.consumer());
    for (Part part : parts.parts()) {
      part.commands.write(compound, new byte[0], List.of(), args);
      reads.send(session, part.group, compound.transaction(false), args, 0);
    }
    reads.gather(
        replies -> {
          int next = 0;
          for (Part part : parts.parts()) {
            part.replies = replies[next++];
          }
          writer.truncate(0);
          ReplyComposer whole = new ReplyComposer(writer.protocol(session.resp3()));
          parts.replies().write(compound.isTransaction(spec), null, whole);
          whole.sendTo(sink);
        },
        sink::onError);
    return true;
  }
}
