package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;

/** A set beside one of java.util that holds the same: numbers, texts, few and many. */
class SetsProperties {
  private static final byte[] KEY = bytes("key");

  private final Keyspace keyspace = new Keyspace(7);
  private final Sets sets = keyspace.sets();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static long find(Keyspace keyspace) {
    return keyspace.find(KEY, 0, KEY.length, 0);
  }

  private static String text(Sets member) {
    byte[] text = new byte[member.length()];
    member.read(text, 0);
    return new String(text, StandardCharsets.ISO_8859_1);
  }

  private static List<String> all(Keyspace keyspace) {
    List<String> all = new ArrayList<>();
    long set = find(keyspace);
    if (set != Keyspace.ABSENT) {
      keyspace.sets().visit(set, member -> all.add(text(member)));
      assertEquals(all.size(), keyspace.sets().size(set));
    }
    return all;
  }

  /** Mostly numbers, of all sizes; {@code texts} in a thousand are none. */
  private static String member(Random random, int names, int texts) {
    int number = random.nextInt(names) - names / 3;
    return random.nextInt(1_000) < texts
        ? "t".repeat(random.nextInt(80)) + number
        : Long.toString(random.nextInt(50) == 0 ? number * 0x1_0001_0001L : number);
  }

  private void add(String member, long chance) {
    byte[] name = bytes(member);
    long set = find(keyspace);
    long there = set == Keyspace.ABSENT ? sets.create(KEY, 0, KEY.length) : set;
    assertEquals(sets.add(there, name, 0, name.length, chance), find(keyspace));
  }

  private void remove(String member) {
    byte[] name = bytes(member);
    assertEquals(sets.remove(find(keyspace), name, 0, name.length), find(keyspace));
  }

  @AfterTry
  void isSound() {
    KeyspaceChecks.assertSound(keyspace);
  }

  @Property(tries = 100)
  void holdsWhatASetHolds(@ForAll long seed) {
    Random random = new Random(seed);
    TreeSet<String> model = new TreeSet<>();
    int names = 1 << random.nextInt(13);
    int texts = random.nextInt(3) == 0 ? 0 : random.nextInt(3) == 0 ? 1 : 500;
    for (int phase = 0; phase < 4; phase++) {
      int removals = random.nextInt(100);
      for (int i = 0; i < names; i++) {
        String member = member(random, names, texts);
        if (random.nextInt(100) >= removals) {
          add(member, random.nextLong());
          assertEquals(!model.add(member), sets.found());
        } else if (!model.isEmpty()) {
          remove(member);
          assertEquals(model.remove(member), sets.found());
        }
      }
      List<String> all = all(keyspace);
      assertEquals(model, new TreeSet<>(all));
      assertEquals(model.size(), all.size());
      for (int i = 0; i < 50 && !model.isEmpty(); i++) {
        String member = member(random, names, texts);
        byte[] name = bytes(member);
        assertEquals(model.contains(member), sets.find(find(keyspace), name, 0, name.length));
        sets.pick(find(keyspace), random.nextLong());
        assertTrue(model.contains(text(sets)));
      }
    }
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  /** As Redis returns them. */
  @Property(tries = 50)
  void numbersAloneStandInTheirOrder(@ForAll long seed) {
    keyspace.clear();
    Random random = new Random(seed);
    TreeSet<Long> model = new TreeSet<>();
    while (model.size() < 512) {
      long number = random.nextLong() >> random.nextInt(64);
      add(Long.toString(number), 1);
      model.add(number);
    }
    assertEquals(model.stream().map(String::valueOf).toList(), all(keyspace));
    assertEquals("intset", sets.encoding(find(keyspace)));
  }

  @Property(tries = 30)
  void aSnapshotHoldsWhatWasThere(@ForAll long seed) {
    keyspace.clear();
    Random random = new Random(seed);
    int names = 1 << random.nextInt(12);
    int texts = random.nextInt(2) * 300;
    for (int i = 0; i <= names; i++) {
      add(member(random, names, texts), random.nextLong());
    }
    List<String> then = all(keyspace);
    Digest digest = keyspace.digest();
    try (SnapshotCursor snapshot = keyspace.views().snapshot();
        Keyspace loaded = new Keyspace(seed)) {
      ByteWriter block = new ByteWriter(1024);
      while (snapshot.next(block, 1 + random.nextInt(5_000))) {
        loaded.loader().load(block.toBytes());
        for (int i = 0; i < 10; i++) {
          add(member(random, names, texts), random.nextLong());
        }
      }
      loaded.loader().loadEnded();
      KeyspaceChecks.assertSound(loaded);
      KeyspaceChecks.assertSound(keyspace);
      assertEquals(then, all(loaded));
      assertEquals(digest, loaded.digest());
    }
  }
}
