package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.string.StringType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.KeyUse;
import java.util.Locale;

/**
 * OBJECT and MEMORY USAGE: what Redis would say about a value, derived from its bytes alone. Where
 * Redis remembers how a value came about (an appended string stays {@code raw}) the answers differ.
 */
public final class ObjectCommands {
  private static final int KEY = 1; // argument 0 is the subcommand

  /** Redis's default. */
  private static final int SAMPLES = 5;

  /** A few large pages can hold much of a value, and a small sample would miss or overrate them. */
  private static final int SAMPLED_PAGES_MIN = 256;

  private static final int DUMPED_MAX = 1 << 20;
  private static final int LRU_CLOCK_SECONDS = 1 << 24;
  private static final int SHARED_INTEGERS = 10_000;
  private static final String SWITCHING =
      " not tracked. Please note that when switching between policies at runtime LRU and LFU data"
          + " will take some time to adjust.";
  private static final String NO_FREQUENCY =
      "ERR An LFU maxmemory policy is not selected, access frequency" + SWITCHING;
  private static final String NO_IDLE_TIME =
      "ERR An LFU maxmemory policy is selected, idle time" + SWITCHING;

  private ObjectCommands() {}

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(table.internal("debug_object"), ObjectCommands::debug);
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
    } else {
      x.reply.bulk(encoding(x, entry));
    }
  }

  private static String encoding(Execution x, long entry) {
    return DataTypes.of(x.keyspace, entry).encoding(x, entry);
  }

  /** DEBUG OBJECT. Of a large value the memory that it takes stands for its dumped length. */
  private static void debug(Execution x) {
    long entry = x.find(0);
    if (entry == ABSENT) {
      x.reply.error("ERR no such key");
      return;
    }
    ValueWriter dump = new ValueWriter(256);
    DumpOutput to =
        new DumpOutput(x.keyspace, dump, x.unixAhead(), more -> dump.length() + more <= DUMPED_MAX);
    boolean whole = DataTypes.of(x.keyspace, entry).dump(entry, to);
    KeyUse use = x.keyspace.use();
    long idle = use.counts() ? 0 : use.certainIdleSeconds(entry, x.args.bytes(0), x.now);
    x.reply.simple(
        String.format(
            Locale.ROOT,
            "Value at:0x0 refcount:1 encoding:%s serializedlength:%d lru:%d lru_seconds_idle:%d",
            encoding(x, entry),
            whole ? dump.length() - 1 : x.keyspace.memory().usedBytes(entry, SAMPLES),
            (x.toUnix(x.now) / 1000 - idle) % LRU_CLOCK_SECONDS,
            idle));
    x.result.repliedAtRandom();
  }

  /** Redis shares the objects of small whole numbers and counts them without end. */
  private static void refCount(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else {
      boolean shared =
          StringType.isInteger(x, entry)
              && x.parser.number >= 0
              && x.parser.number < SHARED_INTEGERS;
      x.reply.integer(shared ? Integer.MAX_VALUE : 1);
    }
  }

  /** Of the replica that answers: use is not replicated, since reads are not. */
  private static void idleTime(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else if (x.keyspace.use().counts()) {
      x.result.replicaSpecificError(NO_IDLE_TIME);
    } else {
      x.result.replicaSpecificInteger(
          x.keyspace.use().certainIdleSeconds(entry, x.args.bytes(KEY), x.now));
    }
  }

  private static void frequency(Execution x) {
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else if (x.keyspace.use().counts()) {
      x.result.replicaSpecificInteger(
          x.keyspace.use().certainFrequency(entry, x.args.bytes(KEY), x.now));
    } else {
      x.result.replicaSpecificError(NO_FREQUENCY);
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
      if (!x.parser.integer(i + 1)) {
        return;
      }
      if (x.parser.number < 0) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      samples = x.parser.number;
    }
    long entry = x.find(KEY);
    if (entry == ABSENT) {
      x.reply.nil();
    } else {
      boolean needsMore = samples > 0 && x.settings().followsVersion10();
      long pages = needsMore ? Math.max(samples, SAMPLED_PAGES_MIN) : samples;
      x.reply.integer(x.keyspace.memory().usedBytes(entry, pages));
    }
  }
}
