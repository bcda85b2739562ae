package io.pontoon.node.command.hash;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.HASH;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.ExtendedFloat;
import io.pontoon.node.command.collection.CollectionScan;
import io.pontoon.node.command.collection.RandomElements;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Hashes.FieldVisitor;
import io.pontoon.node.store.encoding.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/** Hashes: https://redis.io/docs/latest/commands/?group=hash. */
public final class HashCommands {
  private HashCommands() {}

  public static void bind(Binder binder) {
    binder.bind("hset", x -> set(x, false));
    binder.bind("hmset", x -> set(x, true));
    binder.bind("hsetnx", HashCommands::setNx);
    binder.bind("hget", HashCommands::get);
    binder.bind("hmget", HashCommands::mGet);
    binder.bind("hgetall", x -> all(x, true, true));
    binder.bind("hkeys", x -> all(x, true, false));
    binder.bind("hvals", x -> all(x, false, true));
    binder.bind("hdel", HashCommands::del);
    binder.bind("hlen", HashCommands::len);
    binder.bind("hexists", HashCommands::exists);
    binder.bind("hstrlen", HashCommands::strLen);
    binder.bind("hincrby", HashCommands::incrBy);
    binder.bind("hincrbyfloat", HashCommands::incrByFloat);
    binder.bind("hscan", HashCommands::scan);
    binder.bind("hrandfield", HashCommands::randField);
  }

  static boolean find(Execution x, long hash, int field) {
    Args args = x.args;
    return hash != ABSENT
        && x.keyspace.hashes().find(hash, args.array(), args.offset(field), args.length(field));
  }

  /**
   * Sets a field of argument 0; {@code hash} may be {@link io.pontoon.node.store.Keyspace#ABSENT}.
   */
  private static long put(
      Execution x, long hash, int field, byte[] value, int offset, int length, long expireAt) {
    Args args = x.args;
    Hashes hashes = x.keyspace.hashes();
    long there =
        hash == ABSENT ? hashes.create(args.array(), args.offset(0), args.length(0)) : hash;
    x.changes.changed(0);
    x.changes.field(x.spec().effects().event(), field);
    return hashes.put(
        there,
        args.array(),
        args.offset(field),
        args.length(field),
        value,
        offset,
        length,
        expireAt,
        x.seed + field);
  }

  /** Sets a field to the argument that follows it. */
  static long put(Execution x, long hash, int field, long expireAt) {
    Args args = x.args;
    int value = field + 1;
    return put(x, hash, field, args.array(), args.offset(value), args.length(value), expireAt);
  }

  private static void set(Execution x, boolean answersOk) {
    if (x.args.count() % 2 == 0) {
      x.reply.error(CommandErrors.wrongArity(x.spec()));
      return;
    }
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    int made = 0;
    for (int i = 1; i < x.args.count(); i += 2) {
      hash = put(x, hash, i, NO_EXPIRY);
      made += x.keyspace.hashes().found() ? 0 : 1;
    }
    if (answersOk) {
      x.reply.ok();
    } else {
      x.reply.integer(made);
    }
  }

  private static void setNx(Execution x) {
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    boolean there = find(x, hash, 1);
    if (!there) {
      put(x, hash, 1, NO_EXPIRY);
    }
    x.reply.integer(there ? 0 : 1);
  }

  private static void get(Execution x) {
    long hash = x.use(0, HASH);
    if (hash != WRONG_TYPE) {
      value(x, hash, 1);
    }
  }

  private static boolean value(Execution x, long hash, int field) {
    if (find(x, hash, field)) {
      return x.result.value(x.keyspace.hashes());
    }
    x.reply.nil();
    return true;
  }

  private static void mGet(Execution x) {
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    x.reply.array(x.args.count() - 1);
    for (int i = 1; i < x.args.count(); i++) {
      if (!x.result.fits(0) || !value(x, hash, i)) {
        return;
      }
    }
  }

  private static void all(Execution x, boolean names, boolean values) {
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    int size = hash == ABSENT ? 0 : (int) x.keyspace.hashes().size(hash);
    if (names && values) {
      x.reply.map(size);
    } else {
      x.reply.array(size);
    }
    if (hash != ABSENT) {
      x.keyspace
          .hashes()
          .visit(
              hash,
              field -> (!names || x.result.name(field)) && (!values || x.result.value(field)));
    }
  }

