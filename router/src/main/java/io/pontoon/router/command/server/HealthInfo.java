package io.pontoon.router.command.server;

import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.health.Finding;
import io.pontoon.router.health.Problem;
import io.pontoon.router.health.Verdict;
import io.pontoon.router.status.ArchiveView;
import io.pontoon.router.status.ReplyValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The fields of INFO that show the verdict on the cluster's health. */
@NullMarked
record HealthInfo(ClusterStatus cluster, Verdict verdict) {
  private static final List<Problem> LOG_FAILURES =
      List.of(Problem.CLUSTER_DOWN, Problem.NO_LEADER, Problem.DISK_FULL);

  Map<String, Object> health() {
    Map<String, Object> fields = ReplyValue.map();
    fields.put("health", verdict.level().word());
    fields.put("health_summary", verdict.summary());
    for (int i = 0; i < verdict.findings().size(); i++) {
      fields.put("health_problem" + i, verdict.findings().get(i).line());
    }
    return fields;
  }

  /**
   * The fields about the cluster's state. redis_exporter exports every field that begins with
   * {@code cluster_}.
   */
  Map<String, Object> clusterState() {
    Map<String, Object> fields = ReplyValue.map();
    fields.put("cluster_state", verdict.level() == Verdict.Level.DOWN ? "fail" : "ok");
    fields.put("cluster_health_level", verdict.level().number());
    return fields;
  }

  /**
   * The persistence fields. Backups take the place of Redis's dump file, and the WAL that of its
   * append-only file.
   */
  Map<String, Object> persistence(long nowMillis) {
    boolean logFails =
        verdict.findings().stream()
            .anyMatch(each ->
                each.severity() == Finding.Severity.OUTAGE
                    && LOG_FAILURES.contains(each.problem()));
    ArchiveStatus archive = ArchiveView.newest(cluster);
    long archived =
        archive.last().pointAge() == ArchiveReport.NEVER
            ? 0
            : (nowMillis - archive.lagMillis()) / 1_000;
    Map<String, Object> fields = ReplyValue.map();
    fields.put("rdb_last_save_time", Math.max(verdict.lastBackup(), archived));
    fields.put(
        "rdb_last_bgsave_status", verdict.find(Problem.BACKUP_OLD).isPresent() ? "err" : "ok");
    fields.put("aof_last_write_status", logFails ? "err" : "ok");
    if (!cluster.answers().isEmpty()) {
      fields.put(
          "aof_current_size", cluster.answers().stream().mapToLong(NodeStatus::walBytes).sum());
    }
    return fields;
  }
}
