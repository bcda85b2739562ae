package io.pontoon.node.store;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.Varint;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The durable form of a snapshot's blocks. A block is the version (1 byte), then records up to its
 * end:
 *
 * <pre>
 * ENTRY  (1)  type (1 byte), key length, key, expiry + 1 (0: never), value length, value
 * BEGIN  (2)  as ENTRY with the whole length of the value but no byte of it
 * PART   (3)  length, bytes: the next piece of the value begun last
 * </pre>
 *
 * Numbers are {@link Varint}s. Blocks are loaded in the order in which they were made, since a long
 * value goes on from block to block. What belongs to one replica only is not in it: when a key was
 * last used.
 */
final class SnapshotFormat {
  static final int VERSION = 1;
  static final int ENTRY = 1;
  static final int BEGIN = 2;
  static final int PART = 3;

  /** Values longer than this go in parts. */
  static final int WHOLE_MAX = 64 * 1024;

  /** Redis's proto-max-bulk-len: neither keys nor values are longer. */
  static final int LENGTH_MAX = 512 * 1024 * 1024;

  private SnapshotFormat() {}

  static void writeHead(ByteWriter to, int kind, long cell) {
    to.putByte(kind);
    to.putByte(Cell.type(cell));
    int keyLength = Cell.keyLength(cell);
    to.putVarint(keyLength);
    writeNative(to, Cell.keyAt(cell), keyLength);
    to.putVarint(Cell.expireAt(cell) + 1);
    to.putVarint(Cell.valueLength(cell));
  }

  /** Copies bytes from outside of the heap. */
  static void writeNative(ByteWriter to, long address, int count) {
    int at = to.extend(count);
    NativeMemory.copyOut(address, to.array(), at, count);
  }

  /** Reads one block into a keyspace. Keeps which value is under way between blocks. */
  static final class Loader {
    private final Keyspace into;
    private final SnapshotLoader.Selection selection;

    /**
     * Whether the long value that was begun last is not loaded. Then blocks may be left out that
     * hold the rest of it.
     */
    private boolean passesOver;

    private ValueType longType;
    private byte[] longKey;
    private int longLength;
    private int longFilled;

    /** The entries of this block that should go cold, by name: a later record may replace one. */
    private final List<Name> toCold = new ArrayList<>(0);

    @SuppressWarnings("ArrayRecordComponent")
    private record Name(ValueType type, byte[] bytes, int offset, int length) {}

    Loader(Keyspace into, SnapshotLoader.Selection selection) {
      this.into = into;
      this.selection = selection;
    }

    boolean midValue() {
      return longKey != null && !passesOver;
    }

    void load(byte[] block, int offset, int length) {
      try {
        ByteReader in = new ByteReader(block, offset, offset + length);
        int version = in.nextByte();
        check(version == VERSION, "of version " + version);
        while (in.hasMore()) {
          int kind = in.nextByte();
          if (kind == PART) {
            part(block, in);
          } else {
            check(kind == ENTRY || kind == BEGIN, "with a record of kind " + kind);
            entry(kind, block, in);
          }
        }
      } catch (IllegalArgumentException damaged) {
        throw new IllegalArgumentException("damaged snapshot: " + damaged.getMessage(), damaged);
      }
      // A value that went cold before it is complete would be copied back for its next part.
      if (!midValue()) {
        relieve();
      }
    }

    private void loaded(ValueType type, byte[] key, int offset, int length, int valueLength) {
      selection.loaded(type, key, offset, length);
      if (into.tiering() != null && into.tiering().wantsLoaded(valueLength)) {
        toCold.add(new Name(type, key, offset, length));
      }
    }

    private void relieve() {
      if (!toCold.isEmpty()) {
        Set<Long> entries = new LinkedHashSet<>();
        toCold.forEach(of -> entries.add(into.findEntry(of.type, of.bytes, of.offset, of.length)));
        toCold.clear();
        entries.remove(Keyspace.ABSENT);
        into.tiering().loaded(entries);
      }
      into.relieve();
    }

    private void entry(int kind, byte[] block, ByteReader in) {
      check(!midValue(), "without the rest of a value");
      longKey = null;
      ValueType type = ValueType.of(in.nextByte());
      int keyLength = in.nextLength();
      int keyAt = in.skip(keyLength);
      byte[] key = block;
      if (type.isKey() && into.databaseMap().renames(block, keyAt, keyLength)) {
        key = into.databaseMap().visibleName(block, keyAt, keyLength);
        keyAt = 0;
        keyLength = key.length;
      }
      long expireAt = in.nextVarint() - 1;
      check(expireAt >= Keyspace.NO_EXPIRY, "with the expiry " + expireAt);
      if (kind == ENTRY) {
        int valueLength = in.nextLength();
        int valueAt = in.skip(valueLength);
        boolean paged =
            type != ValueType.STRING && valueLength > 0 && block[valueAt] == Pages.PAGED;
        passesOver = false;
        int slot = Keyspace.slotOf(into.rules(), type, key, keyAt, keyLength);
        if (selection.takes(type, slot, paged, valueLength)) {
          into.putEntry(type, key, keyAt, keyLength, block, valueAt, valueLength, expireAt);
          loaded(type, key, keyAt, keyLength, valueLength);
        }
        return;
      }
      long wholeLength = in.nextVarint();
      check(wholeLength > 0 && wholeLength <= LENGTH_MAX, "with a value of " + wholeLength);
      longLength = (int) wholeLength;
      longFilled = 0;
      longKey = Arrays.copyOfRange(key, keyAt, keyAt + keyLength);
      longType = type;
      int slot = Keyspace.slotOf(into.rules(), type, longKey, 0, keyLength);
      // Whether it lies in pages stands in its first byte, which is not here yet.
      passesOver = !selection.takes(type, slot, type != ValueType.STRING, longLength);
      if (!passesOver) {
        relieve();
        into.putEntry(type, longKey, 0, keyLength, block, 0, 0, expireAt);
      }
    }

    private void part(byte[] block, ByteReader in) {
      int count = in.nextLength();
      if (passesOver || longKey == null && selection != SnapshotLoader.Selection.ALL) {
        in.skip(count);
        return;
      }
      check(longKey != null, "with a part of no value");
      check(count > 0 && count <= longLength - longFilled, "with a part too long");
      fill(block, in.skip(count), count);
      longFilled += count;
      if (longFilled == longLength) {
        byte[] key = longKey;
        longKey = null;
        loaded(longType, key, 0, key.length, longLength);
      }
    }

    private void fill(byte[] block, int at, int count) {
      long entry = into.findEntry(longType, longKey, 0, longKey.length);
      check(entry != Keyspace.ABSENT, "with a part of a key that was removed");
      if (longFilled == 0) {
        // All of it at once: else each part would move the value.
        entry = into.growString(entry, longLength);
      }
      into.writeValue(entry, longFilled, block, at, count);
    }

    private static void check(boolean holds, String what) {
      if (!holds) {
        throw new IllegalArgumentException("a block " + what);
      }
    }
  }
}
