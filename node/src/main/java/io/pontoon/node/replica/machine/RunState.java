package io.pontoon.node.replica.machine;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.blocked.EarlyPops;
import io.pontoon.node.blocked.LinkedKeys;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LateReplies;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.run.Footprint;
import io.pontoon.node.run.RecentChanges;
import io.pontoon.node.run.Reservations;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.LockTable;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares encoded commands with a leader's reservations, locks and recent changes. It belongs to a
 * state machine but is not replicated, and never affects what an entry does.
 */
@NullMarked
public final class RunState {
  final EarlyPops earlyPops;
  private final CommandTable table;
  private final CompoundCommand compound;
  private final CommandSpec watch;
  private final Transactions transactions;
  private final RecentChanges changes;
  private final BlockedCommands blocked;
  private final Sessions sessions;
  private final LinkedKeys linked;
  private final LinkForecast links;
  private final Reservations reservations = new Reservations();
  private final Footprint footprint;
  private final UnappliedWrites unapplied;

  private final Args args = new Args();
  private final CRC32C crc = new CRC32C();
  private KeyHashes locked = new KeyHashes(0);
  private boolean allLocked;

  /** The keys of unapplied commands that may block on more than one key. */
  private KeyHashes linking = new KeyHashes(0);

  /** The keys of unapplied waits of clients that are blocked on several groups. */
  private KeyHashes awaiting = new KeyHashes(0);

  RunState(
      CommandTable table,
      Transactions transactions,
      BlockedCommands blocked,
      Keyspace keyspace,
      Sessions sessions,
      LateReplies lateReplies) {
    this.earlyPops = new EarlyPops(table, blocked, transactions::locks, lateReplies::signal);
    this.links = new LinkForecast(table, keyspace);
    this.blocked = blocked;
    this.sessions = sessions;
    this.linked = blocked.linked();
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.watch = table.internal("watch");
    this.transactions = transactions;
    this.changes = transactions.recentChanges();
    this.footprint = new Footprint(table, linked::contains);
    this.unapplied = new UnappliedWrites(table, new Footprint(table, linked::contains));
  }

  /**
   * Grants the stored pops that the batches of the entry at {@code index} will wake, or hints their
   * routers. Returns whether it has added a section to {@code before}, which precedes the batches.
   */
  public boolean grantPops(
      EarlyPops.Leader leader, long index, LogPayload.Builder batches, LogPayload.Builder before) {
    if (!earlyPops.beginProposal(leader)) {
      return false;
    }
    List<Long> grants = new ArrayList<>();
    LogPayload.Reader sections = new LogPayload.Reader();
    for (sections.reset(batches); sections.next(); ) {
      if (sections.kind() == LogPayload.BATCH) {
        grants.addAll(earlyPops.predict(batches.array(), sections.start(), sections.end(), index));
      }
    }
    if (!grants.isEmpty()) {
      before.addRouters(LateReplies.grants(grants));
    }
    return !grants.isEmpty();
  }

  public Reservations reservations() {
    return reservations;
  }

  /**
   * Whether a read on the leader must go through the log, because it has to follow a reserved
   * write.
   */
  boolean hides(CommandSpec spec, int flags, Args read, long applied) {
    if (reservations.isEmpty()) {
      return false;
    }
    Footprint keys = footprint.of(spec, flags, read);
    return reservations.hides(keys, applied) || unapplied.conflicts(keys, applied);
  }

  /** See {@link Sessions#nextExecuted}. */
  public long nextExecuted(long session) {
    return sessions.nextExecuted(session);
  }

  public LinkForecast links() {
    return links;
  }

  public UnappliedWrites unapplied() {
    return unapplied;
  }

  /** Whether a read of arbitrary keys on the leader must go through the log. */
  public boolean hidesAny(long applied) {
    return !reservations.isEmpty() && hides(table.find("dbsize"), 0, new Args(), applied);
  }

  /** Whether a key of a read may have changed in an entry after {@code index}. */
  boolean isChanged(CommandSpec spec, Args read, long index, long applied) {
    changes.track(applied);
    return applied > index && footprint.of(spec, 0, read).isChanged(changes, index);
  }

  /**
   * Whether a batch must wait for a reservation whose own batch has not arrived, among those with
   * serial numbers up to {@code serial}.
   */
  public boolean isBlocked(EncodedCommands commands, long serial) {
    return reservations.hasOpen() && any(commands, each -> reservations.blocks(each, serial));
  }

