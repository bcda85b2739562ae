package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;

/** A list beside one of the JDK that holds the same. */
class ListsProperties {
  private static final byte[] KEY = bytes("key");

  private final Keyspace keyspace = new Keyspace(7);
  private final Lists lists = keyspace.lists();
  private final List<String> model = new ArrayList<>();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static long find(Keyspace keyspace, byte[] key) {
    return keyspace.find(key, 0, key.length, 0);
  }

  private void insert(int index, String element, long chance) {
    long list = find(keyspace, KEY);
    if (list == Keyspace.ABSENT) {
      list = lists.create(KEY, 0, KEY.length);
    }
    byte[] content = bytes(element);
    assertSame(lists.insert(list, index, content, 0, content.length, chance));
    model.add(index, element);
  }

  private void remove(int index, int count) {
    assertSame(lists.remove(find(keyspace, KEY), index, count));
    model.subList(index, index + count).clear();
  }

  private void removeSought(int index) {
    long list = find(keyspace, KEY);
    lists.seek(list, index);
    assertSame(lists.removeSought(list));
    model.remove(index);
  }

  private void removeEqual(String element, int most, boolean fromEnd) {
    byte[] content = bytes(element);
    int removed = 0;
    for (int i = fromEnd ? model.size() - 1 : 0; i >= 0 && i < model.size() && removed < most; ) {
      boolean equal = model.get(i).equals(element);
      if (equal) {
        model.remove(i);
        removed++;
      }
      i += fromEnd ? -1 : equal ? 0 : 1;
    }
    long list = find(keyspace, KEY);
    assertEquals(removed, lists.removeEqual(list, content, 0, content.length, most, fromEnd));
  }

  private void set(int index, String element) {
    byte[] content = bytes(element);
    assertSame(lists.set(find(keyspace, KEY), index, content, 0, content.length));
    model.set(index, element);
  }

  private void assertSame(long handle) {
    assertEquals(find(keyspace, KEY), handle);
  }

  private static String text(Lists element) {
    byte[] text = new byte[element.length()];
    element.read(text, 0);
    return new String(text, StandardCharsets.ISO_8859_1);
  }

  private static List<String> all(Keyspace keyspace, byte[] key) {
    List<String> all = new ArrayList<>();
    long list = find(keyspace, key);
    if (list != Keyspace.ABSENT) {
      keyspace.lists().visit(list, 0, element -> all.add(text(element)));
      assertEquals(all.size(), keyspace.lists().size(list));
    }
    return all;
  }

  private static String element(Random random) {
    int most = random.nextInt(100) == 0 ? 3_000 : random.nextInt(20) == 0 ? 300 : 20;
    return "x".repeat(random.nextInt(most)) + random.nextInt(10);
  }

  /** As queues do, or anywhere. */
  private void change(Random random, int removals, boolean anywhere) {
    int size = model.size();
    int index = anywhere ? random.nextInt(size + 1) : random.nextBoolean() ? 0 : size;
    if (size == 0 || random.nextInt(100) >= removals) {
      insert(index, element(random), random.nextLong());
    } else if (random.nextInt(4) == 0) {
      set(random.nextInt(size), element(random));
    } else if (random.nextInt(3) == 0) {
      removeSought(Math.min(index, size - 1));
    } else if (random.nextInt(50) == 0) {
      String element = model.get(random.nextInt(size));
      removeEqual(element, 1 + random.nextInt(2 * size), random.nextBoolean());
    } else {
      int most = random.nextInt(20) == 0 ? size : 3;
      int count = 1 + random.nextInt(Math.min(most, size));
      remove(Math.min(index, size - count), count);
    }
  }

  @AfterTry
  void isSound() {
    KeyspaceChecks.assertSound(keyspace);
  }

