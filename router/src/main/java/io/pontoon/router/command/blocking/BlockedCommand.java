package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.BlockedMoves;
import io.pontoon.router.request.ClientCensus;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.ScatterGather;
import io.pontoon.router.scatter.StreamParts;
import io.pontoon.router.scatter.WokenStreams;
import io.pontoon.router.transaction.transfer.ElementPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One client's blocking command, with one {@link BlockedPart} for each group that has one of its
 * keys.
 *
 * <p>A <em>direct</em> command has all its keys in one group. That group stores and executes the
 * command, so the router only waits and delivers the reply.
 *
 * <p>Any other command waits in a queue at each of its keys. When the command's turn comes at a
 * key, the key's group notifies the router. The router then tries to take an element. If another
 * client was quicker, the command keeps its places in the queues.
 */
@NullMarked
final class BlockedCommand implements BlockedClient.Waiting, StartQueue.Starter {
  private static final long RECHECK_NANOS = 10_000_000;
  private static final int REFUSALS_MAX = 20;
  private static final int PROBES_MAX = 8;
  private static final long PAUSE_NANOS = 50_000_000;

  enum Phase {
    NEW,
    /** The command is asking the groups whether a key has an element, or is queued to do so. */
    PROBE,
    /** The command waits at its groups, or pauses before a retry. It is taking nothing. */
    WAIT,
    /** A pop or a transaction is in flight. It may have taken an element, so its result decides. */
    TAKE,
    /**
     * The command has popped elements, which the router keeps until the client's earlier commands
     * have their replies.
     */
    DELIVER,
    ENDED;

    boolean mayBecome(Phase next) {
      return switch (this) {
        case NEW -> next == PROBE || next == WAIT || next == TAKE;
        case PROBE -> next != NEW && next != DELIVER;
        case WAIT -> next != NEW && next != WAIT;
        case TAKE -> next != NEW && next != PROBE;
        case DELIVER -> next == DELIVER || next == ENDED;
        case ENDED -> false;
      };
    }
  }

  /**
   * An opportunity for the command to take an element from one key, or from any of its keys if
   * {@code key} is null.
   */
  private static final class Turn {
    final @Nullable BlockedPart at;
    final byte @Nullable [] key;

    /**
     * Whether the keys that the command lists before {@link #key} are tried first, as Redis does.
     */
    final boolean withEarlier;

    Turn(@Nullable BlockedPart at, byte @Nullable [] key, boolean withEarlier) {
      this.at = at;
      this.key = key;
      this.withEarlier = withEarlier;
    }
  }

  private static final Turn FIRST = new Turn(null, null, false);

  private final BlockingCommands blocking;
  private final RouterLoop loop;
  private final Routing routing;
  private final Request request;
  private final ClientContext client;
  private final ClientSession session;
  private final CommandSpec spec;
  private final Args command;

  /**
   * Executes the command as a numbered write, perhaps for one key only; null if it is not numbered.
   */
  private final @Nullable BiConsumer<Args, ReplySink> numbered;

  private final PendingReply pendingReply;

  /**
   * How to put back popped elements if the client cannot be answered; null if that is not needed.
   */
  private final @Nullable PopForm popForm;

  private final PopPermission permission;
  private final List<BlockedPart> parts = new ArrayList<>();
  private final ArrayDeque<Turn> turns = new ArrayDeque<>();

  /**
   * The XREAD that is sent to each group. A {@code $} in it is replaced with the stream ID to which
   * the group has resolved it.
   */
  private List<Args> streams;

  /** The reply of the group that has woken an XREAD; null until then. */
  private byte @Nullable [] wokenWith;

  private Phase phase = Phase.NEW;
  private boolean isDirect;

  /**
   * The turn for which the command is currently probing or taking an element; {@link #FIRST} while
   * the command waits.
   */
  private Turn tried = FIRST;

  /** The attempt in flight to take an element; null if there is none. */
  private @Nullable TakeAttempt taking;

  /** The command's place in the {@link TakeQueue}; null if it has none. */
  private TakeQueue.@Nullable Place place;

  /** Puts back the elements that are held in {@link Phase#DELIVER}. */
  private Runnable putBack = () -> {};

  private final ClientTimeout timeout = new ClientTimeout();

  /**
   * Whether the wait is ending. Unless an element still arrives, the client gets the error or nil.
   */
  private boolean ending;

