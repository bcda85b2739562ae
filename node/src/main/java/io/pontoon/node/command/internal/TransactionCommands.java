package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;
import io.pontoon.node.store.TypeIndexes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Transactions whose keys are all in one group:
 * https://redis.io/docs/latest/develop/using-commands/transactions/. Routers queue a client's
 * commands and send them as one. As in Redis nothing is undone when one of them fails.
 */
public final class TransactionCommands {
  /** Expired fields of a watched hash that are removed at once. */
  private static final int FIELDS_MAX = 1024;

  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  private final CommandRunner commands;
  private final CompoundCommand compound;

  private TransactionCommands(CommandTable table, CommandRunner commands) {
    this.commands = commands;
    this.compound = new CompoundCommand(table);
  }

  public static TransactionCommands bind(
      Binder binder, CommandTable table, CommandRunner commands) {
    TransactionCommands functions = new TransactionCommands(table, commands);
    binder.bind(table.internal("watch"), TransactionCommands::watch);
    binder.bind(table.internal("unwatch"), TransactionCommands::unwatch);
    binder.bind(functions.compound.transaction(true), functions::run);
    binder.bind(functions.compound.transaction(false), functions::run);
    binder.bind(table.internal("snapshot_read"), functions::snapshotRead);
    return functions;
  }

  /** Routers of earlier releases ask how long the keys have been unchanged; -1 makes them lock. */
  private void snapshotRead(Execution x) {
    x.reply.array(2);
    x.reply.integer(-1);
    runAll(x);
  }

  static long watchId(Args args) {
    return args.length(0) == CompoundCommand.WATCH_ID
        ? ByteBuffer.wrap(args.array()).getLong(args.offset(0))
        : 0;
  }

  /**
   * A key or field whose time is up does not exist, so it is removed first: that is no change
   * later.
   */
  private static void watch(Execution x) {
    Args args = x.args;
    long id = watchId(args);
    // After a slot move, the router's count of earlier keys may be that of another group.
    if (args.is(1, "0") || (x.settings().movesWatches() && !args.is(1, "-"))) {
      x.watches.begin(id);
    }
    for (int i = 2; i < args.count(); i++) {
      x.changes.removeExpired(args.array(), args.offset(i), args.length(i), FIELDS_MAX);
      x.watches.add(id, args.array(), args.offset(i), args.length(i));
    }
    x.reply.ok();
  }

  private static void unwatch(Execution x) {
    x.watches.end(watchId(x.args));
    x.reply.ok();
  }

  /**
   * Whether a held command may rename a linked key. Commands that cannot be undone must be refused
   * before the first one runs. The database is ignored, because MOVE or SWAPDB may come first.
   */
  boolean renamesLinked(Execution x) {
    TypeIndexes indexes = x.keyspace.writer().indexes();
    if (!indexes.hasLinks()) {
      return false;
    }
    for (int i = compound.firstCommand(x.args); i < x.args.count(); i++) {
      if (compound.command(x.args, i).across().renames()) {
        Args names = CompoundCommand.held(x.args, i);
        if (names.count() > 0
            && indexes.linkedKeys(
                    KeyHashes.accessByName(
                        new CRC32C(), names.array(), names.offset(0), names.length(0), true))
                > 0) {
          return true;
        }
      }
    }
    return false;
  }

  private void run(Execution x) {
    if (renamesLinked(x)) {
      x.reply.error(Signal.NeedsOtherKeys.ERROR);
      return;
    }
    Args args = x.args;
    if (args.length(0) > 0 && !isUnchanged(x, compound)) {
      x.reply.nilArray();
      return;
    }
    if (DiskCheck.mayOutgrowRoom(x)) {
      runWithinRoom(x);
    } else {
      runAll(x);
    }
  }

  /** Undoes all commands if together they add more than there is room for. */
  private void runWithinRoom(Execution x) {
    ScriptScope scope = new ScriptScope(x, ScriptScope.NO_SCRIPTS);
    try {
      runAll(x);
      GrowthLimit.Excess excess = x.settings().growth().excess();
      scope.end(excess == null ? null : scope.fail(ABORTED + excess.error()));
    } finally {
      scope.close();
    }
  }

  /**
   * Carries out all commands that this one holds, each answered into an array. Returns the first
   * error among the replies, without its sign; null when there is none.
   */
  String runAll(Execution x) {
    return runAll(x, false);
  }

  /** {@code isTrial} lets it end early, if the caller's {@link GrowthLimit} has an excess. */
  String runAll(Execution x, boolean isTrial) {
    Args args = x.args;
    int first = compound.firstCommand(args);
    x.reply.array(args.count() - first);
    Execution each = x.nested();
    String error = null;
    for (int i = first; i < args.count(); i++) {
      int end = args.offset(i) + args.length(i);
      CommandCodec.readArgs(args.array(), args.offset(i), end, each.args);
      int begin = x.reply.length();
      each.database(
          CommandCodec.flags(args.array(), args.offset(i)) >>> CommandCodec.DATABASE_SHIFT);
      each.beginWithin(x, compound.command(args, i), i - first);
      commands.run(each);
      x.endWithin(each);
      // An error that another replica may not have must not decide the vote of a part.
      boolean isReplicated = each.result.isAlike() || !x.hasConstantCharges();
      if (each.result.needsOtherKeys()) {
        error = Signal.NeedsOtherKeys.ERROR;
      } else if (error == null && isReplicated && x.reply.array()[begin] == '-') {
        int length = x.reply.length() - begin - 3;
        error = new String(x.reply.array(), begin + 1, length, StandardCharsets.ISO_8859_1);
      }
      if (isTrial && x.settings().growth().exceedsMemory()) {
        break;
      }
    }
    return error;
  }

  /** Ends the current transaction's watch; returns whether no watched key has changed. */
  static boolean isUnchanged(Execution x, CompoundCommand compound) {
    long watch = watchId(x.args);
    removeExpired(x, watch);
    boolean isWhole =
        !x.settings().movesWatches()
            || compound.watched(x.args).stream().allMatch(key -> x.watches.isWatched(watch, key));
    return x.watches.end(watch) && isWhole;
  }

  /** A watched key whose time is over has changed, and so has one of which a field is gone. */
  static void removeExpired(Execution x, long watch) {
    for (ByteBuffer key : x.watches.keys(watch)) {
      removeExpired(x, key.array());
    }
  }

  static void removeExpired(Execution x, byte[] key) {
    x.changes.removeExpired(key, 0, key.length, FIELDS_MAX);
  }
}
