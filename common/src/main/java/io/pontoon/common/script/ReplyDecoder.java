package io.pontoon.common.script;

import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Values;

/**
 * Turns a command's reply into a Lua value by Redis's rules. The reply is our own: complete, and
 * nested a few levels at most.
 */
final class ReplyDecoder {
  private static final int STEPS_PER_VALUE = 4;
  private static final int FORMAT_LENGTH = 3;

  private final Meter meter;
  private final byte[] reply;
  private int at;

  ReplyDecoder(Meter meter, byte[] reply, int offset) {
    this.meter = meter;
    this.reply = reply;
    at = offset;
  }

  /** The index behind what has been read. */
  int position() {
    return at;
  }

  Object value() {
    meter.charge(STEPS_PER_VALUE);
    byte type = reply[at++];
    return switch (type) {
      case ':' -> (double) integer();
      case '$' -> {
        int length = (int) integer();
        yield length < 0 ? Boolean.FALSE : bytes(length);
      }
      case '*', '>' -> array((int) integer());
      case '+' -> wrap("ok", line());
      case '-' -> ErrorTables.ofCommand(meter, line());
      case '!' -> ErrorTables.ofCommand(meter, bytes((int) integer()));
      case '_' -> {
        line();
        yield null;
      }
      case '#' -> line().equals("t");
      case ',' -> wrap("double", Values.toNumber(meter, line()));
      case '(' -> wrap("big_number", line());
      case '=' -> wrap("verbatim_string", verbatim(bytes((int) integer())));
      case '%' -> wrap("map", entries(true));
      case '~' -> wrap("set", entries(false));
      case '|' -> {
        entries(true); // Scripts do not see attributes.
        yield value();
      }
      default -> throw new IllegalArgumentException("no reply begins with the byte " + type);
    };
  }

  private LuaTable wrap(String field, Object value) {
    return ErrorTables.wrap(meter, field, value);
  }

  private Object array(int count) {
    if (count < 0) {
      return false;
    }
    LuaTable table = LuaTable.forList(meter, count);
    for (int i = 1; i <= count; i++) {
      table.set(i, value());
    }
    return table;
  }

  private LuaTable entries(boolean withValues) {
    LuaTable table = new LuaTable(meter);
    for (long left = integer(); left > 0; left--) {
      table.set(value(), withValues ? value() : Boolean.TRUE);
    }
    return table;
  }

  private LuaTable verbatim(String text) {
    LuaTable table = wrap("string", text.substring(FORMAT_LENGTH + 1));
    table.set("format", text.substring(0, FORMAT_LENGTH));
    return table;
  }

  private long integer() {
    boolean negative = reply[at] == '-';
    long value = 0;
    for (at += negative ? 1 : 0; reply[at] != '\r'; at++) {
      value = value * 10 + reply[at] - '0';
    }
    at += 2;
    return negative ? -value : value;
  }

  private String line() {
    int end = at;
    while (reply[end] != '\r') {
      end++;
    }
    return bytes(end - at);
  }

  private String bytes(int length) {
    String text = meter.string(reply, at, length);
    at += length + 2;
    return text;
  }
}
