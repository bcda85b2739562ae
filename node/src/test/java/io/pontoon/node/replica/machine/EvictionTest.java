package io.pontoon.node.replica.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.node.command.Limits;
import io.pontoon.node.replica.CommandLine;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.store.Keyspace;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A leader and a follower of one group whose node holds more than it may. */
@Tag("integration")
class EvictionTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);
  private static final int KEYS = 2_000;
  private static final long SECOND = 1_000;

  private final LogPayload.Builder builder = new LogPayload.Builder();
  private KeyspaceStateMachine leader = machine(1, false);
  private KeyspaceStateMachine follower = machine(2, false);
  private long index;
  private long now = 1_000_000 * SECOND;

  private static KeyspaceStateMachine machine(long seed, boolean countsUse) {
    Keyspace keyspace = new Keyspace(seed, countsUse);
    return new KeyspaceStateMachine(TABLE, COMMANDS, keyspace, Limits.STANDARD, 100, 1_000, true);
  }

  private void countUse() {
    free();
    leader = machine(1, true);
    follower = machine(2, true);
  }

  @AfterEach
  void free() {
    leader.close();
    follower.close();
  }

  private void write(String line) {
    byte[] bytes = CommandLine.encode(line);
    index++;
    builder.addBatch(5, index, 0, 1, 1, bytes.length, Unpooled.wrappedBuffer(bytes));
    apply();
  }

  private void apply() {
    byte[] payload = builder.take(false, now, index);
    leader.apply(index, payload, null);
    follower.apply(index, payload, null);
  }

  /** The leader's ticks until its state is no longer too large by {@code part}. */
  private void evict(EvictionPolicy policy, double part) {
    leader.evict(Eviction.NONE);
    long bound = (long) (leader.usedBytes() * (1 - part));
    for (int tick = 0; tick < 2_000 && leader.usedBytes() > bound; tick++) {
      leader.evict(new Eviction(policy, part, 5));
      do {
        leader.housekeeping(now, builder);
        if (builder.isEmpty()) {
          break;
        }
        apply();
        assertEquals(leader.keyspace().digest(), follower.keyspace().digest());
      } while (leader.isUrgent());
    }
  }

  private boolean has(String key) {
    byte[] name = key.getBytes(StandardCharsets.US_ASCII);
    return leader.keyspace().find(name, 0, name.length, now) != Keyspace.ABSENT;
  }

  private int left(String prefix, int from, int to) {
    int left = 0;
    for (int i = from; i < to; i++) {
      left += has(prefix + i) ? 1 : 0;
    }
    return left;
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NOEVICTION")
  void allReplicasLoseTheSameKeysAndAsMuchAsIsTooMuch(EvictionPolicy policy) {
    for (int i = 0; i < KEYS; i++) {
      write("set k" + i + " " + "v".repeat(100 + i % 50) + " ex 1000");
    }
    long before = leader.usedBytes();
    evict(policy, 0.2);
    long freed = before - leader.usedBytes();
    assertTrue(freed > before / 7 && freed < before / 3, freed + " of " + before);
  }

  @Test
  void noMoreThanABoundedNumberGoesWithOneEntry() {
    for (int i = 0; i < KEYS; i++) {
      write("set k" + i + " v");
    }
    leader.evict(new Eviction(EvictionPolicy.ALLKEYS_LRU, 0.9, 5));
    leader.housekeeping(now, builder);
    apply();
    assertTrue(leader.keyspace().size() >= KEYS / 2);
    assertTrue(leader.isUrgent(), "and the next go at once");
  }

  @Test
  void lruSparesWhatWasUsedLately() {
    for (int i = 0; i < KEYS; i++) {
      write("set k" + i + " " + "v".repeat(100));
    }
    now += 60 * SECOND;
    for (int i = 0; i < KEYS / 2; i++) {
      write("getex k" + i);
    }
    evict(EvictionPolicy.ALLKEYS_LRU, 0.05);
    assertEquals(KEYS / 2, left("k", 0, KEYS / 2));
    assertTrue(left("k", KEYS / 2, KEYS) < KEYS / 2);
  }

  @Test
  void lfuSparesWhatIsUsedOften() {
    countUse();
    for (int i = 0; i < KEYS; i++) {
      write("set k" + i + " " + "v".repeat(100));
    }
    for (int i = 0; i < 200; i++) {
      write("getex k" + i % 10);
    }
    now += SECOND;
    evict(EvictionPolicy.ALLKEYS_LFU, 0.3);
    assertEquals(10, left("k", 0, 10));
  }

  @Test
  void ttlTakesWhatWouldExpireFirst() {
    for (int i = 0; i < KEYS; i++) {
      write("set k" + i + " " + "v".repeat(100) + " ex " + (i < KEYS / 2 ? 50 : 5_000));
    }
    evict(EvictionPolicy.VOLATILE_TTL, 0.05);
    assertEquals(KEYS / 2, left("k", KEYS / 2, KEYS));
    assertTrue(left("k", 0, KEYS / 2) < KEYS / 2);
  }

  @ParameterizedTest
  @CsvSource({"VOLATILE_LRU", "VOLATILE_LFU", "VOLATILE_RANDOM", "VOLATILE_TTL"})
  void keysThatDoNotExpireAreSpared(EvictionPolicy policy) {
    for (int i = 0; i < KEYS; i++) {
      write("set lasts" + i + " v");
    }
    for (int i = 0; i < 7; i++) {
      write("set expires" + i + " v ex 1000");
    }
    write("hset h f v");
    write("hexpire h 1000 fields 1 f");
    assertTrue(leader.canEvict(policy));
    evict(policy, 0.9);
    assertEquals(0, left("expires", 0, 7));
    assertEquals(KEYS, left("lasts", 0, KEYS));
    assertTrue(has("h"), "only a field of it expires");
    assertFalse(leader.canEvict(policy), "writes are refused now");
    leader.evict(Eviction.NONE);
    assertFalse(leader.canEvict(policy), "also after a tick without a demand");
    write("set another v ex 1000");
    assertTrue(leader.canEvict(policy));
  }

  /** The leader names keys before it has applied the writes that precede them in the log. */
  @ParameterizedTest
  @CsvSource({"9, VOLATILE_LRU, true", "9, ALLKEYS_LRU, false", "8, VOLATILE_LRU, false"})
  void aKeyThatHasJustLostItsTtlIsSpared(int version, EvictionPolicy policy, boolean isSpared) {
    builder.clusterVersion(version);
    write("set k v ex 1000");
    byte[] persist = CommandLine.encode("persist k");
    builder.addBatch(5, ++index, 0, 1, 1, persist.length, Unpooled.wrappedBuffer(persist));

    leader.evict(new Eviction(policy, 0.9, 5));
    leader.housekeeping(now, builder);
    assertEquals(2, builder.sections());
    apply();

    assertEquals(isSpared, has("k"));
    assertEquals(leader.keyspace().digest(), follower.keyspace().digest());
  }

  /** Its pages go by and by, and nothing else goes instead meanwhile. */
  @Test
  void aLargeValueCountsWithItsPages() {
    for (int i = 0; i < 4_000; i++) {
      write("rpush large " + "v".repeat(1_000));
    }
    write("expire large 100");
    write("set other v ex 1000");
    evict(EvictionPolicy.VOLATILE_TTL, 0.5);
    assertFalse(has("large"));
    assertTrue(has("other"));
  }

  @Test
  void evictedKeysAreCounted() {
    write("set k v");
    long before = leader.counts().evictedKeys();
    evict(EvictionPolicy.ALLKEYS_RANDOM, 0.5);
    assertFalse(has("k"));
    assertEquals(before + 1, leader.counts().evictedKeys());
  }
}
