package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.cold.ColdTier;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands that walk a large cold collection do not wait for the disk at each page. The pages are
 * loaded from a snapshot, which scatters them over the files.
 */
@NullMarked
final class ColdWalksTest {
  private static final int ELEMENTS = 16_000;
  private static final int ELEMENT_BYTES = 500;
  private static final int DATA_BYTES = ELEMENTS * ELEMENT_BYTES;
  private static final int PAGES = DATA_BYTES / 2048;
  private static final Limits LIMITS = new Limits(64 << 20, 64 << 20, 64 << 20);

  private final List<Exception> failures = new ArrayList<>();
  private final ColdTier tier = TestTier.limitedTo(1 << 20, new SimDisk(), failures);
  private final Store hot = new Store(LIMITS);
  private final Store cold = new Store(LIMITS);

  @AfterEach
  void close() {
    assertEquals(hot.keyspace.digest(), cold.keyspace.digest());
    hot.close();
    cold.close();
    assertEquals(List.of(), failures);
  }

  private static String element(int number) {
    return "%010d".formatted(number).repeat(ELEMENT_BYTES / 10);
  }

  /** {@code #} stands for a random number, and {@code ~} for an element. */
  private PageCacheModel fill(String command, long cacheBytes) {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < ELEMENTS; i++) {
      hot.run(command.replace("#", "" + random.nextInt()).replace("~", element(i)).split(" ", -1));
    }
    PageCacheModel cache = new PageCacheModel(cacheBytes);
    cold.keyspace.useTier(cache.observe(tier));
    ByteWriter block = new ByteWriter(1 << 16);
    try (SnapshotCursor snapshot = hot.keyspace.views().snapshot()) {
      while (snapshot.next(block, 1 << 16)) {
        cold.keyspace.loader().load(block.array(), 0, block.length());
      }
    }
    cache.clear();
    return cache;
  }

  /** Runs a command on both replicas, which must reply and count alike. */
  private void run(String... words) {
    List<Object> results = new ArrayList<>();
    for (Store store : List.of(hot, cold)) {
      long touched = store.keyspace.traffic().touched();
      long spent = store.keyspace.effort().spent();
      String reply = store.run(words);
      assertTrue(!reply.startsWith("-"), reply);
      results.add(
          List.of(
              reply,
              store.keyspace.traffic().touched() - touched,
              store.keyspace.effort().spent() - spent));
    }
    assertEquals(results.getFirst(), results.getLast(), words[0]);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LREM k 1 last",
        "LREM k -1 first",
        "LPOS k last",
        "LPOS k first RANK -1",
        "LINSERT k BEFORE last new"
      })
  void aSearchReadsAListThatExceedsTheCacheInLargeRequests(String command) {
    PageCacheModel cache = fill("RPUSH k ~", DATA_BYTES * 5 / 8);
    run(command.replace("first", element(9)).replace("last", element(ELEMENTS - 9)).split(" ", -1));

    assertTrue(cache.requests < PAGES / 6, cache.requests + " requests");
    assertTrue(cache.waits < PAGES / 50, cache.waits + " waits");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RPUSH k ~; LRANGE k 0 -1",
        "LPUSH k ~; LRANGE k 0 -1",
        "HSET k # ~; HGETALL k",
        "SADD k ~; SMEMBERS k",
        "ZADD k # ~; ZRANGE k 0 -1",
        "ZADD k # ~; ZREVRANGE k 0 -1",
        "XADD k * f ~; XRANGE k - +",
        "XADD k * f ~; XREVRANGE k + -"
      })
  void aWalkRarelyWaitsForTheDisk(String commands) {
    String[] fillAndWalk = commands.split("; ", -1);
    PageCacheModel cache = fill(fillAndWalk[0], 4L * DATA_BYTES);
    run(fillAndWalk[1].split(" ", -1));

    assertTrue(cache.blocks > PAGES / 4, "the collection is not cold");
    assertTrue(cache.waits < PAGES / 16, cache.waits + " waits");
  }

  @Test
  void aShortSearchReadsLittle() {
    PageCacheModel cache = fill("RPUSH k ~", DATA_BYTES);
    run("LREM", "k", "1", element(20));
    run("LPOS", "k", element(ELEMENTS - 20), "RANK", "-1");
    run("LRANGE", "k", "5000", "5020");

    assertTrue(cache.blocks < PAGES / 8, cache.blocks + " blocks");
  }

  @Test
  void searchesWithManyMatchesAgreeWithAHotReplica() {
    fill("RPUSH k ~", DATA_BYTES);
    SplittableRandom random = new SplittableRandom(2);
    for (String twin : List.of("", "short", element(-1))) {
      for (int i = 0; i < 60; i++) {
        run("LSET", "k", "" + random.nextInt(ELEMENTS - 200), twin);
      }
      new ColdSweep(cold.keyspace, tier, cold.keyspace.tiering().values())
          .run(Long.MAX_VALUE, Long.MAX_VALUE, 0);
      run("LPOS", "k", twin, "COUNT", "0");
      run("LPOS", "k", twin, "RANK", "-7", "COUNT", "30", "MAXLEN", "9000");
      run("LINSERT", "k", "AFTER", twin, twin);
      run("LREM", "k", "-20", twin);
      run("LREM", "k", "0", twin);
    }
  }
}
