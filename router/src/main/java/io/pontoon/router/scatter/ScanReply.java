package io.pontoon.router.scatter;

import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads the replies of groups to SCAN. */
@NullMarked
final class ScanReply {
  private ScanReply() {}

  static long cursor(byte[] reply) {
    return ReplyScan.number(reply, ReplyScan.afterLine(reply, ReplyScan.afterLine(reply, 0)) - 1);
  }

  static int keys(byte[] reply) {
    return (int) ReplyScan.number(reply, keysAt(reply));
  }

  /** Writes the keys of all replies as one array. */
  static void writeKeys(List<byte[]> replies, ReplyComposer to) {
    to.writer().array(replies.stream().mapToInt(ScanReply::keys).sum());
    for (byte[] reply : replies) {
      int at = ReplyScan.afterLine(reply, keysAt(reply));
      to.add(reply, at, reply.length - at);
    }
  }

  private static int keysAt(byte[] reply) {
    return ReplyScan.after(reply, ReplyScan.afterLine(reply, 0));
  }
}
