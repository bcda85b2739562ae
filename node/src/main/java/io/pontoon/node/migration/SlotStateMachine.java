package io.pontoon.node.migration;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.message.Mailboxes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.EntryListener;
import io.pontoon.node.store.index.EntryVisitor;
import io.pontoon.node.store.index.HiddenSlots;
import java.util.ArrayDeque;

/**
 * The slots of one group and the keys in them: carries out what the log says of slots, and says
 * which commands are not for this group.
 */
public final class SlotStateMachine {
  /** A slot with so many keys at most is emptied in one go; a larger one bit by bit. */
  private static final int CLEAR_AT_ONCE = 4096;

  /** Pages of large values freed with one entry of the log: some 200 µs. */
  private static final int PAGES_AT_ONCE = 1024;

  /** For this long after a slot has arrived, other nodes may still count it at its source. */
  private static final long ARRIVAL_MILLIS = 2_000;

  private record Arrival(long stamp, long bytes) {}

  /** The slots that have just arrived, oldest first; not replicated. */
  private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>(0);

  private long arrivedBytes;

  private final Keyspace keyspace;
  private final SlotOwnership table;
  private final GroupRules rules;
  private final boolean slotsAtFirst;
  private final Mailboxes mailboxes = new Mailboxes();
  private final MovingWatches movingWatches = new MovingWatches();
  private final KeyCursor keys = new KeyCursor();
  private final SlotTraffic traffic = new SlotTraffic();
  private KeyChangeListener watch;
  private EntryListener survey;

  /** See {@link #refusedAllKeys}; not replicated. */
  private boolean hasRefusedAllKeys;

  public SlotStateMachine(Keyspace keyspace, boolean slotsAtFirst) {
    this.keyspace = keyspace;
    this.slotsAtFirst = slotsAtFirst;
    this.table = new SlotOwnership(slotsAtFirst);
    this.rules = new GroupRules(keyspace, table, mailboxes);
  }

  public SlotOwnership table() {
    return table;
  }

