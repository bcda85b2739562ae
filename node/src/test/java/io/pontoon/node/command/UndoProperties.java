package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Whatever commands have changed since then, undoing it brings back every byte. */
class UndoProperties {
  private static final String LONG = "=".repeat(150);

  @Property(tries = 150)
  void everythingIsAsItWas(@ForAll long seed) {
    Random random = new Random(seed);
    try (Store store = new Store()) {
      change(store, random, random.nextInt(400));
      store.keyspace.memory().freePages(random.nextInt(20), slot -> true);
      Digest before = store.keyspace.digest();
      long keys = store.keyspace.size();
      store.keyspace.journals().begin();
      change(store, random, 1 + random.nextInt(400));
      store.keyspace.memory().freePages(random.nextInt(20), slot -> true);
      store.keyspace.journals().undo();
      assertEquals(before, store.keyspace.digest());
      assertEquals(keys, store.keyspace.size());
      store.run("set", "new", "x");
      assertNotEquals(before, store.keyspace.digest(), "the journal is closed");
    }
  }

  @Property(tries = 60)
  void longStringsAreAsTheyWere(@ForAll long seed) {
    Random random = new Random(seed);
    try (Store store = new Store()) {
      int length = random.nextBoolean() ? 2_000 : 70_000;
      store.run("set", "k0", "x".repeat(length));
      changeStrings(store, random, length);
      Digest before = store.keyspace.digest();
      for (int slice = 0; slice < 3; slice++) {
        store.keyspace.journals().resume();
        changeStrings(store, random, length);
        store.keyspace.journals().suspend();
        Digest between = store.keyspace.digest();
        store.keyspace.journals().begin();
        changeStrings(store, random, length);
        store.keyspace.journals().undo();
        assertEquals(between, store.keyspace.digest());
      }
      store.keyspace.journals().endSuspended(false);
      assertEquals(before, store.keyspace.digest());
    }
  }

  private static void changeStrings(Store store, Random random, int length) {
    for (int i = random.nextInt(60); i > 0; i--) {
      String key = "k" + random.nextInt(2);
      String position = "" + random.nextInt(length + length / 8);
      switch (random.nextInt(40) / 5) {
        case 0, 1 -> store.run("setbit", key, "" + random.nextInt(8 * length), "" + i % 2);
        case 2, 3 -> store.run("setrange", key, position, i + LONG);
        case 4 -> store.run("append", key, i + LONG.repeat(random.nextInt(30)));
        case 5 -> store.run("pexpire", key, "1000" + i);
        case 6 -> store.run("persist", key);
        default -> store.run(i % 8 == 0 ? "rename" : "copy", "k0", "k1");
      }
    }
  }

  private static void change(Store store, Random random, int commands) {
    for (int i = 0; i < commands; i++) {
      String key = "k" + random.nextInt(4);
      String other = "k" + random.nextInt(4);
      String item = "i" + random.nextInt(40);
      switch (random.nextInt(40)) {
        case 0, 1, 2 -> store.run("hset", key, item, LONG, item + "b", item);
        case 3, 4, 5 -> store.run("rpush", key, item + LONG, LONG, item);
        case 6 -> store.run("hdel", key, item, item + "b");
        case 7 -> store.run("ltrim", key, "1", "-2");
        case 8 -> store.run("linsert", key, "before", LONG, item);
        case 9 -> store.run("append", key, item);
        case 10 -> store.run("rename", key, other);
        case 11 -> store.run("copy", key, other, "replace");
        case 12, 13 -> store.run("sadd", key, item + LONG, item, LONG, item + "b");
        case 14 -> store.run("sunionstore", key, other, "k" + random.nextInt(4));
        case 15 -> store.run("spop", key, "5");
        case 16, 17, 18 ->
            store.run("zadd", key, "" + i, item + LONG, "1", item + "b" + LONG, "-3.5", item);
        case 19 -> store.run("zremrangebyrank", key, "3", "6");
        case 20 -> store.run("zunionstore", key, "2", other, "k" + random.nextInt(4));
        case 28, 29 -> store.run("hpexpire", key, "50000", "fields", "2", item, item + "b");
        case 21 -> store.run(random.nextBoolean() ? "persist" : "incr", key);
        case 22 -> store.run("setbit", key, "" + random.nextInt(3000), "1");
        case 23 -> store.run("bitop", "or", key, other, "k" + random.nextInt(4));
        case 27 -> store.run("sort", key, "alpha", "store", other);
        case 25 -> store.run("pfadd", "hll" + random.nextInt(2), "" + i, item, "b" + i);
        case 26 -> store.run("pfmerge", "hll" + random.nextInt(2), "hll0", "hll1");
        case 24 -> store.run("bitfield", key, "incrby", "i20", "" + random.nextInt(2000), "77");
        case 30, 31, 32 -> store.run("xadd", key, "*", item, LONG, "b", item);
        case 33 -> store.run("xgroup", "create", key, "g", "0", "mkstream");
        case 34 -> store.run("xreadgroup", "group", "g", item, "count", "5", "streams", key, ">");
        case 35 -> {
          store.run("xautoclaim", key, "g", "c", "0", "-", "count", "3");
          store.run("xtrim", key, "maxlen", "" + random.nextInt(30));
        }
        case 36 -> restore(store, key, other);
        case 38 -> {
          String id = store.run("xadd", key, "idmp", "p", item, "*", item, LONG).split(" ", 2)[1];
          store.run("xnack", key, "g", "fail", "ids", "1", id, "force");
        }
        case 39 -> {
          store.run("xreadgroup", "group", "g", item, "claim", "0", "streams", key, ">");
          store.run("xtrim", key, "maxlen", "" + random.nextInt(30), "delref");
          store.run("xcfgset", key, "idmp-maxsize", "" + (1 + random.nextInt(2)));
        }
        default -> {
          store.run("pexpire", key, "100000");
          if (random.nextInt(4) == 0) {
            store.run("del", other);
          }
        }
      }
    }
  }

  private static void restore(Store store, String key, String other) {
    String[] words = {"restore", other, "0", "", "replace"};
    byte[][] bytes = new byte[words.length][];
    Arrays.setAll(bytes, i -> words[i].getBytes(StandardCharsets.ISO_8859_1));
    byte[] dumped =
        store.runRaw(
            "dump".getBytes(StandardCharsets.ISO_8859_1),
            key.getBytes(StandardCharsets.ISO_8859_1));
    int head = new String(dumped, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
    bytes[3] = Arrays.copyOfRange(dumped, head, Math.max(head, dumped.length - 2));
    store.runRaw(bytes);
  }
}
