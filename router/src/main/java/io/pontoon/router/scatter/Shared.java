package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One command of the client, and the parts that share it.
 *
 * @param of the parts that execute some of it
 * @param partOfKey see {@link CombinedReply}; null when one group has all of its keys
 * @param streams the streams that it reads, since its reply may omit some; empty for other commands
 * @param ofAllKeys null when it names its keys
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // It is never compared or hashed.
record Shared(
    CommandSpec spec,
    List<Part> of,
    int @Nullable [] partOfKey,
    List<byte[]> streams,
    @Nullable AllKeysCommand ofAllKeys) {
  /** Takes this command's reply from each of the parts that execute it. */
  List<ReplyRange> next() {
    List<ReplyRange> replies = new ArrayList<>();
    of.forEach(part -> replies.add(part.nextRange()));
    return replies;
  }

  void write(List<ReplyRange> replies, @Nullable Randomness randomness, ReplyComposer to) {
    for (ReplyRange reply : replies) {
      if (ReplyScan.isError(reply.array(), reply.begin())) {
        reply.addTo(to);
        return;
      }
    }
    if (ofAllKeys != null) {
      ofAllKeys.write(replies, randomness, to);
    } else if (partOfKey == null) {
      replies.getFirst().addTo(to);
    } else if (!streams.isEmpty()) {
      StreamParts.write(streams, partOfKey, replies, to);
    } else {
      CombinedReply.write(spec, replies, partOfKey, to);
    }
  }
}