  public GroupRules rules() {
    return rules;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** Who listens to the slots' keys and channels; that moves with them. */
  public Mailboxes mailboxes() {
    return mailboxes;
  }

  public MovingWatches movingWatches() {
    return movingWatches;
  }

  /** How much work the slots make. */
  public SlotTraffic traffic() {
    return traffic;
  }

  /** Whether the group began with the slots that the first map gave it. */
  public boolean slotsAtFirst() {
    return slotsAtFirst;
  }

  /** Who is told what changes in slots that are being copied; null for nobody. */
  public void watch(KeyChangeListener changed) {
    watch = changed;
    listen();
  }

  /** Who is told of all changes for a {@link RuleSurvey}; null for nobody. */
  void survey(EntryListener changed) {
    survey = changed;
    listen();
  }

  private void listen() {
    if (watch == null || survey == null) {
      keyspace.listen(watch == null ? survey : watch);
    } else {
      keyspace.listen(
          new EntryListener() {
            @Override
            public void changed(int slot, long entry) {
              watch.changed(slot, entry);
              survey.changed(slot, entry);
            }

            @Override
            public void changed(int slot, long entry, int from, int count) {
              watch.changed(slot, entry, from, count);
              survey.changed(slot, entry);
            }
          });
    }
  }

  /** Whether no slot is leaving or arriving, and nothing is left over of one. Not for the log. */
  public boolean isAtRest() {
    return table.outgoing().isEmpty()
        && table.incoming().isEmpty()
        && keyspace.hidden().next(0) < 0;
  }

  /**
   * The first slot because of which a command, sent by the map of this epoch, is not for this
   * group; -1 when it is, and {@link Slots#COUNT} when it is for all groups and the sender may not
   * know where all slots are.
   */
  public int firstRedirected(CommandSpec spec, Args args, int flags, long epoch) {
    if (!spec.hasKeys()) {
      boolean exact = (flags & CommandCodec.ROUGHLY) == 0;
      return spec.route() == CommandSpec.Route.EVERY_GROUP && exact ? Slots.COUNT : -1;
    }
    for (keys.reset(spec, args); keys.next(); ) {
      int slot = keys.slot(keyspace.rules());
      if (table.redirects(slot, epoch)) {
        return slot;
      }
    }
    return -1;
  }

  /**
   * The memory of slots that are arriving, have just arrived, or are left over. A memory limit
   * leaves it out, or a migration would count its keys twice.
   */
  public long transitBytes(long now) {
    forgetArrivals(now);
    long bytes = arrivedBytes + rules.bytes();
    HiddenSlots hidden = keyspace.hidden();
    for (int slot = hidden.isEmpty() ? -1 : hidden.next(0);
        slot >= 0;
        slot = hidden.next(slot + 1)) {
      bytes += keyspace.memory().slotBytes(slot);
    }
    for (int slot : table.outgoing().keySet()) {
      bytes += keyspace.memory().slotBytes(slot);
    }
    return bytes;
  }

  /** Keys of so many bytes have come from another group, at this log time. */
  public void arrived(long bytes, long now) {
    forgetArrivals(now);
    if (bytes > 0) {
      arrivals.add(new Arrival(now, bytes));
      arrivedBytes += bytes;
    }
  }

  private void forgetArrivals(long now) {
    while (!arrivals.isEmpty() && now - arrivals.element().stamp >= ARRIVAL_MILLIS) {
      arrivedBytes -= arrivals.remove().bytes;
    }
  }

  /** A command over all keys was sent back to its router, because slots are moving. */
  public void refusedAllKeys() {
    hasRefusedAllKeys = true;
  }

  /** Whether {@link #refusedAllKeys} was called since the last call of this method. */
  public boolean takeRefusedAllKeys() {
    boolean refused = hasRefusedAllKeys;
    hasRefusedAllKeys = false;
    return refused;
  }

  /** All keys were removed at once. */
  public void flushed() {
    table.flushed();
    if (watch != null) {
      watch.allWritten();
    }
  }

  /** Frees some pages of large values that are gone, of slots that this group holds. */
  public void freePages() {
    keyspace.memory().freePages(PAGES_AT_ONCE, table::holds);
  }

  /** Whether {@link #freePages} would free any. */
  public boolean hasPagesToFree() {
    return keyspace.memory().hasPagesToFree(table::holds);
  }

  /** Carries out what the log says. Returns the time before which nothing here may be any more. */
  public long apply(SlotChange change, long now) {
    switch (change) {
      case SlotChange.Freeze f ->
          table.freeze(new SlotOwnership.Outgoing(f.slot(), f.to(), f.move()));
      case SlotChange.Gone g -> {
        if (table.gone(g.slot(), g.move(), g.epoch())) {
          empty(g.slot());
          mailboxes.slotGone(g.slot());
          movingWatches.gone(g.slot());
        }
      }
      case SlotChange.Piece p -> {
        return piece(p, now);
      }
      case SlotChange.Confirm c -> table.confirm(c.slots());
      case SlotChange.Clear c -> {
        if (isLeftOver(c.slot())) {
          SlotKeyCodec.read(c.keys(), c.slot(), keyspace.rules(), keyspace);
          keyspace.hidden().set(c.slot(), keyspace.walk().slotEntries(c.slot()) > 0);
        }
      }
    }
    return Long.MIN_VALUE;
  }

  /** Whether nobody needs what is here of a slot: it has gone, or its move here was broken off. */
  private boolean isLeftOver(int slot) {
    SlotOwnership.Incoming in = table.incoming().get(slot);
    return !table.isVisible(slot) && (in == null || in.next() == SlotOwnership.Incoming.BROKEN);
  }

  /**
   * Removes all of a slot or nothing. Each replica has its entries in another order, so a part of
   * them must be named by the leader.
   */
  private void empty(int slot) {
    if (keyspace.walk().slotEntries(slot) <= CLEAR_AT_ONCE) {
      keyspace.walk().clearSlot(slot, CLEAR_AT_ONCE + 1);
    }
    keyspace.hidden().set(slot, keyspace.walk().slotEntries(slot) > 0);
  }

  private long piece(SlotChange.Piece piece, long now) {
    int slot = piece.slot();
    if (!table.piece(slot, piece.from(), piece.move(), piece.attempt(), piece.number())) {
      return Long.MIN_VALUE;
    }
    if (piece.number() == 0) {
      // What an earlier attempt, or the slot's last stay here, left. When that is much, the source
      // is asked to begin again, until enough of it has gone by nextClear.
      empty(slot);
      mailboxes.slotGone(slot);
      if (keyspace.walk().slotEntries(slot) > 0) {
        table.breakOff(slot);
        return Long.MIN_VALUE;
      }
    }
    if (!SlotKeyCodec.read(piece.keys(), slot, keyspace.rules(), keyspace)) {
      // The prefix rules have changed since the leader checked the piece.
      table.breakOff(slot);
      keyspace.hidden().set(slot, keyspace.walk().slotEntries(slot) > 0);
      return Long.MIN_VALUE;
    }
    if (piece.last()) {
      table.take(slot);
      keyspace.use().unseen().until(slot, Math.max(now, piece.stamp()));
      mailboxes.takeOver(slot, piece.from(), piece.mailboxes(), now);
      arrived(keyspace.memory().slotBytes(slot), Math.max(now, piece.stamp()));
    } else {
      mailboxes.takeSubscriptions(slot, piece.mailboxes());
    }
    keyspace.hidden().set(slot, !piece.last());
    return piece.last() ? piece.stamp() : Long.MIN_VALUE;
  }

  /**
   * Whether a piece may enter the log. It may not if its source has other prefix rules: the piece
   * was delayed, or this leader has been deposed and has missed a change of the rules.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  public static boolean check(SlotChange.Piece piece, PrefixRules rules) {
    if (piece.last()) {
      new Mailboxes().takeOver(piece.slot(), piece.from(), piece.mailboxes(), 0);
    } else {
      new Mailboxes().takeSubscriptions(piece.slot(), piece.mailboxes());
    }
    return MovingWatches.of(piece).stream().allMatch(each -> rules.slot(each.key()) == piece.slot())
        && SlotKeyCodec.read(piece.keys(), piece.slot(), rules, null);
  }

  /** The next bit of what is left over of a slot; null when there is none. */
  public SlotChange.Clear nextClear() {
    int slot = keyspace.hidden().next(0);
    while (slot >= 0 && !isLeftOver(slot)) {
      slot = keyspace.hidden().next(slot + 1);
    }
    if (slot < 0) {
      return null;
    }
    SlotKeyCodec keys = new SlotKeyCodec();
    EntryVisitor naming = entry -> keys.gone(SlotKeyCodec.name(keyspace, entry));
    long cursor = 0;
    do { // a step may find nothing: the first one never gets as far as the pages
      cursor = keyspace.walk().scanEntries(slot, cursor, CLEAR_AT_ONCE / 4, naming);
    } while (cursor != 0 && keys.length() == 0);
    // Without keys too, when the sweep has taken the last of them: then the slot is done with.
    return new SlotChange.Clear(slot, keys.take());
  }

  /** After a snapshot was loaded: what is not held must not be seen. */
  public void loaded() {
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      keyspace.hidden().set(slot, !table.isVisible(slot) && keyspace.walk().slotEntries(slot) > 0);
    }
  }
}
