package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyScan;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.BlockedMoves;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.KeySplit;
import io.pontoon.router.scatter.ScatterGather;
import io.pontoon.router.scatter.StreamParts;
import io.pontoon.router.transaction.transfer.ElementPlan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/**
 * One client's command that may wait for keys of several groups. It is tried as a transaction; when
 * there is nothing for it, it waits in the queue of each key. A group tells it when it is its turn
 * at a key, and then it takes what is there. If somebody else was quicker, it keeps its places.
 */
final class BlockedAcross implements BlockedClient.Waiting, StartQueue.Starter {
  private static final long AGAIN_NANOS = 10_000_000;
  private static final int REFUSALS_MAX = 20;
  private static final int LOOKS_MAX = 8;
  private static final long PAUSE_NANOS = 50_000_000;

  /** A key at which it is the command's turn; null for all of them together. */
  private record Turn(BlockingCommands.Call at, byte[] key) {}

  private static final Turn FIRST = new Turn(null, null);

  private final BlockingCommands blocking;
  private final RouterLoop loop;
  private final Routing routing;

  private final CommandSpec await;
  private final CommandSpec xread;
  private final CommandSpec awaitGroup;
  private final Request request;
  private final ClientContext client;
  private final ClientSession session;
  private final CommandSpec spec;
  private final Args command;

  /** Carries it out as a numbered write, perhaps with one key alone; null when it is none. */
  private final BiConsumer<Args, ReplySink> numbered;

  private final PendingReply pendingReply;

  /** Null unless what it takes must be put back when its client cannot be answered. */
  private final PopForm popForm;

  /** What waits in the groups. */
  private final List<BlockingCommands.Call> calls = new ArrayList<>();

  private final ArrayDeque<Turn> turns = new ArrayDeque<>();

  /** The XREAD of each group, in which its call replaces {@code $} by the id that it stood for. */
  private List<Args> streams;

  /** What is being tried just now; null for nothing. */
  private Turn tried;

  /** The attempt to take something that is in flight; null for none. */
  private Taken taking;

  /** Its place among the commands that take by a transaction; null for none. */
  private TakeQueue.Place place;

  private boolean over;
  private boolean timed;

  /** The reply to a client that waits no longer, unless it gets something after all. */
  private byte[] end;

  private int looks;

  /** Null unless it is a move that has blocked. */
  private BlockedMoves.Move move;

  /** Stops counting this client as a use of its keys. */
  private Runnable endUsage = () -> {};

  /** See {@link BlockingCommands#countActivePops}. */
  private boolean active;

  /** How often in a row a group had too much to do. */
  private int refusals;

  BlockedAcross(
      CommandTable table,
      BlockingCommands blocking,
      Routing routing,
      Request own,
      BiConsumer<Args, ReplySink> numbered) {
    this.await = table.internal("await");
    this.awaitGroup = table.internal("await_group");
    this.xread = table.find("xread");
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
    // A numbered write's reply stays in its session, where the client can ask for it again.
    this.popForm = numbered == null ? PopForm.of(spec, command, session.database()) : null;
  }

  void begin() {
    blocking.count(1);
    if (isRead() && StreamParts.wantsOnlyNew(spec, command)) {
      await();
    } else if (isStream() || numbered != null || !ElementPlan.isWellFormed(spec, command)) {
      take(FIRST);
    } else {
      tried = FIRST;
      blocking.startQueue().add(this);
    }
  }

  @Override
  public void start() {
    look();
  }

  @Override
  public void refuse() {
    fail(
        Failure.of(
            "CLUSTERDOWN The cluster is down: its groups did not answer within the deadline; not"
                + " executed"));
  }

  /** Most find nothing at first, and for that no key need be locked. */
  private void look() {
    tried = FIRST;
    looks++;
    setActive(popForm != null);
    ScatterGather looking = new ScatterGather().observe(this::failIfLate);
    ClientSession strong = client.session(Consistency.STRONG);
    for (Args question : questions()) {
      routing.byKeys(
          new Request(
              client, strong, await, question, client.partOf(pendingReply, looking.nextPart())));
    }
    looking.gatherAll(this::looked);
  }

  private void setActive(boolean now) {
    blocking.countActivePops((now ? 1 : 0) - (active ? 1 : 0));
    active = now;
  }

