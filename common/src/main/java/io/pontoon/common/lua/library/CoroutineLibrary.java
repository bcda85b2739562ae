package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.Closure;
import io.pontoon.common.lua.vm.Coroutine;
import io.pontoon.common.lua.vm.LuaTable;

/** {@code coroutine} (Lua 5.1 manual, 5.2). */
final class CoroutineLibrary {
  static final LuaTable TABLE =
      new Library("coroutine")
          .function("create", CoroutineLibrary::create)
          .function("resume", args -> coroutine(args).resume(args.from(2), false))
          .function("running", args -> args.machine().coroutine())
          .function("status", args -> coroutine(args).status())
          .function("wrap", CoroutineLibrary::wrap)
          .function("yield", args -> Coroutine.suspend(args.machine(), args.from(1)))
          .build();

  private CoroutineLibrary() {}

  private static Coroutine create(Arguments args) {
    args.check(args.get(1) instanceof Closure, 1, "Lua function expected");
    return new Coroutine(args.machine(), (Closure) args.get(1));
  }

  private static Coroutine coroutine(Arguments args) {
    args.check(args.get(1) instanceof Coroutine, 1, "coroutine expected");
    return (Coroutine) args.get(1);
  }

  private static Object wrap(Arguments args) {
    Coroutine coroutine = create(args);
    return new Builtin(args.meter(), coroutine, given -> coroutine.resume(given.from(1), true));
  }
}
