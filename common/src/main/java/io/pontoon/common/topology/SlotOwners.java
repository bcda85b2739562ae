package io.pontoon.common.topology;

import io.pontoon.common.codec.Patchable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Which group owns each of the 16,384 slots; never changed. Kept in pieces which those that follow
 * share: dozens follow each other in a second while slots move, each kept by several.
 */
public final class SlotOwners implements Patchable {
  public static final int SLOTS = 16_384;

  private static final int PIECE_BITS = 7;
  private static final int PIECE = 1 << PIECE_BITS;

  private static final int RUN_BYTES = 2 + 2;
  private static final int CHANGE_BYTES = 2 + 2;

  private final char[][] pieces;

  /** {@code groups[slot]} is the owner's id, which two bytes hold. */
  public SlotOwners(int[] groups) {
    if (groups.length != SLOTS) {
      throw new IllegalArgumentException(groups.length + " slots; there are " + SLOTS);
    }
    this.pieces = new char[SLOTS / PIECE][PIECE];
    for (int slot = 0; slot < SLOTS; slot++) {
      if (groups[slot] < 0 || groups[slot] > GroupInfo.ID_MAX) {
        throw new IllegalArgumentException("slot " + slot + " of group " + groups[slot]);
      }
      pieces[slot >> PIECE_BITS][slot & PIECE - 1] = (char) groups[slot];
    }
  }

  /**
   * What {@link #pack} has written.
   *
   * @throws IllegalArgumentException when it has not
   */
  public SlotOwners(byte[] packed) {
    this(unpack(packed));
  }

  /** The pieces become this object's. */
  private SlotOwners(char[][] pieces) {
    this.pieces = pieces;
  }

  public int of(int slot) {
    return pieces[slot >> PIECE_BITS][slot & PIECE - 1];
  }

  /** The same but for these slots, which {@code owner} has now. */
  public SlotOwners with(int owner, int... slots) {
    return with(Arrays.stream(slots).mapToObj(slot -> new MapPatch.Owner(slot, owner)).toList());
  }

  /** The same but for some slots, each of which has another owner now. */
  SlotOwners with(List<MapPatch.Owner> others) {
    char[][] changed = pieces.clone();
    for (MapPatch.Owner one : others) {
      int at = one.slot() >> PIECE_BITS;
      if (changed[at] == pieces[at]) {
        changed[at] = pieces[at].clone();
      }
      changed[at][one.slot() & PIECE - 1] = (char) one.group();
    }
    return new SlotOwners(changed);
  }

  /** The slots that have other owners there, ascending. */
  public int[] differentFrom(SlotOwners other) {
    int[] found = new int[8];
    int count = 0;
    for (int at = 0; at < pieces.length; at++) {
      if (pieces[at] == other.pieces[at]) {
        continue;
      }
      for (int i = 0; i < PIECE; i++) {
        if (pieces[at][i] != other.pieces[at][i]) {
          found = count < found.length ? found : Arrays.copyOf(found, 2 * count);
          found[count++] = at << PIECE_BITS | i;
        }
      }
    }
    return Arrays.copyOf(found, count);
  }

  /** How many slots one behind the other have the same owner 2, owner 2, of each such run. */
  @Override
  public byte[] pack() {
    ByteBuffer out = ByteBuffer.allocate(SLOTS * RUN_BYTES);
    for (int slot = 0, first = 0; slot < SLOTS; slot++) {
      if (slot == SLOTS - 1 || of(slot) != of(slot + 1)) {
        out.putShort((short) (slot + 1 - first)).putShort((short) of(slot));
        first = slot + 1;
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private static int[] unpack(byte[] packed) {
    int[] owners = new int[SLOTS];
    int slot = 0;
    for (ByteBuffer in = ByteBuffer.wrap(packed); in.remaining() >= RUN_BYTES; ) {
      int end = slot + in.getShort();
      if (end <= slot || end > SLOTS) {
        throw new IllegalArgumentException("owners of slots up to " + end);
      }
      Arrays.fill(owners, slot, end, in.getShort() & 0xffff);
      slot = end;
    }
    if (slot < SLOTS || packed.length % RUN_BYTES != 0) {
      throw new IllegalArgumentException("owners of " + slot + " slots");
    }
    return owners;
  }

  /** Slot (2) and owner (2) of each slot that has another owner. */
  @Override
  public byte[] changesSince(Patchable before) {
    int[] changed = differentFrom((SlotOwners) before);
    ByteBuffer out = ByteBuffer.allocate(changed.length * CHANGE_BYTES);
    for (int slot : changed) {
      out.putChar((char) slot).putChar((char) of(slot));
    }
    return out.array();
  }

  @Override
  public SlotOwners withChanges(byte[] changes) {
    if (changes.length % CHANGE_BYTES != 0) {
      throw new IllegalArgumentException("changes of slots in " + changes.length + " bytes");
    }
    List<MapPatch.Owner> owners = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(changes); in.hasRemaining(); ) {
      owners.add(new MapPatch.Owner(in.getChar(), in.getChar()));
    }
    return with(owners);
  }

  /** The owner of each slot. */
  public int[] toArray() {
    int[] groups = new int[SLOTS];
    for (int slot = 0; slot < SLOTS; slot++) {
      groups[slot] = of(slot);
    }
    return groups;
  }

  /** The IDs of the groups that own a slot. */
  public BitSet groups() {
    BitSet groups = new BitSet();
    int last = -1;
    for (char[] piece : pieces) {
      for (char owner : piece) {
        if (owner != last) {
          groups.set(owner);
          last = owner;
        }
      }
    }
    return groups;
  }

  /** How many slots a group owns. */
  public int count(int group) {
    int count = 0;
    for (int slot = 0; slot < SLOTS; slot++) {
      count += of(slot) == group ? 1 : 0;
    }
    return count;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SlotOwners that && Arrays.deepEquals(pieces, that.pieces);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(pieces);
  }
}
