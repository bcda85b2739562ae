package io.pontoon.router.command.script;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandReplies;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRefusal;
import io.pontoon.common.command.Trait;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.script.CatalogCommand;
import io.pontoon.router.script.ExecRouting;
import io.pontoon.router.script.GroupRequest;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.script.ScriptContext;
import io.pontoon.router.script.ScriptProcedure;
import io.pontoon.router.script.ScriptRouting;
import io.pontoon.router.transaction.Endings;
import io.pontoon.router.transaction.NumberedWrite;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.PlannedBatch;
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
public final class ScriptCommands {
  /** A MULTI of more commands fetches whole values instead of taking a round trip for each. */
  private static final int PLANNED_COMMANDS_MAX = 256;

  private static final String OVERTAKEN =
      "TRYAGAIN the script could not be finished in its shard group, and commands pipelined behind"
          + " it have run; not executed";

  private static final String DENIED =
      "ERR ACL failure in script: the user has no permissions for one of its calls; not executed";

  private final CommandTable table;
  private final RouterLoop loop;
  private final Routing routing;
  private final CompoundCommand compound;
  private final Randomness randomness;
  private final Endings endings;
  private final RetryDriver<PlannedTransaction> planned;
  private final ScriptCatalog catalog;
  private final ScriptRouting scriptRouting;
  private final ExecRouting execRouting;

  public ScriptCommands(
      CommandTable table,
      RouterLoop loop,
      Routing routing,
      TransactionCoordinator coordinator,
      Randomness randomness) {
    this.randomness = randomness;
    this.table = table;
    this.loop = loop;
    this.routing = routing;
    this.compound = new CompoundCommand(table);
    this.endings = coordinator.endings();
    this.planned = PlannedBatch.driver(coordinator);
    this.catalog = new ScriptCatalog(table, loop, planned);
    this.scriptRouting = new ScriptRouting(table);
    this.execRouting = new ExecRouting(table, scriptRouting);
    loop.counters().cachedScripts(catalog::cachedScripts);
  }

  public void register(Handlers handlers) {
    handlers.bindRest(ScriptCatalog::isInvocation, row -> this::invoke);
    handlers.bindRest(
        row ->
            row.group().equals("scripting")
                && !row.hasSubcommands()
                && !CommandReplies.answers(row),
        row -> request -> request.afterEarlier(this::manage));
    // SCRIPT LOAD runs after the commands for groups, but an EVALSHA queued behind it must find it.
    handlers.onQueued(
        "script|load",
        request -> catalog.add(request.args().bytes(1), false, script -> {}, error -> {}));
  }

  /** SCRIPT and FUNCTION. */
  private void manage(Request own) {
    new CatalogCommand(
            catalog, loop.clients().scripts(), own.session(), own.args(), own.holdUntilReply())
        .run(own.spec(), loop.now());
  }

  /** EVAL, FCALL and their forms. */
  private void invoke(Request request) {
    Request own = request.keep();
    Invocation known = catalog.cached(own.spec(), own.args());
    Call call = new Call(own);
    if (known != null && scriptRouting.mayPipeline(known, context(own))) {
      call.pipeline(known);
    } else if (known != null) {
      call.alone(() -> call.route(known));
    } else {
      call.alone(
          () ->
              catalog.resolve(
                  own.spec(),
                  own.args(),
                  call::route,
                  error -> call.result.onError(Failure.of(error))));
    }
  }

  /** One EVAL or FCALL outside of a transaction. As a sink it takes the reply of its group. */
  private final class Call implements ReplySink {
    private final Request request;
    private Invocation invocation;
    private GroupRequest sent;

    /** Null while the client's next commands need not wait. */
    private ScriptResult result;

    Call(Request own) {
      this.request = own;
    }

    void pipeline(Invocation found) {
      invocation = found;
      ScriptContext context = context(request);
      routing.start(part(scriptRouting.group(found, context), context, true));
    }

    /** Goes on when the commands before it have their replies; those behind it wait for its own. */
    void alone(Runnable then) {
      request.afterEarlier(
          own -> {
            result = new ScriptResult(table, routing, own, false);
            then.run();
          });
    }

    void route(Invocation found) {
      invocation = found;
      send();
    }

    private void send() {
      ScriptContext context = context(request);
      int group = scriptRouting.group(invocation, context);
      if (group == ScriptRouting.ROUTER) {
        plan();
        return;
      }
      endings.sendCommits();
      routing.send(part(group, context, false), group);
    }

