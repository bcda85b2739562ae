package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.SeedErrors;
import io.pontoon.common.command.Trait;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.router.activity.ClusterActivity;
import io.pontoon.router.auth.PrivateKeyspace;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.command.backup.ArchiveCommands;
import io.pontoon.router.command.backup.BackupCommands;
import io.pontoon.router.command.blocking.BlockingCommands;
import io.pontoon.router.command.multi.Transactions;
import io.pontoon.router.command.pubsub.PubSubCommands;
import io.pontoon.router.command.pubsub.TrackingCommands;
import io.pontoon.router.command.retry.NumberedWrites;
import io.pontoon.router.command.retry.Outcomes;
import io.pontoon.router.command.server.ActivityCommands;
import io.pontoon.router.command.server.ConsistencyCommand;
import io.pontoon.router.command.server.RouterCommands;
import io.pontoon.router.command.server.StartOptions;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.CommandDispatcher;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.state.Transaction;
import io.pontoon.router.request.state.WriteSession;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.status.HotKeys;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.status.Statistics;
import io.pontoon.router.transaction.TransactionCoordinator;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes each command of a loop's clients: finds its row, passes it through the {@link Gate}, and
 * then queues it in MULTI, numbers it, or starts it. Builds the loop's handlers.
 */
public final class Dispatcher implements CommandDispatcher {
  private final CommandTable table;
  private final RouterLoop loop;
  private final Statistics statistics;
  private final KeySampler keySampler;
  private final Redirects redirects;
  private final Gate gate;
  private final HandlerTable handlers;
  private final GroupRouting routing;

  private final ConsistencyCommand levels;
  private final BlockingCommands blocking;
  private final NumberedWrites numberedWrites;
  private final Transactions transactions;
  private final Outcomes outcomes;
  private final StartOptions startOptions;
  private final ReadingForms readingForms;
  private final LargeCommands large;
  private final TransactionCoordinator coordinator;
  private final CompoundCommand compound;
  private final CommandSpec get;
  private final CommandSpec consistency;
  private final KeyNames keyNames = new KeyNames();
  private final Args inner = new Args();

  /** The current command; reused, so that a command allocates nothing here. */
  private final Request current = new Request(null, null, null, null, null);

  /** How the name of the current command is written, for MONITOR and SLOWLOG. */
  private boolean upperCase;

  public Dispatcher(
      RouterLoop loop, RouterFacts facts, Randomness randomness, ClusterActivity activity) {
    this.table = facts.table();
    this.loop = loop;
    this.statistics = facts.statistics();
    this.keySampler = new KeySampler(activity.keyRates());
    this.readingForms = new ReadingForms(table);
    this.large = new LargeCommands(loop);
    this.compound = new CompoundCommand(table);
    this.get = table.find("get");
    this.consistency = table.find("consistency");
    ClusterClient cluster = loop.clusterClient();
    this.redirects =
        facts.isNodePort()
            ? new Redirects(facts.node(), facts.lane(), loop.clients().loopCount(), cluster)
            : null;
    if (redirects != null) {
      loop.bus().actAsMasterOf(redirects::isMasterOf);
    }
    this.gate = new Gate(table, loop, redirects);
    this.handlers = new HandlerTable(table);
    FanOut fanOut = new FanOut(table, randomness);
    this.coordinator = new TransactionCoordinator(table, loop, randomness);
    this.routing =
        new GroupRouting(facts, loop, gate, redirects, handlers, fanOut, coordinator, randomness);
    BackupCommands backups = new BackupCommands(table, loop, coordinator.endings());
    this.outcomes = new Outcomes(table, loop);
    this.startOptions = new StartOptions(facts, loop, routing.search());
    this.levels = new ConsistencyCommand(loop);
    this.blocking = new BlockingCommands(table, loop, routing, outcomes::follow, randomness);
    this.numberedWrites =
        new NumberedWrites(table, routing, blocking, facts.isNodePort(), randomness);
    this.transactions = new Transactions(table, routing, numberedWrites, randomness);

    backups.register(handlers);
    new ArchiveCommands(
            loop, facts.clock(), randomness, facts.config().get(RouterConfig.CLUSTER_FORK))
        .register(handlers);
    outcomes.register(handlers);
    levels.register(handlers);
    blocking.register(handlers);
    numberedWrites.register(handlers);
    transactions.register(handlers);
    new PubSubCommands(table, loop.bus(), routing.pipelines()).register(handlers);
    new TrackingCommands(loop.bus()).register(handlers);
    new ActivityCommands(table, activity).register(handlers);
    routing.scripts().register(handlers);
    routing.search().register(handlers);
    new RouterCommands(facts, loop, routing, fanOut)
        .register(handlers, routing.search(), routing.scripts());
    handlers.checkComplete();

    cluster.rerouter(new Resubmitter(table, routing.paths(), cluster, fanOut, coordinator));
    cluster.lateReplies(blocking.late());
    cluster.admin().silentNodes(statistics.silentNodes);
  }

