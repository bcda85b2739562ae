package io.pontoon.node.migration;

import io.pontoon.common.ring.Slots;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** What stands in a group's log about its slots. The bytes are durable. */
public sealed interface SlotChange {
  int slot();

  /** The source does nothing more to the slot. */
  record Freeze(int slot, int to, long move) implements SlotChange {}

  /** The map of this epoch shows the slot elsewhere: the source's copy is garbage. */
  record Gone(int slot, long move, long epoch) implements SlotChange {}

  /**
   * A piece of what the source holds, {@link SlotKeyCodec}; with the last, the slot is the
   * destination's.
   *
   * @param stamp the source's time: what had expired there must not come back to life here
   * @param mailboxes in the last piece see {@code Mailboxes.handOver}; in others empty, or one of
   *     {@code Mailboxes.subscriptionPieces}
   * @param watches in the last piece see {@link MovingWatches}; in others empty
   */
  record Piece(
      int slot,
      int from,
      long move,
      long attempt,
      int number,
      boolean last,
      long stamp,
      byte[] mailboxes,
      byte[] watches,
      byte[] keys)
      implements SlotChange {
    /** One with keys alone. */
    public Piece(
        int slot,
        int from,
        long move,
        long attempt,
        int number,
        boolean last,
        long stamp,
        byte[] keys) {
      this(slot, from, move, attempt, number, last, stamp, new byte[0], new byte[0], keys);
    }
  }

  /** Some keys of a slot that has gone are removed. */
  record Clear(int slot, byte[] keys) implements SlotChange {}

  /**
   * The slots that a map gives to a founding group, as {@code BitSet} encodes them. See {@link
   * SlotOwnership#owns}.
   */
  record Confirm(byte[] slots) implements SlotChange {
    @Override
    public int slot() {
      return 0;
    }
  }

  byte FREEZE = 1;
  byte GONE = 2;
  byte PIECE = 3;
  byte CLEAR = 4;
  byte PIECE_WITH_MAILBOXES = 5;
  byte CONFIRM = 6;
  byte PIECE_WITH_WATCHES = 7;

  /** As bytes. */
  default byte[] encode() {
    return switch (this) {
      case Freeze f -> begin(FREEZE, f.slot, 12).putInt(f.to).putLong(f.move).array();
      case Gone g -> begin(GONE, g.slot, 16).putLong(g.move).putLong(g.epoch).array();
      case Piece p -> encode(p);
      case Confirm c -> begin(CONFIRM, 0, c.slots.length).put(c.slots).array();
      case Clear c -> begin(CLEAR, c.slot, c.keys.length).put(c.keys).array();
    };
  }

  private static byte[] encode(Piece p) {
    int watches = p.watches.length == 0 ? 0 : 4 + p.watches.length;
    int more = p.mailboxes.length + watches == 0 ? 0 : 4 + p.mailboxes.length + watches;
    ByteBuffer out =
        begin(
            watches > 0 ? PIECE_WITH_WATCHES : more > 0 ? PIECE_WITH_MAILBOXES : PIECE,
            p.slot,
            4 + 8 + 8 + 4 + 1 + 8 + more + p.keys.length);
    out.putInt(p.from).putLong(p.move).putLong(p.attempt).putInt(p.number);
    out.put((byte) (p.last ? 1 : 0)).putLong(p.stamp);
    if (more > 0) {
      out.putInt(p.mailboxes.length).put(p.mailboxes);
    }
    if (watches > 0) {
      out.putInt(p.watches.length).put(p.watches);
    }
    return out.put(p.keys).array();
  }

  private static ByteBuffer begin(byte kind, int slot, int bytes) {
    return ByteBuffer.allocate(3 + bytes).put(kind).putShort((short) slot);
  }

  /**
   * @throws IllegalArgumentException when the bytes are none
   */
  static SlotChange decode(byte[] bytes, int from, int to) {
    ByteBuffer in = ByteBuffer.wrap(bytes, from, to - from);
    try {
      byte kind = in.get();
      int slot = in.getShort();
      if (slot < 0 || slot >= Slots.COUNT) {
        throw new IllegalArgumentException("there is no slot " + slot);
      }
      return switch (kind) {
        case FREEZE -> new Freeze(slot, in.getInt(), in.getLong());
        case GONE -> new Gone(slot, in.getLong(), in.getLong());
        case PIECE, PIECE_WITH_MAILBOXES, PIECE_WITH_WATCHES ->
            new Piece(
                slot,
                in.getInt(),
                in.getLong(),
                in.getLong(),
                in.getInt(),
                in.get() != 0,
                in.getLong(),
                kind == PIECE ? new byte[0] : sized(in),
                kind == PIECE_WITH_WATCHES ? sized(in) : new byte[0],
                rest(in));
        case CONFIRM -> new Confirm(rest(in));
        case CLEAR -> new Clear(slot, rest(in));
        default -> throw new IllegalArgumentException("a change of slots of unknown kind " + kind);
      };
    } catch (BufferUnderflowException cut) {
      throw new IllegalArgumentException("a change of slots that is cut off", cut);
    }
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return rest;
  }

  private static byte[] sized(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