  @Property(tries = 150)
  void holdsWhatAnotherListHolds(@ForAll long seed) {
    model.clear();
    keyspace.clear();
    Random random = new Random(seed);
    int steps = 1 << random.nextInt(14);
    boolean anywhere = random.nextBoolean();
    for (int phase = 0; phase < 4; phase++) {
      int removals = random.nextInt(100);
      for (int i = 0; i < steps; i++) {
        change(random, removals, anywhere);
      }
      assertEquals(model, all(keyspace, KEY));
      look(random);
    }
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  private void look(Random random) {
    long list = find(keyspace, KEY);
    for (int i = 0; i < 20 && !model.isEmpty(); i++) {
      int index = random.nextInt(model.size());
      lists.seek(list, index);
      assertEquals(model.get(index), text(lists));
      List<String> seen = new ArrayList<>();
      lists.visitBack(list, index, element -> seen.add(text(element)) && seen.size() < 200);
      List<String> expected = model.subList(Math.max(0, index - 199), index + 1).reversed();
      assertEquals(expected, seen);
      seen.clear();
      lists.visit(list, index, element -> seen.add(text(element)) && seen.size() < 200);
      assertEquals(model.subList(index, Math.min(model.size(), index + 200)), seen);
    }
  }

  @Property(tries = 60)
  void isSeenAsItWas(@ForAll long seed) {
    model.clear();
    keyspace.clear();
    Random random = new Random(seed);
    int steps = 1 << random.nextInt(12);
    boolean anywhere = random.nextBoolean();
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < steps; i++) {
        change(random, 40, anywhere);
      }
      List<String> then = List.copyOf(model);
      Digest digest = keyspace.digest();
      DigestWalk walk = keyspace.views().digestWalk();
      try (SnapshotCursor snapshot = keyspace.views().snapshot();
          Keyspace loaded = new Keyspace(seed)) {
        ByteWriter block = new ByteWriter(1024);
        while (snapshot.next(block, 1 + random.nextInt(5_000))) {
          loaded.loader().load(block.toBytes());
          for (int i = 0; i < 1 + steps / 50; i++) {
            change(random, 50, anywhere);
          }
          walk.go(random.nextInt(10_000));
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

  @Property(tries = 60)
  void isCopiedAndRenamedWhole(@ForAll long seed) {
    model.clear();
    keyspace.clear();
    Random random = new Random(seed);
    int steps = 1 << random.nextInt(12);
    for (int i = 0; i <= steps; i++) {
      change(random, 20, true);
    }
    if (model.isEmpty()) {
      insert(0, "only", 1);
    }
    byte[] other = bytes(random.nextBoolean() ? "{key}other" : "other");
    keyspace.copies().copy(find(keyspace, KEY), other, 0, other.length, Keyspace.NO_EXPIRY, seed);
    assertEquals(model, all(keyspace, other));
    List<String> then = List.copyOf(model);
    change(random, 0, true);
    assertEquals(then, all(keyspace, other), "the copy is one of its own");
    keyspace.copies().rename(find(keyspace, KEY), other, 0, other.length, seed + 1);
    assertEquals(model, all(keyspace, other));
    assertEquals(Keyspace.ABSENT, find(keyspace, KEY));
    keyspace.remove(other, 0, other.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  @Property(tries = 20)
  void losesAllThatAreEqual(@ForAll long seed) {
    model.clear();
    keyspace.clear();
    Random random = new Random(seed);
    insert(0, "other", seed); // so that something is left at first
    for (int i = random.nextInt(1, 3_000); i >= 0; i--) {
      insert(model.size(), random.nextInt(100) == 0 ? "other" : "same", seed);
    }
    removeEqual("same", random.nextInt(1, 4_000), random.nextBoolean());
    assertEquals(model, all(keyspace, KEY));
    removeEqual("same", Integer.MAX_VALUE, random.nextBoolean());
    removeEqual("other", Integer.MAX_VALUE, random.nextBoolean());
    assertEquals(Keyspace.ABSENT, find(keyspace, KEY));
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  /** A queue that goes on for ever needs no more pages than it has elements for. */
  @Property(tries = 5)
  void aQueueUsesTheNumbersOfItsPagesAgain(@ForAll long seed) {
    model.clear();
    keyspace.clear();
    Random random = new Random(seed);
    for (int i = 0; i < 50_000; i++) {
      insert(model.size(), element(random), seed);
      if (model.size() > 1_000) {
        remove(0, 1);
      }
    }
    assertTrue(lists.pageBound(find(keyspace, KEY)) < 200);
  }
}
