package io.pontoon.router.client;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.RouteTable;
import io.pontoon.router.command.AdminCommands;
import io.pontoon.router.script.ScriptCatalog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH. Commands are queued here and sent to the group of their
 * keys as one, which carries out all of them in one entry of its log, or none. What the router
 * itself answers follows right behind. One for each loop.
 */
final class Transactions {
  static final String ONE_LEVEL =
      "ERR a transaction has one level, that of its client; its commands have none of their own;"
          + " not queued";

  /**
   * In place of a group's reply to a WATCH whose keys have come to lie in several groups on its
   * way. They are not watched, and each is asked for at EXEC: so that answers nil, as after any
   * move.
   */
  static final byte[] PARTED = "+PARTED\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final String ABORTED =
      "EXECABORT Transaction discarded because of previous errors.";
  private static final byte[] QUEUED = "+QUEUED\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final String TOO_LARGE =
      "ERR the transaction is larger than 16 MiB, the most that one may bring";
  private static final String OF_ALL_KEYS =
      Failure.execAborted(
              "a command concerns all groups, and what changes something cannot be repeated safely"
                  + " with it: not in a session")
          .text();

  private final Dispatcher dispatcher;
  private final Randomness randomness;
  private final CompoundCommand compound;
  private final CommandSpec watch;
  private final CommandSpec unwatch;
  private final Args args = new Args();

  Transactions(CommandTable table, Dispatcher dispatcher, Randomness randomness) {
    this.dispatcher = dispatcher;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.watch = table.internal("watch");
    this.unwatch = table.internal("unwatch");
  }

  /** Whether the row is that of queued commands that are sent as one. */
  boolean isExec(CommandSpec spec) {
    return compound.isTransaction(spec);
  }

  /** Whether the row is that of WATCH or UNWATCH as groups get them. */
  static boolean isOfWatch(CommandSpec spec) {
    return spec.isInternal() && spec.name().endsWith("watch");
  }

  /** Whether a command of this row is carried out at once though a transaction is open. */
  static boolean isImmediate(CommandSpec spec) {
    return switch (spec.name()) {
      case "multi", "exec", "discard", "watch", "quit", "reset" -> true;
      default -> false;
    };
  }

  /** The error when the command cannot be part of a transaction; else null. */
  static String refusal(CommandSpec spec, RouteTable table) {
    if (spec.has(CommandSpec.Flag.NO_MULTI)) {
      return "ERR Command not allowed inside a transaction";
    }
    if (spec.name().equals("client|session")) {
      return "ERR CLIENT SESSION inside MULTI is not allowed";
    }
    boolean ofAllKeys =
        spec.isOfAllKeys()
            && (table == null || table.map().version() >= ClusterVersion.TRANSACTIONS);
    return spec.route() == CommandSpec.Route.ROUTER || spec.hasKeys() || ofAllKeys
        ? null
        : "ERR '" + spec.name() + "' cannot be part of a transaction; not queued";
  }

  /** A command was refused: the transaction that is open, if any, will not be carried out. */
  void refused(
      ClientConnection client, CommandSpec spec, String refusal, PendingReply pendingReply) {
    if (spec.name().equals("exec")) {
      end(client);
      client.fail(pendingReply, Failure.of(refusal).ofExec().text());
    } else {
      client.transaction().abort();
      client.fail(pendingReply, refusal);
    }
  }

  /** Queues a command that may run. */
  void queue(ClientConnection client, CommandSpec spec, Args command, PendingReply pendingReply) {
    Transaction transaction = client.transaction();
    boolean isScript = ScriptCatalog.isInvocation(spec);
    boolean beside = spec.route() == CommandSpec.Route.ROUTER && !isScript;
    int database = transaction.database(client.state().database) << CommandCodec.DATABASE_SHIFT;
    boolean added =
        beside
            ? transaction.addBeside(spec, command)
            : transaction.add(spec, spec.isOfAllKeys() || isScript ? database : 0, command);
    if (!added) {
      transaction.abort();
      client.fail(pendingReply, TOO_LARGE);
      return;
    }
    if (spec.name().equals("select") && AdminCommands.database(command) != null) {
      transaction.select(AdminCommands.database(command));
    }
    client.answer(pendingReply, QUEUED, 0, QUEUED.length);
  }

  /** Visits the commands of {@link Transaction#asSent}. */
  void forEachAsSent(ClientConnection client, BiConsumer<CommandSpec, Args> visitor) {
    client.transaction().asSent().forEach(compound, visitor);
  }

