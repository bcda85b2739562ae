package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.LuaError;
import java.util.HexFormat;

/**
 * The parts of a pattern that match one character: {@code a}, {@code .}, {@code %d}, {@code
 * [^a-f]}.
 */
final class CharacterClasses {
  private CharacterClasses() {}

  /** The index behind the class that begins at {@code from}. */
  static int end(String pattern, int from) {
    char first = pattern.charAt(from);
    if (first == '%' && from + 1 == pattern.length()) {
      throw LuaError.ofLibrary("malformed pattern (ends with '%')");
    }
    if (first != '[') {
      return from + (first == '%' ? 2 : 1);
    }
    int at = from + (Ascii.at(pattern, from + 1) == '^' ? 2 : 1);
    while (at < pattern.length()) {
      at += pattern.charAt(at) == '%' ? 2 : 1;
      if (Ascii.at(pattern, at) == ']') {
        return at + 1;
      }
    }
    throw LuaError.ofLibrary("malformed pattern (missing ']')");
  }

  static boolean contains(String pattern, int from, int end, char c) {
    return switch (pattern.charAt(from)) {
      case '.' -> true;
      case '%' -> isNamed(pattern.charAt(from + 1), c);
      case '[' -> isInSet(pattern, from + 1, end - 1, c);
      default -> pattern.charAt(from) == c;
    };
  }

  private static boolean isInSet(String pattern, int from, int end, char c) {
    boolean complement = pattern.charAt(from) == '^';
    boolean found = false;
    int at = complement ? from + 1 : from;
    while (at < end && !found) {
      char member = pattern.charAt(at++);
      if (member == '%') {
        found = isNamed(pattern.charAt(at++), c);
      } else if (pattern.charAt(at) == '-' && at + 1 < end) {
        found = member <= c && c <= pattern.charAt(at + 1);
        at += 2;
      } else {
        found = member == c;
      }
    }
    return found != complement;
  }

  /** A capital letter names the complement; any other character stands for itself. */
  private static boolean isNamed(char name, char c) {
    boolean wanted = Ascii.isLower(name);
    return switch (Ascii.toLower(name)) {
      case 'a' -> Ascii.isLetter(c) == wanted;
      case 'c' -> Ascii.isControl(c) == wanted;
      case 'd' -> Ascii.isDigit(c) == wanted;
      case 'l' -> Ascii.isLower(c) == wanted;
      case 'p' -> (c > ' ' && c < 127 && !Ascii.isLetter(c) && !Ascii.isDigit(c)) == wanted;
      case 's' -> Ascii.isSpace(c) == wanted;
      case 'u' -> Ascii.isUpper(c) == wanted;
      case 'w' -> (Ascii.isLetter(c) || Ascii.isDigit(c)) == wanted;
      case 'x' -> HexFormat.isHexDigit(c) == wanted;
      case 'z' -> (c == 0) == wanted;
      default -> name == c;
    };
  }
}
