package io.pontoon.node.migration;

import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/**
 * One slot on its way out, as the source's leader drives it: all keys are sent while the slot is in
 * use, then again those that were written meanwhile, until few are left; then the slot is frozen
 * and the last of them follow. A function of the group's state and of what the destination answers:
 * a new leader begins anew, with a later attempt, and finds a slot that is frozen already still
 * frozen.
 */
public final class SlotCopy implements KeyChangeListener {
  private static final int PIECE_BYTES = 128 << 10;
  private static final int NAMES = 256;

  /** The slot is frozen when at most this much is left to be sent. */
  private static final int FROZEN_BYTES_MAX = PIECE_BYTES;

  /**
   * What a record is taken to cost besides its name and value; it bounds the number of keys left.
   */
  private static final int RECORD_BYTES = 64;

  /** Writes may get this far ahead of half the copy's pace before they are throttled. */
  private static final int DEBT_MAX = 4 * PIECE_BYTES;

  /**
   * If throttling does not help, as when one command rewrites a large value, the slot is frozen
   * after writes have caused this many more copies of it.
   */
  private static final int COPIES_MAX = 3;

  /** Writes are not throttled for a destination that has been silent for this long. */
  private static final long PROGRESS_NANOS = 500_000_000;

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

  /** Names that the first pass over the slot has found and not sent yet. */
  private final ArrayDeque<ByteBuffer> scanned = new ArrayDeque<>();

  /** The long values that this attempt has begun to send, by name. */
  private final Map<ByteBuffer, LongValueCopy> longValues = new LinkedHashMap<>();

  private final boolean sendsRanges;

  /**
   * The subscriptions that are still to be sent ahead of the last piece; null before the keys are.
   */
  private ArrayDeque<byte[]> subscriptions;

  private boolean sendsSubscriptions;
  private long attempt;
  private int number;
  private long cursor;
  private boolean allNamed;

  /** Whether a piece has left the destination with a complete copy, which it can index. */
  private boolean wasComplete;

  /** The bytes that writes have added to the backlog since the first pass. */
  private long rewritten;

  /** The same, less half of what was sent meanwhile. */
  private long debt;

  private long progressAt;

  private SlotChange.Piece pending;
  private boolean sent;
  private long actedAt;
  private long patience;
  private boolean arrived;
  private boolean told;
  private long bytes;
  private long entriesSent;

  /**
   * @param attempt greater than any before it, of other leaders too
   * @param sendsRanges whether the destination understands changed ranges of long values
   */
  public SlotCopy(SlotMove move, SlotStateMachine slots, long attempt, boolean sendsRanges) {
    this.sendsRanges = sendsRanges;
    this.move = move;
    this.slots = slots;
    this.attempt = attempt;
  }

  public SlotMove move() {
    return move;
  }

  /**
   * Whether the destination has all entries of one moment after this piece, which had room left.
   */
  public static boolean completes(SlotChange.Piece piece) {
    return piece.keys().length < PIECE_BYTES;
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
      progressAt = now;
      long before = bytes;
      pending = piece(stamp);
      wasComplete |= completes(pending);
      patience =
          Math.min(bytes - before + pending.watches().length, PIECE_BYTES) * AGAIN_NANOS_PER_BYTE;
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
        || !isScanned()
        || (!wasComplete || hasLargeBacklog()) && rewritten < COPIES_MAX * (slotBytes() + DEBT_MAX);
  }

  private boolean isScanned() {
    return allNamed && scanned.isEmpty();
  }

  private long slotBytes() {
    return slots.keyspace().memory().slotBytes(move.slot());
  }

  /** Whether sending the rest would keep the slot frozen for longer than a few round trips. */
  private boolean hasLargeBacklog() {
    long backlog = 0;
    for (Iterator<ByteBuffer> each = todo.iterator();
        each.hasNext() && backlog <= FROZEN_BYTES_MAX; ) {
      ByteBuffer key = each.next();
      long entry = SlotKeyCodec.find(slots.keyspace(), key.array());
      int length = entry == Keyspace.ABSENT ? 0 : slots.keyspace().valueLength(entry);
      LongValueCopy begun = longValues.get(key);
      backlog += RECORD_BYTES + key.limit() + (begun == null ? length : begun.backlog(length));
    }
    return backlog > FROZEN_BYTES_MAX;
  }

