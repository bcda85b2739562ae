package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.LockTable;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/**
 * Has commands wait for keys that transactions over several groups hold: each gets its turn in the
 * order of the log, is carried out then, and answered late.
 *
 * <p>Immutable, so one instance serves all lanes.
 */
public final class LockedKeys {
  private final CompoundCommand compound;

  public LockedKeys(CommandTable table) {
    this.compound = new CompoundCommand(table);
  }

  /** The keys of a command, each as it needs it. */
  LockRequest of(CommandSpec spec, Args args) {
    if (!spec.hasKeys() && spec.isWrite()
        || compound.isOfAllKeys(spec, args)
        || KeyReach.STANDARD.has(KeyReach.Kind.UNDECLARED, spec, args)) {
      return LockRequest.ofEverything();
    }
    LockRequest request = new LockRequest();
    boolean ofPart = compound.isPart(spec);
    boolean changes = !ofPart || PartHeader.has(args, PartHeader.HOLDS | PartHeader.EXCLUSIVE);
    KeyCursor keys = new KeyCursor();
    addKeys(keys, spec, args, changes, request);
    if (compound.isInPlace(spec, args)) {
      request.addJournal();
    }
    if (ofPart) {
      Args held = new Args();
      for (int i = compound.firstCommand(args); i < args.count(); i++) {
        int end = args.offset(i) + args.length(i);
        CommandCodec.readArgs(args.array(), args.offset(i), end, held);
        addKeys(keys, compound.command(args, i), held, true, request);
      }
    }
    return request;
  }

  private static void addKeys(
      KeyCursor keys, CommandSpec spec, Args args, boolean changes, LockRequest request) {
    for (keys.reset(spec, args); keys.next(); ) {
      request.add(
          args.array(),
          args.offset(keys.index()),
          args.length(keys.index()),
          changes && spec.isWrite() && keys.spec().isWritten());
    }
  }

  /**
   * Whether the command, which {@code x} has the arguments of, cannot be carried out now. What
   * becomes of it is the reply then.
   *
   * @param flags of {@code CommandCodec}
   * @param session of the router, for a command that has its place in the log; 0 for a plain read
   * @param id by which it would wait
   * @param epoch of the map by which the router sent the command
   * @param now the time that it would see
   */
  public boolean waits(
      Execution x, CommandSpec spec, int flags, long session, long id, long epoch, long now) {
    // A plain read changes nothing, so it needs no cluster version.
    if (!mustWait(x, spec, now, session == 0 || x.transactions.isStrict())) {
      return false;
    }
    boolean ofPart = compound.isPart(spec);
    if (ofPart) {
      x.blocked.hear(PartHeader.read(x.args).loop());
    }
    if (ofPart && x.transactions.isLeaving(of(spec, x.args), now)) {
      x.reply.raw(Refusal.LOCKED.reply());
    } else if (session == 0) {
      x.reply.raw(new Signal.NeedsOrder().reply());
    } else if (ofPart && !PartHeader.has(x.args, PartHeader.WAITS)) {
      x.reply.raw(Refusal.LOCKED.reply());
    } else if (spec == compound.block()) {
      long loop = ByteBuffer.wrap(x.args.array()).getLong(x.args.offset(0) + Long.BYTES);
      await(x, spec, flags, loop, id, epoch);
    } else {
      await(x, spec, flags, session, id, epoch);
    }
    return true;
  }

  private void await(Execution x, CommandSpec spec, int flags, long loop, long id, long epoch) {
    byte[] encoded = x.large().encode(spec, flags, x.args, id);
    if (readsGroup(spec) && x.settings().followsVersion10()) {
      encoded =
          ByteBuffer.allocate(encoded.length + Long.BYTES).put(encoded).putLong(epoch).array();
    }
    x.blocked.hear(loop);
    boolean revised =
        spec == compound.block() && x.args.length(0) >= CompoundCommand.BLOCK_ID_REVISED;
    if (!x.blocked.add(id, loop, List.of(), encoded, 0, revised)) {
      x.reply.error(CommandErrors.TOO_MANY_WAITERS);
      return;
    }
    if (readsGroup(spec)) {
      x.transactions.locks().awaitHolders(id);
    } else {
      x.transactions.await(id, awaited(x, spec), compound.isPart(spec) ? partId(x.args) : null);
    }
    x.reply.raw(new Signal.LockWait(id).reply());
  }

  /**
   * Whether the command reads the whole group. Slots may move while such a read waits, because it
   * queues for no key. From cluster version 10 on, its epoch is therefore stored behind it.
   */
  private static boolean readsGroup(CommandSpec spec) {
    return !spec.hasKeys() && !spec.isWrite();
  }

