package io.pontoon.node.command.vector;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A position in a filter or in attributes, with the tokens that both have. */
@NullMarked
final class TextCursor {
  private final String text;
  private int at;

  TextCursor(byte[] bytes) {
    text = new String(bytes, ISO_8859_1);
  }

  boolean hasMore() {
    while (at < text.length() && " \t\n\013\f\r".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    return at < text.length();
  }

  /** A character from the next token on, or 0 behind the end. */
  char peek(int ahead) {
    return hasMore() && at + ahead < text.length() ? text.charAt(at + ahead) : 0;
  }

  void skip() {
    at++;
  }

  boolean take(String token) {
    boolean found = hasMore() && text.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  String takeWhile(IntPredicate belongs) {
    int from = at;
    while (at < text.length() && belongs.test(text.charAt(at))) {
      at++;
    }
    return text.substring(from, at);
  }

  /** Takes the string that the next character opens, with its escapes; null if it does not end. */
  @Nullable String takeQuoted() {
    char quote = peek(0);
    int from = ++at;
    while (at < text.length() && text.charAt(at) != quote) {
      at += text.charAt(at) == '\\' ? 2 : 1;
    }
    return at < text.length() ? text.substring(from, at++) : null;
  }

  /** The text from the position on; the whole text at its end. */
  String rest() {
    return at < text.length() ? text.substring(at) : text;
  }
}
