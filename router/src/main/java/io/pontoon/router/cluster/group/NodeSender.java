package io.pontoon.router.cluster.group;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;

/** Sends batches to nodes, for the links to groups. */
public interface NodeSender {
  /** Result of an attempt to send. */
  enum Sent {
    YES,
    /** The connection's write buffer is full, or the link is still opening. */
    FULL,
    /** There is no connection. */
    DOWN
  }

  /** Adds the batch to the frame that is sent to {@code node} at the end of the tick. */
  Sent send(int node, int group, long requestId, long session, long seq, long acked, Batch batch);

  /**
   * Clients may ask for the replies to this batch of a session. Returns whether the group will be
   * told to keep them; then {@link GroupLink#kept} follows.
   */
  default boolean keepReplies(int group, long session, long batch) {
    return false;
  }

  /** The link was idle and has got a command: it must be flushed until it is idle again. */
  default void hasWork(GroupLink link) {}

  /** A node refused a request because this loop's map is outdated. */
  void mapIsStale();

  /** The epoch of the newest map. */
  long epoch();

  /** Sends a command whose slot has moved to the slot's new group. */
  void reroute(MovedCommand command, long now);

  /** A replica does not have the slot of a read; it is sent again when the map has changed. */
  void moved(MovedCommand read, long now);

  /** Gives reads that were routed by the current map a place in the group's log, in this order. */
  default void readThroughLog(int group, List<MovedCommand> reads, long now) {
    throw new IllegalArgumentException("this sender has no links to leaders");
  }

  /**
   * A command waits at its group for a transaction.
   *
   * @param again whether it was sent more than once, so that its reply may have been lost already
   */
  default void waits(int group, long id, MovedCommand command, boolean again) {
    throw new IllegalArgumentException("nobody takes late replies");
  }

  /** The batch that is being delivered has this in place of a reply. */
  default void download(Signal.InPieces reply, ReplySink sink) {
    throw new IllegalArgumentException("nobody fetches long replies");
  }

  /**
   * Whether gossip or the probes have stopped hearing the node. Its connection may still look open.
   */
  default boolean isSuspected(int node) {
    return false;
  }

  /** Reports that the node has not replied in time. */
  default void onSilence(int node) {}

  /** Whether the link to the node is known to drop large packets. */
  default boolean dropsLarge(int node) {
    return false;
  }

  /** Replaces the connection to the node, because data that cannot arrive blocks it. */
  default void reconnect(int node) {}

  /** The node believed to lead a group; 0 when none is known. */
  int leader(int group);

  /** The key that signs {@link OutcomeToken}s; empty while the cluster has none. */
  default String outcomeKey() {
    return "";
  }
}
