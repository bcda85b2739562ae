package io.pontoon.node.replica;

import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.migration.KeyChangeListener;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotCopy;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.migration.SlotReply;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.transaction.Transactions;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a group's leader does to migrate slots from or to this group, as the cluster map says. All
 * state that matters is in the logs of the two groups; the state here is lost with the leader, and
 * the next one starts again.
 */
public final class SlotMigrations implements KeyChangeListener {
  private static final long AGAIN_NANOS = 500_000_000;

  /** How long one request of a backup delays freezes; the pause ends even if its router dies. */
  private static final long PAUSE_NANOS = 2_000_000_000;

  /** The same for a refused FLUSHALL or DBSIZE, which would otherwise wait for the last slot. */
  private static final long ALL_KEYS_PAUSE_NANOS = 500_000_000;

  /** A resent piece is not proposed again this soon; under load the copies would fill the log. */
  static final long PROPOSED_NANOS = 3_000_000_000L;

  /** In this time a new group elects a leader, and gets the definitions of the search indexes. */
  private static final long NEW_GROUP_NANOS = 2_000_000_000;

  private static final int HOPS_MAX = 3;
  private static final long NEVER = Long.MIN_VALUE;

  private final Replica replica;
  private final ReplicaHost host;
  private final Proposals proposals;

  /** Slots that this group is giving away, by slot. */
  private final TreeMap<Integer, Giving> giving = new TreeMap<>();

  /** The pieces that were proposed but are not applied yet, by slot. */
  private final TreeMap<Integer, Proposed> sources = new TreeMap<>();

  /** By slot: replies that wait until its copy is indexed. Its source serves it meanwhile. */
  private final TreeMap<Integer, Runnable> unindexed = new TreeMap<>();

  private record Proposed(int source, long attempt, int number, long at) {}

  /** Last pieces that wait for a transaction, by slot; see {@link #mustHold}. */
  private final TreeMap<Integer, Held> held = new TreeMap<>();

  /** {@code holders}: the transactions that it waits for; null while they are not known. */
  private record Held(int source, SlotChange.Piece piece, List<Transactions.Id> holders) {}

  private Set<SlotMove> moves = Set.of();

  /** Whether {@link #giving} may have moves that the map no longer shows. */
  private boolean hasNewMoves;

  private ClusterMap map;
  private long attempts;
  private long pausedUntil = NEVER;
  private long newGroupUntil = NEVER;
  private long goneAt = Long.MIN_VALUE;

  /** A slot being given away, and the node that its pieces are sent to. */
  private static final class Giving {
    final SlotCopy copy;
    int node;
    int asked;

    /**
     * Leader hints followed since the last one that was right: two outdated nodes must not redirect
     * us to and fro for ever.
     */
    int hops;

    /** Whether the node came from another one's hint and has not been tried yet. */
    boolean hinted;

    long frozenAt = NEVER;

    Giving(SlotCopy copy) {
      this.copy = copy;
    }
  }

  SlotMigrations(Replica replica, ReplicaHost host, Proposals proposals) {
    this.replica = replica;
    this.host = host;
    this.proposals = proposals;
  }

  /** The slots of the replica's current state machine; null in the meta group. */
  public SlotStateMachine slots() {
    return replica.machine() instanceof KeyspaceStateMachine keyspace ? keyspace.slots() : null;
  }

  /** The replica has a new state machine. */
  void follow(StateMachine machine) {
    if (machine instanceof KeyspaceStateMachine keyspace) {
      keyspace.onSlotChange(this::applied);
    }
  }

  /** The map has changed. */
  public void follow(ClusterMap changed) {
    if (map != null && changed.groups().getLast().id() > map.groups().getLast().id()) {
      newGroupUntil = host.monotonicNanos() + NEW_GROUP_NANOS;
    }
    map = changed;
    Set<SlotMove> mine = new LinkedHashSet<>();
    for (SlotMove move : changed.moves()) {
      if (move.from() == replica.group()) {
        mine.add(move);
      }
    }
    moves = mine;
    hasNewMoves = true;
    goneAt = Long.MIN_VALUE;
  }

  /** The newest map; null before the first. */
  ClusterMap map() {
    return map;
  }

