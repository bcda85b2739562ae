package io.pontoon.common.lua.library;

import static io.pontoon.common.lua.library.MessagePackLibrary.ARRAY16;
import static io.pontoon.common.lua.library.MessagePackLibrary.FALSE;
import static io.pontoon.common.lua.library.MessagePackLibrary.FIXARRAY;
import static io.pontoon.common.lua.library.MessagePackLibrary.FIXMAP;
import static io.pontoon.common.lua.library.MessagePackLibrary.FIXSTR;
import static io.pontoon.common.lua.library.MessagePackLibrary.FLOAT32;
import static io.pontoon.common.lua.library.MessagePackLibrary.FLOAT64;
import static io.pontoon.common.lua.library.MessagePackLibrary.INT8;
import static io.pontoon.common.lua.library.MessagePackLibrary.MAP16;
import static io.pontoon.common.lua.library.MessagePackLibrary.NEGATIVE_FIXINT;
import static io.pontoon.common.lua.library.MessagePackLibrary.NIL;
import static io.pontoon.common.lua.library.MessagePackLibrary.STR8;
import static io.pontoon.common.lua.library.MessagePackLibrary.TRUE;
import static io.pontoon.common.lua.library.MessagePackLibrary.UINT8;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.ArrayDeque;

/** {@code cmsgpack.pack}, one value at a time. */
final class MessagePackEncoder extends Task {
  /** A table that lies deeper is written as nil, which also ends cycles. */
  private static final int NESTING_MAX = 16;

  private final Object[] roots;
  private final TextBuffer out = new TextBuffer(meter);
  private final ArrayDeque<TableCursor> open = new ArrayDeque<>();
  private int begun;

  MessagePackEncoder(Arguments args) {
    super(args.machine());
    args.check(args.count() > 0, 0, "MessagePack pack needs input.");
    roots = args.from(1);
  }

  @Override
  protected Object resume() {
    TableCursor cursor = open.peek();
    if (cursor == null && begun == roots.length) {
      return out.toString();
    }
    if (cursor == null) {
      value(roots[begun++]);
    } else if (cursor.hasNext()) {
      value(cursor.next());
    } else {
      open.pop();
    }
    return PENDING;
  }

  private void value(Object value) {
    switch (value) {
      case String text -> string(text);
      case Double number -> number(number);
      case Boolean truth -> out.add(truth ? TRUE : FALSE);
      case LuaTable table when open.size() < NESTING_MAX -> begin(table);
      case null, default -> out.add(NIL);
    }
  }

  private void string(String text) {
    if (text.length() < 32) {
      out.add(FIXSTR + text.length());
    } else {
      sized(STR8, 1, text.length());
    }
    out.add(text);
  }

  private void number(double number) {
    long whole = Values.toLong(number);
    if ((double) whole == number) {
      integer(whole);
    } else if ((float) number == number) {
      out.add(FLOAT32).addInteger(Values.floatBits(number), Float.BYTES, true);
    } else {
      out.add(FLOAT64).addInteger(Values.doubleBits(number), Double.BYTES, true);
    }
  }

  private void integer(long value) {
    if (value >= (byte) NEGATIVE_FIXINT && value < FIXMAP) {
      out.add((int) value);
    } else {
      sized(value < 0 ? INT8 : UINT8, 1, value);
    }
  }

  private void begin(LuaTable table) {
    TableCursor entries = TableCursor.entries(table);
    int size = entries.size();
    boolean isList = TableCursor.largestIndex(table) == size;
    if (size < 16) {
      out.add((isList ? FIXARRAY : FIXMAP) + size);
    } else {
      sized(isList ? ARRAY16 : MAP16, 2, size);
    }
    open.push(isList ? TableCursor.items(table, size) : entries);
  }

  /** Writes a number in the first format that it fits, from one of {@code size} bytes upwards. */
  private void sized(int format, int size, long value) {
    long significant = value < 0 ? ~value << 1 : value;
    if (size == Long.BYTES || significant >>> size * Byte.SIZE == 0) {
      out.add(format).addInteger(value, size, true);
    } else {
      sized(format + 1, 2 * size, value);
    }
  }

  @Override
  protected void traceState(Census census) {
    census.add(roots);
    census.add(out);
  }
}
