package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.ArrayList;
import java.util.List;

/** {@code struct}, as Roberto Ierusalimschy's library on x86-64. */
final class StructLibrary {
  static final LuaTable TABLE =
      new Library("struct")
          .function("pack", Pack::new)
          .function("unpack", Unpack::new)
          .function("size", Size::new)
          .build();

  private static final int INTEGER_SIZE_MAX = 32;

  private StructLibrary() {}

  /** The low 64 bits of an integer of {@code size} bytes. */
  static long readInteger(String data, int from, int size, boolean bigEndian, boolean signed) {
    long value = 0;
    for (int i = 0; i < size; i++) {
      value = value << Byte.SIZE | data.charAt(from + (bigEndian ? i : size - 1 - i));
    }
    int unused = Long.SIZE - size * Byte.SIZE;
    return signed ? value << unused >> unused : value;
  }

  /** Goes through a format, one option at a time. */
  private abstract static class FormatWalk extends Task {
    final Arguments args;
    boolean bigEndian;
    private final String format;
    private int alignment = 1;
    private int at;

    FormatWalk(Arguments given) {
      super(given.machine());
      args = given.copy();
      format = args.string(1);
    }

    abstract void take(char option, int size);

    abstract Object results();

    @Override
    protected final Object resume() {
      char option = Ascii.at(format, at++);
      if (option == 0) {
        return results();
      }
      take(option, size(option));
      return PENDING;
    }

    private int size(char option) {
      return switch (option) {
        case 'b', 'B', 'x' -> 1;
        case 'h', 'H' -> 2;
        case 'f' -> 4;
        case 'l', 'L', 'T', 'd' -> 8;
        case 'c' -> count(1);
        case 'i', 'I' -> integerSize();
        default -> 0;
      };
    }

    private int integerSize() {
      int size = count(Integer.BYTES);
      if (size > INTEGER_SIZE_MAX) {
        throw LuaError.ofLibrary(
            "integral size " + size + " is larger than limit of " + INTEGER_SIZE_MAX);
      }
      return size;
    }

    private int count(int ifNone) {
      int from = at;
      long count = 0;
      while (Ascii.isDigit(Ascii.at(format, at))) {
        meter.charge(1);
        count = count * 10 + format.charAt(at++) - '0';
        if (count > Integer.MAX_VALUE) {
          throw LuaError.ofLibrary("integral size overflow");
        }
      }
      return at == from ? ifNone : (int) count;
    }

    /** The bytes to skip before a field at this offset. */
    final int padding(long offset, char option, int size) {
      int unit = size == 0 || option == 'c' ? 1 : Math.min(size, alignment);
      return (unit - ((int) offset & (unit - 1))) & (unit - 1);
    }

    /** An option that stands for no field. */
    final void control(char option) {
      switch (option) {
        case ' ' -> {}
        case '<', '>' -> bigEndian = option == '>';
        case '!' -> {
          alignment = count(Long.BYTES);
          if (Integer.bitCount(alignment) != 1) {
            throw LuaError.ofLibrary("alignment " + alignment + " is not a power of 2");
          }
        }
        default -> throw LuaError.ofArgument(1, "invalid format option '" + option + "'");
      }
    }

    @Override
    protected void traceState(Census census) {
      census.add(args);
    }
  }

  private static final class Pack extends FormatWalk {
    private final TextBuffer out = new TextBuffer(meter);
    private int argument = 1;

    Pack(Arguments args) {
      super(args);
    }

    @Override
    void take(char option, int size) {
      out.pad((char) 0, padding(out.length(), option, size));
      switch (option) {
        case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I' ->
            out.addInteger(Values.toUnsignedLong(number()), size, bigEndian);
        case 'f' -> out.addInteger(Values.floatBits(number()), size, bigEndian);
        case 'd' -> out.addInteger(Values.doubleBits(number()), size, bigEndian);
        case 'x' -> out.add(0);
        case 's' -> out.add(string()).add(0);
        case 'c' -> {
          String text = string();
          args.check(text.length() >= size, argument + 1, "string too short");
          out.add(text, 0, size == 0 ? text.length() : size);
        }
        default -> control(option);
      }
    }

    private double number() {
      argument++;
      args.check(argument <= args.count(), argument, "number expected, got nil");
      return args.number(argument);
    }

    private String string() {
      argument++;
      args.check(argument <= args.count(), argument, "string expected, got nil");
      return args.string(argument);
    }

    @Override
    Object results() {
      return out.toString();
    }

    @Override
    protected void traceState(Census census) {
      super.traceState(census);
      census.add(out);
    }
  }

  private static final class Unpack extends FormatWalk {
    private final List<Object> values = new ArrayList<>();
    private final String data;
    private long offset;

    Unpack(Arguments args) {
      super(args);
      data = args.string(2);
      offset = args.whole(3, 1) - 1;
      args.check(offset != -1, 3, "offset must be 1 or greater");
    }

    @Override
    void take(char option, int size) {
      offset += padding(offset, option, size);
      int from = pass(size);
      if (args.count() + values.size() + 2 > BaseLibrary.RESULTS_MAX) {
        throw LuaError.ofLibrary("stack overflow (too many results)");
      }
      meter.allocate(Meter.SLOT);
      switch (option) {
        case 'b', 'h', 'l', 'i' ->
            values.add((double) readInteger(data, from, size, bigEndian, true));
        case 'B', 'H', 'L', 'T', 'I' -> values.add(Values.ofUnsigned(bits(from, size)));
        case 'f' -> values.add((double) Float.intBitsToFloat((int) bits(from, size)));
        case 'd' -> values.add(Double.longBitsToDouble(bits(from, size)));
        case 'x' -> {}
        case 'c' -> {
          if (size == 0) {
            pass(previousSize());
          }
          values.add(meter.substring(data, from, (int) offset));
        }
        case 's' -> values.add(terminatedString(from));
        default -> control(option);
      }
    }

    private long bits(int from, int size) {
      return readInteger(data, from, size, bigEndian, false);
    }

    /** Passes so many bytes, and returns where they begin. */
    private int pass(long size) {
      args.check(
          size >= 0 && offset >= 0 && offset <= data.length() - size, 2, "data string too short");
      offset += size;
      return (int) (offset - size);
    }

    private long previousSize() {
      Double size = values.isEmpty() ? null : Values.toNumber(meter, values.removeLast());
      if (size == null) {
        throw LuaError.ofLibrary("format 'c0' needs a previous size");
      }
      return Values.toUnsignedLong(size);
    }

    private String terminatedString(int from) {
      int end = data.indexOf(0, from);
      if (end < 0) {
        meter.chargeCopy(data.length() - from);
        throw LuaError.ofLibrary("unfinished string in data");
      }
      offset = end + 1;
      return meter.substring(data, from, end);
    }

    @Override
    Object results() {
      values.add((double) (offset + 1));
      return values.toArray();
    }

    @Override
    protected void traceState(Census census) {
      super.traceState(census);
      census.add(values.toArray());
    }
  }

  private static final class Size extends FormatWalk {
    private long total;

    Size(Arguments args) {
      super(args);
    }

    @Override
    void take(char option, int size) {
      args.check(option != 's', 1, "option 's' has no fixed size");
      args.check(option != 'c' || size > 0, 1, "option 'c0' has no fixed size");
      if (!Ascii.isLetter(option) && !Ascii.isDigit(option)) {
        control(option);
      }
      total += (long) padding(total, option, size) + size;
    }

    @Override
    Object results() {
      return (double) total;
    }
  }
}