  /** What tells the group which slots it was founded with; null unless it should be proposed. */
  SlotChange.Confirm confirmation() {
    if (map == null
        || map.version() < ClusterVersion.GROUP_SCRIPTS
        || !replica.leads()
        || slots() == null
        || !slots().table().needsConfirmation()) {
      return null;
    }
    BitSet own = new BitSet(Slots.COUNT);
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      own.set(slot, map.slots().of(slot) == replica.group());
    }
    return new SlotChange.Confirm(own.toByteArray());
  }

  /** Whether there is work that hibernation must not interrupt. */
  public boolean isBusy() {
    return !moves.isEmpty()
        || slots() != null
            && !(slots().table().outgoing().isEmpty() && slots().table().incoming().isEmpty());
  }

  /** Whether this leader is copying the slot to another group. */
  boolean isLeaving(int slot) {
    return !giving.isEmpty() && giving.containsKey(slot);
  }

  /** Whether writes must wait, because they change a slot faster than it is copied. */
  boolean throttlesWrites() {
    if (giving.isEmpty() || pausedUntil != NEVER) {
      return false;
    }
    for (Giving each : giving.values()) {
      if (each.copy.isOutrun(replica.now())) {
        return true;
      }
    }
    return false;
  }

  /** The slots that this leader is copying; for status reports. */
  public List<ReplicaStatus.Copy> copies() {
    if (!replica.leads()) {
      return List.of(); // its state machine may have been replaced
    }
    return giving.values().stream()
        .map(each ->
            new ReplicaStatus.Copy(
                each.copy.move().slot(), each.copy.slotKeys(), each.copy.percent()))
        .toList();
  }

  /**
   * Freezes no further slot for a short time, so that a backup or a transaction can lock its keys.
   * Copying goes on, and frozen slots are handed over. Returns whether this replica leads and
   * nothing is frozen.
   */
  public boolean pause(long now) {
    pausedUntil = now + PAUSE_NANOS; // A follower keeps the pause if it becomes the leader.
    SlotStateMachine slots = slots();
    if (slots == null || !replica.leads()) {
      return false;
    }

    return !slots.table().mustCheck(Long.MAX_VALUE) && !slots.rules().isDraining();
  }

  /** Ends a {@link #pause} early. */
  public void resume() {
    if (pausedUntil != NEVER) {
      pausedUntil = NEVER;
      giving.values().forEach(each -> each.copy.look());
    }
  }

  /** Continues all migrations as far as possible. */
  void advance() {
    SlotStateMachine slots = slots();
    if (slots == null || map == null || !replica.leads()) {
      stop();
      return;
    }
    if (!held.isEmpty()) {
      List.copyOf(held.values()).forEach(this::retry);
    }
    if (!unindexed.isEmpty()) {
      unindexed.keySet().stream()
          .filter(slot -> !replica.search().isIndexing(slot))
          .toList()
          .forEach(slot -> unindexed.remove(slot).run());
    }
    if (slots.takeRefusedAllKeys()) {
      pausedUntil = Math.max(pausedUntil, replica.now() + ALL_KEYS_PAUSE_NANOS);
    } else if (replica.now() > pausedUntil) {
      resume();
    }
    if (moves.isEmpty() && giving.isEmpty() && slots.table().outgoing().isEmpty()) {
      return;
    }
    // A wave has hundreds of moves, which most cycles need not compare.
    if (hasNewMoves) {
      dropEnded();
    }
    // Queries would wait for a slot that a group has taken before it knew the indexes.
    boolean isTooEarly = replica.now() < newGroupUntil && replica.search().hasIndexes();
    if (giving.size() < moves.size() && !isTooEarly) {
      begin(slots);
    }
    slots.watch(giving.isEmpty() ? null : this);
    for (Giving each : giving.values()) {
      if (!replica.runs().pins(each.copy.move().slot())) {
        goOn(each);
      }
    }
    forget(slots);
  }

  /** This replica does not lead, or no longer does. */
  private void stop() {
    if (!giving.isEmpty()) {
      giving.clear();
      slots().watch(null);
    }
    sources.clear();
    held.clear();
    unindexed.clear();
  }

  private void dropEnded() {
    hasNewMoves = false;
    Iterator<Giving> each = giving.values().iterator();
    while (each.hasNext()) {
      Giving given = each.next();
      if (!moves.contains(given.copy.move())) {
        each.remove();
        given(given);
      }
    }
  }

  private void begin(SlotStateMachine slots) {
    // Keys are copied by the rules of the map that moves their slot.
    if (!slots.keyspace().rules().equals(map.rules().current())) {
      return;
    }
    for (SlotMove move : moves) {
      SlotOwnership.Outgoing frozen = slots.table().outgoing().get(move.slot());
      // An outdated map may still show a move that was completed before the slot came back.
      boolean here =
          frozen == null
              ? slots.table().holds(move.slot()) && slots.table().since(move.slot()) < move.id()
              : frozen.move() == move.id();
      if (here && !giving.containsKey(move.slot())) {
        long attempt = (replica.softState().term() << 20) + ++attempts;
        giving.put(
            move.slot(),
            new Giving(
                new SlotCopy(move, slots, attempt, map.version() >= ClusterVersion.RANGE_COPIES)));
      }
    }
  }

  /** The map shows that the slot has arrived: from now on no command need wait for it. */
  private void given(Giving each) {
    ReplicaMeters meters = host.meters();
    meters.slotsMigrated().increment();
    meters.slotBytes().add(each.copy.bytes());
    if (each.frozenAt != NEVER) {
      meters.slotFreeze().record(replica.now() - each.frozenAt);
    }
  }

  private boolean areAllKeysTaken() {
    return replica.machine() instanceof KeyspaceStateMachine machine
        && machine.transactions().locks().isEverythingTaken();
  }

  private void goOn(Giving each) {
    switch (each.copy.next(replica.now(), replica.machine().stamp())) {
      case SlotCopy.Step.Wait() -> {}
      case SlotCopy.Step.Send(SlotChange.Piece piece, boolean again) -> {
        if (each.node == 0 || again && !each.hinted) {
          each.node = another(each);
        }
        each.hinted = false;
        if (each.node != 0) {
          host.sendPiece(each.node, each.copy.move().to(), piece);
        }
      }
      case SlotCopy.Step.Freeze(SlotChange.Freeze freeze) -> {
        if (areAllKeysTaken()) {
          // The freeze would be refused, and close the slot to other transactions all the same.
          each.copy.look();
        } else if (pausedUntil == NEVER) {
          propose(freeze);
        }
      }
      case SlotCopy.Step.Arrived(SlotMove move, long bytes) ->
          host.arrived(move, bytes, each.copy.slotKeys());
    }
  }

  /** The next node that may lead the receiving group. */
  private int another(Giving each) {
    GroupInfo destination = map.group(each.copy.move().to());
    for (int i = 0; destination != null && i < destination.replicas().size(); i++) {
      int node = destination.replicas().get(each.asked++ % destination.replicas().size()).node();
      if (node != GroupInfo.ReplicaInfo.NOWHERE) {
        return node;
      }
    }
    return 0;
  }

  /**
   * Proposes to delete the rest of slots whose migration the map no longer shows, since it is
   * complete.
   */
  private void forget(SlotStateMachine slots) {
    if (goneAt != Long.MIN_VALUE && replica.now() - goneAt < AGAIN_NANOS) {
      return;
    }
    for (SlotOwnership.Outgoing leaving : slots.table().outgoing().values()) {
      SlotMove shown = map.move(leaving.slot());
      // Not by where the map shows the slot: it may be on its way back already, and a map from
      // before the slot came here shows it elsewhere too.
      if (map.epoch() >= leaving.move() && (shown == null || shown.id() != leaving.move())) {
        propose(new SlotChange.Gone(leaving.slot(), leaving.move(), map.slotsEpoch()));
        goneAt = replica.now();
      }
    }
  }

  /**
   * A full disk stops the copy of a slot, but not the steps that end its move: nobody can delete
   * the keys of a frozen slot.
   */
  public static DiskEffect diskEffect(SlotChange change) {
    return change instanceof SlotChange.Piece piece && !piece.last()
        ? DiskEffect.ADDS
        : DiskEffect.FREES;
  }

  /** Returns false if the log has no room for it now. */
  private boolean propose(SlotChange change) {
    byte[] bytes = change.encode();
    boolean fits = proposals.mayAdd(diskEffect(change), bytes.length);
    if (fits) {
      proposals.addSlot(bytes);
    }
    return fits;
  }

  private boolean isProposed(SlotChange.Piece piece) {
    Proposed last = sources.get(piece.slot());
    return last != null
        && last.attempt == piece.attempt()
        && last.number == piece.number()
        && replica.now() - last.at < PROPOSED_NANOS;
  }

  /** A piece of a slot arrived from another group's leader, on node {@code source}. */
  public void onPiece(int source, SlotChange.Piece piece) {
    SlotStateMachine slots = slots();
    if (slots == null || !replica.leads()) {
      host.replyToPiece(
          source,
          piece.from(),
          new SlotReply(
              piece.slot(), piece.move(), SlotReply.Status.NOT_LEADER, 0, 0, replica.leaderNode()));
      return;
    }
    SlotOwnership.Incoming in = slots.table().incoming().get(piece.slot());
    boolean settled =
        slots.table().since(piece.slot()) >= piece.move()
            || in != null
                && in.move() == piece.move()
                && (in.attempt() > piece.attempt()
                    || in.attempt() == piece.attempt() && in.next() != piece.number());
    if (settled) {
      reply(slots, source, piece);
    } else if (!isProposed(piece)) {
      PrefixRules rules =
          replica.rules().isBehind() ? map.rules().current() : slots.keyspace().rules();
      if (!SlotStateMachine.check(piece, rules) || (piece.last() && mustHold(source, piece))) {
        return;
      }
      if (propose(piece)) {
        sources.put(
            piece.slot(), new Proposed(source, piece.attempt(), piece.number(), replica.now()));
      }
      // An attempt fails while much is left of the one before, and the next follows at once: each
      // takes some of that away.
      SlotChange.Clear clear = piece.number() == 0 ? slots.nextClear() : null;
      if (clear != null) {
        propose(clear);
      }
    }
  }

  /**
   * A slot must not arrive while a transaction holds all keys. Its source may have committed that
   * transaction already, and the commit here would swap or flush the slot's keys a second time. The
   * source commits only after this group has prepared, so a leader that has applied the entries of
   * earlier terms sees every such transaction when the last piece first comes. Later ones cannot
   * commit, because the source has frozen the slot, and waiting for them might never end.
   */
  private boolean mustHold(int source, SlotChange.Piece piece) {
    Held before = held.remove(piece.slot());
    List<Transactions.Id> holders = null;
    if (replica.appliedTerm() == replica.softState().term()) {
      holders = ((KeyspaceStateMachine) replica.machine()).transactions().holdersOfAllKeys();
      if (before != null && before.holders != null && before.piece.move() == piece.move()) {
        holders = holders.stream().filter(before.holders::contains).toList();
      }
    }
    if (holders == null || !holders.isEmpty()) {
      held.put(piece.slot(), new Held(source, piece, holders));
    }
    return held.containsKey(piece.slot());
  }

  @SuppressWarnings("ReferenceEquality") // A piece that is held again has a new entry.
  private void retry(Held waiting) {
    onPiece(waiting.source, waiting.piece);
    if (held.get(waiting.piece.slot()) == waiting) {
      held.remove(waiting.piece.slot());
    }
  }

  private void reply(SlotStateMachine slots, int source, SlotChange.Piece piece) {
    SlotOwnership.Incoming in = slots.table().incoming().get(piece.slot());
    if (slots.table().since(piece.slot()) >= piece.move()) {
      host.replyToPiece(
          source,
          piece.from(),
          new SlotReply(piece.slot(), piece.move(), SlotReply.Status.TAKEN, piece.attempt(), 0, 0));
    } else if (replica.search().isIndexing(piece.slot())) {
      unindexed.put(piece.slot(), () -> reply(slots(), source, piece));
    } else if (in != null && in.move() == piece.move()) {
      host.replyToPiece(
          source,
          piece.from(),
          new SlotReply(
              piece.slot(), piece.move(), SlotReply.Status.EXPECTS, in.attempt(), in.next(), 0));
    }
  }

  /** The other group's leader, or the replica taken for it, has replied. */
  public void onReply(int from, SlotReply reply) {
    Giving each = giving.get(reply.slot());
    if (each == null || each.copy.move().id() != reply.move() || !replica.leads()) {
      return;
    }
    switch (reply.status()) {
      case TAKEN -> each.copy.onTaken();
      case EXPECTS -> {
        each.node = from;
        each.hops = 0;
        each.copy.expected(reply.attempt(), reply.next());
      }
      case NOT_LEADER -> {
        if (from == each.node && reply.leader() != 0 && reply.leader() != from) {
          each.node = reply.leader();
          each.hinted = true;
          if (each.hops++ < HOPS_MAX) {
            each.copy.sendAgain();
          }
        }
      }
    }
  }

  /** The log has changed this group's slots. */
  void applied(SlotChange change) {
    if (!replica.leads()) {
      return;
    }
    switch (change) {
      case SlotChange.Freeze frozen -> {
        Giving each = giving.get(frozen.slot());
        if (each != null) {
          each.frozenAt = replica.now();
          each.copy.look();
        }
      }
      case SlotChange.Piece piece -> {
        Proposed proposed = sources.remove(piece.slot());
        if (proposed != null) {
          reply(slots(), proposed.source, piece);
        }
      }
      case SlotChange.Gone gone -> goneAt = Long.MIN_VALUE;
      case SlotChange.Clear _, SlotChange.Confirm _ -> {}
    }
  }

  @Override
  public void changed(int slot, long entry) {
    Giving each = giving.get(slot);
    if (each != null) {
      each.copy.changed(slot, entry);
    }
  }

  @Override
  public void changed(int slot, long entry, int from, int count) {
    Giving each = giving.get(slot);
    if (each != null) {
      each.copy.changed(slot, entry, from, count);
    }
  }

  @Override
  public void allWritten() {
    for (Giving each : giving.values()) {
      each.copy.allWritten();
    }
  }
}
