package io.pontoon.router.transaction;

import io.pontoon.common.command.CompoundCommand;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.KeyAllowance;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.transaction.TransactionCoordinator.Command;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Makes one loop's transactions wait for a {@link KeyAllowance}, before anything is allocated for
 * their keys. One group would not need that wait, so it does not count against their deadlines.
 */
@NullMarked
final class KeyAdmission {
  private static final long POLL_NANOS = 2_000_000;

  /** The wait ends if no admitted transaction has succeeded for so many times the deadline. */
  private static final int DEADLINES_MAX = 12;

  private static final Failure STALLED =
      Failure.of(
          "BUSY earlier transactions with many keys make no progress; not executed, try again");

  /** Begins an admitted transaction, whose deadline counts from {@code since}. */
  interface Start {
    void begin(List<Command> commands, long since);
  }

  private final TransactionLoop loop;
  private final CompoundCommand compound;
  private final KeyAllowance allowance;
  private final ArrayDeque<Turn> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long successes;
  private long progressedAt;
  private boolean isPolling;

  KeyAdmission(TransactionContext context, KeyAllowance allowance) {
    this.loop = context.loop;
    this.compound = context.compound;
    this.allowance = allowance;
  }

  /** Starts the transaction now or later, with sinks that give its keys back. */
  void admit(List<Command> commands, int keys, long since, Start start) {
    Turn turn = new Turn(commands, keys, since, start);
    allowance.join(turn);
    if (allowance.admits(turn, keys)) {
      turn.begin();
      return;
    }
    turn.commands.forEach(each -> each.sink().timing().waits(Timing.Wait.LOCK));
    waiting.add(turn);
    waitingBytes += turn.bytes();
    pollLater();
  }

  /** The heap of the commands that wait, for which the loop slows its clients. */
  long waitingBytes() {
    return waitingBytes;
  }

  /** Gives back the keys of the transaction with this sink, if it was admitted here. */
  static void endTurn(ReplySink sink) {
    if (sink instanceof Counted counted) {
      counted.turn.end(true);
    }
  }

  private void pollLater() {
    if (!isPolling && !waiting.isEmpty()) {
      isPolling = true;
      loop.later(POLL_NANOS, this::poll);
    }
  }

  private void poll() {
    isPolling = false;
    long successesNow = allowance.successes();
    progressedAt = successesNow == successes ? progressedAt : loop.now();
    successes = successesNow;
    while (!waiting.isEmpty()) {
      Turn first = waiting.getFirst();
      if (allowance.admits(first, first.keys)) {
        takeFirst().begin();
      } else if (isStalled(first)) {
        allowance.leave(first);
        takeFirst().fail();
      } else {
        break;
      }
    }
    pollLater();
  }

  private Turn takeFirst() {
    Turn first = waiting.removeFirst();
    waitingBytes -= first.bytes();
    return first;
  }

  private boolean isStalled(Turn turn) {
    ClusterClient cluster = loop.clusterClient();
    long limit = Math.max(turn.arrivedAt, progressedAt) + DEADLINES_MAX * cluster.deadline();
    return loop.now() > cluster.copies().extend(limit);
  }

  /** One transaction, from its arrival to its first reply. */
  private final class Turn {
    private final List<Command> commands;
    private final int keys;
    private final long since;
    private final long arrivedAt = loop.now();
    private final Start start;
    private boolean isCounted;

    Turn(List<Command> commands, int keys, long since, Start start) {
      this.commands = commands.stream().map(this::counted).toList();
      this.keys = keys;
      this.since = since;
      this.start = start;
    }

    private Command counted(Command command) {
      Timing timing = QueuedTransaction.timingOf(command.session(), command.sink());
      ReplySink sink = new Counted(this, command.sink(), timing);
      return new Command(command.session(), command.spec(), command.args(), sink);
    }

    long bytes() {
      return commands.stream()
          .mapToLong(each -> each.args().array().length + 2L * Integer.BYTES * each.args().count())
          .sum();
    }

    void begin() {
      isCounted = true;
      start.begin(commands, since + (loop.now() - arrivedAt));
    }

    void fail() {
      for (Command each : commands) {
        each.sink().onError(compound.isTransaction(each.spec()) ? STALLED.ofExec() : STALLED);
      }
    }

    void end(boolean hasSucceeded) {
      if (isCounted) {
        isCounted = false;
        allowance.giveBack(keys, hasSucceeded);
      }
    }
  }

  private record Counted(Turn turn, ReplySink sink, Timing timing) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      turn.end(true);
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      turn.end(false);
      sink.onError(failure);
    }

    @Override
    public void onMoved() {
      turn.end(false);
      sink.onMoved();
    }

    @Override
    public boolean isCancelled() {
      return sink.isCancelled();
    }

    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }

    @Override
    public boolean isForClient() {
      return sink.isForClient();
    }
  }
}
