package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.SearchKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The change records at the end of the stored value from which a {@link SearchCatalog} was read.
 * From cluster version 10 on, a change is a record that is appended to the value, so that its cost
 * does not grow with the catalog.
 *
 * <p>A record has eight zero bytes, a mark, the revisions before and after it, its edits, and a
 * random tag. A reader that finds its known tag at the expected offset needs to read only the bytes
 * after it.
 *
 * @param start the length of the value without its records
 * @param end the length of the value
 * @param tag the tag of the last record; 0 if there is none
 */
@NullMarked
public record CatalogLog(int start, int end, long tag) {
  static final CatalogLog NONE = new CatalogLog(0, 0, 0);

  /** The limit on the records' total size, which bounds the time for decoding a value. */
  public static final int BYTES_MAX = 128 << 10;

  private static final int BYTES_MIN = 4 << 10;

  /**
   * The records' total size is limited to the size of the rest of the value divided by this number,
   * plus {@link #BYTES_MIN}.
   */
  private static final int SHARE_DIVISOR = 8;

  private static final byte MARK = (byte) 0xfe;

  public boolean hasRecords() {
    return tag != 0;
  }

  /**
   * The offset of the last record's tag in the stored value. {@link #continued} needs the bytes
   * from there on.
   */
  public int tagOffset() {
    return end - Long.BYTES;
  }

  /** Whether a record may be appended to the value, instead of writing the catalog anew. */
  public static boolean hasRoom(SearchCatalog changed, byte[] record) {
    CatalogLog log = changed.log();
    int room = Math.min(BYTES_MAX, BYTES_MIN + log.start / SHARE_DIVISOR);
    return log.hasRecords()
        && log.end - log.start + record.length <= room
        && log.start <= BYTES_MIN + 2 * changed.bytes();
  }

  /** Encodes the edits that have led from a catalog to the next one. */
  public static byte[] record(SearchCatalog before, SearchCatalog next, long random) {
    return record(before.revision(), next.revision(), next.edits(), random);
  }

  private static byte[] record(long previous, long revision, List<CatalogEdit> edits, long random) {
    ByteWriter to = new ByteWriter(256);
    to.putLong(0);
    to.putByte(MARK);
    to.putLong(previous);
    to.putLong(revision);
    to.putVarint(edits.size());
    edits.forEach(edit -> edit.write(to));
    to.putLong(random | 1);
    return to.toBytes();
  }

  /**
   * Encodes a catalog as a complete value. One change record without edits is appended, so that the
   * value ends with a random tag, which {@link #continued} needs.
   */
  public static byte[] compacted(SearchCatalog catalog, long random) {
    long revision = catalog.revision();
    return SearchKey.appended(catalog.encode(), record(revision, revision, List.of(), random));
  }

  /**
   * Returns {@code next} with its log updated to describe the stored value after {@code record} has
   * been appended.
   */
  public static SearchCatalog appended(SearchCatalog next, byte[] record) {
    long tag = ByteBuffer.wrap(record).getLong(record.length - Long.BYTES);
    return next.storedAs(new CatalogLog(next.log().start, next.log().end + record.length, tag));
  }

  /**
   * Brings a catalog up to date. Throws {@link IllegalArgumentException} for damaged records.
   *
   * @param bytes from {@code from} on, the part of the stored value that begins at the {@link
   *     #tagOffset} of {@code known}
   * @return null if the value has been replaced since {@code known} was read
   */
  public static @Nullable SearchCatalog continued(SearchCatalog known, byte[] bytes, int from) {
    boolean isContinued =
        known.log().hasRecords()
            && from <= bytes.length - Long.BYTES
            && ByteBuffer.wrap(bytes).getLong(from) == known.log().tag;
    return isContinued ? replay(known, bytes, from + Long.BYTES) : null;
  }

  /**
   * Whether a change record begins at this offset of the value. A record begins with zeros, whereas
   * an index definition begins with its random ID.
   */
  static boolean beginsAt(byte[] value, int at) {
    return at + Long.BYTES < value.length
        && ByteBuffer.wrap(value).getLong(at) == 0
        && value[at + Long.BYTES] == MARK;
  }

  /** Applies the records that fill the rest of these bytes. */
  static SearchCatalog replay(SearchCatalog base, byte[] bytes, int start) {
    if (start == bytes.length) {
      return base;
    }
    List<IndexEntry> indexes = new ArrayList<>(base.indexes());
    List<WordList> lists = new ArrayList<>(base.lists());
    long revision = base.revision();
    long tag = 0;
    for (ByteReader from = new ByteReader(bytes, start, bytes.length); from.hasMore(); ) {
      from.skip(SearchKey.RECORD_REVISION);
      revision = from.nextLong();
      for (int left = from.nextLength(); left > 0; left--) {
        CatalogEdit.read(from).apply(indexes, lists);
      }
      tag = from.nextLong();
    }
    CatalogLog log = new CatalogLog(base.log().start, base.log().end + bytes.length - start, tag);
    return new SearchCatalog(revision, base.settings(), indexes, lists).storedAs(log);
  }
}
