package io.pontoon.node.migration;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.SlotOwners;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * A log entry that changes a group's prefix rules or their transfers. The encoding is stored on
 * disk.
 */
@NullMarked
public sealed interface RuleStep {
  byte SETTLE = 1;
  byte FREEZE = 2;
  byte PIECE = 3;

  /**
   * Applies the outcome of a rule change from the leader's map. A group that is frozen for the
   * change with the number {@code revision} switches to the rules; one that is frozen for another
   * decided change resumes.
   *
   * @param decided all changes up to this number are committed or aborted
   * @param epoch the map's slots epoch: commands routed by an older map are redirected
   * @param owned the group's slots in the map, as {@link BitSet#toByteArray}
   */
  @SuppressWarnings("ArrayRecordComponent") // the record is never compared
  record Settle(long revision, PrefixRules rules, long decided, long epoch, byte[] owned)
      implements RuleStep {
    /** The step that brings a group up to this map. */
    public static Settle of(ClusterMap map, int group) {
      BitSet owned = new BitSet();
      for (int slot = 0; slot < SlotOwners.SLOTS; slot++) {
        owned.set(slot, map.slots().of(slot) == group);
      }
      ClusterRules rules = map.rules();
      return new Settle(
          rules.revision(),
          rules.current(),
          rules.decided(),
          map.slotsEpoch(),
          owned.toByteArray());
    }
  }

  /**
   * Stops the group from serving keys until this change is settled. A group that holds locks only
   * stops preparing transactions, and its leader repeats the step once the locks are released.
   * Otherwise a router's commit could wait indefinitely behind the commands that a frozen group
   * redirects.
   */
  record Freeze(long number, PrefixRules next) implements RuleStep {}

  /**
   * A piece of the {@link RuleTransfer} from a group to this one.
   *
   * @param attempt the term of the leader that sends it; a later one starts again at index 0
   */
  @SuppressWarnings("ArrayRecordComponent") // the record is never compared
  record Piece(long number, int from, long attempt, int index, boolean last, byte[] bytes)
      implements RuleStep {}

  default byte[] encode() {
    byte kind =
        switch (this) {
          case Settle _ -> SETTLE;
          case Freeze _ -> FREEZE;
          case Piece _ -> PIECE;
        };
    byte[] message = MessageCodec.encode((Record) this);
    return ByteBuffer.allocate(1 + message.length).put(kind).put(message).array();
  }

  /**
   * Decodes a step.
   *
   * @throws IllegalArgumentException if the bytes are damaged
   */
  static RuleStep decode(ByteBuffer in) {
    byte kind = in.hasRemaining() ? in.get() : 0;
    return switch (kind) {
      case SETTLE -> MessageCodec.decode(Settle.class, in);
      case FREEZE -> MessageCodec.decode(Freeze.class, in);
      case PIECE -> MessageCodec.decode(Piece.class, in);
      default -> throw new IllegalArgumentException("a step of prefix rules of kind " + kind);
    };
  }
}
