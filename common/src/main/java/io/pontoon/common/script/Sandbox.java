package io.pontoon.common.script;

import io.pontoon.common.lua.library.Library;
import io.pontoon.common.lua.library.ProtectedCall;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Values;

/**
 * The globals that scripts see. All are read-only, and to read one that does not exist is an error.
 */
final class Sandbox {
  private static final LuaTable STRICT =
      new Library("strict").function("__index", Sandbox::missing).build();

  /** While a library is loaded. */
  static final LuaTable LOADING =
      new Library("loading").value("redis", RedisLibrary.forLoading().build(STRICT)).build(STRICT);

  /** While one of its functions runs. */
  static final LuaTable FUNCTIONS = withSelf(globals(RedisLibrary.forFunctions()).build(STRICT));

  private static final LuaTable EVAL =
      globals(RedisLibrary.forEval()).value("KEYS", false).value("ARGV", false).build(STRICT);

  private Sandbox() {}

  /** For one run of an EVAL script. */
  static LuaTable forEval(LuaTable keys, LuaTable argv) {
    LuaTable globals = withSelf(EVAL.copyAs("_G"));
    globals.bind("KEYS", keys);
    globals.bind("ARGV", argv);
    return globals;
  }

  private static Library globals(Library redis) {
    return Library.standardGlobals()
        .value("_G", false)
        .value("redis", redis.build())
        .function("pcall", UnwrappingCall::new);
  }

  private static LuaTable withSelf(LuaTable globals) {
    globals.bind("_G", globals);
    return globals;
  }

  private static Object missing(Arguments args) {
    if (args.count() != 2) {
      throw LuaError.ofLibrary("Wrong number of arguments to luaProtectedTableError");
    }
    // Valkey's name for the library is resolved here, so the tables are those that old entries saw.
    if ("server".equals(args.get(2))
        && args.get(1) instanceof LuaTable globals
        && globals.get("redis") instanceof LuaTable library
        && RunContext.of(args).knowsServer) {
      RunContext.of(args).usedServer = true;
      return library;
    }
    if (!Values.isText(args.get(2))) {
      throw LuaError.ofLibrary(
          "Second argument to luaProtectedTableError must be a string or number");
    }
    throw LuaError.ofLibrary(
        "Script attempted to access nonexistent global variable '" + args.cString(2) + "'");
  }

  /**
   * Redis's {@code pcall}: it gives the text of an error table, as scripts from before Redis 7
   * expect.
   */
  private static final class UnwrappingCall extends ProtectedCall {
    UnwrappingCall(Arguments args) {
      super(args.machine(), args.get(1), args.from(2));
    }

    @Override
    protected Object failed(Object caught, int count) {
      if (!(caught instanceof LuaTable table)) {
        return Values.of(false, caught);
      }
      Object text = table.get("err");
      return Values.isText(text) ? Values.of(false, text) : Values.of(false, table, text);
    }
  }
}
