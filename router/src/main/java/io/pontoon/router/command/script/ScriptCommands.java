package io.pontoon.router.command.script;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandReplies;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.script.CatalogCommand;
import io.pontoon.router.script.ExecRouting;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.script.ScriptContext;
import io.pontoon.router.script.ScriptOwner;
import io.pontoon.router.script.ScriptProcedure;
import io.pontoon.router.script.ScriptRouting;
import io.pontoon.router.script.SlicedProcedure;
import io.pontoon.router.transaction.NumberedWrite;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.PlannedBatch;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Prefetch;
import io.pontoon.router.transaction.plan.Procedure;
import io.pontoon.router.transaction.plan.Sequence;
import io.pontoon.router.transaction.transfer.ElementPlan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * EVAL, FCALL, SCRIPT and FUNCTION, and transactions that hold scripts: keeps each in its place
 * among its client's commands, and sends it to a group or has it planned. One for each loop.
 */
public final class ScriptCommands {
  /** A MULTI of more commands fetches whole values instead of taking a round trip for each. */
  private static final int PLANNED_COMMANDS_MAX = 256;

  /** Each batch of samples without rules multiplies the pause before the next, within these. */
  private static final long SUSPICION_NANOS_MIN = 1_000_000_000;

  private static final long SUSPICION_NANOS_MAX = 64 * SUSPICION_NANOS_MIN;

  private final CommandTable table;
  private final RouterLoop loop;
  private final Routing routing;
  private final CompoundCommand compound;
  private final Randomness randomness;
  private final Pipelines pipelines;
  private final RetryDriver<PlannedTransaction> planned;
  private final ScriptCatalog catalog;
  private final ScriptRouting scriptRouting;
  private final ExecRouting execRouting;
  private final SearchHandlers search;
  private final boolean isNodePort;

  /** For so long after {@link #samplesPlannedAt} no batch is planned on suspicion of rules. */
  private long suspicionPause;

  private long samplesPlannedAt;

  public ScriptCommands(
      CommandTable table,
      RouterLoop loop,
      Routing routing,
      Pipelines pipelines,
      TransactionCoordinator coordinator,
      SearchHandlers search,
      Randomness randomness,
      boolean isNodePort) {
    this.isNodePort = isNodePort;
    this.search = search;
    this.randomness = randomness;
    this.table = table;
    this.loop = loop;
    this.routing = routing;
    this.compound = new CompoundCommand(table);
    this.pipelines = pipelines;
    this.planned = PlannedBatch.driver(coordinator);
    this.catalog = new ScriptCatalog(table, loop, planned);
    this.scriptRouting = new ScriptRouting(table);
    this.execRouting = new ExecRouting(table, scriptRouting);
    loop.counters().cachedScripts(catalog::cachedScripts);
  }

  public void describeFunctions(Consumer<Map<String, Object>> then) {
    catalog.describeFunctions(then);
  }

  public void register(Handlers handlers) {
    handlers.bindRest(
        ScriptCatalog::isInvocation, row -> request -> pipelines.add(new CallStep(this, request)));
    handlers.bindRest(
        row ->
            row.group().equals("scripting")
                && !row.hasSubcommands()
                && !CommandReplies.answers(row),
        row -> request -> request.afterEarlier(this::manage));
    // SCRIPT LOAD runs after the commands for groups, but an EVALSHA queued behind it must find it.
    handlers.onQueued(
        "script|load",
        request ->
            catalog.add(
                owner(request.client()),
                request.args().bytes(1),
                false,
                script -> {},
                error -> {}));
  }

  /** SCRIPT and FUNCTION. */
  private void manage(Request own) {
    new CatalogCommand(
            catalog,
            loop.clients().scripts(),
            owner(own.client()),
            own.session(),
            own.args(),
            own.holdUntilReply())
        .repeatable(isNodePort)
        .run(own.spec(), loop.now());
  }

  /** Queues a transaction with scripts or PUBLISH. */
  public void exec(Request request) {
    pipelines.add(new ExecStep(this, request));
  }

  static ScriptOwner owner(ClientContext client) {
    return client.state().keyspace() == null
        ? ScriptOwner.COMMON
        : new ScriptOwner(
            client.state().permissions().keyspace(), client.admission().memoryQuota());
  }

  ScriptCatalog catalog() {
    return catalog;
  }

