package io.pontoon.tests.release;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.MetaStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.wal.ReadOnlyWal;
import io.pontoon.node.wal.WalConfig;
import io.pontoon.node.wal.WalEntry;
import io.pontoon.node.wal.WalGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replays a stopped node's data directory and takes each group's state checksum after its snapshot
 * and after every log entry. The first line that differs names the entry whose effect has changed.
 */
final class Checksums {
  private Checksums() {}

  static List<String> replay(Path directory) throws IOException {
    return replay(directory, _ -> {});
  }

  /**
   * Replays the directory, and also passes each group's state machine to {@code atEnd} after its
   * last entry.
   */
  @SuppressWarnings("EnumOrdinal") // the log stores the ordinal of an entry kind
  static List<String> replay(Path directory, Consumer<StateMachine> atEnd) throws IOException {
    try (Disk disk = Disk.readOnly(directory)) {
      NodeFiles files = new NodeFiles(disk);
      long cluster = files.identity().clusterId();
      ReadOnlyWal wal =
          ReadOnlyWal.open(disk.directory("wal"), WalConfig.of(cluster, files.identity().node()));
      SnapshotStore snapshots = SnapshotStore.openReadOnly(disk.directory("snapshots"), cluster);
      KeyspaceStateMachines machines = new KeyspaceStateMachines(NodeConfig.defaults());
      List<String> lines = new ArrayList<>();
      for (WalGroup log : wal.groups()) {
        List<WalEntry> entries = new ArrayList<>();
        wal.replay().run(group -> group == log.group(), (group, entry) -> entries.add(entry));
        entries.addAll(log.entries());
        StateMachine machine =
            log.group() == GroupInfo.META
                ? new MetaStateMachine(files.map(), map -> {})
                : machines.create(files.map().group(log.group()), cluster);
        try {
          long start = loadSnapshot(snapshots, log, machine);
          String group = "group " + log.group();
          lines.add(group + " snapshot " + start + " " + checksum(machine));
          for (WalEntry entry : entries) {
            if (entry.index() > start && entry.kind() == Entry.Kind.COMMANDS.ordinal()) {
              machine.apply(entry.index(), entry.payload(), null);
              lines.add(group + " entry " + entry.index() + " " + checksum(machine));
            }
          }
          atEnd.accept(machine);
        } finally {
          machine.close();
        }
      }
      return lines;
    }
  }

  /** Returns the snapshot's index, or 0 if the group has none. */
  private static long loadSnapshot(SnapshotStore snapshots, WalGroup log, StateMachine machine)
      throws IOException {
    SnapshotStore.Receiver receiver =
        new SnapshotStore.Receiver() {
          @Override
          public void begin(SnapshotId id, byte[] metadata) {
            machine.reset();
          }

          @Override
          public void block(byte[] block) {
            machine.load(block);
          }
        };
    long index =
        snapshots
            .readNewest(snapshots.list(log.group()), log.markIndex(), receiver)
            .map(SnapshotId::index)
            .orElse(0L);
    if (index > 0) {
      machine.loaded();
    }
    return index;
  }

  private static String checksum(StateMachine machine) {
    StateMachine.DigestSource source = machine.digest();
    while (!source.complete()) {
      source.go(1 << 30);
    }
    return "%016x%016x".formatted(source.digest().high(), source.digest().low());
  }
}
