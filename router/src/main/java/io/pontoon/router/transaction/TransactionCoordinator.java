package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.KeyAllowance;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entry to transactions over several groups, one for each loop. A {@link RetryDriver} queues
 * and batches each {@link ClientTransaction} and makes one {@link Attempt} after the other; {@link
 * Endings} tell the groups the outcome of each.
 */
public final class TransactionCoordinator {
  /** A transaction with so few keys takes about as much heap as its connection. */
  private static final int UNCOUNTED_KEYS_MAX = 64;

  private static final int SOME_KEYS_MAX = 1024;

  private final TransactionContext context;
  private final KeyAdmission someKeys;
  private final KeyAdmission manyKeys;
  private final Endings endings;
  private final RetryDriver<ClientTransaction> driver;

  public TransactionCoordinator(CommandTable table, TransactionLoop loop, Randomness randomness) {
    this.context = new TransactionContext(table, loop, randomness);
    this.endings = new Endings(table, context);
    this.driver = CommandBatch.driver(endings, this::runGathered);
    this.someKeys = new KeyAdmission(context, loop.clusterClient().large().someKeys());
    this.manyKeys = new KeyAdmission(context, loop.clusterClient().large().manyKeys());
  }

  /**
   * Carries out one command, or a transaction that holds several. For it to keep its place among
   * those of its client, the caller sees to it that none is under way.
   *
   * @param command is kept
   */
  public void run(Submitter session, CommandSpec spec, Args command, long since, ReplySink sink) {
    NumberedWrite write =
        spec == context.compound.once() ? NumberedWrite.read(context.compound, command) : null;
    Command own =
        write == null
            ? new Command(session, spec, command, sink)
            : new Command(session, write.spec(), write.args(), sink);
    admit(List.of(own), since, (admitted, from) -> begin(alone(admitted, write), from));
  }

  /** Runs a block again with a new deadline, because one group would not have waited for slots. */
  private void runGathered(Command block, @Nullable NumberedWrite numbered) {
    admit(
        List.of(block),
        context.loop.now(),
        (admitted, from) -> {
          ClientTransaction transaction = alone(admitted, numbered);
          transaction.isGathered = true;
          begin(transaction, from);
        });
  }

  private ClientTransaction alone(List<Command> commands, @Nullable NumberedWrite numbered) {
    Command only = commands.getFirst();
    return new ClientTransaction(
        context, only.session(), only.spec(), only.args(), numbered, only.sink());
  }

  /** One command or MULTI block of {@link #runAsOne}; its arguments are kept. */
  public record Command(Submitter session, CommandSpec spec, Args args, ReplySink sink) {
    /** Lets other transactions with many keys begin. This one must hold nothing for its keys. */
    public void endTurn() {
      KeyAdmission.endTurn(sink);
    }
  }

  /**
   * Executes consecutive commands of one client in one transaction, in their order. None may need
   * values of another group, watch keys or have a number. If the transaction fails as a whole and
   * nothing was done, each sink gets {@link ReplySink#onMoved}, and may try its command alone.
   */
  public void runAsOne(List<Command> commands, long since) {
    admit(
        commands, since, (admitted, from) -> begin(ClientTransaction.of(context, admitted), from));
  }

  private void admit(List<Command> commands, long since, KeyAdmission.Start start) {
    endings.sendCommits();
    int keys = 0;
    for (Command each : commands) {
      keys += keyWeight(each.spec(), each.args());
    }
    if (keys <= UNCOUNTED_KEYS_MAX) {
      start.begin(commands, since);
    } else {
      long later = since + TransactionContext.timeFor(keys);
      (keys <= SOME_KEYS_MAX ? someKeys : manyKeys).admit(commands, keys, later, start);
    }
  }

  private static int keyWeight(CommandSpec spec, Args args) {
    int count = 0;
    long nameBytes = 0;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); count++) {
      nameBytes += args.length(keys.index());
    }
    return KeyAllowance.weight(count, nameBytes);
  }

  private void begin(ClientTransaction transaction, long since) {
    driver.run(transaction, since, !transaction.mayTakeLong());
    transaction.dropParts(); // if it has to wait, slots may move meanwhile
  }

  /** The heap of the commands that wait until fewer keys are in flight. */
  public long waitingBytes() {
    return someKeys.waitingBytes() + manyKeys.waitingBytes();
  }

  /** Executes as a plan what an ordinary transaction cannot execute as one group would. */
  public interface Planning {
    /**
     * Plans a command or block. A block that flushes large groups has its slots gathered instead.
     *
     * @param numbered null for a write without a number
     * @param gathered executes it as an ordinary transaction again; null if slots must not move
     */
    void plan(Command command, @Nullable NumberedWrite numbered, @Nullable Runnable gathered);

    /** Tries to move slots so that a block needs no plan, and then runs {@code gathered}. */
    void gather(Command block, Runnable gathered);
  }

  /** Must be called before the first transaction. */
  public void handOverTo(Planning planning) {
    context.planning = planning;
  }

  public Endings endings() {
    return endings;
  }

  public TransactionContext context() {
    return context;
  }
}
