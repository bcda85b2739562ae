package io.pontoon.ops.archive.run;

import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Marker;
import io.pontoon.ops.archive.Pause;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.objectstore.StoreException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the {@link Marker} of a timeline current. Any of the archiver's tasks may update the
 * marker, and {@link LogWriter} stores it.
 */
@NullMarked
final class MarkerWriter {
  private static final int LISTED_MAX = 1_000;

  /**
   * The minimum interval between marker writes, because some stores allow only one write per second
   * to the same object.
   */
  private static final long IDLE_MILLIS = 1_000;

  /**
   * The interval between marker writes while the archive is busy. It exceeds {@link #IDLE_MILLIS}
   * because each write is billed.
   */
  private static final long BUSY_MILLIS = 5_000;

  private final Timeline timeline;
  private final Queue<String> manifests = new LinkedBlockingQueue<>();
  private final Queue<Pause> pauses = new LinkedBlockingQueue<>();
  private volatile Marker stored = Marker.NONE;
  private long storedAt;

  MarkerWriter(Timeline timeline) {
    this.timeline = timeline;
  }

  void add(BaseName base) {
    add(manifests, base.manifest());
  }

  void add(Pause pause) {
    add(pauses, pause);
  }

  private static <T> void add(Queue<T> newest, T added) {
    newest.add(added);
    if (newest.size() > LISTED_MAX) {
      newest.poll();
    }
  }

  /** Removes pruned bases from the marker, because readers look for each base that it names. */
  void forgetBefore(BaseName oldest) {
    manifests.removeIf(manifest -> manifest.compareTo(oldest.manifest()) < 0);
  }

  /** Forces the marker to be stored again, because the store may have lost it. */
  void invalidate() {
    stored = Marker.NONE;
  }

  private Marker current(LogName head) {
    return new Marker(head.toString(), List.copyOf(manifests), List.copyOf(pauses));
  }

  /** Stores the marker if it is due. {@code now} is monotonic time. */
  void storeIfDue(LogName head, long now, boolean isIdle) throws StoreException {
    if (stored.equals(Marker.NONE) || now - storedAt >= (isIdle ? IDLE_MILLIS : BUSY_MILLIS)) {
      store(head, now);
    }
  }

  void store(LogName head, long now) throws StoreException {
    Marker marker = current(head);
    if (!marker.equals(stored)) {
      storedAt = now;
      timeline.mark(marker);
      stored = marker;
    }
  }
}
