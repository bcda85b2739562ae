package io.pontoon.router.command.script;

import io.pontoon.common.command.CommandReplies;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.locality.SlotGathering;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handler;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.script.CatalogCommand;
import io.pontoon.router.script.ExecRouting;
import io.pontoon.router.script.GroupRequest;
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
  public void queue(Request request, Handler plan) {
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
  void plan(Request own, Invocation invocation, Supplier<ScriptContext> context) {
    ScriptResult result = result(own);
    int database = own.session().database();
    ScriptProcedure inRouter = procedure(invocation, database, result);
    // Tracking begins at a call, and would miss a change since an earlier prefetch.
    boolean readsAhead = own.client().tracking() == null;
    ScriptProcedure procedure = readsAhead ? inRouter.readingAhead(scriptRouting) : inRouter;
    Consumer<Supplier<GroupRequest>> run =
        requests ->
            planned.run(
                result.transaction(
                    own.session(),
                    own.spec(),
                    own.args(),
                    new SlicedProcedure(
                        invocation,
                        database,
                        result,
                        loop.clients().scripts(),
                        requests,
                        procedure)));
    result.ifRouterIsTooSmall(
        (slots, failure) -> {
          Supplier<GroupRequest> inGroup =
              () -> {
                ScriptContext now = context.get();
                int group = now.routes().groupOf(slots.getFirst());
                return scriptRouting.slicedIn(group, invocation, own.args(), now);
              };
          if (context.get().routes().groups().length == 1 || inGroup.get() == null) {
            result.onError(failure);
            return;
          }
          Consumer<Boolean> then =
              areTogether -> {
                if (areTogether) {
                  run.accept(inGroup);
                } else {
                  result.onError(failure);
                }
              };
          new SlotGathering(loop, slots, then).begin();
        });
    run.accept(() -> scriptRouting.sliced(invocation, own.args(), context.get()));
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
