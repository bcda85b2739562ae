package io.pontoon.node.legacy;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.snapshot.SnapshotWriter;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.wal.ReadOnlyWal;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalBatch;
import io.pontoon.node.wal.WalConfig;
import io.pontoon.node.wal.WalEntry;
import io.pontoon.node.wal.WalGroup;
import io.pontoon.node.wal.WalListener;
import io.pontoon.node.wal.WalReplay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the current format of an old data directory into an empty one, and verifies it. */
@NullMarked
final class DirectoryConversion {
  /** The kind of the log entries that hold commands. All other kinds belong to Raft. */
  private static final byte COMMANDS = 1;

  private static final int BATCH_BYTES = 4 << 20;
  private static final int RECORD_BYTES_MAX = 1 << 30;
  private static final int BUFFER_BYTES = 1 << 20;

  private final Path directory;
  private final Disk from;
  private final Disk to;
  private final NodeConfig config;
  private final NodeFiles.Identity identity;
  private final WalConfig walConfig;
  private final LegacyMaps maps = new LegacyMaps();
  private final @Nullable ClusterMap map;

  /** {@code from} is the disk of {@code directory}, and is only read. */
  DirectoryConversion(Path directory, Disk from, Disk to, NodeConfig config, byte[] oldIdentity)
      throws IOException {
    this.directory = directory;
    this.from = from;
    this.to = to;
    this.config = config;
    this.identity = LegacyFiles.identity(oldIdentity);
    int segmentBytes = Math.toIntExact(config.get(NodeConfig.WAL_SEGMENT_BYTES));
    this.walConfig =
        WalConfig.of(identity.clusterId(), identity.node())
            .withSizes(segmentBytes, RECORD_BYTES_MAX, BUFFER_BYTES);
    byte[] oldMap = LegacyFiles.read(directory.resolve(LegacyFiles.MAP));
    this.map = oldMap == null ? null : maps.map(oldMap);
  }

  /** Returns the number of keys in the converted replicas. */
  long run(@Nullable ColdTier tier) throws IOException {
    Disk oldWal = from.directory(LegacyFiles.WAL);
    if (identity.member() && oldWal.list().isEmpty()) {
      throw new IOException(oldWal.describe() + " is empty: the node has lost its log");
    }
    ReadOnlyWal old = ReadOnlyWal.open(new LegacyWalDisk(oldWal), walConfig);
    try (Wal wal =
        Wal.open(
            to.directory(LegacyFiles.WAL),
            walConfig,
            Clock.system(),
            Randomness.system(),
            WalListener.NONE)) {
      for (WalGroup group : old.groups()) {
        if (!wasRemoved(group)) {
          convert(group, old.replay(), wal);
        }
      }
    }
    byte[] stores = LegacyFiles.read(directory.resolve(LegacyFiles.STORES));
    if (stores != null) {
      LegacyFiles.write(to, LegacyFiles.STORES, LegacyFiles.convertStores(stores));
    }
    if (map != null) {
      LegacyFiles.write(to, LegacyFiles.MAP, MessageCodec.encode(map));
    }
    LegacyFiles.write(to, LegacyFiles.IDENTITY, MessageCodec.encode(identity));
    to.syncDirectory();
    return verify(tier);
  }

  private @Nullable GroupInfo info(int group) {
    return map == null ? null : map.group(group);
  }

  /**
   * Whether the map has removed the replica, so that the node would delete it at its next start.
   */
  private boolean wasRemoved(WalGroup log) {
    GroupInfo info = info(log.group());
    if (info == null) {
      return map != null && log.group() < map.nextGroup();
    }
    int owner = log.metadata().length == 0 ? 0 : ByteBuffer.wrap(log.metadata()).getInt();
    GroupInfo.ReplicaInfo replica = info.replicaOn(identity.node());
    return owner < (replica == null ? info.nextReplica() : replica.id());
  }

