package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.Objects;

/** {@code table} (Lua 5.1 manual, 5.5), with what is left of Lua 5.0. */
final class TableLibrary {
  static final LuaTable TABLE =
      new Library("table")
          .function("concat", Join::new)
          .function("foreach", args -> new ForEach(args, false))
          .function("foreachi", args -> new ForEach(args, true))
          .function("getn", args -> (double) args.table(1).length())
          .function("insert", TableLibrary::insert)
          .function("maxn", TableLibrary::largestKey)
          .function("remove", TableLibrary::remove)
          .function("setn", TableLibrary::setLength)
          .function("sort", Quicksort::new)
          .build();

  private TableLibrary() {}

  private static Object insert(Arguments args) {
    LuaTable table = args.table(1);
    int end = table.length() + 1;
    if (args.count() != 2 && args.count() != 3) {
      throw LuaError.ofLibrary("wrong number of arguments to 'insert'");
    }
    int position = args.count() == 2 ? end : args.integer(2);
    if (position < end) {
      return new Shift(args, end, position, args.get(3), Values.NONE);
    }
    table.set(position, args.get(args.count()));
    return Values.NONE;
  }

  private static Object remove(Arguments args) {
    LuaTable table = args.table(1);
    int last = table.length();
    int position = args.integer(2, last);
    return position < 1 || position > last
        ? Values.NONE
        : new Shift(args, position, last, null, table.get(position));
  }

  private static Object largestKey(Arguments args) {
    LuaTable table = args.table(1);
    double largest = 0;
    for (int at = table.next(LuaTable.NO_ENTRY); at != LuaTable.NO_ENTRY; at = table.next(at)) {
      if (table.keyAt(at) instanceof Double key && key > largest) {
        largest = key;
      }
    }
    return largest;
  }

  private static Object setLength(Arguments args) {
    args.table(1);
    throw LuaError.ofLibrary("'setn' is obsolete");
  }

  /**
   * Moves a gap through a list by filling it from its neighbour, and puts a value where it ends.
   */
  private static final class Shift extends Task {
    private static final int ITEMS_PER_PIECE = 4096;
    private final LuaTable table;
    private final int end;
    private final Object filling;
    private final Object results;
    private int gap;

    Shift(Arguments args, int gap, int end, Object filling, Object results) {
      super(args.machine());
      table = args.table(1);
      this.gap = gap;
      this.end = end;
      this.filling = filling;
      this.results = results;
    }

    @Override
    protected Object resume() {
      if (gap == end) {
        table.set(gap, filling);
        return results;
      }
      int way = Math.clamp((long) end - gap, -ITEMS_PER_PIECE, ITEMS_PER_PIECE);
      boolean copied =
          way > 0
              ? table.tryCopyItems(gap + 1, gap, way)
              : table.tryCopyItems(gap + way, gap + way + 1, -way);
      if (!copied) {
        way = Integer.signum(way);
        table.set(gap, table.get(gap + way));
      }
      gap += way;
      return PENDING;
    }

    @Override
    protected void traceState(Census census) {
      census.add(Values.of(table, filling, results));
    }
  }

  private static final class Join extends Task {
    private final TextBuffer text = new TextBuffer(meter);
    private final String separator;
    private final LuaTable table;
    private final int last;
    private int key;

    Join(Arguments args) {
      super(args.machine());
      separator = args.string(2, "");
      table = args.table(1);
      key = args.integer(3, 1);
      last = args.integer(4, table.length());
    }

    @Override
    protected Object resume() {
      if (key > last) {
        return "";
      }
      Object item = table.get(key);
      if (!Values.isText(item)) {
        throw LuaError.ofLibrary(
            "invalid value (" + Values.type(item) + ") at index " + key + " in table for 'concat'");
      }
      text.add(Values.toText(meter, item));
      if (key++ == last) {
        return text.toString();
      }
      text.add(separator);
      return PENDING;
    }

    @Override
    protected void traceState(Census census) {
      census.add(Values.of(text, separator, table));
    }
  }

  /** Calls a function for each entry, or each item of the list, until it returns something. */
  private static final class ForEach extends Task {
    private final LuaTable table;
    private final LuaFunction function;
    private final boolean itemsOnly;
    private final int length;
    private int position = LuaTable.NO_ENTRY;
    private int item;

    ForEach(Arguments args, boolean itemsOnly) {
      super(args.machine());
      table = args.table(1);
      function = args.function(2);
      this.itemsOnly = itemsOnly;
      length = table.length();
    }

    @Override
    protected Object resume() {
      if (itemsOnly) {
        return ++item > length ? Values.NONE : call(function, (double) item, table.get(item));
      }
      position = table.next(position);
      return position == LuaTable.NO_ENTRY
          ? Values.NONE
          : call(function, table.keyAt(position), table.valueAt(position));
    }

    @Override
    protected Object returned(Object results) {
      return Objects.requireNonNullElse(Values.first(results), PENDING);
    }

    @Override
    protected void traceState(Census census) {
      census.add(table);
      census.add(function);
    }
  }
}
