package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.LuaTable;

/**
 * Walks what an encoder writes of a table: its items, its keys, or its keys and values in turn. The
 * table must not change meanwhile.
 */
public final class TableCursor {
  private enum Kind {
    ITEMS,
    KEYS,
    ENTRIES
  }

  private final LuaTable table;
  private final Kind kind;
  private final int size;
  private int position = LuaTable.NO_ENTRY;
  private int taken;

  private TableCursor(LuaTable table, Kind kind, int size) {
    this.table = table;
    this.kind = kind;
    this.size = size;
  }

  /** The values of the keys 1 to {@code length}. */
  public static TableCursor items(LuaTable table, int length) {
    return new TableCursor(table, Kind.ITEMS, length);
  }

  public static TableCursor keys(LuaTable table) {
    return new TableCursor(table, Kind.KEYS, count(table));
  }

  public static TableCursor entries(LuaTable table) {
    return new TableCursor(table, Kind.ENTRIES, count(table));
  }

  static int count(LuaTable table) {
    int count = 0;
    for (int at = table.next(LuaTable.NO_ENTRY); at != LuaTable.NO_ENTRY; at = table.next(at)) {
      count++;
    }
    return count;
  }

  /** The largest key if all are positive integers, 0 for an empty table, otherwise -1. */
  static int largestIndex(LuaTable table) {
    int largest = 0;
    for (int at = table.next(LuaTable.NO_ENTRY); at != LuaTable.NO_ENTRY; at = table.next(at)) {
      if (!(table.keyAt(at) instanceof Double key && key >= 1 && key.intValue() == key)) {
        return -1;
      }
      largest = Math.max(largest, key.intValue());
    }
    return largest;
  }

  /** The number of items, keys or entries. */
  public int size() {
    return size;
  }

  boolean isList() {
    return kind == Kind.ITEMS;
  }

  boolean isAtStart() {
    return taken == 0;
  }

  /** Whether a key comes next. */
  boolean isAtKey() {
    return kind == Kind.KEYS || kind == Kind.ENTRIES && taken % 2 == 0;
  }

  public boolean hasNext() {
    return taken < (kind == Kind.ENTRIES ? 2 * size : size);
  }

  public Object next() {
    boolean isKey = isAtKey();
    taken++;
    if (isKey) {
      position = table.next(position);
      return table.keyAt(position);
    }
    return isList() ? table.get(taken) : table.valueAt(position);
  }
}
