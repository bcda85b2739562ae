package io.pontoon.common.search.catalog;

import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Consecutive words of {@link SortedWords}.
 *
 * @param packed the words in order, each followed by a zero
 */
@NullMarked
record WordBlock(String packed) {
  static final char END = 0;

  String first() {
    return packed.substring(0, packed.indexOf(END));
  }

  boolean contains(String word) {
    return packed.startsWith(word + END, seek(word));
  }

  /** The words with a prefix, in order and without the prefix. */
  Stream<String> after(String prefix) {
    return Stream.iterate(
            seek(prefix),
            at -> at < packed.length() && packed.startsWith(prefix, at),
            at -> packed.indexOf(END, at) + 1)
        .map(at -> packed.substring(at + prefix.length(), packed.indexOf(END, at)));
  }

  /** The number of words with a prefix. */
  int count(String prefix) {
    int count = 0;
    int end = seek(prefix + Character.MAX_VALUE);
    for (int at = seek(prefix); at < end; at = packed.indexOf(END, at) + 1) {
      count++;
    }
    return count;
  }

  /** The packed words after adding these words, or removing them if not {@code present}. */
  String with(SortedSet<String> words, boolean present) {
    StringBuilder changed = new StringBuilder(packed.length());
    int copied = 0;
    for (String word : words) {
      int at = seek(word);
      changed.append(packed, copied, at).append(present ? word + END : "");
      copied = at + (packed.startsWith(word + END, at) ? word.length() + 1 : 0);
    }
    return changed.append(packed, copied, packed.length()).toString();
  }

  /** The offset of the first stored word that is not less than {@code word}. */
  private int seek(String word) {
    int low = 0;
    int high = packed.length();
    while (low < high) {
      int start = packed.lastIndexOf(END, ((low + high) >>> 1) - 1) + 1;
      int end = packed.indexOf(END, start);
      if (packed.substring(start, end).compareTo(word) < 0) {
        low = end + 1;
      } else {
        high = start;
      }
    }
    return low;
  }
}
