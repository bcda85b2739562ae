package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.WriteSize;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Estimates what a write will add, and refuses it if its log entry states too little room. {@link
 * GrowthLimit} measures the writes that pass.
 *
 * <p>The size of an entry bounds what most commands add. The others copy a value or pad a string,
 * and the values that they name bound what they add.
 */
@NullMarked
public final class DiskCheck {
  /** What a write may copy or pad even on a full disk; the disk's reserve covers it. */
  public static final long SMALL_BYTES = 1 << 20;

  private static final long STRING_BYTES_MAX = 512 << 20;

  /** More than any disk holds, and small enough for sums not to overflow. */
  private static final long COPIED_BYTES_MAX = 1L << 44;

  private static final int SAMPLED_PAGES = 256;
  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);

  /** The rows that rename a key. A large value is copied if its slot changes. */
  private static final BitSet RENAMES = rows("rename", "renamenx", "move");

  private static final BitSet PADS = rows("setrange", "setbit", "bitfield");

  /** The rows whose result is at least as large as their largest source. */
  private static final BitSet UNIONS = rows("copy", "sunionstore", "zunionstore", "bitop");

  private static final int MOVE = TABLE.find("move").id();
  private static final int SORT = TABLE.find("sort").id();

  /** About how much larger a sorted set is than a set of the same small integers. */
  private static final int ENCODING_FACTOR = 32;

  /** What a script may write regardless of the room, so that it can move data on a full disk. */
  private static final long MOVED_BYTES = 64 << 20;

  private final Keyspace keyspace;

  private enum Estimate {
    LEAST,
    MOST,
    /** The most, without the rows that select from their sources. Apply measures those. */
    UNMEASURED
  }

  private final Estimate estimate;

  /** The sizes that the earlier commands of a transaction may give their keys. */
  private final Map<ByteBuffer, Long> sizes = new LinkedHashMap<>();

  private DiskCheck(Keyspace keyspace, Estimate estimate) {
    this.estimate = estimate;
    this.keyspace = keyspace;
  }

  private static BitSet rows(String... names) {
    BitSet ids = new BitSet();
    Arrays.stream(names).forEach(name -> ids.set(TABLE.find(name).id()));
    return ids;
  }

  /** Whether the current entry has no room for a command, or for a script's first write. */
  public static boolean refuses(Execution x, CommandSpec spec, Args args) {
    long room = x.settings().growth().room().disk();
    if (room == Long.MAX_VALUE || !spec.isWrite()) {
      return false;
    }
    return (room == 0 && DiskEffect.of(spec, args) == DiskEffect.ADDS)
        || exceedsRoom(x, estimate(Estimate.UNMEASURED, x.keyspace, spec, args));
  }

  /** Whether one write of the current entry may not add so many bytes beyond its own size. */
  public static boolean exceedsRoom(Execution x, long bytes) {
    return bytes > Math.max(x.settings().growth().room().disk(), SMALL_BYTES);
  }

  /** About the most that a script's call adds. Its arguments count, because no entry holds them. */
  public static long addedByCall(Execution x, CommandSpec spec, Args args) {
    if (x.settings().growth().room().disk() == Long.MAX_VALUE || !spec.isWrite()) {
      return 0;
    }
    long own = DiskEffect.of(spec, args) == DiskEffect.ADDS ? CommandCodec.sizeBound(args) : 0;
    return own + estimate(Estimate.UNMEASURED, x.keyspace, spec, args);
  }

  /** About the most that a command adds beyond its arguments. It is the same on all replicas. */
  public static long addedBytes(Keyspace keyspace, CommandSpec spec, Args args) {
    return estimate(Estimate.MOST, keyspace, spec, args);
  }

  /** As {@link #addedBytes}, but the least. An intersection or a renaming may add nothing. */
  public static long leastAddedBytes(Keyspace keyspace, CommandSpec spec, Args args) {
    return estimate(Estimate.LEAST, keyspace, spec, args);
  }

  private static long estimate(Estimate kind, Keyspace keyspace, CommandSpec spec, Args args) {
    return mayExpand(spec, args) ? new DiskCheck(keyspace, kind).added(spec, args, false) : 0;
  }

  /** Whether a command is sure to add more than the memory of the group's nodes can hold. */
  public static boolean exceedsMemory(Execution x, CommandSpec spec, Args args) {
    long room = x.settings().growth().room().memory();
    return room != Long.MAX_VALUE
        && spec.isWrite()
        && leastAddedBytes(x.keyspace, spec, args) > room;
  }

  /** What a command that {@link #expands} is sure to add, if it is executed now. */
  static long certainBytes(Keyspace keyspace, CommandSpec spec, Args args) {
    boolean renames = RENAMES.get(spec.id()) && spec.id() != MOVE;
    return estimate(renames ? Estimate.MOST : Estimate.LEAST, keyspace, spec, args);
  }

  /**
   * Whether a transaction may add more than its entry has room for. The estimate of {@link
   * #addedBytes} leaves out a change of encoding, the data of the transaction's own writes, and the
   * keys that SORT reads by patterns.
   */
  public static boolean mayOutgrowRoom(Execution x) {
    GrowthLimit limit = x.settings().growth();
    if (limit.room().whole() == Long.MAX_VALUE || !x.spec().isWrite()) {
      return false;
    }
    long copies = 0;
    for (int i = COMPOUND.firstCommand(x.args); i < x.args.count(); i++) {
      CommandSpec row = COMPOUND.command(x.args, i);
      if (row.id() == SORT) {
        return true;
      }
      copies += expands(row) && !PADS.get(row.id()) ? 1 : 0;
    }
    if (copies == 0) {
      return false;
    }
    long bytes = addedBytes(x.keyspace, x.spec(), x.args) + copies * CommandCodec.sizeBound(x.args);
    return !limit.fits(Math.min(bytes, COPIED_BYTES_MAX) * ENCODING_FACTOR);
  }

  /** Whether scripts may write so many bytes, although the cold files keep what they replace. */
  public static boolean mayRewrite(long bytes, GrowthRoom room) {
    return bytes <= Math.max(room.disk(), MOVED_BYTES);
  }

  private static boolean mayExpand(CommandSpec spec, Args args) {
    if (!spec.isInternal() || !COMPOUND.is(spec)) {
      return expands(spec);
    }
    for (int i = COMPOUND.firstCommand(args); i < args.count(); i++) {
      CommandSpec row = COMPOUND.command(args, i);
      if (expands(row) || COMPOUND.isTransaction(row)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a row copies or pads a value. */
  public static boolean expands(CommandSpec spec) {
    return RENAMES.get(spec.id()) || PADS.get(spec.id()) || spec.has(Trait.COPIES);
  }

  private long added(CommandSpec spec, Args args, boolean isNested) {
    if (COMPOUND.is(spec)) {
      long sum = 0;
      for (int i = COMPOUND.firstCommand(args); i < args.count(); i++) {
        CommandSpec row = COMPOUND.command(args, i);
        if (expands(row) || COMPOUND.isTransaction(row)) {
          sum += added(row, CompoundCommand.held(args, i), true);
        }
      }
      return sum;
    } else if (!spec.hasKeys() || !spec.accepts(args.count())) {
      return 0;
    } else if (PADS.get(spec.id())) {
      long extent = WriteSize.extent(spec, args);
      if (extent > STRING_BYTES_MAX) {
        return 0; // The command gives its own error.
      }
      long before = size(args, 0);
      sizes.put(key(args, 0), Math.max(before, extent));
      return Math.max(0, extent - before);
    }
    return copied(spec, args, isNested);
  }

  private long copied(CommandSpec spec, Args args, boolean isNested) {
    if (estimate == Estimate.UNMEASURED && !UNIONS.get(spec.id()) && !RENAMES.get(spec.id())) {
      return 0;
    }
    boolean isLeast = estimate == Estimate.LEAST;
    long bytes = 0;
    int destination = -1;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      if (!keys.spec().flags().contains("access")) { // SINTERSTORE's destination lacks "OW".
        destination = keys.index();
      } else if (isLeast) {
        bytes = UNIONS.get(spec.id()) ? Math.max(bytes, size(args, keys.index())) : 0;
      } else {
        bytes = Math.min(bytes + size(args, keys.index()), COPIED_BYTES_MAX);
      }
    }
    if (destination < 0) {
      return RENAMES.get(spec.id()) ? bytes : 0;
    }
    long replaced = isLeast ? Math.min(bytes, size(args, destination)) : 0;
    sizes.put(key(args, destination), bytes);
    return RENAMES.get(spec.id()) && keepsPages(args) && !isNested ? 0 : bytes - replaced;
  }

  private boolean keepsPages(Args args) {
    long entry = find(args, 0);
    return entry != Keyspace.ABSENT
        && Pages.isPaged(keyspace, entry)
        && keyspace.rules().slot(args.bytes(0)) == keyspace.rules().slot(args.bytes(1));
  }

  private long size(Args args, int i) {
    Long expected = sizes.get(key(args, i));
    if (expected != null) {
      return expected;
    }
    long entry = find(args, i);
    return entry == Keyspace.ABSENT ? 0 : keyspace.memory().usedBytes(entry, SAMPLED_PAGES);
  }

  private long find(Args args, int i) {
    return keyspace.findEntry(ValueType.STRING, args.array(), args.offset(i), args.length(i));
  }

  private static ByteBuffer key(Args args, int i) {
    return ByteBuffer.wrap(args.array(), args.offset(i), args.length(i));
  }
}
