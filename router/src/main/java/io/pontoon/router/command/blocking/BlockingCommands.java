package io.pontoon.router.command.blocking;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.Blocked;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyScan;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.BlockedMoves;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.StreamParts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Commands that may wait for their keys (BLPOP). A group that has nothing for one keeps it in its
 * replicated state and sends the reply when there is one; one that it has forgotten is sent anew.
 * An element leaves a key only for a client that still waits: see {@link GroupWait} and {@link
 * PutBacks}. One for each loop.
 */
public final class BlockingCommands {
  /** With more active pops than this, they take from one key instead of by a transaction. */
  private static final int ACTIVE_POPS_MAX = 16;

  /** A timer cannot be cancelled: for so long at most it keeps a command that has its reply. */
  private static final long TIMER_MILLIS = 5_000;

  private static final long CLAIM_RETRY_MILLIS_MIN = 50;
  private static final long CLAIM_RETRY_MILLIS_MAX = 1_000;

  private final RouterLoop loop;
  private final Routing routing;
  private final Randomness randomness;
  private final CompoundCommand compound;
  private final CommandSpec await;
  private final CommandSpec awaitGroup;
  private final LateCommands late;
  private final CommandTable table;
  private final PutBacks putBacks;

  /** Finds out how a transaction ended whose reply was INDETERMINATE. */
  private final BiConsumer<OutcomeToken.OfTransaction, ReplySink> outcomes;

  private final KeyCursor keys = new KeyCursor();
  private final Args args = new Args();
  private int calls;

  /** Pops over several groups that are looking or taking, and have not blocked. */
  private int activePops;

  private final StartQueue startQueue;
  private final TakeQueue takeQueue;

  public BlockingCommands(
      CommandTable table,
      RouterLoop loop,
      Routing routing,
      BiConsumer<OutcomeToken.OfTransaction, ReplySink> outcomes,
      Randomness randomness) {
    this.table = table;
    this.outcomes = outcomes;
    this.loop = loop;
    this.routing = routing;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.await = table.internal("await");
    this.awaitGroup = table.internal("await_group");
    this.late = new LateCommands(table, loop, randomness);
    this.putBacks = new PutBacks(table, loop);
    this.startQueue = new StartQueue(loop);
    this.takeQueue = new TakeQueue(loop);
  }

  public void register(Handlers handlers) {
    handlers.bindRest(row -> row.has(CommandSpec.Flag.BLOCKING) && row.hasKeys(), row -> this::run);
  }

  public LateCommands late() {
    return late;
  }

  public PutBacks putBacks() {
    return putBacks;
  }

  void followOutcome(OutcomeToken.OfTransaction token, ReplySink sink) {
    outcomes.accept(token, sink);
  }

  /**
   * Sends a command; the client's next ones wait until it has its reply. One that does not want to
   * wait is sent as any other.
   */
  private void run(Request request) {
    if (!waits(request.spec(), request.args())) {
      routing.byKeys(request);
    } else if (routing.isAcross(request.spec(), request.args())) {
      request.afterEarlier(
          own -> {
            if (!isSkipped(own)) {
              runAcross(own, null);
            }
          });
    } else if (!isSkipped(request)) {
      Call call = call(request.keep(), null);
      request.client().blocked().await(call);
      call.send();
      request.client().endWaitIfLeft();
    }
  }

  /** A write whose client gave up while it was queued behind other commands takes nothing. */
  private static boolean isSkipped(Request request) {
    boolean skipped = request.spec().isWrite() && request.client().transport().hasGivenUp();
    if (skipped) {
      request.client().blocked().closeWithoutReply(request.reply());
    }
    return skipped;
  }

