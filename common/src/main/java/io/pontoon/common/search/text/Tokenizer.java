package io.pontoon.common.search.text;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Splits a text into lower-case words at spaces, control characters and ASCII punctuation other
 * than the underscore. A backslash makes the separator after it a part of the word.
 */
@NullMarked
public final class Tokenizer {
  private final String text;
  private int start;
  private int end;
  private boolean escaped;

  private final boolean isChinese;
  private @Nullable ChineseWords chinese;

  /** The current word and those after it, if they come from a run of Chinese characters. */
  private final Deque<ChineseWords.Word> run = new ArrayDeque<>(0);

  public Tokenizer(String text) {
    this(text, Language.ENGLISH);
  }

  public Tokenizer(String text, Language language) {
    this.text = text;
    this.isChinese = language == Language.CHINESE;
  }

  /** The UTF-8 length of the character at this offset if it is U+2000 or above; otherwise 0. */
  static int wideLength(String text, int at) {
    if (at >= text.length() || text.charAt(at) < 0xe2) {
      return 0;
    }
    String bytes =
        text.substring(at, Math.min(text.length(), at + (text.charAt(at) < 0xf0 ? 3 : 4)));
    return ByteStrings.encode(ByteStrings.decode(bytes)).equals(bytes) ? bytes.length() : 0;
  }

  /** A lower-case word, or a part of one, as an index stores it for a text in this language. */
  public static String normalized(String word, Language language) {
    return language == Language.CHINESE ? ChineseWords.normalized(word) : word;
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
    run.pollFirst();
    while (run.isEmpty() && !nextPlain()) {
      if (end == text.length()) {
        return false;
      }
      chinese = chinese == null ? new ChineseWords() : chinese;
      end = chinese.split(text, end, run);
    }
    return true;
  }

  /**
   * Moves to the next word that is not Chinese. Returns false at the end of the text, or before
   * Chinese characters.
   */
  private boolean nextPlain() {
    start = end;
    while (start < text.length() && !isWordByte(text.charAt(start)) && !isEscape(text, start)) {
      start++;
    }
    end = start;
    escaped = false;
    while (end < text.length() && !(isChinese && wideLength(text, end) > 0)) {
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
    if (!run.isEmpty()) {
      return run.getFirst().text();
    }
    String raw = text.substring(start, end);
    return ByteStrings.lowerCase(escaped ? unescape(raw) : raw);
  }

  public int start() {
    return run.isEmpty() ? start : run.getFirst().start();
  }

  public int end() {
    return run.isEmpty() ? end : run.getFirst().end();
  }
}
