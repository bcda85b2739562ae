package io.pontoon.router.client;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Args;
import io.pontoon.common.command.Blocked;
import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.OutcomeToken;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.transaction.StreamParts;
import io.pontoon.router.transaction.TransactionCoordinator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Commands that may wait for their keys (BLPOP). A group that has nothing for one keeps it in its
 * replicated state and sends the reply when there is one; one that it has forgotten is sent anew.
 * One for each loop.
 */
final class BlockingCommands {
  /** For so long the others wait for one that tries again. */
  private static final long TURN_NANOS = 100_000_000;

  /** A timer cannot be cancelled: for so long at most it keeps a command that has its reply. */
  private static final long TIMER_MILLIS = 5_000;

  private final RouterLoop loop;
  private final Dispatcher dispatcher;
  private final Randomness randomness;
  private final CompoundCommand compound;
  private final LateCommands late;
  private final CommandTable table;
  private final TransactionCoordinator coordinator;
  private final KeyCursor keys = new KeyCursor();
  private final Args args = new Args();
  private int calls;

  /** Those that have heard of a change and want to try again. */
  private final ArrayDeque<BlockedAcross> turns = new ArrayDeque<>();

  /** Whoever tries just now; null when nobody does. */
  private BlockedAcross turn;

  BlockingCommands(
      CommandTable table,
      RouterLoop loop,
      Dispatcher dispatcher,
      LateCommands late,
      TransactionCoordinator coordinator,
      Randomness randomness) {
    this.table = table;
    this.coordinator = coordinator;
    this.loop = loop;
    this.dispatcher = dispatcher;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.late = late;
  }

  /**
   * Sends a command; the client's next ones wait until it has its reply. One that does not want to
   * wait is sent as any other.
   */
  void run(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      PendingReply pendingReply) {
    if (!waits(spec, command)) {
      dispatcher.byKeys(client, session, spec, command, pendingReply);
      return;
    }
    if (dispatcher.isAcross(spec, command)) {
      Args own = command.copy();
      client.afterAll(
          pendingReply, () -> runAcross(client, session, spec, own, null, pendingReply));
      return;
    }
    Call call = call(client, session, spec, command.copy(), pendingReply, null);
    client.blocked().await(call);
    call.send();
    client.endWaitIfLeft();
  }

  private void runAcross(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args own,
      BiConsumer<Args, ReplySink> numbered,
      PendingReply pendingReply) {
    BlockedAcross call =
        new BlockedAcross(
            table,
            this,
            loop,
            dispatcher,
            coordinator,
            client,
            session,
            spec,
            own,
            numbered,
            pendingReply);
    client.blocked().await(call);
    call.begin();
    client.endWaitIfLeft();
  }

  /** Runs {@code then} when a command has waited for so long since it came, if it still does. */
  void afterTimeout(long since, long millis, BooleanSupplier waits, Runnable then) {
    long left = Math.max(0, millis - (loop.now() - since) / 1_000_000);
    Runnable next = left > TIMER_MILLIS ? () -> afterTimeout(since, millis, waits, then) : then;
    loop.later(
        Math.min(left, TIMER_MILLIS) * 1_000_000,
        () -> {
          if (waits.getAsBoolean()) {
            next.run();
          }
        });
  }

  /** So many clients more or less are blocked. */
  void count(int change) {
    calls += change;
    loop.counters().blockedClients(calls);
  }

  /**
   * Runs a numbered write that may wait for its keys.
   *
   * @param attempt carries the command out, or one with some of its keys, as that write
   */
  void runNumbered(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      BiConsumer<Args, ReplySink> attempt,
      PendingReply pendingReply) {
    client.afterAll(
        pendingReply, () -> runAcross(client, session, spec, command, attempt, pendingReply));
  }

  /**
   * Has a command that reads streams of several groups for one of their consumer groups try again,
   * one after the other: an entry wakes all who wait for the key, only one of them will get it, and
   * to try they all want the same locks.
   */
  void inTurn(BlockedAcross command) {
    turns.add(command);
    if (turn == null) {
      nextTurn();
    }
  }

  private void nextTurn() {
    turn = turns.poll();
    if (turn != null) {
      BlockedAcross now = turn;
      loop.scheduler().schedule(() -> endTurn(now), TURN_NANOS);
      now.wakened();
    }
  }

  /** It has tried, or takes so long that the next one shall not wait for it. */
  void endTurn(BlockedAcross command) {
    if (turn == command) {
      turn = null;
      loop.scheduler()
          .execute(
              () -> {
                if (turn == null) {
                  loop.wake();
                  nextTurn();
                }
              });
    }
  }