  ScriptRouting routing() {
    return scriptRouting;
  }

  ExecRouting execRouting() {
    return execRouting;
  }

  /** Creates the sink that publishes the messages of a script or a transaction, and replies. */
  ScriptResult result(Request own) {
    return result(own, own.holdUntilReply());
  }

  private ScriptResult result(Request own, ReplySink sink) {
    return new ScriptResult(
        table, routing, search, own, sink, compound.isTransaction(own.spec(), own.args()));
  }

  /**
   * Runs a script in slices or in the router; the client has nothing else in flight.
   *
   * @param context gives the present one
   */
  void plan(Request own, Invocation invocation, Supplier<ScriptContext> context) {
    ScriptResult result = result(own);
    int database = own.session().database();
    Procedure procedure =
        new SlicedProcedure(
            invocation,
            database,
            result,
            loop.clients().scripts(),
            () -> scriptRouting.sliced(invocation, own.args(), context.get()),
            procedure(invocation, database, result));
    planned.run(result.transaction(own.session(), own.spec(), own.args(), procedure));
  }

  private Procedure procedure(Invocation invocation, int database, ScriptResult result) {
    return new ScriptProcedure(
        invocation, database, result, loop.clients().scripts(), randomness.nextLong());
  }

  /**
   * Whether a transaction or a numbered write is to be planned: it holds a script, a SCAN that must
   * see moved values, or a command such as LMOVE, for which only a plan avoids fetching whole
   * values.
   */
  public boolean mustPlan(CommandSpec spec, Args args) {
    if (spec == compound.once()) {
      NumberedWrite write = NumberedWrite.read(compound, args);
      return followsLinks(write.spec(), write.args()) || mustPlan(write.spec(), write.args());
    }
    if (!compound.isTransaction(spec)) {
      return ScriptCatalog.isInvocation(spec);
    }
    int first = compound.firstCommand(args);
    for (int i = first; i < args.count(); i++) {
      if (ScriptCatalog.isPlanned(compound.command(args, i))) {
        return true;
      }
    }
    return (args.count() - first <= PLANNED_COMMANDS_MAX && takesElements(args))
        || scansAfterFetch(args)
        || (followsLinks(spec, args) && !isOnlySplit(args));
  }

  /** Whether a command, or one in a transaction, may need linked time series. */
  private boolean followsLinks(CommandSpec spec, Args args) {
    if (!compound.isTransaction(spec)) {
      return LinkedCall.isSeriesCommand(spec, args);
    }
    for (int i = compound.firstCommand(args); i < args.count(); i++) {
      CommandSpec held = compound.command(args, i);
      if (held.has(Trait.FOLLOWS_LINKS) && followsLinks(held, CompoundCommand.held(args, i))) {
        return true;
      }
    }
    return false;
  }

  /** Whether the groups try all commands of a transaction themselves, and so can still refuse. */
  private boolean isOnlySplit(Args exec) {
    return IntStream.range(compound.firstCommand(exec), exec.count())
        .mapToObj(i -> compound.command(exec, i))
        .allMatch(
            each ->
                each.hasKeys() && (each.across() == Across.NONE || each.across() == Across.SPLIT));
  }

  /** Whether samples whose keys were not reserved probably have compaction rules. */
  public boolean expectsRules() {
    return suspicionPause == 0 || loop.now() - samplesPlannedAt > suspicionPause;
  }

  private void noteRules(boolean wereMet) {
    suspicionPause =
        wereMet ? 0 : Math.clamp(4 * suspicionPause, SUSPICION_NANOS_MIN, SUSPICION_NANOS_MAX);
  }

  /**
   * Plans consecutive writes of samples as one transaction; the client has nothing else in flight.
   */
  public void planSamples(List<Request> requests) {
    samplesPlannedAt = loop.now();
    SampleBatch batch = new SampleBatch(requests, this::noteRules);
    Request first = requests.getFirst();
    PlannedTransaction transaction =
        new PlannedTransaction(first.session(), first.spec(), first.args(), batch, batch);
    transaction.standFor(requests.stream().<ReplySink>map(Request::reply).toList());
    planned.run(transaction);
  }

