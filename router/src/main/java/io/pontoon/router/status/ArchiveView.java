package io.pontoon.router.status;

import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.router.cluster.ClusterStatus;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of the archive for INFO and the console, based on the archiver's reports to the nodes.
 */
@NullMarked
public final class ArchiveView {
  private static final long BEHIND_MILLIS = 60_000;
  private static final long SILENT_MILLIS = 15_000;

  private ArchiveView() {}

  public static boolean isEnabled(@Nullable ClusterStatus cluster) {
    return cluster != null
        && cluster.map() != null
        && !cluster.map().settings().archiveRun().isEmpty();
  }

  /** The fields of INFO's section, in order. */
  public static Map<String, Object> of(ClusterStatus cluster) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("archive_enabled", isEnabled(cluster) ? 1 : 0);
    if (!isEnabled(cluster)) {
      return fields;
    }
    ArchiveStatus newest = newest(cluster);
    ArchiveReport last = newest.last();
    fields.put("archive_state", state(newest));
    fields.put("archive_timeline", cluster.map().settings().archiveTimeline());
    fields.put("archive_run", cluster.map().settings().archiveRun());
    if (cluster.answers().isEmpty()) {
      fields.put("archive_state", "unknown");
      return fields;
    }
    fields.put("archive_lag_seconds", BigDecimal.valueOf(newest.lagMillis(), 3));
    fields.put("archive_base_age_seconds", Math.floorDiv(newest.baseAgeMillis(), 1000));
    fields.put(
        "archive_retained_bytes",
        reports(cluster).mapToLong(ArchiveStatus::retainedBytes).max().orElse(0));
    fields.put("archive_gaps", last.gaps());
    fields.put("archive_store_errors", last.counts().storeErrors());
    fields.put("archive_void_cuts", last.counts().voidCuts());
    fields.put(
        "archive_last_error",
        newest.silentMillis() > SILENT_MILLIS
            ? "the archiver is silent; start 'pontoon archive run', or end archiving with 'pontoon"
                + " archive stop'"
            : last.error().replaceAll("\\R", " "));
    return fields;
  }

  private static Stream<ArchiveStatus> reports(ClusterStatus cluster) {
    return cluster.answers().stream().map(NodeStatus::archive).filter(ArchiveStatus::enabled);
  }

  /** The status of the node that has heard from the archiver last. */
  public static ArchiveStatus newest(ClusterStatus cluster) {
    return reports(cluster)
        .min(
            Comparator.comparing((ArchiveStatus node) -> node.last().run().isEmpty())
                .thenComparingLong(ArchiveStatus::silentMillis))
        .orElse(ArchiveStatus.OFF);
  }

  public static boolean isBehind(ArchiveStatus status) {
    return status.lagMillis() > BEHIND_MILLIS;
  }

  private static String state(ArchiveStatus status) {
    if (isBehind(status)) {
      return "behind";
    }
    return status.last().pointAge() == ArchiveReport.NEVER ? "starting" : "running";
  }
}
