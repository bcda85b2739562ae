package io.pontoon.router.health;

import org.jspecify.annotations.NullMarked;

/**
 * What can be wrong with a cluster. Each problem has an alert and a runbook of the same name.
 * Causes come before their symptoms, because a verdict lists equally serious findings in this
 * order.
 */
@NullMarked
public enum Problem {
  CLUSTER_DOWN("ClusterDown"),
  NO_LEADER("NoLeader"),
  REPLICAS_DIFFER("ReplicasDiffer"),
  MEMORY_FULL("MemoryFull"),
  DISK_FULL("DiskFull"),
  ROUTERS_DOWN("RoutersDown"),
  REPLICA_QUARANTINED("ReplicaQuarantined"),
  NEXT_FAILURE_STOPS("NextFailureStops"),
  NODE_DOWN("NodeDown"),
  NODE_ALONE("NodeAlone"),
  LINK_FAULTY("LinkFaulty"),
  ZONE_RISK("ZoneRisk"),
  LOG_SYNC_SLOW("LogSyncSlow"),
  RESTARTS("Restarts"),
  ELECTIONS("Elections"),
  CLOCK("Clock"),
  REPLICA_BEHIND("ReplicaBehind"),
  WRITES_UNKNOWN("WritesUnknown"),
  FAILURES("Failures"),
  CLIENTS_REFUSED("ClientsRefused"),
  COLD_READS_SLOW("ColdReadsSlow"),
  HOT_SLOT("HotSlot"),
  CROSS_GROUP_COMMANDS("CrossGroupCommands"),
  SLOW("Slow"),
  MEMORY_FRAGMENTED("MemoryFragmented"),
  NO_ROOM("NoRoom"),
  MOVE_STUCK("MoveStuck"),
  GROUP_OVERSIZED("GroupOversized"),
  CERTIFICATE_ENDS("CertificateEnds"),
  LOGINS_REFUSED("LoginsRefused"),
  MIXED_VERSIONS("MixedVersions"),
  BACKUP_OLD("BackupOld"),
  ARCHIVE_BEHIND("ArchiveBehind"),
  ARCHIVE_GAP("ArchiveGap"),
  ARCHIVE_BASE_OLD("ArchiveBaseOld"),
  STANDBY_BEHIND("StandbyBehind");

  private final String title;

  Problem(String title) {
    this.title = title;
  }

  /** The name of the runbook, and that of the alert without its prefix. */
  public String title() {
    return title;
  }

  /** The runbook's path in the repository, as the alerts give it. */
  public String runbook() {
    return "ops/docs/runbooks/" + title + ".md";
  }
}
