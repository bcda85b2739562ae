package io.pontoon.ops.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.ops.disk.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchTierTest {
  private static final int MEMORY = 2 << 20;
  private static final int VALUE = 4000;

  @TempDir private Path directory;

  private static byte[] key(int number) {
    return ("key" + number).getBytes(US_ASCII);
  }

  private static byte[] value(int number) {
    byte[] value = new byte[VALUE];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  /** Stores and reads back so many bytes; returns how many were written to files. */
  private long hold(int bytes, NodeTier tier) {
    try (Keyspace keyspace = new Keyspace()) {
      keyspace.useTier(tier);
      for (int i = 0; i < bytes / VALUE; i++) {
        byte[] key = key(i);
        keyspace.putEntry(
            ValueType.STRING, key, 0, key.length, value(i), 0, VALUE, Keyspace.NO_EXPIRY);
        keyspace.relieve();
        assertTrue(tier.usage().hotBytes() <= MEMORY * 1.1, tier.usage()::toString);
      }
      byte[] read = new byte[VALUE];
      for (int i = 0; i < bytes / VALUE; i++) {
        long entry = keyspace.findEntry(ValueType.STRING, key(i), 0, key(i).length);
        keyspace.readValue(entry, 0, read, 0, VALUE);
        assertArrayEquals(value(i), read);
      }
      assertArrayEquals(new String[0], directory.toFile().list(), "no file has a name");
    }
    assertEquals(0, tier.files().diskBytes());
    return tier.files().writtenBytes();
  }

  @Test
  void littleDataNeedsNoFile() throws IOException {
    long written = ScratchTier.run(directory, MEMORY, tier -> hold(MEMORY / 3, tier));
    assertEquals(0, written);
  }

  @Test
  void dataBeyondTheMemoryGoesToUnnamedFiles() throws IOException {
    long written = ScratchTier.run(directory, MEMORY, tier -> hold(5 * MEMORY, tier));
    assertTrue(written >= 4 * MEMORY, written + " bytes");
  }

  @Test
  void noFileTakesTheReserveOfANode() {
    DiskReserve all = at -> at.toFile().getTotalSpace();
    assertThrows(
        IOException.class,
        () -> ScratchTier.run(directory, MEMORY, all, tier -> hold(2 * MEMORY, tier)));
  }

  @Test
  void anUnusableDirectoryMattersOnlyWhenMemoryIsFull() throws IOException {
    Path missing = directory.resolve("missing");
    ScratchTier.run(missing, MEMORY, tier -> hold(MEMORY * 3 / 4, tier));

    String error =
        assertThrows(
                IOException.class,
                () -> ScratchTier.run(missing, MEMORY, tier -> hold(2 * MEMORY, tier)))
            .getMessage();

    assertTrue(error.contains(missing + ": it is full or not writable"), error);
    assertTrue(error.endsWith("with --temp-dir"), error);
  }

  @Test
  void aDiskThatFillsUpEndsTheWork() throws IOException {
    SimDisk disk = new SimDisk();
    ScratchTier.Work<Long, RuntimeException> work =
        tier -> {
          hold(2 * MEMORY, tier);
          disk.limit(MEMORY);
          return hold(5 * MEMORY, tier);
        };

    IOException full =
        assertThrows(IOException.class, () -> ScratchTier.run(disk, MEMORY, 0, work));

    assertTrue(full.getMessage().contains("it is full"), full::getMessage);
    assertEquals(0, disk.list().size());
  }

  @Test
  void aFailingDiskEndsTheWork() throws IOException {
    SimDisk disk = new SimDisk();
    disk.failWritesAfter(5);

    IOException failed =
        assertThrows(
            IOException.class,
            () -> ScratchTier.run(disk, MEMORY, 0, tier -> hold(5 * MEMORY, tier)));

    assertTrue(failed.getMessage().endsWith("with --temp-dir"), failed::getMessage);
  }
}