  private @Nullable String endError;

  /** The nil reply for a timeout, as encoded by the group that stores a direct command. */
  private byte @Nullable [] nil;

  private int probes;

  /** The entry in {@link BlockedMoves}; null unless the command is a move that has blocked. */
  private BlockedMoves.@Nullable Move move;

  /** Stops counting this blocked client in the key usage statistics that guide slot placement. */
  private Runnable endUsage = () -> {};

  /** See {@link BlockingCommands#countActivePops}. */
  private boolean active;

  /** The number of consecutive refusals by overloaded groups. */
  private int refusals;

  BlockedCommand(
      BlockingCommands blocking,
      Routing routing,
      Request own,
      @Nullable BiConsumer<Args, ReplySink> numbered) {
    this.blocking = blocking;
    this.loop = own.client().loop();
    this.routing = routing;
    this.request = own;
    this.client = own.client();
    this.session = own.session();
    this.spec = own.spec();
    this.command = own.args();
    this.streams = List.of(command);
    this.numbered = numbered;
    this.pendingReply = own.reply();
    // A numbered write needs no put-back: its reply stays in the client session, where the client
    // can ask for it again.
    this.popForm = numbered == null ? PopForm.of(spec, command, session.database()) : null;
    this.permission = new PopPermission(blocking, this, own);
  }

  PopPermission permission() {
    return permission;
  }

  /** Whether the command only waits for its groups. */
  boolean isIdle() {
    return phase == Phase.WAIT && !ending;
  }

  private void enter(Phase next) {
    if (!phase.mayBecome(next)) {
      throw new IllegalStateException(spec.quoted() + " cannot go from " + phase + " to " + next);
    }
    phase = next;
  }

  /** Whether the command has its result, or needs none. */
  private boolean isOver() {
    return phase == Phase.DELIVER || phase == Phase.ENDED;
  }

  @Override
  public void addTo(ClientCensus census) {
    census.addWait(request);
  }

  /** Sends the whole command to the group that has all its keys. */
  void beginDirect() {
    client.blocked().await(this);
    blocking.count(1);
    isDirect = true;
    enter(Phase.WAIT);
    parts.add(new BlockedPart(blocking, this, request));
    parts.getFirst().send();
    client.endWaitIfLeft();
  }

  /**
   * Begins a command that the router drives: one with keys in several groups, or a numbered one.
   */
  void beginAcross() {
    client.blocked().await(this);
    blocking.count(1);
    if (isRead() && StreamParts.wantsOnlyNew(spec, command)) {
      enter(Phase.WAIT);
      await();
    } else if (isStream() || numbered != null || !ElementPlan.isWellFormed(spec, command)) {
      take(FIRST);
    } else {
      enter(Phase.PROBE);
      blocking.startQueue().add(this);
    }
    client.endWaitIfLeft();
  }

  @Override
  public void start() {
    probe();
  }

  @Override
  public void refuse() {
    fail(
        Failure.of(
            "CLUSTERDOWN The cluster is down: its groups did not answer within the deadline; not"
                + " executed"));
  }

  /**
   * Asks the groups whether a key has an element. Most commands find nothing at first, and this
   * check needs no locks.
   */
  private void probe() {
    enter(Phase.PROBE);
    probes++;
    setActive(popForm != null);
    ScatterGather probing = new ScatterGather().observe(this::failIfLate);
    ClientSession strong = client.session(Consistency.STRONG);
    for (Args awaitArgs : awaitArgsByGroup()) {
      routing.byKeys(
          new Request(
              client,
              strong,
              blocking.await,
              awaitArgs,
              client.partOf(pendingReply, probing.nextPart())));
    }
    probing.gatherAll(this::onProbed);
  }

  private void setActive(boolean now) {
    blocking.countActivePops((now ? 1 : 0) - (active ? 1 : 0));
    active = now;
  }

  private void failIfLate(byte[] reply) {
    if (ReplyScan.isError(reply, 0) && !isOver() && !hasTime()) {
      deliver(null, reply, 0, reply.length);
    }
  }

