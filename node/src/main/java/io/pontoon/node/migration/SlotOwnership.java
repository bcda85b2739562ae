package io.pontoon.node.migration;

import io.pontoon.common.ring.OwnedSlots;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.memory.SparseLongs;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Which slots a group answers for: part of its replicated state, changed only by what stands in its
 * log. Two groups never hold a slot at the same time: the one that gives it away is frozen, in its
 * own log, before the other takes it, in its own.
 *
 * <p>Every batch of commands brings the epoch of the map by which it was sent here. What was sent
 * by a map of before a slot left, or of before it came back, is turned away even when the slot is
 * here again: otherwise two commands of one client could overtake each other.
 */
public final class SlotOwnership implements OwnedSlots {
  private static final byte VERSION = 1;
  private static final byte HELD = 0;
  private static final byte FROZEN = 1;
  private static final byte ABSENT = 2;

  /** A slot that this group gives away. */
  public record Outgoing(int slot, int to, long move) {}

  /**
   * A slot that this group is getting, but does not hold yet.
   *
   * @param attempt which of the source's attempts is under way; a later one begins anew
   * @param next the number of the next piece; {@link #BROKEN} when only a later attempt may go on
   */
  public record Incoming(int slot, int from, long move, long attempt, int next) {
    public static final int BROKEN = -1;

    private Incoming broken() {
      return new Incoming(slot, from, move, attempt, BROKEN);
    }
  }

  private final byte atFirst;
  private final byte[] states = new byte[Slots.COUNT];

  /**
   * The last move of each slot, to here or from here. Of a slot that came, commands by older maps
   * are turned away; and what is still on its way of an older move is not let in.
   */
  private SparseLongs since;

  /** A weighted sum of {@link #since}, for {@link #digest}. */
  private long sinceSum;

  private final TreeMap<Integer, Outgoing> outgoing = new TreeMap<>();
  private final TreeMap<Integer, Incoming> incoming = new TreeMap<>();
  private long lastChange;

  /** The slots that a map has given to this founding group; null until the log has said so. */
  private BitSet confirmed;

  /** Caches {@link #ownsAll}; null after a change. */
  private Boolean ownsAll;

  /** Whether all slots are frozen for a change of the prefix rules; see {@link GroupRules}. */
  private boolean frozenForRules;

  /** Commands routed by a map before this epoch were routed by other prefix rules. */
  private long rulesEpoch;

  /** {@code slotsAtFirst}: whether the group holds what the first map gave it. */
  public SlotOwnership(boolean slotsAtFirst) {
    this.atFirst = slotsAtFirst ? HELD : ABSENT;
    Arrays.fill(states, atFirst);
  }

  /**
   * Whether commands sent by the map of this epoch must be looked at slot by slot. Otherwise their
   * sender knew where everything is.
   */
  public boolean mustCheck(long epoch) {
    return epoch < lastChange || !outgoing.isEmpty() || frozenForRules;
  }

  /** Whether a command for this slot, sent by the map of this epoch, is not for this group. */
  public boolean redirects(int slot, long epoch) {
    return !serves(slot) || epoch < rulesEpoch || since != null && epoch < since.get(slot);
  }