    /** The script as its group gets it; this call gets the reply. */
    private Request part(int group, ScriptContext context, boolean isPipelined) {
      sent = scriptRouting.request(invocation, request.args(), group, context, isPipelined);
      return partFor(request, sent, this);
    }

    private void plan() {
      Procedure procedure = procedure(invocation, request.session().database(), result);
      planned.run(result.transaction(request.session(), request.spec(), request.args(), procedure));
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      ScriptRefusal refusal = ScriptRefusal.of(from, offset, length);
      if (refusal == null) {
        sent.finished();
        (result == null ? request.reply() : result).onReply(from, offset, length);
      } else if (sent.refused(refusal, loop.now())) {
        send();
      } else {
        refused(refusal);
      }
    }

    /** A script without keys has been redirected behind a command whose slot has moved. */
    @Override
    public void onMoved() {
      refused(ScriptRefusal.NOT_LOCAL);
    }

    private void refused(ScriptRefusal refusal) {
      if (result != null) {
        plan();
      } else if (request.reply().next == null) {
        alone(this::plan);
      } else {
        onError(Failure.of(refusal == ScriptRefusal.DENIED ? DENIED : OVERTAKEN));
      }
    }

    @Override
    public void onError(Failure failure) {
      (result == null ? request.reply() : result).onError(failure);
    }
  }

  private ScriptContext context(Request request) {
    ClientContext client = request.client();
    return new ScriptContext(
        loop.clusterClient().table(),
        loop.now(),
        loop.wallMicros(),
        client.state().permissions(),
        client.tracking() != null,
        request.session().consistency().level() != Level.STRONG);
  }

  private Request partFor(Request request, GroupRequest sent, ReplySink sink) {
    loop.counters().scriptSent();
    if (request.client().isSubscribed()) {
      request.client().pushes().awaitReply(); // its own messages come behind the reply
    }
    return request.part(sent.row(), sent.args(), sink);
  }

  /** Runs a transaction with scripts in its group, or else plans it. */
  public void exec(Request request) {
    request.afterEarlier(own -> new Exec(own).begin());
  }

  /** One transaction with scripts. As a sink it takes the reply of its group. */
  private final class Exec implements ReplySink {
    private final Request request;
    private final ScriptResult result;
    private List<Invocation> scripts;
    private GroupRequest sent;

    Exec(Request own) {
      this.request = own;
      this.result = new ScriptResult(table, routing, own, true);
    }

    void begin() {
      catalog.resolveIn(request.args(), this::send, this::plan);
    }

    private void send(List<Invocation> found) {
      scripts = found;
      sent = execRouting.request(request.args(), scripts, context(request));
      if (sent == null) {
        plan();
      } else {
        endings.sendCommits();
        routing.send(partFor(request, sent, this), sent.group());
      }
    }

    private void plan() {
      loop.cachedReads().wrote(request.spec(), request.args());
      ScriptCommands.this.plan(request, result);
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      ScriptRefusal refusal = ScriptRefusal.of(from, offset, length);
      if (refusal == null) {
        sent.finished();
        result.onReply(from, offset, length);
      } else if (sent.refused(refusal, loop.now())) {
        send(scripts);
      } else {
        plan();
      }
    }

    @Override
    public void onMoved() {
      plan();
    }

    @Override
    public void onError(Failure failure) {
      result.onError(failure);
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
  public boolean mustPlan(CommandSpec spec, Args args) {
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

  /** Runs what {@link #mustPlan}; the client has nothing else under way. */
  public void plan(Request request) {
    boolean isExec = compound.isTransaction(request.spec(), request.args());
    plan(request, new ScriptResult(table, routing, request, isExec));
  }

  private void plan(Request request, ScriptResult result) {
    ClientSession session = request.session();
    CommandSpec outer = request.spec();
    Args own = request.keep().args();
    NumberedWrite numbered = outer == compound.once() ? NumberedWrite.read(compound, own) : null;
    CommandSpec spec = numbered == null ? outer : numbered.spec();
    Args args = numbered == null ? own : numbered.args();
    boolean isExec = compound.isTransaction(spec);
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
    } else if (spec.has(Trait.READS_CLOCK)) {
      then.accept((planner, reply) -> result.runAtRouter(spec, args, reply));
    } else if (Publications.takes(spec)) {
      then.accept((planner, reply) -> result.publishQueued(spec, args, reply));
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
