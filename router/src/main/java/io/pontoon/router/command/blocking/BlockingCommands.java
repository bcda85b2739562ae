package io.pontoon.router.command.blocking;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.StoredPop;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.StreamParts;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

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

  private static final byte[] NO_POP = {};

  private final RouterLoop loop;
  private final Routing routing;
  private final Randomness randomness;
  final CommandSpec await;
  final CommandSpec awaitGroup;
  final CommandSpec xread;
  final CommandSpec claimPop;
  final CommandSpec revokePop;
  private final CompoundCommand compound;
  private final LateCommands late;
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
    this.outcomes = outcomes;
    this.loop = loop;
    this.routing = routing;
    this.randomness = randomness;
    this.compound = new CompoundCommand(table);
    this.await = table.internal("await");
    this.awaitGroup = table.internal("await_group");
    this.xread = table.find("xread");
    this.claimPop = table.internal("claim_pop");
    this.revokePop = table.internal("revoke_pop");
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
      request.afterEarlier(own -> {
        if (!isSkipped(own)) {
          block(own).beginAcross();
        }
      });
    } else if (!isSkipped(request) && !MoveBatch.start(this, request)) {
      request.client().blocked().foundNothing(false);
      block(request.keep()).beginDirect();
    }
  }

  /** Begins a command again that has had no effect. {@code ending}: its wait was ended since. */
  void restart(Request own, boolean ending, @Nullable String endError) {
    BlockedCommand successor = block(own);
    if (routing.isAcross(own.spec(), own.args())) {
      successor.beginAcross();
    } else {
      successor.beginDirect();
    }
    if (ending) {
      successor.end(endError);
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

  BlockedCommand block(Request own) {
    return new BlockedCommand(this, routing, own, null);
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
    request.afterEarlier(own -> new BlockedCommand(this, routing, own, attempt).beginAcross());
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

  /** Whether the command may have to wait for its keys. */
  public static boolean waits(CommandSpec spec, Args command) {
    return spec.has(CommandSpec.Flag.BLOCKING)
        && (spec.across() != Across.STREAMS || StreamParts.block(command) >= 0);
  }

  /** A wait for a command that is about to be sent to its group. */
  GroupWait newWait(Request request, GroupWait.Owner owner) {
    CommandSpec spec = request.spec();
    PopForm form = PopForm.of(spec, request.args(), request.session().database());
    GroupWait.Effect effect = awaitsTurn(spec) ? GroupWait.Effect.TURN : GroupWait.Effect.NONE;
    if (form != null) {
      effect = GroupWait.Effect.POP;
    } else if (spec.isWrite()) {
      effect = GroupWait.Effect.LASTING;
    }
    boolean resp3 = request.client().state().resp3;
    return new GroupWait(
        loop, late, randomness.nextLong(), resp3, effect, putBacks.track(form), owner);
  }

  /** Returns a new {@link StoredPop#token}. */
  long newToken() {
    return randomness.nextLong() | 1;
  }

  /** Whether this is a wait for the client's turn, after which the router takes what is there. */
  boolean awaitsTurn(CommandSpec spec) {
    return spec.equals(await) || spec.equals(awaitGroup);
  }

  /** Sends a command whose keys are in one group, wrapped so that the group can store it. */
  void send(Request request, GroupWait wait) {
    send(request, wait, null);
  }

  /** The same for an {@code await}, with which the group stores {@code pop} unless that is null. */
  void send(Request request, GroupWait wait, @Nullable StoredPop pop) {
    byte[] stored = pop == null ? NO_POP : pop.encode();
    Args command = request.args();
    int flags = request.client().state().resp3 ? CommandCodec.RESP3 : 0;
    ByteWriter bytes = new ByteWriter(CommandCodec.sizeBound(command) + 64);
    bytes.extend(CommandCodec.sizeBound(command));
    int end = CommandCodec.write(bytes.array(), 0, request.spec().id(), flags, command);
    bytes.truncate(end);
    int idAt = bytes.extend(CompoundCommand.BLOCK_ID_REVISED + stored.length);
    ByteBuffer.wrap(bytes.array())
        .position(idAt)
        .putLong(wait.id())
        .putLong(late.self())
        .putLong(request.client().blocked().ticket())
        .put((byte) 0)
        .put(stored);
    CommandCodec.readArgs(bytes.array(), 0, end, args);
    int[] found = new int[2 * args.count()];
    int count = 0;
    for (keys.reset(request.spec(), args); keys.next(); count++) {
      found[2 * count] = args.offset(keys.index());
      found[2 * count + 1] = args.length(keys.index());
    }
    int[] ends = {end};
    CompoundCommand.write(bytes, idAt, idLength() + stored.length, found, count, ends, 1, args);
    routing.runInstead(request.part(compound.block(), args, wait));
  }

  private int idLength() {
    return loop.clusterClient().table().map().version() >= ClusterVersion.REVISED_WAITS
        ? CompoundCommand.BLOCK_ID_REVISED
        : CompoundCommand.BLOCK_ID_WITH_TICKET;
  }
}
