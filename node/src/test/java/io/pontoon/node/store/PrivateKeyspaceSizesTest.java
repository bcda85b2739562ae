package io.pontoon.node.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Database;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PrivateKeyspaceSizesTest {
  private final Keyspace keyspace = new Keyspace();

  @AfterEach
  void close() {
    KeyspaceChecks.checkAndClose(keyspace);
  }

  private byte[] put(int database, String key, int bytes) {
    byte[] name = Database.named(database, key.getBytes(US_ASCII));
    keyspace.putString(name, 0, name.length, new byte[bytes], 0, bytes, Keyspace.NO_EXPIRY);
    return name;
  }

  private PrivateKeyspaceSizes refreshed() {
    keyspace.privateSizes().refresh(keyspace, List.of("ann"));
    return keyspace.privateSizes();
  }

  @Test
  void countsEarlierKeysOfAllDatabasesAndNoOthers() {
    put(0, "keyspace:ann:a", 10_000);
    put(3, "keyspace:ann:b", 10_000);
    put(0, "keyspace:anna:a", 10_000);
    put(0, "ann", 10_000);
    assertEquals(20_000, (double) refreshed().bytes("ann"), 2_500);
  }

  @Test
  void writesShowBeforeTheNextRecount() {
    PrivateKeyspaceSizes sizes = refreshed();
    byte[] key = put(0, "keyspace:ann:a", 10_000);
    keyspace.growString(keyspace.find(key, 0, key.length, 0), 500_000);
    assertEquals(500_000, (double) sizes.bytes("ann"), 100);
    keyspace.remove(key, 0, key.length);
    assertEquals(0, sizes.bytes("ann"));
  }

  @Test
  void aLargeKeyspaceIsCountedInSeveralCalls() {
    for (int i = 0; i < 50_000; i++) {
      put(0, "keyspace:ann:" + i, 100);
    }
    assertFalse(refreshed().isComplete("ann"));
    assertTrue(refreshed().isComplete("ann"));
    assertTrue(refreshed().bytes("ann") > 5_000_000);
  }
}
