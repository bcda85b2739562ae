package io.pontoon.common.lua.library;

import io.pontoon.common.lua.library.JsonScanner.Kind;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;

/** {@code cjson.decode}, one token at a time. */
final class JsonDecoder extends Task {
  private enum Expected {
    VALUE("value"),
    KEY("object key string"),
    COLON("colon"),
    NEXT_ITEM("comma or array end"),
    NEXT_ENTRY("comma or object end"),
    END("the end");

    final String words;

    Expected(String words) {
      this.words = words;
    }
  }

  private final JsonScanner scanner;
  private final int depthMax;
  private final boolean marksArrays;
  private Expected expected = Expected.VALUE;
  private PartialTable open;
  private Object result;

  JsonDecoder(JsonSettings settings, Arguments args) {
    super(args.machine());
    args.check(args.count() == 1, 1, "expected 1 argument");
    String text = args.string(1);
    if (text.length() >= 2 && (text.charAt(0) == 0 || text.charAt(1) == 0)) {
      throw LuaError.ofLibrary("JSON parser does not support UTF-16 or UTF-32");
    }
    scanner = new JsonScanner(meter, text, settings.decodeInvalid == JsonSettings.Choice.ON);
    marksArrays = settings.markArrays == JsonSettings.Choice.ON;
    depthMax = Math.min(settings.decodeDepth, BaseLibrary.RESULTS_MAX);
  }

  @Override
  protected Object resume() {
    Kind token = scanner.next();
    if (token == Kind.END && expected == Expected.END) {
      return result;
    }
    if (token != Kind.UNFINISHED) {
      expected = closes(token) ? close() : take(token);
    }
    return PENDING;
  }

  private boolean closes(Kind token) {
    return open != null
        && token == (open.isList ? Kind.ARR_END : Kind.OBJ_END)
        && (open.isEmpty() || expected == Expected.NEXT_ITEM || expected == Expected.NEXT_ENTRY);
  }

  private Expected take(Kind token) {
    return switch (expected) {
      case VALUE -> value(token);
      case KEY -> {
        open.add(scanner.value);
        yield require(token, Kind.STRING, Expected.COLON);
      }
      case COLON -> require(token, Kind.COLON, Expected.VALUE);
      case NEXT_ITEM -> require(token, Kind.COMMA, Expected.VALUE);
      case NEXT_ENTRY -> require(token, Kind.COMMA, Expected.KEY);
      case END -> throw unexpected(token);
    };
  }

  private Expected require(Kind token, Kind wanted, Expected following) {
    if (token != wanted) {
      throw unexpected(token);
    }
    return following;
  }

  private Expected value(Kind token) {
    return switch (token) {
      case STRING, NUMBER, BOOLEAN, NULL -> complete(scanner.value);
      case ARR_BEGIN, OBJ_BEGIN -> begin(token == Kind.ARR_BEGIN);
      default -> throw unexpected(token);
    };
  }

  private Expected begin(boolean isList) {
    open = new PartialTable(meter, open, isList, -1);
    if (open.depth > depthMax) {
      throw LuaError.ofLibrary(
          "Found too many nested data structures ("
              + open.depth
              + ") at character "
              + scanner.column());
    }
    return isList ? Expected.VALUE : Expected.KEY;
  }

  private Expected close() {
    LuaTable table = open.table;
    if (marksArrays && open.isList) {
      table.setMetatable(JsonLibrary.ARRAY_METATABLE);
    }
    open = open.outer;
    return complete(table);
  }

  private Expected complete(Object value) {
    if (open == null) {
      result = value;
      return Expected.END;
    }
    open.add(value);
    return open.isList ? Expected.NEXT_ITEM : Expected.NEXT_ENTRY;
  }

  private LuaError unexpected(Kind token) {
    Object found = token == Kind.ERROR ? scanner.value : "T_" + token;
    return LuaError.ofLibrary(
        "Expected " + expected.words + " but found " + found + " at character " + scanner.column());
  }

  @Override
  protected void traceState(Census census) {
    census.add(Values.of(scanner, open, result));
  }
}
