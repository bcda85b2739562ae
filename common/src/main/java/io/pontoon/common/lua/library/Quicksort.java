package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Metamethods;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.ArrayDeque;

/**
 * {@code table.sort} as a state machine that makes one comparison at a time. The sort is not
 * stable, so it must be Lua's quicksort (Sedgewick's, with the median of three) for equal items to
 * come out as in Redis.
 */
final class Quicksort extends Task {
  /** Which comparison is under way. */
  private enum Stage {
    HIGH_BELOW_LOW,
    MIDDLE_BELOW_LOW,
    HIGH_BELOW_MIDDLE,
    SCAN_UP,
    SCAN_DOWN
  }

  private record Range(int low, int high) {}

  private final LuaTable table;
  private final LuaFunction comparator;

  /** The smaller side is sorted first, so there are at most 32. */
  private final ArrayDeque<Range> unsorted = new ArrayDeque<>();

  /** Null between two ranges. */
  private Stage stage;

  private int low;
  private int high;
  private int up;
  private int down;
  private Object pivot;

  Quicksort(Arguments args) {
    super(args.machine());
    table = args.table(1);
    comparator = args.get(2) == null ? null : args.function(2);
    postpone(1, table.length());
  }

  @Override
  protected Object resume() {
    return switch (stage) {
      case null -> nextRange();
      case HIGH_BELOW_LOW -> compare(table.get(high), table.get(low));
      case MIDDLE_BELOW_LOW -> compare(table.get(middle()), table.get(low));
      case HIGH_BELOW_MIDDLE -> compare(table.get(high), table.get(middle()));
      case SCAN_UP -> compare(table.get(++up), pivot);
      case SCAN_DOWN -> compare(pivot, table.get(--down));
    };
  }

  private Object nextRange() {
    if (unsorted.isEmpty()) {
      return Values.NONE;
    }
    Range range = unsorted.pop();
    low = range.low();
    high = range.high();
    stage = Stage.HIGH_BELOW_LOW;
    return PENDING;
  }

  private Object compare(Object left, Object right) {
    if (comparator != null) {
      return call(comparator, left, right);
    }
    if (left instanceof Double x && right instanceof Double y) {
      return returned(x < y);
    }
    if (left instanceof String x && right instanceof String y) {
      return returned(Values.compare(meter, x, y) < 0);
    }
    if (!Metamethods.tryComparison(machine, "__lt", left, right)) {
      throw Metamethods.unordered(left, right);
    }
    return PENDING;
  }

  @Override
  protected Object returned(Object results) {
    boolean less = Values.isTrue(Values.first(results));
    stage =
        switch (stage) {
          case HIGH_BELOW_LOW -> {
            swapIf(less, low, high);
            yield high - low == 1 ? null : Stage.MIDDLE_BELOW_LOW;
          }
          case MIDDLE_BELOW_LOW -> {
            swapIf(less, middle(), low);
            yield less ? beginPartition() : Stage.HIGH_BELOW_MIDDLE;
          }
          case HIGH_BELOW_MIDDLE -> {
            swapIf(less, middle(), high);
            yield beginPartition();
          }
          case SCAN_UP -> less ? scanOn(up <= high) : Stage.SCAN_DOWN;
          case SCAN_DOWN -> less ? scanOn(down >= low) : exchange();
        };
    return PENDING;
  }

  private int middle() {
    return (low + high) >>> 1;
  }

  private Stage beginPartition() {
    if (high - low == 2) {
      return null;
    }
    pivot = table.get(middle());
    swap(middle(), high - 1);
    up = low;
    down = high - 1;
    return Stage.SCAN_UP;
  }

  private Stage scanOn(boolean withinRange) {
    if (!withinRange) {
      throw LuaError.ofLibrary("invalid order function for sorting");
    }
    return stage;
  }

  /** Both scans have stopped: at two misplaced items, or because they have crossed. */
  private Stage exchange() {
    if (up <= down) {
      swap(up, down);
      return Stage.SCAN_UP;
    }
    swap(high - 1, up);
    if (up - low < high - up) {
      postpone(up + 1, high);
      postpone(low, up - 1);
    } else {
      postpone(low, up - 1);
      postpone(up + 1, high);
    }
    return null;
  }

  private void postpone(int from, int to) {
    if (from < to) {
      unsorted.push(new Range(from, to));
    }
  }

  private void swapIf(boolean condition, int one, int other) {
    if (condition) {
      swap(one, other);
    }
  }

  private void swap(int one, int other) {
    Object held = table.get(one);
    table.set(one, table.get(other));
    table.set(other, held);
  }

  @Override
  protected void traceState(Census census) {
    census.add(Values.of(table, comparator, pivot));
  }
}
