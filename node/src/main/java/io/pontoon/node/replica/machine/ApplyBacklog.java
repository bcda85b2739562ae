package io.pontoon.node.replica.machine;

import io.pontoon.node.raft.Entry;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Committed entries that a replica has not applied yet. A follower learns the commit index together
 * with the next entries to append. If it applied the committed entries before it acknowledged the
 * new ones, every write would take that much longer.
 */
@NullMarked
public final class ApplyBacklog {
  static final int ENTRIES_MAX = 16;
  private static final long BYTES_MAX = 1 << 20;

  /** The size from which a follower applies its backlog before the next tick. */
  private static final long DUE_BYTES = 4 << 10;

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private long bytes;

  public void addAll(List<Entry> committed) {
    for (int i = 0; i < committed.size(); i++) {
      entries.add(committed.get(i));
      bytes += committed.get(i).payload().length;
    }
  }

  /** Removes the oldest entry; null when there is none. */
  public @Nullable Entry poll() {
    Entry oldest = entries.poll();
    if (oldest != null) {
      bytes -= oldest.payload().length;
    }
    return oldest;
  }

  public void clear() {
    entries.clear();
    bytes = 0;
  }

  public int size() {
    return entries.size();
  }

  /**
   * Whether the backlog is large enough to be applied on its own. A lane with many groups has a few
   * commands for each, and loading a group's state into the CPU cache costs more than they do.
   */
  public boolean isDue() {
    return bytes >= DUE_BYTES;
  }

  /** Whether the backlog exceeds its limits, so that its entries must be applied now. */
  public boolean isOverBound() {
    return entries.size() > ENTRIES_MAX || bytes > BYTES_MAX;
  }
}
