package io.pontoon.router.request.state;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.router.audit.PendingCalls;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.scatter.CommandList;
import io.pontoon.router.script.ScriptCatalog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** One client's transaction: the keys that it watches, and the commands queued since MULTI. */
public final class Transaction {
  /** Keys whose change keeps the next transaction from being carried out. */
  public record Watch(long id, List<byte[]> keys) {}

  /** A command that the router carries out itself, after the others. */
  public record Beside(int place, CommandSpec spec, Args args) {}

  /** The queued commands that the audit log records at EXEC; null if there are none. */
  public PendingCalls audited;

  /** What a command that the router carries out takes beside its words. */
  private static final int BESIDE = 128;

  /** Heap for one command of a transaction over several groups, beside its bytes. */
  private static final int COMMAND_COST = 384;

  private boolean open;
  private Map<Integer, Integer> namedRows = Map.of();
  private boolean aborted;
  private int count;

  private boolean ofAllKeys;
  private boolean leavesSlots;
  private boolean hasScripts;

  /** What a SELECT among the commands chose; -1: there was none. */
  private int selected = -1;

  /** Those for the groups of their keys. */
  private CommandList commands = new CommandList();

  private final List<Beside> besides = new ArrayList<>();
  private long besideBytes;

  /** The heap that is reserved for its commands, once they are large, and where. */
  private long heap;

  private LargeLimits limits;

  /** Those that came while its user was restricted, with the keys as the client knows them. */
  private final CommandList asSent = new CommandList();

  /** What its user could do when it was opened. */
  private Permissions permissions;

  private static final byte[] NO_WATCH = {};

  /** Null: no key is watched. */
  private Watch watch;

  private boolean watchOfSeveral;

  /** The watched keys as a set; empty without a watch. */
  private final Set<ByteBuffer> watchedKeys = new HashSet<>(0);

  private long watchedBytes;

  /** Whether a WATCH has failed since the watch began. */
  private boolean watchFailed;

  /** Of its EXEC, when the client numbers its writes; else 0. */
  private long number;

  /** Whether MULTI was called and neither EXEC nor DISCARD since. */
  public boolean isOpen() {
    return open;
  }

  /** Whether this command is queued instead of executed. */
  public boolean queues(CommandSpec spec) {
    return open && !spec.has(Trait.NOT_QUEUED);
  }

  /** The client has named another row than the one that was queued, such as SORT for SORT_RO. */
  public void queuedAs(int queuedId, int namedId) {
    namedRows = new TreeMap<>(namedRows);
    namedRows.put(queuedId, namedId);
  }

  /** Returns and forgets what {@link #queuedAs} was told. */
  public Map<Integer, Integer> takeNamedRows() {
    Map<Integer, Integer> taken = namedRows;
    namedRows = Map.of();
    return taken;
  }

  public void open(Permissions ofUser) {
    namedRows = Map.of();
    open = true;
    permissions = ofUser;
  }

  public Permissions permissions() {
    return permissions;
  }

  public CommandList asSent() {
    return asSent;
  }

  /** Its EXEC, which has come, has this number among the client's writes. */
  public void number(long write) {
    number = write;
  }

  /** The number that {@link #number(long)} has given; 0 for none. */
  public long takeNumber() {
    long taken = number;
    number = 0;
    return taken;
  }

  /** A command was refused, so EXEC will carry out none. */
  public void abort() {
    aborted = open;
    if (heap > 0) {
      dropCommands();
    }
  }

  public boolean isAborted() {
    return aborted;
  }

  /** How many commands are queued; -1 when MULTI was not called. */
  public int queued() {
    return open ? count : -1;
  }

  /**
   * Queues a command for the group of its keys; returns false when there is no room.
   *
   * @param flags of {@link CommandCodec}
   */
  public boolean add(CommandSpec spec, int flags, Args args) {
    boolean fits = commands.addOwn(spec, flags, args);
    count += fits ? 1 : 0;
    ofAllKeys |= spec.isOfAllKeys();
    hasScripts |= ScriptCatalog.isPlanned(spec);
    leavesSlots |= spec.across() == Across.PATTERNS && SortSyntax.leavesSlot(args);
    return fits;
  }

  /** Bytes of the commands that are queued for groups. */
  public int bytes() {
    return commands.length();
  }

  /** Bytes of all queued commands and of the watched keys' names. */
  public long heldBytes() {
    return commands.length() + besideBytes + asSent.length() + watchedBytes;
  }

  /** Reserves heap for commands of so many bytes in all; returns the error when there is none. */
  public String reserve(LargeLimits from, long bytes) {
    long needed = LargeLimits.COPIES * bytes + (long) COMMAND_COST * count;
    if (bytes <= from.largeFrom() || needed <= heap) {
      return null;
    }
    long more = Math.max(needed - heap, from.largeFrom());
    if (!from.take(more)) {
      return from.refusal(heap + more);
    }
    limits = from;
    heap += more;
    return null;
  }

