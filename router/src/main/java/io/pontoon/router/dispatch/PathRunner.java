package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.plan.CommandPlanner;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.script.ScriptResult;
import io.pontoon.router.dispatch.CommandPath.Bounce;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.CommandPath.OneGroup;
import io.pontoon.router.dispatch.CommandPath.Planned;
import io.pontoon.router.dispatch.CommandPath.Transaction;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.CachedReads;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.ClientTracking;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.scatter.SnapshotReads;
import io.pontoon.router.transaction.TransactionCoordinator;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Executes a command on its {@link CommandPath}, or on that path's fallback. It makes no routing
 * decision, and expects the caller to have ensured the order of the client's commands. One for each
 * loop.
 */
@NullMarked
final class PathRunner {
  private final CommandTable table;
  private final CompoundCommand compound;
  private final RouterLoop loop;
  private final HandlerTable handlers;
  private final FanOut fanOut;
  private final TransactionCoordinator coordinator;
  private final ScriptCommands scripts;
  private final CommandPlanner planner;
  private final SnapshotReads snapshotReads;

  PathRunner(
      CommandTable table,
      RouterLoop loop,
      HandlerTable handlers,
      FanOut fanOut,
      TransactionCoordinator coordinator,
      ScriptCommands scripts,
      CommandPlanner planner) {
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.loop = loop;
    this.handlers = handlers;
    this.fanOut = fanOut;
    this.coordinator = coordinator;
    this.scripts = scripts;
    this.planner = planner;
    this.snapshotReads = new SnapshotReads(table, fanOut, loop, loop::later, this::lock);
  }

  void run(Request request, CommandPath path) {
    switch (path) {
      case OneGroup one -> send(request, one.group());
      case Transaction transaction -> transact(request, transaction);
      case Planned _ -> request.afterEarlier(this::plan);
      case Bounce bounce -> request.answer(bounce.signal().reply());
      case Fixed fixed -> run(request, fixed);
    }
  }

  private void run(Request request, Fixed path) {
    CommandSpec spec = request.spec();
    ClientSession session = request.session();
    switch (path) {
      case HANDLER -> handlers.start(request);
      case BLOCKING -> handlers.run(request);
      case SCRIPT -> scripts.queue(request, this::plan);
      case SNAPSHOT_READ -> snapshotRead(request.keep());
      case SPLIT -> split(spec, request.args(), session, request.reply());
      case EVERY_GROUP -> fanOut.every(spec, request.args(), session, request.reply());
      case SCAN -> fanOut.scan(request.args(), session, request.reply());
      case RANDOM_KEY -> fanOut.randomKey(spec, session, request.reply());
      case NO_KEYS -> send(request, loop.clusterClient().table().groupOf(0));
      case INVALID_SLOT -> request.fail("ERR Invalid slot");
      case CROSS_SLOT -> request.fail(KeyGroups.crossSlot(table.byId(request.reply().command)));
    }
  }

  private void split(CommandSpec spec, Args args, ClientSession session, ReplySink sink) {
    fanOut.split(spec, args, session, sink, own -> lock(session, spec, own, sink));
  }

  private void send(Request request, int group) {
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

  /**
   * Reads keys of several groups as one snapshot. The router validates the snapshot by the groups'
   * reports of changed keys. Before {@link ClusterVersion#RUNS} groups make no such reports, so the
   * router locks the keys instead.
   */
  private void snapshotRead(Request own) {
    ClientSession session = own.session();
    Level level = session.consistency().level();
    boolean hasMarks = loop.clusterClient().table().map().version() >= ClusterVersion.RUNS;
    // At levels ANY and SESSION the groups are read independently, because lagging replicas have no
    // common snapshot. The same holds for level ALL in older clusters, where the only alternative
    // is a transaction, which would not wait for all voters.
    boolean sent =
        (level == Level.ANY || level == Level.SESSION || (level == Level.ALL && !hasMarks))
            ? snapshotReads.tryEachGroup(session, own.spec(), own.args(), own.reply())
            : hasMarks && snapshotReads.tryRun(session, own.spec(), own.args(), own.reply());
    if (!sent) {
      run(own, Objects.requireNonNull(Fixed.SNAPSHOT_READ.fallback()));
    }
  }

  private void transact(Request request, Transaction path) {
    if (request.spec().route() == CommandSpec.Route.EVERY_GROUP
        && request.session().groups().length == 0) { // a node may lead no group
      fanOut.every(request.spec(), request.args(), request.session(), request.holdUntilReply());
    } else {
      request.afterEarlier(own -> begin(own, path));
    }
  }

  private void begin(Request own, Transaction path) {
    CommandSpec spec = own.spec();
    ReplySink sink = own.holdUntilReply();
    if (spec.isWrite()) {
      loop.cachedReads().wrote(spec, own.args());
      sink = loop.cachedReads().afterWrite(spec, own.args(), sink);
    }
    // Only a MULTI block falls back to a plan here. A single command falls back as a step of its
    // pipeline, where adjacent commands can share its plan.
    Planned fallback = compound.isTransaction(spec, own.args()) ? path.fallback() : null;
    lock(own.session(), spec, own.args(), fallback == null ? sink : orPlan(own, fallback, sink));
  }

  /** Executes a command as a transaction at once. */
  void lock(Submitter session, CommandSpec spec, Args own, ReplySink sink) {
    coordinator.run(session, spec, own, loop.now(), sink);
  }

  private ReplySink orPlan(Request own, Planned fallback, ReplySink sink) {
    return new ReplySink() {
      @Override
      public ReplyConsumer consumer() {
        return sink.consumer();
      }

      @Override
      public void onReply(byte[] from, int offset, int length) {
        sink.onReply(from, offset, length);
      }

      @Override
      public void onError(Failure failure) {
        if (failure.is(Failure.Kind.NEEDS_OTHER_KEYS)
            || (failure.is(Failure.Kind.TOO_LARGE) && fallback == Planned.ELEMENTS)) {
          planner.plan(own, sink, ScriptResult.Remedy.NONE);
        } else {
          sink.onError(failure);
        }
      }
    };
  }

  /** Plans a command at once; the client has nothing else in flight. */
  void plan(Request own) {
    plan(own, ScriptResult.Remedy.NONE);
  }

  private void plan(Request own, ScriptResult.Remedy remedy) {
    loop.cachedReads().wrote(own.spec(), own.args());
    planner.plan(own, own.holdUntilReply(), remedy);
  }
}
