package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.NullPointer;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** {@code cjson}, as Lua CJSON 2.1.0. */
final class JsonLibrary {
  static final String ARRAY_MARK = "__is_cjson_array";
  static final LuaTable ARRAY_METATABLE =
      new Library("cjson array").value(ARRAY_MARK, true).build();
  static final LuaTable TABLE = sharedModule(false);
  static final LuaTable WITH_ARRAY_MARKS = sharedModule(true);

  private JsonLibrary() {}

  private static void defineConstants(BiConsumer<String, Object> define) {
    define.accept("null", NullPointer.VALUE);
    define.accept("_NAME", "cjson");
    define.accept("_VERSION", "2.1.0");
  }

  private static void defineFunctions(
      boolean marks, BiConsumer<String, BiFunction<JsonSettings, Arguments, Object>> define) {
    define.accept("encode", JsonEncoder::new);
    define.accept("decode", JsonDecoder::new);
    define.accept("encode_sparse_array", JsonSettings::encodeSparseArray);
    define.accept("encode_max_depth", JsonSettings::encodeMaxDepth);
    define.accept("decode_max_depth", JsonSettings::decodeMaxDepth);
    define.accept("encode_number_precision", JsonSettings::encodeNumberPrecision);
    define.accept("encode_keep_buffer", JsonSettings::encodeKeepBuffer);
    define.accept("encode_invalid_numbers", JsonSettings::encodeInvalidNumbers);
    define.accept("decode_invalid_numbers", JsonSettings::decodeInvalidNumbers);
    define.accept("new", (_, args) -> newModule(args.meter(), marks));
    if (marks) {
      define.accept("decode_array_with_array_mt", JsonSettings::decodeArrayWithArrayMt);
    }
  }

  private static LuaTable sharedModule(boolean marks) {
    Library module = new Library("cjson");
    defineConstants(module::value);
    defineFunctions(
        marks,
        (name, body) ->
            module.function(name, args -> body.apply(settingsOfRun(args, marks), args)));
    return module.build();
  }

  private static JsonSettings settingsOfRun(Arguments args, boolean marks) {
    return args.machine().libraryState(JsonSettings.class, () -> new JsonSettings(marks));
  }

  private static LuaTable newModule(Meter meter, boolean marks) {
    JsonSettings settings = new JsonSettings(marks);
    LuaTable module = new LuaTable(meter);
    defineConstants(module::set);
    defineFunctions(
        marks,
        (name, body) ->
            module.set(name, new Builtin(meter, null, args -> body.apply(settings, args))));
    return module;
  }
}
