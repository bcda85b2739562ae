package io.pontoon.ops.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Splits a line into the words of a command, with redis-cli's quoting. Each character of a word is
 * one byte, as {@code RespConnection} sends it.
 */
@NullMarked
public final class Words {
  private final String line;
  private int at;

  private Words(String line) {
    this.line = bytes(line);
  }

  /** The UTF-8 bytes of a text, one character each. */
  static String bytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  /** The word at {@code index} in lower case; empty if there is none. */
  static String lower(List<String> words, int index) {
    return index < words.size() ? words.get(index).toLowerCase(Locale.ROOT) : "";
  }

  /** Throws {@link IllegalArgumentException} for unbalanced quotes. */
  public static List<String> split(String line) {
    Words reader = new Words(line);
    List<String> words = new ArrayList<>();
    while (reader.at < reader.line.length()) {
      if (reader.atSeparator()) {
        reader.at++;
      } else {
        words.add(reader.word());
      }
    }
    return words;
  }

  /** Escapes a word, so that it can stand between double quotes and is printable ASCII. */
  public static String escaped(String bytes) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < bytes.length(); i++) {
      char c = bytes.charAt(i);
      int known = "\n\r\t\"\\".indexOf(c);
      if (known >= 0) {
        shown.append('\\').append("nrt\"\\".charAt(known));
      } else if (c < ' ' || c > '~') {
        shown.append("\\x").append(Character.forDigit(c >> 4, 16));
        shown.append(Character.forDigit(c & 15, 16));
      } else {
        shown.append(c);
      }
    }
    return shown.toString();
  }

  private boolean atSeparator() {
    return at == line.length() || " \t\r\n".indexOf(line.charAt(at)) >= 0;
  }

  private String word() {
    StringBuilder word = new StringBuilder();
    while (!atSeparator()) {
      char c = line.charAt(at++);
      if (c == '"' || c == '\'') {
        quoted(c, word);
        if (!atSeparator()) {
          throw new IllegalArgumentException(
              "a space must follow the closing quote; put single quotes around a value that"
                  + " contains double quotes");
        }
      } else {
        word.append(c);
      }
    }
    return word.toString();
  }

  private void quoted(char quote, StringBuilder word) {
    while (at < line.length()) {
      char c = line.charAt(at++);
      if (c == quote) {
        return;
      }
      boolean escapes =
          c == '\\' && at < line.length() && (quote == '"' || line.charAt(at) == quote);
      word.append(escapes ? escaped() : c);
    }
    throw new IllegalArgumentException("the quote " + quote + " is not closed; add one at the end");
  }

  private char escaped() {
    char c = line.charAt(at++);
    if (c == 'x'
        && at + 1 < line.length()
        && HexFormat.isHexDigit(line.charAt(at))
        && HexFormat.isHexDigit(line.charAt(at + 1))) {
      at += 2;
      return (char) HexFormat.fromHexDigits(line, at - 2, at);
    }
    int known = "nrtba".indexOf(c);
    return known < 0 ? c : "\n\r\t\b\007".charAt(known);
  }
}
