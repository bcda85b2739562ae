package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;
import io.pontoon.node.command.LargeCommand;
import io.pontoon.node.command.Trial;
import io.pontoon.node.command.key.DatabaseCommands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.Transactions.Id;
import io.pontoon.node.transaction.Transactions.Part;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * This group's parts of transactions whose keys are in several groups. A part that is prepared has
 * its keys to itself, and its commands have been carried out, answered and undone. When the
 * transaction is committed they are carried out again, by the same time and chance, for good: so
 * nobody ever sees what may not come to be.
 */
public final class PreparedTransactions {
  /**
   * In the flags of a stored part: it was tried with the options of cluster version 6. A part that
   * commits after an upgrade must not execute a command whose client got a syntax error.
   */
  private static final int TRIED_EXTENDED = CommandCodec.ROUGHLY;

  private final CompoundCommand compound;
  private final TransactionCommands transactions;
  private final LockedKeys keys;
  private final PlannedCommands planned;
  private final ScriptCommands scripts;
  private final CommandSpec set;
  private final CommandSpec mset;

  private PreparedTransactions(
      CommandTable table,
      TransactionCommands transactions,
      PlannedCommands planned,
      ScriptCommands scripts) {
    this.scripts = scripts;
    this.compound = new CompoundCommand(table);
    this.transactions = transactions;
    this.planned = planned;
    this.keys = new LockedKeys(table);
    this.set = table.find("set");
    this.mset = table.find("mset");
  }

  public static PreparedTransactions bind(
      Binder binder,
      CommandTable table,
      TransactionCommands transactions,
      PlannedCommands planned,
      ScriptCommands scripts) {
    PreparedTransactions functions =
        new PreparedTransactions(table, transactions, planned, scripts);
    binder.bind(table.internal("prepare"), functions::prepare);
    binder.bind(table.internal("commit"), functions::commit);
    binder.bind(table.internal("abort"), PreparedTransactions::abort);
    binder.bind(table.internal("resolve"), PreparedTransactions::resolve);
    binder.bind(table.internal("release"), PreparedTransactions::release);
    return functions;
  }

  /** Its keys are free, or it holds them already: {@link LockedKeys} has seen to that. */
  private void prepare(Execution x) {
    PartHeader header = PartHeader.read(x.args);
    x.blocked.hear(header.loop());
    Id id = new Id(header.loop(), header.number());
    Part held = x.transactions.part(id);
    if (held != null && header.has(PartHeader.HOLDS) && header.has(PartHeader.NO_ERRORS)) {
      x.transactions.copies(id, x.now);
    }
    if (held == null && x.transactions.isGivenUp(id, header.known())
        || held != null && held.isGranted()) {
      x.reply.raw(Refusal.ENDED.reply());
    } else if (held == null && !x.transactions.hasRoom()) {
      x.reply.error(CommandErrors.TOO_MANY_PARTS);
    } else if (held == null && refuseIfChanged(x, header)) {
      return;
    } else if (compound.isInPlace(x.spec(), x.args)) {
      runInPlace(x, header, id, held);
    } else if (compound.isPlanned(x.args)) {
      preparePlanned(x, header, id, held);
    } else {
      prepare(x, header, id, held);
    }
  }

  /** Locks the part's keys, and executes its planned commands or a slice of its script. */
  private void runInPlace(Execution x, PartHeader header, Id id, Part held) {
    boolean isPlanned = compound.isPlanned(x.args);
    if (isPlanned && planned.isExpired(x, held == null ? null : held.keys())) {
      return;
    }
    if (held == null && !isPlanned && compound.firstCommand(x.args) == x.args.count()) {
      keep(x, header, id, null);
      x.reply.array(0);
      return;
    }
    Part holding = held == null || held.keys().hasJournal() ? held : withJournal(x, held);
    if (held != null && holding == null) {
      x.reply.raw(Refusal.LOCKED.reply());
      return;
    }
    keep(x, header, id, holding);
    OpenTransaction open = OpenTransaction.of(x, id);
    if (holding != null && !lockAll(x, holding)) {
      x.reply.raw(Refusal.LOCKED.reply());
    } else if (isPlanned) {
      open.run(x, false, () -> planned.execute(x));
    } else {
      open.run(x, true, () -> open.script().run(x, compound, scripts));
    }
  }

