package io.pontoon.common.script;

import io.pontoon.common.command.RedisVersion;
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

  /** Replicas must agree on {@code os.clock}, so it counts work at about the real speed. */
  private static final double STEPS_OF_SECOND = 50e6;

  private static final long STEPS_OF_CALL = 100;

  private static final Sandbox REDIS_8_8 = new Sandbox(true, RedisVersion.V8_8);
  private static final Sandbox REDIS_7_4 = new Sandbox(true, RedisVersion.V7_4);
  private static final Sandbox VERSION_8 = new Sandbox(false, RedisVersion.V7_4);

  /** While a library is loaded. */
  final LuaTable loading;

  /** While a function of a library runs. */
  final LuaTable functions;

  private final LuaTable eval;

  private Sandbox(boolean followsRedis8, RedisVersion version) {
    loading =
        new Library("loading")
            .value("redis", RedisLibrary.forLoading(version).build(STRICT))
            .build(STRICT);
    functions = withSelf(globals(RedisLibrary.forFunctions(version), followsRedis8).build(STRICT));
    eval =
        globals(RedisLibrary.forEval(version), followsRedis8)
            .value("KEYS", false)
            .value("ARGV", false)
            .build(STRICT);
  }

  /** Log entries from before cluster version 9 see the globals that they saw then. */
  static Sandbox of(boolean followsRedis8, RedisVersion version) {
    if (!followsRedis8) {
      return VERSION_8;
    }
    return version == RedisVersion.V8_8 ? REDIS_8_8 : REDIS_7_4;
  }

  /** For one run of an EVAL script. */
  LuaTable forEval(LuaTable keys, LuaTable argv) {
    LuaTable globals = withSelf(eval.copyAs("_G"));
    globals.bind("KEYS", keys);
    globals.bind("ARGV", argv);
    return globals;
  }

  private static Library globals(Library redis, boolean followsRedis8) {
    Library globals =
        Library.standardGlobals(followsRedis8)
            .value("_G", false)
            .value("redis", redis.build())
            .function("pcall", UnwrappingCall::new);
    return followsRedis8
        ? globals.value("os", new Library("os").function("clock", Sandbox::clock).build())
        : globals;
  }

  private static Object clock(Arguments args) {
    return (args.meter().steps() + STEPS_OF_CALL * RunContext.of(args).command.calls)
        / STEPS_OF_SECOND;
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
