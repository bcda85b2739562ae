package io.pontoon.router.command.multi;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.WriteSize;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.retry.NumberedWrites;
import io.pontoon.router.limit.Holdings;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.Routing;
import io.pontoon.router.request.state.Transaction;
import io.pontoon.router.scatter.KeySplit;
import io.pontoon.router.scatter.ScatterGather;
import io.pontoon.router.script.ScriptCatalog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH. Commands are queued here and sent to the group of their
 * keys as one, which carries out all of them in one entry of its log, or none. What the router
 * itself answers follows right behind. One for each loop.
 */
public final class Transactions {
  public static final String ONE_LEVEL =
      "ERR commands in a transaction cannot have their own consistency level; not queued";

  private static final String ABORTED =
      "EXECABORT Transaction discarded because of previous errors.";
  private static final byte[] QUEUED = "+QUEUED\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NO_RESULTS = "*0\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final String TOO_LARGE =
      "ERR the commands of the transaction that have no keys are larger than 16 MiB together";
  private static final String OF_ALL_KEYS =
      Failure.execAborted(
              "a transaction that writes and has a command for all groups cannot be retried safely,"
                  + " so it is not allowed in a session")
          .text();

  private final Routing routing;
  private final NumberedWrites numberedWrites;
  private final Randomness randomness;
  private final CompoundCommand compound;
  private final CommandSpec clientWatch;
  private final CommandSpec watch;
  private final CommandSpec unwatch;
  private final Args args = new Args();

  public Transactions(
      CommandTable table, Routing routing, NumberedWrites numberedWrites, Randomness randomness) {
    this.numberedWrites = numberedWrites;
    this.routing = routing;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.clientWatch = table.find("watch");
    this.watch = table.internal("watch");
    this.unwatch = table.internal("unwatch");
  }

  public void register(Handlers handlers) {
    handlers.bind("multi", Transactions::multi);
    handlers.bind("exec", this::exec);
    handlers.bind("discard", this::discard);
    handlers.bind("watch", request -> request.afterEarlier(this::watch));
    handlers.bind(
        "unwatch",
        request -> {
          unwatch(request.client());
          request.answer(OK);
        });
  }

  /** The error when the command cannot be part of a transaction; else null. */
  public static String refusal(CommandSpec spec) {
    if (spec.has(CommandSpec.Flag.NO_MULTI)) {
      return "ERR Command not allowed inside a transaction";
    }
    if (spec.has(Trait.NOT_IN_MULTI)) {
      return "ERR " + spec.title() + " inside MULTI is not allowed";
    }
    return spec.route() == CommandSpec.Route.ROUTER || spec.hasKeys() || spec.isOfAllKeys()
        ? null
        : "ERR " + spec.quoted() + " cannot be part of a transaction; not queued";
  }

  /** A command was refused: the transaction that is open, if any, will not be carried out. */
  public void refused(Request request, String refusal) {
    if (request.spec().has(Trait.EXECUTES_QUEUE)) {
      end(request.client());
      request.fail(Failure.of(refusal).ofExec().text());
    } else if (request.spec().id() == clientWatch.id()
        && !request.client().transaction().isOpen()
        && isTemporary(refusal)) {
      refuseWatch(request, refusal);
    } else {
      request.client().transaction().abort();
      request.fail(refusal);
    }
  }

  /** After the other errors, Redis executes the next transaction without a watch. */
  private static boolean isTemporary(String refusal) {
    return Stream.of("ERR", "NOPERM", "NOAUTH").noneMatch(refusal::startsWith);
  }

  /** Queues a command that may run. */
  public void queue(Request request) {
    ClientContext client = request.client();
    CommandSpec spec = request.spec();
    Args command = request.args();
    Transaction transaction = client.transaction();
    boolean isScript = ScriptCatalog.isPlanned(spec);
    boolean beside = spec.route() == CommandSpec.Route.ROUTER && !isScript;
    int database = transaction.database(client.state().database) << CommandCodec.DATABASE_SHIFT;
    long bytes = (long) transaction.bytes() + CommandCodec.sizeBound(command);
    if (bytes > client.clusterClient().large().largeFrom() && !makeRoom(request, bytes)) {
      return;
    }
    boolean added =
        beside
            ? transaction.addBeside(spec, command)
            : transaction.add(spec, spec.isOfAllKeys() || isScript ? database : 0, command);
    if (!added) {
      transaction.abort();
      request.fail(TOO_LARGE);
      return;
    }
    if (spec.id() != request.reply().command) {
      transaction.queuedAs(spec.id(), request.reply().command);
    }
    if (ScriptCatalog.isInvocation(spec)) {
      int timedAs = ScriptRequest.timedAs(spec.has(Trait.CALLS_FUNCTION)).id();
      transaction.queuedAs(timedAs, request.reply().command);
    }
    if (spec.has(Trait.SELECTS_DATABASE) && ArgumentNumbers.database(command) != null) {
      transaction.select(ArgumentNumbers.database(command));
    }
    request.answer(QUEUED);
  }

