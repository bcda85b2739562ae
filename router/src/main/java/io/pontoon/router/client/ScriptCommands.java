package io.pontoon.router.client;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.ScriptRefusal;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.script.CatalogCommand;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.script.ScriptProcedure;
import io.pontoon.router.script.ScriptRouting;
import io.pontoon.router.transaction.Endings;
import io.pontoon.router.transaction.NumberedWrite;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.PlannedQueue;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import io.pontoon.router.transaction.plan.Sequence;
import io.pontoon.router.transaction.transfer.ElementPlan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * EVAL, FCALL, SCRIPT and FUNCTION, and transactions that hold scripts: keeps each in its place
 * among its client's commands, and sends it to a group or has it planned. One for each loop.
 */
final class ScriptCommands {
  /** A MULTI of more commands fetches whole values instead of taking a round trip for each. */
  private static final int PLANNED_COMMANDS_MAX = 256;

  private static final String OVERTAKEN =
      "TRYAGAIN the script could not be finished in its shard group, and commands pipelined behind"
          + " it have run; not executed";

  private static final String DENIED =
      "ERR ACL failure in script: the user has no permissions for one of its calls; not executed";

  private final CommandTable table;
  private final RouterLoop loop;
  private final Dispatcher dispatcher;
  private final CompoundCommand compound;
  private final Randomness randomness;
  private final Endings endings;
  private final PlannedQueue planned;
  private final ScriptCatalog catalog;
  private final ScriptRouting routing;

  ScriptCommands(
      CommandTable table,
      RouterLoop loop,
      Dispatcher dispatcher,
      TransactionCoordinator coordinator,
      Randomness randomness) {
    this.randomness = randomness;
    this.table = table;
    this.loop = loop;
    this.dispatcher = dispatcher;
    this.compound = new CompoundCommand(table);
    this.endings = coordinator.endings();
    this.planned = new PlannedQueue(coordinator);
    this.catalog = new ScriptCatalog(table, loop, planned);
    this.routing = new ScriptRouting(table);
    loop.counters().cachedScripts(catalog::cachedScripts);
  }

  /** Whether {@link #run} is for this row. */
  static boolean takes(CommandSpec spec) {
    return spec.group().equals("scripting")
        && !spec.hasSubcommands()
        && !spec.name().endsWith("|help");
  }

  void run(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    Args own = args.copy();
    if (!ScriptCatalog.isInvocation(spec)) {
      client.afterAll(
          pendingReply,
          () ->
              new CatalogCommand(
                      catalog,
                      loop.clients().scripts(),
                      session,
                      own,
                      client.blocked().until(pendingReply))
                  .run(spec, loop.now()));
      return;
    }
    Invocation known = catalog.cached(spec, own);
    Call call = new Call(client, session, spec, own, pendingReply);
    if (known != null
        && routing.mayPipeline(known)
        && ScriptRouting.mayTravel(client.state().permissions())) {
      call.pipeline(known);
    } else if (known != null) {
      call.alone(() -> call.route(known));
    } else {
      call.alone(
          () ->
              catalog.resolve(
                  spec, own, call::route, error -> call.result.onError(Failure.of(error))));
    }
  }

  /**
   * A command was queued. SCRIPT LOAD runs after those for groups, but EVALSHA behind it must find
   * it.
   */
  void queued(CommandSpec spec, Args args) {
    if (spec.name().equals("script|load")) {
      catalog.add(args.bytes(1), false, script -> {}, error -> {});
    }
  }

  /** One EVAL or FCALL outside of a transaction. As a sink it takes the reply of its group. */
  private final class Call implements ReplySink {
    private final ClientConnection client;
    private final ClientSession session;
    private final CommandSpec spec;
    private final Args args;
    private final PendingReply pendingReply;
    private Invocation invocation;

    /** Null while the client's next commands need not wait. */
    private ScriptResult result;

    Call(
        ClientConnection client,
        ClientSession session,
        CommandSpec spec,
        Args args,
        PendingReply pendingReply) {
      this.client = client;
      this.session = session;
      this.spec = spec;
      this.args = args;
      this.pendingReply = pendingReply;
    }

    void pipeline(Invocation found) {
      invocation = found;
      dispatcher.start(
          client, session, routing.row(found), request(ScriptRequest.PIPELINED), part());
    }

    /** Goes on when the commands before it have their replies; those behind it wait for its own. */
    void alone(Runnable then) {
      client.afterAll(
          pendingReply,
          () -> {
            result = new ScriptResult(table, client, pendingReply, false);
            then.run();
          });
    }

    void route(Invocation found) {
      invocation = found;
      send(0);
    }

    private void send(int flags) {
      int group = routing.group(invocation, loop.clusterClient().table(), loop.now());
      // Only the router can track the undeclared keys that a script reads.
      if (group == ScriptRouting.ROUTER
          || !ScriptRouting.mayTravel(client.state().permissions())
          || client.tracking() != null && !invocation.script().declaresAllKeys()) {
        plan();
        return;
      }
      endings.sendCommits();
      dispatcher.send(client, session, group, routing.row(invocation), request(flags), part());
    }

    private Args request(int flags) {
      int version = loop.clusterClient().table().map().version();
      return ScriptRouting.request(
          invocation, args, flags, client.state().permissions(), version, loop.wallMicros());
    }

    private PendingReply part() {
      loop.counters().scriptSent();
      PendingReply part = new PendingReply();
      part.partOf(client, pendingReply, this);
      return part;
    }