  /**
   * Handles the groups' replies to a probe. Each reply names a key with an available element, if
   * the group has one. An element is not available if an earlier client waits for it.
   */
  private void onProbed(byte[][] replies) {
    if (isOver()) {
      return;
    }
    List<byte[]> found = new ArrayList<>();
    boolean failed = false; // the command itself will report the error
    for (byte[] reply : replies) {
      if (reply.length == 0 || ReplyScan.isError(reply, 0)) {
        failed = true;
      } else if (reply[0] == '$') {
        found.add(ReplyScan.content(reply, 0));
      }
    }
    if (failed && isInBurst()) {
      later(PAUSE_NANOS, this::probe);
    } else if (!failed && found.isEmpty()) {
      foundNothing();
    } else if (!failed && popForm != null && pops()) {
      take(new Turn(null, Await.first(spec, command, found), !blocking.isCongested()));
    } else {
      take(FIRST);
    }
  }

  /**
   * Whether there is time left for a retry. The router's deadline applies until the command has
   * blocked at a group, and the client's timeout applies afterwards.
   */
  private boolean hasTime() {
    return timeout.isRunning()
        || loop.now() - pendingReply.since < loop.clusterClient().deadline()
        || isInBurst();
  }

  /**
   * Whether the command is one of very many blocking commands that start together. Such a command
   * may retry beyond the router's normal deadline.
   */
  private boolean isInBurst() {
    return blocking.startQueue().patienceLeft(pendingReply.since) > 0;
  }

  private boolean isRead() {
    return spec.equals(blocking.xread);
  }

  private boolean isStream() {
    return spec.across() == Across.STREAMS;
  }

  /** Whether the command pops from one of its keys, as opposed to moving between two. */
  private boolean pops() {
    return spec.across() == Across.POP;
  }

  /**
   * Tries to take an element. If the turn names a key, the pop is rewritten without the keys that
   * this turn does not need. A single group can then often execute the pop.
   */
  private void take(Turn turn) {
    enter(Phase.TAKE);
    tried = turn;
    byte[] key = pops() ? turn.key : null;
    Args wanted = command;
    if (key != null) {
      wanted =
          turn.withEarlier
              ? ElementPlan.upTo(spec, command, key)
              : ElementPlan.only(spec, command, key);
    }
    taking = new TakeAttempt();
    if (numbered != null) {
      numbered.accept(wanted, taking);
    } else if (wokenWith != null) {
      ClientSession current = client.session(session.consistency().atLeastCurrent());
      Args resolved = WokenStreams.read(spec, command, streams, wokenWith);
      routing.byKeys(
          new Request(client, current, spec, resolved, client.partOf(pendingReply, taking)));
    } else if (isRead() || (key != null && !routing.isAcross(spec, wanted))) {
      routing.byKeys(request.part(spec, wanted, taking));
    } else {
      routing.lock(session, spec, wanted, taking);
    }
  }

  /**
   * Receives the result of one attempt to take an element. The router keeps waiting for the result
   * of a pop even after its deadline.
   */
  private final class TakeAttempt implements PendingReply.Follower {
    private final PutBacks.@Nullable Pop pop = blocking.putBacks().track(popForm);

    /**
     * The error for the client if it stops waiting before the result is known; null while the
     * attempt is within its deadline.
     */
    private @Nullable Failure overdue;

    @Override
    public ReplyConsumer consumer() {
      return BlockedCommand.this.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
        return;
      }
      taking = null;
      if (isOver()) {
        if (pop != null) {
          pop.undo(from, offset);
        }
      } else if (!ReplyScan.isNil(from, offset)) {
        deliver(pop, from, offset, length);
      } else if (wokenWith != null) {
        // The entries that woke the XREAD have since been deleted.
        deliver(null, wokenWith, 0, wokenWith.length);
      } else {
        foundNothing();
      }
    }

    /**
     * Called when the attempt has passed its deadline. A client that was already blocked keeps
     * waiting until its own timeout.
     */
    @Override
    public @Nullable ReplySink onOverdue(Failure failure) {
      if (pop == null) {
        onError(failure);
        return null;
      }
      int group =
          switch (Objects.requireNonNull(failure.token())) {
            case OutcomeToken.OfCommand one -> one.group();
            case OutcomeToken.OfTransaction several -> several.groups().getFirst();
          };
      overdue = blocking.late().cancelledError(group, client.state().resp3);
      if (!isOver() && (ending || (!timeout.isRunning() && !isInBurst()))) {
        fail(overdue);
      } else if (!timeout.isRunning()) {
        later(blocking.startQueue().patienceLeft(pendingReply.since), this::failIfTaking);
      }
      return this;
    }

