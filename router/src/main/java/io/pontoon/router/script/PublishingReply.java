package io.pontoon.router.script;

import io.pontoon.common.command.Publications;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The reply of a script or a transaction while the router publishes its messages. It takes the
 * reply to each PUBLISH that the transaction has queued, in place of the group's placeholder.
 */
@NullMarked
public final class PublishingReply {
  private final byte[] reply;

  /** By their place in the array. */
  private final Map<Integer, byte[]> counts = new TreeMap<>();

  /** Copies a group's reply without the {@link Publications} in front of it. */
  public PublishingReply(byte[] from, int offset, int length) {
    reply =
        Arrays.copyOfRange(
            from, offset + Publications.prefixLength(from, offset, length), offset + length);
  }

  /** A message has been published with this reply, which is kept. */
  public void published(Publications.Message message, byte[] result) {
    if (message.place() != Publications.Message.OF_SCRIPT) {
      counts.put(message.place(), result);
    }
  }

  /** The reply for the client. */
  public byte[] bytes() {
    if (counts.isEmpty()) {
      return reply;
    }
    RespWriter to = new RespWriter(reply.length);
    int at = ReplyScan.afterLine(reply, 0);
    to.raw(reply, 0, at);
    for (int place = 0; at < reply.length; place++) {
      int end = ReplyScan.after(reply, at);
      byte[] count = counts.get(place);
      if (count == null) {
        to.raw(reply, at, end - at);
      } else {
        to.raw(count);
      }
      at = end;
    }
    return to.toBytes();
  }
}
