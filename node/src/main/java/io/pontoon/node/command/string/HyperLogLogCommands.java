package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;

/**
 * Estimates of how many different elements there are:
 * https://redis.io/docs/latest/commands/?group=hyperloglog.
 *
 * <p>PFCOUNT keeps the number that it has estimated in Redis, and not here: it would have to go
 * through the log. A number that came with a value is used as long as it holds.
 */
public final class HyperLogLogCommands {
  private static final String NOT_ONE = "WRONGTYPE Key is not a valid HyperLogLog string value.";
  private static final String CORRUPT = "INVALIDOBJ Corrupted HLL object detected";

  /** One is as much work as so many elements of a collection. */
  private static final int AS_ELEMENTS = 16;

  /** Each element of PFADD scans the sparse form from its beginning. */
  private static final int SPARSE_BYTES_OF_STEP = 2;

  private HyperLogLogCommands() {}

  public static void bind(Binder binder) {
    binder.bind("pfadd", HyperLogLogCommands::add);
    binder.bind("pfcount", HyperLogLogCommands::count);
    binder.bind("pfmerge", HyperLogLogCommands::merge);
  }

  /** The entry of argument {@code key}, if it holds one or nothing. Else the error is the reply. */
  private static long find(Execution x, int key) {
    long entry = x.use(key, STRING);
    if (entry != ABSENT && entry != WRONG_TYPE && !isOne(x, entry)) {
      x.reply.error(NOT_ONE);
      return WRONG_TYPE;
    }
    return entry;
  }

  private static boolean isOne(Execution x, long entry) {
    int length = x.keyspace.valueLength(entry);
    return length >= HyperLogLog.HEAD && HyperLogLog.isHead(head(x, entry), length);
  }

  private static byte[] head(Execution x, long entry) {
    byte[] head = x.scratch.bytes(HyperLogLog.HEAD);
    x.keyspace.readValue(entry, 0, head, 0, HyperLogLog.HEAD);
    return head;
  }

  /** Null when the value is longer than any sound one. */
  private static HyperLogLog read(Execution x, long entry) {
    int sparseMax = x.keyspace.encodings().hllSparseBytes();
    if (entry == ABSENT) {
      return HyperLogLog.empty(sparseMax);
    }
    int length = x.keyspace.valueLength(entry);
    return HyperLogLog.of(length, sparseMax, to -> x.keyspace.readValue(entry, 0, to, 0, length));
  }

  private static void put(Execution x, long entry, HyperLogLog value) {
    HyperLogLog.outdate(value.bytes());
    long expireAt = entry == ABSENT ? NO_EXPIRY : x.keyspace.expiry().expireAt(entry);
    x.changes.put(0, value.bytes(), 0, value.length(), expireAt);
  }

  private static void add(Execution x) {
    long entry = find(x, 0);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry != ABSENT && HyperLogLog.isDense(head(x, entry))) {
      addInPlace(x, entry);
      return;
    }
    Args args = x.args;
    HyperLogLog value = read(x, entry);
    boolean isChanged = entry == ABSENT;
    for (int i = 1; i < args.count() && value != null; i++) {
      long hash = HyperLogLog.hash(args.array(), args.offset(i), args.length(i));
      x.spend(HyperLogLog.isDense(value.bytes()) ? 0 : value.length() / SPARSE_BYTES_OF_STEP);
      int raised = value.raise(HyperLogLog.register(hash), HyperLogLog.rank(hash));
      isChanged |= raised > 0;
      value = raised == HyperLogLog.CORRUPT ? null : value;
    }
    if (value == null) {
      x.reply.error(CORRUPT);
      return;
    }
    if (isChanged) {
      put(x, entry, value);
    }
    x.reply.integer(isChanged ? 1 : 0);
  }

  /** Changes single bytes of the 12 KB that a dense value has. */
  private static void addInPlace(Execution x, long entry) {
    Args args = x.args;
    byte[] bytes = new byte[HyperLogLog.HEAD];
    long there = entry;
    boolean isChanged = false;
    for (int i = 1; i < args.count(); i++) {
      long hash = HyperLogLog.hash(args.array(), args.offset(i), args.length(i));
      int at = HyperLogLog.byteOf(HyperLogLog.register(hash));
      int count = Math.min(2, HyperLogLog.DENSE_LENGTH - at);
      x.keyspace.readValue(there, at, bytes, 0, count);
      if (HyperLogLog.raise(bytes, 0, HyperLogLog.register(hash), HyperLogLog.rank(hash))) {
        there = x.keyspace.writeValue(there, at, bytes, 0, count);
        isChanged = true;
      }
    }
    if (isChanged) {
      x.keyspace.readValue(there, 0, bytes, 0, HyperLogLog.HEAD);
      HyperLogLog.outdate(bytes);
      x.keyspace.writeValue(there, 0, bytes, 0, HyperLogLog.HEAD);
      x.changes.changed(0);
    }
    x.reply.integer(isChanged ? 1 : 0);
  }

  private static void count(Execution x) {
    if (x.args.count() == 1) {
      long entry = find(x, 0);
      if (entry == WRONG_TYPE) {
        return;
      }
      long known = entry == ABSENT ? 0 : HyperLogLog.number(head(x, entry));
      if (known >= 0) {
        x.reply.integer(known);
        return;
      }
    }
    byte[] registers = new byte[HyperLogLog.REGISTERS];
    for (int i = 0; i < x.args.count(); i++) {
      if (!raiseAll(x, find(x, i), registers)) {
        return;
      }
    }
    x.reply.integer(HyperLogLog.estimate(registers));
  }

  /** False when the error is the reply. */
  private static boolean raiseAll(Execution x, long entry, byte[] registers) {
    if (entry == WRONG_TYPE || entry == ABSENT) {
      return entry == ABSENT;
    }
    if (!x.mayLookAt(AS_ELEMENTS)) {
      return false;
    }
    HyperLogLog value = read(x, entry);
    if (value == null || !value.raiseAll(registers)) {
      x.reply.error(CORRUPT);
      return false;
    }
    return true;
  }

  /** PFMERGE destination [source …]: the destination is one of the sources. */
  private static void merge(Execution x) {
    byte[] registers = new byte[HyperLogLog.REGISTERS];
    boolean isDense = false;
    for (int i = 0; i < x.args.count(); i++) {
      long entry = find(x, i);
      if (!raiseAll(x, entry, registers)) {
        return;
      }
      isDense |= entry != ABSENT && HyperLogLog.isDense(head(x, entry));
    }
    long entry = x.find(0);
    HyperLogLog merged = read(x, entry);
    if (isDense) {
      merged.toDense();
    }
    for (int i = 0; i < registers.length; i++) {
      if (registers[i] > 0) {
        merged.raise(i, registers[i]);
      }
    }
    put(x, entry, merged);
    x.reply.ok();
  }
}
