package io.pontoon.node.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.store.index.EntryVisitor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A keyspace that swaps databases behaves as one that renames their keys. */
final class SwappedDatabasesTest {
  private static final int DATABASES = 4;

  /** The key names. The last name looks like the stored name of a key in database 2. */
  private static final List<byte[]> KEYS =
      List.of(new byte[0], "a".getBytes(ISO_8859_1), Database.named(2, "a".getBytes(ISO_8859_1)));

  private final SplittableRandom random = new SplittableRandom(1);

  /** The expected contents: the length of the value for each stored key name. */
  private Map<ByteBuffer, Integer> model = new HashMap<>();

  @SuppressWarnings("ByteBufferBackingArray") // each key wraps an entire array
  private void change(Keyspace keyspace) {
    int one = random.nextInt(DATABASES);
    int other = random.nextInt(DATABASES);
    byte[] name = Database.named(one, KEYS.get(random.nextInt(KEYS.size())));
    switch (random.nextInt(4)) {
      case 0 -> {
        keyspace.databases().swap(one, other);
        Map<ByteBuffer, Integer> before = model;
        model = new HashMap<>();
        before.forEach((key, length) -> model.put(swapped(key.array(), one, other), length));
      }
      case 1 ->
          assertEquals(
              model.remove(ByteBuffer.wrap(name)) != null, keyspace.remove(name, 0, name.length));
      default -> {
        int length = random.nextInt(10) == 0 ? 70_000 : random.nextInt(100);
        keyspace.putString(name, 0, name.length, new byte[length], 0, length, Long.MAX_VALUE / 2);
        model.put(ByteBuffer.wrap(name), length);
      }
    }
  }

  private static ByteBuffer swapped(byte[] name, int one, int other) {
    int from = Database.of(name, 0, name.length);
    int to = from == one ? other : from == other ? one : from;
    return ByteBuffer.wrap(Database.renamed(to, name, 0, name.length));
  }

  private void check(Keyspace keyspace) {
    Map<ByteBuffer, Integer> found = new HashMap<>();
    long[] sizes = new long[DATABASES];
    EntryVisitor visitor =
        entry -> {
          byte[] name = new byte[keyspace.keyLength(entry)];
          keyspace.readKey(entry, name, 0);
          assertEquals(Database.of(name, 0, name.length), keyspace.databases().of(entry));
          assertEquals(entry, keyspace.find(name, 0, name.length, 0));
          found.put(ByteBuffer.wrap(name), keyspace.valueLength(entry));
          sizes[keyspace.databases().of(entry)]++;
        };
    for (long at = keyspace.walk().scan(0, 100, visitor); at != 0; ) {
      at = keyspace.walk().scan(at, 100, visitor);
    }
    assertEquals(model, found);
    for (int database = 0; database < DATABASES; database++) {
      assertEquals(sizes[database], keyspace.databases().size(database));
      assertEquals(sizes[database], keyspace.databases().expiring(database));
    }
  }

  @Test
  void swapsSurviveUndoAndSnapshots() {
    try (Keyspace keyspace = new Keyspace()) {
      for (int round = 0; round < 40; round++) {
        for (int i = 0; i < 5; i++) {
          change(keyspace);
        }
        Map<ByteBuffer, Integer> before = new HashMap<>(model);
        keyspace.journals().begin();
        for (int i = 0; i < 5; i++) {
          change(keyspace);
        }
        check(keyspace);
        keyspace.journals().undo();
        model = before;
        check(keyspace);
        checkSnapshot(keyspace);
      }
    }
  }

  private void checkSnapshot(Keyspace keyspace) {
    try (Keyspace loaded = new Keyspace(7)) {
      loaded.databases().read(keyspace.databases().write());
      SnapshotCursor cursor = keyspace.views().snapshot();
      for (ByteWriter block = new ByteWriter(64); cursor.next(block, 64 << 10); block.clear()) {
        loaded.loader().load(block.toBytes());
      }
      cursor.close();
      loaded.loader().loadEnded();
      check(loaded);
      KeyspaceChecks.assertSound(keyspace);
      KeyspaceChecks.assertSound(loaded);
      assertEquals(keyspace.digest(), loaded.digest());
    }
  }
}
