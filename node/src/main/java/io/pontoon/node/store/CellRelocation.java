package io.pontoon.node.store;

import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.memory.Compactor;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Moves the entries and tables of a keyspace for its {@link Compactor}. A cell is copied with its
 * flags and access time, and no listener is notified, so only the handles of the entries change.
 */
@NullMarked
final class CellRelocation implements Compactor.Walk {
  /** The approximate number of entries that one compaction step examines. */
  private static final int ENTRIES_OF_STEP = 16;

  private final Keyspace keyspace;
  private final LongUnaryOperator relocation = this::relocateEntry;

  CellRelocation(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  @Override
  public long relocate(long position) {
    long next = keyspace.index().walk().relocate(position, ENTRIES_OF_STEP, relocation);
    return next >= KeyIndex.END ? END : next;
  }

  private long relocateEntry(long entry) {
    long moved = keyspace.arena().relocate(entry);
    if (moved != entry) {
      keyspace.writer().relocated(entry, moved);
    }
    return moved;
  }
}
