package io.pontoon.common.lua.library;

import io.pontoon.common.lua.code.FunctionCompiler;
import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.syntax.Numerals;
import io.pontoon.common.lua.syntax.Parser;
import io.pontoon.common.lua.syntax.SyntaxException;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Chunk;
import io.pontoon.common.lua.vm.Forward;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.Arrays;

/** The global functions (Lua 5.1 manual, 5.1) that Redis keeps. */
final class BaseLibrary {
  /** The size of a C function's stack in Lua, for arguments and results together. */
  static final int RESULTS_MAX = 8000;

  private static final int STEPS_PER_COMPILED_BYTE = 32;
  private static final Builtin NEXT = new Builtin("next", BaseLibrary::next);
  private static final Builtin NEXT_ITEM = new Builtin("next item", BaseLibrary::nextItem);

  private BaseLibrary() {}

  static Library functions() {
    return new Library("base")
        .value("_VERSION", "Lua 5.1")
        .value("next", NEXT)
        .function("assert", BaseLibrary::assertion)
        .function("collectgarbage", BaseLibrary::collectGarbage)
        .function("error", BaseLibrary::error)
        .function("gcinfo", args -> (double) (args.meter().bytes() >> 10))
        .function("getmetatable", BaseLibrary::getMetatable)
        .function("ipairs", args -> Values.of(NEXT_ITEM, args.table(1), 0.0))
        .function("load", Load::new)
        .function(
            "loadstring",
            args -> compile(args.machine(), args.string(1), args.string(2, args.string(1))))
        .function("pairs", args -> Values.of(NEXT, args.table(1), null))
        .function("pcall", args -> new ProtectedCall(args.machine(), args.any(1), args.from(2)))
        .function("rawequal", args -> Values.same(args.meter(), args.any(1), args.any(2)))
        .function("rawget", args -> args.table(1).get(args.any(2)))
        .function("rawset", BaseLibrary::rawSet)
        .function("select", BaseLibrary::select)
        .function("setmetatable", BaseLibrary::setMetatable)
        .function("tonumber", BaseLibrary::toNumber)
        .function("tostring", BaseLibrary::toText)
        .function("type", args -> Values.type(args.any(1)))
        .function("unpack", BaseLibrary::unpack)
        .function("xpcall", HandledCall::new);
  }

  private static Object assertion(Arguments args) {
    if (!Values.isTrue(args.any(1))) {
      throw LuaError.ofLibrary(args.get(2) == null ? "assertion failed!" : args.cString(2));
    }
    return args.from(1);
  }

  private static Object collectGarbage(Arguments args) {
    String option = args.string(1, "collect");
    return switch (option) {
      case "collect" -> {
        args.meter().requestCensus();
        yield 0.0;
      }
      case "count" -> args.meter().bytes() / 1024.0;
      case "step" -> true;
      case "stop", "restart" -> 0.0;
      case "setpause", "setstepmul" -> 200.0;
      default -> throw LuaError.ofArgument(1, "invalid option '" + option + "'");
    };
  }

  private static Object error(Arguments args) {
    int level = args.integer(2, 1);
    throw level > 0 && Values.isText(args.get(1))
        ? LuaError.atLevel(level, args.string(1))
        : LuaError.ofValue(args.get(1));
  }

  private static Object getMetatable(Arguments args) {
    Object substitute = args.machine().metamethod(args.any(1), "__metatable");
    return substitute != null ? substitute : args.machine().metatable(args.get(1));
  }

  private static Object setMetatable(Arguments args) {
    LuaTable table = args.table(1);
    Object metatable = args.get(2);
    args.check(
        args.count() >= 2 && (metatable == null || metatable instanceof LuaTable),
        2,
        "nil or table expected");
    if (args.machine().metamethod(table, "__metatable") != null) {
      throw LuaError.ofLibrary("cannot change a protected metatable");
    }
    table.setMetatable((LuaTable) metatable);
    return table;
  }

  private static Object next(Arguments args) {
    LuaTable table = args.table(1);
    int position = table.next(table.positionOf(args.get(2)));
    return position == LuaTable.NO_ENTRY
        ? null
        : Values.of(table.keyAt(position), table.valueAt(position));
  }

  private static Object nextItem(Arguments args) {
    int key = args.integer(2) + 1;
    Object value = args.table(1).get(key);
    return value == null ? Values.NONE : Values.of((double) key, value);
  }

  private static Object rawSet(Arguments args) {
    args.table(1).set(args.any(2), args.any(3));
    return args.get(1);
  }

  private static Object select(Arguments args) {
    if (args.get(1) instanceof String text && text.startsWith("#")) {
      return args.count() - 1.0;
    }
    int index = args.integer(1);
    int skipped = index < 0 ? args.count() + index : Math.min(index, args.count());
    args.check(skipped >= 1, 1, "index out of range");
    return args.from(skipped + 1);
  }

