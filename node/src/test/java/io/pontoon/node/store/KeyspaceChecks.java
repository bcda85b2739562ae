package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.Compactor;
import java.util.List;

/** Asserts that a keyspace passes the structural check. */
public final class KeyspaceChecks {
  private KeyspaceChecks() {}

  public static void assertSound(Keyspace keyspace) {
    keyspace.relieve(); // A test may have changed the keyspace outside any command.
    assertEquals(List.of(), KeyspaceCheck.run(keyspace), "the structural check");
  }

  /** Compaction must find every cell, and change no value. */
  public static void assertMovable(Keyspace keyspace) {
    Digest digest = keyspace.digest();
    for (Compactor compactor : keyspace.memory().compactors()) {
      assertTrue(compactor.moveAll(), "the compaction's walk has missed a cell");
    }
    assertEquals(digest, keyspace.digest(), "the digest after a compaction");
  }

  public static void checkAndClose(Keyspace keyspace) {
    try (keyspace) {
      assertSound(keyspace);
      assertMovable(keyspace);
    }
  }
}