  /** The epoch behind a waiting command, or {@link Long#MAX_VALUE} if it has none. */
  private static long storedEpoch(CommandSpec spec, byte[] encoded) {
    int end =
        readsGroup(spec)
            ? CommandCodec.readArgs(encoded, 0, encoded.length, new Args())
            : encoded.length;
    return end == encoded.length ? Long.MAX_VALUE : ByteBuffer.wrap(encoded).getLong(end);
  }

  private LockRequest awaited(Execution x, CommandSpec spec) {
    boolean isStrict = x.transactions.isStrict();
    if (isStrict && x.transactions.open() == null && mayReachLockedKeys(x, spec)) {
      return LockRequest.ofEverything();
    }
    LockRequest keys = of(spec, x.args);
    if (maySeeOpenTransaction(x, spec)) {
      keys.addJournal();
    }
    if (isStrict && !keys.isEverything()) {
      // A key may expire before the command's turn, and its other readers must have ended by then.
      KeyCursor cursor = new KeyCursor();
      for (cursor.reset(spec, x.args); cursor.next(); ) {
        int key = cursor.index();
        if (dueAt(x, key) != Keyspace.NO_EXPIRY) {
          keys.add(x.args.array(), x.args.offset(key), x.args.length(key), true);
        }
      }
    }
    return keys;
  }

