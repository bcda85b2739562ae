package io.pontoon.node.replica.batch;

import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import java.util.Arrays;

/**
 * The reply to one batch, with the position of the replica that replies.
 *
 * @param hint id of the node that leads, or, with VOTER_MISSING, of one that is missing; 0 when
 *     unknown or irrelevant
 * @param index up to which the replica has applied its log
 * @param lagMillis see {@link ReplyBatch#lagMillis}
 * @param leads whether it leads
 * @param count replies to commands, each a varint length and RESP bytes
 * @param bytes where these begin; the array is used again after {@link Sink#reply}
 * @param length of these
 */
public record BatchReply(
    int group,
    long requestId,
    Status status,
    int hint,
    long index,
    int lagMillis,
    boolean leads,
    int count,
    byte[] bytes,
    int length) {

  /** Takes the replies for one connection to a router. Called on the lane's thread. */
  @FunctionalInterface
  public interface Sink {
    void reply(BatchReply reply);

    /** Whether the router can still be reached this way. */
    default boolean isOpen() {
      return true;
    }

    /** The router's greeting; null if there is no connection. */
    default Hello router() {
      return null;
    }

    /** The reply bytes that the router still takes unasked in this cycle. */
    default int inlineRoom() {
      return Integer.MAX_VALUE;
    }
  }

  /** The same with an array of its own. */
  BatchReply copy() {
    byte[] own = Arrays.copyOf(bytes, length);
    return new BatchReply(
        group, requestId, status, hint, index, lagMillis, leads, count, own, length);
  }
}
