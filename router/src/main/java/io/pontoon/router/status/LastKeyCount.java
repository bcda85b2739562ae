package io.pontoon.router.status;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The newest complete count of the keys, which INFO shows during an outage. Thread-safe. */
@NullMarked
public final class LastKeyCount {
  /** The numbers of {@link io.pontoon.common.protocol.GroupTotals#keys} at one time. */
  public static final class Count {
    private final long[] keys;
    private final long nanos;

    private Count(long[] keys, long nanos) {
      this.keys = keys;
      this.nanos = nanos;
    }

    public long[] keys() {
      return keys.clone();
    }

    /** The age is rounded up, because 0 means a current count. */
    public long ageSeconds(long now) {
      return 1 + Math.max(0, now - nanos) / 1_000_000_000L;
    }
  }

  private final AtomicReference<@Nullable Count> newest = new AtomicReference<>();

  /** Records a count that was requested at this monotonic time. */
  public void record(long[] keys, long nanos) {
    Count count = new Count(keys.clone(), nanos);
    newest.updateAndGet(known -> known == null || nanos - known.nanos >= 0 ? count : known);
  }

  /** Returns null if the keys have never been counted. */
  public @Nullable Count get() {
    return newest.get();
  }
}
