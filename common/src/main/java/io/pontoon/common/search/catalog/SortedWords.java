package io.pontoon.common.search.catalog;

import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * An immutable, sorted set of byte strings without zero bytes. They are packed into one string, so
 * decoding a catalog copies a large set without parsing it.
 *
 * @param packed the words in order, each followed by a zero
 */
@NullMarked
public record SortedWords(String packed) {
  public static final SortedWords EMPTY = new SortedWords("");

  private static final char END = 0;

  /** A client's word as it is stored: Redis ends it at its first zero byte. */
  public static String normalized(String word) {
    int zero = word.indexOf(END);
    return zero < 0 ? word : word.substring(0, zero);
  }

  public boolean isEmpty() {
    return packed.isEmpty();
  }

  public boolean contains(String word) {
    return packed.startsWith(word + END, seek(word));
  }

  /** The words with a prefix, in order and without the prefix. */
  public Stream<String> after(String prefix) {
    return Stream.iterate(
            seek(prefix),
            at -> at < packed.length() && packed.startsWith(prefix, at),
            at -> packed.indexOf(END, at) + 1)
        .map(at -> packed.substring(at + prefix.length(), packed.indexOf(END, at)));
  }

  /** The number of words with a prefix. */
  public int count(String prefix) {
    int count = 0;
    int end = seek(prefix + Character.MAX_VALUE);
    for (int at = seek(prefix); at < end; at = packed.indexOf(END, at) + 1) {
      count++;
    }
    return count;
  }

  /** The same set, in which these words are present or absent. */
  public SortedWords with(SortedSet<String> words, boolean present) {
    StringBuilder changed = new StringBuilder(packed.length());
    int copied = 0;
    for (String word : words) {
      int at = seek(word);
      changed.append(packed, copied, at).append(present ? word + END : "");
      copied = at + (packed.startsWith(word + END, at) ? word.length() + 1 : 0);
    }
    return new SortedWords(changed.append(packed, copied, packed.length()).toString());
  }

  /** Where the first word begins that is not less than this one. */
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