    private void failIfTaking() {
      if (equals(taking) && !timeout.isRunning() && overdue != null) {
        fail(overdue);
      }
    }

    @Override
    public void onError(Failure failure) {
      boolean unknown = failure.isIndeterminate();
      if (pop != null
          && overdue == null
          && failure.token() instanceof OutcomeToken.OfTransaction token) {
        onOverdue(failure);
        blocking.followOutcome(token, this);
        return;
      }
      taking = null;
      if (pop != null && unknown) {
        pop.lost(failure.text());
      } else if (pop != null) {
        pop.end();
      }
      boolean mayRetry =
          failure.isBusy()
              || (overdue != null && !unknown)
              || (failure.is(Failure.Kind.CLUSTERDOWN) && (timeout.hasStarted() || isInBurst()));
      if (isOver()) {
        return;
      }
      if (wokenWith != null && !failure.is(Failure.Kind.WRONGTYPE)) {
        // Deliver the entries that woke the XREAD. A client that retried with $ would miss them.
        deliver(null, wokenWith, 0, wokenWith.length);
      } else if (mayRetry && ending) {
        gotNothing();
      } else if (mayRetry && hasTime() && ++refusals <= REFUSALS_MAX) {
        later(PAUSE_NANOS, () -> take(tried)); // a blocking client can wait
      } else {
        fail(failure);
      }
    }

