package io.pontoon.router.script;

import io.pontoon.common.command.Publications;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The reply of a script or a transaction while the router publishes its messages. The reply to each
 * queued PUBLISH replaces the group's placeholder.
 */
@NullMarked
public final class PublishingReply {
  private final byte[] reply;

  /** The replies to PUBLISH, by their position in the array. */
  private final Map<Integer, byte[]> counts = new TreeMap<>();

  /** Copies a group's reply without the {@link Publications} that precede it. */
  public PublishingReply(byte[] from, int offset, int length) {
    reply =
        Arrays.copyOfRange(
            from, offset + Publications.prefixLength(from, offset, length), offset + length);
  }

  /** Records the reply to a published message. The array is kept, not copied. */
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
    ReplyComposer to = new ReplyComposer(new RespWriter(256));
    int at = ReplyScan.afterLine(reply, 0);
    to.add(reply, 0, at);
    for (int place = 0; at < reply.length; place++) {
      int end = ReplyScan.after(reply, at);
      byte[] count = counts.get(place);
      if (count == null) {
        to.add(reply, at, end - at);
      } else {
        to.add(count);
      }
      at = end;
    }
    return to.toBytes();
  }
}
