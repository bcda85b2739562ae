package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.group.SlotBarrier;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.blocking.MoveChains;
import io.pontoon.router.command.plan.CommandPlanner;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.CommandPath.Planned;
import io.pontoon.router.dispatch.CommandPath.Transaction;
import io.pontoon.router.dispatch.PathChooser.Origin;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.PlannedBatch;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts commands for groups in the order that their client needs. It asks the {@link PathChooser}
 * for the path, and passes the command to its pipeline or to the {@link PathRunner}. One for each
 * loop.
 */
@NullMarked
final class GroupRouting implements Routing {
  private final RouterLoop loop;
  private final Gate gate;
  private final @Nullable Redirects redirects;
  private final HandlerTable handlers;
  private final TransactionCoordinator coordinator;
  private final ScriptCommands scripts;
  private final SearchHandlers search;
  private final MoveChains moveChains;
  private final Pipelines pipelines;
  private final CompoundCommand compound;
  private final PathChooser paths;
  private final PathRunner runner;
  private final KeyGroups keyGroups = new KeyGroups();

  /** {@code redirects} is null for a router process, which serves all keys. */
  GroupRouting(
      RouterFacts facts,
      RouterLoop loop,
      Gate gate,
      @Nullable Redirects redirects,
      HandlerTable handlers,
      FanOut fanOut,
      TransactionCoordinator coordinator,
      Randomness randomness) {
    CommandTable table = facts.table();
    RetryDriver<PlannedTransaction> planned = PlannedBatch.driver(coordinator);
    this.loop = loop;
    this.gate = gate;
    this.redirects = redirects;
    this.handlers = handlers;
    this.coordinator = coordinator;
    this.moveChains = new MoveChains(table, loop);
    this.compound = new CompoundCommand(table);
    this.paths = new PathChooser(table, redirects == null);
    this.pipelines = new Pipelines(loop, fanOut, coordinator, planned);
    this.search = new SearchHandlers(table, loop, this, coordinator, randomness);
    this.scripts =
        new ScriptCommands(
            table, loop, this, pipelines, planned, search, randomness, facts.isNodePort());
    CommandPlanner planner = new CommandPlanner(table, scripts, planned);
    this.runner = new PathRunner(table, loop, handlers, fanOut, coordinator, scripts, planner);
  }

  Pipelines pipelines() {
    return pipelines;
  }

  ScriptCommands scripts() {
    return scripts;
  }

  SearchHandlers search() {
    return search;
  }

  PathChooser paths() {
    return paths;
  }

  @Override
  public void observe(Request request) {
    loop.usage().observe(request.spec(), request.args());
    moveChains.observe(request);
  }

  @Override
  public void start(Request request) {
    start(request, KeyStep.originOf(request));
  }

  @Override
  public void runInstead(Request request) {
    String refusal = gate.refusalOfSubstitute(request);
    if (refusal == null) {
      start(request);
    } else {
      request.fail(refusal);
    }
  }

  @Override
  public void startBlock(Request block, boolean isWatchSpread) {
    String redirect = redirects == null || isWatchSpread ? null : redirects.of(block, routes());
    if (redirect != null && new BlockContents(compound, block.args()).isPlain()) {
      block.fail(redirect);
    } else {
      start(block, isWatchSpread ? Origin.SPREAD_WATCH : KeyStep.originOf(block));
    }
  }

  private void start(Request request, Origin origin) {
    CommandSpec spec = request.spec();
    RouteTable routes = routes();
    CommandPath path = paths.of(spec, request.args(), origin, routes);
    Order order = order(request, path);
    if (order != Order.BY_PATH && spec.has(CommandSpec.Flag.READONLY)) {
      request.reply().level = request.session().consistency().level();
    }
    switch (order) {
      case BY_PATH -> runner.run(request, path);
      case QUEUED -> pipelines.add(new KeyStep(request, path, routes, paths, runner));
      case AFTER_EARLIER -> request.afterEarlier(this::resume);
      case AT_ONCE -> run(request, path);
    }
  }

