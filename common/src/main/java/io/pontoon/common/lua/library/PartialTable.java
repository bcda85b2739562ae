package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Traceable;
import io.pontoon.common.lua.vm.Values;

/** A table that a decoder is filling: a list with items, or a map with keys and values in turn. */
final class PartialTable extends Traceable {
  final LuaTable table;
  final boolean isList;

  /** The table that will hold this one, or null. */
  final PartialTable outer;

  /** 1 for the outermost. */
  final int depth;

  private final long size;
  private int added;
  private Object key;

  /** {@code size} is the number of items or entries, or -1 when the format does not tell it. */
  PartialTable(Meter meter, PartialTable outer, boolean isList, long size) {
    table = new LuaTable(meter);
    this.outer = outer;
    this.isList = isList;
    this.size = size;
    depth = outer == null ? 1 : outer.depth + 1;
  }

  boolean isEmpty() {
    return added == 0;
  }

  boolean isComplete() {
    return added == (isList ? size : 2 * size);
  }

  void add(Object value) {
    added++;
    if (isList) {
      table.set(added, value);
    } else if (added % 2 == 1) {
      key = value;
    } else {
      table.set(key, value);
    }
  }

  @Override
  protected void trace(Census census) {
    census.add(Values.of(table, key, outer));
  }
}