  /**
   * A command that is not sent yet.
   *
   * @param of the command of which this is what one group has to do; null when it is whole
   */
  Call call(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      PendingReply pendingReply,
      BlockedAcross of) {
    return new Call(client, session, spec, command, pendingReply, of);
  }

  /** Whether the command may have to wait for its keys. */
  boolean waits(CommandSpec spec, Args command) {
    return spec.has(CommandSpec.Flag.BLOCKING)
        && (!spec.group().equals("stream") || StreamParts.block(command) >= 0);
  }

  /** One client's command. */
  final class Call implements ReplySink, LateCommands.Receiver, BlockedClient.Waiting {
    private final ClientConnection client;
    private final ClientSession session;
    private final CommandSpec spec;
    private final Args command;
    private final PendingReply pendingReply;
    private final BlockedAcross of;
    private long id;
    private int group;

    /** The reply for a client that gives up; null until it is known that the command waits. */
    private byte[] nil;

    private boolean timed;

    /** The client waits no longer. */
    private boolean ends;

    /** What it gets then in the place of nil; null for none. */
    private String endError;

    /** The group has been told that the client waits no longer; its reply decides. */
    private boolean givesUp;

    Call(
        ClientConnection client,
        ClientSession session,
        CommandSpec spec,
        Args command,
        PendingReply pendingReply,
        BlockedAcross of) {
      this.of = of;
      this.client = client;
      this.session = session;
      this.spec = spec;
      this.command = command;
      this.pendingReply = pendingReply;
    }

    void send() {
      id = randomness.nextLong();
      nil = null;
      late.expect(id, this);
      count(of == null ? 1 : 0);
      ByteWriter bytes = new ByteWriter(CommandCodec.sizeBound(command) + 64);
      int flags = client.state().resp3 ? CommandCodec.RESP3 : 0;
      bytes.extend(CommandCodec.sizeBound(command));
      int end = CommandCodec.write(bytes.array(), 0, spec.id(), flags, command);
      bytes.truncate(end);
      int idAt = bytes.extend(CompoundCommand.BLOCK_ID_WITH_TICKET);
      ByteBuffer.wrap(bytes.array())
          .position(idAt)
          .putLong(id)
          .putLong(late.self())
          .putLong(client.blocked().ticket());
      int idLength =
          loop.clusterClient().table().map().version() >= ClusterVersion.QUEUES
              ? CompoundCommand.BLOCK_ID_WITH_TICKET
              : CompoundCommand.BLOCK_ID;
      CommandCodec.readArgs(bytes.array(), 0, end, args);
      int[] found = new int[2 * args.count()];
      int count = 0;
      for (keys.reset(spec, args); keys.next(); count++) {
        found[2 * count] = args.offset(keys.index());
        found[2 * count + 1] = args.length(keys.index());
      }
      int[] ends = {end};
      CompoundCommand.write(bytes, idAt, idLength, found, count, ends, 1, args);
      PendingReply part = new PendingReply();
      part.partOf(client, pendingReply, this);
      dispatcher.runInstead(client, session, compound.block(), args, part);
    }

    private boolean waitsForTurn() {
      return spec.name().equals("await");
    }

    private boolean isOpen() {
      return late.isExpected(id, this);
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (!Blocked.is(from, offset)) {
        if (isOpen() && Blocked.is(Blocked.AGAIN, from, offset, length)) {
          close();
          sendAnew();
        } else if (isOpen()) {
          reply(from, offset, length);
        }
        return;
      }
      group = loop.clusterClient().replySource().group();
      if (!isOpen()) {
        late.mayForget(group, id); // its reply has come before this one, or the client has left
        return;
      }
      nil = Blocked.nil(from, offset, length);
      byte[] changed = Blocked.changed(from, offset);
      if (changed != null) {
        CommandCodec.readArgs(changed, 0, changed.length, command);
      }
      late.waits(group, id);
      long timeout = Blocked.timeoutMillis(from, offset);
      if (of != null) {
        of.waits(timeout);
      } else if (ends) {
        giveUp();
      } else if (timeout > 0 && !timed) {
        timed = true;
        afterTimeout(pendingReply.since, timeout, this::isOpen, () -> end(null));
      }
    }

    @Override
    public void onError(String text) {
      boolean unknown = OutcomeToken.of(text) instanceof OutcomeToken.OfCommand;
      sendError(unknown ? unknown(text, id, false, OutcomeToken.text(text)) : text);
    }

