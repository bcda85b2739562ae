package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.KeyspaceChecks;
import io.pontoon.node.store.SnapshotCursor;
import io.pontoon.node.store.index.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;

/** Hashes whose fields expire beside maps that hold the same, small ones and large ones. */
class FieldExpiryProperties {
  private record Value(String text, long expireAt) {}

  private final Store store = new Store();
  private final Map<String, Map<String, Value>> model = new TreeMap<>();
  private Random random;

  private Map<String, Value> fields(String key) {
    Map<String, Value> fields = model.computeIfAbsent(key, none -> new TreeMap<>());
    fields.values().removeIf(value -> value.expireAt >= 0 && value.expireAt < store.now);
    return fields;
  }

  private static String text(String reply) {
    return reply.startsWith("$-1") ? null : reply.substring(reply.indexOf(' ') + 1);
  }

  @AfterTry
  void isSound() {
    KeyspaceChecks.assertSound(store.keyspace);
  }

  @Property(tries = 12)
  void holdWhatMapsHold(@ForAll long seed) {
    random = new Random(seed);
    model.clear();
    int names = 1 << random.nextInt(10);
    for (int phase = 0; phase < 4; phase++) {
      int removals = random.nextInt(12);
      for (int i = 0; i < 2 * names + 20; i++) {
        change("k" + random.nextInt(2), "f" + random.nextInt(names), removals);
        store.now += random.nextInt(4);
        if (random.nextInt(20) == 0) {
          sweep(1 + random.nextInt(100));
        }
      }
      check(names);
      other();
    }
    checkSnapshot();
    store.now += 1_000_000;
    while (store.keyspace.expiry().nextExpiryHint() < store.now) {
      sweep(1000);
    }
    check(names);
    store.run("del", "k0", "k1", "k2");
    store.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, store.keyspace.size());
    assertEquals(new Keyspace(1).digest(), store.keyspace.digest(), "no page is left");
  }

  private void change(String key, String field, int removals) {
    Map<String, Value> fields = fields(key);
    Value before = fields.get(field);
    String value = random.nextInt(50) == 0 ? "long".repeat(100) : "v" + random.nextInt(1000);
    long at = store.now + 1 + random.nextInt(random.nextBoolean() ? 100 : 5_000);
    if (random.nextInt(16) < removals) {
      assertEquals(before == null ? ":0" : ":1", store.run("hdel", key, field));
      fields.remove(field);
      return;
    }
    switch (random.nextInt(7)) {
      case 0, 1 -> {
        assertEquals(before == null ? ":1" : ":0", store.run("hset", key, field, value));
        fields.put(field, new Value(value, -1));
      }
      case 2 -> {
        String given = Long.toString(at);
        assertEquals(":1", store.run("hsetex", key, "pxat", given, "fields", "1", field, value));
        fields.put(field, new Value(value, at));
      }
      case 3 -> {
        assertEquals(":1", store.run("hsetex", key, "keepttl", "fields", "1", field, value));
        fields.put(field, new Value(value, before == null ? -1 : before.expireAt));
      }
      case 4 -> {
        String persisted = before == null ? ":-2" : before.expireAt < 0 ? ":-1" : ":1";
        assertEquals("*1 " + persisted, store.run("hpersist", key, "fields", "1", field));
        fields.computeIfPresent(field, (name, old) -> new Value(old.text, -1));
      }
      default -> {
        assertEquals(
            before == null ? "*1 :-2" : "*1 :1",
            store.run("hpexpireat", key, "" + at, "fields", "1", field));
        fields.computeIfPresent(field, (name, old) -> new Value(old.text, at));
      }
    }
  }

  /** What the leader finds, and all replicas remove. */
  private void sweep(int most) {
    List<byte[]> due = new ArrayList<>();
    store
        .keyspace
        .expiry()
        .expired(
            store.now - 1,
            100,
            entry -> {
              byte[] key = new byte[store.keyspace.keyLength(entry)];
              store.keyspace.readKey(entry, key, 0);
              due.add(key);
            });
    for (byte[] key : due) {
      long entry = store.keyspace.find(key, 0, key.length, Long.MIN_VALUE);
      assertTrue(store.keyspace.expiry().removeExpiredFields(entry, store.now, most, _ -> {}) > 0);
    }
  }

  private void check(int names) {
    for (String key : List.of("k0", "k1", "k2")) {
      Map<String, Value> fields = fields(key);
      assertEquals(":" + fields.size(), store.run("hlen", key));
      assertEquals(fields.isEmpty() ? ":0" : ":1", store.run("exists", key));
      assertEquals(fields.isEmpty() ? "+none" : "+hash", store.run("type", key));
      String all = store.run("hgetall", key);
      assertEquals("*" + 2 * fields.size(), all.split(" ")[0]);
      String keys = store.run("hrandfield", key, "5000");
      assertEquals("*" + fields.size(), keys.split(" ")[0]);
      String picked = text(store.run("hrandfield", key));
      assertTrue(fields.isEmpty() ? picked == null : fields.containsKey(picked));
      for (int i = 0; i < names; i++) {
        String field = "f" + i;
        Value value = fields.get(field);
        assertEquals(value == null ? null : value.text, text(store.run("hget", key, field)));
        assertEquals(
            "*1 :" + (value == null ? -2 : value.expireAt),
            store.run("hpexpiretime", key, "fields", "1", field));
      }
    }
  }

  /** What happens to the key, and to all fields with it. */
  private void other() {
    switch (random.nextInt(5)) {
      case 0 -> {
        boolean there = !fields("k0").isEmpty();
        assertEquals(there ? ":1" : ":0", store.run("copy", "k0", "k2", "replace"));
        if (there) {
          model.put("k2", new TreeMap<>(fields("k0")));
        }
      }
      case 1 -> {
        if (!fields("k1").isEmpty()) {
          assertEquals("+OK", store.run("rename", "k1", "k2"));
          model.put("k2", model.remove("k1"));
        }
      }
      case 2 -> {
        boolean there = !fields("k0").isEmpty();
        store.run("pexpire", "k0", "1000000000");
        assertEquals(there ? ":1000000000" : ":-2", store.run("pttl", "k0"));
        store.run("persist", "k0");
        assertEquals(there ? ":-1" : ":-2", store.run("pttl", "k0"));
      }
      case 3 -> {
        store.run("set", "k1", "x");
        store.run("del", "k1");
        model.remove("k1");
      }
      default -> {
        Digest before = store.keyspace.digest();
        Map<String, Map<String, Value>> then = new TreeMap<>();
        model.forEach((key, fields) -> then.put(key, new TreeMap<>(fields)));
        store.keyspace.journals().begin();
        for (int i = 0; i < 100; i++) {
          change("k0", "f" + random.nextInt(500), 3);
        }
        store.keyspace.journals().undo();
        assertEquals(before, store.keyspace.digest());
        model.clear();
        model.putAll(then);
      }
    }
  }

  private void checkSnapshot() {
    try (SnapshotCursor snapshot = store.keyspace.views().snapshot();
        Store loaded = new Store()) {
      ByteWriter block = new ByteWriter(1024);
      while (snapshot.next(block, 1000)) {
        loaded.keyspace.loader().load(block.toBytes());
      }
      loaded.keyspace.loader().loadEnded();
      loaded.now = store.now;
      assertEquals(store.keyspace.digest(), loaded.keyspace.digest());
      for (String key : List.of("k0", "k1", "k2")) {
        assertEquals(store.run("hlen", key), loaded.run("hlen", key));
        assertEquals(store.run("pttl", key), loaded.run("pttl", key));
      }
      assertTrue(isDue(store) || !isDue(loaded));
    }
  }

  private static boolean isDue(Store store) {
    return store.keyspace.expiry().nextExpiryHint() < store.now;
  }

  /** Whatever stands in the place of a large value that has expired, its pages go. */
  @Property(tries = 2)
  void pagesOfWhatHasExpiredAreFreed(@ForAll boolean byFields) {
    for (String[] next :
        new String[][] {{"hset", "k", "f", "1"}, {"rpush", "k", "1"}, {"sadd", "k", "x"}}) {
      for (int i = 0; i < 500; i++) {
        store.run("hset", "k", "f" + i, "v".repeat(100));
        if (byFields) {
          store.run("hpexpire", "k", "100", "fields", "1", "f" + i);
        }
      }
      store.run("pexpire", "k", byFields ? "1000" : "100");
      store.now += 200;
      assertNotEquals("-", store.run(next).substring(0, 1));
      store.run("del", "k");
      store.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
      assertEquals(new Keyspace(1).digest(), store.keyspace.digest(), next[0]);
    }
  }
}