  private void runAcross(Request own, BiConsumer<Args, ReplySink> numbered) {
    BlockedAcross call = new BlockedAcross(table, this, routing, own, numbered);
    own.client().blocked().await(call);
    call.begin();
    own.client().endWaitIfLeft();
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
  public void runNumbered(Request request, BiConsumer<Args, ReplySink> attempt) {
    request.afterEarlier(own -> runAcross(own, attempt));
  }

  /**
   * Registers a client that has blocked, for {@link MoveChains}; null unless its command is a move.
   */
  BlockedMoves.Move addIfMove(CommandSpec spec, Args command, boolean isRouterDriven) {
    return spec.across() == Across.MOVE_ELEMENT
        ? loop.clients().blockedMoves().add(command, isRouterDriven)
        : null;
  }

  void countActivePops(int change) {
    activePops += change;
  }

  /** Whether transactions for pops would queue for the same locks, perhaps until their deadline. */
  boolean isCongested() {
    return activePops > ACTIVE_POPS_MAX;
  }

  StartQueue startQueue() {
    return startQueue;
  }

  TakeQueue takeQueue() {
    return takeQueue;
  }

  /**
   * A command that is not sent yet.
   *
   * @param of the command of which this is what one group has to do; null when it is whole
   */
  Call call(Request own, BlockedAcross of) {
    return new Call(own, of);
  }

  /** Whether the command may have to wait for its keys. */
  public static boolean waits(CommandSpec spec, Args command) {
    return spec.has(CommandSpec.Flag.BLOCKING)
        && (spec.across() != Across.STREAMS || StreamParts.block(command) >= 0);
  }

  static byte[] errorReply(String text) {
    return ("-" + text + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }

  /** One client's command at one group; it has one {@link GroupWait} each time it is sent. */
  final class Call implements GroupWait.Owner, BlockedClient.Waiting {
    private final Request request;
    private final ClientContext client;
    private final CommandSpec spec;
    private final Args command;
    private final PendingReply pendingReply;
    private final BlockedAcross of;
    private final PopForm popForm;

    /** Null until it is sent. */
    private GroupWait wait;

    /** The reply for a client that gives up; null until it is known that the command waits. */
    private byte[] nil;

    private boolean timed;

    /** Null unless it is a move that is blocked. */
    private BlockedMoves.Move move;

    /** The client waits no longer. */
    private boolean ends;

    /** What it gets then in the place of nil; null for none. */
    private String endError;

    Call(Request own, BlockedAcross of) {
      this.of = of;
      this.request = own;
      this.client = own.client();
      this.spec = own.spec();
      this.command = own.args();
      this.pendingReply = own.reply();
      this.popForm = PopForm.of(spec, command, own.session().database());
    }

    void send() {
      long id = randomness.nextLong();
      boolean resp3 = client.state().resp3;
      wait = new GroupWait(loop, late, id, resp3, effect(), putBacks.track(popForm), this);
      if (ends) {
        wait.end();
      }
      count(of == null ? 1 : 0);
      ByteWriter bytes = new ByteWriter(CommandCodec.sizeBound(command) + 64);
      bytes.extend(CommandCodec.sizeBound(command));
      int end =
          CommandCodec.write(bytes.array(), 0, spec.id(), resp3 ? CommandCodec.RESP3 : 0, command);
      bytes.truncate(end);
      int idAt = bytes.extend(CompoundCommand.BLOCK_ID_REVISED);
      ByteBuffer.wrap(bytes.array())
          .position(idAt)
          .putLong(id)
          .putLong(late.self())
          .putLong(client.blocked().ticket())
          .put((byte) 0);
      CommandCodec.readArgs(bytes.array(), 0, end, args);
      int[] found = new int[2 * args.count()];
      int count = 0;
      for (keys.reset(spec, args); keys.next(); count++) {
        found[2 * count] = args.offset(keys.index());
        found[2 * count + 1] = args.length(keys.index());
      }
      int[] ends = {end};
      CompoundCommand.write(bytes, idAt, idLength(), found, count, ends, 1, args);
      routing.runInstead(request.part(compound.block(), args, wait));
    }

    private int idLength() {
      int version = loop.clusterClient().table().map().version();
      if (version >= ClusterVersion.REVISED_WAITS) {
        return CompoundCommand.BLOCK_ID_REVISED;
      }
      return version >= ClusterVersion.QUEUES
          ? CompoundCommand.BLOCK_ID_WITH_TICKET
          : CompoundCommand.BLOCK_ID;
    }

    private GroupWait.Effect effect() {
      if (popForm != null) {
        return GroupWait.Effect.POP;
      }
      if (spec.isWrite()) {
        return GroupWait.Effect.LASTING;
      }
      return waitsForTurn() ? GroupWait.Effect.TURN : GroupWait.Effect.NONE;
    }

    private boolean waitsForTurn() {
      return spec == await;
    }

    private boolean isOpen() {
      return wait != null && wait.isOpen();
    }

    @Override
    public boolean isPop() {
      return popForm != null;
    }

    @Override
    public boolean hasBlocked() {
      return nil != null;
    }

    @Override
    public void blocked(byte[] from, int offset, int length) {
      nil = Blocked.nil(from, offset, length);
      byte[] changed = Blocked.changed(from, offset);
      if (changed != null) {
        CommandCodec.readArgs(changed, 0, changed.length, command);
      }
      long timeout = Blocked.timeoutMillis(from, offset);
      if (of == null && move == null && isOpen()) {
        move = addIfMove(spec, command, false);
      }
      if (of != null) {
        of.waits(timeout);
      } else if (ends) {
        client.endWaitIfLeft();
      } else if (timeout > 0 && !timed) {
        timed = true;
        afterTimeout(pendingReply.since, timeout, this::isOpen, () -> end(null));
      }
      retryIfClaiming();
    }

    /** No write announces that a pending entry has become idle, so XREADGROUP CLAIM asks again. */
    private void retryIfClaiming() {
      boolean readsStreams = spec.across() == Across.STREAMS || spec == awaitGroup;
      long minIdle = readsStreams ? StreamParts.claimMillis(command) : -1;
      if (minIdle >= 0) {
        GroupWait current = wait;
        long millis = Math.clamp(minIdle / 8, CLAIM_RETRY_MILLIS_MIN, CLAIM_RETRY_MILLIS_MAX);
        afterTimeout(loop.now(), millis, current::isOpen, current::end);
      }
    }

    @Override
    public void turn(byte[] from, int offset, int length) {
      of.isTurn(this, from, offset, length);
    }

    @Override
    public void finished(byte[] from, int offset, int length) {
      stopWaiting();
      if (Blocked.is(Blocked.AGAIN, from, offset, length)) {
        client.blocked().ticket(Blocked.ticket(from, offset, length, client.blocked().ticket()));
        sendAnew();
      } else if (hasBlocked() && spec.group().equals("list") && ReplyScan.isNil(from, offset)) {
        sendAnew(); // before cluster version 6, a push to its destination ends a move's wait
      } else if (waitsForTurn() && from[offset] == '$') {
        of.isTurn(this, from, offset, length);
      } else {
        reply(from, offset, length);
      }
    }

    @Override
    public void ended() {
      if (!ends) { // see retryIfClaiming
        stopWaiting();
        sendAnew();
        return;
      }
      count(-1);
      endMove();
      client.waitedInVain(pendingReply);
      byte[] reply = endError == null ? nil : errorReply(endError);
      reply(reply, 0, reply.length);
    }

    @Override
    public void failed(String error) {
      stopWaiting();
      byte[] reply = errorReply(error);
      reply(reply, 0, reply.length);
    }

    private void stopWaiting() {
      count(of == null ? -1 : 0);
      endMove();
    }

    private void endMove() {
      if (move != null) {
        move.end();
        move = null;
      }
    }

    private void reply(byte[] from, int offset, int length) {
      if (of == null) {
        HeldPop.answer(client, pendingReply, wait.pop(), from, offset, length);
      } else {
        client.answer(pendingReply, from, offset, length);
      }
    }

    /** Since it was sent, its keys may have come to lie in several groups. */
    private void sendAnew() {
      if (!routing.isAcross(spec, command)) {
        send();
      } else if (of == null) {
        runAcross(request, null);
        if (ends && client.blocked().waiting() != null) {
          client.blocked().waiting().end(endError);
        }
      } else {
        of.keysHaveMoved();
      }
    }

    /** Somebody else has taken what there was. */
    void waitOn() {
      if (isOpen()) {
        wait.waitOn();
      } else {
        send(); // it had no place yet
      }
    }

    /** The client gets nil or the error, unless the group has given it something already. */
    @Override
    public void end(String text) {
      if (!ends) {
        ends = true;
        endError = text;
        wait.end();
      }
    }

    @Override
    public void left() {
      if (isOpen()) {
        stopWaiting();
        wait.abandon();
      }
    }
  }
}