    private void plan() {
      planned.run(
          result.transaction(
              session, spec, args, procedure(invocation, session.database(), result)));
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      ScriptRefusal refusal = ScriptRefusal.of(from, offset, length);
      if (refusal == ScriptRefusal.NO_SOURCE) {
        send(ScriptRequest.STORE);
      } else if (refusal != null) {
        refused(refusal);
      } else if (result == null) {
        pendingReply.onReply(from, offset, length);
      } else {
        routing.finished(invocation);
        result.onReply(from, offset, length);
      }
    }

    private void refused(ScriptRefusal refusal) {
      if (refusal != ScriptRefusal.LOCKED && refusal != ScriptRefusal.DENIED) {
        routing.refused(invocation, loop.now());
      }
      if (result != null) {
        plan();
      } else if (pendingReply.next == null) {
        alone(this::plan);
      } else {
        onError(Failure.of(refusal == ScriptRefusal.DENIED ? DENIED : OVERTAKEN));
      }
    }

    @Override
    public void onError(Failure failure) {
      (result == null ? pendingReply : result).onError(failure);
    }
  }

  private Procedure procedure(Invocation invocation, int database, ScriptResult result) {
    return new ScriptProcedure(
        invocation, database, result, loop.clients().scripts(), randomness.nextLong());
  }

  /**
   * Whether a transaction or a numbered write is to be planned: it holds a script, or a command
   * such as LMOVE, for which only a plan avoids fetching whole values.
   */
  boolean mustPlan(CommandSpec spec, Args args) {
    if (spec == compound.once()) {
      NumberedWrite write = NumberedWrite.read(compound, args);
      return mustPlan(write.spec(), write.args());
    }
    if (!compound.isTransaction(spec)) {
      return ScriptCatalog.isInvocation(spec);
    }
    int first = compound.firstCommand(args);
    boolean takesElements = false;
    boolean ofAllKeys = false;
    for (int i = first; i < args.count(); i++) {
      CommandSpec command = compound.command(args, i);
      if (ScriptCatalog.isInvocation(command)) {
        return true;
      }
      takesElements |= ElementPlan.takesElements(command);
      ofAllKeys |= command.isOfAllKeys();
    }
    return takesElements
        && !ofAllKeys
        && args.count() - first <= PLANNED_COMMANDS_MAX
        && compound.trial().clusterVersion() <= loop.clusterClient().table().map().version();
  }

  /** Runs what {@link #mustPlan}; the client has nothing else under way. {@code own} are kept. */
  void plan(
      ClientConnection client,
      ClientSession session,
      CommandSpec outer,
      Args own,
      PendingReply pendingReply) {
    NumberedWrite numbered = outer == compound.once() ? NumberedWrite.read(compound, own) : null;
    CommandSpec spec = numbered == null ? outer : numbered.spec();
    Args args = numbered == null ? own : numbered.args();
    boolean isExec = compound.isTransaction(spec);
    ScriptResult result = new ScriptResult(table, client, pendingReply, isExec);
    Consumer<Procedure> run =
        procedure -> {
          PlannedTransaction transaction = result.transaction(session, spec, args, procedure);
          transaction.number(numbered);
          if (isExec && args.length(0) > 0) {
            transaction.watch(ByteBuffer.wrap(args.bytes(0)).getLong(), compound.watched(args));
          }
          planned.run(transaction);
        };
    if (isExec) {
      steps(args, result, run);
    } else {
      step(spec, session.database(), args, result, run);
    }
  }

  private void steps(Args exec, ScriptResult result, Consumer<Procedure> then) {
    int first = compound.firstCommand(exec);
    Procedure[] steps = new Procedure[exec.count() - first];
    Runnable found = new Countdown(steps.length, () -> then.accept(new Sequence(List.of(steps))));
    for (int i = first; i < exec.count(); i++) {
      int place = i - first;
      int database =
          CommandCodec.flags(exec.array(), exec.offset(i)) >>> CommandCodec.DATABASE_SHIFT;
      step(
          compound.command(exec, i),
          database,
          CompoundCommand.held(exec, i),
          result,
          step -> {
            steps[place] = step;
            found.run();
          });
    }
  }

  private void step(
      CommandSpec spec, int database, Args args, ScriptResult result, Consumer<Procedure> then) {
    if (ScriptCatalog.isInvocation(spec)) {
      catalog.resolve(
          spec,
          args,
          found -> then.accept(procedure(found, database, result)),
          error -> then.accept(failing(error)));
    } else if (spec.name().equals("time")) {
      then.accept((planner, reply) -> result.runAtRouter(spec, args, reply));
    } else if (!spec.hasWholeKeys(args.count())) {
      then.accept(failing(CommandErrors.wrongArity(spec)));
    } else {
      int flags =
          (result.resp3() ? CommandCodec.RESP3 : 0) | database << CommandCodec.DATABASE_SHIFT;
      then.accept((planner, reply) -> planner.call(spec, flags, args, true, reply));
    }
  }

  /** An error of the cluster ends the whole transaction; any other is this command's reply. */
  private static Procedure failing(String error) {
    RespWriter to = new RespWriter(64);
    to.error(error);
    return CommandErrors.isOfTheMoment(to.array(), 0, to.length())
        ? (planner, reply) -> planner.cancel(error)
        : (planner, reply) -> reply.accept(to.toBytes());
  }
}
