package io.pontoon.tests.sim;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.node.replica.batch.LogPayload;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that leaders have named for eviction in their logs. Only these may disappear, so the
 * checks of all other keys stay as strict as in a world without a memory limit.
 */
@NullMarked
public final class Evictions {
  /**
   * The first cluster version in which a volatile policy spares a key that has just lost its TTL.
   */
  private static final int VOLATILE_EVICTIONS = 9;

  private final SimWorld world;
  private final LogPayload.Reader reader = new LogPayload.Reader();

  /** For each key, when a replica last appended an entry that evicts it. */
  private final Map<String, Long> named = new HashMap<>();

  private final Set<String> namedByOldVersion = new HashSet<>();

  Evictions(SimWorld world) {
    this.world = world;
    if (world.plan().evicts()) {
      world.watch().onCommands((group, payload) -> read(payload));
    }
  }

  private void read(byte[] payload) {
    reader.reset(payload);
    while (reader.next()) {
      if (reader.kind() == LogPayload.EVICTION) {
        ByteReader names = new ByteReader(payload, reader.start(), reader.end());
        for (int i = 0; i < reader.count(); i++) {
          int length = names.nextLength();
          String key = new String(payload, names.skip(length), length, StandardCharsets.ISO_8859_1);
          named.put(key, world.now());
          if (reader.clusterVersion() < VOLATILE_EVICTIONS) {
            namedByOldVersion.add(key);
          }
          world.say(() -> key + " is named for eviction");
        }
      }
    }
  }

  /** Whether a key of database 0 may have been evicted by now. */
  public boolean has(String key) {
    return named.containsKey(key);
  }

  /**
   * Whether the key was named for eviction under a cluster version that does not recheck its TTL.
   */
  public boolean ignoredTtl(String key) {
    return namedByOldVersion.contains(key);
  }

  /** Whether a key of this name may have been evicted from any database. */
  public boolean hasInAnyDatabase(String key) {
    return named.keySet().stream().anyMatch(stored -> stored.endsWith(key));
  }

  /** Whether the key may have been evicted after a write that was sent at this time. */
  public boolean hasSince(String key, long time) {
    return named.getOrDefault(key, Long.MIN_VALUE) >= time;
  }
}
