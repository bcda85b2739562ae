package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.Glob;
import io.pontoon.common.command.wire.GroupCursor;
import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.CollectionScan;
import io.pontoon.node.store.encoding.Numbers;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which keys there are: KEYS, SCAN, RANDOMKEY, each over this group alone; the router puts the
 * groups together.
 */
public final class ScanCommands {

  private static final long CURSOR_MASK = (1L << GroupCursor.BITS) - 1;

  private ScanCommands() {}

  public static void bind(Binder binder) {
    binder.bind("keys", ScanCommands::keys);
    binder.bind("scan", ScanCommands::scan);
    binder.bind("randomkey", ScanCommands::randomKey);
  }

  private static void keys(Execution x) {
    x.scratch.forgetFound();
    int pattern = CollectionScan.isStar(x.args, 0) ? -1 : 0;
    for (long cursor = 0; ; ) {
      cursor =
          x.keyspace
              .walk()
              .scan(cursor, CollectionScan.COUNT_MAX, entry -> addIfWanted(x, entry, pattern));
      if (cursor == 0) {
        break;
      }
    }
    if (x.script.reachesAllKeys()) {
      sortFound(x);
    } else {
      x.result.repliedInAnyOrder();
    }
    x.result.foundKeys();
  }

  /** A script must see the same order on all replicas. */
  private static void sortFound(Execution x) {
    Map<byte[], Long> byName = new TreeMap<>(Arrays::compareUnsigned);
    for (int i = 0; i < x.scratch.foundCount(); i++) {
      long entry = x.scratch.found(i);
      byte[] name = new byte[x.keyspace.keyLength(entry)];
      x.keyspace.readKey(entry, name, 0);
      byName.put(name, entry);
    }
    x.scratch.forgetFound();
    byName.values().forEach(x.scratch::addFound);
  }

  private static void scan(Execution x) {
    ScanRange range = ScanRange.parse(x.args.text(0));
    if (range == null && !CollectionScan.isCursor(x, 0)) {
      return;
    }
    long cursor = x.parser.number & CURSOR_MASK;
    long count = CollectionScan.COUNT_DEFAULT;
    int pattern = -1;
    int type = -1;
    Args args = x.args;
    for (int i = 1; i < args.count(); i += 2) {
      boolean more = i + 1 < args.count();
      if (more && args.is(i, "COUNT")) {
        if (!x.parser.integer(i + 1)) {
          return;
        }
        count = x.parser.number;
        if (count < 1) {
          x.reply.error(Errors.SYNTAX);
          return;
        }
      } else if (more && args.is(i, "MATCH")) {
        pattern = CollectionScan.isStar(args, i + 1) ? -1 : i + 1;
      } else if (more && args.is(i, "TYPE")) {
        type = i + 1;
      } else {
        x.reply.error(Errors.SYNTAX);
        return;
      }
    }
    ScanPage page = page(x, pattern, type);
    int most = (int) Math.min(count, CollectionScan.COUNT_MAX);
    reply(x, range == null ? page.walk(cursor, most) : page.walk(range, most));
  }

  private static ScanPage page(Execution x, int pattern, int type) {
    x.scratch.forgetFound();
    String wantedType = type < 0 ? null : x.args.text(type);
    return new ScanPage(
        x,
        entry -> {
          if (wantedType == null
              || DataTypes.of(x.keyspace, entry).name().equalsIgnoreCase(wantedType)) {
            addIfWanted(x, entry, pattern);
          }
        });
  }

  private static void reply(Execution x, long next) {
    x.reply.array(2);
    byte[] digits = x.scratch.bytes(Numbers.DIGITS_MAX);
    x.reply.bulk(digits, 0, Numbers.write(next, digits, 0));
    x.result.foundKeys();
    x.result.repliedAtRandom();
  }

  /** {@code pattern}: the argument that holds it, or -1 for all keys. */
  private static void addIfWanted(Execution x, long entry, int pattern) {
    x.spend(Work.STEPS_OF_VISIT);
    if (x.keyspace.databases().of(entry) != x.database()
        || !x.keyspace.expiry().isAlive(entry, x.now)) {
      return;
    }
    if (pattern >= 0) {
      int length = x.keyspace.keyLength(entry);
      byte[] key = x.scratch.bytes(length);
      x.keyspace.readKey(entry, key, 0);
      int prefix = Database.prefixLength(key, 0, length);
      if (!Glob.matches(x.args, pattern, key, prefix, length - prefix, x::spend)) {
        return;
      }
    }
    x.scratch.addFound(entry);
  }

  private static void randomKey(Execution x) {
    long entry = x.keyspace.walk().pick(x.database(), x.seed, x.now);
    if (entry == ABSENT) {
      x.reply.nil();
    } else {
      x.result.key(entry);
    }
    x.result.repliedAtRandom();
  }
}