  void multi(ClientConnection client, PendingReply pendingReply) {
    if (client.transaction().isOpen()) {
      client.fail(pendingReply, "ERR MULTI calls can not be nested");
    } else {
      client.transaction().open(client.state().permissions());
      client.answer(pendingReply, OK, 0, OK.length);
    }
  }

  void discard(ClientConnection client, PendingReply pendingReply) {
    if (!client.transaction().isOpen()) {
      client.fail(pendingReply, "ERR DISCARD without MULTI");
    } else {
      end(client);
      client.answer(pendingReply, OK, 0, OK.length);
    }
  }

  /** Ends a client's transaction, and its watch. */
  void end(ClientConnection client) {
    client.transaction().close();
    unwatch(client);
  }

  void unwatch(ClientConnection client, PendingReply pendingReply) {
    unwatch(client);
    client.answer(pendingReply, OK, 0, OK.length);
  }

  /** Ends what a client watches. */
  void unwatch(ClientConnection client) {
    Transaction.Watch watched = client.transaction().watch();
    client.transaction().unwatch();
    unwatch(client, watched);
  }

  void watch(
      ClientConnection client, ClientSession session, Args names, PendingReply pendingReply) {
    Transaction transaction = client.transaction();
    RouteTable table = client.clusterClient().table();
    if (transaction.isOpen() || table == null) {
      client.fail(
          pendingReply,
          table == null ? Dispatcher.NO_MAP : "ERR WATCH inside MULTI is not allowed");
      return;
    }
    int before = transaction.watch() == null ? 0 : transaction.watch().keys().size();
    transaction.watch(randomness.nextLong(), names);
    Transaction.Watch watched = transaction.watch();
    SortedMap<Integer, List<byte[]>> known = byGroup(watched.keys().subList(0, before), table);
    SortedMap<Integer, List<byte[]>> added =
        byGroup(watched.keys().subList(before, watched.keys().size()), table);
    if (added.size() > 1 || !known.isEmpty() && !known.keySet().equals(added.keySet())) {
      transaction.watchesSeveral();
    }
    ReplySink all = new AllAnswered(client, pendingReply, added.size());
    added.forEach(
        (group, keys) -> {
          writeWatch(watched.id(), known.getOrDefault(group, List.of()).size(), keys);
          PendingReply part = new PendingReply();
          part.partOf(client, pendingReply, all);
          dispatcher.runInstead(client, session, watch, args, part);
        });
  }

  private static SortedMap<Integer, List<byte[]>> byGroup(List<byte[]> keys, RouteTable table) {
    SortedMap<Integer, List<byte[]>> byGroup = new TreeMap<>();
    for (byte[] key : keys) {
      int group = table.groupOf(key);
      byGroup.computeIfAbsent(group, none -> new ArrayList<>()).add(key);
    }
    return byGroup;
  }

  /** Passes on one reply when all groups have given theirs: the first error, if there is one. */
  private static final class AllAnswered implements ReplySink {
    private final ClientConnection client;
    private final PendingReply pendingReply;
    private int missing;
    private byte[] error;

    AllAnswered(ClientConnection client, PendingReply pendingReply, int parts) {
      this.client = client;
      this.pendingReply = pendingReply;
      this.missing = parts;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (Arrays.equals(from, offset, offset + length, PARTED, 0, PARTED.length)) {
        client.transaction().watchesSeveral();
      } else if (ReplyScan.isError(from, offset) && error == null) {
        error = Arrays.copyOfRange(from, offset, offset + length);
      }
      if (--missing == 0) {
        byte[] reply = error == null ? OK : error;
        client.answer(pendingReply, reply, 0, reply.length);
      }
    }

    @Override
    public void onError(Failure failure) {
      byte[] line = failure.reply();
      onReply(line, 0, line.length);
    }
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
  private void unwatch(ClientConnection client, Transaction.Watch watched) {
    if (watched == null || client.clusterClient().table() == null) {
      return;
    }
    ClientSession session = client.session();
    byGroup(watched.keys(), client.clusterClient().table())
        .forEach(
            (group, keys) -> {
              writeWatch(watched.id(), -1, keys);
              session.submit(group, unwatch, args, new Unheard(session, group), 0);
            });
  }

  /** The sink of a write whose reply nobody waits for. */
  record Unheard(ClientSession session, int group) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      session.settled(group);
    }

