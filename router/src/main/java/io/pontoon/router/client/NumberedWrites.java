package io.pontoon.router.client;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.WriteNumber;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.RouteTable;
import io.pontoon.router.transaction.NumberedWrite;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * {@code CLIENT SESSION}: connections whose writes have numbers, so that a client can send them
 * again, on another connection and to any router, and each is carried out once. Other connections
 * are not concerned. One for each loop.
 */
final class NumberedWrites {
  private static final int NAME_MAX = 256;

  /** So often a group hears of a session whose client writes nothing, or it would forget it. */
  private static final long RENEWED_NANOS = 600_000_000_000L;

  private static final byte[] KEPT_SECONDS = "3600".getBytes(StandardCharsets.US_ASCII);

  private static final String NOT_OPEN =
      "NOSESSION the last CLIENT SESSION has failed; not executed: say it again, or RESET";
  private static final String TOO_LARGE =
      "ERR the command is larger than 16 MiB, the most that one command may bring";

  private final Dispatcher dispatcher;
  private final BlockingCommands blocking;
  private final Randomness randomness;
  private final CompoundCommand compound;
  private final CommandSpec openSession;
  private final CommandSpec expire;
  private final Args args = new Args();

  /** The connections that have a session. */
  private final Set<ClientConnection> connections = new LinkedHashSet<>();

  NumberedWrites(
      CommandTable table, Dispatcher dispatcher, BlockingCommands blocking, Randomness randomness) {
    this.dispatcher = dispatcher;
    this.blocking = blocking;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.openSession = table.internal("open_session");
    this.expire = table.find("expire");
  }

  /** {@code CLIENT SESSION name [FROM number]}. */
  void open(ClientConnection client, Args command, PendingReply pendingReply) {
    String wrong = refusal(command, client.clusterClient().table());
    if (wrong != null) {
      client.fail(pendingReply, wrong);
      return;
    }
    // A session keeps replies, so no other user may take it. A user's name has no space.
    String name = client.state().account().identity() + " " + command.text(1);
    byte[] key = Database.named(Database.SESSIONS, name.getBytes(StandardCharsets.ISO_8859_1));
    long first = command.count() == 4 ? Long.parseLong(command.text(3)) : 0;
    client.afterAll(pendingReply, () -> open(client, key, first, pendingReply));
  }

  private static String refusal(Args command, RouteTable table) {
    if (command.count() != 2 && !(command.count() == 4 && command.is(2, "FROM"))) {
      return "ERR syntax error";
    }
    if (command.length(1) == 0 || command.length(1) > NAME_MAX) {
      return "ERR a session's name has 1 to " + NAME_MAX + " bytes";
    }
    if (command.count() == 4 && !command.text(3).matches("[1-9][0-9]{0,17}")) {
      return "ERR the number of a write is not an integer or out of range";
    }
    if (table == null) {
      return Dispatcher.NO_MAP;
    }
    return table.map().version() < ClusterVersion.TRANSACTIONS
        ? "ERR some members of the cluster may not know sessions: upgrade all, then UPGRADE FINISH"
        : null;
  }

  private void open(ClientConnection client, byte[] key, long from, PendingReply pendingReply) {
    WriteSession session = new WriteSession(key, randomness.nextLong());
    client.numbers(session);
    connections.add(client);
    byte[] header = new WriteNumber(session.connection(), from, 0).encode();
    ReplySink opened = new Opened(client, session, from, pendingReply);
    PendingReply part = new PendingReply();
    part.partOf(client, pendingReply, client.blocked().until(opened));
    dispatcher.runInstead(
        client, client.session(), openSession, Args.of(List.of(key, header)), part);
  }