  /** How a command keeps its place among those of its client. */
  private enum Order {
    /**
     * The code of the command's {@link CommandPath} keeps the order itself, by waiting for the
     * earlier commands or by queuing the command.
     */
    BY_PATH,
    /** The command is queued as a step of its connection's pipeline. */
    QUEUED,
    /** The connection is held until all earlier commands have their replies. */
    AFTER_EARLIER,
    /**
     * The command is sent immediately. It is ordered only against other commands for the same
     * group, by the order of that group's batches.
     */
    AT_ONCE
  }

  private Order order(Request request, CommandPath path) {
    ClientContext client = request.client();
    CommandSpec spec = request.spec();
    if (path == Fixed.HANDLER
        || path == Fixed.SCRIPT
        || (path instanceof Transaction transaction && !transaction.isByKeys())
        || (path instanceof Planned && compound.is(spec))) {
      return Order.BY_PATH;
    } else if (path instanceof Planned || path.fallback() == Planned.LINKS) {
      return Order.QUEUED; // only a pipeline stops the commands after a refused one
    }
    ClientSession session = request.session();
    Level level = session.consistency().level();
    boolean relaxed = session.takesReplica(spec) && level != Level.QUORUM;
    boolean hasRuns = routes().map().version() >= ClusterVersion.RUNS;
    // A command for several groups is queued even if the client does not ask for ordering. Outside
    // the pipeline, it would block the connection until its reply arrives.
    boolean keepsOrder =
        client.hasQueued()
            ? !relaxed || level != Level.ANY
            : !relaxed && hasRuns && (client.keepsOrder() || KeyStep.spansGroups(path));
    if (!keepsOrder) {
      return session.mustWait(spec) ? Order.AFTER_EARLIER : Order.AT_ONCE;
    }
    boolean isStep =
        hasRuns // otherwise queued steps would be sent one at a time
            && spec.hasKeys()
            && (!spec.isInternal() || compound.isTransaction(spec))
            && path != Fixed.BLOCKING
            && spec.across() != Across.PATTERNS
            && request.reply().parts() == null
            && !(relaxed && level == Level.ALL);
    if (isStep) {
      return Order.QUEUED;
    }
    return client.replies().isNext(request.reply().whole()) ? Order.AT_ONCE : Order.AFTER_EARLIER;
  }

  /** Continues a command that has waited, during which slots may have moved. */
  private void resume(Request own) {
    run(own, paths.of(own.spec(), own.args(), KeyStep.originOf(own), routes()));
  }

  private void run(Request request, CommandPath path) {
    coordinator.endings().sendCommits();
    if (path != Fixed.BLOCKING && isHeld(request)) {
      Request own = request.keep();
      afterBarrier(own, () -> resume(own));
    } else {
      runner.run(request, path);
    }
  }

  @Override
  public void byKeys(Request request) {
    if (isHeld(request)) {
      Request own = request.keep();
      afterBarrier(own, () -> byKeys(own));
    } else {
      Origin origin = KeyStep.originOf(request);
      runner.run(request, paths.byKeys(request.spec(), request.args(), origin, routes()));
    }
  }

  /**
   * Whether a slot of this command has moved while earlier commands for that slot are still
   * unanswered at the old group.
   */
  private boolean isHeld(Request request) {
    SlotBarrier barrier = loop.clusterClient().slotBarrier();
    return !barrier.isEmpty()
        && keyGroups.anyHeld(request.spec(), request.args(), barrier, routes());
  }

  private void afterBarrier(Request own, Runnable then) {
    BlockedClient.Hold hold = own.client().blocked().hold();
    loop.clusterClient().slotBarrier().await(() -> hold.release(then));
  }

  private RouteTable routes() {
    return loop.clusterClient().table();
  }

  @Override
  public void handle(Request request) {
    handlers.run(request);
  }

  @Override
  public void lock(Submitter session, CommandSpec spec, Args own, ReplySink sink) {
    runner.lock(session, spec, own, sink);
  }

  @Override
  public boolean isAcross(CommandSpec spec, Args args) {
    return keyGroups.of(spec, args, routes()) == KeyGroups.SEVERAL;
  }

  @Override
  public boolean servesAllKeys() {
    return redirects == null;
  }
}