  /** For a command of a large transaction. Returns false when it has been answered instead. */
  private static boolean makeRoom(Request request, long bytes) {
    Transaction transaction = request.client().transaction();
    ClusterClient cluster = request.client().clusterClient();
    if (transaction.isAborted()) {
      request.answer(QUEUED); // it will never be executed
      return false;
    }
    String refusal = cluster.transfers().sizeRefusal(bytes);
    refusal = refusal != null ? refusal : transaction.reserve(cluster.large(), bytes);
    if (refusal != null) {
      transaction.abort();
      request.fail(refusal);
    }
    return refusal == null;
  }

  private static void multi(Request request) {
    ClientContext client = request.client();
    if (client.transaction().isOpen()) {
      request.fail("ERR MULTI calls can not be nested");
    } else {
      client.transaction().open(client.state().permissions());
      request.answer(OK);
    }
  }

  private void discard(Request request) {
    if (!request.client().transaction().isOpen()) {
      request.fail("ERR DISCARD without MULTI");
    } else {
      end(request.client());
      request.answer(OK);
    }
  }

  /** Ends a client's transaction, and its watch. */
  public void end(ClientContext client) {
    client.transaction().close();
    unwatch(client);
  }

  /** Ends what a client watches. */
  private void unwatch(ClientContext client) {
    Transaction.Watch watched = client.transaction().watch();
    client.transaction().unwatch();
    unwatch(client, watched);
  }

  private void watch(Request request) {
    ClientContext client = request.client();
    Transaction transaction = client.transaction();
    RouteTable table = client.clusterClient().table();
    if (transaction.isOpen()) {
      request.fail("ERR WATCH inside MULTI is not allowed");
      return;
    }
    if (table == null) {
      refuseWatch(request, Routing.NO_MAP);
      return;
    }
    if (client.state().keyspace() != null && !holdsWatch(request)) {
      return;
    }
    int before = transaction.watch() == null ? 0 : transaction.watch().keys().size();
    transaction.watch(randomness.nextLong(), request.args());
    Transaction.Watch watched = transaction.watch();
    SortedMap<Integer, List<byte[]>> known =
        KeySplit.byGroup(watched.keys().subList(0, before), table);
    SortedMap<Integer, List<byte[]>> added =
        KeySplit.byGroup(watched.keys().subList(before, watched.keys().size()), table);
    if (added.size() > 1
        || !known.isEmpty() && !known.keySet().containsAll(added.keySet())
        || known.size() > 1) {
      transaction.watchesSeveral();
    }
    PendingReply reply = request.reply();
    ScatterGather parts =
        new ScatterGather()
            .observe(each -> {
              // Before cluster version 11, keys that a move has spread on the way are not
              // watched, so EXEC answers nil.
              if (Signal.of(each) == Refusal.MOVED) {
                transaction.watchesSeveral();
              }
            });
    added.forEach((group, keys) -> {
      writeWatch(watched.id(), known.getOrDefault(group, List.of()).size(), keys);
      routing.runInstead(request.part(watch, args, parts.nextPart()));
    });
    parts.gather(
        replies -> reply.onReply(OK, 0, OK.length),
        failure -> {
          transaction.watchFailed(watched);
          reply.onError(failure);
        });
  }

  private boolean holdsWatch(Request request) {
    Args keys = request.args();
    long size = Holdings.Kind.WATCHED.size(keys.count(), WriteSize.ofArguments(keys));
    String refusal = request.client().admission().tenant().hold(Holdings.Kind.WATCHED, size);
    if (refusal != null) {
      refuseWatch(request, refusal);
    }
    return refusal == null;
  }

  /** A refused WATCH makes the next EXEC return nil, which may be in the same pipeline. */
  private void refuseWatch(Request request, String refusal) {
    Transaction transaction = request.client().transaction();
    transaction.watch(randomness.nextLong(), new Args());
    transaction.watchFailed(transaction.watch());
    request.fail(refusal);
  }