  @Override
  public void dispatch(ClientContext client, byte[] name, int offset, int length, Args args) {
    upperCase = length > 0 && name[offset] < 'a';
    dispatch(client, client.session(), name, offset, length, args);
  }

  private void dispatch(
      ClientContext client, ClientSession session, byte[] name, int offset, int length, Args args) {
    CommandSpec spec = table.find(name, offset, length);
    if (spec == null) {
      if (client.closesAtHttp(name, offset, length)) {
        return;
      }
      client.transaction().abort();
      client.fail(client.pendingReply(0), CommandErrors.unknownCommand(name, offset, length, args));
      return;
    }
    if (spec.hasSubcommands()) {
      CommandSpec sub = spec.refine(args);
      if (sub == null) {
        client.transaction().abort();
        client.fail(client.pendingReply(spec.id()), unknownSubcommand(spec, args));
        return;
      }
      spec = sub;
    }
    if (spec == consistency && levels.bringsCommand(args)) {
      runAtLevel(client, args);
    } else if (spec != get || args.count() != 2 || !getAtLevel(client, args)) {
      run(client, session, spec, args);
    }
  }

  private String unknownSubcommand(CommandSpec container, Args args) {
    return loop.clients().settings().isSeedCompatible()
        ? SeedErrors.unknownSubcommand(container, args)
        : CommandErrors.unknownSubcommand(container, args);
  }

  /** {@code CONSISTENCY level command …}. */
  private void runAtLevel(ClientContext client, Args args) {
    int at = levels.at();
    inner.reset(args.array());
    for (int i = at + 1; i < args.count(); i++) {
      inner.add(args.offset(i), args.length(i));
    }
    ClientSession once = client.session(levels.consistency());
    dispatch(client, once, args.array(), args.offset(at), args.length(at), inner);
  }

  /** {@code GET key level}; returns false when the second argument is no level. */
  private boolean getAtLevel(ClientContext client, Args args) {
    Level level = Level.named(args.array(), args.offset(1), args.length(1));
    if (level == null) {
      return false;
    }
    inner.reset(args.array());
    inner.add(args.offset(0), args.length(0));
    run(client, client.session(Consistency.of(level)), get, inner);
    return true;
  }

  private void run(ClientContext client, ClientSession session, CommandSpec named, Args args) {
    if (client.blocked().takeIfSentAhead()) {
      return;
    }
    if (loop.pause().holds(client, named)) {
      Args kept = args.copy();
      loop.pause().hold(client, () -> run(client, session, named, kept));
      return;
    }
    if (client.state().earlyLogin != null && loop.logins().holds(client, named, args)) {
      Args kept = args.copy();
      loop.logins().hold(client, () -> run(client, session, named, kept));
      return;
    }
    PendingReply reply = client.pendingReply(named.id());
    client.state().lastCommand = named;
    Request request = current.reuse(client, session, readingForms.of(named, args), args, reply);
    String refusal = gate.refusal(request);
    WriteSession numbers = client.numbers();
    boolean counts = numbers != null && WriteSession.counts(named, client.transaction().isOpen());
    long number = counts ? numbers.take() : 0; // also for a rejected write
    refusal = refusal != null ? refusal : large.refusal(request);
    loop.auditor().dispatched(request, named, args, refusal);
    if (refusal != null) {
      transactions.refused(request, refusal);
      return;
    }
    reply.excerpt.take(upperCase, args);
    if (statistics.hotKeys.get() instanceof HotKeys hotKeys) {
      reply.sample = hotKeys.sample(named, args, loop.now());
    }
    if (!loop.clients().monitors().isEmpty()) {
      loop.clients().monitors().show(client, named, upperCase, args);
    }
    Args stored = client.state().isUnrestricted() ? args : restricted(client, named, args, reply);
    int database = client.transaction().database(client.state().database);
    if (keySampler.isDue()) {
      keySampler.sample(request.spec(), args, database, client.state().keyspace());
    }
    request.useStoredKeys(keyNames.of(database, request.spec(), stored));
    if (client.isLarge(reply)) {
      acceptLarge(request, args, number);
    } else {
      accept(request, number);
    }
  }

