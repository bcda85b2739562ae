package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.Store;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.MemoryGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deletion that can be undone moves its values to the journal, and does not double them. */
final class JournalMemoryTest implements MemoryGuard {
  private static final int DATA_BYTES = 48 << 20;

  private final Store store = new Store();
  private final Keyspace keyspace = store.keyspace;
  private long peak;

  @AfterEach
  void close() {
    store.close();
  }

  @Override
  public boolean take(Object asking, long bytes) {
    peak = Math.max(peak, keyspace.arena().residentBound() + keyspace.journals().residentBytes());
    return true;
  }

  @Override
  public void awaitRoom(Object asking, long bytes, ColdTier.Waiter waiter) {
    throw new AssertionError("there is room");
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 100_000})
  void removedValuesPayForTheirCopies(int valueBytes) {
    int keys = DATA_BYTES / valueBytes;
    String value = "v".repeat(valueBytes);
    for (int i = 0; i < keys; i++) {
      store.run("SET", "k" + i, value);
    }
    long before = keyspace.arena().residentBound();
    keyspace.memory().useGuard(this);

    keyspace.journals().begin();
    for (int i = 0; i < keys; i++) {
      store.run("DEL", "k" + i);
    }
    take(keyspace, 0);
    keyspace.journals().undo();

    assertEquals(keys, keyspace.size());
    assertTrue(peak < before * 1.7, peak + " bytes for " + before);
  }
}
