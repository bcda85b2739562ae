package io.pontoon.common.rdb;

import java.util.Arrays;

/**
 * Writes a stream as Redis 7.0 and 7.2 restore it: entries in listpacks, then what the stream knows
 * beside them, then consumer groups, each with its pending entries and its consumers.
 *
 * <p>Not thread-safe.
 */
public final class StreamWriter {
  /** A listpack is closed when it is so long. */
  private static final int PACK_BYTES = 4 << 10;

  /** More entries cannot be told by its head. */
  private static final int PACK_ENTRIES = 100;

  private static final int HEAD = 6;
  private static final int UNKNOWN = 0xffff;

  private final ValueWriter to;

  // The listpack under way: entries are told by how far their ids are from the first.
  private byte[] pack = new byte[256];
  private int packed;
  private int elements;
  private int entries;
  private long firstMillis;
  private long firstSequence;

  /** The bytes of the present entry's elements begin here. */
  private int entryElements;

  private long packs;
  private boolean isCounted;

  /** With {@code extended}, the caller writes the additional fields that Redis 8.8 expects. */
  public StreamWriter(ValueWriter to, boolean extended) {
    this(to, extended ? ValueForm.STREAM_LISTPACKS_5 : ValueForm.STREAM_LISTPACKS_2);
  }

  /** The caller writes the fields of this {@link ValueForm}. */
  public StreamWriter(ValueWriter to, int form) {
    this.to = to;
    to.begin(form);
  }

  /** Begins an entry of so many strings, names and values by turns, which {@link #add} adds. */
  public void entry(long millis, long sequence, int strings) {
    if (entries == PACK_ENTRIES || packed > PACK_BYTES) {
      closePack();
    }
    if (entries == 0) {
      firstMillis = millis;
      firstSequence = sequence;
      packed = HEAD;
      elements = 0;
      // How many entries there are is known at the end: room for it in one fixed width.
      wide(0);
      element(0); // deleted
      element(0); // fields that entries share
      element(0);
    }
    entries++;
    entryElements = elements;
    element(0); // no flags: it brings its own fields
    element(millis - firstMillis);
    element(sequence - firstSequence);
    element(strings / 2);
  }

  /** Adds a string to the entry. */
  public void add(byte[] from, int offset, int count) {
    reserve(count + 10);
    int begin = packed;
    if (count < 64) {
      pack[packed++] = (byte) (0x80 | count);
    } else if (count < 4096) {
      pack[packed++] = (byte) (0xe0 | count >>> 8);
      pack[packed++] = (byte) count;
    } else {
      pack[packed++] = (byte) 0xf0;
      littleEndian(count, 4);
    }
    System.arraycopy(from, offset, pack, packed, count);
    packed += count;
    end(begin);
  }

  /** The entry has all its strings. */
  public void endEntry() {
    element(elements - entryElements);
  }

  private void element(long number) {
    reserve(20);
    int begin = packed;
    if (number >= 0 && number < 128) {
      pack[packed++] = (byte) number;
    } else {
      int width = (short) number == number ? 2 : (int) number == number ? 4 : 8;
      pack[packed++] = (byte) (width == 2 ? 0xf1 : width == 4 ? 0xf3 : 0xf4);
      littleEndian(number, width);
    }
    end(begin);
  }

  private void wide(long number) {
    reserve(20);
    int begin = packed;
    pack[packed++] = (byte) 0xf3;
    littleEndian(number, 4);
    end(begin);
  }

  private void littleEndian(long number, int width) {
    for (int i = 0; i < width; i++) {
      pack[packed++] = (byte) (number >>> 8 * i);
    }
  }

  /** Writes the length of an element behind it. */
  private void end(int begin) {
    int length = packed - begin;
    int size = PackedElements.lengthBehind(length);
    if (PackedElements.isBoundary(length)) {
      to.note(TargetSpecific.BOUNDARY_STRING);
      size -= to.target().hasShortestBackLengths() ? 1 : 0;
    }
    for (int i = size - 1; i >= 0; i--) {
      int marked = i == size - 1 ? 0 : 0x80;
      pack[packed++] = (byte) (length >>> 7 * i & 0x7f | marked);
    }
    elements++;
  }

  private void reserve(int more) {
    if (packed + more > pack.length) {
      pack = Arrays.copyOf(pack, Math.max(packed + more, 2 * pack.length));
    }
  }

  private void closePack() {
    if (entries == 0) {
      return;
    }
    reserve(1);
    pack[packed++] = (byte) 0xff;
    int length = packed;
    packed = 0;
    littleEndian(length, 4);
    littleEndian(Math.min(elements, UNKNOWN), 2);
    packed++; // the form of the number of entries
    littleEndian(entries, 4);
    byte[] id = new byte[16];
    for (int i = 0; i < 8; i++) {
      id[i] = (byte) (firstMillis >>> 56 - 8 * i);
      id[8 + i] = (byte) (firstSequence >>> 56 - 8 * i);
    }
    int at = to.space(id.length);
    System.arraycopy(id, 0, to.array(), at, id.length);
    to.string(pack, 0, length);
    packs++;
    entries = 0;
  }

  /**
   * There are no more entries. Then come the last id, the first one, the greatest that was deleted,
   * how many entries were ever added, and the number of groups.
   */
  public void endEntries(long count) {
    closePack();
    if (!isCounted) {
      to.count(packs);
    }
    to.number(count);
  }

  /**
   * Writes the number of listpacks in advance, so that the value can be {@linkplain
   * ValueWriter#taken taken} in pieces. {@code other} has received the entries that will follow.
   */
  public void countLike(StreamWriter other) {
    other.closePack();
    to.count(other.packs);
    isCounted = true;
  }

  public void number(long number) {
    to.number(number);
  }

  public void id(long millis, long sequence) {
    to.number(millis);
    to.number(sequence);
  }

  public void name(byte[] name) {
    to.string(name, 0, name.length);
  }

  /** Writes the id of an entry that is pending, as it stands with groups and consumers. */
  public void rawId(long millis, long sequence) {
    to.littleEndian(Long.reverseBytes(millis));
    to.littleEndian(Long.reverseBytes(sequence));
  }

  /** Writes ms since 1970. */
  public void time(long millis) {
    to.littleEndian(millis);
  }
}
