package io.pontoon.common.rdb;

/** LibLZF's format, in which Redis packs strings: literal runs, and references to bytes before. */
final class Lzf {
  /** A reference of three bytes stands for 264 at the most. */
  private static final int GAIN_MAX = 264 / 3;

  private Lzf() {}

  /**
   * Whether so many bytes can come out of so many packed ones: asked before room is made for them.
   */
  static boolean isPossible(long packed, long unpacked) {
    // At worst each byte is a run of its own, of two.
    return unpacked <= packed * GAIN_MAX && packed <= 2 * unpacked;
  }

  /**
   * @throws RdbException when they are not so many bytes packed
   */
  static byte[] unpack(byte[] from, int length) {
    byte[] to = new byte[length];
    int at = 0;
    int out = 0;
    while (at < from.length) {
      int control = from[at++] & 0xff;
      if (control < 32) {
        int run = control + 1;
        check(at + run <= from.length && out + run <= length);
        System.arraycopy(from, at, to, out, run);
        at += run;
        out += run;
        continue;
      }
      int run = control >>> 5;
      if (run == 7) {
        check(at < from.length);
        run += from[at++] & 0xff;
      }
      run += 2;
      check(at < from.length);
      int back = ((control & 0x1f) << 8 | from[at++] & 0xff) + 1;
      check(back <= out && out + run <= length);
      for (int end = out + run; out < end; out++) {
        to[out] = to[out - back]; // one by one: what is copied may begin within itself
      }
    }
    check(out == length);
    return to;
  }

  private static void check(boolean sound) {
    if (!sound) {
      throw new RdbException("a packed string is damaged");
    }
  }
}