  /** Null if another transaction has the journal. */
  private static Part withJournal(Execution x, Part held) {
    LockRequest journal = new LockRequest();
    journal.addJournal();
    return x.transactions.extend(held, journal, x.now);
  }

  /** Gives the open transaction the keys of its next part, if they are free. */
  private boolean lockAll(Execution x, Part held) {
    Args args = x.args;
    boolean isLocked = true;
    for (int i = compound.firstCommand(args) - 1; isLocked && i >= 2; i--) {
      isLocked = x.transactions.lock(held, args.array(), args.offset(i), args.length(i));
    }
    return isLocked;
  }

  /** A plan that was made under locks may need further keys. It gets them only if they are free. */
  private void preparePlanned(Execution x, PartHeader header, Id id, Part held) {
    boolean isOpen = x.transactions.isOpen(id);
    if (isOpen && planned.isExpired(x, held.keys())) {
      return;
    }
    Part holding;
    if (isOpen) {
      holding = lockAll(x, held) ? held : null;
    } else {
      holding = held == null ? null : x.transactions.extend(held, keys.of(x.spec(), x.args), x.now);
    }
    if (held != null && holding == null) {
      x.reply.raw(Refusal.LOCKED.reply());
    } else if (planned.validate(x, id, held == null ? null : held.keys())) {
      keep(x, header, id, holding);
    }
  }

  /** Refuses the part if one of its conditions does not hold. Returns whether it has. */
  private boolean refuseIfChanged(Execution x, PartHeader header) {
    List<Long> failed = failedWatches(x, header.watches());
    if (failed.isEmpty() && areKeysNew(x, header)) {
      return false;
    }
    Signal why = header.hasSeveralWatches() ? new Signal.WatchesFailed(failed) : Refusal.CHANGED;
    x.reply.raw(why.reply());
    return true;
  }

  private List<Long> failedWatches(Execution x, List<Long> watches) {
    if (watches.isEmpty()) {
      return List.of();
    }
    int first = compound.firstCommand(x.args) - watches.size();
    int from = Math.max(0, 2 - first);
    if (x.settings().movesWatches()) { // A watch may have gained keys that the part has not locked.
      for (int i = from; i < watches.size(); i++) {
        TransactionCommands.removeExpired(x, x.args.bytes(first + i));
      }
    } else {
      watches.stream().distinct().forEach(watch -> TransactionCommands.removeExpired(x, watch));
    }
    Set<Long> failed = new LinkedHashSet<>();
    for (int i = from; i < watches.size(); i++) {
      if (!x.watches.isWatched(watches.get(i), x.args.bytes(first + i))) {
        failed.add(watches.get(i));
      }
    }
    return List.copyOf(failed);
  }

  private boolean areKeysNew(Execution x, PartHeader header) {
    int end = header.has(PartHeader.NEW_KEYS) ? compound.firstCommand(x.args) : 0;
    for (int i = 2; i < end; i++) {
      if (x.find(i) != Keyspace.ABSENT && !isSession(x.args, i)) {
        return false;
      }
    }
    return true;
  }

  /** Whether the key is the session of the client that sends a numbered write. */
  private static boolean isSession(Args args, int i) {
    return Database.of(args.array(), args.offset(i), args.length(i)) == Database.SESSIONS;
  }

  private void prepare(Execution x, PartHeader header, Id id, Part held) {
    if (held == null || !header.has(PartHeader.AS_HELD)) {
      grant(x, header, id, held);
      return;
    }
    long now = x.now;
    long seed = x.seed;
    long ahead = x.unixAhead();
    int room = x.result.room();
    x.asTried(held.stamp(), held.seed(), held.unixAhead(), held.room());
    grant(x, header, id, held);
    x.asTried(now, seed, ahead, room);
  }

