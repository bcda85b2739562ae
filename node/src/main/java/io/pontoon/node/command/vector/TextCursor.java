package io.pontoon.node.command.vector;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the text of a filter or of an element's attributes. It reads the tokens that both
 * syntaxes share.
 */
@NullMarked
final class TextCursor {
  private byte[] text;
  private int end;
  private int at;

  /** The start of the string or word that was skipped last; {@link #tokenTo} is its end. */
  private int tokenFrom;

  private int tokenTo;

  TextCursor(byte[] bytes) {
    text = bytes;
    end = bytes.length;
  }

  /**
   * Replaces the text with a copy of {@code length} bytes of native memory. This lets a scan reuse
   * one buffer for all elements.
   */
  void load(long address, int length) {
    if (text.length < length) {
      text = new byte[Math.max(length, 2 * text.length)];
    }
    NativeMemory.copyOut(address, text, 0, length);
    end = length;
    at = 0;
  }

  int length() {
    return end;
  }

  void rewind() {
    at = 0;
  }

  boolean hasMore() {
    while (at < end && (text[at] == ' ' || (text[at] >= '\t' && text[at] <= '\r'))) {
      at++;
    }
    return at < end;
  }

  /** The character {@code ahead} positions into the next token, or 0 past the end. */
  char peek(int ahead) {
    return hasMore() && at + ahead < end ? (char) (text[at + ahead] & 0xff) : 0;
  }

  void skip() {
    at++;
  }

  boolean take(char token) {
    boolean found = hasMore() && text[at] == token;
    at += found ? 1 : 0;
    return found;
  }

  boolean take(String token) {
    boolean found = hasMore() && isAt(at, token);
    at += found ? token.length() : 0;
    return found;
  }

  private boolean isAt(int from, String token) {
    for (int i = 0; i < token.length(); i++) {
      if (from + i >= end || text[from + i] != token.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  void skipWhile(IntPredicate belongs) {
    tokenFrom = at;
    while (at < end && belongs.test(text[at] & 0xff)) {
      at++;
    }
    tokenTo = at;
  }

  String takeWhile(IntPredicate belongs) {
    skipWhile(belongs);
    return token();
  }

  /**
   * Skips the quoted string that begins at the next character, and returns whether it has a closing
   * quote.
   */
  boolean skipQuoted() {
    byte quote = (byte) peek(0);
    int next = at + 1;
    tokenFrom = next;
    while (next < end && text[next] != quote) {
      next += text[next] == '\\' ? 2 : 1;
    }
    tokenTo = next;
    at = next < end ? next + 1 : next;
    return next < end;
  }

  /** Consumes the quoted string at the cursor, keeping its escapes; null if it is unterminated. */
  @Nullable String takeQuoted() {
    return skipQuoted() ? token() : null;
  }

  private String token() {
    return new String(text, tokenFrom, tokenTo - tokenFrom, ISO_8859_1);
  }

  boolean tokenIs(String word) {
    return tokenTo - tokenFrom == word.length() && isAt(tokenFrom, word);
  }

  /** Returns NaN if the last token is not a number. */
  double tokenAsNumber() {
    return FilterOperator.parse(text, tokenFrom, tokenTo - tokenFrom);
  }

  /** The index of the last token among sorted names, or -1. */
  int findToken(byte[][] names) {
    for (int low = 0, high = names.length - 1; low <= high; ) {
      int middle = (low + high) >>> 1;
      int order =
          Arrays.compareUnsigned(names[middle], 0, names[middle].length, text, tokenFrom, tokenTo);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  /** The remaining text, or the entire text if the position is at its end. */
  String rest() {
    int from = at < end ? at : 0;
    return new String(text, from, end - from, ISO_8859_1);
  }
}
