package io.pontoon.node.command;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Numbers;
import io.pontoon.node.store.ValueType;

/**
 * OBJECT and MEMORY USAGE: what Redis would say about a value, derived from its bytes alone. Where
 * Redis remembers how a value came about (an appended string stays {@code raw}) the answers differ.
 */
final class ObjectCommands {
  private static final int KEY = 1; // argument 0 is the subcommand
  private static final int EMBEDDED_MAX = 44;

  /** Redis's default. */
  private static final int SAMPLES = 5;

  private static final int SHARED_INTEGERS = 10_000;
  private static final String SWITCHING =
      " not tracked. Please note that when switching between policies at runtime LRU and LFU data"
          + " will take some time to adjust.";
  private static final String NO_FREQUENCY =
      "ERR An LFU maxmemory policy is not selected, access frequency" + SWITCHING;
  private static final String NO_IDLE_TIME =
      "ERR An LFU maxmemory policy is selected, idle time" + SWITCHING;

  private ObjectCommands() {}

  static void bind(Commands.Binder binder) {
    binder.bind("object|encoding", ObjectCommands::encoding);
    binder.bind("object|refcount", ObjectCommands::refCount);
    binder.bind("object|idletime", ObjectCommands::idleTime);
    binder.bind("object|freq", ObjectCommands::frequency);
    binder.bind("memory|usage", ObjectCommands::memoryUsage);
  }

  private static void encoding(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else if (x.keyspace.type(entry) == ValueType.HASH) {
      Hashes hashes = x.keyspace.hashes();
      String listpack = hashes.hasExpiry(entry) ? "listpackex" : "listpack";
      x.reply.bulk(hashes.isListpack(entry) ? listpack : "hashtable");
    } else if (x.keyspace.type(entry) == ValueType.LIST) {
      x.reply.bulk(ListEncoding.isListpack(x, entry) ? "listpack" : "quicklist");
    } else if (x.keyspace.type(entry) == ValueType.SORTED_SET) {
      x.reply.bulk(x.keyspace.sortedSets().isListpack(entry) ? "listpack" : "skiplist");
    } else if (x.keyspace.type(entry) == ValueType.SET) {
      x.reply.bulk(x.keyspace.sets().encoding(entry));
    } else if (x.keyspace.type(entry) == ValueType.STREAM) {
      x.reply.bulk("stream");
    } else if (isInteger(x, entry)) {
      x.reply.bulk("int");
    } else {
      x.reply.bulk(x.keyspace.valueLength(entry) <= EMBEDDED_MAX ? "embstr" : "raw");
    }
  }

  /** Redis shares the objects of small whole numbers and counts them without end. */
  private static void refCount(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else {
      boolean shared = isInteger(x, entry) && x.number >= 0 && x.number < SHARED_INTEGERS;
      x.reply.integer(shared ? Integer.MAX_VALUE : 1);
    }
  }

  /** Of the replica that answers: use is not replicated, since reads are not. */
  private static void idleTime(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else if (x.keyspace.countsUse()) {
      x.failOwn(NO_IDLE_TIME);
    } else {
      x.replyOwn(x.keyspace.idleSeconds(entry, x.now));
    }
  }

  private static void frequency(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else if (x.keyspace.countsUse()) {
      x.replyOwn(x.keyspace.frequency(entry, x.now));
    } else {
      x.failOwn(NO_FREQUENCY);
    }
  }

  /** MEMORY USAGE key [SAMPLES count]. */
  private static void memoryUsage(Execution x) {
    long samples = SAMPLES;
    for (int i = KEY + 1; i < x.args.count(); i += 2) {
      if (!x.args.is(i, "SAMPLES") || i + 1 == x.args.count()) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      if (!x.integer(i + 1)) {
        return;
      }
      if (x.number < 0) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      samples = x.number;
    }
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else {
      x.reply.integer(x.keyspace.usedBytes(entry, samples));
    }
  }

  /** The number is in {@link Execution#number} then. */
  private static boolean isInteger(Execution x, long entry) {
    int length = x.keyspace.valueLength(entry);
    if (length > Numbers.DIGITS_MAX || x.keyspace.type(entry) != ValueType.STRING) {
      return false;
    }
    byte[] digits = x.scratch(Numbers.DIGITS_MAX);
    x.keyspace.readValue(entry, 0, digits, 0, length);
    x.number = Numbers.parse(digits, 0, length);
    return Numbers.isNumber(digits, 0, length);
  }
}