  private void grant(Execution x, PartHeader header, Id id, Part held) {
    boolean isTried = !header.has(PartHeader.ALL_KEYS) || header.has(PartHeader.HOLDS);
    GrowthLimit limit = x.settings().growth();
    String error;
    GrowthLimit.Excess excess;
    limit.begin(x);
    try {
      error = isTried ? tried(x, id) : DatabaseCommands.refusal(x, compound);
      if (!isTried && error == null) { // A part that cannot be undone is judged by its estimate.
        limit.mayAdd(x, DiskCheck.addedBytes(x.keyspace, x.spec(), x.args));
      }
      excess = limit.excess();
    } finally {
      limit.end();
    }
    if (excess != null) {
      x.result.fail(excess.error());
      return;
    }
    if (!isTried && transactions.renamesLinked(x)) {
      error = Signal.NeedsOtherKeys.ERROR;
    }
    if (error != null && (!isTried || header.has(PartHeader.NO_ERRORS))
        || error != null && Signal.ofError(error) instanceof Signal.NeedsOtherKeys) {
      x.result.fail(error);
      return;
    }
    if (!isTried) {
      x.reply.array(0);
    }
    keep(x, header, id, held);
  }

  /** Locks the keys of a part that was granted, and remembers it. */
  private void keep(Execution x, PartHeader header, Id id, Part held) {
    LockRequest locked = held == null ? keys.of(x.spec(), x.args) : held.keys();
    long holding = held == null ? x.transactions.hold(locked) : held.holding();
    byte[] command = header.has(PartHeader.HOLDS) ? new byte[0] : encoded(x);
    x.transactions.put(
        new Part(
            id,
            header.groups(),
            locked,
            command,
            x.now,
            x.seed,
            x.unixAhead(),
            x.result.room(),
            holding));
  }

  /** Carries out the commands, and takes that back. Returns the first error among the replies. */
  private String tried(Execution x, Id id) {
    int first = compound.firstCommand(x.args);
    if (!x.events.isTracked() && areAllOk(x, first)) { // the trial is what invalidates
      x.reply.array(x.args.count() - first);
      for (int i = first; i < x.args.count(); i++) {
        x.reply.ok();
      }
      return null;
    }
    x.keyspace.journals().begin();
    x.changes.beginTrial();
    x.events.invalidateInTrial(true);
    x.nested().trial(new Trial(compound, x.args));
    String error = runAll(x, id, true);
    x.nested().trial(null);
    x.events.invalidateInTrial(false);
    x.keyspace.journals().undo();
    return error;
  }

  private String runAll(Execution x, Id id, boolean isTrial) {
    x.settings().useThoseOf(id);
    String error = transactions.runAll(x, isTrial);
    x.settings().useNewest();
    return error;
  }

  /** Whether all commands are MSET or a plain SET, which answer OK whatever the keys hold. */
  private boolean areAllOk(Execution x, int first) {
    Args held = x.nested().args;
    for (int i = first; i < x.args.count(); i++) {
      CommandSpec spec = compound.command(x.args, i);
      if (spec != set && spec != mset) {
        return false;
      }
      CommandCodec.readArgs(
          x.args.array(), x.args.offset(i), x.args.offset(i) + x.args.length(i), held);
      if (spec == set ? held.count() != 2 : held.count() == 0 || held.count() % 2 != 0) {
        return false;
      }
    }
    return true;
  }

  private static byte[] encoded(Execution x) {
    int flags = x.reply.resp3() ? CommandCodec.RESP3 : 0;
    flags |= x.settings().extendedCommands() ? TRIED_EXTENDED : 0;
    flags |= x.settings().moduleTypes() ? LargeCommand.TRIED_WITH_MODULES : 0;
    flags |= x.settings().followsRedis8() ? LargeCommand.TRIED_AS_REDIS_8 : 0;
    flags |= x.settings().followsVersion10() ? LargeCommand.TRIED_AT_VERSION_10 : 0;
    flags |= x.settings().followsVersion11() ? LargeCommand.TRIED_AT_VERSION_11 : 0;
    return x.large().encode(x.spec(), flags, x.args, 0);
  }

