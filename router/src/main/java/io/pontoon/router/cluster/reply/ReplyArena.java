package io.pontoon.router.cluster.reply;

/**
 * Memory for the replies that arrive in one tick; freed all at once when they have been written.
 */
public final class ReplyArena {
  private static final int BYTES = 256 << 10;
  private static final int OWN = 64 << 10;

  private byte[] array = new byte[BYTES];
  private int used;
  private int offset;

  /** Returns an array with {@code length} free bytes at {@link #offset()}. */
  public byte[] take(int length) {
    if (length > OWN) {
      offset = 0;
      return new byte[length];
    }
    if (array.length - used < length) {
      array = new byte[BYTES]; // the old one still holds replies of this tick
      used = 0;
    }
    offset = used;
    used += length;
    return array;
  }

  public int offset() {
    return offset;
  }

  public void reset() {
    used = 0;
  }
}
