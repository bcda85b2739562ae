package io.pontoon.router.client;

import io.pontoon.common.command.Blocked;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Rerouter;
import io.pontoon.router.cluster.RouteTable;
import io.pontoon.router.cluster.SlotBarrier;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.command.AdminCommands;
import io.pontoon.router.command.ClientState;
import io.pontoon.router.command.PrivateKeyspace;
import io.pontoon.router.message.MessageBus;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.Level;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.scatter.SnapshotReads;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.transaction.TransactionCoordinator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs each command: finds its row in the command table, checks whether it may run now, and calls
 * the handler that was bound to the row at the start. One for each loop.
 */
final class Dispatcher {
  private static final byte[] PONG = {'+', 'P', 'O', 'N', 'G', '\r', '\n'};
  static final String NO_MAP =
      "CLUSTERDOWN The cluster is down: none of cluster.nodes has told this router the"
          + " map yet; not executed";

  /** Runs a command that {@link #refusal} has let pass; the reply goes to {@code pendingReply}. */
  @FunctionalInterface
  private interface Handler {
    void run(
        ClientConnection client,
        ClientSession session,
        CommandSpec spec,
        Args args,
        PendingReply pendingReply);
  }

  private final CommandTable table;

  /** By the row's id. */
  private final Handler[] handlers;

  private final RouterLoop loop;
  private final AdminCommands admin;
  private final FanOut fanOut;
  private final Redirects redirects;
  private final Authorization authorization;
  private final Logins logins;
  private final KeyGroups keyGroups = new KeyGroups();
  private final ReadingForms readingForms;
  private final KeyNames keyNames = new KeyNames();
  private final CommandSpec get;
  private final CompoundCommand compound;
  private final CommandSpec consistency;
  private final ConsistencyCommand levels;
  private final Transactions transactions;
  private final TransactionCoordinator coordinator;
  private final BackupCommands backups;
  private final PubSubCommands messages;
  private final TrackingCommands tracking;
  private final SnapshotReads snapshotReads;
  private final LateCommands late;
  private final PutBacks putBacks;
  private final BlockingCommands blocking;
  private final NumberedWrites numberedWrites;
  private final ScriptCommands scripts;
  private final Outcomes outcomes;
  private final Args inner = new Args();
  private final RespWriter writer = new RespWriter(4096);

  /** How the name of the current command is written, for MONITOR and SLOWLOG. */
  private boolean upperCase;

  /** {@code redirects}: null for a router process, which serves all keys. */
  Dispatcher(
      CommandTable table,
      RouterLoop loop,
      AdminCommands admin,
      FanOut fanOut,
      MessageBus bus,
      Redirects redirects,
      AccessControl access,
      Randomness randomness) {
    this.table = table;
    this.loop = loop;
    this.admin = admin;
    this.fanOut = fanOut;
    this.redirects = redirects;
    this.authorization = new Authorization(loop, access, table, redirects != null);
    this.logins = new Logins(loop, access, authorization);
    this.readingForms = new ReadingForms(table);
    this.get = table.find("get");
    this.compound = new CompoundCommand(table);
    this.consistency = table.find("consistency");
    this.levels = new ConsistencyCommand(loop);
    this.transactions = new Transactions(table, this, randomness);
    this.coordinator = new TransactionCoordinator(table, loop, randomness);
    this.scripts = new ScriptCommands(table, loop, this, coordinator, randomness);
    this.backups = new BackupCommands(table, loop, coordinator.endings());
    this.messages = new PubSubCommands(bus);
    this.tracking = new TrackingCommands(bus);
    this.snapshotReads = new SnapshotReads(table, loop, fanOut, this::lock);
    this.late = new LateCommands(table, loop, randomness);
    this.putBacks = new PutBacks(table, loop);
    this.outcomes = new Outcomes(table, loop);
    this.blocking = new BlockingCommands(table, loop, this, late, coordinator, randomness);
    this.numberedWrites = new NumberedWrites(table, this, blocking, randomness);
    this.handlers = new Handler[table.rows().getLast().id() + 1];
    for (CommandSpec spec : table.rows()) {
      handlers[spec.id()] = handler(spec);
    }
  }

