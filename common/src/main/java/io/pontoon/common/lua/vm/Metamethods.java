package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.code.Origin;

/**
 * The operations of the language on values that need a metatable for them (Lua 5.1 manual, 2.8).
 * The topmost frame receives the result as that of a call, whether or not a handler was called.
 */
public final class Metamethods {
  /** Lua's limit for a chain of {@code __index} or {@code __newindex} tables. */
  private static final int CHAIN_MAX = 100;

  private Metamethods() {}

  /** {@code object[key]}; {@code origin} names the object in errors, and may be null. */
  public static void index(Machine machine, Object object, Object key, Origin origin) {
    Object current = object;
    for (int i = 0; i < CHAIN_MAX; i++) {
      Object value = current instanceof LuaTable table ? table.get(key) : null;
      Object handler = value == null ? machine.metamethod(current, "__index") : null;
      if (handler == null) {
        if (!(current instanceof LuaTable)) {
          throw LuaError.ofType("index", current, i == 0 ? origin : null);
        }
        machine.top.receive(value);
        return;
      }
      if (handler instanceof LuaFunction) {
        call(machine, handler, current, key);
        return;
      }
      current = handler;
    }
    throw LuaError.ofOperation("loop in gettable");
  }

  static void assign(Machine machine, Object object, Object key, Object value, Origin origin) {
    Object current = object;
    for (int i = 0; i < CHAIN_MAX; i++) {
      Object handler = machine.metamethod(current, "__newindex");
      if (current instanceof LuaTable table) {
        table.checkWritable();
        LuaTable.checkKey(key);
        if (handler == null || table.get(key) != null) {
          table.set(key, value);
          return;
        }
      } else if (handler == null) {
        throw LuaError.ofType("index", current, i == 0 ? origin : null);
      }
      if (handler instanceof LuaFunction) {
        call(machine, handler, current, key, value);
        return;
      }
      current = handler;
    }
    throw LuaError.ofOperation("loop in settable");
  }

  /** Calls the handler of either operand; returns false when neither has one. */
  static boolean tryBinary(Machine machine, String event, Object left, Object right) {
    Object handler = machine.metamethod(left, event);
    if (handler == null) {
      handler = machine.metamethod(right, event);
    }
    if (handler != null) {
      call(machine, handler, left, right);
    }
    return handler != null;
  }

  /** Calls the handler that both operands have in common; returns false when there is none. */
  public static boolean tryComparison(Machine machine, String event, Object left, Object right) {
    Object handler = machine.metamethod(left, event);
    boolean common =
        handler != null && Values.same(machine.meter(), handler, machine.metamethod(right, event));
    if (common) {
      call(machine, handler, left, right);
    }
    return common;
  }

  /** The error for two values that have no order. */
  public static LuaError unordered(Object left, Object right) {
    String first = Values.type(left);
    String second = Values.type(right);
    // Lua tells types apart by their third letter, and so takes a thread for a string.
    boolean alike = first.charAt(2) == second.charAt(2);
    return LuaError.ofOperation(
        "attempt to compare " + (alike ? "two " + first + " values" : first + " with " + second));
  }

  private static void call(Machine machine, Object handler, Object... values) {
    machine.call(handler, values, 0, values.length);
  }
}
