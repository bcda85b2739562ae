package io.pontoon.router.command.retry;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.ring.Database;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.blocking.BlockingCommands;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.Routing;
import io.pontoon.router.request.state.WriteSession;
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
public final class NumberedWrites {
  private static final int NAME_MAX = 256;

  /** So often a group hears of a session whose client writes nothing, or it would forget it. */
  private static final long RENEWED_NANOS = 600_000_000_000L;

  private static final byte[] KEPT_SECONDS = "3600".getBytes(StandardCharsets.US_ASCII);

  private static final String NOT_OPEN =
      "NOSESSION the last CLIENT SESSION has failed; not executed: send it again, or RESET";

  private final Routing routing;
  private final BlockingCommands blocking;
  private final boolean isNodePort;
  private final Randomness randomness;
  private final CompoundCommand compound;
  private final CommandSpec openSession;
  private final CommandSpec expire;
  private final CommandSpec exists;
  private final Args args = new Args();

  /** The connections that have a session. */
  private final Set<ClientContext> connections = new LinkedHashSet<>();

  public NumberedWrites(
      CommandTable table,
      Routing routing,
      BlockingCommands blocking,
      boolean isNodePort,
      Randomness randomness) {
    this.isNodePort = isNodePort;
    this.routing = routing;
    this.blocking = blocking;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.openSession = table.internal("open_session");
    this.expire = table.find("expire");
    this.exists = table.find("exists");
  }

  public void register(Handlers handlers) {
    handlers.bind("client|session", this::open);
  }

  /** {@code CLIENT SESSION name [FROM number]}. */
  private void open(Request request) {
    ClientContext client = request.client();
    Args command = request.args();
    String wrong =
        isNodePort
            ? "ERR sessions are only available through a router"
            : refusal(command, client.clusterClient().table());
    if (wrong != null) {
      request.fail(wrong);
      return;
    }
    // A session keeps replies, so no other user may take it. A user's name has no space.
    String name = client.state().account().identity() + " " + command.text(1);
    byte[] key = Database.named(Database.SESSIONS, name.getBytes(StandardCharsets.ISO_8859_1));
    long first = command.count() == 4 ? Long.parseLong(command.text(3)) : 0;
    request.afterEarlier(own -> open(client, key, first, own.reply()));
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
    return table == null ? Routing.NO_MAP : null;
  }

  private void open(ClientContext client, byte[] key, long from, PendingReply pendingReply) {
    WriteSession session = new WriteSession(key, randomness.nextLong());
    client.numbers(session);
    connections.add(client);
    byte[] header = new WriteNumber(session.connection(), from, 0).encode();
    ReplySink opened = new Opened(client, session, from, pendingReply);
    ReplySink sink = client.blocked().until(opened);
    Runnable open = () -> send(client, pendingReply, openSession, List.of(key, header), sink);
    String full = client.admission().memoryQuota().keep(key.length);
    if (full == null) {
      open.run();
    } else {
      send(client, pendingReply, exists, List.of(key), new IfExists(open, full, sink));
    }
  }

  private void send(
      ClientContext client,
      PendingReply whole,
      CommandSpec spec,
      List<byte[]> words,
      ReplySink sink) {
    ClientSession session = spec.isWrite() ? client.session() : client.session(Consistency.STRONG);
    routing.runInstead(
        new Request(client, session, spec, Args.of(words), client.partOf(whole, sink)));
  }

  /** A full keyspace gets no new session, but its clients must learn what their writes did. */
  private record IfExists(Runnable open, String refusal, ReplySink sink) implements ReplySink {
    @Override
    public void onReply(byte[] reply, int offset, int length) {
      if (reply[offset] == ':' && ReplyScan.number(reply, offset) > 0) {
        open.run();
      } else {
        sink.onError(Failure.of(refusal));
      }
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
    }
  }

  /** What the session's group answers: the last number, then what it has kept of some writes. */
  private record Opened(
      ClientContext client, WriteSession session, long from, PendingReply pendingReply)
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
  public void left(ClientContext client) {
    client.numbers(null);
    connections.remove(client);
  }

  /**
   * Runs a write that may run.
   *
   * @param number of {@link WriteSession#take}
   */
  public void run(Request request, long number) {
    CommandSpec spec = request.spec();
    if (spec.route() == CommandSpec.Route.EVERY_GROUP) {
      request.fail(
          "ERR "
              + spec.quoted()
              + " affects all groups and cannot be retried safely, so it is not allowed in a"
              + " session");
    } else {
      run(request, 0, number, false);
    }
  }

  /**
   * Runs the commands of a transaction; its reply may be a part of another.
   *
   * @param isWatchSpread see {@link Routing#startBlock}
   */
  public void runTransaction(Request request, long number, boolean isWatchSpread) {
    int first = compound.firstCommand(request.args()); // what it watches is another thing each time
    run(request, first, number, isWatchSpread);
  }

  private void run(Request request, int digested, long number, boolean isWatchSpread) {
    ClientContext client = request.client();
    ClientSession session = request.session();
    CommandSpec spec = request.spec();
    Args command = request.args();
    WriteSession numbers = client.numbers();
    if (!numbers.isOpen()) {
      request.fail(NOT_OPEN);
      return;
    }
    numbers.usedAt = client.loop().now();
    long digest = WriteNumber.digest(spec.id(), command, digested);
    byte[] known = numbers.reply(number, digest, client.state().resp3);
    if (known != null) {
      request.answer(known);
      return;
    }
    WriteNumber write = new WriteNumber(numbers.connection(), number, digest);
    if (!NumberedWrite.write(compound, numbers.key(), write, spec, command, args)) {
      request.fail(UploadHeader.TOO_LARGE);
    } else if (compound.isTransaction(spec)) {
      routing.startBlock(request.with(compound.once(), args), isWatchSpread);
    } else if (BlockingCommands.waits(spec, command)) {
      blocking.runNumbered(
          request,
          (some, to) -> {
            Args once = new Args();
            NumberedWrite.write(compound, numbers.key(), write, spec, some, once);
            routing.lock(session, compound.once(), once, to);
          });
    } else {
      routing.start(request.with(compound.once(), args));
    }
  }

  /** Every 100 ms. */
  public void onTimer(long now) {
    for (ClientContext client : connections) {
      WriteSession numbers = client.numbers();
      if (numbers.isOpen() && now - numbers.usedAt > RENEWED_NANOS) {
        numbers.usedAt = now;
        byte[] key = numbers.key();
        int group = client.clusterClient().table().groupOf(key);
        client.session().submitUnheard(group, expire, Args.of(List.of(key, KEPT_SECONDS)));
      }
    }
  }
}
