package io.pontoon.common.command.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * In place of a command's reply: it found nothing to do and waits at its group, which will send the
 * reply when it has one. Behind the mark stand for how long a client wants to wait, and the reply
 * for one that has waited so long. Nothing that RESP knows begins so, and no client ever sees this.
 */
public final class Blocked {
  /**
   * In place of a late reply: the group does not know the command, or has given its slot away, so
   * it is to be sent anew.
   */
  public static final byte[] AGAIN = {3};

  /** What ends a command that still waits, and so was not carried out. */
  public static final byte[] ENDED = {4};

  private static final byte MARK = 2;

  /** As {@link #MARK}; in front of the last part stands a command with its length. */
  private static final byte MARK_CHANGED = 5;

  private static final int HEAD = 1 + Long.BYTES;

  private Blocked() {}

  /**
   * What the group replies.
   *
   * @param timeoutMillis 0: no end
   * @param changed the command as it waits, if it must be sent so should it be sent anew; else null
   * @param nil the reply for a client that has waited for so long
   */
  public static byte[] reply(
      long timeoutMillis, byte[] changed, byte[] nil, int offset, int length) {
    int more = changed == null ? 0 : Integer.BYTES + changed.length;
    ByteBuffer reply = ByteBuffer.allocate(HEAD + more + length);
    reply.put(changed == null ? MARK : MARK_CHANGED).putLong(timeoutMillis);
    if (changed != null) {
      reply.putInt(changed.length).put(changed);
    }
    return reply.put(nil, offset, length).array();
  }

  /** The command as it waits; null when it is as it was sent. */
  public static byte[] changed(byte[] reply, int offset) {
    if (reply[offset] != MARK_CHANGED) {
      return null;
    }
    int from = offset + HEAD + Integer.BYTES;
    int length = ByteBuffer.wrap(reply).getInt(offset + HEAD);
    return Arrays.copyOfRange(reply, from, from + length);
  }

  /** The reply for a client that gives up. */
  public static byte[] nil(byte[] reply, int offset, int length) {
    int from = offset + HEAD;
    if (reply[offset] == MARK_CHANGED) {
      from += Integer.BYTES + ByteBuffer.wrap(reply).getInt(from);
    }
    return Arrays.copyOfRange(reply, from, offset + length);
  }

  public static long timeoutMillis(byte[] reply, int offset) {
    return ByteBuffer.wrap(reply).getLong(offset + 1);
  }

  public static boolean is(byte[] reply, int offset) {
    return reply[offset] == MARK || reply[offset] == MARK_CHANGED;
  }

  /** Whether the reply of a wait for a turn is the key at which the turn has come. */
  public static boolean isTurn(byte[] reply, int offset) {
    return reply[offset] == '$';
  }

  /** Whether the reply is one of {@link #AGAIN} and {@link #ENDED}. */
  public static boolean is(byte[] sign, byte[] reply, int offset, int length) {
    return (length == 1 || length == HEAD) && reply[offset] == sign[0];
  }

  /**
   * {@link #AGAIN} for a command whose slot has left. It is sent anew with its ticket, which gives
   * it its old place among those that wait; 0: it has none.
   */
  public static byte[] again(long ticket) {
    return ticket == 0 ? AGAIN : ByteBuffer.allocate(HEAD).put(AGAIN).putLong(ticket).array();
  }

  /** The ticket in a reply that is {@link #AGAIN}; {@code known} when it has none. */
  public static long ticket(byte[] reply, int offset, int length, long known) {
    return length == HEAD ? ByteBuffer.wrap(reply).getLong(offset + 1) : known;
  }
}
