package io.pontoon.node.migration;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The watched keys of a group's frozen slots, which travel with each slot's last piece. They are in
 * no snapshot: a leader that lacks them sends none, and their transactions then return nil. A
 * group's limit on its watches also bounds these.
 */
@NullMarked
public final class MovingWatches {
  static final byte[] NONE = {};

  /**
   * One key of a watch.
   *
   * @param state changes if the key or one of its fields expires or is evicted on the way
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  public record Watched(long watch, byte[] key, long state) {}

  private record Frozen(long move, ByteWriter encoded) {}

  private final Map<Integer, Frozen> bySlot = new TreeMap<>();

  /** Keeps the watched keys of a slot that has just been frozen. */
  public void frozen(SlotChange.Freeze freeze, List<Watched> keys) {
    ByteWriter to = new ByteWriter(0);
    for (Watched each : keys) {
      to.putLong(each.watch);
      to.putLong(each.state);
      to.putSized(each.key, 0, each.key.length);
    }
    bySlot.put(freeze.slot(), new Frozen(freeze.move(), to));
  }

  void gone(int slot) {
    bySlot.remove(slot);
  }

  /** The size of a frozen slot's watches. */
  int bytes(int slot) {
    Frozen frozen = bySlot.get(slot);
    return frozen == null ? 0 : frozen.encoded.length();
  }

  /** The bytes for {@link SlotChange.Piece#watches}. */
  byte[] handOver(int slot, long move) {
    Frozen frozen = bySlot.get(slot);
    return frozen == null || frozen.move != move ? NONE : frozen.encoded.toBytes();
  }

  /** Decodes the watched keys of a piece. */
  public static List<Watched> of(SlotChange.Piece piece) {
    List<Watched> keys = new ArrayList<>();
    ByteReader from = new ByteReader(piece.watches(), 0, piece.watches().length);
    while (from.hasMore()) {
      long watch = from.nextLong();
      long state = from.nextLong();
      keys.add(new Watched(watch, from.nextSized(), state));
    }
    return keys;
  }
}