  private void failIfLate(byte[] reply) {
    if (ReplyScan.isError(reply, 0) && !over && !hasTime()) {
      reply(reply, 0, reply.length);
    }
  }

  /** The groups have said whether there is anything that is not left to others. */
  private void looked(byte[][] replies) {
    if (over) {
      return;
    }
    List<byte[]> found = new ArrayList<>();
    boolean failed = false; // then the command will tell, too
    for (byte[] reply : replies) {
      if (reply.length == 0 || ReplyScan.isError(reply, 0)) {
        failed = true;
      } else if (reply[0] == '$') {
        found.add(keyIn(reply, 0, reply.length));
      }
    }
    if (failed && isInBurst()) {
      later(PAUSE_NANOS, this::look);
    } else if (!failed && found.isEmpty()) {
      foundNothing();
    } else if (!failed && popForm != null && blocking.isCongested()) {
      take(new Turn(null, firstOf(found)));
    } else {
      take(FIRST);
    }
  }

  private byte[] firstOf(List<byte[]> found) {
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, command); keys.next(); ) {
      byte[] key = command.bytes(keys.index());
      if (found.stream().anyMatch(each -> Arrays.equals(each, key))) {
        return key;
      }
    }
    throw new IllegalStateException("a group has named a key that it was not asked for");
  }

  /** The key in a group's reply to {@code await}. */
  private static byte[] keyIn(byte[] from, int offset, int length) {
    return Arrays.copyOfRange(from, ReplyScan.afterLine(from, offset), offset + length - 2);
  }

  /** The keys from which it takes, by group. */
  private SortedMap<Integer, List<byte[]>> sources() {
    List<byte[]> names = new ArrayList<>();
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, command); keys.next() && (pops() || keys.index() == 0); ) {
      names.add(command.bytes(keys.index()));
    }
    return KeySplit.byGroup(names, loop.clusterClient().table());
  }

  /** Until it waits at a group it has the deadline of any command, and from then on its timeout. */
  private boolean hasTime() {
    return timed
        || loop.now() - pendingReply.since < loop.clusterClient().deadline()
        || isInBurst();
  }

  /** Whether it is one of very many that start at once: then it retries what has timed out. */
  private boolean isInBurst() {
    return blocking.startQueue().patienceLeft(pendingReply.since) > 0;
  }

  private boolean isRead() {
    return spec == xread;
  }

  private boolean isStream() {
    return spec.across() == Across.STREAMS;
  }

  /** Whether it pops from one of its keys, and not from one to another. */
  private boolean pops() {
    return spec.across() == Across.POP;
  }

  private void take(Turn turn) {
    tried = turn;
    boolean one = turn.key() != null && pops(); // that key alone, as in Redis: its group has it
    Args wanted = one ? ElementPlan.only(spec, command, turn.key()) : command;
    taking = new Taken();
    if (numbered != null) {
      numbered.accept(wanted, taking);
    } else if (one || isRead()) {
      routing.byKeys(request.part(spec, wanted, taking));
    } else {
      routing.lock(session, spec, command, taking);
    }
  }

  /** What it has got, or that there was nothing. A pop is followed until its result is known. */
  private final class Taken implements PendingReply.Follower {
    private final PutBacks.Pop pop = blocking.putBacks().track(popForm);

    /** The error for a client that stops waiting before the result is known; null if on time. */
    private Failure overdue;

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
        return;
      }
      taking = null;
      if (over) {
        if (pop != null) {
          pop.undo(from, offset);
        }
      } else if (ReplyScan.isNil(from, offset)) {
        foundNothing();
      } else {
        left();
        HeldPop.answer(client, pendingReply, pop, from, offset, length);
      }
    }

    /** A client that has been waiting goes on waiting until its own timeout. */
    @Override
    public ReplySink onOverdue(Failure failure) {
      if (pop == null) {
        onError(failure);
        return null;
      }
      int group =
          switch (failure.token()) {
            case OutcomeToken.OfCommand one -> one.group();
            case OutcomeToken.OfTransaction several -> several.groups().getFirst();
          };
      overdue = blocking.late().cancelledError(group, client.state().resp3);
      if (!over && (end != null || !timed && !isInBurst())) {
        fail(overdue);
      } else if (!timed) {
        later(blocking.startQueue().patienceLeft(pendingReply.since), this::failIfTaking);
      }
      return this;
    }

    private void failIfTaking() {
      if (equals(taking) && !timed) {
        fail(overdue);
      }
    }

    @Override
    public void onError(Failure failure) {
      boolean unknown = failure.isIndeterminate();
      if (pop != null
          && overdue == null
          && failure.token() instanceof OutcomeToken.OfTransaction token) {
        blocking.followOutcome(token, onOverdue(failure));
        return;
      }
      taking = null;
      if (pop != null && unknown) {
        pop.lost(failure.text());
      } else if (pop != null) {
        pop.end();
      }
      boolean mayRetry =
          failure.is(Failure.Kind.BUSY)
              || overdue != null && !unknown
              || failure.is(Failure.Kind.CLUSTERDOWN) && (timed || isInBurst());
      if (over) {
        return;
      }
      if (mayRetry && end != null) {
        gotNothing();
      } else if (mayRetry && hasTime() && ++refusals <= REFUSALS_MAX) {
        later(PAUSE_NANOS, () -> take(tried)); // whoever waits has time
      } else {
        fail(failure);
      }
    }

    @Override
    public boolean isForClient() {
      return pop == null;
    }
  }

  private void fail(Failure failure) {
    byte[] line = failure.reply();
    reply(line, 0, line.length);
  }

  private void later(long nanos, Runnable then) {
    loop.later(
        nanos,
        () -> {
          if (!over) {
            then.run();
          }
        });
  }

  private void foundNothing() {
    Turn last = tried;
    tried = null;
    refusals = 0;
    setActive(false);
    leaveTakeQueue();
    if (end != null) {
      gotNothing();
      return;
    }
    if (calls.contains(last.at())) {
      last.at().waitOn();
    }
    if (!turns.isEmpty()) {
      takeNextTurn();
    } else if (last.at() == null && last.key() != null && looks < LOOKS_MAX) {
      look(); // another client has emptied that key, but perhaps not the later ones
    } else if (calls.isEmpty()) {
      await();
      if (isStream() && !isRead() && !awaitsGroup()) {
        // Something may have come before the groups began to watch.
        later(AGAIN_NANOS, this::wakened);
      }
    }
  }

  /** It is the command's turn at a key. */
  void isTurn(BlockingCommands.Call at, byte[] from, int offset, int length) {
    if (over || !calls.contains(at)) {
      at.left();
      return;
    }
    Turn turn = new Turn(at, keyIn(from, offset, length));
    if ((tried == null || tried.at() != at)
        && turns.stream().noneMatch(other -> other.at() == at)) {
      turns.add(turn);
    }
    if (tried == null) {
      takeNextTurn();
    }
  }

  private void takeNextTurn() {
    if (pops() && numbered == null) {
      take(turns.poll());
    } else {
      queueToTake();
    }
  }

  /** Takes by a transaction, when the commands that were woken before it have done so. */
  private void queueToTake() {
    if (place == null) {
      KeyCursor keys = new KeyCursor();
      keys.reset(spec, command);
      keys.next();
      place = blocking.takeQueue().place(command.bytes(keys.index()), this::wakened);
      place.enter();
    }
  }

  private void leaveTakeQueue() {
    if (place != null) {
      place.end();
      place = null;
    }
  }

  private void wakened() {
    if (!over && tried == null) {
      take(turns.isEmpty() ? FIRST : turns.poll());
    }
  }

  private void gotNothing() {
    client.waitedInVain(pendingReply);
    reply(end, 0, end.length);
  }

  private void reply(byte[] from, int offset, int length) {
    left();
    client.blocked().answer(pendingReply, from, offset, length);
  }

  /**
   * Whether it is an XREADGROUP for which the groups can wait; older ones wait for new entries, by
   * XREAD.
   */
  private boolean awaitsGroup() {
    return isStream()
        && !isRead()
        && loop.clusterClient().table().map().version() >= awaitGroup.clusterVersion();
  }

  private void await() {
    if (awaitsGroup()) {
      StreamParts.byGroup(spec, command, loop.clusterClient().table())
          .forEach(each -> call(awaitGroup, each));
    } else if (isStream()) {
      RouteTable table = loop.clusterClient().table();
      List<Args> wanted = isRead() ? streams : List.of(StreamParts.forNewEntries(spec, command));
      streams =
          wanted.stream()
              .flatMap(each -> StreamParts.byGroup(xread, each, table).stream())
              .toList();
      streams.forEach(each -> call(xread, each));
    } else {
      questions().forEach(each -> call(await, each));
    }
    for (BlockingCommands.Call each : List.copyOf(calls)) {
      if (calls.contains(each)) { // the one before may have been refused
        each.send();
      }
    }
  }

  /** What each group is asked for: its keys, the type that they are to hold, and the timeout. */
  private List<Args> questions() {
    boolean first = spec.countsKeys();
    byte[] timeout = command.bytes(first ? 0 : command.count() - 1);
    byte[] type =
        (spec.group().equals("list") ? "list" : "zset").getBytes(StandardCharsets.US_ASCII);
    List<Args> questions = new ArrayList<>();
    for (List<byte[]> its : sources().values()) {
      List<byte[]> words = new ArrayList<>(its);
      words.addFirst(type);
      words.add(timeout);
      questions.add(Args.of(words));
    }
    return questions;
  }

  private void call(CommandSpec row, Args args) {
    calls.add(blocking.call(request.part(row, args, new Heard()), this));
  }

  /** The reply of one group to what does not wait for a turn: XREAD, or an error. */
  private final class Heard implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (over || calls.isEmpty()) {
        return; // another group was first
      }
      boolean isBusy =
          ReplyScan.isError(from, offset) && Failure.ofReply(from, offset).is(Failure.Kind.BUSY);
      if (ReplyScan.isError(from, offset) && !isStream() && isInBurst()) {
        leave();
        later(PAUSE_NANOS, this::lookAgain);
      } else if (isBusy && hasTime() && ++refusals <= REFUSALS_MAX) {
        leave();
        later(PAUSE_NANOS, this::again);
      } else if (isRead() || ReplyScan.isError(from, offset)) {
        reply(from, offset, length);
      } else {
        leave();
        queueToTake();
      }
    }

    private void lookAgain() {
      if (tried == null && calls.isEmpty()) {
        look();
      }
    }

    private void again() {
      if (isRead()) {
        await();
      } else {
        wakened();
      }
    }

    @Override
    public void onError(Failure failure) {
      byte[] line = failure.reply();
      onReply(line, 0, line.length);
    }
  }

  private void leave() {
    List<BlockingCommands.Call> all = List.copyOf(calls);
    calls.clear();
    turns.clear();
    all.forEach(BlockingCommands.Call::left);
  }

  /** One group had several of the keys, and now they are in more. */
  void keysHaveMoved() {
    leave();
    if (tried == null) {
      await();
    }
  }

  /** A group has told for how long the client wants to wait; 0: without end. */
  void waits(long timeoutMillis) {
    if (!timed && timeoutMillis > 0) {
      blocking.afterTimeout(pendingReply.since, timeoutMillis, () -> !over, () -> end(null));
    }
    if (!timed && !over) {
      endUsage = loop.usage().observeBlocked(spec, command);
      move = blocking.addIfMove(spec, command, true);
    }
    timed = true;
    if (calls.stream().allMatch(BlockingCommands.Call::hasBlocked)) {
      blocking.startQueue().remove(this);
    }
  }

  /** While it tries to take something, that decides: it may have it already. */
  @Override
  public void end(String text) {
    RespWriter nil = new RespWriter(64).protocol(client.state().resp3);
    if (text == null) {
      nil.nilArray();
    } else {
      nil.error(text);
    }
    end = nil.toBytes();
    if (tried == null && !over) {
      gotNothing();
    } else if (taking != null && taking.overdue != null && !over) {
      fail(taking.overdue);
    }
  }

  @Override
  public boolean isPop() {
    return popForm != null;
  }

  @Override
  public boolean hasBlocked() {
    return timed;
  }

  @Override
  public void left() {
    if (!over) {
      over = true;
      blocking.startQueue().remove(this);
      setActive(false);
      if (taking != null && taking.pop != null) {
        taking.pop.abandon();
      }
      blocking.count(-1);
      endUsage.run();
      if (move != null) {
        move.end();
      }
      leave();
      leaveTakeQueue();
    }
  }
}