    /** The error for a client when nobody knows what became of its command. */
    private String unknown(String error, long waiting, boolean ended, String text) {
      int asked =
          OutcomeToken.of(error) instanceof OutcomeToken.OfCommand command
              ? command.group()
              : group;
      boolean resp3 = client.state().resp3;
      return OutcomeToken.ofWaiting(error, asked, resp3, waiting, ended).error(text);
    }

    private void sendError(String text) {
      byte[] line = ("-" + text + "\r\n").getBytes(java.nio.charset.StandardCharsets.ISO_8859_1);
      onReply(line, 0, line.length);
    }

    /** It waits no longer. */
    private void close() {
      late.over(nil == null ? 0 : group, id);
      count(of == null ? -1 : 0);
    }

    @Override
    public boolean onLate(byte[] from, int offset, int length) {
      boolean again = Blocked.is(Blocked.AGAIN, from, offset, length);
      if (again && givesUp) {
        return false; // what became of it will be told soon
      }
      if (again) {
        client.blocked().ticket(Blocked.ticket(from, offset, length, client.blocked().ticket()));
        close();
        sendAnew();
      } else if (waitsForTurn()) {
        of.isTurn(this, from, offset, length);
        return false; // it keeps its place
      } else {
        reply(from, offset, length);
      }
      return true;
    }

    /** Since it was sent, its keys may have come to lie in several groups. */
    private void sendAnew() {
      if (!dispatcher.isAcross(spec, command)) {
        send();
      } else if (of == null) {
        runAcross(client, session, spec, command, null, pendingReply);
        if (ends && client.blocked().waiting() != null) {
          client.blocked().waiting().end(endError);
        }
      } else {
        of.keysHaveMoved();
      }
    }

    /** Somebody else has taken what there was. */
    void waitOn() {
      if (!isOpen()) {
        send(); // it had no place yet
      } else if (!late.waitOn(group, id, new Placed(this))) {
        loop.scheduler().schedule(this::waitOnStill, 10_000_000);
      }
    }

    private void waitOnStill() {
      loop.wake();
      if (isOpen()) {
        waitOn();
      }
    }

    private void reply(byte[] from, int offset, int length) {
      close();
      if (waitsForTurn() && from[offset] == '$') {
        of.isTurn(this, from, offset, length);
        return;
      }
      client.answer(pendingReply, from, offset, length);
      if (pendingReply.parts() == null) {
        client.blocked().awaitNothing();
        loop.scheduler().execute(client.blocked()::unblock);
      }
    }

    /** The client's time is up: it gets nil, unless the group has given it something already. */
    private void giveUp() {
      loop.wake();
      ends = true;
      if (!isOpen() || nil == null) {
        return; // while it is being sent, the group's reply leads here again
      }
      givesUp = late.end(group, id, new Ending(this));
      if (!givesUp) {
        loop.scheduler().schedule(this::giveUp, 10_000_000);
      }
    }

    @Override
    public void end(String text) {
      if (!ends) {
        endError = text;
        giveUp();
      }
    }

    private void gotNothing() {
      client.waitedInVain(pendingReply);
      if (endError == null) {
        reply(nil, 0, nil.length);
      } else {
        sendError(endError);
      }
    }

    @Override
    public void left() {
      if (isOpen()) {
        close();
        if (nil != null) {
          late.mayForget(group, id);
        }
      }
    }
  }

  /** Whether the group still knew a command that waits on; it is asked for those that it forgot. */
  private record Placed(Call call) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      // it has its place
    }

    @Override
    public void onError(String text) {
      call.waitOnStill();
    }
  }

  /** What became of a command whose client has waited for long enough. */
  private final class Ending implements ReplySink {
    private final Call call;
    private final long id;

    Ending(Call call) {
      this.call = call;
      this.id = call.id;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (call.id != id || !call.isOpen()) {
        return;
      }
      if (Blocked.is(Blocked.ENDED, from, offset, length)
          || Blocked.is(Blocked.AGAIN, from, offset, length)) {
        call.gotNothing();
      } else {
        call.reply(from, offset, length);
      }
    }

    @Override
    public void onError(String text) {
      if (call.id == id && call.isOpen()) {
        call.sendError(
            call.unknown(
                text,
                id,
                true,
                "the command has waited for a key of group "
                    + call.group
                    + ", which does not answer; it may or may not be carried out, now or later"));
      }
    }

    @Override
    public void onMoved() {
      call.giveUp();
    }
  }
}