  static Id id(Args args) {
    ByteBuffer id = ByteBuffer.wrap(args.array(), args.offset(0), args.length(0));
    return new Id(id.getLong(), id.getLong());
  }

  /** Argument 1 lists the loop's oldest unsettled numbers; those before and between are settled. */
  private static void forgetSettled(Execution x, Id id) {
    ByteBuffer listed = ByteBuffer.wrap(x.args.array());
    long unsettled = listed.getLong(x.args.offset(1));
    x.transactions.settled(id.loop(), unsettled);
    for (int i = 1; i < x.args.length(1) / Long.BYTES; i++) {
      long next = listed.getLong(x.args.offset(1) + i * Long.BYTES);
      if (unsettled < next) {
        x.transactions.settled(id.loop(), unsettled + 1, next);
      }
      unsettled = next;
    }
  }

  /**
   * Argument 1 tells which transactions of this router loop are over everywhere; argument 2, if
   * there is one, is an {@code EventOrder}.
   */
  private void commit(Execution x) {
    Id id = id(x.args);
    int begin = x.reply.length();
    forgetSettled(x, id);
    Part part = x.transactions.part(id);
    if (part != null) {
      byte[] order = x.args.count() > 2 ? x.args.bytes(2) : null;
      x.events.beginPart(id.loop() + id.number(), part.groups().size(), order);
      commit(x, part, false);
      x.events.endPart();
    }
    if (x.reply.length() == begin) {
      x.reply.ok();
    }
  }

  /**
   * Carries out a part for good, unless somebody has done so before. It was not the router that has
   * said so: its client may ask for the reply.
   */
  public void commit(Execution x, Id id) {
    Part part = x.transactions.part(id);
    if (part != null) {
      // An outage or a clock jump since the prepare must not use up the reply's retention.
      boolean fromCommit = x.settings().entryVersion() >= ClusterVersion.RETENTION_FROM_COMMIT;
      long since = fromCommit ? x.now : part.stamp();
      x.transactions.keepReply(id, commit(x, part, true), since);
    }
  }

  /**
   * Returns the replies if they are wanted, and the same on all replicas; else nothing. Those of
   * commands that were not tried before are the reply then.
   */
  private byte[] commit(Execution x, Part part, boolean wanted) {
    int begin = x.reply.length();
    long now = x.now;
    long seed = x.seed;
    long ahead = x.unixAhead();
    int room = x.result.room();
    boolean wasUploaded = decode(x, part);
    boolean isTried = !compound.isOfAllKeys(compound.part(), x.args);
    x.asTried(part.stamp(), part.seed(), part.unixAhead(), isTried ? part.room() : room);
    final boolean wasOpen = OpenTransaction.end(x, part.id(), true);
    x.events.invalidateInTrial(isTried);
    if (x.recorder() != null) {
      x.recorder().beforeCommit(part.id());
    }
    runAsTried(x, part, wasUploaded);
    if (x.recorder() != null) {
      x.recorder().afterCommit();
    }
    x.events.invalidateInTrial(false);
    boolean same = wanted && x.result.isAlike();
    final byte[] replies =
        java.util.Arrays.copyOfRange(x.reply.array(), begin, same ? x.reply.length() : begin);
    if (isTried || wanted) {
      x.result.replaceFrom(begin);
    }
    PartHeader.read(x.args).watches().forEach(x.watches::end);
    x.transactions.end(part, true);
    unlocked(x, part, wasOpen);
    x.asTried(now, seed, ahead, room);
    return replies;
  }

  /** Makes a granted part the current command. Returns whether it was uploaded. */
  private static boolean decode(Execution x, Part part) {
    byte[] command = part.command();
    // Only cluster version 6 has uploads, and their references carry no flag for it.
    boolean wasUploaded = x.large().decode(x, command).id() != CommandCodec.id(command, 0);
    x.reply.protocol((CommandCodec.flags(command, 0) & CommandCodec.RESP3) != 0);
    return wasUploaded;
  }

