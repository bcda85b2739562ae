package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.encoding.Numbers;
import java.util.ArrayList;
import java.util.List;

/** BITFIELD: numbers of any width at any bit of a string. */
final class BitFields {
  private enum Deed {
    GET,
    SET,
    INCRBY
  }

  private enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  private record Step(
      Deed deed, boolean signed, int bits, long offset, long number, Overflow overflow) {
    long max() {
      return bits == 64 ? Long.MAX_VALUE : (1L << (signed ? bits - 1 : bits)) - 1;
    }

    /** The lowest bits of a number, read as a field of this type. */
    long cut(long number) {
      int unused = 64 - bits;
      return signed ? number << unused >> unused : number << unused >>> unused;
    }
  }

  /** A field of 64 bits can touch nine bytes. */
  private static final int TOUCHED_MAX = 9;

  private final Execution x;
  private final boolean onlyReads;
  private final List<Step> steps = new ArrayList<>();
  private long written;
  private boolean isChanged;

  BitFields(Execution x, boolean onlyReads) {
    this.x = x;
    this.onlyReads = onlyReads;
  }

  void run() {
    if (!read()) {
      return;
    }
    long entry = x.use(0, STRING);
    if (entry == WRONG_TYPE || !x.result.fitsElements(steps.size())) {
      return;
    }
    if (written > 0) {
      int length = (int) (written + 7 >> 3);
      isChanged = entry == ABSENT || x.keyspace.valueLength(entry) < length;
      entry = isChanged ? BitCommands.grow(x, entry, length) : entry;
    }
    x.reply.array(steps.size());
    for (Step step : steps) {
      entry = carryOut(step, entry);
    }
    if (isChanged) {
      x.changes.changed(0);
    }
  }

  /** Reads all steps; false when the error is the reply. */
  private boolean read() {
    Args args = x.args;
    Overflow overflow = Overflow.WRAP;
    for (int i = 1; i < args.count(); ) {
      int rest = args.count() - i - 1;
      if (rest >= 1 && args.is(i, "OVERFLOW")) {
        overflow = overflow(i + 1);
        if (overflow == null) {
          x.reply.error("ERR Invalid OVERFLOW type specified");
          return false;
        }
        i += 2;
        continue;
      }
      Deed deed = deed(i, rest);
      if (deed == null) {
        x.reply.error(Errors.SYNTAX);
        return false;
      }
      Step step = step(deed, i + 1, overflow);
      if (step == null) {
        return false;
      }
      steps.add(step);
      i += deed == Deed.GET ? 3 : 4;
    }
    if (onlyReads && steps.stream().anyMatch(step -> step.deed != Deed.GET)) {
      x.reply.error("ERR BITFIELD_RO only supports the GET subcommand");
      return false;
    }
    return x.result.stringFits(written + 7 >> 3);
  }

  private Overflow overflow(int i) {
    for (Overflow each : Overflow.values()) {
      if (x.args.is(i, each.name())) {
        return each;
      }
    }
    return null;
  }

  /** Null when the argument names none, or too few follow it. */
  private Deed deed(int i, int rest) {
    for (Deed each : Deed.values()) {
      if (x.args.is(i, each.name()) && rest >= (each == Deed.GET ? 2 : 3)) {
        return each;
      }
    }
    return null;
  }

  /** Reads type, offset and number; null when the error is the reply. */
  private Step step(Deed deed, int type, Overflow overflow) {
    Args args = x.args;
    int at = args.offset(type);
    byte sign = args.length(type) == 0 ? 0 : args.array()[at];
    boolean signed = sign == 'i';
    long bits =
        signed || sign == 'u' ? Numbers.parse(args.array(), at + 1, args.length(type) - 1) : 0;
    if (bits < 1 || bits > (signed ? 64 : 63)) {
      x.reply.error(
          "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but"
              + " i64 is.");
      return null;
    }
    if (!BitCommands.isOffset(x, type + 1, (int) bits)) {
      return null;
    }
    long offset = x.parser.number;
    if (deed == Deed.GET) {
      return new Step(deed, signed, (int) bits, offset, 0, overflow);
    }
    written = Math.max(written, offset + bits);
    return x.parser.integer(type + 2)
        ? new Step(deed, signed, (int) bits, offset, x.parser.number, overflow)
        : null;
  }

  private long carryOut(Step step, long entry) {
    long before = get(step, entry);
    if (step.deed == Deed.GET) {
      x.reply.integer(before);
      return entry;
    }
    boolean adds = step.deed == Deed.INCRBY;
    long base = adds ? before : step.number;
    long more = adds ? step.number : 0;
    int side = overflows(step, base, more);
    long after = step.cut(base + more);
    if (side != 0 && step.overflow == Overflow.FAIL) {
      x.reply.nil();
      return entry;
    }
    if (side != 0 && step.overflow == Overflow.SAT) {
      after = side > 0 ? step.max() : step.signed ? -step.max() - 1 : 0;
    }
    x.reply.integer(adds ? after : before);
    if (isChanged || after != before) {
      x.changes.event("setbit", 0);
    }
    if (after == before) {
      return entry;
    }
    isChanged = true;
    return put(step, entry, after);
  }

  /**
   * 1 when the sum is above what the field can hold, -1 when it is below. A number to be set that a
   * signed field cannot hold counts as above if it is far enough below: Redis computes so.
   */
  private static int overflows(Step step, long base, long more) {
    long max = step.max();
    if (!step.signed) {
      if (base < 0 || base > max || more > 0 && more > max - base) {
        return 1;
      }
      return more < 0 && more < -base ? -1 : 0;
    }
    long min = -max - 1;
    boolean narrow = step.bits < 64;
    if (base > max || (narrow || base >= 0 && more > 0) && more > max - base) {
      return 1;
    }
    return base < min || (narrow || base < 0 && more < 0) && more < min - base ? -1 : 0;
  }

  /** Behind the string's end there are zeros. */
  private byte[] touched(Step step, long entry) {
    byte[] bytes = new byte[TOUCHED_MAX];
    long first = step.offset >> 3;
    int there = entry == ABSENT ? 0 : x.keyspace.valueLength(entry);
    if (first < there) {
      int count = (int) Math.min(TOUCHED_MAX, there - first);
      x.keyspace.readValue(entry, (int) first, bytes, 0, count);
    }
    return bytes;
  }

  private long get(Step step, long entry) {
    byte[] bytes = touched(step, entry);
    long field = 0;
    int first = (int) (step.offset & 7);
    for (int i = first; i < first + step.bits; i++) {
      field = field << 1 | bytes[i >> 3] >> (7 - (i & 7)) & 1;
    }
    return step.cut(field);
  }

  private long put(Step step, long entry, long number) {
    byte[] bytes = touched(step, entry);
    int first = (int) (step.offset & 7);
    for (int i = first; i < first + step.bits; i++) {
      int mask = 0x80 >> (i & 7);
      boolean one = (number >> (first + step.bits - 1 - i) & 1) != 0;
      bytes[i >> 3] = (byte) (one ? bytes[i >> 3] | mask : bytes[i >> 3] & ~mask);
    }
    int count = first + step.bits + 7 >> 3;
    return x.keyspace.writeValue(entry, (int) (step.offset >> 3), bytes, 0, count);
  }
}
