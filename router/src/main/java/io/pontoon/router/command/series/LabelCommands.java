package io.pontoon.router.command.series;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.ScatterGather;
import io.pontoon.router.search.Caller;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Runs TS.QUERYINDEX, TS.MGET, TS.MRANGE and TS.MREVRANGE. One for each loop. */
@NullMarked
public final class LabelCommands {
  /**
   * After this many rounds that encountered moving slots, the query locks all keys, which stops the
   * moves.
   */
  private static final int TRIES_MAX = 20;

  private final CommandSpec part;
  private final RouterLoop loop;
  private final Routing routing;
  private final RetryDriver<PlannedTransaction> planned;

  public LabelCommands(
      CommandTable table,
      RouterLoop loop,
      Routing routing,
      RetryDriver<PlannedTransaction> planned) {
    this.part = table.internal("series_query");
    this.loop = loop;
    this.routing = routing;
    this.planned = planned;
  }

  public static boolean takes(CommandSpec spec) {
    return spec.group().equals(ModuleType.TIME_SERIES.commandGroup());
  }

  /**
   * Runs a label query outside MULTI and scripts. Each group answers from its state at a single
   * moment, and takes no locks.
   */
  public void run(Request own, Caller caller, ReplySink sink) {
    HeldReplies account =
        new HeldReplies(loop.clusterClient().large(), sink.consumer(), LargeLimits.COPIES);
    ReplySink counted = account.releasedAfter(sink);
    new LabelCall(
            (args, then) -> ask(own, args, 1, account, then, counted),
            loop.clusterClient().table().map().effectiveVersion()
                >= ClusterVersion.SLICED_LABEL_QUERIES,
            next -> loop.later(0, () -> own.session().timing().execute(next)),
            caller,
            reply -> counted.onReply(reply, 0, reply.length))
        .start(own.spec(), own.args());
  }

  private void ask(
      Request own,
      Args args,
      int tries,
      HeldReplies account,
      Consumer<byte[][]> then,
      ReplySink sink) {
    ClientSession session = own.session();
    ScatterGather parts = new ScatterGather().countedIn(account);
    long kept = account.heap();
    if (tries <= TRIES_MAX) {
      parts.restartWhenMoved(() -> {
        account.trimTo(kept);
        loop.clusterClient().later(() -> ask(own, args, tries + 1, account, then, sink));
      });
      for (int group : loop.clusterClient().table().owners()) {
        parts.send(session, group, part, args, 0);
      }
    } else if (routing.servesAllKeys()) {
      int flags = flags(session.resp3(), session.database());
      Procedure locked = (planner, reply) -> planner.call(part, flags, args, true, reply);
      planned.run(new PlannedTransaction(session, part, args, locked, parts.nextPart()));
    } else {
      parts.nextPart().onMoved();
    }
    parts.gather(then, sink::onError);
  }

  /** Runs a command of a MULTI block or a script, which then locks all keys. */
  public void plan(
      Planner planner, Caller caller, CommandSpec spec, Args args, Consumer<byte[]> done) {
    if (loop.dispatcher().groups().length < loop.clusterClient().table().owners().length) {
      // A transaction at a node's own client port covers only that node's groups, as in Redis
      // Cluster. A label query needs all groups, so it is refused.
      done.accept(
          Failure.of("ERR " + spec.quoted() + " in MULTI or a script needs a router").reply());
      return;
    }
    int flags = flags(caller.resp3(), caller.database());
    LabelCall.Groups groups =
        (its, then) ->
            planner.call(part, flags, its, true, reply -> then.accept(new byte[][] {reply}));
    Consumer<Runnable> later =
        next ->
            planner.pause(() -> {
              if (!planner.isOver()) {
                next.run();
              }
            });
    new LabelCall(groups, false, later, caller, done).start(spec, args);
  }

  private static int flags(boolean resp3, int database) {
    return (resp3 ? CommandCodec.RESP3 : 0) | (database << CommandCodec.DATABASE_SHIFT);
  }
}
