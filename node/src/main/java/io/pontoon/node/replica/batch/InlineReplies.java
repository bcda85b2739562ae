package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the replies that a router gets unasked within the {@link BatchReply.Sink#inlineRoom limit}
 * that the router has set. The others are held for the router to fetch when it has heap for them. A
 * read is refused if the node has no room to hold its reply; that of a write is always held. Only
 * the transport changes: a session keeps the same replies for a retry.
 */
@NullMarked
public final class InlineReplies {
  /** A shorter reply is always sent, because fetching it would cost more than holding it. */
  private static final int HELD_MIN = 1 << 10;

  private static final int SHORT_MAX = 64 << 10;
  private static final int SHORT_ROOM = 16 << 20;
  private static final byte[] NO_ROOM =
      ("-" + LongReply.NO_ROOM + "\r\n").getBytes(StandardCharsets.US_ASCII);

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
      if (!isLate && replies.isRead(place) && !hasRoom(length)) {
        add(sent, array, at, prefix, NO_ROOM);
        continue;
      }
      long id = held.hold(array, at + prefix, length - prefix);
      // The group keeps a late reply, so its router asks again if it could not fetch it.
      boolean ofWrite = !isLate && !replies.isRead(place);
      byte[] signal =
          new Signal.InPieces(id, length - prefix, ofWrite, array[at + prefix] == '$').reply();
      add(sent, array, at, prefix, signal);
    }
    int times = from.skip(0);
    sent.appendTimes(array, times, replies.length() - times);
    return sent;
  }

  /** Adds a replacement for the reply at {@code at}, behind the prefix of that reply. */
  private static void add(Replies sent, byte[] array, int at, int prefix, byte[] replacement) {
    byte[] marked = Arrays.copyOfRange(array, at, at + prefix + replacement.length);
    System.arraycopy(replacement, 0, marked, prefix, replacement.length);
    sent.add(marked, 0, marked.length);
  }

  /** Short replies have room of their own, so that unread long ones do not keep them out. */
  private static boolean hasRoom(int length) {
    return LongReplies.hasRoom(length <= SHORT_MAX ? (long) length - SHORT_ROOM : length);
  }

  private static boolean mayBeHeld(byte[] array, int at, int length) {
    Signal signal = Signal.of(array, at, length);
    return signal == null || signal instanceof Signal.Publishes;
  }
}
