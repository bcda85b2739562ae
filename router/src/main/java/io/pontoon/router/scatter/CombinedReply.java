package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.List;

/** Makes one reply of those that several groups gave to their parts of a command. */
final class CombinedReply {
  private CombinedReply() {}

  /**
   * Writes the reply to the whole command.
   *
   * @param replies to the parts; none is an error
   * @param partOfKey which part has the command's first key, its second, and so on; needed where
   *     each key has a reply
   */
  static void write(CommandSpec spec, List<ReplyRange> replies, int[] partOfKey, ReplyComposer to) {
    switch (spec.combine()) {
      case SUM -> to.writer().integer(sum(replies));
      case ALL_OK, NONE, GATHER -> replies.getFirst().addTo(to);
      case CONCATENATE -> concatenate(replies, to);
      case BY_KEY_ORDER -> byKey(replies, partOfKey, to);
    }
  }

  private static long sum(List<ReplyRange> replies) {
    long sum = 0;
    for (ReplyRange reply : replies) {
      sum += reply.number();
    }
    return sum;
  }

  private static void concatenate(List<ReplyRange> replies, ReplyComposer to) {
    to.writer().array((int) sum(replies));
    for (ReplyRange reply : replies) {
      to.add(reply.array(), reply.body(), reply.end() - reply.body());
    }
  }

  private static void byKey(List<ReplyRange> replies, int[] partOfKey, ReplyComposer to) {
    int[] at = new int[replies.size()];
    for (int i = 0; i < at.length; i++) {
      at[i] = replies.get(i).body();
    }
    to.writer().array(partOfKey.length);
    for (int part : partOfKey) {
      byte[] reply = replies.get(part).array();
      int end = ReplyScan.after(reply, at[part]);
      to.add(reply, at[part], end - at[part]);
      at[part] = end;
    }
  }
}
