package io.pontoon.node.store;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.index.ValueType;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/**
 * What fields of hashes cost: time, memory, and the longest single step. Arguments: fields of a
 * hash, hashes, and "expire" for fields that do. Fields of 7 bytes, values of 8. For decisions 0004
 * and 0008.
 */
final class HashBench {
  private static final int OPERATIONS = 2_000_000;

  /** So many fields are put before the longest step is looked for. */
  private static final int WARM = 100_000;

  private final Keyspace keyspace = new Keyspace();
  private final Hashes hashes = keyspace.hashes();
  private final int fields;
  private final int keys;
  private final byte[] key = "key:0000000".getBytes(StandardCharsets.US_ASCII);
  private final byte[] field = new byte[7];
  private final byte[] value = "12345678".getBytes(StandardCharsets.US_ASCII);
  private long random = 88172645463325252L;
  private long longest;
  private final boolean expire;

  private HashBench(int fields, int keys, boolean expire) {
    this.fields = fields;
    this.keys = keys;
    this.expire = expire;
  }

  public static void main(String[] args) {
    HashBench bench =
        new HashBench(Integer.parseInt(args[0]), Integer.parseInt(args[1]), args.length > 2);
    PrintStream out = System.out;
    long filled = bench.fill();
    long all = (long) bench.fields * bench.keys;
    out.printf(
        "%d x %d fields: %.1f B a field, %.1f resident; insert %d ns, longest %.2f ms%n",
        bench.keys,
        bench.fields,
        (double) bench.keyspace.memory().cellBytes() / all,
        (double) bench.keyspace.memory().residentBytes() / all,
        filled / all,
        bench.longest / 1e6);
    for (int round = 0; round < 3; round++) {
      out.printf(
          "get %d ns, overwrite %d ns, delete and insert %d ns%n",
          bench.time(bench::get), bench.time(bench::overwrite), bench.time(bench::deleteAndInsert));
    }
    if (bench.expire) {
      out.println("expired: " + steps(bench::removeExpired));
    } else {
      bench.longestSteps(out);
    }
  }

  private boolean removeExpired() {
    name(key, 4, 0);
    long hash = keyspace.find(key, 0, key.length, 0);
    return hash != Keyspace.ABSENT
        && keyspace.expiry().removeExpiredFields(hash, Long.MAX_VALUE, 1024, _ -> {}) > 0;
  }

  /** What a lane does in one go with a large value; the thread's own time counts, not others'. */
  private void longestSteps(PrintStream out) {
    try (SnapshotCursor snapshot = keyspace.views().snapshot()) {
      ByteWriter block = new ByteWriter(64 << 10);
      out.println("snapshot: " + steps(() -> next(snapshot, block)));
      out.println("write behind it: " + steps(100_000, this::overwrite));
    }
    int slot = Slots.plain(key);
    try (Keyspace other = new Keyspace()) {
      long[] cursor = {0};
      out.println("moved: " + steps(() -> move(slot, cursor, other)));
    }
    long hash = find();
    out.println("overwritten by SET: " + steps(1, () -> set(value)));
    out.println("freed: " + steps(this::free));
    out.println("then " + keyspace.size() + " key, handle " + (hash != find()));
  }

  private static boolean next(SnapshotCursor snapshot, ByteWriter block) {
    block.clear();
    return snapshot.next(block, 64 << 10);
  }

  private boolean move(int slot, long[] cursor, Keyspace to) {
    byte[] name = new byte[64];
    cursor[0] =
        keyspace
            .walk()
            .scanEntries(
                slot,
                cursor[0],
                64,
                entry -> {
                  byte[] content = new byte[keyspace.valueLength(entry)];
                  keyspace.readValue(entry, 0, content, 0, content.length);
                  keyspace.readKey(entry, name, 0);
                  int length = keyspace.keyLength(entry);
                  ValueType type = keyspace.type(entry);
                  to.putEntry(
                      type, name, 0, length, content, 0, content.length, Keyspace.NO_EXPIRY);
                });
    return cursor[0] != 0;
  }

  private void set(byte[] string) {
    keyspace.putString(key, 0, key.length, string, 0, string.length, Keyspace.NO_EXPIRY);
  }

  private boolean free() {
    keyspace.memory().freePages(1024, slot -> true);
    return keyspace.memory().hasPagesToFree(slot -> true);
  }

  private static String steps(int count, Runnable step) {
    int[] done = {0};
    return steps(
        () -> {
          step.run();
          return ++done[0] < count;
        });
  }

  private static String steps(BooleanSupplier step) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long longest = 0;
    int steps = 0;
    boolean more = true;
    for (; more; steps++) {
      long start = threads.getCurrentThreadCpuTime();
      more = step.getAsBoolean();
      longest = Math.max(longest, threads.getCurrentThreadCpuTime() - start);
    }
    return String.format("%d steps of at most %.2f ms", steps, longest / 1e6);
  }

  private long next() {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return random;
  }

  private void name(byte[] of, int at, int number) {
    int rest = number;
    for (int i = at + 6; i >= at; i--) {
      of[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
  }

  private long find() {
    long hash = keyspace.find(key, 0, key.length, 0);
    return hash == Keyspace.ABSENT ? hashes.create(key, 0, key.length) : hash;
  }

  private long fill() {
    long start = System.nanoTime();
    long before = start;
    for (int k = 0; k < keys; k++) {
      name(key, 4, k);
      for (int i = 0; i < fields; i++) {
        name(field, 0, i);
        put();
        long now = System.nanoTime();
        longest = k * fields + i < WARM ? 0 : Math.max(longest, now - before);
        before = now;
      }
    }
    return System.nanoTime() - start;
  }

  private void put() {
    long expireAt = expire ? 1_700_000_000_000L + (next() >>> 34) : Keyspace.NO_EXPIRY;
    hashes.put(find(), field, 0, field.length, value, 0, value.length, expireAt, next());
  }

  private long time(Runnable operation) {
    long start = System.nanoTime();
    for (int i = 0; i < OPERATIONS; i++) {
      name(key, 4, (int) Long.remainderUnsigned(next(), keys));
      name(field, 0, (int) Long.remainderUnsigned(next(), fields));
      operation.run();
    }
    return (System.nanoTime() - start) / OPERATIONS;
  }

  private void get() {
    if (!hashes.find(find(), field, 0, field.length)) {
      throw new IllegalStateException("it was put");
    }
    hashes.readValue(value, 0);
  }

  private void overwrite() {
    put();
  }

  private void deleteAndInsert() {
    hashes.remove(find(), field, 0, field.length);
    put();
  }
}
