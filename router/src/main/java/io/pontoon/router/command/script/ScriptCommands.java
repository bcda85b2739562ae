package io.pontoon.router.command.script;

import io.pontoon.common.command.CommandReplies;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.script.CatalogCommand;
import io.pontoon.router.script.ExecRouting;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.script.ScriptContext;
import io.pontoon.router.script.ScriptOwner;
import io.pontoon.router.script.ScriptProcedure;
import io.pontoon.router.script.ScriptRouting;
import io.pontoon.router.script.SlicedProcedure;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * EVAL, FCALL, SCRIPT and FUNCTION, and transactions that hold scripts: keeps each in its place
 * among its client's commands, and sends it to a group or has it planned. One for each loop.
 */
public final class ScriptCommands {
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

  public ScriptCommands(
      CommandTable table,
      RouterLoop loop,
      Routing routing,
      Pipelines pipelines,
      RetryDriver<PlannedTransaction> planned,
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
    this.planned = planned;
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
        row ->
            row.group().equals("scripting")
                && !ScriptCatalog.isInvocation(row)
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

  /**
   * Queues an EVAL or FCALL, or a MULTI block that a group executes like a script.
   *
   * @param plan executes a block that no group can
   */
  public void queue(Request request, BiConsumer<Request, ScriptResult.Remedy> plan) {
    pipelines.add(
        compound.isTransaction(request.spec())
            ? new ExecStep(this, request, plan)
            : new CallStep(this, request));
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

  public ScriptResult result(Request own, ReplySink sink) {
    return new ScriptResult(
        table, routing, search, own, sink, compound.isTransaction(own.spec(), own.args()));
  }

  /**
   * Runs a script in slices or in the router; the client has nothing else in flight.
   *
   * @param context gives the present one
   */
  void plan(
      Request own,
      Invocation invocation,
      Supplier<ScriptContext> context,
      ScriptResult.Remedy remedy) {
    ScriptResult result = result(own).with(remedy);
    ScriptProcedure inRouter = procedure(invocation, own.session().database(), result);
    // Tracking begins at a call, and would miss a change since an earlier prefetch.
    boolean readsAhead = own.client().tracking() == null;
    Procedure otherwise = readsAhead ? inRouter.readingAhead(scriptRouting) : inRouter;
    plan(own, invocation, context, result, _ -> {}, otherwise);
  }

  /** As {@link #plan}, but runs {@code refused} instead of running the script in the router. */
  void planSlices(
      Request own,
      Invocation invocation,
      Supplier<ScriptContext> context,
      GatheredRun gathered,
      Runnable refused) {
    Failure givenUp = Failure.of(gathered.failure().text());
    ScriptResult result =
        result(own)
            .with((failure, _) -> {
              boolean isRefused = failure.equals(givenUp);
              if (isRefused) {
                refused.run();
              }
              return isRefused;
            });
    plan(
        own,
        invocation,
        context,
        result,
        reply -> gathered.refused(reply, 0, reply.length),
        (planner, _) -> planner.cancel(givenUp.text()));
  }

  private void plan(
      Request own,
      Invocation invocation,
      Supplier<ScriptContext> context,
      ScriptResult result,
      Consumer<byte[]> refusals,
      Procedure otherwise) {
    Procedure procedure =
        new SlicedProcedure(
            invocation,
            own.session().database(),
            result,
            loop.clients().scripts(),
            () -> scriptRouting.sliced(invocation, own.args(), context.get()),
            refusals,
            otherwise);
    planned.run(result.transaction(own.session(), own.spec(), own.args(), procedure));
  }

  private ScriptProcedure procedure(Invocation invocation, int database, ScriptResult result) {
    return new ScriptProcedure(
        invocation, database, result, loop.clients().scripts(), randomness.nextLong());
  }

  /** Finds the script of an EVAL or FCALL that is a part of a planned transaction. */
  public void resolve(
      CommandSpec spec,
      Args args,
      int database,
      ScriptResult result,
      Consumer<Procedure> then,
      Consumer<String> failed) {
    catalog.resolve(
        result.owner(),
        spec,
        args,
        found -> then.accept(procedure(found, database, result)),
        failed);
  }
}
