package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.scatter.FanOut;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a command whose keys are in several groups is executed. This is the one routing decision:
 * {@link GroupRouting} makes it for new commands, {@link Resubmitter} for those whose slots moved
 * while they were in flight.
 */
@NullMarked
enum CrossGroupPath {
  /** Its keys were in one group when it was built; its sender gets {@link #bounceReply}. */
  BOUNCE,
  /** A transaction that locks the keys. */
  TRANSACTION,
  /** A read at all leaders at once, checked to show one moment. */
  SNAPSHOT_READ,
  /** Independent parts, which are not atomic together. */
  SPLIT,
  /** The error CROSSSLOT. */
  REJECT;

  /** Where a command comes from, and how consistent it must be. */
  enum Origin {
    /** A client's command at the level STRONG. */
    STRONG,
    /** A client's command at another level. */
    RELAXED,
    /** Taken back from a leader. It cannot be read again and again without losing its order. */
    MOVED_FROM_LEADER,
    /** A read that was taken back from a replica. */
    MOVED_FROM_REPLICA
  }

  static CrossGroupPath of(CommandSpec spec, Origin origin, FanOut fanOut, RouteTable routes) {
    Across across = spec.across();
    if (across == Across.WATCH || across == Across.SCRIPT || across == Across.WAIT) {
      return BOUNCE;
    }
    CrossGroupPath atomic = atomic(spec, origin);
    if (atomic != null) {
      return atomic;
    }
    return fanOut.splits(spec, routes) ? SPLIT : REJECT;
  }

  /** Null when the command need not, or cannot, be atomic. */
  private static @Nullable CrossGroupPath atomic(CommandSpec spec, Origin origin) {
    if (spec.isWrite()) {
      return TRANSACTION;
    }
    return switch (origin) {
      case MOVED_FROM_REPLICA ->
          spec.across() == Across.TRANSACTION || spec.across() == Across.STREAMS
              ? TRANSACTION
              : null;
      case MOVED_FROM_LEADER -> spec.across() == Across.GATHER ? null : TRANSACTION;
      case STRONG, RELAXED ->
          switch (spec.across()) {
            case TRANSACTION, STREAMS -> SNAPSHOT_READ;
            case SPLIT, GATHER ->
                origin == Origin.STRONG && !spec.isInternal() ? SNAPSHOT_READ : null;
            default -> null;
          };
    };
  }

  /** The reply that tells the sender of a bounced command to choose another way. */
  static byte[] bounceReply(CommandSpec spec) {
    return switch (spec.across()) {
      case WATCH -> Refusal.MOVED.reply();
      case SCRIPT -> ScriptRefusal.NOT_LOCAL.reply();
      case WAIT -> new Signal.Resend().reply();
      default -> throw new IllegalArgumentException(spec.quoted() + " is never bounced");
    };
  }
}
