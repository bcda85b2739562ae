package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.Trait;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.group.SlotBarrier;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.blocking.BlockingCommands;
import io.pontoon.router.command.blocking.MoveChains;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.CachedReads;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.ClientTracking;
import io.pontoon.router.request.Handler;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.scatter.SnapshotReads;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.transaction.TransactionCoordinator;
import org.jspecify.annotations.NullMarked;

/**
 * Sends commands that have passed the gate to the groups of their keys, in the order that their
 * client needs. One for each loop.
 */
@NullMarked
final class GroupRouting implements Routing {
  private final CommandTable table;
  private final RouterLoop loop;
  private final Gate gate;
  private final HandlerTable handlers;
  private final FanOut fanOut;
  private final TransactionCoordinator coordinator;
  private final ScriptCommands scripts;
  private final SearchHandlers search;
  private final SnapshotReads snapshotReads;
  private final MoveChains moveChains;
  private final Pipelines pipelines;
  private final CompoundCommand compound;
  private final boolean isNodePort;
  private final KeyGroups keyGroups = new KeyGroups();

  GroupRouting(
      RouterFacts facts,
      RouterLoop loop,
      Gate gate,
      HandlerTable handlers,
      FanOut fanOut,
      TransactionCoordinator coordinator,
      Randomness randomness) {
    this.table = facts.table();
    this.isNodePort = facts.isNodePort();
    this.loop = loop;
    this.gate = gate;
    this.handlers = handlers;
    this.fanOut = fanOut;
    this.coordinator = coordinator;
    this.moveChains = new MoveChains(table, loop);
    this.compound = new CompoundCommand(table);
    this.pipelines = new Pipelines(loop, fanOut, coordinator);
    this.search = new SearchHandlers(table, loop, this, coordinator, randomness);
    this.scripts =
        new ScriptCommands(
            table, loop, this, pipelines, coordinator, search, randomness, facts.isNodePort());
    this.snapshotReads = new SnapshotReads(table, fanOut, this::lock);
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

  /** Binds scripts, search, and the rows for groups that no other handler has taken. */
  void register() {
    scripts.register(handlers);
    search.register(handlers);
    handlers.bindRest(
        row ->
            row.route() != CommandSpec.Route.ROUTER
                && (row.route() != CommandSpec.Route.SPECIAL
                    || row.isInternal()
                    || row.across() != Across.NONE),
        this::handlerOf);
  }

  private Handler handlerOf(CommandSpec row) {
    return switch (row.across()) {
      case PATTERNS -> this::byPatterns;
      case SLOT -> this::bySlot;
      case SCAN -> request -> fanOut.scan(request.args(), request.session(), request.reply());
      case RANDOM_KEY -> request -> fanOut.randomKey(row, request.session(), request.reply());
      default -> row.route() == CommandSpec.Route.EVERY_GROUP ? this::byEveryGroup : this::byKeys;
    };
  }

  @Override
  public void observe(Request request) {
    loop.usage().observe(request.spec(), request.args());
    moveChains.observe(request);
  }

  @Override
  public void start(Request request) {
    CommandSpec spec = request.spec();
    ClientContext client = request.client();
    if (spec.route() == CommandSpec.Route.ROUTER) {
      if (client.hasQueued() && !spec.has(Trait.PIPELINED)) {
        request.afterEarlier(handlers::run);
      } else {
        handlers.run(request);
      }
      return;
    }
    if (spec.has(CommandSpec.Flag.READONLY)) {
      request.reply().level = request.session().consistency().level();
    }
    if ((LinkedCall.mayFollowLinks(spec, request.args())
            || compound.holdsRename(spec, request.args()))
        && loop.clusterClient().table().map().effectiveVersion() >= ClusterVersion.REDIS_8) {
      pipelines.add(new LinkedStep(this, scripts, request));
      return;
    }
    switch (order(request)) {
      case QUEUED -> pipelines.add(new KeyStep(this, request));
      case AFTER_EARLIER -> request.afterEarlier(this::startAtGroups);
      case AT_ONCE -> startAtGroups(request);
    }
  }

  /** How a command for groups keeps its place among those of its client. */
  private enum Order {
    /** As a step of its pipeline. */
    QUEUED,
    /** The connection is held until all earlier commands have their replies. */
    AFTER_EARLIER,
    /** Only by the order of each group's batches. */
    AT_ONCE
  }

  private Order order(Request request) {
    ClientContext client = request.client();
    CommandSpec spec = request.spec();
    ClientSession session = request.session();
    Level level = session.consistency().level();
    boolean relaxed = session.takesReplica(spec) && level != Level.QUORUM;
    boolean keepsOrder =
        client.hasQueued()
            ? !relaxed || level != Level.ANY
            : !relaxed && hasRuns() && (client.keepsOrder() || spansGroups(request));
    if (!keepsOrder) {
      return session.mustWait(spec) ? Order.AFTER_EARLIER : Order.AT_ONCE;
    }
    boolean isStep =
        hasRuns() // else steps would leave one at a time, for as long as any is queued
            && spec.hasKeys()
            && (!spec.isInternal() || compound.isTransaction(spec))
            && !BlockingCommands.waits(spec, request.args())
            && spec.across() != Across.PATTERNS
            && request.reply().parts() == null
            && !(relaxed && level == Level.ALL);
    if (isStep) {
      return Order.QUEUED;
    }
    return client.replies().isNext(request.reply().whole()) ? Order.AT_ONCE : Order.AFTER_EARLIER;
  }

  /** Outside a pipeline such a command would hold its connection, whatever order that asks for. */
  private boolean spansGroups(Request request) {
    CommandSpec spec = request.spec();
    return spec.hasKeys()
        && (spec.across() != Across.NONE || compound.isTransaction(spec))
        && groupOf(request, loop.clusterClient().table()) == KeyGroups.SEVERAL;
  }

  private boolean hasRuns() {
    return loop.clusterClient().table().map().version() >= ClusterVersion.RUNS;
  }

  /** Whether a write may travel in a run with others. */
  boolean mayShareRun(Request request) {
    return request.spec().id() != compound.once().id() && request.reply().parts() == null;
  }

  /** Returns the group of a command's keys, as {@link KeyGroups#of} does. */
  int groupOf(Request request, RouteTable routes) {
    return keyGroups.of(request.spec(), request.args(), routes);
  }

  boolean isExact(Request request) {
    return KeyReach.STANDARD.isExact(request.spec(), request.args());
  }

  /** Whether each group can execute its part of a command or MULTI block without the others. */
  boolean needsNoValues(Request request) {
    Args args = request.args();
    if (!compound.isTransaction(request.spec())) {
      return needsNoValues(request.spec());
    }
    for (int i = compound.firstCommand(args); i < args.count(); i++) {
      if (!needsNoValues(compound.command(args, i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean needsNoValues(CommandSpec spec) {
    return (spec.across() == Across.NONE || spec.across() == Across.SPLIT)
        && spec.hasKeys()
        && !spec.has(CommandSpec.Flag.BLOCKING)
        && spec.has(Trait.NAMED_KEYS);
  }

  private void startAtGroups(Request request) {
    coordinator.endings().sendCommits();
    handlers.run(request);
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
  public void handle(Request request) {
    handlers.run(request);
  }

  @Override
  public void byKeys(Request request) {
    RouteTable routes = loop.clusterClient().table();
    SlotBarrier barrier = loop.clusterClient().slotBarrier();
    if (!barrier.isEmpty() && keyGroups.anyHeld(request.spec(), request.args(), barrier, routes)) {
      awaitSlots(request.keep());
      return;
    }
    byKeys(request, groupOf(request, routes));
  }

  /** {@code group}: by {@link #groupOf}. No earlier command of the client is in its way. */
  void byKeys(Request request, int group) {
    RouteTable routes = loop.clusterClient().table();
    if (group == KeyGroups.SEVERAL) {
      toSeveral(request, routes);
    } else { // if the arguments name no keys, any group returns the error
      send(request, group == KeyGroups.NONE ? routes.groupOf(0) : group);
    }
  }

  private void toSeveral(Request request, RouteTable routes) {
    CommandSpec spec = request.spec();
    ClientSession session = request.session();
    CrossGroupPath.Origin origin =
        session.consistency().level() == Level.STRONG
            ? CrossGroupPath.Origin.STRONG
            : CrossGroupPath.Origin.RELAXED;
    switch (CrossGroupPath.of(spec, origin, fanOut, routes)) {
      case BOUNCE -> request.answer(CrossGroupPath.bounceReply(spec));
      case TRANSACTION -> runAcross(request);
      case SNAPSHOT_READ -> snapshotRead(request.keep());
      case SPLIT -> fanOut.split(spec, request.args(), session, request.reply());
      case REJECT -> request.fail(KeyGroups.crossSlot(table.byId(request.reply().command)));
    }
  }

  /** Groups mark changes only from the version of runs on; before that the keys are locked. */
  private void snapshotRead(Request own) {
    ClientSession session = own.session();
    Level level = session.consistency().level();
    // Lagging replicas share no moment, and a transaction would not wait for all voters.
    boolean sent =
        (level == Level.ANY || level == Level.SESSION || (level == Level.ALL && !hasRuns()))
            ? snapshotReads.tryEachGroup(session, own.spec(), own.args(), own.reply())
            : hasRuns() && snapshotReads.tryRun(session, own.spec(), own.args(), own.reply());
    if (!sent) {
      runAcross(own);
    }
  }

  /** Holds the client until earlier commands for these slots are done at their former group. */
  private void awaitSlots(Request own) {
    BlockedClient.Hold hold = own.client().blocked().hold();
    loop.clusterClient().slotBarrier().await(() -> hold.release(() -> byKeys(own)));
  }

  @Override
  public void send(Request request, int group) {
    ClientContext client = request.client();
    CommandSpec spec = request.spec();
    Args args = request.args();
    PendingReply reply = request.reply();
    CachedReads cachedReads = loop.cachedReads();
    Consistency consistency = request.session().consistency();
    if (cachedReads.answered(client, consistency, spec, args, reply, loop.now())) {
      return;
    }
    ReplySink sink = cachedReads.sink(client, consistency, spec, args, reply, loop.now());
    String refused = request.session().submit(group, spec, args, sink, 0);
    if (refused != null) {
      request.fail(refused);
    } else if (spec.isWrite()) {
      reply.writes = group;
      ClientTracking tracking = client.tracking();
      if (tracking != null) {
        tracking.wrote(group, args);
      }
    }
  }

  @Override
  public void runAcross(Request request) {
    request.afterEarlier(this::runAsTransaction);
  }

  private void runAsTransaction(Request own) {
    CommandSpec spec = own.spec();
    if (scripts.mustPlan(spec, own.args())) {
      loop.cachedReads().wrote(spec, own.args());
      scripts.plan(own);
      return;
    }
    ReplySink sink = own.holdUntilReply();
    if (spec.isWrite()) {
      loop.cachedReads().wrote(spec, own.args());
      sink = loop.cachedReads().afterWrite(spec, own.args(), sink);
    }
    lock(own.session(), spec, own.args(), scripts.orPlan(own, sink));
  }

  @Override
  public void runWithScripts(Request exec) {
    scripts.exec(exec);
  }

  @Override
  public void lock(Submitter session, CommandSpec spec, Args own, ReplySink sink) {
    coordinator.run(session, spec, own, loop.now(), sink);
  }

  private void byPatterns(Request request) {
    if (reachesFurther(request.spec(), request.args())) {
      runAcross(request);
    } else {
      byKeys(request);
    }
  }

  private void byEveryGroup(Request request) {
    CommandSpec spec = request.spec();
    if (spec.isWrite() && request.session().groups().length > 0) {
      runAcross(request);
    } else {
      ReplySink sink = spec.isWrite() ? request.holdUntilReply() : request.reply();
      fanOut.every(spec, request.args(), request.session(), sink);
    }
  }

  private void bySlot(Request request) {
    int group = keyGroups.of(request.spec(), request.args(), loop.clusterClient().table());
    if (group == KeyGroups.NONE) {
      request.fail("ERR Invalid slot");
    } else {
      send(request, group);
    }
  }

  @Override
  public boolean isAcross(CommandSpec spec, Args args) {
    return keyGroups.of(spec, args, loop.clusterClient().table()) == KeyGroups.SEVERAL;
  }

  @Override
  public boolean reachesFurther(CommandSpec spec, Args args) {
    return ScriptCatalog.isInvocation(spec)
        || LinkedCall.isSeriesCommand(spec, args)
        || (spec.across() == Across.PATTERNS && servesAllKeys() && SortSyntax.leavesSlot(args));
  }

  @Override
  public boolean servesAllKeys() {
    return !isNodePort;
  }
}
