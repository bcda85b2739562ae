package io.pontoon.node.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.recover.Survivors;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.wal.ReadOnlyWal;
import io.pontoon.node.wal.WalConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fixture holds the three data directories of a cluster that ran commit e0d5c88c under random
 * writes. A third group was added and got some slots; node 1 was killed before the last writes, and
 * the others after them. The nodes took their snapshots at different indexes. {@code expected.txt}
 * lists what the old cluster answered at the end: key in hex, expiry time, CRC-32 of the value.
 */
class DataMigrationTest {
  @TempDir private Path dir;
  private NodeConfig config;

  @BeforeEach
  void unpack() throws Exception {
    config = NodeConfig.read(null, Map.of(), Map.of("wal.segment-bytes", "256kb"));
    try (ZipInputStream zip =
        new ZipInputStream(getClass().getResourceAsStream("/legacy/cluster-e0d5c88c.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.isDirectory()) {
          Files.createDirectories(dir.resolve(entry.getName()).getParent());
          Files.copy(zip, dir.resolve(entry.getName()));
        }
      }
    }
  }

  private Path node(int id) {
    return dir.resolve("node" + id).resolve("data");
  }

  private NodeFiles.Identity identity(int node) throws IOException {
    try (Disk disk = Disk.readOnly(node(node))) {
      return new NodeFiles(disk).identity();
    }
  }

  private void assertHoldsAllKeys(int... nodes) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    try (Survivors survivors = new Survivors(config)) {
      for (int id : nodes) {
        survivors.add(node(id));
      }
      RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
      survivors.export(survivors.plan(), to);
      to.end();
    }
    Set<String> found = new TreeSet<>();
    String[] key = {""};
    Object recorder =
        Proxy.newProxyInstance(
            RdbReader.class.getClassLoader(),
            new Class<?>[] {RdbReader.Content.class, ValueVisitor.class},
            (self, method, args) -> {
              if (method.getName().equals("keyBegins")) {
                assertEquals(0L, args[0]);
                key[0] = HexFormat.of().formatHex((byte[]) args[1]) + " " + args[2];
              } else if (method.getName().equals("string")) {
                CRC32 crc = new CRC32();
                crc.update((byte[]) args[0]);
                found.add(key[0] + " " + HexFormat.of().toHexDigits((int) crc.getValue()));
              }
              return method.getReturnType() == void.class ? null : self;
            });
    RdbReader.read(
        new RdbInput(dump.toByteArray(), 0, dump.size(), 1 << 24), (RdbReader.Content) recorder);
    assertEquals(new TreeSet<>(Files.readAllLines(dir.resolve("expected.txt"))), found);
  }

  /**
   * Returns the state checksum of one group on one node, after the group's whole log is applied.
   */
  private Digest digest(int node, int group) throws IOException {
    try (Disk disk = Disk.readOnly(node(node))) {
      long cluster = NodeFiles.clusterId("pontoon");
      GroupInfo info = new NodeFiles(disk).map().group(group);
      ReadOnlyWal wal = ReadOnlyWal.open(disk.directory("wal"), WalConfig.of(cluster, node));
      KeyspaceStateMachine machine = new KeyspaceStateMachines(config).create(info, node);
      try (OfflineReplica replica = new OfflineReplica(machine)) {
        SnapshotStore snapshots = SnapshotStore.openReadOnly(disk.directory("snapshots"), cluster);
        replica.load(info, wal.groups().get(group), wal.replay(), snapshots);
        StateMachine.DigestSource source = machine.digest();
        while (!source.complete()) {
          source.go(Long.MAX_VALUE);
        }
        return source.digest();
      }
    }
  }

  @Test
  void everyAcknowledgedWriteSurvivesAndReplicasAgree() throws IOException {
    for (int id = 1; id <= 3; id++) {
      assertTrue(new DataMigration(node(id), config).run().startsWith("converted"));
    }

    assertHoldsAllKeys(1, 3);
    for (int group = 1; group <= 3; group++) {
      assertEquals(digest(2, group), digest(3, group));
    }
    assertEquals("already in the current format", new DataMigration(node(2), config).run());
  }

  @Test
  void aMigrationThatIsInterruptedAfterEveryStepStillFinishes() throws IOException {
    class Interrupted extends RuntimeException {}
    DataMigration migration =
        new DataMigration(
            node(2),
            config,
            new Runnable() {
              private int steps;

              @Override
              public void run() {
                if (++steps != 2) { // step 2 repeats the interrupted step
                  throw new Interrupted();
                }
              }
            });

    for (int i = 0; i < 10; i++) {
      assertThrows(Interrupted.class, migration::run);
      String refusal = assertThrows(IOException.class, () -> identity(2)).getMessage();
      assertTrue(refusal.contains("pontoon migrate --data-dir " + node(2)), refusal);
    }
    assertThrows(Interrupted.class, migration::run);
    migration.run();

    assertFalse(Files.exists(node(2).resolve("migration")));
    assertHoldsAllKeys(2);
  }

  @Test
  void aDamagedDirectoryIsLeftUnchanged() throws IOException {
    Path snapshot;
    try (Stream<Path> files = Files.list(node(1).resolve("snapshots"))) {
      snapshot = files.max(Comparator.naturalOrder()).orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length / 2] ^= 1;
    Files.write(snapshot, bytes);

    String message =
        assertThrows(IOException.class, new DataMigration(node(1), config)::run).getMessage();

    assertTrue(message.contains("unchanged") && message.contains(snapshot.toString()), message);
    assertFalse(Files.exists(node(1).resolve("migration")));
    assertThrows(NodeFiles.MigrationNeededException.class, () -> identity(1));
  }
}