    @Override
    public void onError(Failure failure) {
      session.settled(group);
    }
  }

  void exec(ClientConnection client, ClientSession session, PendingReply pendingReply) {
    Transaction transaction = client.transaction();
    long number = transaction.takeNumber();
    if (!transaction.isOpen()) {
      client.fail(pendingReply, "ERR EXEC without MULTI");
      return;
    }
    String denied = dispatcher.authorization().refusalAtExec(client);
    if (transaction.isAborted() || denied != null) {
      String error = transaction.isAborted() ? ABORTED : Failure.execAborted(denied).text();
      end(client);
      client.fail(pendingReply, error);
      return;
    }
    if (!transaction.placeTimesAmongScripts()) {
      end(client);
      client.fail(pendingReply, TOO_LARGE);
      return;
    }
    PendingReply whole = pendingReply;
    if (!transaction.besides().isEmpty() || transaction.watch() != null) {
      whole = new Results(client, session, pendingReply).part();
    }
    if (transaction.asksGroup()) {
      transaction.write(compound, args);
      CommandSpec row = compound.transaction(transaction.writes());
      boolean ofAllKeys = transaction.isOfAllKeys();
      boolean several =
          transaction.isWatchOfSeveral()
              || ofAllKeys
              || transaction.hasScripts()
              || transaction.leavesSlots() && dispatcher.servesAllKeys();
      transaction.close();
      transaction.unwatch();
      if (number > 0 && row.isWrite() && ofAllKeys) {
        client.fail(whole, OF_ALL_KEYS);
      } else if (number > 0 && row.isWrite()) {
        dispatcher
            .numberedWrites()
            .runTransaction(client, session, row, args, number, several, whole);
      } else if (several) { // even if one group has all keys now: it need not have seen all changes
        dispatcher.runAcross(client, session, row, args, whole);
      } else {
        dispatcher.runInstead(client, session, row, args, whole);
      }
    } else {
      transaction.close();
      byte[] none = "*0\r\n".getBytes(StandardCharsets.US_ASCII);
      client.answer(whole, none, 0, none.length);
    }
  }

  /**
   * Puts the results of a transaction together when not all come from the group. The client's next
   * commands wait until it is complete.
   */
  private final class Results implements ReplySink {
    private final ClientConnection client;
    private final ClientSession session;
    private final PendingReply pendingReply;
    private final List<Transaction.Beside> besides;
    private final Transaction.Watch watched;
    private final boolean ofSeveral;
    private final ByteWriter all = new ByteWriter(256);
    private byte[] ofGroup;
    private int at;
    private int placed;
    private int next;
    private boolean runs;

    Results(ClientConnection client, ClientSession session, PendingReply pendingReply) {
      this.client = client;
      this.session = session;
      this.pendingReply = pendingReply;
      this.besides = List.copyOf(client.transaction().besides());
      this.watched = client.transaction().watch();
      this.ofSeveral = client.transaction().isWatchOfSeveral();
      if (!besides.isEmpty()) {
        client.blocked().block(true);
      }
    }

    /** Where a part's reply goes. */
    PendingReply part() {
      PendingReply part = new PendingReply();
      part.partOf(client, pendingReply, this);
      return part;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ofGroup != null) {
        put(all, Arrays.copyOfRange(from, offset, offset + length));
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
      ofGroup = Arrays.copyOfRange(from, offset, offset + length);
      at = ReplyScan.afterLine(ofGroup, 0);
      int total = (int) ReplyScan.number(ofGroup, 0) + besides.size();
      put(all, ("*" + total + "\r\n").getBytes(StandardCharsets.US_ASCII));
      proceed();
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
          answer(all.array(), 0, all.length());
        } else {
          Transaction.Beside beside = besides.get(next++);
          dispatcher.handle(client, session, beside.spec(), beside.args(), part());
        }
      } while (placed > before);
      runs = false;
    }

    /** Adds the group's results up to the next command beside them. */
    private void takeOfGroup() {
      while (at < ofGroup.length
          && (next == besides.size() || placed < besides.get(next).place())) {
        int end = ReplyScan.after(ofGroup, at);
        put(all, Arrays.copyOfRange(ofGroup, at, end));
        at = end;
        placed++;
      }
    }

    private void answer(byte[] from, int offset, int length) {
      client.answer(pendingReply, from, offset, length);
      if (!besides.isEmpty()) {
        client.loop().scheduler().execute(client.blocked()::unblock);
      }
    }

    @Override
    public void onError(Failure failure) {
      byte[] line = failure.reply();
      onReply(line, 0, line.length);
    }
  }
}