  public long heap() {
    return heap;
  }

  /** Returns the reserved heap, which the caller must give back. */
  public long takeHeap() {
    long taken = heap;
    heap = 0;
    return taken;
  }

  private void dropCommands() {
    commands.clear();
    asSent.clear();
    if (heap > 0) {
      limits.giveBack(takeHeap());
    }
  }

  public boolean hasScripts() {
    return hasScripts;
  }

  /** Whether a command concerns all keys. */
  public boolean isOfAllKeys() {
    return ofAllKeys;
  }

  /** Whether a command may need keys of other slots than those that it names (SORT). */
  public boolean leavesSlots() {
    return leavesSlots;
  }

  /** The database for the next command, when the client has selected this one. */
  public int database(int ofClient) {
    return selected >= 0 ? selected : ofClient;
  }

  /** A SELECT was queued: it counts for the commands behind it. */
  public void select(int database) {
    selected = database;
  }

  /**
   * Queues a command that is carried out after those for the group; returns false when there is no
   * room.
   */
  public boolean addBeside(CommandSpec spec, Args args) {
    besideBytes += BESIDE + CommandCodec.sizeBound(args);
    if (besideBytes > ClientBatch.COMMAND_MAX) {
      return false;
    }
    besides.add(new Beside(count++, spec, args.copy()));
    return true;
  }

  /**
   * Moves each TIME and PUBLISH to its place among scripts, which may read the same clock and
   * publish too. Returns false when there is no room.
   *
   * @param asIfScripted whether it is to travel like a transaction with scripts in any case
   */
  public boolean placeAmongScripts(boolean asIfScripted) {
    hasScripts |= asIfScripted;
    if (!hasScripts || besides.isEmpty()) {
      return true;
    }
    CommandList all = new CommandList();
    boolean fits = true;
    int copied = 0;
    for (int i = 0; i < besides.size(); i++) {
      Beside beside = besides.get(i);
      if (belongsAmongScripts(beside)) {
        all.addAll(commands, copied, beside.place - i);
        copied = beside.place - i;
        fits &= all.add(beside.spec, 0, beside.args);
      }
    }
    all.addAll(commands, copied, commands.count());
    commands = all;
    besides.removeIf(Transaction::belongsAmongScripts);
    return fits;
  }

  private static boolean belongsAmongScripts(Beside beside) {
    return beside.spec.has(Trait.READS_CLOCK) || Publications.takes(beside.spec);
  }

  public List<Beside> besides() {
    return besides;
  }

  /** Whether the group of its keys has anything to do. */
  public boolean asksGroup() {
    return commands.count() > 0 || watch != null;
  }

  /** Whether it needs a place in the log. */
  public boolean writes() {
    return commands.writes() || hasScripts || watch != null;
  }

  /**
   * Notes further keys as watched.
   *
   * @param id for a watch that begins with them
   */
  public void watch(long id, Args args) {
    if (watch == null) {
      watch = new Watch(id, new ArrayList<>());
    }
    for (int i = 0; i < args.count(); i++) {
      // A key that is watched again keeps its first watch, which may have seen a change.
      byte[] key = args.bytes(i);
      if (watchedKeys.add(ByteBuffer.wrap(key))) {
        watch.keys.add(key);
        watchedBytes += key.length;
      }
    }
  }

  /** The watched keys are in several groups, or were. */
  public void watchesSeveral() {
    watchOfSeveral = true;
  }

  /** A WATCH of this watch has failed. Its keys may be watched only later, or never. */
  public void watchFailed(Watch failed) {
    watchFailed |= watch != null && watch.id == failed.id;
  }

  public int watchedCount() {
    return watchedKeys.size();
  }

  /** The bytes of the watched keys' names. */
  public long watchedBytes() {
    return watchedBytes;
  }

  public boolean isWatchFailed() {
    return watchFailed;
  }

  public boolean isWatchOfSeveral() {
    return watchOfSeveral;
  }

  /** Null when no key is watched. */
  public Watch watch() {
    return watch;
  }

  /** Fills {@code into} with all of it as one command; {@code compound} knows their rows. */
  public void write(CompoundCommand compound, Args into) {
    if (watch == null) {
      commands.write(compound, NO_WATCH, List.of(), into);
    } else {
      byte[] id = ByteBuffer.allocate(CompoundCommand.WATCH_ID).putLong(watch.id).array();
      commands.write(compound, id, watch.keys, into);
    }
  }

  /** Forgets the commands, as EXEC and DISCARD do. */
  public void close() {
    audited = null;
    open = false;
    aborted = false;
    ofAllKeys = false;
    leavesSlots = false;
    hasScripts = false;
    selected = -1;
    count = 0;
    dropCommands();
    besides.clear();
    besideBytes = 0;
  }

  /** Forgets the watched keys. */
  public void unwatch() {
    watchOfSeveral = false;
    watchFailed = false;
    watchedKeys.clear();
    watchedBytes = 0;
    watch = null;
  }
}
