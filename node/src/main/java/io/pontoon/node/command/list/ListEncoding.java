package io.pontoon.node.command.list;

import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.encoding.Numbers;

/** Whether Redis 7.2 would keep a list as one listpack, had its elements been pushed one by one. */
final class ListEncoding {
  private static final int EMPTY_BYTES = 7;

  /**
   * The listpack size limit in bytes if {@code list-max-listpack-size} is -1. It doubles for each
   * lower setting, down to -5.
   */
  private static final int SMALLEST_BYTES = 4096;

  /** The listpack size limit in bytes if {@code list-max-listpack-size} is a number of elements. */
  private static final int COUNTED_BYTES = 8192;

  private final byte[] digits = new byte[Numbers.DIGITS_MAX];
  private long room;
  private boolean fits = true;

  private ListEncoding(int size) {
    room = (size >= 0 ? COUNTED_BYTES : SMALLEST_BYTES << -Math.max(size, -5) - 1) - EMPTY_BYTES;
  }

  /** Whether Redis would encode the list as a listpack. Reads at most 64 KiB of the list. */
  static boolean isListpack(Execution x, long list) {
    int size = x.keyspace.encodings().listSize();
    if (size >= 0 && x.keyspace.lists().size(list) > Math.max(1, size)) {
      return false;
    }
    ListEncoding listpack = new ListEncoding(size);
    x.keyspace.lists().visit(list, 0, listpack::push);
    return listpack.fits;
  }

  private boolean push(Lists element) {
    fits = element.length() <= room;
    int bytes = encodedBytes(element);
    room -=
        bytes + (bytes < 1 << 7 ? 1 : bytes < 1 << 14 ? 2 : 3); // each entry ends with its length
    return fits;
  }

  private int encodedBytes(Lists element) {
    int length = element.length();
    if (length <= digits.length) {
      element.read(digits, 0);
      if (Numbers.isNumber(digits, 0, length)) {
        long number = Numbers.parse(digits, 0, length);
        int bits = Long.SIZE + 1 - Long.numberOfLeadingZeros(number ^ number >> 63);
        return number >= 0 && bits <= 8
            ? 1
            : bits <= 13 ? 2 : bits <= 32 ? 1 + Math.ceilDiv(bits, 8) : 9;
      }
    }
    return length + (length < 1 << 6 ? 1 : length < 1 << 12 ? 2 : 5);
  }
}
