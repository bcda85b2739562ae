package io.pontoon.common.rdb;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Reads a small hash as Redis wrote it before 2.6. Later servers still load it. */
@NullMarked
final class Zipmap {
  /**
   * As a length, this value means that four bytes follow. As the count, it means that the number of
   * fields is not stored.
   */
  private static final int LARGE = 254;

  private static final int END = 255;

  private final byte[] bytes;
  private int at;

  private Zipmap(byte[] bytes) {
    this.bytes = bytes;
  }

  static void read(byte[] bytes, ValueVisitor to) {
    Zipmap map = new Zipmap(bytes);
    int count = map.next();
    int seen = 0;
    for (int first = map.next(); first != END; first = map.next()) {
      byte[] name = map.take(map.length(first));
      long length = map.length(map.next());
      int unused = map.next();
      to.field(name, map.take(length));
      map.take(unused);
      seen++;
    }
    check(map.at == bytes.length && (count >= LARGE || count == seen));
  }

  private int next() {
    check(at < bytes.length);
    return bytes[at++] & 0xff;
  }

  private long length(int first) {
    check(first != END);
    return first < LARGE ? first : Crc64.littleEndian(take(4), 0, 4);
  }

  private byte[] take(long count) {
    check(count <= bytes.length - at);
    at += (int) count;
    return Arrays.copyOfRange(bytes, at - (int) count, at);
  }

  private static void check(boolean valid) {
    if (!valid) {
      throw new RdbException("a zipmap is damaged");
    }
  }
}
