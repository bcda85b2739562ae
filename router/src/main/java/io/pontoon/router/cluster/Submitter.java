package io.pontoon.router.cluster;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;

/**
 * Sends the parts of a command to groups on behalf of a client, in its protocol version and in
 * order with its writes in flight.
 */
public interface Submitter {
  /**
   * Sends a command, or a part of one, to a group. For a write the caller must call {@link
   * #settled} when the reply has come.
   *
   * @param flags of {@code CommandCodec}, added to the submitter's own
   * @return null when it was sent; else the error for the client, and {@code sink} will not be
   *     called
   */
  String submit(int group, CommandSpec spec, Args args, ReplySink sink, int flags);

  /**
   * As {@link #submit}, for a read. Its sink gets {@link ReplySink#onUnchanged} if the group finds
   * that its keys have not changed since before it was sent.
   */
  default String submitMarked(int group, CommandSpec spec, Args args, ReplySink sink) {
    return submit(group, spec, args, sink, 0);
  }

  /** Whether replies are to be in RESP3. */
  default boolean resp3() {
    return false;
  }

  /** The numbered database that the client has selected. */
  default int database() {
    return 0;
  }

  /** See {@code Permissions.updatesKey}. */
  default boolean mayUpdate(String key) {
    return true;
  }

  /** A read has begun that may be sent more than once: the next write must wait for its reply. */
  default void readsAgain() {}

  /** A part of a transaction that has only this client's commands was just sent to the group. */
  default void sentPart(int group, Args part) {}

  /** The reply to a write to the group has come. */
  void settled(int group);

  /**
   * A group has granted its part of a transaction; {@link ClusterClient#replySource} tells which.
   */
  default void granted() {
    answered();
  }

  /** The reply to a part has come; {@link ClusterClient#replySource} is its origin. */
  default void answered() {}

  /** That of the command on whose behalf it sends. */
  default Timing timing() {
    return Timing.NONE;
  }

  ClusterClient clusterClient();

  default LargeLimits large() {
    return clusterClient().large();
  }

  /** The groups for commands without keys, ascending. Must not be modified. */
  default int[] groups() {
    return clusterClient().table().owners();
  }
}
