package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.command.key.KeyspaceCheck;
import java.util.List;

/** Asserts that a keyspace passes the structural check. */
public final class KeyspaceChecks {
  private KeyspaceChecks() {}

  public static void assertSound(Keyspace keyspace) {
    assertEquals(List.of(), KeyspaceCheck.run(keyspace), "the structural check");
  }

  public static void checkAndClose(Keyspace keyspace) {
    try (keyspace) {
      assertSound(keyspace);
    }
  }
}
