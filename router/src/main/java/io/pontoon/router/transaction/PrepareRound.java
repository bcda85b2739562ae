package io.pontoon.router.transaction;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The router's side of the commit protocol, for one attempt of one transaction. The {@link Owner}
 * enlists the groups, and may {@link #lock} keys any number of times. It then has the groups {@link
 * #prepare} their final parts. The transaction is committed exactly when every group has granted
 * its final part. A part that only locks keys does not count. There is no separate commit record.
 *
 * <p>Deadlocks are avoided by ordering the groups by ID. A part may wait for a lock only if no
 * other transaction can be waiting for this transaction in a group with a higher ID. See {@link
 * Order}. Owned by one loop.
 */
@NullMarked
public final class PrepareRound {
  /** The pause before a part or a transaction is sent again. */
  public static final long PAUSE_NANOS = 2_000_000;

  /** The phases of a round. {@link #mayBecome} defines all legal transitions. */
  enum Phase {
    /** No group has been asked. */
    NEW,
    /**
     * Parts are in flight, and at least one of them only locks its keys, so the groups cannot
     * commit.
     */
    LOCKING,
    /** All parts so far are granted, and the groups still cannot commit. */
    LOCKED,
    /**
     * The last parts are in flight. The groups may commit without the router, which therefore
     * cannot abort.
     */
    PREPARING,
    /** All groups have granted their parts, so the transaction must commit. */
    PREPARED,
    /** A group has not granted its part and never will, so the transaction must abort. */
    VETOED,
    COMMITTED,
    ABORTED,
    /** A vote is missing; the groups find the outcome among themselves. */
    IN_DOUBT;

    boolean mayBecome(Phase next) {
      return switch (this) {
        case NEW, LOCKED -> next == LOCKING || next == PREPARING || next == ABORTED;
        case LOCKING -> next == LOCKED || next == VETOED || next == ABORTED || next == IN_DOUBT;
        case PREPARING -> next == PREPARED || next == VETOED || next == IN_DOUBT;
        case PREPARED -> next == COMMITTED;
        case VETOED -> next == ABORTED;
        case COMMITTED, ABORTED, IN_DOUBT -> false;
      };
    }
  }

  /**
   * The order in which groups are sent their parts, and which groups may make a part wait for
   * locks.
   */
  public enum Order {
    /** All groups are asked in parallel. Only the group with the highest ID may wait for locks. */
    PARALLEL,
    /**
     * Like {@link #PARALLEL}, but the largest parts come first if they must be uploaded, so that
     * other groups hold no keys meanwhile.
     */
    LARGEST_FIRST,
    /** The groups are asked one at a time, in ascending order of ID. All may wait for locks. */
    ASCENDING,
    /**
     * All groups are asked in parallel, and none may wait for locks. Every phase after keys were
     * locked uses this order, since waiting could then deadlock: a part may need additional keys,
     * or its group may have released its keys while the router was unreachable.
     */
    NO_WAIT
  }

  /** The transaction for which the round runs. It is not called once the round is over. */
  public interface Owner {
    /** Called when the group's turn has come. */
    PartRequest partFor(int group);

    /** Called before a part of this size is sent or uploaded. */
    default void onSending(int bytes) {}

    /** Called right after the part has joined the group's batch. */
    default void onSent(int group) {}

    /** Called whenever a group has stored a piece of a large part. */
    default void onPieceStored() {}

    /** The timing that receives the times of the votes. */
    default Timing timing() {
      return Timing.NONE;
    }

    /** The approximate size of the group's part. */
    default int bytesFor(int group) {
      return 0;
    }

    /**
     * Called when a group has granted its part. {@code replies} is the array of replies to the
     * part's commands. While locking, the owner may abort.
     */
    void onGranted(int group, byte[] replies);

    /** Called when a group has vetoed its part. Must call {@link #abort}. */
    void onVeto(int group, Veto veto);

    /**
     * Called when a group's vote is unknown. Must call {@link #resolve} or, while locking, {@link
     * #abort}.
     */
    void onNoVote(int group, Failure failure);

    /** The account that counts the groups' replies; null if they are always short. */
    default @Nullable HeldReplies account() {
      return null;
    }

    /**
     * Called instead of {@link #onNoVote} when a group has answered, but the router has no heap for
     * its replies. {@code refusal} says that nothing was executed.
     */
    default void onRepliesRefused(int group, Failure refusal) {
      onNoVote(group, refusal);
    }

    /** The last call, when the round is committed, aborted or in doubt. */
    default void onOver() {}

    /** Whether the round resends a part that its group has refused because slots have moved. */
    default boolean repeatsMovedPart() {
      return false;
    }
  }

  private final TransactionContext context;
  private final Endings endings;
  private final Owner owner;
  private final long slotsEpoch;

  /**
   * For each participating group, an index of that group's log. The index was taken before any
   * other group learned that the group participates.
   *
   * <p>Another group's leader may make the group abort the transaction before the group's part is
   * even sent. By this index the group can refuse the late part, even after it has forgotten the
   * abort.
   */
  private final TreeMap<Integer, Long> known = new TreeMap<>();

  /** The groups that may hold keys for the transaction. */
  private final TreeSet<Integer> asked = new TreeSet<>();

  /**
   * The groups yet to be asked in this phase. Each wave is sent when the previous one is granted.
   */
  private final ArrayDeque<List<Integer>> waves = new ArrayDeque<>();

  private Phase phase = Phase.NEW;
  private Order order = Order.PARALLEL;
  private Runnable allGranted = () -> {};

  /** The keys and commands in the parts of the current wave. */
  private long wordsSent;

  /** The number of outstanding votes in the current wave. */
  private int missing;

  /**
   * The number of votes that nodes hold because they are long. The next wave does not wait for
   * them, so that the heap for all of them can be reserved at once.
   */
  private int unfetched;

  /** The number by which the groups know the transaction; 0 until the first group is asked. */
  private long number;

  /**
   * Whether the round began by locking keys. If so, a group that vetoes a later part may still hold
   * those locks.
   */
  private boolean hasLocked;

  public PrepareRound(Endings endings, Owner owner) {
    this.context = endings.context();
    this.endings = endings;
    this.owner = owner;
    this.slotsEpoch = context.routes().slotsEpoch();
  }

  private void enter(Phase next) {
    if (!phase.mayBecome(next)) {
      throw new IllegalStateException(
          "transaction " + number + " cannot go from " + phase + " to " + next);
    }
    phase = next;
    endings.context().loop.transactionMeters().entered(next);
    if (next == Phase.ABORTED || next == Phase.IN_DOUBT) {
      releaseAccount();
    }
    if (isOver()) {
      owner.onOver();
    }
  }

  private void releaseAccount() {
    HeldReplies account = owner.account();
    if (account != null) {
      account.release();
    }
  }

  public boolean isOver() {
    return phase == Phase.COMMITTED || phase == Phase.ABORTED || phase == Phase.IN_DOUBT;
  }

  /**
   * Whether the final parts are in flight. Only the groups' votes can then decide the transaction.
   */
  public boolean isPreparing() {
    return phase == Phase.PREPARING;
  }

  /** Whether any group may hold keys for the transaction. */
  public boolean holdsKeys() {
    return !asked.isEmpty();
  }

  /** The number by which the groups know the transaction; 0 until the first group is asked. */
  public long number() {
    return number;
  }

  /** Makes the group a participant. Parts name the participants enlisted so far. */
  public void enlist(int group) {
    GroupLink link = context.link(group);
    known.putIfAbsent(group, link == null ? 0 : link.knownIndex());
  }

  /** The participants, ascending. */
  public List<Integer> groups() {
    return List.copyOf(known.keySet());
  }

  /**
   * Sends all participants their parts, at least one of which only locks its keys, so that the
   * transaction cannot commit yet. Runs {@code granted} when all parts are granted.
   */
  public void lock(Order how, Runnable granted) {
    enter(Phase.LOCKING);
    hasLocked = true;
    ask(groups(), how, granted);
  }

  /**
   * Sends these participants their final parts; all other participants must have granted theirs.
   * {@code granted} runs when all are granted, and must commit.
   */
  public void prepare(List<Integer> groups, Order how, Runnable granted) {
    enter(Phase.PREPARING);
    ask(groups, how, granted);
  }

  private void ask(List<Integer> groups, Order how, Runnable granted) {
    order = how;
    allGranted = granted;
    switch (how) {
      case ASCENDING -> groups.forEach(group -> waves.add(List.of(group)));
      case LARGEST_FIRST -> {
        int largest = groups.stream().mapToInt(owner::bytesFor).max().orElse(0);
        Predicate<Integer> isSlow =
            group -> largest > ClientBatch.COMMAND_MAX && owner.bytesFor(group) > largest / 2;
        waves.add(groups.stream().filter(isSlow).toList());
        waves.add(groups.stream().filter(isSlow.negate()).toList());
      }
      case PARALLEL, NO_WAIT -> waves.add(groups);
    }
    waves.removeIf(List::isEmpty);
    if (holdsKeys() || groups.size() < 2 || groups.stream().noneMatch(context::lacksUsableLeader)) {
      askNextWave();
    } else {
      awaitLeaders(groups.stream().filter(context::lacksUsableLeader).toList());
    }
  }

  private void awaitLeaders(List<Integer> doubtful) {
    Runnable answered =
        () -> {
          if (!isOver()) {
            askNextWave();
          }
        };
    BiConsumer<Integer, Veto> failed =
        (group, veto) -> {
          if (!isOver()) {
            vetoed(group, veto);
          }
        };
    new LeaderWait(endings, owner::timing, answered, failed).start(doubtful);
  }

  private void askNextWave() {
    List<Integer> wave = waves.poll();
    HeldReplies account = owner.account();
    if (account != null) {
      account.awaitsParts(wave != null);
    }
    if (wave != null) {
      missing = wave.size();
      wordsSent = 0;
      wave.forEach(this::send);
      context.allowTime(wave, wordsSent);
    } else if (unfetched == 0) {
      enter(phase == Phase.LOCKING ? Phase.LOCKED : Phase.PREPARED);
      allGranted.run();
    }
  }

  private boolean mayWait(int group) {
    return switch (order) {
      case PARALLEL, LARGEST_FIRST -> group == known.lastKey();
      case ASCENDING -> true;
      case NO_WAIT -> false;
    };
  }

  private void send(int group) {
    if (isOver()) {
      return; // an earlier part of the wave could not be sent
    }
    PartRequest part = owner.partFor(group);
    boolean locksGroup =
        (part.flags() & PartHeader.ALL_KEYS) != 0 && (phase == Phase.LOCKING || !hasLocked);
    if (locksGroup && context.routes().slotsEpoch() != slotsEpoch) {
      vetoed(group, new Veto.Outdated());
      return;
    }
    number = number == 0 ? endings.open() : number;
    asked.add(group);
    assert !mayWait(group) || group == asked.last() : "a part may wait below a locked group";
    GroupLink link = context.link(group);
    if (link == null) {
      vetoed(group, new Veto.NoGroup());
      return;
    }
    List<byte[]> keys = new ArrayList<>(part.locks());
    keys.addAll(part.watched());
    part.commands().write(context.compound, header(group, part).encode(), keys, context.args);
    wordsSent += context.args.count();
    owner.onSending(CommandCodec.sizeBound(context.args));
    boolean isUpload = context.loop.clusterClient().transfers().isSplit(context.args);
    if (!context.send(link, context.compound.part(), part.resp3(), context.args, new Vote(group))) {
      vetoed(group, new Veto.QueueFull());
    } else if (!isUpload) {
      owner.onSent(group);
    }
  }

  private PartHeader header(int group, PartRequest part) {
    int flags = part.flags() | (mayWait(group) ? PartHeader.WAITS : 0);
    if (part.commands().changesReadKeys()) {
      flags |= PartHeader.EXCLUSIVE;
    }
    long index = Objects.requireNonNull(known.get(group));
    return new PartHeader(flags, endings.self(), number, index, part.watches(), groups());
  }

  private void granted(int group, byte[] replies, boolean wasHeld) {
    owner.onGranted(group, replies);
    unfetched -= wasHeld ? 1 : 0;
    missing -= wasHeld ? 0 : 1;
    if (!isOver() && missing == 0) {
      askNextWave();
    }
  }

  private void vetoed(int group, Veto veto) {
    if (veto instanceof Veto.Refused(Refusal why)
        && why == Refusal.MOVED
        && owner.repeatsMovedPart()) {
      context.loop.later(PAUSE_NANOS, () -> send(group));
      return;
    }
    enter(Phase.VETOED);
    if (!hasLocked) {
      asked.remove(group);
    }
    owner.onVeto(group, veto);
  }

  /**
   * Commits; {@code answer} replies to the clients.
   *
   * @param events null while keyspace events are off
   */
  public void commit(@Nullable EventOrder events, Runnable answer) {
    enter(Phase.COMMITTED);
    Runnable counted =
        () -> {
          answer.run();
          releaseAccount();
        };
    if (number == 0) {
      counted.run();
    } else {
      endings.commitSoon(number, List.copyOf(asked), events, counted);
    }
  }

  /**
   * Commits a transaction whose commands the groups execute only at the commit. {@code listener}
   * receives the groups' replies, and must release the owner's account.
   */
  void commitForReplies(@Nullable EventOrder events, Endings.Listener listener) {
    enter(Phase.COMMITTED);
    endings.commit(number, List.copyOf(asked), events, listener);
  }

  /** Tells the groups to do nothing and to release the keys. */
  public void abort() {
    enter(Phase.ABORTED);
    if (number != 0) {
      endings.abort(number, List.copyOf(asked));
    }
  }

  /** Tells the groups to find out among themselves whether all have granted their parts. */
  public void resolve() {
    enter(Phase.IN_DOUBT);
    endings.resolve(number, List.copyOf(asked));
  }

  /**
   * The error for a client of a transaction in doubt, with the token to query its outcome.
   *
   * @param cause as passed to {@link Owner#onNoVote}
   * @param recipe see {@link TransactionParts#recipe}
   */
  public Failure inDoubt(Failure cause, boolean resp3, byte[] recipe) {
    List<Long> indexes = List.copyOf(known.values());
    return new OutcomeToken.OfTransaction(resp3, endings.self(), number, groups(), indexes, recipe)
        .error(context.loop.clusterClient().outcomeKey(), cause.detail());
  }

  /** A group's reply to its part. */
  private final class Vote implements ReplySink, ReplyConsumer {
    private final int group;
    private boolean isHeld;

    Vote(int group) {
      this.group = group;
    }

    @Override
    public Timing timing() {
      return owner.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return this;
    }

    @Override
    public @Nullable HeldReplies account() {
      return owner.account();
    }

    @Override
    public void onHeldByNode() {
      if (!isOver() && !isHeld) {
        isHeld = true;
        unfetched++;
        if (--missing == 0) {
          askNextWave();
        }
      }
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (isOver()) {
        return;
      }
      Veto veto = Veto.in(from, offset, length);
      HeldReplies account = owner.account();
      if (veto == null) {
        Failure refusal = account == null ? null : account.add(length);
        if (refusal == null) {
          granted(group, HeldReplies.keep(from, offset, length), isHeld);
        } else {
          owner.onRepliesRefused(group, refusal);
        }
      } else if (isHeld && veto instanceof Veto.Rejected(Failure lost) && lost.isIndeterminate()) {
        onError(lost);
      } else {
        vetoed(group, veto);
      }
    }

    @Override
    public void onError(Failure failure) {
      if (isOver()) {
        return;
      }
      HeldReplies account = owner.account();
      Failure refusal = isHeld && account != null ? account.refusal() : null;
      if (refusal != null) {
        owner.onRepliesRefused(group, refusal);
      } else if (isHeld || failure.isIndeterminate()) { // A vote that was held may be a grant.
        owner.onNoVote(group, failure);
      } else {
        vetoed(group, new Veto.Failed(failure));
      }
    }

    @Override
    public void onPieceStored() {
      owner.onPieceStored();
    }

    @Override
    public boolean isCancelled() {
      return isOver();
    }

    @Override
    public void onMoved() {
      if (!isOver()) {
        vetoed(group, new Veto.Refused(Refusal.MOVED));
      }
    }
  }
}
