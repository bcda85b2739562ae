package io.pontoon.common.command.wire;

import io.pontoon.common.ring.Slots;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Why a group has not run a script, in place of its reply. Nothing of it was done. No client sees
 * this: the router sends the source, or runs the script itself.
 */
public enum ScriptRefusal implements Signal {
  /** The group does not have the source. */
  NO_SOURCE,
  /** A transaction holds a key that the script has not declared. */
  LOCKED,
  /**
   * It needs keys of another group or of a frozen slot, or something that only a router or a single
   * replica knows.
   */
  NOT_LOCAL,
  /** It needs more steps or memory than a script gets at apply. */
  OVER_BUDGET,
  /** It calls what its user may not. The router runs it, and so has the denial in its log. */
  DENIED,
  /** It has spent much of its budget on keys of the group, which can run it in slices. */
  TOO_LONG;

  /** The most slots that a refusal lists. */
  private static final int LISTED_SLOTS_MAX = 1024;

  /** In place of a list: the script needs every slot. */
  private static final char ALL_SLOTS = 0xffff;

  private static final int SLOTS_AT = 2;

  /** A {@link #NOT_LOCAL} that lists the slots which the group lacks; from cluster version 11. */
  public static byte[] lacking(BitSet slots) {
    int[] listed =
        slots.cardinality() == Slots.COUNT
            ? new int[] {ALL_SLOTS}
            : slots.stream().limit(LISTED_SLOTS_MAX).toArray();
    ByteBuffer reply = ByteBuffer.allocate(SLOTS_AT + Character.BYTES * listed.length);
    reply.put(NOT_LOCAL.reply());
    Arrays.stream(listed).forEach(slot -> reply.putChar((char) slot));
    return reply.array();
  }

  /** The slots that an encoded refusal lists; see {@link #lacking}. */
  public static BitSet missingSlots(byte[] reply, int offset, int length) {
    BitSet slots = new BitSet();
    ByteBuffer in = ByteBuffer.wrap(reply, offset + SLOTS_AT, length - SLOTS_AT);
    while (in.remaining() >= Character.BYTES) {
      int slot = in.getChar();
      if (slot < Slots.COUNT) {
        slots.set(slot);
      } else {
        slots.set(0, Slots.COUNT);
      }
    }
    return slots;
  }

  @Override
  public byte[] reply() {
    return Marker.SCRIPT_REFUSAL.begin(0).put((byte) ordinal()).array();
  }
}
