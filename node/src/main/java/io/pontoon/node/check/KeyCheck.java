package io.pontoon.node.check;

import io.pontoon.common.env.Disk;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.check.CheckReport.DamagedKey;
import io.pontoon.node.check.CheckReport.GroupState;
import io.pontoon.node.check.CheckReport.Severity;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.wal.ReadOnlyWal;
import io.pontoon.node.wal.WalConfig;
import io.pontoon.node.wal.WalGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Builds each data group's state from its snapshot and log, and runs the structural check on it.
 * Only one group is in memory at a time.
 */
@NullMarked
final class KeyCheck {
  private static final String DELETE_KEYS =
      "all replicas have this damage: save what is still readable of all keys named here, then"
          + " delete them all with one DEL for each database, and write them again";

  private final Disk disk;
  private final NodeFiles.Identity identity;
  private final KeyspaceStateMachines machines;
  private final List<CheckReport.Finding> findings;
  private final List<DamagedKey> damaged = new ArrayList<>();
  private @Nullable ReadOnlyWal wal;
  private long keys;

  /** {@code findings} contains the problems found in the files; problems in the keys are added. */
  KeyCheck(
      Disk disk,
      NodeFiles.Identity identity,
      KeyspaceStateMachines machines,
      List<CheckReport.Finding> findings) {
    this.disk = disk;
    this.identity = identity;
    this.machines = machines;
    this.findings = findings;
  }

  CheckReport.Keys run(ClusterMap map, List<GroupState> groups) {
    boolean filesAreIntact =
        findings.stream().noneMatch(each -> each.severity() == Severity.DAMAGE);
    List<Integer> unchecked = new ArrayList<>();
    int checked = 0;
    for (GroupState group : groups) {
      GroupInfo info = map.group(group.group());
      if (info == null || info.id() == GroupInfo.META || group.log() == null) {
        continue; // the group has no keys, or the node would not open it
      }
      try {
        check(info);
        checked++;
      } catch (IOException | RuntimeException failed) {
        unchecked.add(info.id());
        if (filesAreIntact) { // damaged files were already reported as the cause
          String todo = "run the check with the release that wrote this directory, or a newer one";
          add(Severity.DAMAGE, info.id(), "its keys cannot be loaded: " + failed, todo);
        }
      }
    }
    return new CheckReport.Keys(keys, checked, unchecked, damaged);
  }

  private void check(GroupInfo info) throws IOException {
    if (wal == null) {
      WalConfig config = WalConfig.of(identity.clusterId(), identity.node());
      wal = ReadOnlyWal.open(disk.directory("wal"), config);
    }
    WalGroup log =
        wal.groups().stream().filter(each -> each.group() == info.id()).findAny().orElseThrow();
    SnapshotStore snapshots =
        SnapshotStore.openReadOnly(disk.directory("snapshots"), identity.clusterId());
    try (OfflineReplica replica = new OfflineReplica(machines.create(info, identity.clusterId()))) {
      replica.load(info, log, wal.replay(), snapshots);
      keys += replica.keys();
      replica.check().forEach(finding -> add(info.id(), finding));
    }
  }

  private void add(int group, Finding finding) {
    switch (finding.kind()) {
      case DAMAGED_KEY -> {
        damaged.add(new DamagedKey(group, finding));
        add(Severity.DAMAGE, group, finding.toString(), DELETE_KEYS);
      }
      case LEAKED_PAGES -> add(Severity.NOTE, group, finding + "; they only take memory", "");
      case BOOKKEEPING ->
          add(Severity.DAMAGE, group, finding.toString(), "report this as a bug of this release");
    }
  }

  private void add(Severity severity, int group, String what, String todo) {
    findings.add(
        new CheckReport.Finding(
            severity, "group " + group, -1, -1, what, List.of(), List.of(), todo));
  }
}
