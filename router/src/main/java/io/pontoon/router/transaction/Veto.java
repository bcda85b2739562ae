package io.pontoon.router.transaction;

import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Why a group has not granted its part. It never will, so the transaction may be aborted. */
@NullMarked
public sealed interface Veto {
  /** The group's refusal. */
  record Refused(Refusal why) implements Veto {}

  /**
   * A planned command has returned a different reply than the plan expects. {@code index}
   * identifies the command; see {@code Conditions}.
   */
  record Stale(int index) implements Veto {}

  /** These of the part's several watches have failed. */
  record WatchesFailed(List<Long> watches) implements Veto {}

  /** The group has replied with an error. */
  record Rejected(Failure failure) implements Veto {}

  /** The part was queued for the group, but certainly not executed. */
  record Failed(Failure failure) implements Veto {}

  /** The router's queue for the group is full. */
  record QueueFull() implements Veto {}

  /**
   * Slots have moved since a transaction over all keys began, so it could process a slot twice or
   * not at all.
   */
  record Outdated() implements Veto {}

  /** The cluster map no longer has the group. */
  record NoGroup() implements Veto {}

  /**
   * Decodes a group's reply to a part or a trial as a veto. Returns null if the group has instead
   * returned the replies to the commands.
   */
  static @Nullable Veto in(byte[] from, int offset, int length) {
    Signal signal = Signal.of(from, offset, length);
    if (signal instanceof Refusal refusal) {
      return new Refused(refusal);
    }
    if (signal instanceof Signal.WatchesFailed(List<Long> watches)) {
      return new WatchesFailed(watches);
    }
    if (ReplyScan.isError(from, offset)) {
      return new Rejected(Failure.ofReply(from, offset));
    }
    return from[offset] == ':' ? new Stale((int) ReplyScan.number(from, offset)) : null;
  }
}
