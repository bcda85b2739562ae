package io.pontoon.node.store.encoding;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.ReusedBuffers;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Values one after another in bytes that are ordered as the values are, and of which none begins
 * with another: what is sought by its first values is found by their bytes. Written or read from
 * the beginning; owned by whoever holds it.
 */
public final class OrderedBytes {
  /** A number below this is one byte; a larger one says in its first how many follow. */
  private static final int SHORT = 0xf8;

  private static final int FIRST_BYTES = 64;

  private final @Nullable ReusedBuffers owner;
  private byte[] bytes = new byte[FIRST_BYTES];
  private int length;
  private int at;

  /** A buffer for one use. */
  public OrderedBytes() {
    owner = null;
  }

  /** A buffer that lives as long as its keyspace. */
  public OrderedBytes(ReusedBuffers owner) {
    this.owner = owner;
    owner.add(this::shrink);
  }

  private void shrink() {
    length = 0;
    if (bytes.length > FIRST_BYTES) {
      replace(new byte[FIRST_BYTES]);
    }
  }

  private void replace(byte[] next) {
    bytes = owner == null ? next : owner.replace(bytes, next);
  }

  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  public OrderedBytes clear() {
    length = 0;
    at = 0;
    return this;
  }

  /** Takes bytes to be read. */
  public OrderedBytes take(long address, int count) {
    clear();
    reserve(count);
    NativeMemory.copyOut(address, bytes, 0, count);
    length = count;
    return this;
  }

  public OrderedBytes take(byte[] from, int offset, int count) {
    clear();
    reserve(count);
    System.arraycopy(from, offset, bytes, 0, count);
    length = count;
    return this;
  }

  private void reserve(int more) {
    int wanted = Math.addExact(length, more);
    if (wanted > bytes.length) {
      replace(Arrays.copyOf(bytes, Math.max(wanted, 2 * Math.min(bytes.length, 1 << 29))));
    }
  }

  /** Adds an unsigned number. */
  public OrderedBytes number(long value) {
    reserve(9);
    if (value >= 0 && value < SHORT) {
      bytes[length++] = (byte) value;
      return this;
    }
    int count = (Long.SIZE - Long.numberOfLeadingZeros(value) + 7) / 8;
    bytes[length++] = (byte) (SHORT + count - 1);
    for (int i = count - 1; i >= 0; i--) {
      bytes[length++] = (byte) (value >>> 8 * i);
    }
    return this;
  }

  public OrderedBytes id(StreamId id) {
    return number(id.millis()).number(id.sequence());
  }

  /** Adds a name: each 0 in it is followed by 255, and its end is 0 and 1. */
  public OrderedBytes name(byte[] from, int offset, int count) {
    reserve(Math.addExact(count, 2));
    for (int i = offset; i < offset + count; i++) {
      bytes[length++] = from[i];
      if (from[i] == 0) {
        reserve(count + 3);
        bytes[length++] = (byte) 255;
      }
    }
    reserve(2);
    bytes[length++] = 0;
    bytes[length++] = 1;
    return this;
  }

  /** Whether the bytes at an address begin with these. */
  public boolean begins(long address, int count) {
    return count >= length && KeyHash.same(bytes, 0, length, address);
  }

  // Reading.

  /** Goes on behind the first {@code count} bytes. */
  public OrderedBytes skip(int count) {
    at = count;
    return this;
  }

  public boolean hasNext() {
    return at < length;
  }

  /** The array is reused, so what lies behind the length differs between replicas. */
  private int nextByte() {
    require(at < length, "a record is cut off");
    return bytes[at++] & 0xff;
  }

  public long nextNumber() {
    int first = nextByte();
    if (first < SHORT) {
      return first;
    }
    long value = 0;
    for (int i = first - SHORT; i >= 0; i--) {
      value = value << 8 | nextByte();
    }
    return value;
  }

  public StreamId nextId() {
    long millis = nextNumber();
    return new StreamId(millis, nextNumber());
  }

  public byte[] nextName() {
    byte[] name = new byte[length - at];
    int count = 0;
    for (int next = nextByte(); next != 0 || nextByte() != 1; next = nextByte()) {
      name[count++] = (byte) next;
    }
    return Arrays.copyOf(name, count);
  }
}