    @Override
    public boolean isForClient() {
      return pop == null;
    }
  }

  void fail(Failure failure) {
    byte[] line = failure.reply();
    deliver(null, line, 0, line.length);
  }

  private void later(long nanos, Runnable then) {
    loop.later(
        nanos,
        () -> {
          if (!isOver()) {
            then.run();
          }
        });
  }

  private void foundNothing() {
    enter(Phase.WAIT);
    Turn last = tried;
    tried = FIRST;
    refusals = 0;
    setActive(false);
    leaveTakeQueue();
    if (ending) {
      gotNothing();
    } else if (last.at != null && parts.contains(last.at)) {
      last.at.waitOn();
    }
    if (isOver()) {
      return;
    }
    if (!turns.isEmpty()) {
      takeNextTurn();
    } else if (last.withEarlier) {
      take(FIRST); // another client emptied the turn's key; later keys may have elements
    } else if (last.at == null && last.key != null && probes < PROBES_MAX) {
      probe();
    } else if (parts.isEmpty()) {
      await();
      if (isStream() && !isRead() && !awaitsGroup()) {
        // Entries may have arrived before the groups began to watch.
        later(RECHECK_NANOS, this::onWoken);
      }
    }
  }

  /** Called when a group reports that it is this command's turn at a key. */
  void onTurn(BlockedPart at, byte[] key) {
    if (!parts.contains(at)) {
      at.abandon();
      return;
    }
    if (!at.equals(tried.at) && turns.stream().noneMatch(other -> at.equals(other.at))) {
      // A probe does not see an acknowledged transaction whose commit is still in flight. So if the
      // command has not blocked at this group yet, the probe may have missed elements. The turn
      // then also tries the keys that the command lists before this key.
      turns.add(new Turn(at, key, pops() && !at.hasBlocked() && !blocking.isCongested()));
    }
    if (phase == Phase.WAIT) {
      takeNextTurn();
    }
  }

  private void takeNextTurn() {
    if (pops() && numbered == null) {
      take(turns.remove());
    } else {
      queueToTake();
    }
  }

  /**
   * Adds the command to the {@link TakeQueue} of its key, so that its transaction runs after those
   * of the commands that were woken earlier.
   */
  private void queueToTake() {
    if (place == null) {
      KeyCursor keys = new KeyCursor();
      keys.reset(spec, command);
      keys.next();
      place = blocking.takeQueue().place(command.bytes(keys.index()), this::onWoken);
      place.enter();
    }
  }

  private void leaveTakeQueue() {
    if (place != null) {
      place.end();
      place = null;
    }
  }

  private void onWoken() {
    if (phase == Phase.WAIT) {
      take(turns.isEmpty() ? FIRST : turns.remove());
    }
  }

  /** Replies with nil or the error when the wait has ended without an element. */
  void gotNothing() {
    RespWriter writer = new RespWriter(64).protocol(client.state().resp3);
    if (endError == null) {
      writer.nilArray();
    } else {
      writer.error(endError);
    }
    byte[] reply = endError == null && nil != null ? nil : writer.toBytes();
    client.waitedInVain(pendingReply);
    deliver(null, reply, 0, reply.length);
  }

  /**
   * Gives the client its reply. If the client has left, popped elements are put back. If the
   * client's earlier commands have no replies yet, the router keeps the popped elements until they
   * do.
   *
   * @param pop the attempt that has produced the reply; null unless the command is a pop
   */
  void deliver(PutBacks.@Nullable Pop pop, byte[] from, int offset, int length) {
    boolean popped = pop != null && PopForm.hasElements(from, offset);
    boolean connected = popped && client.transport().isConnected();
    if (pop != null && connected && !client.replies().isNext(pendingReply)) {
      byte[] reply = HeldReplies.keep(from, offset, length);
      client.replies().parked().add(length);
      finish(Phase.DELIVER);
      putBack = () -> pop.undo(reply, 0);
      client.blocked().await(this);
      client.afterAll(
          pendingReply,
          () -> {
            client.replies().parked().add(-length);
            if (phase == Phase.DELIVER) {
              deliver(pop, reply, 0, length);
            }
          });
      return;
    }
    finish(Phase.ENDED);
    if (pop != null && popped && !connected) {
      pop.undo(from, offset);
      pendingReply.silent = true; // A connection that is being closed still flushes its replies.
    }
    if (spec.isWrite()) {
      loop.cachedReads().wrote(spec, command);
    }
    client.blocked().answer(pendingReply, from, offset, length);
  }

  /**
   * Whether this is an XREADGROUP, and the cluster version lets nodes wait for new entries of a
   * consumer group. At older versions the router waits for new entries with an XREAD instead.
   */
  private boolean awaitsGroup() {
    return isStream()
        && !isRead()
        && loop.clusterClient().table().map().effectiveVersion()
            >= blocking.awaitGroup.clusterVersion();
  }

  private void await() {
    if (awaitsGroup()) {
      StreamParts.byGroup(spec, command, loop.clusterClient().table())
          .forEach(each -> addPart(blocking.awaitGroup, each));
    } else if (isStream()) {
      RouteTable table = loop.clusterClient().table();
      List<Args> wanted = isRead() ? streams : List.of(StreamParts.forNewEntries(spec, command));
      streams =
          wanted.stream()
              .flatMap(each -> StreamParts.byGroup(blocking.xread, each, table).stream())
              .toList();
      streams.forEach(each -> addPart(blocking.xread, each));
    } else {
      awaitArgsByGroup().forEach(each -> addPart(blocking.await, each));
      if (popForm != null && !isInBurst()) {
        permission.offer(parts);
      }
    }
    for (BlockedPart each : List.copyOf(parts)) {
      if (parts.contains(each)) { // a refusal of an earlier part may have removed this one
        each.send();
      }
    }
  }

  private List<Args> awaitArgsByGroup() {
    return Await.byGroup(spec, command, loop.clusterClient().table());
  }

  private void addPart(CommandSpec row, Args args) {
    parts.add(new BlockedPart(blocking, this, request.with(row, args)));
  }

  /**
   * Handles a group's reply other than a turn: the result of a direct command or XREAD, or an
   * error.
   */
  void onReply(PutBacks.@Nullable Pop pop, byte[] from, int offset, int length) {
    boolean failed = ReplyScan.isError(from, offset);
    boolean isBusy = failed && Failure.ofReply(from, offset).isBusy();
    if (isDirect) {
      deliver(pop, from, offset, length);
    } else if (phase == Phase.TAKE && popForm == null) {
      abandonParts(); // The attempt in flight cannot be undone, so its result is the reply.
    } else if (failed && !isStream() && isInBurst()) {
      abandonParts();
      later(PAUSE_NANOS, this::probeAgain);
    } else if (isBusy && hasTime() && ++refusals <= REFUSALS_MAX) {
      abandonParts();
      later(PAUSE_NANOS, isRead() ? this::await : this::onWoken);
    } else if (failed) {
      deliver(null, from, offset, length);
    } else if (isRead()) {
      // One group's reply may show half a transaction, so all streams are read again.
      readAgain(from, offset, length);
    } else {
      abandonParts();
      queueToTake();
    }
  }

  private void readAgain(byte[] from, int offset, int length) {
    forgetWokenWith();
    if (!client.replies().parked().tryAdd(length)) {
      byte[] error = loop.clusterClient().large().failure(length).reply();
      deliver(null, error, 0, error.length);
      return;
    }
    wokenWith = HeldReplies.keep(from, offset, length);
    session.answered(); // The client gets this reply if the second read fails.
    abandonParts();
    take(FIRST);
  }

  private void forgetWokenWith() {
    if (wokenWith != null) {
      client.replies().parked().add(-wokenWith.length);
      wokenWith = null;
    }
  }

  /** A reply that may have to be put back is needed in one array. */
  ReplyConsumer consumer() {
    return ReplyConsumer.withCopies(pendingReply.consumer().copies(false));
  }

  private void probeAgain() {
    if (phase == Phase.WAIT && parts.isEmpty()) {
      probe();
    }
  }

  private void abandonParts() {
    List<BlockedPart> all = List.copyOf(parts);
    parts.clear();
    turns.clear();
    all.forEach(BlockedPart::abandon);
  }

  /**
   * Resends a part that its group no longer stores. After slot moves, the part's keys may be in
   * several groups.
   */
  void resend(BlockedPart part) {
    if (isDirect) {
      endMove();
    }
    if (!routing.isAcross(part.request().spec(), part.request().args())) {
      part.send();
    } else if (isDirect) {
      finish(Phase.ENDED);
      blocking.restart(request, ending, endError);
    } else {
      abandonParts();
      if (phase == Phase.WAIT) {
        await();
      }
    }
  }

  /** Called when a group has stored a part and parsed the client's timeout, where 0 means none. */
  void onBlocked(long timeoutMillis, byte[] encodedNil) {
    if (!timeout.hasStarted() && timeoutMillis > 0) {
      blocking.afterTimeout(pendingReply.since, timeoutMillis, () -> !isOver(), this::onTimeout);
    }
    if (!timeout.hasStarted() && !isDirect) {
      endUsage = loop.usage().observeBlocked(spec, command);
    }
    if (move == null && spec.across() == Across.MOVE_ELEMENT) {
      move = loop.clients().blockedMoves().add(command, !isDirect); // see MoveChains
    }
    timeout.start();
    client.blocked().foundNothing(true);
    if (isDirect) {
      nil = encodedNil;
      if (ending) {
        client.endWaitIfLeft();
      }
    } else if (parts.stream().allMatch(BlockedPart::hasBlocked)) {
      blocking.startQueue().remove(this);
      if (timeout.onBlockedEverywhere() && !ending) {
        end(null);
      }
    }
  }

  private void onTimeout() {
    boolean isOverdue = taking != null && taking.overdue != null;
    if (probes == 0 || isOverdue || !timeout.defer()) {
      end(null);
    }
  }

  private void endMove() {
    if (move != null) {
      move.end();
      move = null;
    }
  }

  /**
   * Ends the command's wait. An element may already have been taken, so the reply is not always
   * immediate. A direct command gets its reply from its group. A command with an attempt in flight
   * gets the result of that attempt.
   */
  @Override
  public void end(@Nullable String text) {
    if (isOver() || (isDirect && ending)) {
      return;
    }
    if (permission.isAway()) {
      permission.deferEnd(() -> end(text));
      return;
    }
    ending = true;
    endError = text;
    if (isDirect) {
      parts.getFirst().end();
    } else if (phase == Phase.WAIT) {
      gotNothing();
    } else if (taking != null && taking.overdue != null) {
      fail(taking.overdue);
    }
  }

  @Override
  public boolean isPop() {
    return popForm != null;
  }

  @Override
  public boolean hasBlocked() {
    return timeout.hasStarted() && phase != Phase.DELIVER;
  }

  @Override
  public void left() {
    if (phase != Phase.ENDED) {
      finish(Phase.ENDED);
      putBack.run();
    }
  }

  /**
   * Enters {@link Phase#DELIVER} or {@link Phase#ENDED}, cancels the command's waits at the groups,
   * and removes the command from the router's queues.
   */
  private void finish(Phase next) {
    boolean wasOver = isOver();
    enter(next);
    if (wasOver) {
      return;
    }
    blocking.startQueue().remove(this);
    setActive(false);
    if (taking != null && taking.pop != null) {
      taking.pop.abandon();
    }
    blocking.count(-1);
    endUsage.run();
    endMove();
    permission.close();
    abandonParts();
    leaveTakeQueue();
    forgetWokenWith();
  }
}
