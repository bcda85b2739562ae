package io.pontoon.ops.archive.restore;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Disk;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotReceiver;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.objectstore.ObjectStore;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Downloads the snapshots of a base to a scratch disk, and makes the groups' states from them. */
@NullMarked
public final class BaseFiles {
  private final Timeline timeline;
  private final Base base;
  private final SnapshotStore snapshots;
  private final ClusterMap map;
  private final KeyspaceStateMachines machines;
  private long downloaded;

  BaseFiles(Timeline timeline, Base base, Disk disk, @Nullable ColdTier tier) throws IOException {
    this.timeline = timeline;
    this.base = base;
    this.snapshots = SnapshotStore.open(disk, NodeFiles.clusterId(base.manifest().cluster()));
    this.map = MessageCodec.decode(ClusterMap.class, base.manifest().map());
    this.machines = new KeyspaceStateMachines(base.manifest().settings()).withTier(tier);
  }

  /** Uses a directory of {@code scratch}, after deleting what an earlier use has left there. */
  public static BaseFiles in(Disk scratch, Timeline timeline, Base base, @Nullable ColdTier tier)
      throws IOException {
    return new BaseFiles(timeline, base, Spool.emptied(scratch, "base"), tier);
  }

  /** A cluster map from before the base. */
  public ClusterMap map() {
    return map;
  }

  /**
   * Downloads one snapshot, whose pieces come next in {@code pieces}.
   *
   * @param progress receives the downloaded bytes of the entire base
   */
  public void download(Manifest.Part part, ObjectStore.Reads pieces, LongConsumer progress)
      throws IOException {
    try (SnapshotReceiver file = snapshots.receive(id(part), part.fingerprint(), part.size())) {
      for (int number = 0; number < part.hashes().size(); number++) {
        progress.accept(downloaded + file.position());
        file.chunk(file.position(), timeline.piece(base, part, number, pieces));
      }
      file.publish();
    }
    downloaded += part.size();
  }

  /** Deletes a snapshot's file, also if it is incomplete. */
  public void delete(Manifest.Part part) throws IOException {
    snapshots.deleteBefore(part.group(), part.index() + 1);
  }

  private static SnapshotId id(Manifest.Part part) {
    return new SnapshotId(part.group(), part.index(), part.term());
  }

  /** The state of a group before its first entry. */
  public OfflineReplica emptyReplica(int group) {
    GroupInfo info = map.group(group);
    return new OfflineReplica(
        machines.create(info != null && info.slotsAtFirst(), map.clusterId()));
  }

  /** Reads a downloaded snapshot into an empty state. */
  public void load(Manifest.Part part, OfflineReplica into) throws IOException {
    try (SnapshotReader snapshot = snapshots.open(id(part))) {
      into.load(snapshot, part.unixAhead());
    }
  }

  /** The error for a snapshot or an entry that a group's state has rejected. */
  public static IOException unreplayable(int group, RuntimeException cause) {
    return new IOException(
        "group "
            + group
            + " cannot be replayed: "
            + cause.getMessage()
            + "; use the release that the cluster ran, or a newer one",
        cause);
  }

  /** The error for a replica whose next entry is needed, but is not in the log. */
  public static ArchiveException lacksEntry(int group, OfflineReplica replica) {
    return ArchiveException.damaged(
        "the log objects lack entry " + (replica.index() + 1) + " of group " + group);
  }
}