  /**
   * Starts collecting the locked keys for {@link #keys}, beginning with those that are locked or
   * awaited now.
   */
  public void beginLocks() {
    if (!locked.isEmpty()) {
      locked = new KeyHashes(0);
    }
    if (!linking.isEmpty()) {
      linking = new KeyHashes(0);
    }
    if (!awaiting.isEmpty()) {
      awaiting = new KeyHashes(0);
    }
    LockTable lockTable = transactions.locks();
    allLocked =
        lockTable.isEverythingTaken()
            || transactions.open() != null
            || lockTable.hasWaiter(this::mayReachAnyKey);
    if (allLocked) {
      return;
    }
    int databases = lockTable.mayHaveOtherDatabases() ? Database.COUNT : 0;
    lockTable.forEachKey(key -> {
      addLocked(key, 0, key.length);
      // Before cluster version 9, reservations hash a key with its database prefix. A lock's
      // name has no prefix, so add the key for every database.
      for (int database = 0; database < databases; database++) {
        byte[] name = Database.renamed(database, key, 0, key.length);
        addLocked(name, 0, name.length);
      }
    });
  }

  /**
   * Whether a command that waits for a lock may access keys that it does not name. A commit resumes
   * such a command ahead of any reserved batch, so it could write a reserved key.
   */
  private boolean mayReachAnyKey(long waiter) {
    BlockedCommands.Command command = blocked.find(waiter);
    return command != null
        && any(
            new EncodedCommands(command.encoded(), 0, command.encoded().length, 1),
            Footprint::isAnyKey);
  }

  /**
   * Adds a key to the locked keys. A blocked command may name this key together with other keys,
   * which then count as locked too. The reason is that the commit that releases this key may wake
   * the command, which then uses its other keys.
   */
  private void addLocked(byte[] name, int offset, int length) {
    int access = KeyHashes.access(crc, name, offset, length, true);
    locked.add(access);
    if (linked.contains(access)) {
      locked.add(Footprint.LINKED | KeyHashes.WRITE);
    }
  }

  /**
   * Adds the keys that unapplied commands may lock or wait for. A command that must wait for one
   * locked key joins the lock queues of all its keys.
   */
  public void addLocks(EncodedCommands commands) {
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), args);
      if (spec.isInternal() || !locked.isEmpty()) {
        Footprint command = footprint.of(spec, 0, args);
        if (command.links()) {
          command.addTo(linking);
        }
        if (spec.id() == compound.block().id()
            && compound.command(args, compound.firstCommand(args)).across() == Across.WAIT) {
          command.addTo(awaiting);
        }
        if (command.locks() || command.conflicts(locked)) {
          command.addTo(locked);
          allLocked |= command.isAnyKey();
        }
      }
    }
    args.forget();
  }

  /**
   * Adds all keys of a waiting batch to the locked keys, so that they cannot be reserved. The
   * waiting batch may enter the log before a newly reserved batch, and reads would not wait for its
   * writes.
   */
  public void addParked(EncodedCommands commands) {
    allLocked |=
        any(
            commands,
            each -> {
              each.addTo(locked);
              return each.isAnyKey();
            });
  }

  /**
   * Adds the keys that a batch may change to those collected since {@link #beginLocks}. {@code
   * unchanged} gets the place of each command that begins a watch, and has none of these keys.
   */
  public void addWrites(EncodedCommands commands, IntConsumer unchanged) {
    int at = commands.from();
    for (int i = 0; i < commands.count() && !allLocked; i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), args);
      if (spec.isWrite() && spec.across() != Across.WATCH) {
        footprint.of(spec, 0, args).addTo(locked);
        allLocked = footprint.isAnyKey();
      } else if (spec.id() == watch.id()
          && args.is(1, "0")
          && !isAwaited(args)
          && !footprint.of(spec, 0, args).conflicts(locked)) {
        unchanged.accept(i);
      }
    }
    args.forget();
  }

  /** An entry that names none of these keys can still wake a command that is blocked on them. */
  private boolean isAwaited(Args watched) {
    for (int i = 2; i < watched.count(); i++) {
      if (blocked.awaits(ByteBuffer.wrap(watched.array(), watched.offset(i), watched.length(i)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the locked keys collected since {@link #beginLocks}, together with the given
   * predicates; null if any key may be locked. See {@link Reservations.Keys}.
   */
  public Reservations.@Nullable Keys keys(
      IntPredicate isAvailable, IntPredicate mayExpire, IntPredicate reachesOthers, long applied) {
    return allLocked
        ? null
        : new Reservations.Keys(
            locked,
            linked::contains,
            linking,
            access -> blocked.awaitedAcross().contains(access) || awaiting.conflicts(access),
            isAvailable,
            mayExpire,
            access -> unapplied.writes(access, applied),
            reachesOthers);
  }

  private boolean any(EncodedCommands commands, Predicate<Footprint> test) {
    int at = commands.from();
    boolean found = false;
    for (int i = 0; i < commands.count() && !found; i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      int flags = CommandCodec.flags(commands.bytes(), at);
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), args);
      found = test.test(footprint.of(spec, flags, args));
    }
    args.forget();
    return found;
  }
}
