package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;

/** Makes one reply of those that several groups gave to their parts of a command. */
public final class CombinedReply {
  private CombinedReply() {}

  /**
   * Writes the reply to the whole command.
   *
   * @param replies to the parts; none is an error
   * @param partOfKey which part has the command's first key, its second, and so on; needed where
   *     each key has a reply
   */
  public static void write(CommandSpec spec, byte[][] replies, int[] partOfKey, RespWriter to) {
    switch (spec.combine()) {
      case SUM -> {
        long sum = 0;
        for (byte[] reply : replies) {
          sum += ReplyScan.number(reply, 0);
        }
        to.integer(sum);
      }
      case ALL_OK, NONE, GATHER -> to.raw(replies[0]);
      case CONCATENATE -> concatenate(replies, to);
      case BY_KEY_ORDER -> byKey(replies, partOfKey, to);
    }
  }

  private static void concatenate(byte[][] replies, RespWriter to) {
    long elements = 0;
    for (byte[] reply : replies) {
      elements += ReplyScan.number(reply, 0);
    }
    to.array((int) elements);
    for (byte[] reply : replies) {
      int body = ReplyScan.afterLine(reply, 0);
      to.raw(reply, body, reply.length - body);
    }
  }

  private static void byKey(byte[][] replies, int[] partOfKey, RespWriter to) {
    int[] at = new int[replies.length];
    for (int i = 0; i < replies.length; i++) {
      at[i] = ReplyScan.afterLine(replies[i], 0);
    }
    to.array(partOfKey.length);
    for (int part : partOfKey) {
      byte[] reply = replies[part];
      int end = ReplyScan.after(reply, at[part]);
      to.raw(reply, at[part], end - at[part]);
      at[part] = end;
    }
  }
}