  private static void del(Execution x) {
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    Args args = x.args;
    Hashes hashes = x.keyspace.hashes();
    int removed = 0;
    for (int i = 1; i < args.count() && hash != ABSENT; i++) {
      hash = hashes.remove(hash, args.array(), args.offset(i), args.length(i));
      if (hashes.found()) {
        removed++;
        x.changes.field("hdel", i);
      }
    }
    if (removed > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(removed);
  }

  private static void len(Execution x) {
    long hash = x.use(0, HASH);
    if (hash != WRONG_TYPE) {
      x.reply.integer(hash == ABSENT ? 0 : x.keyspace.hashes().size(hash));
    }
  }

  private static void exists(Execution x) {
    long hash = x.use(0, HASH);
    if (hash != WRONG_TYPE) {
      x.reply.integer(find(x, hash, 1) ? 1 : 0);
    }
  }

  private static void strLen(Execution x) {
    long hash = x.use(0, HASH);
    if (hash != WRONG_TYPE) {
      x.reply.integer(find(x, hash, 1) ? x.keyspace.hashes().valueLength() : 0);
    }
  }

  private static void incrBy(Execution x) {
    if (!x.parser.integer(2)) {
      return;
    }
    long step = x.parser.number;
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    long before = 0;
    long expireAt = NO_EXPIRY;
    byte[] digits = x.scratch.bytes(2 * Numbers.DIGITS_MAX);
    if (find(x, hash, 1)) {
      int length = x.keyspace.hashes().valueLength();
      if (length <= Numbers.DIGITS_MAX) {
        x.keyspace.hashes().readValue(digits, 0);
      }
      if (length > Numbers.DIGITS_MAX || !Numbers.isNumber(digits, 0, length)) {
        x.reply.error("ERR hash value is not an integer");
        return;
      }
      before = Numbers.parse(digits, 0, length);
      expireAt = x.keyspace.hashes().expireAt();
    }
    long after = before + step;
    if (((before ^ after) & (step ^ after)) < 0) {
      x.reply.error(Errors.OVERFLOW);
      return;
    }
    put(x, hash, 1, digits, 0, Numbers.write(after, digits, 0), expireAt);
    x.reply.integer(after);
  }

  private static void incrByFloat(Execution x) {
    ExtendedFloat step = ExtendedFloat.parse(x, x.args.array(), x.args.offset(2), x.args.length(2));
    if (step == null) {
      x.reply.error(Errors.NOT_A_FLOAT);
      return;
    }
    if (step.isInfinite()) {
      x.reply.error("ERR value is NaN or Infinity");
      return;
    }
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    ExtendedFloat before = ExtendedFloat.ZERO;
    long expireAt = NO_EXPIRY;
    if (find(x, hash, 1)) {
      int length = x.keyspace.hashes().valueLength();
      byte[] text = x.scratch.bytes(Math.min(length, ExtendedFloat.TEXT_BOUND));
      if (length < ExtendedFloat.TEXT_BOUND) {
        x.keyspace.hashes().readValue(text, 0);
        before = ExtendedFloat.parse(x, text, 0, length);
      }
      expireAt = x.keyspace.hashes().expireAt();
      if (length >= ExtendedFloat.TEXT_BOUND || before == null) {
        x.reply.error("ERR hash value is not a float");
        return;
      }
    }
    ExtendedFloat after = before.plus(step);
    if (after.isInfinite()) {
      x.reply.error("ERR increment would produce NaN or Infinity");
      return;
    }
    byte[] text = after.toText().getBytes(StandardCharsets.US_ASCII);
    put(x, hash, 1, text, 0, text.length, expireAt);
    x.reply.bulk(text);
  }

  private static void scan(Execution x) {
    Hashes hashes = x.keyspace.hashes();
    CollectionScan.run(
        x,
        HASH,
        (scan, hash, cursor, count) ->
            hashes.scan(
                hash,
                cursor,
                count,
                field ->
                    scan.hasFailed()
                        || !matches(x, scan, field)
                        || (scan.namesOnly()
                            ? scan.wrote(1, x.result.name(field))
                            : scan.wrote(2, x.result.name(field) && x.result.value(field)))));
  }

  private static boolean matches(Execution x, CollectionScan scan, Hashes field) {
    if (!scan.hasPattern()) {
      return true;
    }
    byte[] name = x.scratch.bytes(field.nameLength());
    field.readName(name, 0);
    return scan.matches(name, field.nameLength());
  }

  private static void randField(Execution x) {
    Args args = x.args;
    if (args.count() == 1) {
      long hash = x.use(0, HASH);
      if (hash == ABSENT) {
        x.reply.nil();
      } else if (hash != WRONG_TYPE) {
        x.keyspace.hashes().pick(hash, x.seed);
        x.result.name(x.keyspace.hashes());
      }
      return;
    }
    if (!x.parser.integer(1)) {
      return;
    }
    long count = x.parser.number;
    boolean withValues = args.count() == 3 && args.is(2, "WITHVALUES");
    if (count == Long.MIN_VALUE) {
      x.reply.error(Errors.LONG_RANGE);
    } else if (args.count() > 3 || args.count() == 3 && !withValues) {
      x.reply.error(Errors.SYNTAX);
    } else if (withValues && Math.abs(count) > Long.MAX_VALUE / 2) {
      x.reply.error("ERR value is out of range");
    } else {
      randFields(x, count, withValues);
    }
  }

  private static void randFields(Execution x, long count, boolean withValues) {
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    Hashes hashes = x.keyspace.hashes();
    long size = hash == ABSENT || count == 0 ? 0 : hashes.size(hash);
    long wanted = size == 0 ? 0 : count < 0 ? -count : Math.min(count, size);
    if (!x.result.fitsElements(wanted)) {
      return;
    }
    boolean pairs = withValues && x.reply.resp3();
    x.reply.array((int) (withValues && !pairs ? 2 * wanted : wanted));
    FieldVisitor writing =
        field -> {
          if (pairs) {
            x.reply.array(2);
          }
          return x.result.name(field) && (!withValues || x.result.value(field));
        };
    if (count < 0) {
      boolean more = true;
      for (long i = 0; i < wanted && more; i++) {
        hashes.pick(hash, x.random(i));
        more = writing.visit(hashes);
      }
    } else if (wanted > 0) {
      RandomElements.choose(
          fields(hashes, hash), size, wanted, x.seed, () -> writing.visit(hashes));
    }
  }

  private static RandomElements.Collection fields(Hashes hashes, long hash) {
    return new RandomElements.Collection() {
      @Override
      public void pick(long random) {
        hashes.pick(hash, random);
      }

      @Override
      public byte[] name() {
        byte[] name = new byte[hashes.nameLength()];
        hashes.readName(name, 0);
        return name;
      }

      @Override
      public void visit(BooleanSupplier visitor) {
        hashes.visit(hash, field -> visitor.getAsBoolean());
      }
    };
  }
}