  /**
   * Whether the command has SORT patterns, and a key of their slot is locked or awaited. A router
   * fetches the values for patterns that leave the slot, or are in a transaction over several
   * groups.
   */
  private boolean mayReachLockedKeys(Execution x, CommandSpec spec) {
    Args args = x.args;
    if (compound.isPart(spec)
        || spec.equals(compound.trial())
        || !KeyReach.STANDARD.has(KeyReach.Kind.PATTERNS, spec, args)) {
      return false;
    }
    PrefixRules rules = x.keyspace.rules();
    BitSet locked = new BitSet();
    x.transactions.locks().forEachKey(key -> locked.set(rules.slot(key)));
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      if (locked.get(keys.slot(rules))) {
        return true;
      }
    }
    return false;
  }

  /** Whether a held key has expired, or one of its fields. Its holder may have seen it before. */
  private static boolean hasDueKey(Execution x, CommandSpec spec, long now) {
    Args args = x.args;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      int key = keys.index();
      if (x.transactions.locks().isHeld(args.array(), args.offset(key), args.length(key))) {
        long due = dueAt(x, key);
        if (due != Keyspace.NO_EXPIRY && due < x.keyspace.expiry().expiryTime(now)) {
          return true;
        }
      }
    }
    return false;
  }

  private static long dueAt(Execution x, int key) {
    long entry =
        x.keyspace.find(x.args.array(), x.args.offset(key), x.args.length(key), Long.MIN_VALUE);
    return entry == Keyspace.ABSENT ? Keyspace.NO_EXPIRY : x.keyspace.expiry().dueAt(entry);
  }

  private static Transactions.Id partId(Args args) {
    PartHeader header = PartHeader.read(args);
    return new Transactions.Id(header.loop(), header.number());
  }

  /** The patterns of SORT lead to keys that it does not name, which may have uncommitted values. */
  private boolean maySeeOpenTransaction(Execution x, CommandSpec spec) {
    return x.transactions.open() != null
        && KeyReach.STANDARD.has(KeyReach.Kind.PATTERNS, spec, x.args);
  }

  /** Whether {@link #waits} would return true; changes nothing. */
  public boolean mustWait(Execution x, CommandSpec spec, long now) {
    return mustWait(x, spec, now, x.transactions.isStrict());
  }

  private boolean mustWait(Execution x, CommandSpec spec, long now, boolean isStrict) {
    LockTable locks = x.transactions.locks();
    locks.at(now);
    Args args = x.args;
    if (spec.isInternal() && passesLocks(spec)) {
      return false;
    }
    if (spec == compound.trial() && args.length(0) > 0) {
      return false; // its transaction holds locks; what it reads beside them is validated later
    }
    if (!spec.hasKeys()) {
      return spec.isWrite() ? locks.mustWait(LockRequest.ofEverything()) : locks.hasHolders();
    }
    if (maySeeOpenTransaction(x, spec)) {
      return !compound.isPart(spec) || x.transactions.part(partId(args)) == null;
    }
    boolean isUndeclared = KeyReach.STANDARD.has(KeyReach.Kind.UNDECLARED, spec, args);
    if (isUndeclared && !compound.isPart(spec)) {
      return locks.mustWait(LockRequest.ofEverything());
    }
    if (compound.isPart(spec)) {
      if ((!isUndeclared && isUncontended(x)) || x.transactions.part(partId(args)) != null) {
        return false;
      }
      LockRequest keys = of(spec, args);
      return locks.mustWait(keys)
          || x.transactions.isLeaving(keys, now)
          || (isStrict && hasDueKey(x, spec, now));
    }
    if (isStrict && mayReachLockedKeys(x, spec)) {
      return true;
    }
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      int offset = args.offset(keys.index());
      int length = args.length(keys.index());
      boolean changes = spec.isWrite() && keys.spec().isWritten();
      if (locks.isEverythingTaken()
          || locks.mustWait(args.array(), offset, length, changes)
          || !changes && isExpiring(x, now, args.array(), offset, length)) {
        return true;
      }
    }
    return isStrict && hasDueKey(x, spec, now);
  }

  /**
   * Whether nobody else wants any key of this part, as mostly: then it is all one how it needs
   * them.
   */
  private boolean isUncontended(Execution x) {
    LockTable locks = x.transactions.locks();
    Args args = x.args;
    if (locks.isEverythingTaken()
        || x.transactions.isAnySlotLeaving()
        || PartHeader.has(args, PartHeader.ALL_KEYS | PartHeader.IN_PLACE)) {
      return false;
    }
    for (int i = compound.firstCommand(args) - 1; i >= 2; i--) {
      if (locks.mustWait(args.array(), args.offset(i), args.length(i), true)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Internal rows that end transactions and waits must pass, and the listed ones work under the
   * locks of their own transaction.
   */
  private static boolean passesLocks(CommandSpec spec) {
    return switch (spec.name()) {
      case "unwatch", "await", "await_group", "fetch", "fetch_small", "read_piece" -> true;
      case "stage", "stage_moved", "with_staged", "assign" -> true;
      default -> !spec.hasKeys() && !spec.has(Trait.PLANNED) || spec.has(CommandSpec.Flag.PUBSUB);
    };
  }

  /**
   * Whether a transaction has read this key, whose time was over only then: until it has ended,
   * nobody may be told that the key is gone.
   */
  private static boolean isExpiring(Execution x, long now, byte[] key, int offset, int length) {
    return x.transactions.locks().isOnlyRead(key, offset, length)
        && x.keyspace.find(key, offset, length, Long.MIN_VALUE) != Keyspace.ABSENT
        && x.keyspace.find(key, offset, length, now) == Keyspace.ABSENT;
  }

  /**
   * Carries out the next command whose turn has come, at the time of the entry. Returns its ID, or
   * 0 when there is none.
   */
  public long resume(
      Execution x, CommandRunner commands, Redirects redirects, long now, long seed) {
    x.transactions.locks().at(now);
    for (long id = x.transactions.locks().next(); id != 0; id = x.transactions.locks().next()) {
      x.transactions.remove(id);
      BlockedCommands.Command command = x.blocked.find(id);
      if (command != null && command.reply() == null) { // its router has not given it up
        carryOut(x, commands, redirects, command, now, seed);
        return id;
      }
    }
    return 0;
  }

  /** Tells which commands are not for this group any more. */
  public interface Redirects {
    /** The reply that says so; null when the command is for this group. */
    byte[] of(CommandSpec spec, Args args, int flags, long epoch);
  }

  private void carryOut(
      Execution x,
      CommandRunner commands,
      Redirects redirects,
      BlockedCommands.Command command,
      long now,
      long seed) {
    List<Long> heard = x.blocked.takeHeard();
    byte[] encoded = command.encoded();
    CommandSpec spec = x.large().decode(x, encoded);
    int flags = CommandCodec.flags(encoded, 0);
    x.reply.truncate(0);
    x.reply.protocol((flags & CommandCodec.RESP3) != 0);
    byte[] moved = redirects.of(spec, x.args, flags, storedEpoch(spec, encoded));
    if (moved == null) {
      x.database(flags >>> CommandCodec.DATABASE_SHIFT);
      x.begin(spec, now, seed);
      x.reseedAfterWait(command.id());
      x.result.limit(x.blocked.room());
      commands.run(x);
    } else {
      x.beginRefused(spec, now, seed);
      x.reply.raw(moved);
    }
    byte[] reply = x.reply.toBytes();
    x.blocked.reply(command, reply, spec.isWrite() ? x.result.charge() : 64, now);
    x.blocked.takeHeard(); // it was heard by another connection than this entry's
    heard.forEach(x.blocked::hear);
  }
}
