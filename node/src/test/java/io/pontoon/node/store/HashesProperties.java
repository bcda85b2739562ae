package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterTry;
import org.junit.jupiter.api.Test;

/**
 * A hash beside a map that holds the same, of every size and while it is looked at from outside.
 */
@Tag("integration")
class HashesProperties {
  private static final byte[] KEY = bytes("key");

  private final Keyspace keyspace = new Keyspace(7);
  private final Hashes hashes = keyspace.hashes();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static long find(Keyspace keyspace, byte[] key) {
    return keyspace.find(key, 0, key.length, 0);
  }

  private void put(byte[] key, String field, String value, long chance) {
    long hash = find(keyspace, key);
    if (hash == Keyspace.ABSENT) {
      hash = hashes.create(key, 0, key.length);
    }
    byte[] name = bytes(field);
    byte[] content = bytes(value);
    long put = hashes.put(hash, name, 0, name.length, content, 0, content.length, chance);
    assertEquals(find(keyspace, key), put);
  }

  private void remove(String field) {
    byte[] name = bytes(field);
    long rest = hashes.remove(find(keyspace, KEY), name, 0, name.length);
    assertEquals(find(keyspace, KEY), rest);
  }

  private static String name(Hashes field) {
    byte[] name = new byte[field.nameLength()];
    field.readName(name, 0);
    return new String(name, StandardCharsets.ISO_8859_1);
  }

  private static String value(Hashes field) {
    byte[] value = new byte[field.valueLength()];
    field.readValue(value, 0);
    return new String(value, StandardCharsets.ISO_8859_1);
  }

  private static Map<String, String> all(Keyspace keyspace, byte[] key) {
    Map<String, String> all = new HashMap<>();
    long hash = find(keyspace, key);
    if (hash != Keyspace.ABSENT) {
      keyspace
          .hashes()
          .visit(
              hash,
              field -> {
                assertFalse(all.containsKey(name(field)), "shown twice");
                all.put(name(field), value(field));
                return true;
              });
      assertEquals(all.size(), keyspace.hashes().size(hash));
    }
    return all;
  }

  private static String text(Random random) {
    int most = random.nextInt(100) == 0 ? 3_000 : random.nextInt(20) == 0 ? 300 : 20;
    return "x".repeat(random.nextInt(most)) + random.nextInt(10);
  }

  @AfterTry
  void isSound() {
    KeyspaceChecks.assertSound(keyspace);
  }

