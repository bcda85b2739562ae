package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.LuaTable;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** Collects the fields of a shared, read-only table. */
public final class Library {
  private final String name;
  private final SequencedMap<String, Object> fields = new LinkedHashMap<>();

  /** {@code name} is unique among the libraries that a run can see. */
  public Library(String name) {
    this.name = name;
  }

  /** The base functions and all libraries, without {@code _G}. */
  public static Library standardGlobals(boolean followsRedis8) {
    return BaseLibrary.functions()
        .value("coroutine", CoroutineLibrary.TABLE)
        .value("string", StringLibrary.TABLE)
        .value("table", TableLibrary.TABLE)
        .value("math", MathLibrary.TABLE)
        .value("bit", BitLibrary.TABLE)
        .value("struct", StructLibrary.TABLE)
        .value("cjson", followsRedis8 ? JsonLibrary.WITH_ARRAY_MARKS : JsonLibrary.TABLE)
        .value("cmsgpack", MessagePackLibrary.TABLE);
  }

  /** What makes {@code text:upper()} work. */
  public static LuaTable stringMetatable() {
    return StringLibrary.METATABLE;
  }

  /** Adds or replaces a function. */
  public Library function(String field, Builtin.Body body) {
    return value(field, new Builtin(name + "." + field, body));
  }

  /** Adds or replaces a constant or a shared object. */
  public Library value(String field, Object value) {
    fields.put(field, value);
    return this;
  }

  Library alias(String field, String existing) {
    return value(field, fields.get(existing));
  }

  public LuaTable build() {
    return build(null);
  }

  public LuaTable build(LuaTable metatable) {
    return LuaTable.shared(name, fields, metatable);
  }
}
