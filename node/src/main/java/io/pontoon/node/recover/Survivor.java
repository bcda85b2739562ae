package io.pontoon.node.recover;

import io.pontoon.common.env.Disk;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.LaneLog;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.server.directory.Fork;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.wal.ReadOnlyWal;
import io.pontoon.node.wal.WalConfig;
import io.pontoon.node.wal.WalGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The data directory of one stopped node, open for reading. */
final class Survivor {
  /** The last entry of a log; the greater is the more up to date (Raft thesis 3.6.1). */
  record LogEnd(long term, long index) implements Comparable<LogEnd> {
    static final LogEnd EMPTY = new LogEnd(0, 0);

    @Override
    public int compareTo(LogEnd other) {
      return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }
  }

  private final Disk disk;
  private final NodeFiles.Identity identity;
  private final ClusterMap map;
  private final String fork;
  private final ReadOnlyWal wal;
  private final SnapshotStore snapshots;
  private final Map<Integer, WalGroup> logs = new TreeMap<>();
  private final Map<Integer, LogEnd> ends = new TreeMap<>();

  /**
   * @throws IOException when it is no member's directory, or is damaged
   */
  Survivor(Disk disk) throws IOException {
    this.disk = disk;
    NodeFiles files = new NodeFiles(disk);
    identity = files.identity();
    map = files.map();
    fork = Fork.of(files);
    if (identity == null || map == null) {
      throw new IOException(disk.describe() + " is not the data directory of a cluster member");
    }
    wal =
        ReadOnlyWal.open(
            disk.directory("wal"), WalConfig.of(identity.clusterId(), identity.node()));
    snapshots = SnapshotStore.openReadOnly(disk.directory("snapshots"), identity.clusterId());
    wal.replay().run(group -> true, (group, entry) -> reaches(group, entry.term(), entry.index()));
    Map<Integer, List<SnapshotId>> held = snapshots.list();
    for (WalGroup log : wal.groups()) {
      int group = log.group();
      logs.put(group, log);
      reaches(group, log.markTerm(), log.markIndex());
      log.entries().forEach(entry -> reaches(group, entry.term(), entry.index()));
      held.getOrDefault(group, List.of()).forEach(id -> reaches(group, id.term(), id.index()));
    }
  }

  private void reaches(int group, long term, long index) {
    LogEnd end = new LogEnd(term, index);
    if (end.compareTo(end(group)) > 0) {
      ends.put(group, end);
    }
  }

  int node() {
    return identity.node();
  }

  String fork() {
    return fork;
  }

  ClusterMap map() {
    return map;
  }

  LogEnd end(int group) {
    return ends.getOrDefault(group, LogEnd.EMPTY);
  }

  /** Whether its log of that group is the one of this replica. */
  boolean isReplica(int group, int replica) {
    return logs.containsKey(group) && LaneLog.owner(logs.get(group)) == replica;
  }

  void load(GroupInfo group, OfflineReplica into) throws IOException {
    into.load(group, logs.get(group.id()), wal.replay(), snapshots);
  }

  @Override
  public String toString() {
    return disk.describe();
  }
}
