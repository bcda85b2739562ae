package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.NumberText;
import io.pontoon.common.lua.vm.Values;
import java.util.EnumSet;
import java.util.Locale;

/**
 * The options of one cjson module, and the functions that set and return them. They last for one
 * run.
 */
final class JsonSettings {
  /**
   * The values of an option that is a switch; only that for encoding invalid numbers has the third.
   */
  enum Choice {
    OFF,
    ON,
    NULL
  }

  Choice convertSparse = Choice.OFF;
  int sparseRatio = 2;
  int sparseSafe = 10;
  int encodeDepth = 1000;
  int decodeDepth = 1000;
  int precision = NumberText.LUA_DIGITS;
  Choice encodeInvalid = Choice.OFF;
  Choice decodeInvalid = Choice.ON;
  private Choice keepBuffer = Choice.ON;
  Choice markArrays = Choice.OFF;

  /** Whether a metatable can mark a table as an array, as from cluster version 9. */
  final boolean knowsArrayMarks;

  JsonSettings(boolean knowsArrayMarks) {
    this.knowsArrayMarks = knowsArrayMarks;
  }

  Object decodeArrayWithArrayMt(Arguments args) {
    markArrays = choice(atMost(1, args), markArrays, Choice.ON);
    return shown(markArrays);
  }

  Object encodeSparseArray(Arguments args) {
    convertSparse = choice(atMost(3, args), convertSparse, Choice.ON);
    sparseRatio = integer(args, 2, sparseRatio, 0, Integer.MAX_VALUE);
    sparseSafe = integer(args, 3, sparseSafe, 0, Integer.MAX_VALUE);
    return Values.of(shown(convertSparse), (double) sparseRatio, (double) sparseSafe);
  }

  Object encodeMaxDepth(Arguments args) {
    encodeDepth = integer(atMost(1, args), 1, encodeDepth, 1, Integer.MAX_VALUE);
    return (double) encodeDepth;
  }

  Object decodeMaxDepth(Arguments args) {
    decodeDepth = integer(atMost(1, args), 1, decodeDepth, 1, Integer.MAX_VALUE);
    return (double) decodeDepth;
  }

  Object encodeNumberPrecision(Arguments args) {
    precision = integer(atMost(1, args), 1, precision, 1, NumberText.LUA_DIGITS);
    return (double) precision;
  }

  Object encodeKeepBuffer(Arguments args) {
    keepBuffer = choice(atMost(1, args), keepBuffer, Choice.ON);
    return shown(keepBuffer);
  }

  Object encodeInvalidNumbers(Arguments args) {
    encodeInvalid = choice(atMost(1, args), encodeInvalid, Choice.NULL);
    return shown(encodeInvalid);
  }

  Object decodeInvalidNumbers(Arguments args) {
    decodeInvalid = choice(atMost(1, args), decodeInvalid, Choice.ON);
    return shown(decodeInvalid);
  }

  private static Arguments atMost(int count, Arguments args) {
    args.check(args.count() <= count, count + 1, "found too many arguments");
    return args;
  }

  private static int integer(Arguments args, int number, int current, int min, int max) {
    int value = args.integer(number, current);
    args.check(value >= min && value <= max, 1, "expected integer between " + min + " and " + max);
    return value;
  }

  private static Choice choice(Arguments args, Choice current, Choice last) {
    if (args.get(1) == null) {
      return current;
    }
    if (args.get(1) instanceof Boolean on) {
      return on ? Choice.ON : Choice.OFF;
    }
    String word = args.cString(1);
    for (Choice choice : EnumSet.range(Choice.OFF, last)) {
      if (choice.name().toLowerCase(Locale.ROOT).equals(word)) {
        return choice;
      }
    }
    throw LuaError.ofArgument(1, "invalid option '" + word + "'");
  }

  private static Object shown(Choice choice) {
    return choice == Choice.NULL ? "null" : Boolean.valueOf(choice == Choice.ON);
  }
}
