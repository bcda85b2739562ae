package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.syntax.Ascii;
import java.util.Arrays;

/**
 * The arguments of a builtin, numbered from 1 as Lua's messages do. Valid only during the call: the
 * machine fills one instance again and again. A method that asks for a type throws Lua's error when
 * the argument has another.
 */
public final class Arguments extends Traceable {
  private final Machine machine;
  private Object[] values;
  private int offset;
  private int count;

  Arguments(Machine machine) {
    this.machine = machine;
  }

  Arguments reset(Object[] newValues, int newOffset, int newCount) {
    values = newValues;
    offset = newOffset;
    count = newCount;
    return this;
  }

  /** The same arguments, for a {@link Task} to keep. */
  public Arguments copy() {
    return new Arguments(machine).reset(from(1), 0, count);
  }

  public Machine machine() {
    return machine;
  }

  public Meter meter() {
    return machine.meter();
  }

  public int count() {
    return count;
  }

  /** Nil when it was not given. */
  public Object get(int number) {
    return number <= count ? values[offset + number - 1] : null;
  }

  /** A copy of the arguments from this one on. */
  public Object[] from(int number) {
    if (number > count) {
      return Values.NONE;
    }
    meter().allocateSlots(count - number + 1);
    return Arrays.copyOfRange(values, offset + number - 1, offset + count);
  }

  /** Any value, also nil, but it must be given. */
  public Object any(int number) {
    check(number <= count, number, "value expected");
    return get(number);
  }

  public double number(int number) {
    Double value = Values.toNumber(meter(), get(number));
    if (value == null) {
      throw wrongType(number, "number");
    }
    return value;
  }

  /** A number without its fraction. */
  public long whole(int number) {
    return Values.toLong(number(number));
  }

  public long whole(int number, long ifNil) {
    return get(number) == null ? ifNil : whole(number);
  }

  /** The low 32 bits of {@link #whole}, where Lua takes a C int. */
  public int integer(int number) {
    return (int) whole(number);
  }

  public int integer(int number, int ifNil) {
    return (int) whole(number, ifNil);
  }

  public String string(int number) {
    String value = Values.toText(meter(), get(number));
    if (value == null) {
      throw wrongType(number, "string");
    }
    return value;
  }

  public String string(int number, String ifNil) {
    return get(number) == null ? ifNil : string(number);
  }

  /** A string up to its first zero byte. */
  public String cString(int number) {
    String value = string(number);
    meter().allocate(value.length());
    return Ascii.untilZero(value);
  }

  public LuaTable table(int number) {
    if (get(number) instanceof LuaTable table) {
      return table;
    }
    throw wrongType(number, "table");
  }

  public LuaFunction function(int number) {
    if (get(number) instanceof LuaFunction function) {
      return function;
    }
    throw wrongType(number, "function");
  }

  /** Blames the argument unless the condition holds. */
  public void check(boolean condition, int number, String message) {
    if (!condition) {
      throw LuaError.ofArgument(number, message);
    }
  }

  private LuaError wrongType(int number, String expected) {
    return LuaError.ofArgument(
        number,
        expected + " expected, got " + (number > count ? "no value" : Values.type(get(number))));
  }

  @Override
  protected void trace(Census census) {
    census.add(values);
  }
}