  @Property(tries = 100)
  void holdsWhatAMapHolds(@ForAll long seed) {
    Random random = new Random(seed);
    Map<String, String> model = new HashMap<>();
    int names = 1 << random.nextInt(13);
    for (int phase = 0; phase < 4; phase++) {
      int removals = random.nextInt(100);
      for (int i = 0; i < 2 * names; i++) {
        String field = "f" + random.nextInt(names);
        boolean there = model.containsKey(field);
        if (random.nextInt(100) >= removals) {
          String value = text(random);
          put(KEY, field, value, random.nextLong());
          model.put(field, value);
          assertEquals(there, hashes.found());
        } else if (!model.isEmpty()) {
          remove(field);
          model.remove(field);
          assertEquals(there, hashes.found());
        }
      }
      assertEquals(model, all(keyspace, KEY));
      for (int i = 0; i < 50; i++) {
        byte[] name = bytes("f" + random.nextInt(names));
        long hash = find(keyspace, KEY);
        boolean found = hash != Keyspace.ABSENT && hashes.find(hash, name, 0, name.length);
        String expected = model.get(new String(name, StandardCharsets.ISO_8859_1));
        assertEquals(expected, found ? value(hashes) : null);
      }
    }
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  /** What a snapshot holds, and a digest tells, is what was there when it began. */
  @Property(tries = 60)
  void isSeenAsItWas(@ForAll long seed) {
    Random random = new Random(seed);
    int names = 1 << random.nextInt(12);
    fill(random, names, names);
    for (int round = 0; round < 3; round++) {
      Map<String, String> then = all(keyspace, KEY);
      Digest digest = keyspace.digest();
      DigestWalk walk = keyspace.views().digestWalk();
      try (SnapshotCursor snapshot = keyspace.views().snapshot();
          Keyspace loaded = new Keyspace(seed)) {
        ByteWriter block = new ByteWriter(1024);
        while (snapshot.next(block, 1 + random.nextInt(5_000))) {
          loaded.loader().load(block.toBytes());
          fill(random, names, 1 + names / 50);
          walk.go(random.nextInt(10_000));
          if (random.nextInt(200) == 0) {
            keyspace.remove(KEY, 0, KEY.length);
          }
          keyspace.memory().freePages(random.nextInt(5), slot -> true);
        }
        loaded.loader().loadEnded();
        KeyspaceChecks.assertSound(loaded);
        KeyspaceChecks.assertSound(keyspace);
        assertEquals(then, all(loaded, KEY));
        assertEquals(digest, loaded.digest());
      }
      while (!walk.complete()) {
        walk.go(1_000_000);
      }
      assertEquals(digest, walk.digest());
    }
  }

  private void fill(Random random, int names, int count) {
    for (int i = 0; i < count; i++) {
      put(KEY, "f" + random.nextInt(names), text(random), random.nextLong());
      if (random.nextInt(4) == 0) {
        remove("f" + random.nextInt(names));
      }
      if (find(keyspace, KEY) == Keyspace.ABSENT) {
        put(KEY, "f0", "", 1);
      }
    }
  }

  /** Whoever scans sees each field that stays, while the hash grows and shrinks. */
  @Property(tries = 60)
  void aScanMissesNothingThatStays(@ForAll long seed) {
    Random random = new Random(seed);
    int names = 1 << random.nextInt(13);
    for (int i = 0; i < names; i++) {
      put(KEY, "stays" + i, "", random.nextLong());
    }
    boolean grows = random.nextBoolean();
    for (int i = 0; i < 3 * names && !grows; i++) {
      put(KEY, "more" + i, text(random), random.nextLong());
    }
    Set<String> seen = new HashSet<>();
    long cursor = 0;
    int more = 0;
    do {
      cursor =
          hashes.scan(
              find(keyspace, KEY),
              cursor,
              1 + random.nextInt(30),
              field -> seen.add(name(field)) || true);
      for (int i = 0; i < 50 && more < 3 * names; i++, more++) {
        if (grows) {
          put(KEY, "more" + more, text(random), random.nextLong());
        } else {
          remove("more" + more);
        }
      }
    } while (cursor != 0);
    for (int i = 0; i < names; i++) {
      assertTrue(seen.contains("stays" + i), "stays" + i);
    }
  }

  @Property(tries = 60)
  void isCopiedAndRenamedWhole(@ForAll long seed) {
    Random random = new Random(seed);
    int names = 1 << random.nextInt(11);
    fill(random, names, 2 * names);
    Map<String, String> model = all(keyspace, KEY);
    byte[] other = bytes(random.nextBoolean() ? "{key}other" : "other");
    put(other, "was", "here", 3);
    keyspace.copies().copy(find(keyspace, KEY), other, 0, other.length, Keyspace.NO_EXPIRY, seed);
    assertEquals(model, all(keyspace, other));
    model.forEach((field, value) -> {
      byte[] name = bytes(field);
      assertTrue(hashes.find(find(keyspace, other), name, 0, name.length), field);
      assertEquals(value, value(hashes));
    });
    put(other, "more", "", 4);
    assertEquals(model, all(keyspace, KEY), "the copy is one of its own");
    keyspace.copies().rename(find(keyspace, KEY), other, 0, other.length, seed + 1);
    assertEquals(model, all(keyspace, other));
    assertEquals(Keyspace.ABSENT, find(keyspace, KEY));
    assertEquals(1, keyspace.size());
    keyspace.putString(other, 0, other.length, KEY, 0, 3, Keyspace.NO_EXPIRY);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    keyspace.remove(other, 0, other.length);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  @Test
  void eachFieldIsPickedAboutAsOften() {
    for (int size : new int[] {5, 200, 2_000}) {
      keyspace.clear();
      for (int i = 0; i < size; i++) {
        put(KEY, "f" + i, i % 5 == 0 ? "long".repeat(20) : "", i);
      }
      Map<String, Integer> picked = new HashMap<>();
      Random random = new Random(size);
      for (int i = 0; i < 100 * size; i++) {
        hashes.pick(find(keyspace, KEY), random.nextLong());
        picked.merge(name(hashes), 1, Integer::sum);
      }
      List<Integer> counts = new ArrayList<>(picked.values());
      counts.sort(null);
      assertEquals(size, counts.size());
      assertTrue(counts.getFirst() > 50 && counts.getLast() < 150, counts.toString());
    }
  }
}
