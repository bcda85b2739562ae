package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.NullPointer;
import io.pontoon.common.lua.vm.NumberText;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.stream.IntStream;

/** {@code cjson.encode}, one value at a time. */
final class JsonEncoder extends Task {
  private static final String[] ESCAPES =
      IntStream.range(0, 256).mapToObj(JsonEncoder::escape).toArray(String[]::new);

  private final JsonSettings settings;
  private final Object root;
  private final TextBuffer out = new TextBuffer(meter);
  private final Quoting quoting = new Quoting(meter, out, c -> ESCAPES[c]);
  private final ArrayDeque<TableCursor> open = new ArrayDeque<>();

  JsonEncoder(JsonSettings settings, Arguments args) {
    super(args.machine());
    this.settings = settings;
    args.check(args.count() == 1, 1, "expected 1 argument");
    root = args.get(1);
    value(root);
  }

  private static String escape(int c) {
    int known = JsonScanner.ESCAPED.indexOf(c);
    if (known >= 0) {
      return "\\" + JsonScanner.ESCAPE_LETTERS.charAt(known);
    }
    return Ascii.isControl(c) ? "\\u" + HexFormat.of().toHexDigits((char) c) : null;
  }

  @Override
  protected Object resume() {
    if (!quoting.advance()) {
      return PENDING;
    }
    TableCursor cursor = open.peek();
    if (cursor == null) {
      return out.toString();
    }
    if (!cursor.hasNext()) {
      out.add(open.pop().isList() ? ']' : '}');
      return PENDING;
    }
    if (!cursor.isAtStart()) {
      out.add(cursor.isList() || cursor.isAtKey() ? ',' : ':');
    }
    if (cursor.isAtKey()) {
      key(cursor.next());
    } else {
      value(cursor.next());
    }
    return PENDING;
  }

  private void key(Object key) {
    if (!Values.isText(key)) {
      throw refuse(key, "table key must be a number or string");
    }
    quoting.begin(key instanceof Double number ? number(number) : (String) key);
  }

  private void value(Object value) {
    switch (value) {
      case String text -> quoting.begin(text);
      case Double number -> out.add(number(number));
      case Boolean truth -> out.add(truth.toString());
      case LuaTable table -> begin(table);
      case NullPointer _ -> out.add("null");
      case null -> out.add("null");
      default -> throw refuse(value, "type not supported");
    }
  }

  private String number(double number) {
    if (Double.isFinite(number)) {
      return NumberText.general(meter, number, settings.precision);
    }
    return switch (settings.encodeInvalid) {
      case OFF -> throw refuse(number, "must not be NaN or Inf");
      case NULL -> "null";
      case ON -> Double.isNaN(number) ? "nan" : Values.toText(meter, number);
    };
  }

  private void begin(LuaTable table) {
    if (open.size() >= Math.min(settings.encodeDepth, BaseLibrary.RESULTS_MAX)) {
      throw LuaError.ofLibrary("Cannot serialise, excessive nesting (" + (open.size() + 1) + ")");
    }
    if (settings.knowsArrayMarks
        && table.metatable() instanceof LuaTable meta
        && Values.isTrue(meta.get(JsonLibrary.ARRAY_MARK))) {
      open.push(TableCursor.items(table, table.length()));
      out.add('[');
      return;
    }
    int length = TableCursor.largestIndex(table);
    boolean sparse =
        settings.sparseRatio > 0
            && length > settings.sparseSafe
            && length > (long) TableCursor.count(table) * settings.sparseRatio;
    if (sparse && settings.convertSparse == JsonSettings.Choice.OFF) {
      throw refuse(table, "excessively sparse array");
    }
    boolean isList = length > 0 && !sparse;
    open.push(isList ? TableCursor.items(table, length) : TableCursor.entries(table));
    out.add(isList ? '[' : '{');
  }

  private static LuaError refuse(Object value, String reason) {
    return LuaError.ofLibrary("Cannot serialise " + Values.type(value) + ": " + reason);
  }

  @Override
  protected void traceState(Census census) {
    census.add(root);
    census.add(out);
  }
}
