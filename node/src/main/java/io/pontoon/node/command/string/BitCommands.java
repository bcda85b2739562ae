package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.encoding.Numbers;

/**
 * Strings as rows of bits, the highest of the first byte being bit 0:
 * https://redis.io/docs/latest/commands/?group=bitmap.
 */
public final class BitCommands {
  private static final String NOT_AN_OFFSET = "ERR bit offset is not an integer or out of range";

  private BitCommands() {}

  public static void bind(Binder binder) {
    binder.bind("setbit", BitCommands::setBit);
    binder.bind("getbit", BitCommands::getBit);
    binder.bind("bitcount", BitCommands::count);
    binder.bind("bitpos", BitCommands::position);
    binder.bind("bitop", BitOperation::run);
    binder.bind("bitfield", x -> new BitFields(x, false).run());
    binder.bind("bitfield_ro", x -> new BitFields(x, true).run());
  }

  /**
   * Whether argument {@code i} tells a bit that a string can have; it is in {@link
   * ArgumentParser#number} then. Else the error is the reply.
   *
   * @param fieldBits {@code #n} stands for the nth field of so many bits; 0 when it means nothing
   */
  static boolean isOffset(Execution x, int i, int fieldBits) {
    Args args = x.args;
    int skipped =
        fieldBits > 0 && args.length(i) > 0 && args.array()[args.offset(i)] == '#' ? 1 : 0;
    long offset = Numbers.parse(args.array(), args.offset(i) + skipped, args.length(i) - skipped);
    x.parser.number = skipped == 0 ? offset : offset * fieldBits;
    long end = 8L * x.limits.stringMax();
    if (offset < 0 || offset >= end || x.parser.number >= end) {
      x.reply.error(NOT_AN_OFFSET);
      return false;
    }
    return true;
  }

  /**
   * Makes the string of argument 0 at least so long, zero bytes behind what it holds. Returns its
   * handle.
   */
  static long grow(Execution x, long entry, int length) {
    long there = entry;
    if (there == ABSENT) {
      x.changes.put(0, x.args.array(), 0, 0, NO_EXPIRY);
      there = x.find(0);
    }
    return x.keyspace.valueLength(there) < length ? x.keyspace.growString(there, length) : there;
  }

  private static void setBit(Execution x) {
    if (!isOffset(x, 1, 0)) {
      return;
    }
    long offset = x.parser.number;
    Args args = x.args;
    byte digit = args.length(2) == 1 ? args.array()[args.offset(2)] : 0;
    if (digit != '0' && digit != '1') {
      x.reply.error("ERR bit is not an integer or out of range");
      return;
    }
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    int at = (int) (offset >> 3);
    int mask = 0x80 >> (offset & 7);
    byte[] one = new byte[1];
    boolean isNew = entry == ABSENT || x.keyspace.valueLength(entry) <= at;
    if (isNew) {
      entry = grow(x, entry, at + 1);
    } else {
      x.keyspace.readValue(entry, at, one, 0, 1);
    }
    boolean before = (one[0] & mask) != 0;
    if (before != (digit == '1')) {
      one[0] ^= (byte) mask;
      x.keyspace.writeValue(entry, at, one, 0, 1);
      x.changes.changed(0);
    } else if (isNew) {
      x.changes.changed(0);
    }
    x.reply.integer(before ? 1 : 0);
  }

  private static void getBit(Execution x) {
    if (!isOffset(x, 1, 0)) {
      return;
    }
    long offset = x.parser.number;
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    int at = (int) (offset >> 3);
    if (entry == ABSENT || at >= x.keyspace.valueLength(entry)) {
      x.reply.integer(0);
      return;
    }
    byte[] one = x.scratch.bytes(1);
    x.keyspace.readValue(entry, at, one, 0, 1);
    x.reply.integer(one[0] >> (7 - (offset & 7)) & 1);
  }

  /** Redis 8 checks a range before it looks at the key. Returns false if the error is the reply. */
  private static boolean checksRange(Execution x, int start, boolean needsEnd) {
    int given = x.args.count() - start;
    if (given == 0 || x.settings().redisVersion() != RedisVersion.V8_8) {
      return true;
    }
    if (given > 3 || (given == 1 && needsEnd)) {
      x.reply.error(Errors.SYNTAX);
      return false;
    }
    if (!x.parser.integer(start) || (needsEnd && !x.parser.integer(start + 1))) {
      return false;
    }
    if (given == 3 && !x.args.is(start + 2, "BIT") && !x.args.is(start + 2, "BYTE")) {
      x.reply.error(Errors.SYNTAX);
      return false;
    }
    return given == 1 || x.parser.integer(start + 1);
  }

  /** BITCOUNT key [start end [BYTE | BIT]]. */
  private static void count(Execution x) {
    Args args = x.args;
    if (!checksRange(x, 1, true)) {
      return;
    }
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry == ABSENT) {
      x.reply.integer(0); // before the other arguments are looked at, as in Redis 7.0
      return;
    }
    BitRange range = new BitRange(x, entry);
    if (args.count() > 1) {
      if (args.count() != 3 && args.count() != 4) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      if (!x.parser.integer(1)) {
        return;
      }
      long start = x.parser.number;
      if (!x.parser.integer(2)) {
        return;
      }
      if (start < 0 && x.parser.number < 0 && start > x.parser.number) {
        x.reply.integer(0); // before the unit is looked at, as in Redis 7.0
        return;
      }
      if (!range.readUnit(3)) {
        return;
      }
      range.cut(start, x.parser.number);
    }
    x.reply.integer(range.count());
  }

  /** BITPOS key bit [start [end [BYTE | BIT]]]. */
  private static void position(Execution x) {
    Args args = x.args;
    if (!x.parser.integer(1)) {
      return;
    }
    if (x.parser.number != 0 && x.parser.number != 1) {
      x.reply.error("ERR The bit argument must be 1 or 0.");
      return;
    }
    boolean wanted = x.parser.number == 1;
    if (!checksRange(x, 2, false)) {
      return;
    }
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (entry == ABSENT) {
      x.reply.integer(wanted ? -1 : 0);
      return;
    }
    BitRange range = new BitRange(x, entry);
    boolean hasEnd = args.count() > 3;
    if (args.count() > 5) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    if (args.count() > 2) {
      if (!x.parser.integer(2)) {
        return;
      }
      long start = x.parser.number;
      if (!range.readUnit(4) || hasEnd && !x.parser.integer(3)) {
        return;
      }
      range.cut(start, hasEnd ? x.parser.number : -1);
    }
    long found = range.find(wanted);
    // Behind a string without an end there are zeros.
    x.reply.integer(found < 0 && !wanted && !hasEnd && !range.isEmpty() ? range.end() : found);
  }
}
