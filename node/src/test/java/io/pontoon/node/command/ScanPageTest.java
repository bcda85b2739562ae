package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.GroupCursor;
import io.pontoon.node.store.Keyspace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ScanPageTest {
  private final Store store = new Store(Limits.STANDARD, new Keyspace(1));
  private final Store otherReplica = new Store(Limits.STANDARD, new Keyspace(2));

  @AfterEach
  void close() {
    store.close();
    otherReplica.close();
  }

  /** Runs a complete scan, rotating through the replicas for each call. Returns the sorted keys. */
  private static List<String> scan(Store... replicas) {
    List<String> keys = new ArrayList<>();
    long cursor = 0;
    int calls = 0;
    do {
      String reply = replicas[calls++ % replicas.length].run("SCAN", Long.toString(cursor));
      List<String> words = List.of(reply.split(" "));
      cursor = Long.parseLong(words.get(2));
      assertTrue(Long.numberOfTrailingZeros(cursor) >= GroupCursor.ZERO_BITS, reply);
      assertTrue(words.size() < 2 * 100, "the page is far larger than COUNT");
      words.stream().filter(word -> word.startsWith("{")).forEach(keys::add);
    } while (cursor != 0);
    return keys.stream().sorted().toList();
  }

  @Test
  void aLargeSlotIsScannedWithShortCursorsAndEachKeyOnce() {
    List<String> keys = IntStream.range(0, 30_000).mapToObj(i -> "{tag}" + i).sorted().toList();
    keys.forEach(key -> store.run("SET", key, "1"));
    assertEquals(keys, scan(store));
  }

  @Test
  void aScanContinuesAtAnotherReplica() {
    List<String> keys =
        IntStream.range(0, 2_000).mapToObj(i -> "{" + i % 50 + "}" + i).sorted().toList();
    for (String key : keys) {
      store.run("SET", key, "1");
      otherReplica.run("SET", key, "1");
    }
    assertEquals(keys, scan(store, otherReplica));
  }

  @Test
  void aScanOfALargeSlotOutlivesTheAdoptionOfTheSharedSeed() {
    fillLargeSlot();
    store.keyspace.shareSeed(0, true);
    Set<String> seen = new HashSet<>();
    String cursor = page(store, "0", seen);
    store.keyspace.shareSeed(2, true);
    assertFindsTheRest(store, cursor, seen);
  }

  @Test
  void aScanOfALargeSlotContinuesAtAReplicaThatStillHasItsOwnSeed() {
    fillLargeSlot();
    otherReplica.keyspace.shareSeed(1, false);
    Set<String> seen = new HashSet<>();
    assertFindsTheRest(otherReplica, page(store, "0", seen), seen);
  }

  private void fillLargeSlot() {
    for (int i = 0; i < 1_000; i++) {
      store.run("SET", "{tag}" + i, "1");
      otherReplica.run("SET", "{tag}" + i, "1");
    }
  }

  private static void assertFindsTheRest(Store replica, String cursor, Set<String> seen) {
    for (String next = cursor; !next.equals("0"); ) {
      next = page(replica, next, seen);
    }
    assertEquals(1_000, seen.size());
  }

  /** Adds the keys of one page, and returns the next cursor. */
  private static String page(Store replica, String cursor, Set<String> seen) {
    List<String> words = List.of(replica.run("SCAN", cursor, "COUNT", "300").split(" "));
    words.stream().filter(word -> word.startsWith("{")).forEach(seen::add);
    return words.get(2);
  }

  @Test
  void keysOfOtherDatabasesDoNotCount() {
    for (int i = 0; i < 1_000; i++) {
      store.run("SET", "other" + i, "1");
      store.run("MOVE", "other" + i, "1");
    }
    assertEquals("*2 $1 0 *0", store.run("SCAN", "0"));
    store.run("SET", "k", "1");
    assertEquals("*2 $1 0 *1 $1 k", store.run("SCAN", "0", "COUNT", "1"));
  }
}
