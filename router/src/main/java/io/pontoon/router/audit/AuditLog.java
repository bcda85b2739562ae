package io.pontoon.router.audit;

import io.pontoon.common.config.AuditConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Clock;
import java.io.IOException;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The audit records that have not been written yet. Any thread adds records and never waits; one
 * thread drains them. A record that exceeds a limit is not dropped but counted in a summary, so
 * memory is bounded however long the output stalls.
 */
@NullMarked
public final class AuditLog {
  /** The period for which repeats are limited, and after which summaries are written. */
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The most records of cluster changes that wait to be written. While the queue is full, further
   * changes are only counted in summaries.
   */
  static final int WAITING_CHANGES_MAX = 4096;

  /** The destination of the log's lines. */
  @FunctionalInterface
  public interface Output {
    /**
     * Writes the complete line or none of it. Lines with {@code isChange}, which record changes to
     * the cluster, are stored separately from all other lines.
     */
    void append(boolean isChange, String line) throws IOException;
  }

  /**
   * Represents {@code count} equal records, which occurred between the Unix times {@code first} and
   * {@code last}, in milliseconds.
   */
  record Entry(AuditRecord record, long first, long last, long count) {
    Entry plus(Entry other) {
      return new Entry(
          record, Math.min(first, other.first), Math.max(last, other.last), count + other.count);
    }
  }

  /**
   * A kind of record. Each kind has its own limits, so that a flood of one does not hide another.
   *
   * @param change the name of the command if the record is a change
   */
  private record Kind(boolean isLogin, @Nullable String change, AuditRecord.Outcome outcome) {
    static Kind of(AuditRecord record) {
      AuditRecord.Command command = record.command();
      String change = command != null && record.isChange() ? command.name() : null;
      return new Kind(command == null, change, record.outcome());
    }
  }

  private final boolean isEnabled;
  private final int repeats;
  private final Clock clock;
  private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waitingChanges = new AtomicInteger();
  private final AtomicLong unwritten = new AtomicLong();
  private final Map<Kind, Repeats> kinds = new ConcurrentHashMap<>();

  /** The start of the current window. Used only by the draining thread. */
  private long windowStart;

  public AuditLog(RouterConfig config, Clock clock) {
    this.isEnabled = AuditConfig.isEnabled(config);
    this.repeats = config.get(AuditConfig.REPEATS);
    this.clock = clock;
    this.windowStart = isEnabled ? clock.monotonicNanos() : 0;
  }

  public boolean isEnabled() {
    return isEnabled;
  }

  public void add(AuditRecord record) {
    add(record, 1);
  }

  void add(AuditRecord record, long count) {
    if (!isEnabled) {
      return;
    }
    long now = clock.wallMillis();
    Entry entry = new Entry(record, now, now, count);
    Repeats kind = kinds.computeIfAbsent(Kind.of(record), _ -> new Repeats(repeats));
    unwritten.addAndGet(count);
    if (record.isChange() ? waitingChanges.get() < WAITING_CHANGES_MAX : kind.admits(record)) {
      enqueue(entry);
    } else {
      kind.summarize(entry);
    }
  }

  private void enqueue(Entry entry) {
    waitingChanges.addAndGet(entry.record.isChange() ? 1 : 0);
    waiting.add(entry);
  }

  /** The number of events that no written line accounts for yet. */
  public long unwritten() {
    return unwritten.get();
  }

  /**
   * Writes the waiting records, and the summaries if their window has ended or {@code isLast}.
   *
   * @throws IOException from the output; the next call begins by writing the failed line again
   */
  public void drain(Output output, boolean isLast) throws IOException {
    writeWaiting(output);
    long now = clock.monotonicNanos();
    if (isLast || now - windowStart >= WINDOW_NANOS) {
      windowStart = now;
      kinds.values().forEach(kind -> kind.endWindow(this::enqueue));
      writeWaiting(output);
    }
  }

  /**
   * Writes only the records that were waiting at the start, so that a flood cannot delay the
   * summaries.
   */
  private void writeWaiting(Output output) throws IOException {
    for (int left = waiting.size(); left > 0; left--) {
      Entry next = waiting.element();
      output.append(
          next.record.isChange(), next.record.toJson(next.first, next.last, next.count) + "\n");
      waiting.remove();
      waitingChanges.addAndGet(next.record.isChange() ? -1 : 0);
      unwritten.addAndGet(-next.count);
    }
  }
}
