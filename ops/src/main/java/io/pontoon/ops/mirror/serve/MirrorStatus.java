package io.pontoon.ops.mirror.serve;

import com.codahale.metrics.Counter;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.mirror.Origin;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the mirror's threads tell each other, INFO and the metrics. Each field has one writer. */
@NullMarked
final class MirrorStatus {
  final Metrics metrics;
  final Counter batches;
  final Counter batchBytes;
  final Counter sentBytes;
  final Counter resets;
  final Counter fullSyncs;
  final Counter partialSyncs;
  final Counter refusedPartialSyncs;
  final Counter dumpErrors;
  final Counter droppedFollowers;
  final Counter storeErrors;
  final long memoryLimit;

  volatile MirrorState.Status state =
      new MirrorState.Status(false, 0, Origin.UNKNOWN, 0, 0, 0, false);
  volatile @Nullable String storeProblem;
  volatile @Nullable String diskProblem;
  volatile boolean isStopping;

  /** The polls of the store that have brought nothing new. */
  final AtomicLong idlePolls = new AtomicLong();

  volatile long backlogBytes;
  volatile int followers;
  volatile long followerLagBytes;

  private final Clock clock;
  private volatile String progress = "listing the archive";

  MirrorStatus(Metrics metrics, Clock clock, long memoryLimit) {
    this.metrics = metrics;
    this.clock = clock;
    this.memoryLimit = memoryLimit;
    batches = metrics.sharedCounter(MetricName.MIRROR_BATCHES, "");
    batchBytes = metrics.sharedCounter(MetricName.MIRROR_BATCH_BYTES, "");
    sentBytes = metrics.sharedCounter(MetricName.MIRROR_SENT_BYTES, "");
    resets = metrics.sharedCounter(MetricName.MIRROR_RESETS, "");
    fullSyncs = metrics.sharedCounter(MetricName.MIRROR_SYNCS, "full");
    partialSyncs = metrics.sharedCounter(MetricName.MIRROR_SYNCS, "partial");
    refusedPartialSyncs = metrics.sharedCounter(MetricName.MIRROR_SYNCS, "partial_refused");
    dumpErrors = metrics.sharedCounter(MetricName.MIRROR_DUMP_ERRORS, "");
    droppedFollowers = metrics.sharedCounter(MetricName.MIRROR_DROPPED_FOLLOWERS, "");
    storeErrors = metrics.sharedCounter(MetricName.MIRROR_STORE_ERRORS, "");
    metrics.reading(MetricName.MIRROR_SKIPPED_KEYS, "", () -> (double) state.skippedKeys());
    metrics.gauge(MetricName.MIRROR_READY, () -> unready() == null ? 1 : 0);
    metrics.gauge(MetricName.MIRROR_STORE_FAILING, () -> storeProblem == null ? 0 : 1);
    metrics.gauge(MetricName.MIRROR_DISK_FULL, () -> diskProblem == null ? 0 : 1);
    metrics.gauge(MetricName.MIRROR_KEYS, () -> state.keys());
    metrics.gauge(MetricName.MIRROR_MEMORY, () -> state.memoryBytes());
    metrics.gauge(MetricName.MIRROR_MEMORY_LIMIT, () -> memoryLimit);
    metrics.gauge(MetricName.MIRROR_BACKLOG, () -> backlogBytes);
    metrics.gauge(MetricName.MIRROR_FOLLOWERS, () -> followers);
    metrics.gauge(MetricName.MIRROR_FOLLOWER_LAG, () -> followerLagBytes);
    metrics.table(
        sink -> lagSeconds().ifPresent(lag -> sink.gauge(MetricName.MIRROR_LAG, "", lag)));
  }

  void progress(String text) {
    progress = text;
  }

  /** The age of the last cut; empty before the first. */
  OptionalDouble lagSeconds() {
    long cutTime = state.cutTime();
    return cutTime == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.max(0, clock.wallMillis() - cutTime) / 1e3);
  }

  /** Why the mirror takes no followers now; null if it does. */
  @Nullable String unready() {
    String problem = storeProblem;
    if (isStopping) {
      return "the mirror is stopping";
    }
    return state.ready()
        ? null
        : "the mirror is loading: " + (problem == null ? progress : problem);
  }
}
