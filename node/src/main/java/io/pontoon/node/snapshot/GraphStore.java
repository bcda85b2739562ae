package io.pontoon.node.snapshot;

import io.pontoon.common.env.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The saved graphs of vector indexes, beside the snapshots and in their format of checksummed
 * blocks. A graph is not tied to a log index, and a missing one is rebuilt. Like {@link
 * SnapshotStore}, this class may be used from any thread.
 */
@NullMarked
public final class GraphStore {
  private static final String SUFFIX = ".graph";

  private final Disk disk;
  private final long clusterId;

  GraphStore(Disk disk, long clusterId) {
    this.disk = disk;
    this.clusterId = clusterId;
  }

  /** Begins a file, which replaces the graph's older one at its commit. Keys are not negative. */
  public SnapshotWriter write(int group, long key) throws IOException {
    String name = fileName(group, key);
    return new SnapshotWriter(
        disk, clusterId, id(group, key), new byte[0], name + SnapshotStore.WRITTEN, name);
  }

  /** Opens a graph's file, if it has one. */
  public @Nullable SnapshotReader open(int group, long key) throws IOException {
    String name = fileName(group, key);
    return disk.exists(name) ? new SnapshotReader(disk, clusterId, id(group, key), name) : null;
  }

  /** Deletes a group's graphs except those with these keys. */
  public void retain(int group, List<Long> keys) throws IOException {
    List<String> kept = keys.stream().map(key -> fileName(group, key)).toList();
    for (String name : disk.list()) {
      if (name.endsWith(SUFFIX)
          && name.startsWith(prefix(group))
          && SnapshotStore.isOwn(name)
          && !kept.contains(name)) {
        disk.delete(name);
      }
    }
  }

  /**
   * The snapshot ID under which a graph is stored. The graph's key takes the place of the log
   * index.
   */
  private static SnapshotId id(int group, long key) {
    return new SnapshotId(group, key, 0);
  }

  private static String prefix(int group) {
    return String.format(Locale.ROOT, "%010d-", group);
  }

  private static String fileName(int group, long key) {
    return String.format(Locale.ROOT, "%s%016x%s", prefix(group), key, SUFFIX);
  }
}
