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
import static io.pontoon.common.lua.library.MessagePackLibrary.STR16;
import static io.pontoon.common.lua.library.MessagePackLibrary.STR8;
import static io.pontoon.common.lua.library.MessagePackLibrary.TRUE;
import static io.pontoon.common.lua.library.MessagePackLibrary.UINT8;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code cmsgpack.unpack} and its variants, one value at a time. No length in the input is trusted.
 */
final class MessagePackDecoder extends Task {
  private final String input;
  private final boolean all;
  private final int limit;
  private final List<Object> results = new ArrayList<>();
  private PartialTable open;
  private int at;

  /**
   * Without limit and offset all values are read; otherwise the next offset precedes the results.
   */
  MessagePackDecoder(Arguments args, int limit, int offset) {
    super(args.machine());
    input = args.string(1);
    if (offset < 0 || limit < 0) {
      // Redis names the length where it means the limit.
      throw LuaError.ofLibrary(
          "Invalid request to unpack with offset of "
              + offset
              + " and limit of "
              + input.length()
              + ".");
    }
    if (offset > input.length()) {
      throw LuaError.ofLibrary(
          "Start offset " + offset + " greater than input length " + input.length() + ".");
    }
    all = limit == 0 && offset == 0;
    this.limit = all ? Integer.MAX_VALUE : limit;
    at = offset;
  }

  @Override
  protected Object resume() {
    if (open == null && (at == input.length() || results.size() == limit)) {
      if (!all) {
        results.addFirst(at == input.length() ? -1.0 : at);
      }
      return results.toArray();
    }
    if (open != null && open.isComplete()) {
      LuaTable table = open.table;
      open = open.outer;
      complete(table);
    } else {
      value((int) read(1, false));
    }
    return PENDING;
  }

  private void value(int format) {
    if (1 + results.size() + (open == null ? 0 : 2 * open.depth) >= BaseLibrary.RESULTS_MAX) {
      throw LuaError.ofLibrary(
          "stack overflow (too many return values at once; use unpack_one or unpack_limit"
              + " instead.)");
    }
    if (format < FIXMAP || format >= NEGATIVE_FIXINT) {
      complete((double) (byte) format);
    } else if (format < FIXSTR) {
      begin(format >= FIXARRAY, format & 0xf);
    } else if (format < NIL) {
      string(format - FIXSTR);
    } else {
      sizedValue(format);
    }
  }

  private void sizedValue(int format) {
    switch (format) {
      case NIL -> complete(null);
      case FALSE, TRUE -> complete(format == TRUE);
      case FLOAT32 -> complete((double) Float.intBitsToFloat((int) read(Float.BYTES, false)));
      case FLOAT64 -> complete(Double.longBitsToDouble(read(Double.BYTES, false)));
      case UINT8, UINT8 + 1, UINT8 + 2, UINT8 + 3 ->
          complete((double) read(1 << (format - UINT8), false));
      case INT8, INT8 + 1, INT8 + 2, INT8 + 3 ->
          complete((double) read(1 << (format - INT8), true));
      case STR8, STR16, STR16 + 1 -> string(read(1 << (format - STR8), false));
      case ARRAY16, ARRAY16 + 1 -> begin(true, read(2 << (format - ARRAY16), false));
      case MAP16, MAP16 + 1 -> begin(false, read(2 << (format - MAP16), false));
      default -> throw LuaError.ofLibrary("Bad data format in input.");
    }
  }

  private void begin(boolean isList, long size) {
    open = new PartialTable(meter, open, isList, size);
  }

  private void string(long length) {
    int from = take(length);
    complete(meter.substring(input, from, at));
  }

  private void complete(Object value) {
    if (open == null) {
      meter.allocate(Meter.SLOT);
      results.add(value);
    } else {
      open.add(value);
    }
  }

  private long read(int size, boolean signed) {
    return StructLibrary.readInteger(input, take(size), size, true, signed);
  }

  /** Passes so many bytes, and returns where they begin. */
  private int take(long count) {
    if (count > input.length() - at) {
      throw LuaError.ofLibrary("Missing bytes in input.");
    }
    at += (int) count;
    return at - (int) count;
  }

  @Override
  protected void traceState(Census census) {
    census.add(Values.of(input, open, results.toArray()));
  }
}
