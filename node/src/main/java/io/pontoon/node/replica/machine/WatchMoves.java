package io.pontoon.node.replica.machine;

import io.pontoon.node.migration.MovingWatches;
import io.pontoon.node.migration.MovingWatches.Watched;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.store.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Moves watches with the slots of their keys. A group may then hold only some keys of a watch, so
 * EXEC checks each of its watched keys.
 */
@NullMarked
final class WatchMoves {
  private static final long ABSENT = Long.MIN_VALUE;

  private WatchMoves() {}

  /** Called before the slot is frozen. */
  static void leave(KeyspaceState state, SlotChange.Freeze freeze, Predicate<byte[]> inSlot) {
    if (!state.settings.movesWatches()) {
      state.watches.keysLeft(inSlot);
      return;
    }
    List<Watched> leaving = new ArrayList<>();
    state.watches.remove(
        inSlot, (watch, key) -> leaving.add(new Watched(watch, key, stateOf(state.keyspace, key))));
    if (state.slots.table().holds(freeze.slot())) {
      state.slots.movingWatches().frozen(freeze, leaving);
    }
  }

  /** Called when the group has taken the slot with this last piece. */
  static void arrive(KeyspaceState state, SlotChange.Piece last) {
    if (!state.settings.movesWatches()) {
      return;
    }
    for (Watched each : MovingWatches.of(last)) {
      if (each.state() == stateOf(state.keyspace, each.key())) {
        state.watches.begin(each.watch());
        state.watches.add(each.watch(), each.key(), 0, each.key().length);
      }
    }
  }

  /** Commands cannot change the keys of a frozen slot, so only removals need to be noticed. */
  private static long stateOf(Keyspace keyspace, byte[] key) {
    long entry = keyspace.find(key, 0, key.length, Long.MIN_VALUE);
    return entry == Keyspace.ABSENT ? ABSENT : keyspace.expiry().dueAt(entry);
  }
}
