package io.pontoon.router.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.ReplyScan;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The first short reply to each command of one run of a script. The scout of the next run takes
 * them as guesses, so that it can start before any call has been answered.
 */
@NullMarked
final class RecentReplies {
  private static final int COMMANDS_MAX = 8;
  private static final int BYTES_MAX = 128;

  private final String keyspace;
  private final Map<Integer, byte[]> byCommand = new HashMap<>();

  RecentReplies(String keyspace) {
    this.keyspace = keyspace;
  }

  /** Data of one private keyspace must not steer the trials of another. */
  boolean isOf(String other) {
    return keyspace.equals(other);
  }

  void add(CommandSpec command, byte[] reply) {
    if (command.hasKeys()
        && reply.length <= BYTES_MAX
        && !ReplyScan.isError(reply, 0)
        && byCommand.size() < COMMANDS_MAX) {
      byCommand.putIfAbsent(command.id(), reply);
    }
  }

  byte @Nullable [] of(CommandSpec command) {
    return byCommand.get(command.id());
  }
}
