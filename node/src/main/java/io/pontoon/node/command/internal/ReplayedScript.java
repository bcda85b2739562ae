package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.ScriptEffects;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Applies the effects that the leader's {@link AppliedScript} has recorded, without running Lua.
 */
@NullMarked
final class ReplayedScript {
  /**
   * A flag of a recorded call, with two meanings. For PUBLISH, it means that the group posted the
   * message itself instead of returning it to the router. For any other command, it means that the
   * command was allowed to access all keys.
   */
  static final int WHOLE_GROUP = CommandCodec.ROUGHLY;

  private ReplayedScript() {}

  /**
   * Applies the recorded calls of the script request in {@code x}, and writes its recorded reply.
   */
  static void apply(
      Execution x, ScriptScope scope, CommandRunner commands, ScriptEffects.Script effects) {
    ScriptEffects.Totals before = scope.totals(x);
    boolean resp3 = x.reply.resp3();
    int begin = x.reply.length();
    byte[] bytes = effects.bytes();
    Execution each = x.nested();
    for (int at = effects.from(); at < effects.to(); ) {
      long seed = ByteBuffer.wrap(bytes).getLong(at);
      int command = at + Long.BYTES;
      CommandSpec spec = CommandTable.standard().byId(CommandCodec.id(bytes, command));
      int flags = CommandCodec.flags(bytes, command);
      at = CommandCodec.readArgs(bytes, command, effects.to(), each.args);
      x.reply.protocol((flags & CommandCodec.RESP3) != 0);
      if (!Publications.takes(spec)) {
        each.database(flags >>> CommandCodec.DATABASE_SHIFT);
        each.beginCall(x, spec, x.now, seed);
        if ((flags & WHOLE_GROUP) != 0) {
          each.script.reachAllKeys();
        }
        scope.runCall(commands, each);
        x.endCall(each);
      } else if ((flags & WHOLE_GROUP) != 0) {
        boolean bySlot = ScriptRequest.has(x.args, ScriptRequest.VERSION_7);
        scope.publish(spec, each.args, ScriptScope.homeOf(spec, each.args, bySlot));
      } else {
        scope.deferred().add(spec, each.args);
      }
      x.reply.truncate(begin);
    }
    x.reply.protocol(resp3);
    x.reply.raw(bytes, effects.replyAt(), effects.end() - effects.replyAt());
    scope.count(x, before, effects.totals());
  }
}
