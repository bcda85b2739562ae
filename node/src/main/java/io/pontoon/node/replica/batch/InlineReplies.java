package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.wire.Signal;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the replies that a router gets unasked within the {@link BatchReply.Sink#inlineRoom limit}
 * that the router has set. The others are held for the router to fetch when it has heap for them.
 * Only the transport changes: a session keeps the same replies for a retry.
 */
@NullMarked
public final class InlineReplies {
  /** A shorter reply is always sent, because fetching it would cost more than holding it. */
  private static final int HELD_MIN = 1 << 10;

  private InlineReplies() {}

  /** Returns the replies to a batch as they are to be sent. */
  public static Replies of(Replies replies, BatchOrigin origin, LongReplies held) {
    return limited(replies, origin, held, false);
  }

  /** The same for a late reply, which follows the ID of its command. */
  static Replies ofLate(Replies replies, BatchOrigin origin, LongReplies held) {
    return limited(replies, origin, held, true);
  }

  private static Replies limited(
      Replies replies, BatchOrigin origin, LongReplies held, boolean isLate) {
    int room = origin.sink().inlineRoom();
    if (replies.length() <= Math.max(room, HELD_MIN)) {
      return replies;
    }
    byte[] array = replies.array();
    ByteReader from = new ByteReader(array, 0, replies.length());
    Replies sent = new Replies();
    for (int place = 0; place < replies.count(); place++) {
      int length = from.nextLength();
      int at = from.skip(length);
      boolean isChanged = !isLate && Signal.of(array, at, length) instanceof Signal.Changed;
      int prefix = isLate ? Long.BYTES : isChanged ? Signal.Changed.BYTES : 0;
      if (length <= Math.max(room - sent.length(), HELD_MIN)
          || !mayBeHeld(array, at + prefix, length - prefix)) {
        sent.add(array, at, length);
        continue;
      }
      long id = held.hold(array, at + prefix, length - prefix);
      // The group keeps a late reply, so its router asks again if it could not fetch it.
      boolean ofWrite = !isLate && !replies.isRead(place);
      byte[] signal =
          new Signal.InPieces(id, length - prefix, ofWrite, array[at + prefix] == '$').reply();
      byte[] marked = Arrays.copyOfRange(array, at, at + prefix + signal.length);
      System.arraycopy(signal, 0, marked, prefix, signal.length);
      sent.add(marked, 0, marked.length);
    }
    int times = from.skip(0);
    sent.appendTimes(array, times, replies.length() - times);
    return sent;
  }

  /** A reply for which the node has no room is sent after all, and the router decides on it. */
  private static boolean mayBeHeld(byte[] array, int at, int length) {
    Signal signal = Signal.of(array, at, length);
    return (signal == null || signal instanceof Signal.Publishes) && LongReplies.hasRoom(length);
  }
}
