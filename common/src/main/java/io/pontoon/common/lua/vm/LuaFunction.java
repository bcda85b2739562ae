package io.pontoon.common.lua.vm;

/** A value of the type function. */
public abstract sealed class LuaFunction extends LuaObject permits Builtin, Closure {
  LuaFunction(Meter meter) {
    super(meter);
  }

  LuaFunction(String name) {
    super(name);
  }

  @Override
  public final String type() {
    return "function";
  }
}