  /** Executes the commands of a granted part by the rules under which it was granted. */
  private void runAsTried(Execution x, Part part, boolean wasUploaded) {
    byte[] command = part.command();
    boolean extended = x.settings().extendedCommands();
    x.settings()
        .extendedCommands(wasUploaded || (CommandCodec.flags(command, 0) & TRIED_EXTENDED) != 0);
    boolean modules = x.settings().moduleTypes();
    x.settings()
        .moduleTypes((CommandCodec.flags(command, 0) & LargeCommand.TRIED_WITH_MODULES) != 0);
    boolean followsRedis8 = x.settings().followsRedis8();
    x.settings().followsRedis8(CommandCodec.isNoTouch(command, 0)); // the bit of TRIED_AS_REDIS_8
    boolean followsVersion10 = x.settings().followsVersion10();
    x.settings()
        .followsVersion10(
            (CommandCodec.runFlags(command, 0) & LargeCommand.TRIED_AT_VERSION_10) != 0);
    boolean followsVersion11 = x.settings().followsVersion11();
    x.settings()
        .followsVersion11(
            (CommandCodec.runFlags(command, 0) & LargeCommand.TRIED_AT_VERSION_11) != 0);

    if (compound.isPlanned(x.args)) {
      planned.commit(x, part.id());
    } else {
      runAll(x, part.id(), false);
    }
    x.settings().extendedCommands(extended);
    x.settings().moduleTypes(modules);
    x.settings().followsRedis8(followsRedis8);
    x.settings().followsVersion10(followsVersion10);
    x.settings().followsVersion11(followsVersion11);
  }

  /**
   * Changes the keys as the commit of a granted part will, but leaves the part prepared. The caller
   * must have begun a journal, and must undo it before the next entry is applied.
   */
  public void rehearse(Execution x, Part part) {
    long ahead = x.unixAhead();
    int events = x.events.mark();
    boolean wasUploaded = decode(x, part);
    x.asTried(part.stamp(), part.seed(), part.unixAhead(), part.room());
    x.changes.beginTrial();
    runAsTried(x, part, wasUploaded);
    x.events.rollBack(events);
    x.unixAhead(ahead);
  }

  /** An open transaction may have locked far more keys than are awaited. */
  private static void unlocked(Execution x, Part part, boolean wasOpen) {
    x.changes.unlocked(wasOpen ? LockRequest.ofEverything() : part.keys());
  }

  private static void abort(Execution x) {
    Id id = id(x.args);
    forgetSettled(x, id);
    giveUp(x, id, true);
    x.reply.ok();
  }

  /** As {@link #abort}, for one who must know whether the part has held its keys until now. */
  private static void release(Execution x) {
    Id id = id(x.args);
    forgetSettled(x, id);
    int held = x.transactions.part(id) == null ? 0 : 1;
    giveUp(x, id, true);
    x.reply.integer(held);
  }

  /** The leaders of the groups find out how a part ends that is granted and stays so. */
  private static void resolve(Execution x) {
    Id id = id(x.args);
    forgetSettled(x, id);
    if (x.transactions.state(id) == null) {
      giveUp(x, id, false);
    }
    Part part = x.transactions.part(id);
    if (part == null) {
      x.transactions.keep(id);
      x.reply.ok();
    } else {
      x.transactions.leaveToGroups(part);
      x.reply.integer(0);
    }
  }

  /** The transaction will not be carried out; a part that still waits for its keys is told so. */
  public static void giveUp(Execution x, Id id, boolean refused) {
    Part part = x.transactions.part(id);
    boolean wasOpen = OpenTransaction.end(x, id, false);
    long waiting = x.transactions.giveUp(id, refused, x.now);
    if (part != null) {
      unlocked(x, part, wasOpen);
    }
    if (waiting != 0) {
      x.transactions.remove(waiting);
      BlockedCommands.Command command = x.blocked.find(waiting);
      if (command != null) {
        x.blocked.reply(command, Refusal.ENDED.reply(), x.now);
      }
    }
  }
}
