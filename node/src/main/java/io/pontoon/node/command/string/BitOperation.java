package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import java.util.Arrays;

/**
 * BITOP: strings combined bit by bit, piece by piece, so that no more than a piece lies on the
 * heap. The destination may be one of the strings: each piece is read before it is written.
 */
final class BitOperation {
  private static final int PIECE = 16 << 10;
  private static final int FIRST_SOURCE = 2;

  /** So many bytes are as much work as an element of a collection. */
  private static final int BYTES_AN_ELEMENT = 1 << 10;

  private enum Kind {
    AND,
    OR,
    XOR,
    NOT,
    /** Bits of the first source that no other has. */
    DIFF,
    /** Bits of the other sources that the first lacks. */
    DIFF1,
    /** Bits of the first source that another has too. */
    ANDOR,
    /** Bits that exactly one source has. */
    ONE;

    /** Whether the first source is combined with the OR of all others. */
    boolean setsFirstApart() {
      return this == DIFF || this == DIFF1 || this == ANDOR;
    }
  }

  private BitOperation() {}

  /** BITOP operation destination key [key …]. */
  static void run(Execution x) {
    Kind kind = null;
    for (Kind each : Kind.values()) {
      kind = x.args.is(0, each.name()) ? each : kind;
    }
    if (kind == null || (kind.setsFirstApart() || kind == Kind.ONE) && !x.acceptsNewOptions()) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    int count = x.args.count() - FIRST_SOURCE;
    if (kind == Kind.NOT && count != 1) {
      x.reply.error("ERR BITOP NOT must be called with a single source key.");
      return;
    }
    if (kind.setsFirstApart() && count < 2) {
      x.reply.error("ERR BITOP " + kind + " must be called with at least two source keys.");
      return;
    }
    int length = 0;
    boolean overwritesSource = false;
    for (int i = FIRST_SOURCE; i < x.args.count(); i++) {
      long source = x.use(i, STRING);
      if (source == WRONG_TYPE) {
        return;
      }
      length = Math.max(length, source == ABSENT ? 0 : x.keyspace.valueLength(source));
      overwritesSource |= source != ABSENT && x.parser.sameArgument(1, i);
    }
    if (!x.mayLookAt((long) length * count / BYTES_AN_ELEMENT)) {
      return;
    }
    if (length == 0) {
      x.changes.remove(1);
    } else {
      write(x, kind, length, overwritesSource);
    }
    x.reply.integer(length);
  }

  private static void write(Execution x, Kind kind, int length, boolean overwritesSource) {
    Args args = x.args;
    x.announcePass((long) length * args.count());
    if (overwritesSource) {
      x.keyspace.expiry().setExpireAt(x.find(1), NO_EXPIRY);
      x.changes.changed(1);
    } else {
      x.changes.put(1, args.array(), 0, 0, NO_EXPIRY);
    }
    long to = x.find(1);
    if (x.keyspace.valueLength(to) < length) {
      x.keyspace.growString(to, length);
    }
    int count = args.count() - FIRST_SOURCE;
    // Handles are good until something changes: what is written has its length already.
    byte[] result = new byte[Math.min(length, PIECE)];
    byte[] piece = new byte[result.length];
    byte[] repeated = new byte[kind == Kind.ONE ? result.length : 0];
    int first = kind.setsFirstApart() ? 1 : 0;
    for (int from = 0; from < length; from += PIECE) {
      int size = Math.min(PIECE, length - from);
      Arrays.fill(repeated, (byte) 0);
      read(x, FIRST_SOURCE + first, from, result, size);
      for (int i = first + 1; i < count; i++) {
        read(x, FIRST_SOURCE + i, from, piece, size);
        for (int at = 0; kind == Kind.ONE && at < size; at++) {
          repeated[at] |= (byte) (result[at] & piece[at]);
        }
        combine(kind.setsFirstApart() ? Kind.OR : kind, result, piece, size);
      }
      if (kind.setsFirstApart()) {
        read(x, FIRST_SOURCE, from, piece, size);
        combine(kind, result, piece, size);
      } else if (kind == Kind.ONE) {
        combine(Kind.DIFF1, result, repeated, size);
      }
      for (int i = 0; kind == Kind.NOT && i < size; i++) {
        result[i] = (byte) ~result[i];
      }
      x.keyspace.writeValue(x.find(1), from, result, 0, size);
    }
  }

  /** Behind the string's end there are zeros. */
  private static void read(Execution x, int source, int from, byte[] to, int size) {
    long entry = x.find(source);
    int there =
        entry == ABSENT ? 0 : Math.clamp(x.keyspace.valueLength(entry) - (long) from, 0, size);
    if (there > 0) {
      x.keyspace.readValue(entry, from, to, 0, there);
    }
    Arrays.fill(to, there, size, (byte) 0);
  }

  private static void combine(Kind kind, byte[] result, byte[] other, int size) {
    switch (kind) {
      case DIFF -> {
        for (int i = 0; i < size; i++) {
          result[i] = (byte) (other[i] & ~result[i]);
        }
      }
      case DIFF1 -> {
        for (int i = 0; i < size; i++) {
          result[i] &= (byte) ~other[i];
        }
      }
      case AND, ANDOR -> {
        for (int i = 0; i < size; i++) {
          result[i] &= other[i];
        }
      }
      case OR -> {
        for (int i = 0; i < size; i++) {
          result[i] |= other[i];
        }
      }
      default -> {
        for (int i = 0; i < size; i++) {
          result[i] ^= other[i];
        }
      }
    }
  }
}
