package io.pontoon.common.script;

import io.pontoon.common.lua.library.TableCursor;
import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.NumberText;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;

/**
 * Turns the table that a script returns into the parts of a reply, by Redis's rules. It is a part
 * of the run, with its limits, because a few tables that refer to each other can stand for a reply
 * of any size.
 */
final class ResultEncoder extends Task {
  /** Ends cycles. Redis gives up at about 8,000 levels, which few clients can read. */
  private static final int NESTING_MAX = 1000;

  private static final int STEPS_PER_TABLE = 8;

  /** A header or a line; other parts are plain Lua values. */
  private interface Part {
    void write(RespWriter to);
  }

  private final LuaTable root;
  private final boolean booleans;
  private final List<Object> parts = new ArrayList<>();
  private final ArrayDeque<TableCursor> open = new ArrayDeque<>(2);
  private long bytes;

  /** {@code booleans}: whether the script has chosen RESP3, where false is not nil. */
  ResultEncoder(Machine machine, LuaTable root, boolean booleans) {
    super(machine);
    this.root = root;
    this.booleans = booleans;
    table(root);
  }

  /** Writes a value that is no table. */
  static void writePlain(Object value, boolean booleans, RespWriter to) {
    if (value instanceof String text) {
      to.bulk(text);
    } else if (value instanceof Double number) {
      to.integer(Values.toLong(number));
    } else if (booleans && value instanceof Boolean truth) {
      to.bool(truth);
    } else if (Boolean.TRUE.equals(value)) {
      to.integer(1);
    } else {
      to.nil();
    }
  }

  /** Writes the reply, once the task has ended. */
  void write(RespWriter to) {
    for (Object value : parts) {
      if (value instanceof Part part) {
        part.write(to);
      } else {
        writePlain(value, booleans, to);
      }
    }
  }

  @Override
  protected Object resume() {
    while (!open.isEmpty() && !open.peek().hasNext()) {
      open.pop();
    }
    if (open.isEmpty()) {
      return Values.NONE;
    }
    Object value = open.peek().next();
    if (value instanceof LuaTable table) {
      table(table);
    } else {
      count(value instanceof String text ? text : "");
      parts.add(value);
    }
    return PENDING;
  }

  private void table(LuaTable table) {
    meter.charge(STEPS_PER_TABLE);
    if (open.size() > NESTING_MAX) {
      text("ERR reached lua stack limit", RespWriter::error);
    } else if (table.get("err") instanceof String error) {
      text(error, (to, text) -> to.error(ErrorTables.withoutFinalLineEnds(Ascii.untilZero(text))));
    } else if (table.get("ok") instanceof String status) {
      text(status, (to, text) -> to.simple(Ascii.untilZero(text)));
    } else if (table.get("double") instanceof Double number) {
      meter.charge(NumberText.STEPS);
      text(DoubleText.of(number), RespWriter::number);
    } else if (table.get("big_number") instanceof String digits) {
      text(digits, ResultEncoder::writeBigNumber);
    } else if (table.get("verbatim_string") instanceof LuaTable verbatim
        && verbatim.get("format") instanceof String format
        && verbatim.get("string") instanceof String string) {
      text(string, (to, text) -> writeVerbatim(to, format, text));
    } else if (table.get("map") instanceof LuaTable map) {
      aggregate(TableCursor.entries(map), RespWriter::map);
    } else if (table.get("set") instanceof LuaTable set) {
      aggregate(TableCursor.keys(set), RespWriter::set);
    } else {
      aggregate(TableCursor.items(table, table.firstBorder()), RespWriter::array);
    }
  }

  private void text(String text, BiConsumer<RespWriter, String> writer) {
    count(text);
    parts.add((Part) to -> writer.accept(to, text));
  }

  private void aggregate(TableCursor elements, ObjIntConsumer<RespWriter> header) {
    int size = elements.size();
    count("");
    parts.add((Part) to -> header.accept(to, size));
    open.push(elements);
  }

  /** Counts the bytes that a part will take in the reply. */
  private void count(String text) {
    bytes += Meter.SLOT + text.length();
    meter.allocate(Meter.SLOT + text.length());
  }

  private static void writeBigNumber(RespWriter to, String digits) {
    String line = digits.replace('\r', ' ').replace('\n', ' ');
    if (to.resp3()) {
      to.raw(("(" + line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    } else {
      to.bulk(line);
    }
  }

  /** The format is cut or filled to three characters. */
  private static void writeVerbatim(RespWriter to, String format, String text) {
    if (!to.resp3()) {
      to.bulk(text);
      return;
    }
    String name = Ascii.untilZero(format.substring(0, Math.min(3, format.length())));
    String body = name + " ".repeat(3 - name.length()) + ":" + text;
    to.raw(("=" + body.length() + "\r\n" + body + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  @Override
  protected void traceState(Census census) {
    census.add(root);
    census.addBytes(bytes);
  }
}
