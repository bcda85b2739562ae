package io.pontoon.node.server;

import io.pontoon.common.acl.Users;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.protocol.NodeProgress;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a starting node, which checks its WAL, then loads its snapshots and replays the
 * WAL. Thread-safe: the startup workers add to it, and any thread reads it.
 */
@NullMarked
public final class StartProgress {
  private static final long SCALE = 1_000_000;

  /** The fraction of the startup progress that is assigned to checking the WAL. */
  private static final double CHECK_SHARE = 0.1;

  private final int node;
  private final LongAdder bytes = new LongAdder();
  private final LongAdder entries = new LongAdder();
  private volatile int segmentsChecked;
  private volatile int segments;
  private volatile long totalBytes;
  private volatile boolean finished;
  private volatile @Nullable Users users;

  public StartProgress(int node) {
    this.node = node;
  }

  void users(Users stored) {
    users = stored;
  }

  /**
   * The users in the node's stored map, which control access to this progress; empty until the map
   * is read.
   */
  public Optional<Users> users() {
    return Optional.ofNullable(users);
  }

  void checked(int done, int all) {
    segments = all;
    segmentsChecked = done;
  }

  /** Adds about {@code total} bytes of snapshots and log entries to the expected work. */
  void expect(long total) {
    totalBytes = total;
  }

  void loaded(long snapshotBytes) {
    bytes.add(snapshotBytes);
  }

  void replayed(long entryBytes) {
    bytes.add(entryBytes);
    entries.increment();
  }

  /** About how many bytes of snapshots and log entries are left to read. */
  long unreadBytes() {
    return Math.max(0, totalBytes - bytes.sum());
  }

  void finish() {
    finished = true;
  }

  /** The current progress; empty once the node has loaded its data. */
  Optional<NodeProgress> current() {
    return finished ? Optional.empty() : Optional.of(progress());
  }

  private NodeProgress progress() {
    long total = totalBytes;
    double share =
        total == 0
            ? CHECK_SHARE * segmentsChecked / Math.max(1, segments)
            : CHECK_SHARE + (1 - CHECK_SHARE) * Math.min(1, (double) bytes.sum() / total);
    return new NodeProgress(node, NodeProgress.Phase.LOADING, (long) (share * SCALE), SCALE);
  }

  /** One line for the log and for {@code /ready}; it changes whenever work has been done. */
  public String describe() {
    long total = totalBytes;
    String detail =
        total == 0
            ? segmentsChecked + " of " + segments + " WAL segments checked"
            : (Math.min(total, bytes.sum()) >> 20)
                + " of "
                + (total >> 20)
                + " MiB read, "
                + entries.sum()
                + " log entries replayed";
    return NodeProgress.Phase.LOADING.label() + ": " + progress().percent() + "% done, " + detail;
  }

  /** The only metrics that a node has before it has loaded its data. */
  public Metrics metrics(String cluster) {
    Metrics metrics = new Metrics(MetricName.Of.NODE, Integer.toString(node)).ofCluster(cluster);
    NodeMeters.progress(metrics, this::current);
    return metrics;
  }
}
