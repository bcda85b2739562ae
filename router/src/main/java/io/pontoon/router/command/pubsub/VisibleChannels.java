package io.pontoon.router.command.pubsub;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Removes from a reply of PUBSUB what a private keyspace's user may not see. A hidden channel is
 * left out of a list, and has no subscribers in a count.
 */
@NullMarked
record VisibleChannels(Permissions permissions, ReplySink sink) implements ReplySink {
  static ReplySink of(Permissions permissions, ReplySink sink) {
    return permissions.keyspace().isEmpty() ? sink : new VisibleChannels(permissions, sink);
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    if (from[offset] != '*') {
      sink.onReply(from, offset, length);
      return;
    }
    RespWriter elements = new RespWriter(length);
    int count = 0;
    int end = offset + length;
    int at = ReplyScan.afterLine(from, offset);
    while (at < end) {
      int text = ReplyScan.afterLine(from, at);
      at = ReplyScan.after(from, at);
      String name = new String(from, text, at - 2 - text, StandardCharsets.ISO_8859_1);
      boolean isVisible = permissions.seesChannel(name);
      if (at < end && from[at] == ':') {
        elements.bulk(name);
        elements.integer(isVisible ? ReplyScan.number(from, at) : 0);
        at = ReplyScan.after(from, at);
        count += 2;
      } else if (isVisible) {
        elements.bulk(name);
        count++;
      }
    }
    RespWriter to = new RespWriter(length);
    to.array(count);
    to.raw(elements.array(), 0, elements.length());
    sink.onReply(to.array(), 0, to.length());
  }

  @Override
  public void onError(Failure failure) {
    sink.onError(failure);
  }
}
