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
   * Encodes a key's value of any type, with all its pages. Returns false if it exceeds {@code
   * maxBytes}.
   */
  public boolean writeWhole(long entry, int maxBytes, ByteWriter to) {
    int length = keyspace.valueLength(entry);
    if (length > maxBytes) {
      return false;
    }
    to.putByte(keyspace.type(entry).code());
    to.putVarint(length);
    int at = to.extend(length);
    keyspace.readValue(entry, 0, to.array(), at, length);
    return !Pages.isPaged(keyspace, entry)
        || keyspace.writer().pages().write(keyspace, entry, maxBytes - length, to);
  }

  /**
   * Stores a value that {@link #writeWhole} has encoded.
   *
   * @throws IllegalArgumentException if the bytes end too early
   */
  public void putWhole(
      byte[] key, int keyOffset, int keyLength, byte[] encoded, int offset, int length) {
    putWhole(key, keyOffset, keyLength, encoded, offset, length, Keyspace.NO_EXPIRY);
  }

  private void putWhole(
      byte[] key, int keyOffset, int keyLength, byte[] encoded, int offset, int length, long due) {
    ByteReader from = new ByteReader(encoded, offset, offset + length);
    ValueType type = ValueType.of(from.nextByte());
    int count = from.nextLength();
    int value = from.skip(count);
    keyspace.putEntry(type, key, keyOffset, keyLength, encoded, value, count, due);
    if (from.hasMore()) {
      long entry = keyspace.findEntry(type, key, keyOffset, keyLength);
      keyspace.writer().pages().read(keyspace, entry, from, encoded);
    }
  }

  /**
   * Like {@link #putWhole}, for a value that comes from another group and needs a new page ID.
   *
   * @param encoded the value, starting at {@code from}; the page ID in it is overwritten
   * @param dueAt see {@link KeyExpiry#dueAt}
   * @param random chooses the new page ID, because another value here may already use the old one
   */
  public void takeWhole(
      byte[] key, int keyOffset, int keyLength, byte[] encoded, int from, long dueAt, long random) {
    keyspace.remove(key, keyOffset, keyLength);
    int idAt = pageIdOffset(encoded, from);
    if (idAt >= 0) {
      int slot = keyspace.rules().slot(key, keyOffset, keyLength);
      long id = keyspace.writer().pages().freeId(slot, random);
      ByteBuffer.wrap(encoded).order(ByteOrder.nativeOrder()).putLong(idAt, id);
    }
    putWhole(key, keyOffset, keyLength, encoded, from, encoded.length - from, dueAt);
  }

  /** Zeroes the page ID in the output of {@link #writeWhole}, so that copies compare as equal. */
  public static void clearPageId(byte[] encoded, int from) {
    int idAt = pageIdOffset(encoded, from);
    if (idAt >= 0) {
      ByteBuffer.wrap(encoded).putLong(idAt, 0);
    }
  }

  /**
   * The offset of the page ID in the output of {@link #writeWhole}; -1 for a value without pages.
   */
  private static int pageIdOffset(byte[] encoded, int from) {
    ByteReader value = new ByteReader(encoded, from, encoded.length);
    ValueType type = ValueType.of(value.nextByte());
    int length = value.nextLength();
    int at = value.skip(length);
    return type != ValueType.STRING && length > 0 && encoded[at] == Pages.PAGED
        ? at + Pages.ID
        : -1;
  }

  /**
   * Whether the entry is a paged hash with expiring fields. Their times are in separate pages,
   * which {@link #writeWhole} does not encode.
   */
  public boolean hasSeparateExpiryPages(long entry) {
    return keyspace.expiry().hasFieldsThatExpire(entry) && Pages.isPaged(keyspace, entry);
  }
}
