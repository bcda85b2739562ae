package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STRING;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The conditions on a string's value that SET, DELEX and DELIFEQ accept, and the command DIGEST.
 * Two of the conditions compare the hash that DIGEST returns. Values are read in pieces, so a large
 * one is never copied to the heap.
 */
@NullMarked
enum ValueCondition {
  IFEQ,
  IFNE,
  IFDEQ,
  IFDNE;

  private static final ValueCondition[] ALL = values();
  private static final int PIECE = 16 << 10;
  private static final int DIGEST_LENGTH = 16;

  static void bind(Binder binder) {
    binder.bind("digest", ValueCondition::replyDigest);
    binder.bind("delex", ValueCondition::delEx);
    binder.bind("delifeq", ValueCondition::delIfEq);
  }

  /** The condition that argument {@code i} names, or null. */
  static @Nullable ValueCondition at(Args args, int i) {
    for (ValueCondition each : ALL) {
      if (args.is(i, each.name())) {
        return each;
      }
    }
    return null;
  }

  /** Whether the operand can be compared with this entry. If not, writes an error reply. */
  boolean accepts(Execution x, long entry, int operand) {
    if (entry != ABSENT && comparesDigest() && x.args.length(operand) != DIGEST_LENGTH) {
      x.reply.error("ERR must be exactly 16 hexadecimal characters");
      return false;
    }
    return true;
  }

  /** Whether the condition holds for an entry. A missing key differs from every value. */
  boolean holds(Execution x, long entry, int operand) {
    boolean isEqual =
        entry != ABSENT
            && (comparesDigest()
                ? digest(x, entry).equalsIgnoreCase(x.args.text(operand))
                : hasValue(x, entry, operand));
    return isEqual == (this == IFEQ || this == IFDEQ);
  }

  private boolean comparesDigest() {
    return this == IFDEQ || this == IFDNE;
  }

  private static boolean hasValue(Execution x, long entry, int operand) {
    int length = x.keyspace.valueLength(entry);
    boolean isEqual = length == x.args.length(operand);
    byte[] piece = x.scratch.bytes(Math.min(length, PIECE));
    for (int from = 0; isEqual && from < length; from += PIECE) {
      int size = Math.min(PIECE, length - from);
      int at = x.args.offset(operand) + from;
      x.keyspace.readValue(entry, from, piece, 0, size);
      isEqual = Arrays.equals(piece, 0, size, x.args.array(), at, at + size);
    }
    return isEqual;
  }

  /**
   * The value's 64-bit XXH3 hash in hexadecimal. The algorithm is fixed, because clients compute
   * the same hash.
   */
  private static String digest(Execution x, long entry) {
    int length = x.keyspace.valueLength(entry);
    byte[] piece = x.scratch.bytes(Math.min(length, PIECE));
    HashStream64 hash = Hashing.xxh3_64().hashStream();
    for (int from = 0; from < length; from += PIECE) {
      int size = Math.min(PIECE, length - from);
      x.keyspace.readValue(entry, from, piece, 0, size);
      hash.putBytes(piece, 0, size);
    }
    return HexFormat.of().toHexDigits(hash.getAsLong());
  }

  private static void replyDigest(Execution x) {
    long entry = x.use(0, STRING);
    if (entry == ABSENT) {
      x.reply.nil();
    } else if (entry != WRONG_TYPE) {
      x.reply.bulk(digest(x, entry));
    }
  }

  private static void delEx(Execution x) {
    if (x.args.count() != 1 && x.args.count() != 3) {
      x.reply.error(CommandErrors.wrongArity(x.spec()));
      return;
    }
    long entry = x.use(0);
    if (entry == ABSENT || x.args.count() == 1) {
      delete(x, entry, entry != ABSENT);
      return;
    }
    ValueCondition condition = at(x.args, 1);
    if (x.keyspace.type(entry) != STRING) {
      x.reply.error("ERR Key should be of string type if conditions are specified");
    } else if (condition == null) {
      x.reply.error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
    } else if (condition.accepts(x, entry, 2)) {
      delete(x, entry, condition.holds(x, entry, 2));
    }
  }

  private static void delIfEq(Execution x) {
    long entry = x.use(0, STRING);
    if (entry != WRONG_TYPE) {
      delete(x, entry, IFEQ.holds(x, entry, 1));
    }
  }

  private static void delete(Execution x, long entry, boolean deletes) {
    if (deletes) {
      x.changes.remove(0, entry);
    }
    x.reply.integer(deletes ? 1 : 0);
  }
}