  /** {@code sent}: the arguments as the client has sent them. */
  private void acceptLarge(Request request, Args sent, long number) {
    if (request.args() != sent) {
      request.args().share(); // they were made for this command
    }
    request.afterEarlier(own -> accept(own, number));
    request.args().forget();
    sent.forget();
  }

  @Override
  public void refuse(ClientContext client, byte[] name, String error) {
    CommandSpec spec = table.find(name, 0, name.length);
    WriteSession numbers = client.numbers();
    if (spec != null
        && numbers != null
        && WriteSession.counts(spec, client.transaction().isOpen())) {
      numbers.take();
    }
    client.transaction().abort();
    client.fail(client.pendingReply(spec == null ? 0 : spec.id()), error);
  }

  /** The command has passed the gate. {@code number}: of the write in its session, or 0. */
  private void accept(Request request, long number) {
    ClientContext client = request.client();
    if (client.tracking() != null) {
      client.tracking().before(request.spec(), request.args());
    }
    if (client.transaction().queues(request.spec())) {
      transactions.queue(request);
      handlers.queued(request);
      return;
    }
    if (number > 0 || !isSentWhole(request.spec())) {
      request.timeParts();
    }
    routing.observe(request);
    if (number > 0 && WriteSession.isWrite(request.spec())) {
      if (client.hasQueued()) {
        request.afterEarlier(own -> numberedWrites.run(own, number));
      } else {
        numberedWrites.run(request, number);
      }
    } else {
      client.transaction().number(number);
      if (PathChooser.isAnswered(request.spec())) {
        handlers.start(request);
      } else {
        routing.start(request);
      }
    }
  }

  /** Whether one group gets the command as it is, with its pending reply as the sink. */
  private static boolean isSentWhole(CommandSpec spec) {
    return spec.route() == CommandSpec.Route.ONE_GROUP && spec.across() == Across.NONE;
  }

  /**
   * For a user who may not do everything: keeps what MULTI queues, for EXEC to check again. Returns
   * the arguments with the keys as they are stored.
   */
  private Args restricted(
      ClientContext client, CommandSpec spec, Args args, PendingReply pendingReply) {
    Transaction transaction = client.transaction();
    boolean queues = transaction.queues(spec);
    if (queues) {
      transaction.asSent().addOwn(spec, 0, args); // without room here, there is none in the queue
    }
    PrivateKeyspace keyspace = client.state().keyspace();
    if (keyspace == null) {
      return args;
    }
    if (spec.has(Trait.EXECUTES_QUEUE)) {
      List<CommandSpec> queued = new ArrayList<>();
      transaction.asSent().forEach(compound, (row, sent) -> queued.add(row));
      pendingReply.rendering = reply -> keyspace.shown(queued, reply);
    } else if (!queues && PrivateKeyspace.namesKeys(spec)) {
      pendingReply.rendering = reply -> keyspace.shown(spec, reply);
    }
    return keyspace.stored(spec, args);
  }

  @Override
  public void release(ClientContext client) {
    transactions.end(client);
    numberedWrites.left(client);
  }

  @Override
  public void applyStartOptions(Runnable then) {
    startOptions.apply(then);
  }

  @Override
  public int[] groups() {
    return redirects == null ? loop.clusterClient().table().owners() : redirects.groups();
  }

  @Override
  public void flush() {
    routing.pipelines().flush();
    blocking.late().flush();
    blocking.putBacks().flush();
  }

  @Override
  public long queuedBytes() {
    return Math.max(routing.pipelines().bytes(), coordinator.waitingBytes());
  }

  @Override
  public void onTimer(long now) {
    blocking.late().onTimer(now);
    numberedWrites.onTimer(now);
    outcomes.onTimer(now);
    keySampler.onTimer(now);
    routing.search().onTimer();
  }

  @Override
  public void whenSettled(Runnable action) {
    blocking.putBacks().whenSettled(action);
  }

  @Override
  public void stop() {
    blocking.putBacks().stop();
  }
}