  private Handler handler(CommandSpec spec) {
    if (spec.has(CommandSpec.Flag.PUBSUB)) {
      return (client, at, row, args, reply) -> messages.run(client, row, args, reply);
    }
    return switch (spec.route()) {
      case ROUTER ->
          switch (spec.name()) {
            case "ping" -> ping(byRouter(spec));
            case "time" -> afterEarlier(byRouter(spec));
            case "consistency" -> (client, at, row, args, reply) -> levels.run(client, args, reply);
            case "wait" -> (client, at, row, args, reply) -> levels.await(client, args, reply);
            case "waitaof" ->
                (client, at, row, args, reply) -> levels.awaitAof(client, args, reply);
            case "multi" -> (client, at, row, args, reply) -> transactions.multi(client, reply);
            case "exec" -> (client, at, row, args, reply) -> transactions.exec(client, at, reply);
            case "discard" -> (client, at, row, args, reply) -> transactions.discard(client, reply);
            case "watch" ->
                (client, at, row, args, reply) -> transactions.watch(client, at, args, reply);
            case "unwatch" -> (client, at, row, args, reply) -> transactions.unwatch(client, reply);
            case "reset" -> endsTransaction(byRouter(spec));
            case "client|tracking", "client|caching", "client|getredir", "client|trackinginfo" ->
                (client, at, row, args, reply) -> tracking.run(client, row, args, reply);
            case "monitor" ->
                (client, at, row, args, reply) -> loop.clients().monitors().add(client, reply);
            case "ratelimit" ->
                (client, at, row, args, reply) -> loop.admission().report(client, reply);
            case "debug" -> debug(byRouter(spec));
            case "client|session" -> this::openSession;
            case "client|outcome" ->
                (client, at, row, args, reply) -> outcomes.ask(client, args, reply);
            case "backup|path", "backup|begin", "backup|read", "backup|end" ->
                (client, at, row, args, reply) -> backups.run(row, args, reply);
            default -> ScriptCommands.takes(spec) ? scripts::run : byRouter(spec);
          };
      case ONE_GROUP, SPLIT_KEYS ->
          spec.has(CommandSpec.Flag.BLOCKING)
              ? blocking::run
              : spec.name().startsWith("sort") ? this::sort : this::byKeys;
      case EVERY_GROUP -> this::byEveryGroup;
      case SPECIAL ->
          switch (spec.name()) {
            case "scan" -> (client, at, row, args, reply) -> fanOut.scan(row, args, at, reply);
            case "randomkey" -> (client, at, row, args, reply) -> fanOut.randomKey(row, at, reply);
            case "cluster|countkeysinslot", "cluster|getkeysinslot" -> this::inSlot;
            default -> {
              if (!spec.isInternal()) {
                throw new IllegalArgumentException("nothing runs '" + spec.name() + "'");
              }
              yield this::byKeys; // sent by the router itself
            }
          };
    };
  }

  /** Sends commands of moved slots to their new groups. */
  Rerouter rerouter() {
    return new Resubmitter(table, loop.clusterClient(), fanOut, coordinator);
  }

  void dispatch(ClientConnection client, byte[] name, int offset, int length, Args args) {
    upperCase = length > 0 && name[offset] < 'a';
    dispatch(client, client.session(), name, offset, length, args);
  }

