package io.pontoon.router.command.backup;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.RouterLoop;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the ID of an archiver run in the cluster's settings, or removes the ID, and waits until
 * the cluster map shows the change.
 */
@NullMarked
final class RunChange {
  private static final String UNCONFIRMED =
      "INDETERMINATE the meta group has not confirmed the change; it may still take effect";

  private final RouterLoop loop;
  private final ClusterClient cluster;
  private final Function<ClusterSettings, List<String>> timelineAndRun;
  private final Runnable done;
  private final ReplySink sink;
  private final long deadline;

  /**
   * {@code timelineAndRun} computes the values to store. It is called again if a concurrent change
   * of the settings was committed first.
   */
  RunChange(
      RouterLoop loop,
      Function<ClusterSettings, List<String>> timelineAndRun,
      Runnable done,
      ReplySink sink) {
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.timelineAndRun = timelineAndRun;
    this.done = done;
    this.sink = sink;
    this.deadline = loop.clockNow() + cluster.deadline();
  }

  void request() {
    long found = settings().revision();
    List<String> ids = timelineAndRun.apply(settings());
    List<String> words = List.of("ARCHIVE", "SET", Long.toString(found), ids.get(0), ids.get(1));
    cluster
        .admin()
        .askForChange(
            words,
            true,
            result -> {
              if (result.done()) {
                awaitMap(found, ids.get(1));
              } else {
                sink.onError(Failure.of(result.text()));
              }
            });
  }

  private ClusterSettings settings() {
    return cluster.table().map().settings();
  }

  private void awaitMap(long found, String run) {
    boolean changed = settings().hasChanged(Set.of(ClusterSettings.ARCHIVE_RUN), found);
    if (changed && settings().archiveRun().equals(run)) {
      done.run();
    } else if (loop.clockNow() - deadline >= 0) {
      sink.onError(Failure.of(UNCONFIRMED));
    } else if (changed) {
      request();
    } else {
      cluster.mapIsStale();
      cluster.later(() -> awaitMap(found, run));
    }
  }
}
