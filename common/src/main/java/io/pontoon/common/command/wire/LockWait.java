package io.pontoon.common.command.wire;

import java.nio.ByteBuffer;

/**
 * In place of a command's reply: a transaction over several groups holds one of its keys. Nothing
 * that RESP knows begins so, and no client ever sees this.
 */
public final class LockWait {
  /** A plain read was not carried out: it is to be sent as one that has its place in the log. */
  public static final byte[] ORDER = {7};

  private static final byte MARK = 6;
  private static final int LENGTH = 1 + Long.BYTES;

  private LockWait() {}

  /** The command waits for its turn, and its reply will come late, under this id. */
  public static byte[] reply(long id) {
    return ByteBuffer.allocate(LENGTH).put(MARK).putLong(id).array();
  }

  public static boolean is(byte[] reply, int offset, int length) {
    return length == LENGTH && reply[offset] == MARK;
  }

  public static long id(byte[] reply, int offset) {
    return ByteBuffer.wrap(reply).getLong(offset + 1);
  }

  /** Whether the reply is {@link #ORDER}. */
  public static boolean isOrder(byte[] reply, int offset, int length) {
    return length == 1 && reply[offset] == ORDER[0];
  }
}