  /** {@code before}: how many keys the watch has already; -1 to leave that out. */
  private void writeWatch(long watchId, int before, List<byte[]> keys) {
    ByteWriter bytes = new ByteWriter(64);
    int id = bytes.extend(CompoundCommand.WATCH_ID);
    ByteBuffer.wrap(bytes.array()).putLong(id, watchId);
    byte[] number = Integer.toString(before).getBytes(StandardCharsets.US_ASCII);
    put(bytes, number);
    keys.forEach(key -> put(bytes, key));
    args.reset(bytes.array());
    args.add(id, CompoundCommand.WATCH_ID);
    int at = CompoundCommand.WATCH_ID;
    if (before >= 0) {
      args.add(at, number.length);
    }
    at += number.length;
    for (byte[] key : keys) {
      args.add(at, key.length);
      at += key.length;
    }
  }

  private static void put(ByteWriter to, byte[] bytes) {
    int at = to.extend(bytes.length);
    System.arraycopy(bytes, 0, to.array(), at, bytes.length);
  }

  /** Tells the group that the client watches nothing any more; nobody waits for its reply. */
  private void unwatch(ClientContext client, Transaction.Watch watched) {
    if (watched == null || client.clusterClient().table() == null) {
      return;
    }
    ClientSession session = client.session();
    KeySplit.byGroup(watched.keys(), client.clusterClient().table())
        .forEach((group, keys) -> {
          writeWatch(watched.id(), -1, keys);
          session.submitUnheard(group, unwatch, args);
        });
  }

  private void exec(Request request) {
    ClientContext client = request.client();
    Transaction transaction = client.transaction();
    long number = transaction.takeNumber();
    if (!transaction.isOpen()) {
      request.fail("ERR EXEC without MULTI");
      return;
    }
    request.reply().keep().namedRows(transaction.takeNamedRows());
    String denied = client.loop().authorization().refusalAtExec(client);
    if (transaction.isAborted() || denied != null) {
      String error = transaction.isAborted() ? ABORTED : Failure.execAborted(denied).text();
      end(client);
      request.fail(error);
      return;
    }
    if (!transaction.placeAmongScripts(number == 0 && publishesAtGroup(client))) {
      end(client);
      request.fail(TOO_LARGE);
    } else if (client.hasQueued() && (collects(transaction) || number > 0)) {
      request.afterEarlier(own -> start(own, number));
    } else {
      start(request, number);
    }
  }

  /** Whether all that it asks beside the commands of one group is PUBLISH, which can go along. */
  private boolean publishesAtGroup(ClientContext client) {
    Transaction transaction = client.transaction();
    RouteTable routes = client.clusterClient().table();
    if (transaction.besides().isEmpty()
        || !transaction.besides().stream().allMatch(each -> Publications.takes(each.spec()))
        || transaction.watch() != null
        || transaction.isOfAllKeys()
        || transaction.leavesSlots()
        || !routing.servesAllKeys()
        || routes.map().version() < ClusterVersion.GROUP_SCRIPTS) {
      return false;
    }
    transaction.write(compound, args);
    return !routing.isAcross(compound.transaction(true), args);
  }

  /** Whether the router has work of its own when the group has replied. */
  private static boolean collects(Transaction transaction) {
    return !transaction.besides().isEmpty() || transaction.watch() != null;
  }

  private void start(Request request, long number) {
    Transaction transaction = request.client().transaction();
    if (transaction.isWatchFailed()) {
      // A group that applies the failed WATCH late would miss the changes before that.
      end(request.client());
      RespWriter nil = new RespWriter(8).protocol(request.session().resp3());
      nil.nilArray();
      request.answer(nil.toBytes());
      return;
    }
    boolean collects = collects(transaction);
    Request whole =
        collects ? request.part(request.spec(), request.args(), new Results(request)) : request;
    if (transaction.asksGroup()) {
      send(whole, number);
    } else {
      transaction.close();
      whole.answer(NO_RESULTS);
    }
  }

  /** Sends the queued commands as one. {@code number}: of the write in its session, or 0. */
  private void send(Request exec, long number) {
    Transaction transaction = exec.client().transaction();
    transaction.write(compound, args);
    Request queued = exec.with(compound.transaction(transaction.writes()), args);
    routing.observe(queued);
    boolean numbered = number > 0 && queued.spec().isWrite();
    boolean ofAllKeys = transaction.isOfAllKeys();
    boolean isWatchSpread = transaction.isWatchOfSeveral();
    transaction.close();
    transaction.unwatch();
    if (numbered && ofAllKeys) {
      queued.fail(OF_ALL_KEYS);
    } else if (numbered) {
      numberedWrites.runTransaction(queued, number, isWatchSpread);
    } else {
      routing.startBlock(queued, isWatchSpread);
    }
    if (args.isShared()) {
      args.forget();
    }
  }

