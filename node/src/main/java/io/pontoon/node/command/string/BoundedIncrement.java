package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.ExtendedFloat;
import io.pontoon.node.store.encoding.Numbers;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * INCREX: an increment with bounds and an expiry. Integers are also computed as {@link
 * ExtendedFloat}, whose 64 bits of precision hold the sum and the difference of any two exactly.
 */
@NullMarked
final class BoundedIncrement {
  private static final ExtendedFloat ONE = finite(BigInteger.ONE, 0);
  private static final ExtendedFloat LONG_MIN = finite(BigInteger.valueOf(Long.MIN_VALUE), 0);
  private static final ExtendedFloat LONG_MAX = finite(BigInteger.valueOf(Long.MAX_VALUE), 0);
  private static final ExtendedFloat FLOAT_MAX =
      finite(BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE), 16_320);

  /**
   * A finite number that is larger than every long double. Comparisons use it in place of infinity,
   * because they need a signed number.
   */
  private static final ExtendedFloat BEYOND_MAX = finite(BigInteger.ONE, 16_384);

  private final Execution x;
  private final Args args;

  // The indexes of the arguments that hold the options' values; 0 for an option that is not given.
  private int stepAt;
  private int lowerAt;
  private int upperAt;
  private int timeAt;

  private boolean isFloat;
  private boolean saturates;
  private boolean persists;
  private boolean onlyIfPersistent;
  private long expireAt = NO_EXPIRY;

  private BoundedIncrement(Execution x) {
    this.x = x;
    this.args = x.args;
  }

  static void run(Execution x) {
    BoundedIncrement command = new BoundedIncrement(x);
    if (command.readOptions()) {
      command.execute();
    }
  }

  private boolean readOptions() {
    for (int i = 1; i < args.count(); i++) {
      boolean more = i + 1 < args.count();
      if (more && stepAt == 0 && (args.is(i, "BYINT") || args.is(i, "BYFLOAT"))) {
        isFloat = args.is(i, "BYFLOAT");
        stepAt = ++i;
      } else if (more && lowerAt == 0 && args.is(i, "LBOUND")) {
        lowerAt = ++i;
      } else if (more && upperAt == 0 && args.is(i, "UBOUND")) {
        upperAt = ++i;
      } else if (more && timeAt == 0 && !persists && SetCommand.isTimeOption(args, i)) {
        timeAt = ++i;
      } else if (!saturates && args.is(i, "SATURATE")) {
        saturates = true;
      } else if (!persists && !onlyIfPersistent && timeAt == 0 && args.is(i, "PERSIST")) {
        persists = true;
      } else if (!persists && !onlyIfPersistent && args.is(i, "ENX")) {
        onlyIfPersistent = true;
      } else {
        x.reply.error(Errors.SYNTAX);
        return false;
      }
    }
    return true;
  }

  private void execute() {
    ExtendedFloat step = number(stepAt, "Increment", ONE);
    if (step == null) {
      return;
    }
    if (isInfinite(step)) {
      x.reply.error("ERR BYFLOAT increment cannot be Infinity");
      return;
    }
    ExtendedFloat lower = number(lowerAt, "LBOUND", isFloat ? negate(FLOAT_MAX) : LONG_MIN);
    ExtendedFloat upper =
        lower == null ? null : number(upperAt, "UBOUND", isFloat ? FLOAT_MAX : LONG_MAX);
    if (lower == null || upper == null) {
      return;
    }
    if (compare(lower, upper) > 0) {
      x.reply.error("ERR LBOUND can't be greater than UBOUND");
      return;
    }
    long entry = readExpiry() ? x.use(0, STRING) : WRONG_TYPE;
    ExtendedFloat before = entry == WRONG_TYPE ? null : stored(entry);
    if (before == null) {
      return;
    }
    ExtendedFloat sum = signed(before.plus(step), step.mantissa().signum() < 0);
    ExtendedFloat after = compare(sum, lower) < 0 ? lower : compare(sum, upper) > 0 ? upper : sum;
    if (!saturates && (isInfinite(sum) || compare(after, sum) != 0)) {
      reply(before, ExtendedFloat.ZERO);
    } else {
      store(entry, before, after);
    }
  }

  private boolean readExpiry() {
    if (timeAt == 0 && onlyIfPersistent) {
      x.reply.error("ERR ENX flag requires an expiration");
      return false;
    }
    expireAt = timeAt == 0 ? NO_EXPIRY : SetCommand.expireAt(x, timeAt);
    return expireAt != Deadlines.INVALID;
  }

  /** Returns null after writing an error reply. */
  private @Nullable ExtendedFloat number(int i, String name, ExtendedFloat otherwise) {
    ExtendedFloat number = i == 0 ? otherwise : parse(args.array(), args.offset(i), args.length(i));
    if (number == null) {
      x.reply.error(notANumber(name));
    }
    return number;
  }

  /** Returns null after writing an error reply. */
  private @Nullable ExtendedFloat stored(long entry) {
    if (entry == ABSENT) {
      return ExtendedFloat.ZERO;
    }
    int length = Math.min(x.keyspace.valueLength(entry), ExtendedFloat.TEXT_BOUND);
    byte[] text = x.scratch.bytes(length);
    x.keyspace.readValue(entry, 0, text, 0, length);
    ExtendedFloat number = parse(text, 0, length);
    if (number == null || isInfinite(number)) {
      x.reply.error(number == null ? notANumber("value") : "ERR value cannot be Infinity");
      return null;
    }
    return number;
  }

  private @Nullable ExtendedFloat parse(byte[] from, int offset, int length) {
    if (!isFloat) {
      return Numbers.isNumber(from, offset, length)
          ? finite(BigInteger.valueOf(Numbers.parse(from, offset, length)), 0)
          : null;
    }
    ExtendedFloat number = ExtendedFloat.parse(x, from, offset, length);
    return number == null ? null : signed(number, from[offset] == '-');
  }

  private String notANumber(String name) {
    return "ERR "
        + name
        + (isFloat ? " is not a valid float" : " is not an integer or out of range");
  }

  private void store(long entry, ExtendedFloat before, ExtendedFloat after) {
    ExtendedFloat applied = after.plus(negate(before));
    if (isFloat
        ? applied.isInfinite()
        : compare(applied, LONG_MIN) < 0 || compare(applied, LONG_MAX) > 0) {
      x.reply.error("ERR applied increment would " + (isFloat ? "be Infinity" : "overflow"));
      return;
    }
    long current = entry == ABSENT ? NO_EXPIRY : x.keyspace.expiry().expireAt(entry);
    boolean setsExpiry = timeAt != 0 && !(onlyIfPersistent && current != NO_EXPIRY);
    byte[] text = after.toText().getBytes(StandardCharsets.US_ASCII);
    x.changes.put(0, text, 0, text.length, setsExpiry || persists ? expireAt : current);
    if (x.find(0) != ABSENT) {
      x.changes.event(isFloat ? "incrbyfloat" : "incrby", 0);
      if (setsExpiry || (persists && current != NO_EXPIRY)) {
        x.changes.event(persists ? "persist" : "expire", 0);
      }
    }
    reply(after, applied);
  }

  private void reply(ExtendedFloat value, ExtendedFloat applied) {
    x.reply.array(2);
    reply(value.toText());
    reply(applied.toText());
  }

  private void reply(String number) {
    if (!isFloat) {
      x.reply.integer(Long.parseLong(number));
    } else if (x.reply.resp3()) {
      x.reply.raw(("," + number + "\r\n").getBytes(StandardCharsets.US_ASCII));
    } else {
      x.reply.bulk(number);
    }
  }

  private static ExtendedFloat finite(BigInteger mantissa, int exponent) {
    return new ExtendedFloat(mantissa, exponent, false);
  }

  private static ExtendedFloat negate(ExtendedFloat number) {
    return finite(number.mantissa().negate(), number.exponent());
  }

  private static ExtendedFloat signed(ExtendedFloat number, boolean isNegative) {
    return !number.isInfinite() ? number : isNegative ? negate(BEYOND_MAX) : BEYOND_MAX;
  }

  private static boolean isInfinite(ExtendedFloat number) {
    return number.exponent() == BEYOND_MAX.exponent();
  }

  private static int compare(ExtendedFloat one, ExtendedFloat other) {
    int common = Math.min(one.exponent(), other.exponent());
    return one.mantissa()
        .shiftLeft(one.exponent() - common)
        .compareTo(other.mantissa().shiftLeft(other.exponent() - common));
  }
}