  /**
   * Whether a SCAN follows a write in a transaction that may be executed on fetched values. The
   * groups would scan their keys as they were before the transaction.
   */
  private boolean scansAfterFetch(Args args) {
    boolean writes = false;
    boolean scansAfterWrite = false;
    boolean mayFetch = false;
    for (int i = compound.firstCommand(args); i < args.count(); i++) {
      CommandSpec command = compound.command(args, i);
      scansAfterWrite |= writes && command.across() == Across.SCAN;
      writes |= command.isWrite();
      mayFetch |=
          command.hasKeys()
              && (command.across() != Across.NONE
                  || command.combine() == CommandSpec.Combine.GATHER);
    }
    return scansAfterWrite && mayFetch && hasTrials();
  }

  private boolean hasTrials() {
    return compound.trial().clusterVersion()
        <= loop.clusterClient().table().map().effectiveVersion();
  }

  /**
   * The sink for a transaction that need not be planned. If the values that it fetches are too
   * large and a plan would take only their elements, it is planned after all. So it is if it needs
   * linked time series.
   */
  public ReplySink orPlan(Request own, ReplySink sink) {
    if (!compound.isTransaction(own.spec(), own.args())) {
      return sink;
    }
    return new ReplySink() {
      @Override
      public void onReply(byte[] from, int offset, int length) {
        sink.onReply(from, offset, length);
      }

      @Override
      public void onError(Failure failure) {
        if (failure.is(Failure.Kind.NEEDS_OTHER_KEYS)
            || (failure.is(Failure.Kind.TOO_LARGE)
                && compound.isTransaction(own.spec())
                && takesElements(own.args()))) {
          plan(own, result(own, sink));
        } else {
          sink.onError(failure);
        }
      }
    };
  }

  /** Whether a transaction has a command such as LMOVE, and can be planned. */
  private boolean takesElements(Args args) {
    boolean takesElements = false;
    boolean ofAllKeys = false;
    for (int i = compound.firstCommand(args); i < args.count(); i++) {
      CommandSpec command = compound.command(args, i);
      takesElements |= ElementPlan.takesElements(command);
      ofAllKeys |= command.isOfAllKeys();
    }
    return takesElements && !ofAllKeys && hasTrials();
  }

  /** Runs what {@link #mustPlan}; the client has nothing else under way. */
  public void plan(Request request) {
    plan(request, result(request));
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
      steps(
          args,
          result,
          all -> run.accept(followsLinks(spec, args) ? prefetched(args, result, all) : all));
    } else {
      step(spec, session.database(), args, result, run);
    }
  }

  /** Tries the commands of a transaction ahead, which saves a round trip for each sample. */
  private Procedure prefetched(Args exec, ScriptResult result, Procedure commands) {
    return (planner, reply) -> {
      Prefetch prefetch = planner.prefetch();
      for (int i = compound.firstCommand(exec); i < exec.count() && !prefetch.isFull(); i++) {
        CommandSpec spec = compound.command(exec, i);
        if (spec.route() != CommandSpec.Route.ROUTER) {
          prefetch.add(
              spec, result.resp3() ? CommandCodec.RESP3 : 0, CompoundCommand.held(exec, i), true);
        }
      }
      prefetch.send(() -> commands.run(planner, reply));
    };
  }

  private void steps(Args exec, ScriptResult result, Consumer<Procedure> then) {
    int first = compound.firstCommand(exec);
    Procedure[] steps = new Procedure[exec.count() - first];
    Runnable found = new Countdown(steps.length, () -> then.accept(new Sequence(List.of(steps))));
    for (int i = first; i < exec.count(); i++) {
      int place = i - first;
      int database =
          CommandCodec.flags(exec.array(), exec.offset(i)) >>> CommandCodec.DATABASE_SHIFT;
      CommandSpec spec = compound.command(exec, i);
      Args args = CompoundCommand.held(exec, i);
      step(
          spec,
          database,
          args,
          result,
          step -> {
            steps[place] = ScriptCatalog.isInvocation(spec) ? result.timed(spec, args, step) : step;
            found.run();
          });
    }
  }

  private void step(
      CommandSpec spec, int database, Args args, ScriptResult result, Consumer<Procedure> then) {
    if (ScriptCatalog.isInvocation(spec)) {
      catalog.resolve(
          result.owner(),
          spec,
          args,
          found -> then.accept(procedure(found, database, result)),
          error -> then.accept(failing(error)));
    } else if (spec.has(Trait.SEARCH)) {
      then.accept(
          (planner, reply) -> result.search(planner, spec, args, database, result.resp3(), reply));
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
