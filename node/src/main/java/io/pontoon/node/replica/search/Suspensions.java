package io.pontoon.node.replica.search;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a lane must give up an index for lack of memory, and when it builds it again. */
@NullMarked
final class Suspensions {
  private static final Logger log = LoggerFactory.getLogger(Suspensions.class);

  /** The growth between two measurements of the machine, which are system calls. */
  private static final long MEASURED_BYTES = 1 << 20;

  /** Indexes that take less than this together cannot be the cause of a shortage. */
  private static final long CAUSE_BYTES_MIN = 4 << 20;

  /** Far above its limit, a node also keeps room for the heap that indexing touches. */
  private static final long HEAP_BYTES = 24 << 20;

  private static final long FIRST_NANOS = 5_000_000_000L;
  private static final long LONGEST_NANOS = 160_000_000_000L;

  /** A suspension is remembered after its end, so that the next one is longer. */
  private record Suspension(long since, long nanos, boolean isOver) {}

  private final SearchUsage usage;
  private final Map<Long, Suspension> byIndex = new TreeMap<>();
  private long measuredBytes;
  private long now;
  private int reported;

  Suspensions(SearchUsage usage) {
    this.usage = usage;
  }

  /** Whether indexes of so many bytes have grown beyond the machine's memory. */
  boolean isNeeded(long bytes, boolean isFarOver) {
    measuredBytes = Math.min(measuredBytes, bytes);
    if (bytes < CAUSE_BYTES_MIN || bytes < measuredBytes + MEASURED_BYTES) {
      return false;
    }
    // A table that grows exists twice for a moment.
    boolean isNeeded = !usage.hasRoom(isFarOver ? HEAP_BYTES + bytes / 4 : 0);
    measuredBytes = isNeeded ? 0 : bytes;
    return isNeeded;
  }

  void add(LiveIndex index) {
    Suspension before = byIndex.get(index.id());
    long nanos = before == null ? FIRST_NANOS : Math.min(LONGEST_NANOS, 2 * before.nanos);
    long bytes = index.figures().indexBytes();
    byIndex.put(index.id(), new Suspension(now, nanos, false));
    log.error(
        "search index '{}' is suspended at {} MiB, because the machine is short of memory;"
            + " delete documents, drop indexes, or add memory",
        index.name(),
        bytes >> 20);
  }

  boolean has(LiveIndex index) {
    Suspension found = byIndex.get(index.id());
    return found != null && !found.isOver;
  }

  /** Ends the suspension of one index that is due and may fit now, and returns that index. */
  List<LiveIndex> resumable(Map<Long, LiveIndex> indexes, long nanos) {
    now = nanos;
    if (byIndex.isEmpty()) {
      return List.of();
    }
    byIndex.keySet().retainAll(indexes.keySet());
    int count = (int) byIndex.values().stream().filter(each -> !each.isOver).count();
    usage.addSuspendedIndexes(count - reported);
    reported = count;
    for (Map.Entry<Long, Suspension> entry : byIndex.entrySet()) {
      Suspension each = entry.getValue();
      LiveIndex index = indexes.get(entry.getKey());
      if (index != null && !each.isOver && now - each.since >= each.nanos) {
        boolean mayFit = usage.hasRoom(HEAP_BYTES);
        entry.setValue(new Suspension(now, each.nanos, mayFit));
        return mayFit ? List.of(index) : List.of();
      }
    }
    return List.of();
  }
}
