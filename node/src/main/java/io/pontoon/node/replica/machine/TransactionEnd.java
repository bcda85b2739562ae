package io.pontoon.node.replica.machine;

import io.pontoon.node.transaction.Transactions.Id;
import java.nio.ByteBuffer;

/** How a transaction ends that a leader has looked into, as its group's log tells it. */
public final class TransactionEnd {
  /** All groups have granted their parts. */
  public static final byte COMMIT = 1;

  /** One has not. */
  public static final byte ABORT = 2;

  /** This group has not granted its part, if that is still so, and never will. */
  public static final byte NEVER = 3;

  /** It was committed long ago, and no other group need ask any more. */
  public static final byte FORGET = 4;

  private TransactionEnd() {}

  public static byte[] encode(Id id, byte how) {
    ByteBuffer to = ByteBuffer.allocate(1 + 2 * Long.BYTES);
    return to.put(how).putLong(id.loop()).putLong(id.number()).array();
  }

  public static byte how(ByteBuffer from) {
    return from.get(from.position());
  }

  public static Id id(ByteBuffer from) {
    int at = from.position() + 1;
    return new Id(from.getLong(at), from.getLong(at + Long.BYTES));
  }
}
