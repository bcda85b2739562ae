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
 * Keeps the {@link Marker} of a timeline current. Any task adds to it, and the log writer stores
 * it.
 */
@NullMarked
final class MarkerWriter {
  private static final int LISTED_MAX = 1_000;

  /** Some stores take one write a second for a name. */
  private static final long IDLE_MILLIS = 1_000;

  /** Each write is billed, so a busy archive names only every few log objects. */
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

  /** Readers look for each base that is named, so those that pruning has deleted are dropped. */
  void forgetBefore(BaseName oldest) {
    manifests.removeIf(manifest -> manifest.compareTo(oldest.manifest()) < 0);
  }

  /** Has the marker stored again, because the store may have lost it. */
  void invalidate() {
    stored = Marker.NONE;
  }

  private Marker current(LogName head) {
    return new Marker(head.toString(), List.copyOf(manifests), List.copyOf(pauses));
  }

  /** {@code now} is monotonic. */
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
