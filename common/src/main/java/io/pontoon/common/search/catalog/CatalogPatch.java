package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.SearchKey;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two encoded catalogs, so that logs and links carry only what has changed.
 * It consists of the new revision, the CRC32C of the result, and pieces. A piece has the offset and
 * length of bytes to copy from the old value, then bytes to insert.
 */
@NullMarked
public final class CatalogPatch {
  private final byte[] old;
  private final byte[] next;
  private final ByteWriter out = new ByteWriter(256);

  /** The last copy, which is written only when the next one does not continue it. */
  private int copyFrom;

  private int copyLength;

  /** How many bytes of the result the pieces so far produce. */
  private int covered;

  private CatalogPatch(byte[] old, byte[] next) {
    this.old = old;
    this.next = next;
  }

  public static byte[] between(SearchCatalog.Encoded before, SearchCatalog.Encoded after) {
    CatalogPatch patch = new CatalogPatch(before.bytes(), after.bytes());
    patch.out.putLong(SearchKey.revision(after.bytes()));
    patch.out.putVarint(checksum(after.bytes()));

    after
        .spans()
        .forEach(
            (name, span) -> {
              SearchCatalog.Span earlier = before.spans().get(name);
              if (earlier != null) {
                patch.copyCommon(earlier, span);
              }
            });
    patch.copy(-1, after.bytes().length, 0);
    return patch.out.toBytes();
  }

  /** The new value; null if the patch is damaged, or was made for another value. */
  public static byte @Nullable [] apply(byte[] patch, byte[] old) {
    ByteWriter result = new ByteWriter(old.length + patch.length);
    try {
      ByteReader in = new ByteReader(patch, 0, patch.length);
      in.skip(Long.BYTES);
      long checksum = in.nextVarint();
      while (in.hasMore()) {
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
    if (from < 0
        || length < 0
        || length > Math.min(source.length - from, SearchCatalog.BYTES_MAX - to.length())) {
      throw new IllegalArgumentException("a piece is out of bounds");
    }
    int at = to.extend((int) length);
    System.arraycopy(source, (int) from, to.array(), at, (int) length);
  }

  private static long checksum(byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(value);
    return crc.getValue();
  }

  /**
   * Copies what two versions of an index or list share. Sorted words are compared as in a merge.
   */
  private void copyCommon(SearchCatalog.Span before, SearchCatalog.Span after) {
    if (Arrays.equals(old, before.start(), before.words(), next, after.start(), after.words())) {
      copy(before.start(), after.start(), after.words() - after.start());
    }
    int from = before.words();
    int to = after.words();
    while (from < before.end() && to < after.end()) {
      int same = Arrays.mismatch(old, from, before.end(), next, to, after.end());
      int whole = same < 0 ? after.end() - to : same;
      while (whole > 0 && next[to + whole - 1] != 0) {
        whole--;
      }
      if (whole > 0) {
        copy(from, to, whole);
        from += whole;
        to += whole;
      } else if (Byte.compareUnsigned(old[from + same], next[to + same]) < 0) {
        from = behindWord(old, from);
      } else {
        to = behindWord(next, to);
      }
    }
  }

  private static int behindWord(byte[] words, int start) {
    int at = start;
    while (words[at] != 0) {
      at++;
    }
    return at + 1;
  }

  /** Inserts the result's bytes up to {@code to}, where the copy begins. */
  private void copy(int from, int to, int length) {
    if (to > covered || from != copyFrom + copyLength) {
      out.putVarint(copyFrom);
      out.putVarint(copyLength);
      out.putSized(next, covered, to - covered);
      copyFrom = from;
      copyLength = 0;
    }
    copyLength += length;
    covered = to + length;
  }
}