  /**
   * Puts the results of a transaction together when not all come from the group. The client's next
   * commands wait until it is complete.
   */
  private final class Results implements ReplySink {
    private final ClientContext client;
    private final ClientSession session;
    private final PendingReply pendingReply;
    private final List<Transaction.Beside> besides;
    private final Transaction.Watch watched;
    private final boolean ofSeveral;
    private final BlockedClient.Hold hold;
    private ReplyComposer all;

    /** The heap of the results so far, while the commands beside the group's run. */
    private long parkedBytes;

    private byte[] ofGroup;
    private int at;
    private int placed;
    private int next;
    private boolean runs;

    /** The execution time of EXEC before the current command beside the group's. */
    private long executedBefore;

    Results(Request exec) {
      this.client = exec.client();
      this.session = exec.session();
      this.pendingReply = exec.reply();
      this.besides = List.copyOf(client.transaction().besides());
      this.watched = client.transaction().watch();
      this.ofSeveral = client.transaction().isWatchOfSeveral();
      this.hold = besides.isEmpty() ? null : client.blocked().hold();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ofGroup != null) {
        Transaction.Beside done = besides.get(next - 1);
        long nanos = pendingReply.keep().execution() - executedBefore;
        boolean failed = ReplyScan.isError(from, offset);
        client
            .loop()
            .slowCommands()
            .called(pendingReply.keep(), done.spec(), done.args(), failed, nanos);
        boolean fits = client.clusterClient().large().mayPark(length);
        all.add(
            park(
                fits ? HeldReplies.keep(from, offset, length) : Failure.replyLost(length).reply()));
        placed++;
        proceed();
        return;
      }
      boolean failed = ReplyScan.isError(from, offset);
      if (failed || ofSeveral) {
        unwatch(client, watched); // a group may not have ended it
      }
      if (failed || from[offset] != '*' || ReplyScan.isNil(from, offset) || besides.isEmpty()) {
        answer(from, offset, length);
        return;
      }
      ofGroup = park(HeldReplies.keep(from, offset, length));
      at = ReplyScan.afterLine(ofGroup, 0);
      int total = (int) ReplyScan.number(ofGroup, 0) + besides.size();
      all = new ReplyComposer(new RespWriter(256));
      all.writer().array(total);
      proceed();
    }

    private byte[] park(byte[] result) {
      parkedBytes += result.length;
      client.replies().parked().add(result.length);
      return result;
    }

    /** With commands beside the group's, the results are needed in one array. */
    @Override
    public ReplyConsumer consumer() {
      ReplyConsumer next = pendingReply.consumer();
      return besides.isEmpty() ? next : ReplyConsumer.withCopies(ReplyComposer.copiesFor(next));
    }

    /**
     * Runs the commands beside the group's until one has no reply yet. Most have theirs at once,
     * and there may be very many: so this is a loop, and no call within a call.
     */
    private void proceed() {
      if (runs) {
        return;
      }
      runs = true;
      int before;
      do {
        takeOfGroup();
        before = placed;
        if (next == besides.size()) {
          all.sendTo(pendingReply);
          client.replies().parked().add(-parkedBytes);
          hold.releaseSoon();
        } else {
          Transaction.Beside beside = besides.get(next++);
          PendingReply part = client.partOf(pendingReply, this);
          executedBefore = pendingReply.keep().execution();
          routing.handle(new Request(client, session, beside.spec(), beside.args(), part));
        }
      } while (placed > before);
      runs = false;
    }

    /** Adds the group's results up to the next command beside them. */
    private void takeOfGroup() {
      while (at < ofGroup.length
          && (next == besides.size() || placed < besides.get(next).place())) {
        int end = ReplyScan.after(ofGroup, at);
        all.add(ofGroup, at, end - at);
        at = end;
        placed++;
      }
    }

    private void answer(byte[] from, int offset, int length) {
      client.answer(pendingReply, from, offset, length);
      if (hold != null) {
        hold.releaseSoon();
      }
    }

    @Override
    public void onError(Failure failure) {
      byte[] line = failure.reply();
      onReply(line, 0, line.length);
    }
  }
}
