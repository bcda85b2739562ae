package io.pontoon.node.migration;

import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.store.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * One slot on its way out, as the source's leader drives it: all keys are sent while the slot is in
 * use, then again those that were written meanwhile, until few are left; then the slot is frozen
 * and the last of them follow. A function of the group's state and of what the destination answers:
 * a new leader begins anew, with a later attempt, and finds a slot that is frozen already still
 * frozen.
 */
public final class SlotCopy implements KeyChangeListener {
  private static final int PIECE_BYTES = 128 << 10;
  private static final int LONG_BYTES = 4 << 20;
  private static final int LONG_VALUES_MAX = 1_000;
  private static final int NAMES = 256;

  /** So few keys may be left to be sent while nobody can write. */
  private static final int FEW = 32;

  /**
   * A slot that is written faster than it is copied is frozen after so many pieces all the same.
   */
  private static final int PIECES_BEHIND_MAX = 64;

  private static final long AGAIN_NANOS = 300_000_000;

  /** A large piece is waited for longer: many share the destination's log. */
  private static final long AGAIN_NANOS_PER_BYTE = 10_000;

  /** What is to be done now. */
  public sealed interface Step {
    /** Nothing, before something is heard or time has passed. */
    record Wait() implements Step {}

    /**
     * Send this to the destination's leader; {@code again}: perhaps to another, who may lead now.
     */
    record Send(SlotChange.Piece piece, boolean again) implements Step {}

    /** Put this into the source's log. */
    record Freeze(SlotChange.Freeze freeze) implements Step {}

    /** The destination has it, for which so many bytes were sent: the map should show that. */
    record Arrived(SlotMove move, long bytes) implements Step {}
  }

  private static final Step WAIT = new Step.Wait();

  private final SlotMove move;
  private final SlotStateMachine slots;
  private final SlotKeyCodec keys = new SlotKeyCodec();

  /** Names of entries that the destination does not have as they are. */
  private final LinkedHashSet<ByteBuffer> todo = new LinkedHashSet<>();

  /** Names of long values that this attempt has begun to send. */
  private final Set<ByteBuffer> begunLong = new LinkedHashSet<>();

  /**
   * The subscriptions that are still to be sent ahead of the last piece; null before the keys are.
   */
  private ArrayDeque<byte[]> subscriptions;

  private boolean sendsSubscriptions;
  private long attempt;
  private int number;
  private long cursor;
  private boolean allNamed;
  private int behind;
  private byte[] longKey;
  private int longAt;
  private SlotChange.Piece pending;
  private boolean sent;
  private long actedAt;
  private long patience;
  private boolean arrived;
  private boolean told;
  private long bytes;
  private long entriesSent;

  /** {@code attempt}: greater than any before it, of other leaders too. */
  public SlotCopy(SlotMove move, SlotStateMachine slots, long attempt) {
    this.move = move;
    this.slots = slots;
    this.attempt = attempt;
  }

  public SlotMove move() {
    return move;
  }

  private boolean isFrozen() {
    return slots.table().outgoing().containsKey(move.slot());
  }

  /** What is to be done at {@code now}; {@code stamp}: the time of the source's state. */
  public Step next(long now, long stamp) {
    boolean late = now - actedAt > AGAIN_NANOS + (pending == null ? 0 : patience);
    if (arrived) {
      if (told && !late) {
        return WAIT;
      }
      told = true;
      actedAt = now;
      return new Step.Arrived(move, bytes);
    }
    if (pending == null && mayGoOn()) {
      long before = bytes;
      pending = piece(stamp);
      patience = Math.min(bytes - before, PIECE_BYTES) * AGAIN_NANOS_PER_BYTE;
      sent = false;
    }
    if (pending != null) {
      if (sent && !late) {
        return WAIT;
      }
      boolean again = sent;
      sent = true;
      actedAt = now;
      return new Step.Send(pending, again);
    }
    if (sent && !late) {
      return WAIT; // the freeze is under way
    }
    sent = true;
    actedAt = now;
    return new Step.Freeze(new SlotChange.Freeze(move.slot(), move.to(), move.id()));
  }

  /** Whether there is a piece to be made: always when frozen, else as long as much is left. */
  private boolean mayGoOn() {
    return number == 0
        || isFrozen()
        || !allNamed
        || longKey != null
        || todo.size() > FEW && behind < PIECES_BEHIND_MAX
        || hasUnsentLongValue();
  }

  /** Such a value would keep the slot frozen for seconds. */
  private boolean hasUnsentLongValue() {
    if (begunLong.size() >= LONG_VALUES_MAX) {
      return false; // new ones may come for ever
    }
    for (ByteBuffer key : todo) {
      long entry = SlotKeyCodec.find(slots.keyspace(), key.array());
      if (entry != Keyspace.ABSENT
          && slots.keyspace().valueLength(entry) > LONG_BYTES
          && !begunLong.contains(key)) {
        return true;
      }
    }
    return false;
  }

