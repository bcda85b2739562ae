package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in one group that holds scripts or PUBLISH: {@link CompoundCommand#withScripts}. As
 * in Redis, an error of one command undoes nothing. If a script is refused, everything is undone,
 * including the watch, and the refusal is the entire reply. One instance serves all lanes.
 */
@NullMarked
final class ScriptedTransaction {
  private static final String OUT_OF_MEMORY =
      "EXECABORT Transaction discarded because of: " + CommandErrors.OUT_OF_MEMORY;

  private final CompoundCommand compound;
  private final CommandRunner commands;
  private final ScriptCommands scripts;

  ScriptedTransaction(CommandTable table, CommandRunner commands, ScriptCommands scripts) {
    this.compound = new CompoundCommand(table);
    this.commands = commands;
    this.scripts = scripts;
  }

  void run(Execution x) {
    if (x.script.isOverMemory() && grows(x.args)) {
      x.reply.error(OUT_OF_MEMORY);
      return;
    }
    boolean isWatched = x.args.length(0) > 0;
    long watch = TransactionCommands.watchId(x.args);
    List<ByteBuffer> watched = isWatched ? x.watches.keys(watch) : List.of();
    if (isWatched && !TransactionCommands.isUnchanged(x, compound)) {
      x.reply.nilArray();
      return;
    }
    ScriptScope scope = new ScriptScope(x, ScriptScope.STEPS_LONG);
    boolean isCommitted;
    try {
      isCommitted = scope.end(runAll(x, scope));
    } finally {
      scope.close();
    }
    if (!isCommitted && isWatched) {
      x.watches.begin(watch);
      watched.forEach(key -> x.watches.add(watch, key.array(), key.arrayOffset(), key.limit()));
    }
  }

  /**
   * Whether any command of the transaction may need more memory. Scripts are skipped, because they
   * check the memory limit themselves.
   */
  private boolean grows(Args args) {
    for (int i = compound.firstCommand(args); i < args.count(); i++) {
      CommandSpec spec = compound.command(args, i);
      if (spec.denyOom() && !ScriptRequest.is(spec)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable ScriptRefusal runAll(Execution x, ScriptScope scope) {
    Args args = x.args;
    int first = compound.firstCommand(args);
    x.reply.array(args.count() - first);
    Execution each = x.nested();
    for (int i = first; i < args.count(); i++) {
      int at = args.offset(i);
      CommandCodec.readArgs(args.array(), at, at + args.length(i), each.args);
      each.database(CommandCodec.flags(args.array(), at) >>> CommandCodec.DATABASE_SHIFT);
      each.beginWithin(x, compound.command(args, i), i - first);
      ScriptRefusal refusal = runOne(each, CommandCodec.flags(args.array(), at), scope, i - first);
      if (refusal != null) {
        return refusal;
      }
      x.endWithin(each);
    }
    return null;
  }

  private @Nullable ScriptRefusal runOne(Execution each, int flags, ScriptScope scope, int place) {
    CommandSpec spec = each.spec();
    if (ScriptRequest.is(spec)) {
      return runScript(each, scope);
    }
    if (spec.route() != CommandSpec.Route.ROUTER) {
      commands.run(each);
      return each.result.needsOtherKeys() ? scope.needsAllSlots() : scope.checkGrowth(0);
    } else if (!Publications.takes(spec)) {
      scope.replyTime(scope.nextTime(ByteBuffer.wrap(each.args.bytes(0)).getLong()));
    } else {
      return publish(each, flags, scope, place);
    }
    return null;
  }

  private @Nullable ScriptRefusal runScript(Execution each, ScriptScope scope) {
    Args request = each.args;
    int replyAt = each.reply.length();
    each.timer().beforeScript();
    ScriptRefusal refusal = scripts.run(each, scope);
    if (refusal == null && ScriptRequest.hasHeader(request)) {
      CommandSpec row = ScriptRequest.timedAs(ScriptRequest.has(request, ScriptRequest.LIBRARY));
      each.timer().afterScript(row, request, each.hasErrorAt(replyAt));
    }
    return refusal;
  }

  /**
   * Executes a PUBLISH that was queued in the transaction. The group delivers the message if it
   * stores the channel's subscriptions. Otherwise it returns the message for the router to publish.
   *
   * <p>Before cluster version 9, the group also had to own the slot of the ordinary channels to
   * deliver a shard channel's message. When that slot moved away, a later message for the same
   * shard channel could overtake the returned one.
   */
  private static @Nullable ScriptRefusal publish(
      Execution each, int flags, ScriptScope scope, int place) {
    int slot = ScriptScope.homeOf(each.spec(), each.args, (flags & CommandCodec.SHARD_SLOT) != 0);
    if ((flags & CommandCodec.RETURNED) != 0
        || !(each.settings().followsRedis8() || scope.hasChannels(ChannelKind.SLOT))
        || !scope.hasChannels(slot)) {
      scope.deferred().addQueued(each.spec(), each.args, place);
      each.reply.integer(0);
    } else if (scope.budget() <= 0) {
      return ScriptRefusal.OVER_BUDGET;
    } else {
      String error = scope.publish(each.spec(), each.args, slot);
      if (error != null) {
        each.reply.error(error);
      }
    }
    return null;
  }
}
