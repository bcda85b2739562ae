package io.pontoon.node.replica.machine;

import io.pontoon.node.raft.Entry;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Committed entries that a replica has not applied yet. The commit index arrives with the next
 * entries, so a follower that applied first would add the apply to the latency of every round.
 */
@NullMarked
public final class ApplyBacklog {
  static final int ENTRIES_MAX = 16;
  private static final long BYTES_MAX = 1 << 20;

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

  /** Whether the entries must be applied now. */
  public boolean isOverBound() {
    return entries.size() > ENTRIES_MAX || bytes > BYTES_MAX;
  }
}