  /** Whether the copy makes progress, and would still never catch up unless writes slow down. */
  public boolean isOutrun(long now) {
    return debt > DEBT_MAX && pending != null && !isFrozen() && now - progressAt < PROGRESS_NANOS;
  }

  private SlotChange.Piece piece(long stamp) {
    while (keys.length() < PIECE_BYTES) {
      ByteBuffer key = nextName();
      if (key == null) {
        break;
      }
      add(key);
    }
    debt = Math.max(0, debt - keys.length() / 2);
    bytes += keys.length();
    boolean last = isFrozen() && isScanned() && todo.isEmpty() && number > 0;
    // Many watches get a piece without keys, so that no piece exceeds the largest command.
    last &= keys.length() == 0 || slots.movingWatches().bytes(move.slot()) <= PIECE_BYTES;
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
    byte[] watches =
        last ? slots.movingWatches().handOver(move.slot(), move.id()) : MovingWatches.NONE;
    return new SlotChange.Piece(
        move.slot(),
        move.from(),
        move.id(),
        attempt,
        number,
        last,
        stamp,
        mailboxes,
        watches,
        keys.take());
  }

  /** The first pass comes before all changed entries, so that it ends however fast they change. */
  private ByteBuffer nextName() {
    while (scanned.isEmpty() && !allNamed) {
      Keyspace keyspace = slots.keyspace();
      cursor =
          keyspace
              .walk()
              .scanEntries(
                  move.slot(),
                  cursor,
                  NAMES,
                  entry -> scanned.add(ByteBuffer.wrap(SlotKeyCodec.name(keyspace, entry))));
      allNamed = cursor == 0;
    }
    return !scanned.isEmpty() ? scanned.remove() : todo.isEmpty() ? null : todo.getFirst();
  }

  /** Adds an entry to the piece, or the next part of a long one, which then goes to the back. */
  private void add(ByteBuffer key) {
    todo.remove(key);
    Keyspace keyspace = slots.keyspace();
    long entry = SlotKeyCodec.find(keyspace, key.array());
    LongValueCopy begun = longValues.get(key);
    entriesSent += begun == null ? 1 : 0;
    if (entry == Keyspace.ABSENT) {
      keys.gone(key.array());
    } else if (begun == null) {
      int count = keys.set(keyspace, entry, key.array(), PIECE_BYTES);
      if (count < keyspace.valueLength(entry)) {
        longValues.put(key, new LongValueCopy(count));
        todo.add(key);
      }
    } else if (!begun.addTo(keys, PIECE_BYTES, keyspace, entry, key.array())) {
      todo.add(key);
    }
  }

  @Override
  public void changed(int slot, long entry) {
    if (slot == move.slot()) {
      ByteBuffer key = ByteBuffer.wrap(SlotKeyCodec.name(slots.keyspace(), entry));
      boolean wasBegun = longValues.remove(key) != null;
      if (todo.add(key) || wasBegun) {
        addBacklog(RECORD_BYTES + key.limit() + (long) slots.keyspace().valueLength(entry));
      }
    }
  }

  @Override
  public void changed(int slot, long entry, int from, int count) {
    boolean mayBeBegun =
        sendsRanges
            && slot == move.slot()
            && !longValues.isEmpty()
            && slots.keyspace().type(entry) == ValueType.STRING;
    ByteBuffer key =
        mayBeBegun ? ByteBuffer.wrap(SlotKeyCodec.name(slots.keyspace(), entry)) : null;
    LongValueCopy begun = mayBeBegun ? longValues.get(key) : null;
    if (begun == null) {
      changed(slot, entry);
    } else {
      todo.add(key);
      addBacklog(begun.changed(from, count));
    }
  }

  private void addBacklog(long more) {
    if (isScanned()) {
      rewritten += more;
      debt += more;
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
    wasComplete = false;
    rewritten = 0;
    debt = 0;
    entriesSent = 0;
    pending = null;
    sent = false;
    subscriptions = null;
    todo.clear();
    scanned.clear();
    longValues.clear();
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
    long sentWhole =
        entriesSent - longValues.keySet().stream().filter(key -> todo.contains(key)).count();
    return arrived ? 100 : Math.clamp(100 * sentWhole / entries, 0, 99);
  }

  /** How much was sent. */
  public long bytes() {
    return bytes;
  }
}
