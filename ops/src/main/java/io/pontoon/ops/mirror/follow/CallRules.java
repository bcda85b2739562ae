package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CommandSpec;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rules by which a call on a large key becomes commands, so that the key is not sent whole. */
@NullMarked
final class CallRules {
  /** Repeats on a follower what one call has done to one key. */
  interface Rule {
    /** Sends the commands. Returns false to have the key sent whole instead. */
    boolean apply(RecordedCall call);
  }

  private static final Rule SAME =
      call -> {
        call.sendUnchanged();
        return true;
      };

  private static final Set<String> SAME_ROWS = Set.of("rpush", "lpush", "sadd", "zadd", "append");

  private CallRules() {}

  /** A row's rule; null if its keys are sent whole, or if it holds other commands. */
  static @Nullable Rule of(CommandSpec row) {
    return SAME_ROWS.contains(row.name()) ? SAME : null;
  }
}