  /** Those of these slots that it {@link #redirects}, found faster than one by one. */
  public BitSet redirected(BitSet slots, long epoch) {
    BitSet found = new BitSet();
    if (frozenForRules || epoch < rulesEpoch) {
      found.or(slots);
      return found;
    }
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot)) {
      for (int end = slots.nextClearBit(slot); slot < end; slot++) {
        if (states[slot] != HELD) {
          found.set(slot);
        }
      }
    }
    if (since != null && epoch < lastChange) {
      since.forEachAtLeast(epoch + 1, found::set);
      found.and(slots);
    }
    return found;
  }

  @Override
  public int firstRedirected(int from, int end, long epoch) {
    int slot = mustCheck(epoch) ? from : end;
    while (slot < end && !redirects(slot, epoch)) {
      slot++;
    }
    return slot;
  }

  /** Whether a slot is here and not on its way out. */
  public boolean holds(int slot) {
    return states[slot] == HELD;
  }

  /**
   * Whether a slot is known to be this group's and is not frozen. {@link #holds} is not enough for
   * a key that no router has routed: a founding group starts with all slots marked as held.
   */
  @Override
  public boolean owns(int slot) {
    return serves(slot)
        && (atFirst == ABSENT || confirmed != null && confirmed.get(slot) || since(slot) > 0);
  }

  @Override
  public boolean ownsAll() {
    if (ownsAll == null) {
      ownsAll = IntStream.range(0, Slots.COUNT).allMatch(this::owns);
    }
    return ownsAll;
  }

  /** Whether {@link #owns} is false for slots that the group has had since its founding. */
  public boolean needsConfirmation() {
    return atFirst == HELD && confirmed == null;
  }

  /** A map of any age will do: what has moved before or since is recorded here. */
  void confirm(byte[] slots) {
    if (needsConfirmation()) {
      confirmed = BitSet.valueOf(slots);
      ownsAll = null;
    }
  }

  /**
   * Whether the keys of a slot may be changed: it is held, and the prefix rules are not changing.
   */
  public boolean serves(int slot) {
    return holds(slot) && !frozenForRules;
  }

  /** {@link GroupRules} keeps these two in snapshots. */
  void followRules(boolean frozen, long epoch) {
    frozenForRules = frozen;
    ownsAll = null;
    rulesEpoch = epoch;
  }

  /**
   * Gives up the slots that the map of this epoch shows elsewhere. A founding group takes every
   * slot that never moved for its own; after a change of the prefix rules it must know better,
   * since a transaction may bring a key that was routed by the old ones.
   */
  void restrictTo(BitSet owned, long epoch) {
    for (int slot = owned.nextClearBit(0);
        slot < Slots.COUNT;
        slot = owned.nextClearBit(slot + 1)) {
      set(slot, ABSENT);
    }
    lastChange = Math.max(lastChange, epoch);
  }

  /** The epoch of a map that knows every group to which a slot has gone, or is frozen to go. */
  public long movesEpoch() {
    return outgoing.values().stream().mapToLong(Outgoing::move).reduce(lastChange, Math::max);
  }

  /** The slots that are frozen on their way out. Not to be changed. */
  public SortedMap<Integer, Outgoing> outgoing() {
    return outgoing;
  }

  /** The slots that are on their way in. Not to be changed. */
  public SortedMap<Integer, Incoming> incoming() {
    return incoming;
  }

  /** The last move of a slot, to here or from here; 0 when there was none. */
  public long since(int slot) {
    return since == null ? 0 : since.get(slot);
  }

  /** From here on nothing more is done to the slot; false when it was not here to be given away. */
  boolean freeze(Outgoing leaving) {
    if (states[leaving.slot] != HELD) {
      return false;
    }
    set(leaving.slot, FROZEN);
    outgoing.put(leaving.slot, leaving);
    return true;
  }

  /** The map of {@code epoch} shows the slot at the other group; false when that was known. */
  boolean gone(int slot, long move, long epoch) {
    Outgoing leaving = outgoing.get(slot);
    if (leaving == null || leaving.move != move) {
      return false;
    }
    outgoing.remove(slot);
    set(slot, ABSENT);
    moved(slot, move);
    lastChange = Math.max(lastChange, epoch);
    return true;
  }

  /**
   * A piece of a slot has come: true when it is the one that was waited for. One of a later attempt
   * that begins makes an end to the earlier one, whatever of that is still on its way.
   */
  boolean piece(int slot, int from, long move, long attempt, int number) {
    // Of those who were there at first, each holds whatever nobody has moved; but who gets a slot
    // that it has never given away cannot have had it.
    boolean never = states[slot] == HELD && since(slot) == 0;
    if (states[slot] != ABSENT && !never || move <= since(slot)) {
      return false;
    }
    Incoming known = incoming.get(slot);
    boolean begins =
        known == null || move > known.move || move == known.move && attempt > known.attempt;
    boolean expected =
        begins
            ? number == 0
            : move == known.move && attempt == known.attempt && number == known.next;
    if (expected) {
      set(slot, ABSENT);
      incoming.put(slot, new Incoming(slot, from, move, attempt, number + 1));
    }
    return expected;
  }

  /** The last piece is here: the slot is this group's. */
  void take(int slot) {
    Incoming arrived = incoming.remove(slot);
    set(slot, HELD);
    moved(slot, arrived.move);
    lastChange = Math.max(lastChange, arrived.move);
  }

  private void set(int slot, byte state) {
    states[slot] = state;
    ownsAll = null;
  }

  private void moved(int slot, long move) {
    if (since == null) {
      since = new SparseLongs(Slots.COUNT, 0);
    }
    setSince(slot, Math.max(since.get(slot), move));
  }

  private void setSince(int slot, long move) {
    sinceSum += (move - since.get(slot)) * (slot + 1) * 0x9e3779b97f4a7c15L;
    since.set(slot, move);
  }

  /** The source must begin again with this slot. */
  void breakOff(int slot) {
    incoming.computeIfPresent(slot, (same, in) -> in.broken());
  }

  /** All keys were deleted, those that are on their way in too: these must come anew. */
  void flushed() {
    incoming.replaceAll((slot, in) -> in.broken());
  }

  /** Whether every slot is as it was at first. */
  private boolean isPlain() {
    return since == null
        && incoming.isEmpty()
        && outgoing.isEmpty()
        && lastChange == 0
        && confirmed == null;
  }

  /** A hash of what {@link #write} writes, which is much cheaper than that; for tests. */
  public int digest() {
    CRC32C crc = new CRC32C();
    crc.update(states);
    return Objects.hash(crc.getValue(), sinceSum, lastChange, outgoing, incoming, confirmed);
  }

  /** The length of what {@link #write} returns. */
  public int writtenBytes() {
    if (isPlain()) {
      return 0;
    }
    return 1
        + 8
        + states.length
        + 1
        + (since == null ? 0 : Slots.COUNT * 8)
        + 4
        + outgoing.size() * (4 + 4 + 8)
        + 4
        + incoming.size() * (4 + 4 + 8 + 8 + 4)
        + (confirmed == null ? 0 : Slots.COUNT / Byte.SIZE);
  }

  /** All of it as bytes, for a snapshot and for the digest; empty when nothing has ever moved. */
  public byte[] write() {
    if (isPlain()) {
      return new byte[0];
    }
    byte[] slots =
        confirmed == null
            ? new byte[0]
            : Arrays.copyOf(confirmed.toByteArray(), Slots.COUNT / Byte.SIZE);
    ByteBuffer out = ByteBuffer.allocate(writtenBytes());
    out.put(VERSION).putLong(lastChange).put(states).put((byte) (since == null ? 0 : 1));
    for (int slot = 0; since != null && slot < Slots.COUNT; slot++) {
      out.putLong(since.get(slot));
    }
    out.putInt(outgoing.size());
    for (Outgoing each : outgoing.values()) {
      out.putInt(each.slot).putInt(each.to).putLong(each.move);
    }
    out.putInt(incoming.size());
    for (Incoming each : incoming.values()) {
      out.putInt(each.slot).putInt(each.from).putLong(each.move);
      out.putLong(each.attempt).putInt(each.next);
    }
    return out.put(slots).array();
  }

  /**
   * Takes over what {@link #write} wrote.
   *
   * @throws IllegalArgumentException when it was written by a later build
   */
  public void read(ByteBuffer in) {
    outgoing.clear();
    incoming.clear();
    since = null;
    confirmed = null;
    sinceSum = 0;
    ownsAll = null;
    lastChange = 0;
    Arrays.fill(states, atFirst);
    if (!in.hasRemaining()) {
      return;
    }
    if (in.get() != VERSION) {
      throw new IllegalArgumentException(
          "a snapshot of a version that this build does not support");
    }
    lastChange = in.getLong();
    in.get(states);
    if (in.get() != 0) {
      since = new SparseLongs(Slots.COUNT, 0);
      for (int slot = 0; slot < Slots.COUNT; slot++) {
        setSince(slot, in.getLong());
      }
    }
    for (int left = in.getInt(); left > 0; left--) {
      Outgoing each = new Outgoing(in.getInt(), in.getInt(), in.getLong());
      outgoing.put(each.slot, each);
    }
    for (int left = in.getInt(); left > 0; left--) {
      int slot = in.getInt();
      int from = in.getInt();
      long move = in.getLong();
      incoming.put(slot, new Incoming(slot, from, move, in.getLong(), in.getInt()));
    }
    confirmed = in.hasRemaining() ? BitSet.valueOf(in) : null;
  }

  /** Whether the keys of a slot may be seen by commands that name no key. */
  boolean isVisible(int slot) {
    return states[slot] != ABSENT;
  }
}
