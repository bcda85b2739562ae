package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Closure;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/** {@code string} (Lua 5.1 manual, 5.4). */
final class StringLibrary {
  static final LuaTable TABLE =
      new Library("string")
          .function("byte", StringLibrary::codes)
          .function("char", StringLibrary::fromCodes)
          .function("dump", StringLibrary::dump)
          .function("find", PatternSearch::find)
          .function("format", StringFormat::new)
          .function("gmatch", PatternSearch::iterator)
          .alias("gfind", "gmatch")
          .function("gsub", Substitution::new)
          .function("len", args -> (double) args.string(1).length())
          .function("lower", args -> translate(args, Ascii::toLower))
          .function("match", PatternSearch::match)
          .function("rep", StringLibrary::repeat)
          .function("reverse", StringLibrary::reverse)
          .function("sub", StringLibrary::part)
          .function("upper", args -> translate(args, Ascii::toUpper))
          .build();
  static final LuaTable METATABLE = new Library("string metatable").value("__index", TABLE).build();

  private StringLibrary() {}

  /**
   * A position from 1 on, of which a negative one counts from the end; 0 when it lies before the
   * text.
   */
  static long absolute(long position, String text) {
    return Math.max(0, position < 0 ? position + text.length() + 1 : position);
  }

  private static Object part(Arguments args) {
    String text = args.string(1);
    long first = Math.max(absolute(args.whole(2), text), 1);
    long last = Math.min(absolute(args.whole(3, -1), text), text.length());
    return first > last ? "" : args.meter().substring(text, (int) first - 1, (int) last);
  }

  private static Object codes(Arguments args) {
    String text = args.string(1);
    long given = absolute(args.whole(2, 1), text);
    long first = Math.max(given, 1);
    long count =
        Math.max(0, Math.min(absolute(args.whole(3, given), text), text.length()) - first + 1);
    if (count + args.count() > BaseLibrary.RESULTS_MAX) {
      throw LuaError.ofLibrary("stack overflow (string slice too long)");
    }
    args.meter().allocateSlots(count);
    Object[] codes = new Object[(int) count];
    Arrays.setAll(codes, i -> (double) text.charAt((int) first - 1 + i));
    return codes;
  }

  private static Object fromCodes(Arguments args) {
    TextBuffer text = new TextBuffer(args.meter());
    for (int i = 1; i <= args.count(); i++) {
      int code = args.integer(i);
      args.check(code >= 0 && code <= 0xff, i, "invalid value");
      text.add(code);
    }
    return text.toString();
  }

  /** Only the header of Lua's bytecode. Redis gives all of it, but loads none either. */
  private static Object dump(Arguments args) {
    if (!(args.function(1) instanceof Closure)) {
      throw LuaError.ofLibrary("unable to dump given function");
    }
    return "\033LuaQ\0\1\4\10\4\10\0";
  }

  private static Object translate(Arguments args, IntUnaryOperator mapping) {
    byte[] bytes = args.string(1).getBytes(StandardCharsets.ISO_8859_1);
    args.meter().chargeScan(bytes.length);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) mapping.applyAsInt(bytes[i]);
    }
    return args.meter().string(bytes, 0, bytes.length);
  }

  private static Object repeat(Arguments args) {
    String text = args.string(1);
    int times = Math.max(args.integer(2), 0);
    args.meter().allocateString((long) text.length() * times);
    return text.repeat(times);
  }

  private static Object reverse(Arguments args) {
    String text = args.string(1);
    args.meter().chargeScan(text.length());
    args.meter().allocateString(text.length());
    return new StringBuilder(text).reverse().toString();
  }
}
