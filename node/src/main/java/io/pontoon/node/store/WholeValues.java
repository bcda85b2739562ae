package io.pontoon.node.store;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/** Encodes and stores a value of any type with all its pages, for transport between groups. */
@NullMarked
public final class WholeValues {
  private final Keyspace keyspace;

  WholeValues(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Writes what a key holds, whatever it is and with all its pages; false when that is more than
   * {@code most} bytes.
   */
  public boolean writeWhole(long entry, int most, ByteWriter to) {
    int length = keyspace.valueLength(entry);
    if (length > most) {
      return false;
    }
    to.putByte(keyspace.type(entry).code());
    to.putVarint(length);
    int at = to.extend(length);
    keyspace.readValue(entry, 0, to.array(), at, length);
    return !Pages.isPaged(keyspace, entry)
        || keyspace.writer().pages().write(keyspace, entry, most - length, to);
  }

  /**
   * Gives a key what {@link #writeWhole} has written.
   *
   * @throws IllegalArgumentException when the bytes end too early
   */
  public void putWhole(
      byte[] key, int keyOffset, int keyLength, byte[] whole, int offset, int length) {
    putWhole(key, keyOffset, keyLength, whole, offset, length, Keyspace.NO_EXPIRY);
  }

  private void putWhole(
      byte[] key, int keyOffset, int keyLength, byte[] whole, int offset, int length, long due) {
    ByteReader from = new ByteReader(whole, offset, offset + length);
    ValueType type = ValueType.of(from.nextByte());
    int count = from.nextLength();
    int value = from.skip(count);
    keyspace.putEntry(type, key, keyOffset, keyLength, whole, value, count, due);
    if (from.hasMore()) {
      long entry = keyspace.findEntry(type, key, keyOffset, keyLength);
      keyspace.writer().pages().read(keyspace, entry, from, whole);
    }
  }

  /**
   * As {@link #putWhole}, for a key of this group whose value comes from another one.
   *
   * @param whole is changed, and begins at {@code from}
   * @param dueAt see {@link KeyExpiry#dueAt}
   * @param random for the name of a value's pages, which another value may have brought already
   */
  public void takeWhole(
      byte[] key, int keyOffset, int keyLength, byte[] whole, int from, long dueAt, long random) {
    keyspace.remove(key, keyOffset, keyLength);
    int idAt = pageIdOffset(whole, from);
    if (idAt >= 0) {
      int slot = keyspace.rules().slot(key, keyOffset, keyLength);
      long id = keyspace.writer().pages().freeId(slot, random);
      ByteBuffer.wrap(whole).order(ByteOrder.nativeOrder()).putLong(idAt, id);
    }
    putWhole(key, keyOffset, keyLength, whole, from, whole.length - from, dueAt);
  }

  /** Zeroes the page ID in the output of {@link #writeWhole}, so that copies compare as equal. */
  public static void clearPageId(byte[] whole, int from) {
    int idAt = pageIdOffset(whole, from);
    if (idAt >= 0) {
      ByteBuffer.wrap(whole).putLong(idAt, 0);
    }
  }

  /** Returns -1 for a value without pages. */
  private static int pageIdOffset(byte[] whole, int from) {
    ByteReader value = new ByteReader(whole, from, whole.length);
    ValueType type = ValueType.of(value.nextByte());
    int length = value.nextLength();
    int at = value.skip(length);
    return type != ValueType.STRING && length > 0 && whole[at] == Pages.PAGED ? at + Pages.ID : -1;
  }

  /** Whether the times of a hash's fields do not lie with these, so that it cannot travel whole. */
  public boolean hasTimesOfTheirOwn(long entry) {
    return keyspace.expiry().hasFieldsThatExpire(entry) && Pages.isPaged(keyspace, entry);
  }
}
