package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.SearchPatch;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Computes the {@link SearchPatch} between two catalogs. */
@NullMarked
public final class CatalogPatch {
  private final byte[] old;
  private final byte[] next;
  private final ByteWriter out = new ByteWriter(256);

  /**
   * The offset in the old value at which the pending copy starts. Adjacent copies are merged into
   * the pending copy, which is written to the patch when a non-adjacent copy follows.
   */
  private int copyFrom;

  private int copyLength;

  /** How many bytes of the new value the patch produces so far. */
  private int covered;

  private CatalogPatch(byte[] old, byte[] next) {
    this.old = old;
    this.next = next;
  }

  public static byte[] between(SearchCatalog.Encoded before, SearchCatalog.Encoded after) {
    CatalogPatch patch = new CatalogPatch(before.bytes(), after.bytes());
    patch.out.putLong(SearchKey.revision(after.bytes()));
    patch.out.putVarint(SearchPatch.checksum(after.bytes()));

    after
        .spans()
        .forEach((name, span) -> {
          SearchCatalog.Span earlier = before.spans().get(name);
          if (earlier != null) {
            patch.copyCommon(earlier, span);
          }
        });
    patch.copy(-1, after.bytes().length, 0);
    return patch.out.toBytes();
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

  /**
   * Adds a copy of {@code length} bytes from offset {@code from} of the old value to offset {@code
   * to} of the new one. New bytes before {@code to} that are not covered yet are inserted first.
   */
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
