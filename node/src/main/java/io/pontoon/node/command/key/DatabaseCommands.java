package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.KeyspaceSizes;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.PrivateKeyspaceSizes;
import io.pontoon.node.store.index.EntryVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Numbered databases as a whole: DBSIZE, FLUSHALL, FLUSHDB, SWAPDB, each over this group's keys
 * alone.
 */
public final class DatabaseCommands {
  private static final int FLUSHED_AT_ONCE = 1024;
  private static final byte[] CATALOG = CatalogKey.name();
  private static final byte[] SEARCH = SearchKey.name();

  private DatabaseCommands() {}

  public static void bind(Binder binder, CommandTable table) {
    binder.bind("dbsize", x -> x.reply.integer(x.keyspace.databases().size(x.database())));
    binder.bind("flushall", x -> flush(x, true));
    binder.bind("flushdb", DatabaseCommands::flushDatabase);
    binder.bind("swapdb", DatabaseCommands::swap);
    binder.bind(table.internal("keyspace"), DatabaseCommands::sizes);
    binder.bind(table.internal("key_sizes"), KeySizes::count);
    binder.bind(table.internal("private_sizes"), DatabaseCommands::privateSizes);
  }

  private static boolean isWay(Execution x) {
    return x.args.count() == 1 && (x.args.is(0, "ASYNC") || x.args.is(0, "SYNC"));
  }

  /** ASYNC and SYNC are the same: the store drops its keys at once either way. */
  private static void flush(Execution x, boolean dropsIndexes) {
    if (x.args.count() > 0 && !isWay(x)) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    x.changes.removingAll(false);
    byte[] catalog = catalog(x, CATALOG);
    byte[] search = catalog(x, SEARCH);
    if (x.keyspace.journals().isUndoable()) {
      x.keyspace.journals().flush(() -> removeEach(x, x.scratch::addFound));
    } else {
      count(x, x.keyspace.size());
      x.keyspace.clear();
    }
    if (catalog != null) {
      x.keyspace.putString(
          CATALOG, 0, CATALOG.length, catalog, 0, catalog.length, Keyspace.NO_EXPIRY);
    }
    if (search != null) {
      x.keyspace.putString(SEARCH, 0, SEARCH.length, search, 0, search.length, Keyspace.NO_EXPIRY);
    }
    if (dropsIndexes) {
      dropIndexes(x);
    }
    x.reply.ok();
  }

  /** As in Redis, the search indexes end with the keys of database 0. */
  private static void dropIndexes(Execution x) {
    byte[] search = catalog(x, SEARCH);
    if (search != null && SearchKey.indexesAt(search) < search.length) {
      byte[] next = SearchKey.flushed(search);
      x.keyspace.putString(SEARCH, 0, SEARCH.length, next, 0, next.length, Keyspace.NO_EXPIRY);
      x.changes.changed(SEARCH);
    }
    if (!x.keyspace.journals().isUndoable()) {
      x.settings().indexes().dropAll();
    } else if (x.keyspace.journals().spansEntries()) {
      x.settings().indexes().dropAtCommit();
    }
  }

  /**
   * The value of a catalog's key, which outlives a flush; null when this group does not have it.
   */
  private static byte[] catalog(Execution x, byte[] name) {
    long entry = find(x, name);
    int slot = x.keyspace.rules().slot(name);
    if (entry == ABSENT || x.keyspace.hidden().next(slot) == slot) {
      return null;
    }
    byte[] value = new byte[x.keyspace.valueLength(entry)];
    x.keyspace.readValue(entry, 0, value, 0, value.length);
    return value;
  }

  /**
   * The keys of one database, one by one where others have keys too: as long as Redis's own takes.
   */
  private static void flushDatabase(Execution x) {
    long keys =
        x.keyspace.size()
            - (catalog(x, CATALOG) == null ? 0 : 1)
            - (catalog(x, SEARCH) == null ? 0 : 1);
    if (keys == x.keyspace.databases().size(x.database()) || x.args.count() > 0 && !isWay(x)) {
      flush(x, x.database() == 0);
      return;
    }
    if (x.database() == 0) {
      dropIndexes(x);
    }
    if (x.keyspace.databases().size(x.database()) == 0) {
      x.reply.ok(); // and the others need not be looked at
      return;
    }
    x.changes.removingAll(true);
    x.keyspace.journals().flush(() -> removeEach(x, entry -> addOwn(x, entry)));
    x.reply.ok();
  }

  /** Removes the entries that {@code finder} adds to those found. */
  private static void removeEach(Execution x, EntryVisitor finder) {
    x.announceElements(x.keyspace.size());
    count(x, Work.of(0, x.keyspace.size()));
    x.scratch.forgetFound();
    for (long cursor = 0; ; ) {
      cursor = x.keyspace.walk().scan(cursor, FLUSHED_AT_ONCE, finder);
      for (int i = 0; i < x.scratch.foundCount(); i++) {
        // Removing one entry moves no other: these handles stay good.
        x.keyspace.remove(x.scratch.found(i));
      }
      x.keyspace.effort().report(Work.of(0, x.scratch.foundCount()));
      x.scratch.forgetFound();
      if (cursor == 0) {
        break;
      }
    }
  }

  /** A write without keys counts only what it states: its path through the store may differ. */
  private static void count(Execution x, long steps) {
    if (x.settings().countsAllWork()) {
      x.work().addExcess(steps);
    }
  }

  private static void addOwn(Execution x, long entry) {
    if (x.keyspace.databases().of(entry) == x.database()) {
      x.scratch.addFound(entry);
    }
  }