  private SlotChange.Piece piece(long stamp) {
    while (keys.length() < PIECE_BYTES && (longKey != null || name())) {
      if (longKey != null) {
        goOn();
      } else {
        next();
      }
    }
    behind += allNamed && longKey == null ? 1 : 0;
    bytes += keys.length();
    boolean last = isFrozen() && allNamed && todo.isEmpty() && longKey == null && number > 0;
    byte[] mailboxes = new byte[0];
    if (last) {
      if (subscriptions == null) {
        subscriptions = new ArrayDeque<>(slots.mailboxes().subscriptionPieces(move.slot()));
        sendsSubscriptions = !subscriptions.isEmpty();
      }
      last = subscriptions.isEmpty();
      mailboxes =
          last
              ? slots.mailboxes().handOver(move.slot(), !sendsSubscriptions)
              : subscriptions.remove();
    }
    return new SlotChange.Piece(
        move.slot(), move.from(), move.id(), attempt, number, last, stamp, mailboxes, keys.take());
  }

  /** Sees to it that there is a name to go on with; false when all have been sent. */
  private boolean name() {
    while (todo.isEmpty() && !allNamed) {
      Keyspace keyspace = slots.keyspace();
      cursor =
          keyspace
              .walk()
              .scanEntries(
                  move.slot(),
                  cursor,
                  NAMES,
                  entry -> todo.add(ByteBuffer.wrap(SlotKeyCodec.name(keyspace, entry))));
      allNamed = cursor == 0;
    }
    return !todo.isEmpty();
  }

  private void next() {
    Iterator<ByteBuffer> first = todo.iterator();
    byte[] key = first.next().array();
    first.remove();
    entriesSent++;
    Keyspace keyspace = slots.keyspace();
    long entry = SlotKeyCodec.find(keyspace, key);
    if (entry == Keyspace.ABSENT) {
      keys.gone(key);
      return;
    }
    int count = keys.set(keyspace, entry, key, PIECE_BYTES);
    if (count < keyspace.valueLength(entry)) {
      longKey = key;
      longAt = count;
      begunLong.add(ByteBuffer.wrap(key));
    }
  }

  private void goOn() {
    Keyspace keyspace = slots.keyspace();
    long entry = SlotKeyCodec.find(keyspace, longKey);
    if (entry == Keyspace.ABSENT) {
      keys.gone(longKey);
      longKey = null;
      return;
    }
    longAt += keys.more(keyspace, entry, longKey, longAt, PIECE_BYTES);
    if (longAt == keyspace.valueLength(entry)) {
      longKey = null;
    }
  }

  @Override
  public void changed(int slot, long entry) {
    if (slot != move.slot()) {
      return;
    }
    byte[] key = SlotKeyCodec.name(slots.keyspace(), entry);
    todo.add(ByteBuffer.wrap(key));
    if (longKey != null && Arrays.equals(longKey, key)) {
      longKey = null; // it is sent again, from its beginning
    }
  }

  @Override
  public void allWritten() {
    begin(attempt + 1);
  }

  /** The slot was frozen, or so it was said: look at once. */
  public void look() {
    if (pending == null) {
      sent = false;
    }
  }

  private void begin(long later) {
    attempt = later;
    number = 0;
    cursor = 0;
    allNamed = false;
    behind = 0;
    entriesSent = 0;
    longKey = null;
    pending = null;
    sent = false;
    subscriptions = null;
    todo.clear();
    begunLong.clear();
    keys.take();
  }

  /** The destination has the slot. */
  public void onTaken() {
    arrived = true;
  }

  /** The destination waits for piece {@code next} of this attempt. */
  public void expected(long ofAttempt, int next) {
    if (ofAttempt > attempt || ofAttempt == attempt && next == SlotOwnership.Incoming.BROKEN) {
      begin(ofAttempt + 1);
    } else if (ofAttempt == attempt && pending != null && next == pending.number() + 1) {
      number = next;
      pending = null;
      sent = false;
    }
  }

  /** Whom it was sent to does not lead, but has said who does. */
  public void sendAgain() {
    sent = false;
  }

  /** Keys of the slot at the source. */
  public int slotKeys() {
    return slots.keyspace().walk().slotSize(move.slot());
  }

  /** The share of the slot's entries that this attempt has sent; 100 once the slot has arrived. */
  public int percent() {
    long entries = Math.max(1, slots.keyspace().walk().slotEntries(move.slot()));
    return arrived ? 100 : (int) Math.min(99, 100 * entriesSent / entries);
  }

  /** How much was sent. */
  public long bytes() {
    return bytes;
  }
}
