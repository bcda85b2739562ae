package io.pontoon.router.audit;

import io.pontoon.router.audit.AuditLog.Entry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the audit records of one kind within one window, and counts the others by their source: a
 * user, a host and a command. Thread-safe; concurrent callers may exceed a limit by one each.
 */
@NullMarked
final class Repeats {
  /** The limit for all sources together, as a multiple of the limit for one source. */
  private static final int FULL_SOURCES = 5;

  /**
   * With more than this many summaries in a window, new summaries omit the client's host. With more
   * than twice as many, they also omit the user.
   */
  private static final int SUMMARIES_MAX = 100;

  private final int ofSourceMax;
  private final AtomicInteger admitted = new AtomicInteger();
  private final Map<AuditRecord, Long> seen = new ConcurrentHashMap<>();
  private final Map<AuditRecord, Entry> summaries = new ConcurrentHashMap<>();

  Repeats(int ofSourceMax) {
    this.ofSourceMax = ofSourceMax;
  }

  /** Whether the record gets a line of its own. */
  boolean admits(AuditRecord record) {
    boolean hasRoom =
        admitted.get() < FULL_SOURCES * ofSourceMax
            && seen.merge(record.summarized(record.actor().ofHost()), 1L, Long::sum) <= ofSourceMax;
    admitted.addAndGet(hasRoom ? 1 : 0);
    return hasRoom;
  }

  void summarize(Entry entry) {
    AuditRecord record = entry.record();
    AuditRecord source = record.summarized(record.actor().ofHost());
    if (summaries.size() >= SUMMARIES_MAX && !summaries.containsKey(source)) {
      source = record.summarized(record.actor().anywhere());
    }
    if (summaries.size() >= 2 * SUMMARIES_MAX && !summaries.containsKey(source)) {
      source = record.summarized(record.actor().anywhere().as(null));
    }
    summaries.merge(
        source, new Entry(source, entry.first(), entry.last(), entry.count()), Entry::plus);
  }

  /** Passes on the summaries, and resets the limits. */
  void endWindow(Consumer<Entry> to) {
    for (AuditRecord source : List.copyOf(summaries.keySet())) {
      to.accept(summaries.remove(source));
    }
    seen.clear();
    admitted.set(0);
  }
}
