package io.pontoon.router.command.plan;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.script.ScriptResult;
import io.pontoon.router.request.Request;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.transaction.NumberedWrite;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.plan.KnownCommands;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import io.pontoon.router.transaction.plan.Sequence;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Turns a request into a {@link Procedure}, and starts its transaction. One for each loop. */
@NullMarked
public final class CommandPlanner {
  private final CompoundCommand compound;
  private final ScriptCommands scripts;
  private final RetryDriver<PlannedTransaction> planned;

  public CommandPlanner(
      CommandTable table, ScriptCommands scripts, RetryDriver<PlannedTransaction> planned) {
    this.compound = new CompoundCommand(table);
    this.scripts = scripts;
    this.planned = planned;
  }

  /**
   * Plans and runs a request. The client must have nothing else in flight. {@code sink} gets the
   * reply.
   */
  public void plan(Request own, ReplySink sink, ScriptResult.Remedy remedy) {
    ScriptResult result = scripts.result(own, sink).with(remedy);
    NumberedWrite numbered =
        own.spec().equals(compound.once()) ? NumberedWrite.read(compound, own.args()) : null;
    CommandSpec spec = numbered == null ? own.spec() : numbered.spec();
    Args args = numbered == null ? own.args() : numbered.args();
    boolean isBlock = compound.isTransaction(spec);
    Consumer<Procedure> run =
        procedure -> {
          PlannedTransaction transaction = result.transaction(own.session(), spec, args, procedure);
          transaction.number(numbered);
          if (isBlock && args.length(0) > 0) {
            transaction.watch(ByteBuffer.wrap(args.bytes(0)).getLong(), compound.watched(args));
          }
          planned.run(transaction);
        };
    if (isBlock) {
      ofBlock(args, result, run);
    } else {
      ofCommand(spec, own.session().database(), args, result, run);
    }
  }

  /**
   * Builds the procedure of a MULTI block. {@code then} is called later if the source of a script
   * must be fetched.
   */
  private void ofBlock(Args block, ScriptResult result, Consumer<Procedure> then) {
    int first = compound.firstCommand(block);
    Procedure[] steps = new Procedure[block.count() - first];
    List<KnownCommands.Command> forGroups = new ArrayList<>();
    Runnable found =
        new Countdown(steps.length + 1, () -> then.accept(sequence(List.of(steps), forGroups)));
    for (int i = first; i < block.count(); i++) {
      int place = i - first;
      int database =
          CommandCodec.flags(block.array(), block.offset(i)) >>> CommandCodec.DATABASE_SHIFT;
      CommandSpec spec = compound.command(block, i);
      Args args = CompoundCommand.held(block, i);
      if (spec.route() != CommandSpec.Route.ROUTER) {
        forGroups.add(new KnownCommands.Command(spec, flags(result, database), args));
      }
      ofCommand(
          spec,
          database,
          args,
          result,
          step -> {
            steps[place] = ScriptCatalog.isInvocation(spec) ? result.timed(spec, args, step) : step;
            found.run();
          });
    }
    found.run();
  }

  /**
   * Combines the steps of a block into one procedure. If a command may touch linked keys, the
   * block's calls are prefetched, because each such command would otherwise take several round
   * trips.
   */
  private static Procedure sequence(List<Procedure> steps, List<KnownCommands.Command> forGroups) {
    boolean followsLinks =
        forGroups.stream()
            .anyMatch(each ->
                each.spec().has(Trait.FOLLOWS_LINKS)
                    && LinkedCommands.mayReach(each.spec(), each.args()));
    return followsLinks ? new KnownCommands(forGroups, new Sequence(steps)) : new Sequence(steps);
  }

  private void ofCommand(
      CommandSpec spec, int database, Args args, ScriptResult result, Consumer<Procedure> then) {
    if (ScriptCatalog.isInvocation(spec)) {
      scripts.resolve(spec, args, database, result, then, error -> then.accept(failing(error)));
    } else if (spec.has(Trait.SEARCH)) {
      then.accept(
          (planner, reply) -> result.search(planner, spec, args, database, result.resp3(), reply));
    } else if (spec.has(Trait.READS_CLOCK)) {
      then.accept((_, reply) -> result.runAtRouter(spec, args, reply));
    } else if (Publications.takes(spec)) {
      then.accept((_, reply) -> result.publishQueued(spec, args, reply));
    } else if (!spec.hasWholeKeys(args.count())) {
      then.accept(failing(CommandErrors.wrongArity(spec)));
    } else {
      then.accept(
          (planner, reply) -> planner.call(spec, flags(result, database), args, true, reply));
    }
  }

  private static int flags(ScriptResult result, int database) {
    return (result.resp3() ? CommandCodec.RESP3 : 0) | (database << CommandCodec.DATABASE_SHIFT);
  }

  /**
   * Returns a procedure that fails with {@code error}. An error caused by the cluster's state ends
   * the entire transaction; any other error becomes the reply to this one command.
   */
  static Procedure failing(String error) {
    RespWriter to = new RespWriter(64);
    to.error(error);
    byte[] line = to.toBytes();
    return CommandErrors.isOfTheMoment(line, 0, line.length)
        ? (planner, _) -> planner.cancel(error)
        : (_, reply) -> reply.accept(line);
  }
}
