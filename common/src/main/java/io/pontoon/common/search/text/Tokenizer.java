package io.pontoon.common.search.text;

import io.pontoon.common.search.ByteStrings;
import org.jspecify.annotations.NullMarked;

/**
 * Splits a text into lower-case words at spaces, control characters and ASCII punctuation other
 * than the underscore. A backslash makes the separator behind it a part of the word.
 */
@NullMarked
public final class Tokenizer {
  private final String text;
  private int start;
  private int end;
  private boolean escaped;

  public Tokenizer(String text) {
    this.text = text;
  }

  public static boolean isWordByte(char c) {
    return c >= 0x80
        || (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '_';
  }

  /** Whether the text has a backslash at this position that escapes a separator. */
  public static boolean isEscape(String text, int at) {
    if (at + 1 >= text.length() || text.charAt(at) != '\\') {
      return false;
    }
    char next = text.charAt(at + 1);
    return next == '_' || (!isWordByte(next) && (next >= ' ' || Character.isWhitespace(next)));
  }

  /** Removes the backslashes that escape separators. */
  public static String unescape(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    int at = 0;
    while (at < text.length()) {
      at += isEscape(text, at) ? 1 : 0;
      plain.append(text.charAt(at++));
    }
    return plain.toString();
  }

  /** Moves to the next word; returns false at the end. */
  public boolean next() {
    start = end;
    while (start < text.length() && !isWordByte(text.charAt(start)) && !isEscape(text, start)) {
      start++;
    }
    end = start;
    escaped = false;
    while (end < text.length()) {
      if (isWordByte(text.charAt(end))) {
        end++;
      } else if (isEscape(text, end)) {
        escaped = true;
        end += 2;
      } else {
        break;
      }
    }
    return end > start;
  }

  public String word() {
    String raw = text.substring(start, end);
    return ByteStrings.lowerCase(escaped ? unescape(raw) : raw);
  }

  public int start() {
    return start;
  }

  public int end() {
    return end;
  }
}
