package io.pontoon.node.store.staging;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.FieldExpiry;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Large values that come from another group piece by piece, before the transaction that needs them
 * is decided. They lie in {@link Pages} that no key holds and that are marked for lazy freeing from
 * the start; freeing passes them over while their transaction lasts. So however it ends, nothing is
 * left behind, and snapshots, digests and moving slots carry them as any other pages.
 *
 * <p>A value has {@link #IDS} ids in a row: for its pages, for the times of a hash's fields, and
 * for its entry (page 0 its bytes, page 1 its type and when it is due). A piece is a row of
 * records: which of the ids, the page's number, and bytes to append to that page. The pieces of a
 * string may instead lengthen it with zeros and then overwrite some, so that zeros do not travel.
 *
 * <p>Not thread-safe: owned by the lane of its keyspace.
 */
public final class StagedValues {
  /** Ids that one value takes. */
  public static final int IDS = 3;

  // In the order in which they travel: a value is whole when its type has come.
  private static final int PAGES = 0;
  private static final int TIMES = 1;
  private static final int ENTRY = 2;

  // These stand in a record in place of a series, and its page is an offset in the string.
  private static final int LENGTHEN = 3;
  private static final int OVERWRITE = 4;

  /** A piece lengthens a string by no more than an ordinary command can bring. */
  private static final int SPAN_MAX = 16 << 20;

  private static final int WINDOW_BYTES = 64 << 10;
  private static final byte[] ZEROS = new byte[1 << 10];

  /** The page of a value's entry that names the transaction for which its IDs are reserved. */
  private static final int OWNER = 2;

  /** What a page counts for beside its bytes, also one that is not there. */
  private static final int PAGE_COST = 16;

  /** Where a piece begins: which of the value's ids, which page, which byte of it. */
  public record Position(int series, int page, int offset) {
    public static final Position FIRST = new Position(PAGES, 0, 0);
  }

  private final Keyspace keyspace;

  public StagedValues(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  private Pages pages() {
    return keyspace.writer().pages();
  }

  /**
   * Writes about {@code most} bytes of a key's value, which must not change from piece to piece.
   * Returns where the next piece begins, null behind the last.
   *
   * @throws IllegalArgumentException when the value has no such position
   */
  public Position read(long entry, Position from, int most, ByteWriter to) {
    int slot = keyspace.writer().slotOf(entry);
    int left = most;
    int page = from.page;
    int offset = from.offset;
    for (int series = from.series; series <= ENTRY; series++, page = 0) {
      for (int bound = bound(entry, series); page < bound; page++, offset = 0) {
        if (left <= 0) {
          return new Position(series, page, offset);
        }
        long source = series == ENTRY ? entry : pages().find(slot, id(entry, series), page);
        if (source != Keyspace.ABSENT) {
          int rest = keyspace.valueLength(source) - offset;
          if (offset < 0 || rest < 0) {
            throw new IllegalArgumentException("no such position: " + from);
          }
          int count = Math.min(rest, left);
          int at = record(series, page, count, to);
          keyspace.readValue(source, offset, to.array(), at, count);
          if (count < rest) {
            return new Position(series, page, offset + count);
          }
          left -= count;
        }
        left -= PAGE_COST;
      }
    }
    writeType(entry, to);
    return null;
  }

  /** As {@link #read}, but leaves out a string's blocks of zeros. It needs cluster version 11. */
  public Position readSparse(long entry, Position from, int most, ByteWriter to) {
    int length = keyspace.valueLength(entry);
    if (keyspace.type(entry) != ValueType.STRING || length <= most) {
      return read(entry, from, most, to);
    }
    if (from.offset < 0 || from.offset > length) {
      throw new IllegalArgumentException("no such position: " + from);
    }
    ByteWriter blocks = new ByteWriter(256);
    byte[] window = new byte[WINDOW_BYTES];
    int end = from.offset;
    while (end < length && end - from.offset < SPAN_MAX && blocks.length() < most) {
      int count = Math.min(window.length, length - end);
      keyspace.readValue(entry, end, window, 0, count);
      writeBlocks(window, count, end, blocks);
      end += count;
    }
    record(LENGTHEN, end, 0, to);
    int at = to.extend(blocks.length());
    System.arraycopy(blocks.array(), 0, to.array(), at, blocks.length());
    if (end < length) {
      return new Position(ENTRY, 0, end);
    }
    writeType(entry, to);
    return null;
  }

  /** Writes a record for each run of blocks that are not all zeros. */
  private static void writeBlocks(byte[] window, int count, int offset, ByteWriter to) {
    for (int begin = 0; begin < count; ) {
      int end = begin;
      while (end < count && !isZeros(window, end, Math.min(ZEROS.length, count - end))) {
        end = Math.min(count, end + ZEROS.length);
      }
      if (end > begin) {
        int at = record(OVERWRITE, offset + begin, end - begin, to);
        System.arraycopy(window, begin, to.array(), at, end - begin);
      }
      begin = end + ZEROS.length;
    }
  }

  private static boolean isZeros(byte[] bytes, int offset, int count) {
    return Arrays.equals(bytes, offset, offset + count, ZEROS, 0, count);
  }

  private void writeType(long entry, ByteWriter to) {
    int at = record(ENTRY, 1, 1 + Long.BYTES, to);
    ByteBuffer.wrap(to.array())
        .position(at)
        .put((byte) keyspace.type(entry).code())
        .putLong(keyspace.expiry().dueAt(entry));
  }

  /** Begins a record; returns where its bytes belong. */
  private static int record(int series, int page, int count, ByteWriter to) {
    to.putByte(series);
    to.putVarint(page);
    to.putVarint(count);
    return to.extend(count);
  }

  private int bound(long entry, int series) {
    FieldExpiry expiry = keyspace.hashes().expiry();
    return switch (series) {
      case PAGES -> Pages.isPaged(keyspace, entry) ? Pages.bound(keyspace, entry) : 0;
      case TIMES -> {
        boolean hasTimes = keyspace.wholeValues().hasSeparateExpiryPages(entry);
        long times = hasTimes ? expiry.soundTimes(entry) : Keyspace.ABSENT;
        yield times == Keyspace.ABSENT ? 0 : expiry.pageBound(times);
      }
      case ENTRY -> 1;
      default -> throw new IllegalArgumentException("no series " + series);
    };
  }

  private long id(long entry, int series) {
    long root = series == TIMES ? keyspace.hashes().expiry().times(entry) : entry;
    return NativeMemory.getLong(keyspace.valueAddress(root) + Pages.ID);
  }

  /**
   * Reserves the IDs of a value for a transaction, unless it has them already. Returns false if one
   * is in use: the IDs follow from the transaction's, so only another attempt can get other ones.
   */
  public boolean reserve(int slot, long id, byte[] transaction) {
    if (!pages().hasUniqueIds()) {
      return true;
    }
    long owner = pages().find(slot, id + ENTRY, OWNER);
    if (owner != Keyspace.ABSENT) {
      return pages().isDetached(slot, id + ENTRY) && Arrays.equals(bytes(owner), transaction);
    }
    for (int series = PAGES; series < IDS; series++) {
      if (pages().isUsed(slot, id + series)) {
        return false;
      }
    }
    pages().put(slot, id + ENTRY, OWNER, transaction, transaction.length);
    for (int series = PAGES; series < IDS; series++) {
      pages().detach(slot, id + series, series == ENTRY ? OWNER + 1 : 0);
    }
    return true;
  }

  /**
   * Adds the next piece, which begins at {@code offset}, to the value with this first id.
   *
   * @throws IllegalArgumentException when the piece ends within a record
   */
  public void append(int slot, long id, byte[] piece, int offset) {
    ByteReader from = new ByteReader(piece, offset, piece.length);
    while (from.hasMore()) {
      int kind = from.nextByte();
      int page = (int) from.nextVarint();
      int count = from.nextLength();
      int at = from.skip(count);
      switch (kind) {
        case LENGTHEN -> lengthen(slot, id, page);
        case OVERWRITE ->
            keyspace.writeValue(string(slot, id, page, count), page, piece, at, count);
        default -> appendToPage(slot, id, id + kind, page, piece, at, count);
      }
    }
  }

  private void appendToPage(
      int slot, long id, long series, int page, byte[] piece, int at, int count) {
    long begun = pages().find(slot, series, page);
    if (begun == Keyspace.ABSENT) {
      pages().put(slot, series, page, Arrays.copyOfRange(piece, at, at + count), count);
      if (series != id + ENTRY || pages().find(slot, series, OWNER) == Keyspace.ABSENT) {
        pages().detach(slot, series, page + 1);
      }
    } else {
      int had = keyspace.valueLength(begun);
      keyspace.writeValue(keyspace.growString(begun, had + count), had, piece, at, count);
    }
  }

  private void lengthen(int slot, long id, int length) {
    if (pages().find(slot, id + ENTRY, 0) == Keyspace.ABSENT) {
      appendToPage(slot, id, id + ENTRY, 0, ZEROS, 0, 0);
    }
    keyspace.growString(string(slot, id, 0, 0), length);
  }

  /** The staged string, which must have so many bytes at this offset. */
  private long string(int slot, long id, int offset, int count) {
    long string = pages().find(slot, id + ENTRY, 0);
    if (string == Keyspace.ABSENT || offset < 0 || count > keyspace.valueLength(string) - offset) {
      throw new IllegalArgumentException("a piece lies outside its string");
    }
    return string;
  }

  /**
   * Gives the value to a new key of its slot, once, in a time that does not depend on the number of
   * its pages. Returns false when it is not here as a whole.
   */
  public boolean attach(long id, byte[] key) {
    int slot = keyspace.rules().slot(key);
    long last = pages().find(slot, id + ENTRY, 1);
    if (last == Keyspace.ABSENT) {
      return false;
    }
    ByteBuffer about = ByteBuffer.wrap(bytes(last));
    keyspace.removeEntry(last);
    ValueType type = ValueType.of(about.get());
    long value = pages().find(slot, id + ENTRY, 0);
    long entry = keyspace.copies().putCopy(value, type, slot, key, 0, key.length, about.getLong());
    if (Pages.isPaged(keyspace, entry)) {
      NativeMemory.putLong(keyspace.valueAddress(entry) + Pages.ID, id + PAGES);
      pages().attach(slot, id + PAGES);
    }
    if (keyspace.wholeValues().hasSeparateExpiryPages(entry)) {
      keyspace.hashes().expiry().takeTimes(entry, id + TIMES);
      pages().attach(slot, id + TIMES);
    }
    return true;
  }

  private byte[] bytes(long entry) {
    byte[] bytes = new byte[keyspace.valueLength(entry)];
    keyspace.readValue(entry, 0, bytes, 0, bytes.length);
    return bytes;
  }
}
