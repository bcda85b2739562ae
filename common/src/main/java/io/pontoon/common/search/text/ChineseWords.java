package io.pontoon.common.search.text;

import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.text.Transliterator;
import com.ibm.icu.util.ULocale;
import io.pontoon.common.search.ByteStrings;
import java.text.Normalizer;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the words in Chinese text with ICU's dictionary. Traditional characters are simplified
 * first, so that a query in either script matches text in the other.
 */
@NullMarked
final class ChineseWords {
  /**
   * The most bytes of Chinese text that are segmented at a time, which bounds the time to get the
   * next word.
   */
  private static final int WINDOW_BYTES = 768;

  private static final Transliterator SIMPLIFIER = Transliterator.getInstance("Hant-Hans");

  /** The simplified form of each character, or 0. Threads may race, as they write equal values. */
  private static final char[] SIMPLIFIED = new char[1 << Character.SIZE];

  /** A lower-case word, and its bytes in the text. */
  record Word(String text, int start, int end) {}

  private final BreakIterator breaks = BreakIterator.getWordInstance(ULocale.CHINESE);

  /**
   * Segments one window of the Chinese text at {@code from} into {@code words}, and returns the
   * offset at which to continue.
   */
  int split(String text, int from, Deque<Word> words) {
    int to = from;
    while (to - from < WINDOW_BYTES && Tokenizer.wideLength(text, to) > 0) {
      to += Tokenizer.wideLength(text, to);
    }
    String run = simplified(text.substring(from, to));
    breaks.setText(run);
    int at = from;
    int first = 0;
    for (int end = breaks.next(); end != BreakIterator.DONE; end = breaks.next()) {
      if (end == run.length() && first > 0 && Tokenizer.wideLength(text, to) > 0) {
        break; // The window's end may have cut this word.
      }
      int start = at;
      for (int left = run.codePointCount(first, end); left > 0; left--) {
        at += Tokenizer.wideLength(text, at);
      }
      if (breaks.getRuleStatus() >= BreakIterator.WORD_NONE_LIMIT) {
        words.add(new Word(folded(run.substring(first, end)), start, at));
      }
      first = end;
    }
    return at;
  }

  /** Normalizes the Chinese parts of a text in the same way as {@link #split} normalizes words. */
  static String normalized(String text) {
    StringBuilder result = new StringBuilder(text.length());
    int at = 0;
    while (at < text.length()) {
      int from = at;
      while (Tokenizer.wideLength(text, at) > 0) {
        at += Tokenizer.wideLength(text, at);
      }
      if (at > from) {
        result.append(folded(simplified(text.substring(from, at))));
      } else {
        result.append(text.charAt(at++));
      }
    }
    return result.toString();
  }

  /** Replaces compatibility characters such as full-width letters, and encodes in lower case. */
  private static String folded(String unicode) {
    String plain = Normalizer.normalize(unicode, Normalizer.Form.NFKC);
    return ByteStrings.lowerCase(ByteStrings.encode(plain));
  }

  /**
   * Decodes a run of Chinese text from UTF-8, and converts each character to its simplified form.
   */
  private static String simplified(String run) {
    char[] characters = ByteStrings.decode(run).toCharArray();
    for (int i = 0; i < characters.length; i++) {
      characters[i] = simplified(characters[i]);
    }
    return new String(characters);
  }

  private static char simplified(char c) {
    char known = SIMPLIFIED[c];
    if (known == 0) {
      String simple = SIMPLIFIER.transliterate(String.valueOf(c));
      known = simple.length() == 1 ? simple.charAt(0) : c;
      SIMPLIFIED[c] = known;
    }
    return known;
  }
}
