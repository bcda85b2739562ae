package io.pontoon.node.store;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Damages a value's pages in a keyspace, as a second value with the same page ID would. */
public final class Damage {
  /** A copy of a page's entry. */
  @SuppressWarnings("ArrayRecordComponent") // Pages are never compared.
  public record Page(byte[] name, byte[] content) {
    public int number() {
      return ByteBuffer.wrap(name).getInt(Pages.NAME - Integer.BYTES);
    }

    public void remove(Keyspace from) {
      long entry = from.findEntry(ValueType.PAGE, name, 0, name.length);
      if (entry != Keyspace.ABSENT) {
        from.removeEntry(entry);
      }
    }

    public void replace(Keyspace in, byte[] other) {
      in.putEntry(ValueType.PAGE, name, 0, name.length, other, 0, other.length, Keyspace.NO_EXPIRY);
    }
  }

  private Damage() {}

  public static long entry(Keyspace keyspace, String key) {
    byte[] name = key.getBytes(StandardCharsets.ISO_8859_1);
    return keyspace.find(name, 0, name.length, Long.MIN_VALUE);
  }

  /** All pages of a key's slot, ordered by name. */
  public static List<Page> pages(Keyspace keyspace, String key) {
    List<Page> pages = new ArrayList<>();
    int slot = keyspace.rules().slot(key.getBytes(StandardCharsets.ISO_8859_1));
    keyspace
        .walk()
        .scanSlot(
            Pages.part(slot),
            0,
            Integer.MAX_VALUE,
            entry -> {
              Page page = new Page(new byte[Pages.NAME], new byte[keyspace.valueLength(entry)]);
              NativeMemory.copyOut(Cell.keyAt(keyspace.cell(entry)), page.name, 0, Pages.NAME);
              keyspace.readValue(entry, 0, page.content, 0, page.content.length);
              if (keyspace.type(entry) == ValueType.PAGE) {
                pages.add(page);
              }
            });
    pages.sort((one, other) -> Arrays.compareUnsigned(one.name, other.name));
    return pages;
  }

  /** Copies a value's head to another key of the same slot, so that both share its pages. */
  public static void share(Keyspace keyspace, String key, String with) {
    long entry = entry(keyspace, key);
    byte[] name = with.getBytes(StandardCharsets.ISO_8859_1);
    keyspace
        .copies()
        .putCopy(
            entry,
            keyspace.type(entry),
            keyspace.rules().slot(name),
            name,
            0,
            name.length,
            keyspace.expiry().dueAt(entry));
  }
}
