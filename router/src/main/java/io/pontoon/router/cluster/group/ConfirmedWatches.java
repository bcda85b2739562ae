package io.pontoon.router.cluster.group;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the watches of a batch that the leader has confirmed before their commit. Such a watch is
 * valid only at that position in the log, because its keys may change before a later one. So the
 * command is disarmed in the batch, and does nothing if it is ever resent.
 */
@NullMarked
final class ConfirmedWatches {
  static final int ROW = CommandTable.standard().internal("watch").id();
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  private ConfirmedWatches() {}

  /** {@code reply} lists the places of the confirmed watches in ascending order. */
  static void answer(Batch batch, GroupReply reply) {
    ByteReader places =
        new ByteReader(reply.bytes(), reply.offset(), reply.offset() + reply.length());
    Args args = new Args();
    int next = 0;
    int at = 0;
    while (places.hasMore()) {
      long place = places.nextVarint();
      int id = -1;
      for (; next <= place && next < batch.count(); next++) {
        id = CommandCodec.id(batch.bytes(), at);
        at = CommandCodec.readArgs(batch.bytes(), at, batch.length(), args);
      }
      if (id != ROW || next != place + 1) {
        throw new IllegalArgumentException("damaged answer: no watch at place " + place);
      }
      if (args.is(1, "0")) {
        disarm(args);
        batch.replaceSink(next - 1, ReplySink.IGNORED).onReply(OK, 0, OK.length);
      }
    }
  }

  /** With another ID and {@code -} as its count, the command neither begins nor extends a watch. */
  private static void disarm(Args watch) {
    watch.array()[watch.offset(0)] ^= 1;
    watch.array()[watch.offset(1)] = '-';
  }
}