  private static Object toNumber(Arguments args) {
    int radix = args.integer(2, 10);
    if (radix == 10) {
      return Values.toNumber(args.meter(), args.any(1));
    }
    String text = args.string(1);
    args.check(radix >= 2 && radix <= 36, 2, "base out of range");
    args.meter().charge(text.length());
    return parseUnsigned(text, radix);
  }

  /** C's {@code strtoul}: a minus wraps around, and too much is the largest value. */
  private static Double parseUnsigned(String text, int radix) {
    int sign = Ascii.skipSpace(text, 0);
    int from = Numerals.skipSign(text, sign);
    if (radix == 16 && Numerals.isHexadecimal(text, from)) {
      from += 2;
    }
    int end = Numerals.digitsEnd(text, from, radix);
    if (end == from || Ascii.at(text, Ascii.skipSpace(text, end)) != 0) {
      return null;
    }
    long value = 0;
    for (int at = from; at < end; at++) {
      long next = value * radix + Character.digit(text.charAt(at), radix);
      if (Math.unsignedMultiplyHigh(value, radix) != 0
          || Long.compareUnsigned(next, value * radix) < 0) {
        return Values.ofUnsigned(-1);
      }
      value = next;
    }
    return Values.ofUnsigned(text.charAt(sign) == '-' ? -value : value);
  }

  private static Object toText(Arguments args) {
    Object value = args.any(1);
    Object handler = args.machine().metamethod(value, "__tostring");
    return handler == null
        ? Values.describe(args.meter(), value)
        : new Forward(args.machine(), handler, value);
  }

  private static Object unpack(Arguments args) {
    LuaTable table = args.table(1);
    int first = args.integer(2, 1);
    long count = Math.max(0, 1L + args.integer(3, table.length()) - first);
    if (count + args.count() > RESULTS_MAX) {
      throw LuaError.ofLibrary("too many results to unpack");
    }
    args.meter().allocateSlots(count);
    Object[] items = new Object[(int) count];
    Arrays.setAll(items, i -> table.get(first + i));
    return items;
  }

  /** Only source text is accepted, never bytecode. */
  private static Object compile(Machine machine, String source, String name) {
    Meter meter = machine.meter();
    meter.charge((long) STEPS_PER_COMPILED_BYTE * (source.length() + Meter.OBJECT));
    meter.allocateString(name.length());
    String shown = Ascii.untilZero(name);
    try {
      Chunk chunk =
          new Chunk(
              meter,
              shown,
              FunctionCompiler.compile(Parser.parse(source), machine.dialect()),
              source.length());
      meter.allocate(chunk.bytes());
      return chunk.instantiate(meter);
    } catch (SyntaxException e) {
      String message = Chunk.describe(shown, e);
      meter.allocateString(message.length());
      return Values.of(null, message);
    }
  }

  /**
   * {@code xpcall}. The handler runs after the stack is unwound; without the debug library that
   * does not show.
   */
  private static final class HandledCall extends ProtectedCall {
    /** A handler that fails is called for its own error, until Lua's C stack would be full. */
    private static final int ERRORS_MAX = 220;

    private final Object handler;

    HandledCall(Arguments args) {
      super(args.machine(), args.get(1), Values.NONE);
      handler = args.any(2);
    }

    @Override
    protected Object failed(Object caught, int count) {
      return handler instanceof LuaFunction && count < ERRORS_MAX
          ? call(handler, caught)
          : Values.of(false, "error in error handling");
    }

    @Override
    protected void traceState(Census census) {
      super.traceState(census);
      census.add(handler);
    }
  }

  /** {@code load}: asks a function for pieces of source until it has no more. */
  private static final class Load extends Task {
    private final String name;
    private final LuaFunction reader;
    private final TextBuffer source = new TextBuffer(meter);
    private Object[] failure;

    Load(Arguments args) {
      super(args.machine());
      name = args.string(2, "=(load)");
      reader = args.function(1);
    }

    @Override
    protected Object resume() {
      return failure == null ? call(reader) : failure;
    }

    @Override
    protected Object returned(Object results) {
      Object piece = Values.first(results);
      if (piece == null || piece.equals("")) {
        return compile(machine, source.toString(), name);
      }
      if (!Values.isText(piece)) {
        throw LuaError.ofLibrary("reader function must return a string");
      }
      source.add(Values.toText(meter, piece));
      return PENDING;
    }

    @Override
    protected boolean recover(Object error) {
      failure = Values.of(null, error);
      return true;
    }

    @Override
    protected void traceState(Census census) {
      census.add(Values.of(name, reader, source, failure));
    }
  }
}