  /** What the session's group answers: the last number, then what it has kept of some writes. */
  private record Opened(
      ClientConnection client, WriteSession session, long from, PendingReply pendingReply)
      implements ReplySink {
    @Override
    public void onReply(byte[] reply, int offset, int length) {
      if (reply[offset] != '*') {
        client.answer(pendingReply, reply, offset, length);
        return;
      }
      long parts = ReplyScan.number(reply, offset);
      int at = ReplyScan.afterLine(reply, offset);
      final long last = ReplyScan.number(reply, at);
      at = ReplyScan.afterLine(reply, at);
      for (long i = 1; i < parts; i += 2) {
        int name = ReplyScan.afterLine(reply, at);
        at = ReplyScan.after(reply, at);
        int kept = ReplyScan.afterLine(reply, at);
        at = ReplyScan.after(reply, at);
        long number = java.nio.ByteBuffer.wrap(reply).getLong(name);
        session.isDone(number, Arrays.copyOfRange(reply, kept, at - 2));
      }
      session.open(from > 0 ? from : last + 1);
      session.usedAt = client.loop().now();
      byte[] number = (":" + last + "\r\n").getBytes(StandardCharsets.US_ASCII);
      client.answer(pendingReply, number, 0, number.length);
    }

    @Override
    public void onError(Failure failure) {
      client.answerError(pendingReply, failure.text());
    }
  }

  /** The client's connection has ended, or its session has. */
  void left(ClientConnection client) {
    client.numbers(null);
    connections.remove(client);
  }

  /**
   * Runs a write that may run.
   *
   * @param number of {@link WriteSession#take}
   */
  void run(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      long number,
      PendingReply pendingReply) {
    if (spec.route() == CommandSpec.Route.EVERY_GROUP) {
      client.fail(
          pendingReply,
          "ERR '"
              + spec.name()
              + "' concerns all groups, and cannot be repeated safely: not in a session");
    } else {
      boolean across = dispatcher.reachesFurther(spec, command);
      run(client, session, spec, command, 0, number, across, pendingReply);
    }
  }

  /**
   * Runs the commands of a transaction; {@code pendingReply} may be a part of another.
   *
   * @param several whether it depends on keys of several groups, though those that it names may be
   *     in one
   */
  void runTransaction(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args transaction,
      long number,
      boolean several,
      PendingReply pendingReply) {
    int first = compound.firstCommand(transaction); // what it watches is another thing each time
    run(client, session, spec, transaction, first, number, several, pendingReply);
  }

  private void run(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      int digested,
      long number,
      boolean across,
      PendingReply pendingReply) {
    WriteSession numbers = client.numbers();
    if (!numbers.isOpen()) {
      client.fail(pendingReply, NOT_OPEN);
      return;
    }
    numbers.usedAt = client.loop().now();
    long digest = WriteNumber.digest(spec.id(), command, digested);
    byte[] known = numbers.reply(number, digest, client.state().resp3);
    if (known != null) {
      client.answer(pendingReply, known, 0, known.length);
      return;
    }
    WriteNumber write = new WriteNumber(numbers.connection(), number, digest);
    if (!NumberedWrite.write(compound, numbers.key(), write, spec, command, args)) {
      client.fail(pendingReply, TOO_LARGE);
    } else if (across) {
      dispatcher.runAcross(client, session, compound.once(), args, pendingReply);
    } else if (blocking.waits(spec, command)) {
      blocking.runNumbered(
          client,
          session,
          spec,
          command.copy(),
          (some, to) -> {
            Args once = new Args();
            NumberedWrite.write(compound, numbers.key(), write, spec, some, once);
            dispatcher.lock(session, compound.once(), once, to);
          },
          pendingReply);
    } else {
      dispatcher.start(client, session, compound.once(), args, pendingReply);
    }
  }

  /** Every 100 ms. */
  void onTimer(long now) {
    for (ClientConnection client : connections) {
      WriteSession numbers = client.numbers();
      if (numbers.isOpen() && now - numbers.usedAt > RENEWED_NANOS) {
        numbers.usedAt = now;
        byte[] key = numbers.key();
        int group = client.clusterClient().table().groupOf(key);
        ClientSession session = client.session();
        Args kept = Args.of(List.of(key, KEPT_SECONDS));
        session.submit(group, expire, kept, new Transactions.Unheard(session, group), 0);
      }
    }
  }
}