  private void convert(WalGroup log, WalReplay replay, Wal wal) throws IOException {
    int group = log.group();
    GroupInfo info = info(group);
    try (Keyspace noKeys = new Keyspace()) {
      GroupConverter converter =
          group == GroupInfo.META
              ? new MetaGroupConverter(maps)
              : new DataGroupConverter(
                  new LegacySessions(
                      config.get(NodeConfig.SESSION_MAX), config.get(NodeConfig.SESSION_EXPIRY)),
                  new SlotStateMachine(noKeys, info == null ? map == null : info.slotsAtFirst()));
      SnapshotId base = convertSnapshot(log, converter);
      WalBatch batch = wal.newBatch((_, _) -> {});
      batch.metadata(group, log.metadata());
      batch.hardState(group, log.term(), log.votedFor());
      if (base.index() > 0) {
        batch.install(group, base.index(), base.term());
      }
      WalReplay.Receiver append =
          (_, entry) -> {
            if (entry.index() > base.index()) {
              boolean hasCommands = entry.kind() == COMMANDS;
              byte[] payload =
                  hasCommands ? converter.entry(entry.index(), entry.payload()) : entry.payload();
              batch.entry(group, entry.index(), entry.term(), entry.kind(), payload);
              batch.settled(group, Math.min(entry.index(), log.settledIndex()));
            }
            if (batch.bytes() > BATCH_BYTES) {
              write(batch, wal);
            }
          };
      replay.run(id -> id == group, append);
      if (continues(log, base)) {
        for (WalEntry entry : log.entries()) {
          append.take(group, entry);
        }
      }
      write(batch, wal);
    }
  }

  /**
   * Whether the log continues the snapshot. It does not if it ends earlier or conflicts with it.
   */
  private static boolean continues(WalGroup log, SnapshotId base) {
    return base.index() <= log.settledIndex()
        || log.entries().stream()
            .anyMatch(entry -> entry.index() == base.index() && entry.term() == base.term());
  }

  private static void write(WalBatch batch, Wal wal) throws IOException {
    if (!wal.submit(batch) || wal.doWork() == 0 || wal.isStalled() || wal.failure() != null) {
      throw new IOException("the new log cannot be written; the disk may be full", wal.failure());
    }
    batch.clear();
  }

  /** Converts the newest intact snapshot. Returns its id, with index 0 if there is none. */
  private SnapshotId convertSnapshot(WalGroup log, GroupConverter converter) throws IOException {
    SnapshotStore old =
        SnapshotStore.openReadOnly(from.directory(LegacyFiles.SNAPSHOTS), identity.clusterId());
    SnapshotStore.Receiver checkOnly =
        new SnapshotStore.Receiver() {
          @Override
          public void begin(SnapshotId id, byte[] metadata) {}

          @Override
          public void block(byte[] block) {}
        };
    SnapshotId id = old.readNewest(old.list(log.group()), log.markIndex(), checkOnly).orElse(null);
    if (id == null) {
      if (log.markIndex() > 0) {
        throw new IOException(
            "the snapshot of group "
                + log.group()
                + " at index "
                + log.markIndex()
                + " is missing");
      }
      return new SnapshotId(log.group(), 0, 0);
    }
    try (SnapshotReader reader = old.open(id);
        SnapshotWriter writer = newSnapshots().write(id, reader.metadata())) {
      for (byte[] block = reader.nextBlock(); block != null; block = reader.nextBlock()) {
        for (byte[] converted : converter.block(block)) {
          writer.block(converted, 0, converted.length);
        }
      }
      writer.commit();
    }
    return id;
  }

  private SnapshotStore newSnapshots() throws IOException {
    return SnapshotStore.open(to.directory(LegacyFiles.SNAPSHOTS), identity.clusterId());
  }

  /** Loads each converted data group as a node would, one at a time, and counts its keys. */
  private long verify(@Nullable ColdTier tier) throws IOException {
    ReadOnlyWal wal = ReadOnlyWal.open(to.directory(LegacyFiles.WAL), walConfig);
    SnapshotStore snapshots = newSnapshots();
    KeyspaceStateMachines machines = new KeyspaceStateMachines(config).withTier(tier);
    long keys = 0;
    for (WalGroup log : wal.groups()) {
      GroupInfo info = info(log.group());
      if (info != null && info.id() != GroupInfo.META) {
        KeyspaceStateMachine machine = machines.create(info, identity.store());
        try (OfflineReplica replica = new OfflineReplica(machine)) {
          replica.load(info, log, wal.replay(), snapshots);
          keys += machine.keys();
        }
      }
    }
    return keys;
  }
}
