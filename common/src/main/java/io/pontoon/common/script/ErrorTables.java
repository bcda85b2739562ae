package io.pontoon.common.script;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Values;

/** Errors as Redis hands them to scripts: tables with the text in the field {@code err}. */
final class ErrorTables {
  private ErrorTables() {}

  /** A table with one field. */
  static LuaTable wrap(Meter meter, String field, Object value) {
    LuaTable table = new LuaTable(meter, 0, 1);
    table.set(field, value);
    return table;
  }

  /** From an error reply without its dash; a single word gets the code {@code ERR}. */
  static LuaTable of(Meter meter, String reply) {
    meter.allocateString(reply.length());
    meter.chargeScan(reply.length());
    String text = Ascii.untilZero(reply);
    int message = text.indexOf(' ') + 1;
    return wrap(
        meter,
        "err",
        (message == 0 ? "ERR " : text.substring(0, message))
            + trimLineEnds(text.substring(message)));
  }

  /** As {@link #of}, with the field by which Redis marks the errors of commands. */
  static LuaTable ofCommand(Meter meter, String reply) {
    LuaTable table = of(meter, reply);
    table.set("ignore_error_stats_update", true);
    return table;
  }

  /** The failure of a function of {@code redis}. */
  static LuaError raise(Meter meter, String message) {
    return LuaError.ofValue(of(meter, "ERR " + message));
  }

  /** The text of an error table; null for any other value. */
  static String text(Meter meter, Object error) {
    return error instanceof LuaTable table ? Values.toText(meter, table.get("err")) : null;
  }

  /** What a client is told of an error that nobody caught. */
  static String describe(Meter meter, Object error) {
    String text =
        error instanceof LuaTable ? text(meter, error) : "ERR " + Values.describe(meter, error);
    return text == null ? "ERR unknown error" : Ascii.untilZero(text);
  }

  private static String trimLineEnds(String text) {
    int from = 0;
    while (isLineEnd(Ascii.at(text, from))) {
      from++;
    }
    return withoutFinalLineEnds(text.substring(from));
  }

  static String withoutFinalLineEnds(String text) {
    int end = text.length();
    while (end > 0 && isLineEnd(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(0, end);
  }

  private static boolean isLineEnd(char c) {
    return c == '\r' || c == '\n';
  }
}
