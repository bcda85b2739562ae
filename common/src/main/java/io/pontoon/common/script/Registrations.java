package io.pontoon.common.script;

import io.pontoon.common.lua.library.TableCursor;
import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Traceable;
import io.pontoon.common.lua.vm.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The functions that a library registers while it is loaded. */
final class Registrations extends Traceable {
  /** Redis says "Library" of a function's name, too. */
  static final String BAD_NAME =
      "Library names can only contain letters, numbers, or underscores(_) and must be at least one"
          + " character long";

  private static final int STEPS_PER_FUNCTION = 40;

  final List<ScriptFunction> functions = new ArrayList<>();

  /** By the exact name. */
  final Map<String, LuaFunction> callbacks = new TreeMap<>();

  static boolean isName(String name) {
    return !name.isEmpty() && name.chars().allMatch(Ascii::isWord);
  }

  /** {@code redis.register_function} */
  Object register(Arguments args) {
    Meter meter = args.meter();
    require(args, args.count() == 1 || args.count() == 2, "wrong number of arguments to %s");
    if (args.count() == 2) {
      require(args, Values.isText(args.get(1)), "first argument to %s must be a string");
      require(args, args.get(2) instanceof LuaFunction, "second argument to %s must be a function");
      add(args, new ScriptFunction(args.string(1), null, List.of(), true), args.function(2));
    } else {
      require(
          args,
          args.get(1) instanceof LuaTable,
          "calling %s with a single argument is only applicable to Lua table (representing named"
              + " arguments).");
      registerNamed(args);
    }
    meter.charge(STEPS_PER_FUNCTION);
    return Values.NONE;
  }

  private void registerNamed(Arguments args) {
    String name = null;
    String description = null;
    LuaFunction callback = null;
    List<String> flags = List.of();
    for (TableCursor entries = TableCursor.entries(args.table(1)); entries.hasNext(); ) {
      String key = Values.toText(args.meter(), entries.next());
      Object value = entries.next();
      require(args, key != null, "named argument key given to %s is not a string");
      switch (key.toLowerCase(Locale.ROOT)) {
        case "function_name" ->
            name = text(args, value, "function_name argument given to %s must be a string");
        case "description" ->
            description = text(args, value, "description argument given to %s must be a string");
        case "flags" -> flags = flags(args, value);
        case "callback" -> {
          require(
              args,
              value instanceof LuaFunction,
              "callback argument given to %s must be a function");
          callback = (LuaFunction) value;
        }
        default -> require(args, false, "unknown argument given to %s");
      }
    }
    require(args, name != null, "%s must get a function name argument");
    require(args, callback != null, "%s must get a callback argument");
    add(args, new ScriptFunction(name, description, flags, true), callback);
  }

  private static String text(Arguments args, Object value, String otherwise) {
    require(args, Values.isText(value), otherwise);
    return Values.toText(args.meter(), value);
  }

  private static List<String> flags(Arguments args, Object value) {
    require(
        args,
        value instanceof LuaTable,
        "flags argument to %s must be a table representing function flags");
    LuaTable given = (LuaTable) value;
    List<String> flags = new ArrayList<>();
    for (int i = 1; given.get(i) != null; i++) {
      String flag = text(args, given.get(i), "unknown flag given").toLowerCase(Locale.ROOT);
      require(args, ScriptFunction.FLAGS.contains(flag), "unknown flag given");
      args.meter().charge(flag.length());
      flags.add(flag);
    }
    return flags;
  }

  private void add(Arguments args, ScriptFunction function, LuaFunction callback) {
    args.meter().charge(function.name().length());
    args.meter().chargeScan(function.description() == null ? 0 : function.description().length());
    require(args, isName(function.name()), BAD_NAME);
    require(
        args,
        callbacks.putIfAbsent(function.name(), callback) == null,
        "Function already exists in the library");
    functions.add(function);
  }

  private static void require(Arguments args, boolean condition, String otherwise) {
    if (!condition) {
      throw ErrorTables.raise(args.meter(), otherwise.replace("%s", "redis.register_function"));
    }
  }

  @Override
  protected void trace(Census census) {
    census.add(callbacks.values().toArray());
  }
}
