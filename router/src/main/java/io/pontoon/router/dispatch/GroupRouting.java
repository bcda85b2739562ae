package io.pontoon.router.dispatch;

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
import io.pontoon.router.command.plan.HandedOver;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.PathChooser.Origin;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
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
    coordinator.handOverTo(new HandedOver(table, loop, planned));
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
    Order order = Order.of(spec, path, facts(request));
    if (order != Order.BY_PATH && spec.has(CommandSpec.Flag.READONLY)) {
      request.reply().level = request.session().consistency().level();
    }
    switch (order) {
      case BY_PATH -> runner.run(request, path);
      case QUEUED -> pipelines.add(new KeyStep(request, path, routes, paths, runner));
      case AFTER_EARLIER -> request.afterEarlier(this::resume);
      case AT_ONCE -> run(request, path);
      case BY_SESSION -> {
        if (request.session().mustWait(spec)) {
          request.afterEarlier(this::resume);
        } else {
          run(request, path);
        }
      }
    }
  }

  private Order.Facts facts(Request request) {
    ClientContext client = request.client();
    return new Order.Facts(
        request.session().consistency().level(),
        routes().map().version() >= ClusterVersion.RUNS,
        client.keepsOrder(),
        client.hasQueued(),
        client.replies().isNext(request.reply().whole()),
        request.reply().parts() != null);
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