  private void dispatch(
      ClientConnection client,
      ClientSession session,
      byte[] name,
      int offset,
      int length,
      Args args) {
    CommandSpec spec = table.find(name, offset, length);
    if (spec == null) {
      if (closesAtHttp(client, name, offset, length)) {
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
        client.fail(client.pendingReply(spec.id()), CommandErrors.unknownSubcommand(spec, args));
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

  private void run(ClientConnection client, ClientSession session, CommandSpec named, Args args) {
    if (loop.pause().holds(client, named)) {
      Args kept = args.copy();
      loop.pause().hold(client, () -> run(client, session, named, kept));
      return;
    }
    PendingReply pendingReply = client.pendingReply(named.id());
    client.state().lastCommand = named.name();
    CommandSpec spec = readingForms.of(named, args);
    String denied = named.accepts(args.count()) ? authorization.refusal(client, named, args) : null;
    String refusal = denied != null ? denied : refusal(client, session, spec, args);
    if (refusal == null) {
      refusal = client.admission().refusal(spec, args);
    }
    Transaction transaction = client.transaction();
    WriteSession numbers = client.numbers();
    boolean counts = numbers != null && WriteSession.counts(named, transaction.isOpen());
    final long number = counts ? numbers.take() : 0;
    if (refusal != null) {
      transactions.refused(client, spec, refusal, pendingReply);
      return;
    }
    pendingReply.excerpt.take(upperCase, args);
    if (!loop.clients().monitors().isEmpty()) {
      loop.clients().monitors().show(client, named, upperCase, args);
    }
    int database = transaction.database(client.state().database);
    Args stored =
        client.state().isUnrestricted() ? args : restricted(client, named, args, pendingReply);
    Args own = keyNames.of(database, spec, stored);
    if (client.tracking() != null) {
      client.tracking().before(spec, own);
    }
    if (transaction.isOpen() && !Transactions.isImmediate(spec)) {
      transactions.queue(client, spec, own, pendingReply);
      scripts.queued(spec, own);
    } else if (number > 0 && WriteSession.isWrite(spec)) {
      numberedWrites.run(client, session, spec, own, number, pendingReply);
    } else {
      transaction.number(number);
      start(client, session, spec, own, pendingReply);
    }
  }

  /**
   * For a user who may not do everything: keeps what MULTI queues, for EXEC to check again. Returns
   * the arguments with the keys as they are stored.
   */
  private Args restricted(
      ClientConnection client, CommandSpec spec, Args args, PendingReply pendingReply) {
    Transaction transaction = client.transaction();
    boolean queues = transaction.isOpen() && !Transactions.isImmediate(spec);
    if (queues) {
      transaction.asSent().add(spec, 0, args); // without room here, there is none in the queue
    }
    PrivateKeyspace keyspace = client.state().keyspace();
    if (keyspace == null) {
      return args;
    }
    if (spec.name().equals("exec")) {
      List<CommandSpec> queued = new ArrayList<>();
      transactions.forEachAsSent(client, (row, sent) -> queued.add(row));
      pendingReply.rendering = reply -> keyspace.shown(queued, reply);
    } else if (!queues && PrivateKeyspace.namesKeys(spec)) {
      pendingReply.rendering = reply -> keyspace.shown(spec, reply);
    }
    return keyspace.stored(spec, args);
  }

  /** Runs another command in the place of the one that the client has sent. */
  void runInstead(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    String refusal = refusal(client, session, spec, args);
    if (refusal == null) {
      start(client, session, spec, args, pendingReply);
    } else {
      client.fail(pendingReply, refusal);
    }
  }

  /** Runs a command that may run, and for which nothing need be awaited. */
  void handle(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    handlers[spec.id()].run(client, session, spec, args, pendingReply);
  }

  /** Starts a command that may run, as soon as those before it allow. */
  void start(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    Handler handler = handlers[spec.id()];
    if (spec.route() != CommandSpec.Route.ROUTER) {
      if (spec.has(CommandSpec.Flag.READONLY)) {
        pendingReply.level = session.consistency().level();
      }
      if (session.mustWait(spec)) {
        Args own = args.copy();
        client.afterAll(
            pendingReply,
            () -> {
              coordinator.endings().sendCommits();
              handler.run(client, session, spec, own, pendingReply);
            });
        return;
      }
      coordinator.endings().sendCommits();
    }
    handler.run(client, session, spec, args, pendingReply);
  }

  /**
   * The error when the command may not run here and now; null when it may. Every command passes.
   */
  private String refusal(
      ClientConnection client, ClientSession session, CommandSpec spec, Args args) {
    boolean queued = client.transaction().isOpen() && !Transactions.isImmediate(spec);
    if (!spec.accepts(args.count()) || !queued && !spec.hasWholeKeys(args.count())) {
      return CommandErrors.wrongArity(spec);
    }
    if (client.onlyListens()) {
      return PubSubCommands.refusal(spec);
    }
    boolean ownLevel = session != client.session();
    if (queued) {
      String wrong =
          ownLevel
              ? Transactions.ONE_LEVEL
              : Transactions.refusal(spec, loop.clusterClient().table());
      if (wrong != null) {
        return wrong;
      }
    }
    String wrongLevel = ownLevel ? ConsistencyCommand.refusal(spec, session.consistency()) : null;
    if (wrongLevel != null
        || spec.route() == CommandSpec.Route.ROUTER
            && spec.clusterVersion() < ClusterVersion.MESSAGES) {

      return wrongLevel;
    }
    RouteTable routes = loop.clusterClient().table();
    if (routes == null) {
      return NO_MAP;
    }
    if (spec.clusterVersion() > routes.map().version()) {
      return "ERR '"
          + spec.name()
          + "' is new, and some members of the cluster may not know it: upgrade all, then UPGRADE"
          + " FINISH";
    }
    return redirects == null || spec.route() == CommandSpec.Route.ROUTER
        ? null
        : redirects.of(spec, args, routes, session.takesReplica(spec));
  }

  /** {@code CONSISTENCY level command …}. */
  private void runAtLevel(ClientConnection client, Args args) {
    int at = levels.at();
    inner.reset(args.array());
    for (int i = at + 1; i < args.count(); i++) {
      inner.add(args.offset(i), args.length(i));
    }
    ClientSession once = client.session(levels.consistency());
    dispatch(client, once, args.array(), args.offset(at), args.length(at), inner);
  }

  /** {@code GET key level}; returns false when the second argument is no level. */
  private boolean getAtLevel(ClientConnection client, Args args) {
    Level level = Level.named(args.array(), args.offset(1), args.length(1));
    if (level == null) {
      return false;
    }
    inner.reset(args.array());
    inner.add(args.offset(0), args.length(0));
    run(client, client.session(Consistency.of(level)), get, inner);
    return true;
  }

  void byKeys(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    ClusterClient clusterClient = loop.clusterClient();
    SlotBarrier barrier = clusterClient.slotBarrier();
    int group = keyGroups.of(spec, args, clusterClient.table());
    if (group
        == KeyGroups.NONE) { // the arguments do not tell its keys: any group returns the error
      group = clusterClient.table().groupOf(0);
    }
    if (!barrier.isEmpty() && keyGroups.anyHeld(spec, args, barrier, clusterClient.table())) {
      hold(client, session, spec, args.copy(), pendingReply);
    } else if (group != KeyGroups.SEVERAL) {
      send(client, session, group, spec, args, pendingReply);
    } else if (compound.isWait(spec)
        && knowsTransactions()) { // its keys have parted while it was held
      client.answer(pendingReply, Blocked.AGAIN, 0, Blocked.AGAIN.length);
    } else if (Transactions.isOfWatch(spec)) { // likewise
      client.answer(pendingReply, Transactions.PARTED, 0, Transactions.PARTED.length);
    } else if (isTransaction(spec)) {
      runAcross(client, session, spec, args, pendingReply);
    } else if (snapshotReads.takes(spec, session.consistency().level(), clusterClient.table())) {
      if (!snapshotReads.tryRun(session, spec, args.copy(), pendingReply)) {
        runAcross(client, session, spec, args, pendingReply);
      }
    } else if (snapshotReads.takesGathered(
        spec, session.consistency().level(), clusterClient.table())) {
      snapshotReads.runGathered(session, spec, args.copy(), pendingReply);
    } else if (fanOut.splits(spec, clusterClient.table())) {
      fanOut.split(spec, args, session, pendingReply);
    } else {
      client.fail(pendingReply, KeyGroups.crossSlot(table.byId(pendingReply.command)));
    }
  }

  /**
   * Carries out a command as a transaction over several groups; it begins when all commands before
   * it have their replies, and those behind it wait for its own.
   */
  void runAcross(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    Args own = args.copy();
    client.afterAll(
        pendingReply,
        () -> {
          if (scripts.mustPlan(spec, own)) {
            loop.cachedReads().wrote(spec, own);
            scripts.plan(client, session, spec, own, pendingReply);
            return;
          }
          ReplySink sink = client.blocked().until(pendingReply);
          if (spec.isWrite()) {
            loop.cachedReads().wrote(spec, own);
            sink = loop.cachedReads().afterWrite(spec, own, sink);
          }
          coordinator.run(session, spec, own, loop.now(), sink);
        });
  }

  /** Carries out a command as a transaction at once: the client has nothing else under way. */
  void lock(Submitter session, CommandSpec spec, Args own, ReplySink sink) {
    coordinator.run(session, spec, own, loop.now(), sink);
  }

  /** Whether a command that may wait has keys in several groups, and may. */
  boolean isAcross(CommandSpec spec, Args args) {
    return knowsTransactions()
        && keyGroups.of(spec, args, loop.clusterClient().table()) == KeyGroups.SEVERAL;
  }

  /** Whether a command whose keys are in several groups is carried out as a transaction. */
  private boolean isTransaction(CommandSpec spec) {
    return spec.isWrite() && knowsTransactions();
  }

  /** Patterns (BY, GET) may lead to keys of any group. */
  private void sort(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    if (reachesFurther(spec, args)) {
      runAcross(client, session, spec, args, pendingReply);
    } else {
      byKeys(client, session, spec, args, pendingReply);
    }
  }

  /** Whether the command needs keys that it does not name, of any group. */
  boolean reachesFurther(CommandSpec spec, Args args) {
    return ScriptCatalog.isInvocation(spec)
        || spec.name().startsWith("sort") && servesAllKeys() && SortSyntax.leavesSlot(args);
  }

  /** Whether a command may need keys of any group. */
  boolean servesAllKeys() {
    return redirects == null && knowsTransactions();
  }

  private boolean knowsTransactions() {
    return loop.clusterClient().table().map().version() >= ClusterVersion.TRANSACTIONS;
  }

  private void byEveryGroup(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    if (isTransaction(spec) && session.groups().length > 0) {
      runAcross(client, session, spec, args, pendingReply);
      return;
    }
    ReplySink sink = spec.isWrite() ? client.blocked().until(pendingReply) : pendingReply;
    fanOut.every(spec, args, session, sink);
  }

  /**
   * Blocks the connection until earlier commands for the command's slots are done at their former
   * group.
   */
  private void hold(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args own,
      PendingReply pendingReply) {
    client.blocked().block(true);
    loop.clusterClient()
        .slotBarrier()
        .await(
            () -> {
              client.blocked().block(false);
              byKeys(client, session, spec, own, pendingReply);
              client.resume();
            });
  }

  /**
   * Disconnects a client at {@code POST} or {@code Host:}, as Redis does against cross-protocol
   * scripting; returns whether it has.
   */
  static boolean closesAtHttp(ClientConnection client, byte[] name, int offset, int length) {
    String word = length > 5 ? "" : new String(name, offset, length, StandardCharsets.ISO_8859_1);
    if (!word.equalsIgnoreCase("post") && !word.equalsIgnoreCase("host:")) {
      return false;
    }
    client.disconnect("it speaks HTTP: somebody may want to trick a browser into sending commands");
    return true;
  }

  /** Sends a command to the group that has all its keys. */
  void send(
      ClientConnection client,
      ClientSession session,
      int group,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    CachedReads cachedReads = loop.cachedReads();
    Consistency consistency = session.consistency();
    if (cachedReads.answered(client, consistency, spec, args, pendingReply, loop.now())) {
      return;
    }
    ReplySink sink = cachedReads.sink(client, consistency, spec, args, pendingReply, loop.now());
    String refused = session.submit(group, spec, args, sink, 0);
    if (refused != null) {
      client.fail(pendingReply, refused);
    } else if (spec.isWrite()) {
      pendingReply.writes = group;
      tracking.wrote(client, group);
    }
  }

  private void inSlot(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    int group = keyGroups.of(spec, args, loop.clusterClient().table());
    if (group == KeyGroups.NONE) {
      client.fail(pendingReply, "ERR Invalid slot");
    } else {
      send(client, session, group, spec, args, pendingReply);
    }
  }

  /** PING without an argument is answered without a copy. */
  private static Handler ping(Handler withArgument) {
    return (client, session, spec, args, pendingReply) -> {
      if (client.onlyListens() && args.count() <= 1) {
        PubSubCommands.pong(args, pendingReply);
      } else if (args.count() == 0) {
        client.answer(pendingReply, PONG, 0, PONG.length);
      } else {
        withArgument.run(client, session, spec, args, pendingReply);
      }
    };
  }

  /** Waits for the client's earlier commands, unless it is part of a script or a transaction. */
  private static Handler afterEarlier(Handler command) {
    return (client, session, spec, args, pendingReply) -> {
      if (pendingReply.whole() != pendingReply) {
        command.run(client, session, spec, args, pendingReply);
        return;
      }
      Args own = args.copy();
      client.afterAll(pendingReply, () -> command.run(client, session, spec, own, pendingReply));
    };
  }

  Authorization authorization() {
    return authorization;
  }

  Logins logins() {
    return logins;
  }

  PubSubCommands messages() {
    return messages;
  }

  TrackingCommands tracking() {
    return tracking;
  }

  LateCommands late() {
    return late;
  }

  PutBacks putBacks() {
    return putBacks;
  }

  Outcomes outcomes() {
    return outcomes;
  }

  NumberedWrites numberedWrites() {
    return numberedWrites;
  }

  private void openSession(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply) {
    if (redirects == null) {
      numberedWrites.open(client, args, pendingReply);
    } else {
      client.fail(pendingReply, "ERR sessions are for clients of routers");
    }
  }

  Transactions transactions() {
    return transactions;
  }

  /** DEBUG OBJECT is for the group of its key. */
  private Handler debug(Handler others) {
    CommandSpec object = table.internal("debug_object");
    return (client, session, spec, args, pendingReply) -> {
      if (args.count() == 2 && args.is(0, "OBJECT")) {
        Args key = new Args();
        key.reset(args.array());
        key.add(args.offset(1), args.length(1));
        runInstead(
            client,
            session,
            object,
            keyNames.of(client.state().database, object, key),
            pendingReply);
      } else {
        others.run(client, session, spec, args, pendingReply);
      }
    };
  }

  /** For RESET. */
  private Handler endsTransaction(Handler handler) {
    return (client, session, spec, args, pendingReply) -> {
      transactions.end(client);
      loop.clients().monitors().remove(client);
      numberedWrites.left(client);
      client.endPushes();
      handler.run(client, session, spec, args, pendingReply);
      logins.admit(client);
    };
  }

  private Handler byRouter(CommandSpec row) {
    AdminCommands.Handler command = admin.handler(row);
    return (client, session, spec, args, pendingReply) -> {
      ClientState state = client.state();
      state.choseReplies = false;
      writer.truncate(0);
      writer.protocol(state.resp3);
      if (command.run(args, client, writer, pendingReply)) {
        if (state.choseReplies) {
          pendingReply.silent = state.replies != ClientState.ReplyMode.ON;
        }
        byte[] reply = writer.toBytes();
        client.answer(pendingReply, reply, 0, reply.length);
      }
    };
  }

  /** The groups for commands without keys. */
  int[] groups() {
    return redirects == null ? loop.clusterClient().table().groups() : redirects.groups();
  }

  void keyspace(ClientConnection client, Consumer<long[]> then) {
    if (loop.clusterClient().table() == null) {
      then.accept(null);
    } else {
      fanOut.keyspace(client.session(Consistency.STRONG), then);
    }
  }
}
