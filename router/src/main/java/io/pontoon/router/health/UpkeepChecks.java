package io.pontoon.router.health;

import static io.pontoon.router.health.Finding.Severity.CRITICAL;
import static io.pontoon.router.health.Finding.Severity.WARNING;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.router.status.ArchiveView;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** Finds problems with processes, versions, certificates, backups and the archive. */
@NullMarked
final class UpkeepChecks {
  private static final Duration MOVE_STALL = Duration.ofMinutes(30);
  private static final int STANDBY_LAG_SECONDS = 120;

  private UpkeepChecks() {}

  static void check(HealthFacts facts, Findings findings) {
    List<RouterVitals> routers = facts.routers();
    findings.add(
        Problem.RESTARTS,
        WARNING,
        routers.stream().flatMap(router -> router.restarting().stream()).distinct().toList(),
        "there were repeated restarts of {} in the last 15 minutes; read the logs");
    if (routers.stream().anyMatch(router -> router.stalledMoveMillis() > MOVE_STALL.toMillis())) {
      findings.add(
          Problem.MOVE_STUCK,
          WARNING,
          "rebalancing has made no progress for "
              + MOVE_STALL.toMinutes()
              + " minutes; see REBALANCE STATUS");
    }
    checkVersions(facts, findings);
    checkCertificates(facts, routers, findings);
    checkBackups(facts, routers, findings);
    checkArchive(facts, findings);
    Standby standby = facts.standby();
    if (standby.isStandby() && facts.now() - standby.cutTime() / 1_000 > STANDBY_LAG_SECONDS) {
      findings.add(Problem.STANDBY_BEHIND, WARNING, "the standby is behind; read the import's log");
    }
  }

  private static void checkVersions(HealthFacts facts, Findings findings) {
    TreeSet<String> versions = new TreeSet<>(facts.versions());
    facts.nodes().map(node -> node.vitals().version()).forEach(versions::add);
    versions.remove("");
    if (versions.size() > 1) {
      findings.add(
          Problem.MIXED_VERSIONS,
          WARNING,
          List.copyOf(versions),
          "the cluster runs the versions {}; finish or roll back the upgrade");
    }
  }

  private static void checkCertificates(
      HealthFacts facts, List<RouterVitals> routers, Findings findings) {
    long expiry =
        LongStream.concat(
                facts.nodes().mapToLong(node -> node.vitals().certificateExpiry()),
                routers.stream().mapToLong(RouterVitals::certificateExpiry))
            .filter(seconds -> seconds != 0)
            .min()
            .orElse(Long.MAX_VALUE);
    long left = expiry - facts.now();
    if (left < Thresholds.CERTIFICATE_WARNING.toSeconds()) {
      findings.add(
          Problem.CERTIFICATE_ENDS,
          left < Thresholds.CERTIFICATE_CRITICAL.toSeconds() ? CRITICAL : WARNING,
          "a TLS certificate "
              + (left <= 0
                  ? "has expired"
                  : "expires within " + Phrases.count(Math.ceilDiv(left, 3_600), "hour"))
              + "; renew it");
    }
  }

  /** Checks backups, unless no backup of this cluster has ever been attempted. */
  private static void checkBackups(
      HealthFacts facts, List<RouterVitals> routers, Findings findings) {
    long last = facts.lastBackup();
    long age = facts.now() - last;
    if (last == 0 && routers.stream().anyMatch(router -> router.backupFailures() > 0)) {
      findings.add(
          Problem.BACKUP_OLD,
          WARNING,
          "backups have failed, and none has succeeded; run 'pontoon backup'");
    } else if (last > 0 && age > Thresholds.BACKUP_AGE.toSeconds()) {
      findings.add(
          Problem.BACKUP_OLD,
          WARNING,
          "the last backup is " + age / 3_600 + " hours old; run 'pontoon backup'");
    }
  }

  private static void checkArchive(HealthFacts facts, Findings findings) {
    if (!ArchiveView.isEnabled(facts.cluster())) {
      return;
    }
    ArchiveStatus archive = ArchiveView.newest(facts.cluster());
    if (ArchiveView.isBehind(archive)) {
      findings.add(
          Problem.ARCHIVE_BEHIND,
          WARNING,
          "the archive is "
              + archive.lagMillis() / 1_000
              + " seconds behind; INFO archive shows the archiver's last error");
    }
    if (facts.sumOfNodes(node -> node.archiveGaps()) > 0) {
      findings.add(
          Problem.ARCHIVE_GAP,
          WARNING,
          "the archive has a new gap, and times inside it cannot be restored");
    }
    long baseAge = archive.baseAgeMillis() < 0 ? archive.lagMillis() : archive.baseAgeMillis();
    if (baseAge > Thresholds.BACKUP_AGE.toMillis()) {
      findings.add(
          Problem.ARCHIVE_BASE_OLD,
          WARNING,
          "the archive has no recent base; read the archiver's log");
    }
  }
}