  /** For INFO: of each database how many keys it has, and how many of them expire. */
  private static void sizes(Execution x) {
    long[] hashes = x.args.count() > 0 ? x.keyspace.databases().withExpiringFields() : new long[0];
    x.reply.array(2 * Database.COUNT + hashes.length);
    for (int database = 0; database < Database.COUNT; database++) {
      x.reply.integer(x.keyspace.databases().size(database));
      x.reply.integer(x.keyspace.databases().expiring(database));
    }
    Arrays.stream(hashes).forEach(x.reply::integer);
  }

  /**
   * Why the commands that {@code x} holds cannot be carried out later, when it must not fail any
   * more; null when they can.
   */
  public static String refusal(Execution x, CompoundCommand compound) {
    if (x.settings().extendedCommands()) {
      return null;
    }
    Args args = new Args();
    for (int i = compound.firstCommand(x.args); i < x.args.count(); i++) {
      if (compound.command(x.args, i).across() == Across.SWAP) {
        int at = x.args.offset(i);
        CommandCodec.readArgs(x.args.array(), at, at + x.args.length(i), args);
        long keys = 0;
        for (int index = 0; index < args.count(); index++) {
          String number = args.text(index);
          keys +=
              Database.isNumber(number) ? x.keyspace.databases().size(Integer.parseInt(number)) : 0;
        }
        if (keys > x.limits.elementsMax()) {
          return "ERR SWAPDB would have to rename more than "
              + x.limits.elementsMax()
              + " keys in one shard group; not executed";
        }
      }
    }
    return null;
  }

  private static void swap(Execution x) {
    if (!isIndex(x, 0, "ERR invalid first DB index")) {
      return;
    }
    long one = x.parser.number;
    if (!isIndex(x, 1, "ERR invalid second DB index")) {
      return;
    }
    long other = x.parser.number;
    if (Math.min(one, other) < 0 || Math.max(one, other) >= Database.COUNT) {
      x.reply.error("ERR DB index is out of range");
      return;
    }
    if (one != other) {
      x.changes.swapping((int) one, (int) other);
      if (x.settings().extendedCommands()) {
        x.keyspace.databases().swap((int) one, (int) other);
      } else {
        renameAll(x, (int) one, (int) other);
      }
    }
    x.reply.ok();
  }

  /** SWAPDB before cluster version 6, whose snapshots cannot hold a swap. */
  private static void renameAll(Execution x, int one, int other) {
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      if (x.keyspace.walk().slotSize(slot) > 0) {
        swap(x, slot, one, other);
      }
    }
  }

  private static boolean isIndex(Execution x, int i, String error) {
    if (!x.parser.isInteger(i, Long.MIN_VALUE, error)) {
      return false;
    }
    if (x.parser.number != (int) x.parser.number) {
      x.reply.error(error);
      return false;
    }
    return true;
  }

  /** A key has the same slot in all databases. */
  private static void swap(Execution x, int slot, int one, int other) {
    Keyspace keyspace = x.keyspace;
    Set<ByteBuffer> ofOne = new LinkedHashSet<>();
    List<byte[]> ofOther = new ArrayList<>();
    for (long cursor = 0; ; ) {
      cursor =
          keyspace
              .walk()
              .scanSlot(
                  slot,
                  cursor,
                  FLUSHED_AT_ONCE,
                  entry -> {
                    int database = keyspace.databases().of(entry);
                    byte[] name = new byte[keyspace.keyLength(entry)];
                    keyspace.readKey(entry, name, 0);
                    if (database == one) {
                      ofOne.add(ByteBuffer.wrap(name));
                    } else if (database == other) {
                      ofOther.add(name);
                    }
                  });
      if (cursor == 0) {
        break;
      }
    }
    for (byte[] name : ofOther) {
      byte[] target = Database.renamed(one, name, 0, name.length);
      if (ofOne.remove(ByteBuffer.wrap(target))) {
        byte[] aside = target;
        do {
          aside = Database.named(1, aside);
        } while (find(x, aside) != ABSENT);
        rename(x, target, aside);
        rename(x, name, target);
        rename(x, aside, name);
      } else {
        rename(x, name, target);
      }
    }
    for (ByteBuffer name : ofOne) {
      rename(x, name.array(), Database.renamed(other, name.array(), 0, name.limit()));
    }
  }

  /** Also one whose time is up. */
  private static long find(Execution x, byte[] name) {
    return x.keyspace.find(name, 0, name.length, Long.MIN_VALUE);
  }

  private static void rename(Execution x, byte[] name, byte[] to) {
    x.keyspace.copies().rename(find(x, name), to, 0, to.length, x.seed);
  }

  /** Replies as {@link KeyspaceSizes} describes. */
  private static void privateSizes(Execution x) {
    boolean isDetailed = x.args.text(0).equals(KeyspaceSizes.DETAILED);
    List<String> names =
        IntStream.range(isDetailed ? 1 : 0, x.args.count()).mapToObj(x.args::text).toList();
    PrivateKeyspaceSizes sizes = x.keyspace.privateSizes();
    sizes.refresh(x.keyspace, names);
    Map<String, IndexDefinitions.Usage> indexes = x.settings().indexes().usageByKeyspace();
    x.reply.array(
        (isDetailed ? KeyspaceSizes.ALL_FIGURES : KeyspaceSizes.BASIC_FIGURES) * names.size());
    for (String name : names) {
      IndexDefinitions.Usage ofIndexes = indexes.getOrDefault(name, IndexDefinitions.Usage.NONE);
      x.reply.integer(sizes.bytes(name) + ofIndexes.bytes());
      x.reply.integer(sizes.isComplete(name) ? 0 : 1);
      if (isDetailed) {
        x.reply.integer(ofIndexes.pending());
        x.reply.integer(sizes.largest(name));
        x.reply.integer(ofIndexes.count());
      }
    }
  }
}
