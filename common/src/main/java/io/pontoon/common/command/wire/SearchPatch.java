package io.pontoon.common.command.wire;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two values of the search catalog, so that logs carry only what has
 * changed. It consists of the new revision, the CRC32C of the result, and pieces. A piece has the
 * offset and length of bytes to copy from the old value, then bytes to insert.
 */
@NullMarked
public final class SearchPatch {
  private SearchPatch() {}

  /** Returns the patched value; null if the patch is damaged, or was not made for {@code old}. */
  public static byte @Nullable [] apply(byte[] patch, byte[] old) {
    ByteWriter result = new ByteWriter(old.length + patch.length);
    try {
      ByteReader in = new ByteReader(patch, 0, patch.length);
      in.skip(Long.BYTES);
      long checksum = in.nextVarint();
      while (in.hasMore() && result.length() <= old.length + patch.length) {
        append(old, in.nextVarint(), in.nextVarint(), result);
        int inserted = in.nextLength();
        append(patch, in.skip(inserted), inserted, result);
      }
      byte[] value = result.toBytes();
      return checksum(value) == checksum ? value : null;
    } catch (IllegalArgumentException damaged) {
      return null;
    }
  }

  private static void append(byte[] source, long from, long length, ByteWriter to) {
    if (from < 0 || length < 0 || length > source.length - from) {
      throw new IllegalArgumentException("a piece is out of bounds");
    }
    int at = to.extend((int) length);
    System.arraycopy(source, (int) from, to.array(), at, (int) length);
  }

  public static long checksum(byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(value);
    return crc.getValue();
  }
}
